package io.spillway.replication.stream;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.site.SiteContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks which buckets are replicated, and which have a retained site replica that no longer changes. */
public final class ReplicatedBuckets {
    /** Marks local buckets that the peer's patterns must not select. */
    private static final String LOCAL_MARK = "own";
    /**
     * Marks buckets that the secondary did not accept. A failover must not set their objects aside, even after a
     * restart.
     */
    private static final String REFUSED_MARK = "refused";

    /** Marks excluded buckets that were never replicated, so that the peer has no copy and needs no keys. */
    private static final String NO_COPY_MARK = "no copy";
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedBuckets.class);

    private final SiteContext siteContext;
    private final SealedSites sites;
    private final SiteDirectory directory;
    private final DirectoryStream stream;
    private final BucketStreams streams;
    /** The buckets that the peer could not create, with its reasons. */
    private volatile Map<ContainerRef, String> refused = Map.of();
    /** The buckets that are no longer replicated, and whose replica the peer retains. */
    private volatile Set<ContainerRef> retainedAtPeer = Set.of();
    private volatile List<String> deletedButRetained = List.of();
    private volatile int selectionVersion;

    public ReplicatedBuckets(SiteContext siteContext, BucketStreams streams) {
        this.siteContext = siteContext;
        this.sites = siteContext.sites();
        this.directory = siteContext.directory();
        this.stream = directory.stream();
        this.streams = streams;
    }

    /** Returns a counter of selection changes in this session. */
    int selectionVersion() {
        return selectionVersion;
    }

    void setRefused(Map<ContainerRef, String> reasons) {
        refused = reasons;
    }

    /** Returns whether the peer could not create a bucket, for example because its name is taken there. */
    public boolean isRefused(ContainerRef container) {
        return refused.containsKey(container);
    }

    /** Returns why a bucket's replication is stalled. A refusal says more than the send failures that it causes. */
    public Optional<String> problem(ContainerRef container) {
        return Optional.ofNullable(refused.get(container)).or(() -> streams.problem(container));
    }

    public List<String> refusedNames() {
        return refused.keySet().stream().flatMap(container -> directory.findContainer(container).stream())
                .map(container -> container.name().value()).sorted().toList();
    }

    /** Returns whether a bucket is selected for replication and the peer has not refused it. */
    public boolean willReplicate(Site site, ContainerEntry container) throws ObjectStoreException {
        return site.role() == Role.WRITES && isReplicated(site, container) && !isRefused(container.ref());
    }

    /**
     * Records which replicas the peer retains.
     *
     * @param deleted those whose buckets are deleted here
     */
    void setRetainedAtPeer(List<ContainerRef> copied, List<String> deleted) {
        retainedAtPeer = Set.copyOf(copied);
        deletedButRetained = deleted;
    }

    private void stop(ContainerRef container, boolean forGood) throws IOException, ObjectStoreException {
        if (streams.isKnownAtPeer(container)) {
            // The peer retains its replica, and reports that only after the next announcement.
            Set<ContainerRef> more = new HashSet<>(retainedAtPeer);
            more.add(container);
            retainedAtPeer = Set.copyOf(more);
        }
        streams.stop(container, forGood);
    }

    /** Returns the buckets that are deleted here, and whose replica the peer retains. */
    public List<String> deletedButRetained() {
        return deletedButRetained;
    }

    /**
     * Returns whether a bucket is replicated, or about to be. That includes one whose initial sync to this site never
     * finished, since the peer has the rest.
     */
    public boolean isReplicated(Site site, ContainerEntry container) throws ObjectStoreException {
        return stream.isFollowed(container.ref(), ChangeSender.FOLLOWER) || !isReplicaRetained(container)
                && (isSelected(site, site.buckets(), container) || !stream.isWriting(container.ref()));
    }

    /** Returns whether the peer has reported a retained replica of a bucket. */
    public boolean isRetainedAtPeer(ContainerRef container) {
        return retainedAtPeer.contains(container);
    }

    /** Marks every never-replicated bucket as local, because the peer is now primary and selects the buckets. */
    public void markLocal() throws ObjectStoreException {
        for (ContainerEntry container : siteContext.containers()) {
            if (stream.isWriting(container.ref()) && !stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)
                    && !isLocal(container)) {
                markLocal(container);
            }
        }
    }

    public void markLocal(ContainerEntry container) throws ObjectStoreException {
        stream.retainReplica(container.ref(), LOCAL_MARK);
    }

    public boolean isLocal(ContainerEntry container) throws ObjectStoreException {
        return stream.isReplicaRetained(container.ref(), LOCAL_MARK);
    }

    public boolean wasRefused(ContainerEntry container) throws ObjectStoreException {
        return stream.isReplicaRetained(container.ref(), REFUSED_MARK);
    }

    void markRefused(ContainerEntry container) throws ObjectStoreException {
        if (stream.isWriting(container.ref()) && !wasRefused(container)) {
            stream.retainReplica(container.ref(), REFUSED_MARK);
        }
    }

    /** Returns whether a pattern or policy selects a bucket. Patterns skip buckets marked as local. */
    private boolean isSelected(Site site, List<String> patterns, ContainerEntry container) throws ObjectStoreException {
        return siteContext.isSelected(site, isLocal(container) ? List.of() : patterns, container);
    }

    /** Returns whether one site retains the bucket's replica unchanged, so that neither replicates it. */
    public boolean isReplicaRetained(ContainerEntry container) throws ObjectStoreException {
        return stream.isReplicaRetained(container.ref(), ChangeSender.FOLLOWER);
    }

    /** Returns whether a bucket is excluded, and the peer has or had a copy of it. */
    public boolean isExcludedWithCopy(ContainerEntry container) throws ObjectStoreException {
        return isReplicaRetained(container) && !stream.isReplicaRetained(container.ref(), NO_COPY_MARK);
    }

    /** Subscribes the peer to a bucket, unless it was deselected while it was being announced. */
    synchronized void follow(ContainerEntry container) throws ObjectStoreException {
        if (wasRefused(container)) {
            stream.endReplicaRetention(container.ref(), REFUSED_MARK);
        }
        Optional<Site> site = sites.find();
        if (site.isPresent() && isReplicated(site.get(), container)) {
            stream.addFollower(container.ref(), ChangeSender.FOLLOWER);
        }
    }

    /**
     * Stores a new selection of buckets and their ordering.
     *
     * @param again buckets with a retained replica whose replication resumes
     * @param concerned the buckets whose replication this call may stop
     */
    public synchronized void replicate(Site site, List<String> again, Predicate<ContainerRef> concerned)
            throws IOException {
        requirePrimary(site);
        try {
            List<ContainerEntry> rejoining = bucketsToResume(site, again);
            sites.update(same -> same.withBuckets(site.buckets()).withStrictOrder(site.strict()));
            for (ContainerEntry container : rejoining) {
                stream.endReplicaRetention(container.ref(), NO_COPY_MARK);
                stream.endReplicaRetention(container.ref(), ChangeSender.FOLLOWER);
            }
            for (ContainerEntry container : siteContext.containers()) {
                if (isLocal(container) && siteContext.isSelected(site, site.buckets(), container)) {
                    stream.endReplicaRetention(container.ref(), LOCAL_MARK);
                }
                if (concerned.test(container.ref()) && !siteContext.isSelected(site, site.buckets(), container)) {
                    stop(container.ref(), /* forGood= */ false);
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        selectionVersion++;
    }

    private static void requirePrimary(Site site) throws IOException {
        if (site.role() != Role.WRITES) {
            throw new IOException("this site is the secondary; select the replicated buckets on the primary");
        }
    }

    /** Returns the buckets that would stop replicating with these patterns. */
    public List<ContainerEntry> bucketsDroppedBy(Site site, List<String> patterns) throws IOException {
        requirePrimary(site);
        List<ContainerEntry> ending = new ArrayList<>();
        try {
            for (ContainerEntry container : siteContext.containers()) {
                if (!siteContext.isSelected(site, patterns, container) && stream.isWriting(container.ref())
                        && isReplicated(site, container)) {
                    ending.add(container);
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return ending;
    }

    /**
     * Excludes buckets, regardless of patterns and policies. Nothing changes if one of them cannot be excluded.
     */
    public synchronized void stopReplicating(Site site, List<String> names) throws IOException {
        requirePrimary(site);
        try {
            List<ContainerEntry> ending = new ArrayList<>();
            for (String name : names) {
                ContainerEntry container = siteContext.containers().stream()
                        .filter(each -> each.name().value().equals(name)).findFirst()
                        .orElseThrow(() -> new IOException("there is no bucket " + name));
                if (!stream.isWriting(container.ref())) {
                    throw new IOException("bucket " + name + " is a site replica here, and site " + site.name()
                            + " has the original; end its replication there when that site is the primary");
                }

                if (isRefused(container.ref()) && !stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                    throw new IOException("site " + site.name() + " does not accept bucket " + name
                            + ", so there is no copy to keep; leave the bucket out of --buckets and of policies"
                            + " that replicate");
                }
                ending.add(container);
            }
            for (ContainerEntry container : ending) {
                if (!isReplicaRetained(container) && !isReplicated(site, container)
                        && !isRetainedAtPeer(container.ref())) {
                    stream.retainReplica(container.ref(), NO_COPY_MARK);
                }
                stop(container.ref(), /* forGood= */ true);
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        selectionVersion++;
    }

    /** Unpairs the buckets: replicas become writable, and no change log is retained for the peer. */
    public void unpair() {
        for (ContainerEntry container : siteContext.containers()) {
            try {
                if (!stream.isWriting(container.ref())) {
                    stream.startWriting(container.ref(), 0, Optional.empty());
                }
                stream.removeFollower(container.ref(), ChangeSender.FOLLOWER);
                stream.endReplicaRetention(container.ref(), ChangeSender.FOLLOWER);
                stream.endReplicaRetention(container.ref(), NO_COPY_MARK);
                stream.removeFollower(container.ref(), Section.SINCE_FAILOVER_FOLLOWER);
            } catch (ObjectStoreException e) {
                LOG.warn("bucket {} could not be detached from the other site", container.name(), e);
            }
        }
    }

    private List<ContainerEntry> bucketsToResume(Site site, List<String> again) throws IOException,
            ObjectStoreException {
        List<ContainerEntry> rejoining = new ArrayList<>();
        for (String name : again) {
            Optional<ContainerEntry> container = siteContext.containers().stream()
                    .filter(each -> each.name().value().equals(name)).findFirst();
            if (deletedButRetained.contains(name)) {
                throw new IOException("bucket " + name + " was deleted here, so its copy at site " + site.name()
                        + " stays as it is; replicate a bucket of another name");
            }
            if (container.isEmpty() || !isReplicaRetained(container.get()) && !isRetainedAtPeer(container.get()
                    .ref())) {
                throw new IOException("bucket " + name
                        + " has no retained site replica; spillway site status lists those that do");
            }
            if (!stream.isWriting(container.get().ref())) {
                throw new IOException("bucket " + name + " is a site replica here, and site " + site.name()
                        + " has the original; fail over to that site first");
            }
            if (!siteContext.isSelected(site, site.buckets(), container.get())) {
                throw new IOException("bucket " + name
                        + " is not selected for replication; name it with --buckets too");
            }
            rejoining.add(container.get());
        }
        return rejoining;
    }
}
