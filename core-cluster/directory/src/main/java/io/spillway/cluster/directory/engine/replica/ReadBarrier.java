package io.spillway.cluster.directory.engine.replica;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.spillway.cluster.directory.engine.apply.GroupApplier;
import io.spillway.cluster.directory.engine.protocol.ReadIndex;
import io.spillway.cluster.directory.raft.CoalescedRead;
import io.spillway.cluster.directory.raft.ProposalOutcomeUnknown;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.link.RefusedCall;
/**
 * The fast path of a follower's linearizable read: one call for the leader's read index, which this node has usually
 * applied already. Ratis' own ReadIndex also costs a heartbeat. The caller uses that whenever this path proves nothing.
 */
public final class ReadBarrier {
    private final CoalescedRead<Optional<ReadIndex>> leaderIndex;

    /** Selects the state that must be current before the caller reads. */
    public enum Scope {
        EVERYTHING,
        /** Everything except newly written objects, parts and usage notes. */
        SETTINGS
    }

    /** @param askLeader blocks; empty if the leader gave no index */
    ReadBarrier(Supplier<Optional<ReadIndex>> askLeader) {
        leaderIndex = new CoalescedRead<>(() -> CompletableFuture.supplyAsync(askLeader, Thread::startVirtualThread),
                ReadIndex.TIMEOUT);
    }

    /** Confirms with the quorum first, so it is valid even if this node has just lost its leadership. */
    static ReadIndex awaitReadIndex(ReplicatedLog log, GroupApplier applier) throws RefusedCall {
        try {
            log.awaitCurrent(ReadIndex.TIMEOUT);
        } catch (ProposalOutcomeUnknown e) {
            throw new RefusedCall(RefusedCall.BUSY, String.valueOf(e.getMessage()));
        }
        long applied = log.appliedIndex();
        return new ReadIndex(applied, Math.min(applied, applier.settingsIndex()));
    }

    /** Whether this follower has applied all changes in the scope that any node acknowledged before this call. */
    boolean isCaughtUpWithLeader(ReplicatedLog log, Scope scope) {
        if (log.leads() || scope == Scope.EVERYTHING && log.hasUnapplied()) {
            return false;
        }
        try {
            return leaderIndex.read().get(ReadIndex.TIMEOUT.toNanos(), TimeUnit.NANOSECONDS).filter(
                    index -> log.appliedIndex() >= (scope == Scope.SETTINGS ? index.settings() : index.everything()))
                    .isPresent();
        } catch (ExecutionException | TimeoutException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
