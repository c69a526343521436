package io.spillway.appliance.wiring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.placement.Groups.Tenure;
import io.spillway.tier.journal.BucketEpochs;
import io.spillway.tier.schedule.Leadership;
import org.jspecify.annotations.Nullable;

/** Lets tiering run on the leader only, under a new epoch for each term. */
final class LeaderTerm implements Leadership {
    /** Forgetting an epoch only costs another draw. */
    private static final int MAX_EPOCHS = 10_000;

    private final Map<Tenure, Epoch> epochs = new HashMap<>();
    private final Peers peers;
    private final DirectoryEngine directory;
    private final NodeId node;
    private long term;
    private @Nullable Epoch epoch;

    LeaderTerm(DirectoryEngine directory, NodeId node, Peers peers) throws IOException {
        this.peers = peers;
        this.directory = directory;
        this.node = node;
        this.term = directory.term();
        // Members of a cluster draw on first use, so that an election or a slow quorum does not end their start.
        this.epoch = directory.isLeader() && directory.members().size() <= 1
                ? new Epoch(directory.allocateTerm(), node)
                : null;
    }

    @Override
    public boolean isLeader() {
        return directory.isLeader();
    }

    @Override
    public synchronized Epoch epoch() {
        long now = directory.term();
        if (epoch == null || now != term) {
            try {
                epoch = new Epoch(directory.allocateTerm(), node);
                term = now;
            } catch (IOException e) {
                throw new UncheckedIOException("tiering is waiting for a quorum of the root group: " + e.getMessage(),
                        e);
            }
        }
        return epoch;
    }

    @Override
    public Epoch epoch(ContainerRef bucket) throws ObjectStoreException {
        Tenure tenure = directory.groups().confirmLeadership(bucket).orElseThrow(BucketEpochs::leaderChangedError);
        if (tenure.equals(Tenure.OF_ROOT)) {
            return epoch();
        }
        try {
            Epoch drawn = drawOnce(tenure);
            if (!directory.groups().confirmLeadership(bucket).equals(Optional.of(tenure))) {
                throw BucketEpochs.leaderChangedError();
            }
            return drawn;
        } catch (IOException e) {
            throw new ObjectStoreException.Unavailable("the root group does not answer", Duration.ofSeconds(1), e);
        }
    }

    @Override
    public Optional<String> nodeLabel() {
        return directory.members().stream().filter(member -> GroupMember.nodeOf(member.name()).equals(node))
                .map(member -> GroupMember.addressOf(member).toString()).findFirst();
    }

    @Override
    public Peers peers() {
        return peers;
    }

    private synchronized Epoch drawOnce(Tenure tenure) throws IOException {
        Epoch known = epochs.get(tenure);
        if (known == null) {
            if (epochs.size() == MAX_EPOCHS) {
                epochs.clear();
            }
            known = new Epoch(directory.allocateTerm(), node);
            epochs.put(tenure, known);
        }
        return known;
    }
}
