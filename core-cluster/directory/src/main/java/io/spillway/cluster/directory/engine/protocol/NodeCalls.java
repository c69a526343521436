package io.spillway.cluster.directory.engine.protocol;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.topology.GroupSurvey;

/** The calls that every node serves about its replicas. */
public interface NodeCalls {
    Report replicas() throws IOException;

    record Report(List<GroupSurvey.Status> running, List<String> absent,
            Map<ContainerRef, ContainerFiles.Damage> damages,
            Optional<ContainerFiles.Damage> standstill) {}

    /** The group map and the homes as this node knows them. */
    GroupSettings groupSettings() throws IOException;

    record GroupSettings(int generation, long applied, Map<String, String> settings) {}

    /** Identifies one move of a bucket out of the source group. */
    record Move(ContainerRef bucket, long number, int source) {}

    /** Drops the copy of a move that was aborted. */
    void unstage(Move move) throws IOException;

    int rootGeneration() throws IOException;

    /** Runs {@code IncomingBucket.stage} on this node's replica of the destination group. */
    boolean stage(int destination, Move move, boolean frozen) throws IOException;
}
