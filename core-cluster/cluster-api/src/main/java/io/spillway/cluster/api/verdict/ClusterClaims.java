package io.spillway.cluster.api.verdict;

import io.spillway.cluster.api.verdict.Check.Kind;

/** The claims about nodes, volumes, metadata groups and upgrades. */
public final class ClusterClaims {
    public static final Check MOVES_ENDED = Check.of("moves-ended", "the moves have ended", Kind.ESSENTIAL);
    public static final Check IN_WANTED_GROUP = Check.of("in-wanted-group", "the bucket is in the wanted group");
    public static final Check ROOT_EMPTY = Check.of("root-empty", "the root group holds no bucket");
    public static final Claim BUCKET_MOVED = Claim.of("bucket-moved", "the bucket has moved",
            "the bucket is not known to have moved", MOVES_ENDED, IN_WANTED_GROUP);
    public static final Claim REBALANCED = Claim.of("rebalanced", "the groups are rebalanced",
            "the groups are not known to be rebalanced", MOVES_ENDED, ROOT_EMPTY);

    public static final Check NO_NEW_CHUNKS = Check.of("no-new-chunks", "it gets no new chunks");
    public static final Check BUCKETS_READ = Check.of("buckets-read", "repair has read every bucket since the change");
    public static final Check NO_CHUNKS_LEFT = Check.of("no-chunks-left", "no object has a chunk there");
    public static final Check LEFT_CLUSTER = Check.of("left-cluster", "a decommissioned node has left the cluster");
    public static final Claim DRAINED = Claim.of("drained", "drained: no object depends on it",
            "not drained: objects may still depend on it", NO_NEW_CHUNKS, BUCKETS_READ, NO_CHUNKS_LEFT, LEFT_CLUSTER);

    public static final Check NEWEST_LEVEL = Check.of("newest-level", "the format level is that of this release",
            Kind.ESSENTIAL);
    public static final Check FORMAT_1_DELETED = Check.of("format-1-deleted", "the metadata of format 1 is deleted");
    public static final Claim UPGRADED = Claim.of("upgraded", "the upgrade is finished", "the upgrade is not finished",
            NEWEST_LEVEL, FORMAT_1_DELETED);

    private ClusterClaims() {}
}
