package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The Raft groups that hold the metadata; none on a single node. Group 0 is the root.
 *
 * @param moves the first hundred of the pending moves
 */
@Serdeable
public record GroupsAnswer(List<MetadataGroup> groups, List<BucketMove> moves, int pendingMoves) {
    public GroupsAnswer {
        groups = List.copyOf(groups);
        moves = List.copyOf(moves);
    }

    /** @param state healthy, forming, changing, electing, degraded or unavailable */
    @Serdeable
    public record MetadataGroup(int group, String state, long buckets, long objects, List<GroupReplica> members) {}

    /**
     * @param state leader, follower, joining, leaving or down
     * @param behind log entries that it lacks
     */
    @Serdeable
    public record GroupReplica(String node, String address, String state, long behind) {}

    /**
     * Where a bucket is.
     *
     * @param to null unless a move is pending
     * @param problem why the last attempt failed; it is retried
     */
    @Serdeable
    public record BucketMove(String bucket, int group, @Nullable Integer to, @Nullable String problem) {}
}
