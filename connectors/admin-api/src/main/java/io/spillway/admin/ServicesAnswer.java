package io.spillway.admin;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * Nodes and their volumes, with scores from 0 (avoided) to 100, and why they have them.
 *
 * @param writeQuorum null from earlier releases
 */
@Serdeable
public record ServicesAnswer(List<NodeService> nodes, List<VolumeService> volumes, @Nullable WriteQuorum writeQuorum) {
    public ServicesAnswer {
        nodes = List.copyOf(nodes);
        volumes = List.copyOf(volumes);
    }

    /** A write by the default storage policy needs so many {@code volumes}, and at most {@code perNode} of one node. */
    @Serdeable
    public record WriteQuorum(int volumes, int perNode) {}

    /**
     * Returns how many more nodes may fail before uploads stop, or -1 if they have stopped.
     *
     * @param without nodes or volumes that count as locked
     */
    public int writeTolerance(String... without) {
        if (writeQuorum == null) {
            return nodes.size();
        }
        List<String> locked = List.of(without);
        List<Long> offered = volumes.stream()
                .filter(one -> one.writing > 0 && !locked.contains(one.node) && !locked.contains(one.volume))
                .collect(Collectors.groupingBy(VolumeService::node, Collectors.counting())).values().stream()
                .map(count -> Math.min(count, writeQuorum.perNode)).sorted().toList();
        // In the worst case, the nodes that offer the most volumes fail first.
        long sum = 0;
        for (int kept = 1; kept <= offered.size(); kept++) {
            sum += offered.get(kept - 1);
            if (sum >= writeQuorum.volumes) {
                return offered.size() - kept;
            }
        }
        return -1;
    }

    /** Describes where new data goes while these nodes or volumes take none. */
    public String describeWritesWithout(String... ids) {
        return writeTolerance(ids) < 0
                ? "UPLOADS FAIL with 507, because too few nodes and disks take new data for the default storage policy."
                : "New data goes elsewhere.";
    }

    /** What an operator has set for a node or volume. */
    @Serdeable
    public enum ServiceMark {
        @JsonProperty("locked")
        LOCKED,
        @JsonProperty("draining")
        DRAINING,
        @JsonProperty("decommissioned")
        DECOMMISSIONED,
        @JsonProperty("lost")
        LOST;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * How far a node or volume is drained.
     *
     * @param draining whether it is still marked to be drained, so that the assessment can yet come to hold
     */
    @Serdeable
    public record Drain(boolean draining, AssessmentAnswer assessment) {}

    /**
     * A node and its scores.
     *
     * @param writing the score for new writes
     * @param mark set by an operator: {@code locked}, {@code draining}, {@code decommissioned} or null
     * @param location as {@code site.room.rack}; empty if not configured
     */
    @Serdeable
    public record NodeService(String node, int writing, int reading, String why, @Nullable ServiceMark mark,
            String location, Map<String, String> tags) {}

    /**
     * A volume and its scores.
     *
     * @param mark one of a node's marks, or {@code lost}
     * @param folder the path on its node
     * @param slots the labels by which storage policies select it
     * @param copies its chunk count at the last scan; null before the first scan, and if that could not read a bucket
     */
    @Serdeable
    public record VolumeService(String volume, String node, String folder, int writing, int reading, String why,
            @Nullable ServiceMark mark, List<String> slots,
            long capacityBytes, long freeBytes, @Nullable Long copies) {}
}
