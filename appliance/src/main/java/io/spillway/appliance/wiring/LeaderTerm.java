package io.spillway.appliance.wiring;

import java.io.IOException;
import java.util.Optional;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.GroupMember;
import io.spillway.tier.schedule.Leadership;

/** Lets tiering run on the leader only, under a new epoch for each term. */
final class LeaderTerm implements Leadership {
    private final DirectoryEngine directory;
    private final NodeId node;
    private long term;
    private Epoch epoch;

    LeaderTerm(DirectoryEngine directory, NodeId node) throws IOException {
        this.directory = directory;
        this.node = node;
        this.term = directory.term();
        this.epoch = new Epoch(directory.drawTerm(), node);
    }

    @Override
    public boolean isOurs() {
        return directory.leads();
    }

    @Override
    public synchronized Epoch epoch() {
        long now = directory.term();
        if (now != term) {
            try {
                epoch = new Epoch(directory.drawTerm(), node);
                term = now;
            } catch (IOException e) {
                throw new IllegalStateException("the tier waits for the directory: " + e.getMessage(), e);
            }
        }
        return epoch;
    }

    @Override
    public Optional<String> place() {
        return directory.members().stream().filter(member -> GroupMember.nodeOf(member.name()).equals(node))
                .map(member -> GroupMember.addressOf(member).toString()).findFirst();
    }
}
