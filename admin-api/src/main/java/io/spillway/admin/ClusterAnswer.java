package io.spillway.admin;

import java.util.List;
import java.util.Optional;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that are one appliance; none if there is only one.
 *
 * @param repair what the last look at all copies has found; null if there was none yet since nodes or volumes have changed
 * @param tolerance how many more nodes can fail before a metadata group lacks a quorum; null while all nodes form one group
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
                ? "This node knows of no leader of the root group. If it was removed or decommissioned, shut it down; otherwise start the other nodes."
                : more > 0
                        ? "Every metadata group survives the failure of one more node."
                        : more == 0
                                ? "If one more node fails, some buckets may stop until it is back."
                                : "A metadata group has no quorum, so its buckets are unavailable. Start its nodes.");
    }

    /**
     * One of them.
     *
     * @param leads whether it leads the root group
     * @param role root (a member of the root group), metadata (of other groups only) or storage (of none)
     * @param behind entries of the directory's log that it has not got yet
     */
    @Serdeable
    public record NodeAnswer(String node, String address, boolean leads, boolean answers, long behind, int volumes,
            @Nullable String role) {}

    /**
     * Copies of the slices of objects. Small objects are on all nodes, and not counted.
     *
     * @param made copies
     * @param waiting slices that have too few copies, since too few nodes or no room are there
     * @param single slices that are on one node only, and lost with it
     * @param lost slices of which no copy is left
     * @param unread buckets that could not be read, and whose slices are in none of these counts
     */
    @Serdeable
    public record RepairAnswer(String time, boolean running, long examined, long made, long waiting, long single,
            long singleBytes, long lost, long unread) {}

    /** Lets one node in, once. */
    @Serdeable
    public record InvitationAnswer(String token) {
        @Override
        public String toString() {
            return "an invitation";
        }
    }
}
