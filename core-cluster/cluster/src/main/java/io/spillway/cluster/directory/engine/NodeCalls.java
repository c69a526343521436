package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.util.List;

import io.spillway.cluster.directory.topology.GroupSurvey;

/** What any node answers about the replicas that it runs. */
interface NodeCalls {
    Report replicas() throws IOException;

    record Report(List<GroupSurvey.Status> running, List<String> absent) {}

    int rootGeneration() throws IOException;

    /** As {@link IncomingBucket#stage}, at this node's replica of the destination. */
    boolean stage(int destination, IncomingBucket.Move move, boolean frozen) throws IOException;
}
