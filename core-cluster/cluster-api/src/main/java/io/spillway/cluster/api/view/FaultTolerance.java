package io.spillway.cluster.api.view;

/**
 * What the least protected object in chunk files survives now.
 *
 * @param volumes how many more volumes may fail
 * @param nodes how many more nodes may fail instead, with the metadata keeping its quorum
 * @param objectBytes of all objects and parts in chunk files
 * @param storedBytes of their copies and fragments
 * @param degraded metachunks that lack a copy or fragment
 * @param misplaced metachunks that wait to be moved or converted
 */
public record FaultTolerance(int volumes, int nodes, long objectBytes, long storedBytes, long degraded,
        long misplaced) {}
