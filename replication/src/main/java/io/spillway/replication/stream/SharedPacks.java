package io.spillway.replication.stream;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.site.SiteContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the packs that the other site points to after a bucket's replication has ended. That site no longer learns of
 * deletions, so its copy needs them for as long as the sites are paired.
 */
public record SharedPacks(SiteContext context) {
    private static final Logger LOG = LoggerFactory.getLogger(SharedPacks.class);

    private DirectoryStream stream() {
        return context.directory().stream();
    }

    /** Unsubscribes the other site from a bucket. */
    void unfollow(ContainerRef bucket) throws ObjectStoreException {
        boolean points = stream().mayReferenceTargets(bucket, ChangeSender.FOLLOWER);
        if (points) {
            stream().retainReplica(bucket, Section.SHARED_PACKS);
        }
        if (stream().isFollowed(bucket, ChangeSender.FOLLOWER)) {
            stream().removeFollower(bucket, ChangeSender.FOLLOWER);
        }
        if (points) {
            // The last section may have named a newer pack.
            stream().retainReplica(bucket, Section.SHARED_PACKS);
        }
    }

    /** Returns what the other site could lose if this one were unpaired. A secondary deletes nothing that it shares. */
    public Optional<String> describeRisk(Site peer) {
        List<String> names = buckets().stream().filter(bucket -> peer.role() != Role.FOLLOWS && isShared(bucket.ref()))
                .map(bucket -> bucket.name().value()).distinct().sorted().toList();
        return names.stream().findFirst().map(first -> "site " + peer.name() + " may read objects of bucket " + first
                + (names.size() == 1 ? "" : " and " + (names.size() - 1) + " more")
                + " from this site's targets, and would lose those that this site deletes, moves or repacks from now"
                + " on. If it is to keep them, first run spillway site remove there, and recall them there");
    }

    private boolean isShared(ContainerRef bucket) {
        try {
            // After a failover, this site may have the retained copy, and the other site the original.
            return (stream().mayReferenceTargets(bucket, ChangeSender.FOLLOWER)
                    || stream().isReplicaRetained(bucket, Section.SHARED_PACKS)
                    || stream().isReplicaRetained(bucket, ChangeSender.FOLLOWER) && !stream().isWriting(bucket))
                    && context.targets().hasPacks(bucket);
        } catch (ObjectStoreException _) {
            return context.targets().hasAny();
        }
    }

    void release(ContainerRef bucket) throws ObjectStoreException {
        if (stream().isReplicaRetained(bucket, Section.SHARED_PACKS)) {
            stream().endReplicaRetention(bucket, Section.SHARED_PACKS);
        }
    }

    /** Lets the collector have all packs that were kept, in deleted buckets too. */
    public void releaseAll() {
        for (Candidates.ContainerEntry bucket : buckets()) {
            try {
                release(bucket.ref());
                if (stream().mayReferenceTargets(bucket.ref(), ChangeSender.FOLLOWER)) {
                    stream().removeFollower(bucket.ref(), ChangeSender.FOLLOWER);
                }
            } catch (ObjectStoreException e) {
                LOG.warn("bucket {} still keeps packs for the other site; run spillway site remove again",
                        bucket.name(), e);
            }
        }
    }

    private List<Candidates.ContainerEntry> buckets() {
        return Stream.concat(
                context.accounts().stream().flatMap(account -> context.directory().containersOf(account).stream())
                        .map(bucket -> new Candidates.ContainerEntry(bucket.ref(), bucket.account(), bucket.name())),
                stream().deletedContainers().stream().filter(bucket -> context.namespace().contains(bucket.account())))
                .toList();
    }
}
