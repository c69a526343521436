package io.spillway.replication.stream;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.DirectoryStream;
import io.spillway.cluster.directory.engine.SiteDirectory;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.site.SiteContext;

/** Which buckets the other site gets, and of which it keeps a copy that no longer changes. */
public final class ReplicatedBuckets {
    /** Marks buckets of this site that the other one has nothing to do with, whatever it names. */
    private static final String OWN = "own";
    /** Marks buckets that the secondary did not accept. A failover must not set their objects aside, even after a restart. */
    private static final String REFUSED = "refused";

    private final SiteContext members;
    private final SealedSites sites;
    private final SiteDirectory directory;
    private final DirectoryStream stream;
    private final Ends ends;
    private final Predicate<ContainerRef> refused;
    /** Buckets that the other site gets no longer, and of which it keeps a copy. */
    private volatile Set<ContainerRef> copies = Set.of();
    private volatile List<String> keptThere = List.of();
    private volatile int choices;

    /** Ends what is under way. */
    interface Ends {
        /**
         * Nothing leaves the bucket any more once this is done: no later delete reaches the copy.
         *
         * @param forGood whether no pattern and no policy takes the bucket back
         */
        void end(ContainerRef container, boolean forGood) throws IOException, ObjectStoreException;
    }

    ReplicatedBuckets(SiteContext members, Ends ends, Predicate<ContainerRef> refused) {
        this.members = members;
        this.sites = members.sites();
        this.directory = members.directory();
        this.stream = directory.stream();
        this.ends = ends;
        this.refused = refused;
    }

    /** How often somebody has chosen since the start. */
    int choices() {
        return choices;
    }

    public List<ContainerEntry> containers() {
        return members.accounts().stream().flatMap(account -> directory.containersOf(account).stream()).toList();
    }

    /**
     * Hears of what the other site keeps copies.
     *
     * @param deleted buckets that are deleted here
     */
    void hearOfCopies(List<ContainerRef> copied, List<String> deleted) {
        copies = Set.copyOf(copied);
        keptThere = deleted;
    }

    /** The other site has a bucket that it gets no longer, and will say so itself in a moment. */
    void hearOfCopy(ContainerRef container) {
        Set<ContainerRef> more = new HashSet<>(copies);
        more.add(container);
        copies = Set.copyOf(more);
    }

    /** Buckets that are deleted here, and whose copy at the other site stays. */
    public List<String> keptThere() {
        return keptThere;
    }

    /**
     * Whether what changes in a bucket goes to the other site, or is about to. One that never came here whole belongs to both: the
     * other site has the rest of it.
     */
    public boolean isSent(Site site, ContainerEntry container) throws ObjectStoreException {
        return stream.isFollowed(container.ref(), ChangeSender.FOLLOWER) || !keepsCopy(container)
                && (isChosen(site, site.buckets(), container) || !stream.isWriting(container.ref()));
    }

    /** Whether the other site has said that it keeps a copy of a bucket that it gets no longer. */
    public boolean isCopied(ContainerRef container) {
        return copies.contains(container);
    }

    /** Keeps all that was never shared apart from the other site: it takes the writes now, and says which buckets are replicated. */
    public void keepOwn() throws ObjectStoreException {
        for (ContainerEntry container : containers()) {
            if (stream.isWriting(container.ref()) && !stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)
                    && !isOwn(container)) {
                keepOwn(container);
            }
        }
    }

    public void keepOwn(ContainerEntry container) throws ObjectStoreException {
        stream.keepCopy(container.ref(), OWN);
    }

    public boolean isOwn(ContainerEntry container) throws ObjectStoreException {
        return stream.keepsCopy(container.ref(), OWN);
    }

    public boolean wasRefused(ContainerEntry container) throws ObjectStoreException {
        return stream.keepsCopy(container.ref(), REFUSED);
    }

    void markRefused(ContainerEntry container) throws ObjectStoreException {
        // An earlier release would not remove the mark.
        if (directory.levels().current().isAtLeast(FormatLevel.V25) && stream.isWriting(container.ref())
                && !wasRefused(container)) {
            stream.keepCopy(container.ref(), REFUSED);
        }
    }

    /** Whether somebody here wants the other site to get a bucket. */
    private boolean isChosen(Site site, List<String> patterns, ContainerEntry container) throws ObjectStoreException {
        return members.isChosen(site, isOwn(container) ? List.of() : patterns, container);
    }

    /** Whether the copy at one of the sites stays as it is, so that neither follows the other. */
    public boolean keepsCopy(ContainerEntry container) throws ObjectStoreException {
        return stream.keepsCopy(container.ref(), ChangeSender.FOLLOWER);
    }

    /** Somebody may have chosen otherwise while the other site was told, and then nothing may leave the bucket. */
    synchronized void follow(ContainerEntry container) throws ObjectStoreException {
        if (wasRefused(container)) {
            stream.endCopy(container.ref(), REFUSED);
        }
        Optional<Site> site = sites.find();
        if (site.isPresent() && isSent(site.get(), container)) {
            stream.follow(container.ref(), ChangeSender.FOLLOWER);
        }
    }

    /**
     * Sends what a site is to get from now on, and in which order.
     *
     * @param again buckets whose copy there is no longer to stay as it is
     * @param concerned buckets that the other site may get no longer
     */
    public synchronized void replicate(Site site, List<String> again, Predicate<ContainerRef> concerned)
            throws IOException {
        requireWrites(site);
        try {
            List<ContainerEntry> rejoining = rejoining(site, again);
            sites.change(same -> same.getting(site.buckets()).inOrder(site.strict()));
            for (ContainerEntry container : rejoining) {
                stream.endCopy(container.ref(), ChangeSender.FOLLOWER);
            }
            for (ContainerEntry container : containers()) {
                if (isOwn(container) && members.isChosen(site, site.buckets(), container)) {
                    stream.endCopy(container.ref(), OWN);
                }
                if (concerned.test(container.ref()) && !members.isChosen(site, site.buckets(), container)) {
                    ends.end(container.ref(), /* forGood= */ false);
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        choices++;
    }

    private static void requireWrites(Site site) throws IOException {
        if (site.role() != Role.WRITES) {
            throw new IOException("this site is the secondary; select the replicated buckets on the primary");
        }
    }

    /** Buckets that the other site gets now, and would get no longer with these patterns. */
    public List<ContainerEntry> ending(Site site, List<String> patterns) throws IOException {
        requireWrites(site);
        List<ContainerEntry> ending = new ArrayList<>();
        try {
            for (ContainerEntry container : containers()) {
                if (!members.isChosen(site, patterns, container) && stream.isWriting(container.ref())
                        && isSent(site, container)) {
                    ending.add(container);
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        return ending;
    }

    /** Takes buckets out for good, whatever patterns and policies say. Nothing is done if one of them cannot be. */
    public synchronized void end(Site site, List<String> names) throws IOException {
        requireWrites(site);
        try {
            List<ContainerEntry> ending = new ArrayList<>();
            for (String name : names) {
                ContainerEntry container = containers().stream().filter(each -> each.name().value().equals(name))
                        .findFirst().orElseThrow(() -> new IOException("there is no bucket " + name));
                if (!stream.isWriting(container.ref())) {
                    throw new IOException("bucket " + name + " is a copy here, and site " + site.name()
                            + " has what clients wrote; end its replication there when that site is the primary");
                }
                if (!keepsCopy(container) && !isSent(site, container) && !isCopied(container.ref())) {
                    throw new IOException("bucket " + name + " is not replicated to site " + site.name());
                }
                if (refused.test(container.ref()) && !stream.isFollowed(container.ref(), ChangeSender.FOLLOWER)) {
                    throw new IOException("site " + site.name() + " does not accept bucket " + name
                            + ", so there is no copy to keep; leave the bucket out of --buckets and of policies that replicate");
                }
                ending.add(container);
            }
            for (ContainerEntry container : ending) {
                ends.end(container.ref(), /* forGood= */ true);
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        choices++;
    }

    private List<ContainerEntry> rejoining(Site site, List<String> again) throws IOException, ObjectStoreException {
        List<ContainerEntry> rejoining = new ArrayList<>();
        for (String name : again) {
            Optional<ContainerEntry> container = containers().stream()
                    .filter(each -> each.name().value().equals(name)).findFirst();
            if (keptThere.contains(name)) {
                throw new IOException("bucket " + name + " was deleted here, so its copy at site " + site.name()
                        + " stays as it is; replicate a bucket of another name");
            }
            if (container.isEmpty() || !keepsCopy(container.get()) && !isCopied(container.get().ref())) {
                throw new IOException("no copy of a bucket " + name + " is kept apart; spillway site status names those"
                        + " that are");
            }
            if (!stream.isWriting(container.get().ref())) {
                throw new IOException("bucket " + name + " is a copy here, and that of site " + site.name()
                        + " is the one that clients wrote to; fail over to that site first");
            }
            if (!members.isChosen(site, site.buckets(), container.get())) {
                throw new IOException("bucket " + name + " is not among those that are to be replicated; name it with"
                        + " --buckets too");
            }
            rejoining.add(container.get());
        }
        return rejoining;
    }
}
