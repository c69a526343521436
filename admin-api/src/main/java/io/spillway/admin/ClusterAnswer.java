package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that are one appliance; none if there is only one.
 *
 * @param repair what the last look at all copies has found; null if there was none yet since nodes or volumes have changed
 */
@Serdeable
public record ClusterAnswer(List<NodeAnswer> nodes, @Nullable RepairAnswer repair, boolean repairPaused) {
    public ClusterAnswer {
        nodes = List.copyOf(nodes);
    }

    /**
     * One of them.
     *
     * @param leads whether it runs policies, moves and repairs
     * @param behind entries of the directory's log that it has not got yet
     */
    @Serdeable
    public record NodeAnswer(String node, String address, boolean leads, boolean answers, long behind, int volumes) {}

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
