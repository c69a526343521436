package io.spillway.admin;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the cluster; empty for a single node.
 *
 * @param repair the result of the last repair scan; null if none has run since nodes or volumes changed
 * @param tolerance how many more nodes can fail before a metadata group lacks a quorum; null while all nodes form one
 *     group
 */
@Serdeable
public record ClusterAnswer(List<NodeAnswer> nodes, @Nullable RepairAnswer repair, boolean repairPaused,
        @Nullable Integer tolerance) {
    public ClusterAnswer {
        nodes = List.copyOf(nodes);
    }

    /** What more failures would mean for a cluster whose nodes are not all in one group. */
    public Optional<String> outlook() {
        return Optional.ofNullable(tolerance).map(more -> nodes.stream().noneMatch(NodeAnswer::leads)
                ? "This node knows of no leader of the root group. If it was removed or decommissioned, shut it down;"
                        + " otherwise start the other nodes."
                : more > 0
                        ? "Every metadata group survives the failure of one more node."
                        : more == 0
                                ? "If one more node fails, some buckets may stop until it is back."
                                : "A metadata group has no quorum, so its buckets are unavailable. Start its nodes.");
    }

    /**
     * Describes one node of the cluster.
     *
     * @param leads whether it leads the root group
     * @param role root (a member of the root group), metadata (of other groups only) or storage (of none)
     * @param behind entries of the directory's log that it has not got yet
     * @param copying whether it is copying the root group's metadata, and so does not vote
     * @param stalled whether it answers, but does not write or apply the log of one of its groups
     */
    @Serdeable
    public record NodeAnswer(String node, String address, boolean leads, boolean answers, long behind, int volumes,
            @Nullable NodeRole role, boolean copying, boolean stalled) {}

    @Serdeable
    public enum NodeRole {
        @JsonProperty("root")
        ROOT,
        @JsonProperty("metadata")
        METADATA,
        @JsonProperty("storage")
        STORAGE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The result of a repair scan. Small objects are stored with the metadata and are not counted.
     *
     * @param made the replicas created
     * @param waiting chunks with too few replicas for lack of nodes or free space
     * @param single chunks stored on only one node
     * @param lost chunks with no replica left
     * @param unread unreadable buckets, whose chunks are not counted
     */
    @Serdeable
    public record RepairAnswer(String time, boolean running, long examined, long made, long waiting, long single,
            long singleBytes, long lost, long unread) {}

    /** A single-use token with which a node joins the cluster. */
    @Serdeable
    public record InvitationAnswer(String token) {
        @Override
        public String toString() {
            return "an invitation";
        }
    }
}
