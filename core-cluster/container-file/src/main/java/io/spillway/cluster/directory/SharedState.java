package io.spillway.cluster.directory;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.registry.StateStore;

/** The state rows that all nodes share, and the root group's leadership, which fences changes to them. */
public interface SharedState extends Proposer {
    /** Returns the store of cluster-wide settings and job checkpoints. */
    StateStore stateStore();

    List<String> settingNames(String prefix);

    /** Returns whether this node is the root group's leader. A single node always is. */
    boolean isLeader();

    /** Returns the term, which changes with every new leader. */
    long term();

    /** Returns the name of the leader, as far as this node knows. */
    Optional<String> leader();

    /**
     * Proposes a command that only the leader may issue. It is refused if the leader has changed.
     *
     * @param term the term in which the decision's inputs were read
     */
    Outcome proposeAsLeader(long term, Command command);
}
