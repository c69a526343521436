package io.spillway.cluster.api.location;

import java.util.Collections;
import java.util.List;

import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
/**
 * The failures that a metachunk survives in the worst case.
 *
 * @param volumes how many volumes may fail; negative if it cannot be read
 * @param nodes how many nodes may fail instead
 * @param crowd the most of its files on one node
 */
public record Redundancy(int volumes, int nodes, int crowd) {
    /** @param holders the node of each usable file */
    public static Redundancy of(int needed, List<NodeId> holders) {
        int[] counts = holders.stream().distinct().mapToInt(node -> Collections.frequency(holders, node)).sorted()
                .toArray();
        int left = holders.size();
        int nodes = 0;
        for (int i = counts.length - 1; i >= 0 && left - counts[i] >= needed; i--) {
            left -= counts[i];
            nodes++;
        }
        return new Redundancy(holders.size() - needed, nodes, counts.length == 0 ? 0 : counts[counts.length - 1]);
    }

    /** Returns the redundancy that these files give one metachunk. Missing files do not count. */
    public static Redundancy of(List<ChunkReplica> files) {
        return of(files.isEmpty() ? 1 : new Location.Local(files).filesNeededToRead(),
                files.stream().filter(ChunkReplica::isMade).map(ChunkReplica::node).toList());
    }
}
