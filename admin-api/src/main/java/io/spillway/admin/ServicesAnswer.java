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
     * A node.
     *
     * @param writing for new bytes
     * @param mark what an operator has said of it: {@code locked}, {@code draining}, {@code decommissioned}; else null
     * @param location as {@code site.room.rack}; empty if its configuration names none
     */
    @Serdeable
    public record NodeService(String node, int writing, int reading, String why, @Nullable String mark,
            String location, Map<String, String> tags) {}

    /**
     * A volume.
     *
     * @param mark as of a node, or {@code lost}
     * @param folder where it is on its node
     * @param slots by which storage policies choose it
     * @param copies slices of objects that it has, as of the last look; null while nobody has looked
     */
    @Serdeable
    public record VolumeService(String volume, String node, String folder, int writing, int reading, String why,
            @Nullable String mark, List<String> slots,
            long capacityBytes, long freeBytes, @Nullable Long copies) {}
}
