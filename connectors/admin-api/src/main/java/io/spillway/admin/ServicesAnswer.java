package io.spillway.admin;

import java.util.List;
import java.util.Map;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/** Nodes and their volumes, with scores from 0 (avoided) to 100, and why they have them. */
@Serdeable
public record ServicesAnswer(List<NodeService> nodes, List<VolumeService> volumes) {
    public ServicesAnswer {
        nodes = List.copyOf(nodes);
        volumes = List.copyOf(volumes);
    }

    /**
     * A node and its scores.
     *
     * @param writing the score for new writes
     * @param mark set by an operator: {@code locked}, {@code draining}, {@code decommissioned} or null
     * @param location as {@code site.room.rack}; empty if not configured
     */
    @Serdeable
    public record NodeService(String node, int writing, int reading, String why, @Nullable String mark,
            String location, Map<String, String> tags) {}

    /**
     * A volume and its scores.
     *
     * @param mark one of a node's marks, or {@code lost}
     * @param folder the path on its node
     * @param slots the labels by which storage policies select it
     * @param copies its chunk count at the last scan; null before the first scan
     */
    @Serdeable
    public record VolumeService(String volume, String node, String folder, int writing, int reading, String why,
            @Nullable String mark, List<String> slots,
            long capacityBytes, long freeBytes, @Nullable Long copies) {}
}
