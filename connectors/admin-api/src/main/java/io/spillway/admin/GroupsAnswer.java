package io.spillway.admin;

import java.util.List;
import java.util.Locale;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The Raft groups that hold the metadata; none on a single node. Group 0 is the root.
 *
 * @param moves the first hundred of the pending moves
 * @param assessment whether a rebalance is complete
 */
@Serdeable
public record GroupsAnswer(List<MetadataGroup> groups, List<BucketMove> moves, int pendingMoves,
        @Nullable AssessmentAnswer assessment) {
    public GroupsAnswer {
        groups = List.copyOf(groups);
        moves = List.copyOf(moves);
    }

    @Serdeable
    public enum GroupState {
        @JsonProperty("healthy")
        HEALTHY,
        @JsonProperty("forming")
        FORMING,
        @JsonProperty("changing")
        CHANGING,
        @JsonProperty("electing")
        ELECTING,
        @JsonProperty("degraded")
        DEGRADED,
        @JsonProperty("unavailable")
        UNAVAILABLE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A stalled replica runs, but does not write or apply the log. */
    @Serdeable
    public enum ReplicaState {
        @JsonProperty("leader")
        LEADER,
        @JsonProperty("follower")
        FOLLOWER,
        @JsonProperty("joining")
        JOINING,
        @JsonProperty("leaving")
        LEAVING,
        @JsonProperty("stalled")
        STALLED,
        @JsonProperty("down")
        DOWN;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Serdeable
    public record MetadataGroup(int group, GroupState state, long buckets, long objects, List<GroupReplica> members) {}

    /**
     * One member of a group.
     *
     * @param behind log entries that it lacks
     */
    @Serdeable
    public record GroupReplica(String node, String address, ReplicaState state, long behind) {}

    /**
     * Where a bucket is.
     *
     * @param to null unless a move is pending
     * @param problem why the last attempt failed; it is retried
     * @param assessment whether it has moved to the group that the request names; null if that names none
     */
    @Serdeable
    public record BucketMove(String bucket, int group, @Nullable Integer to, @Nullable String problem,
            @Nullable AssessmentAnswer assessment) {}
}
