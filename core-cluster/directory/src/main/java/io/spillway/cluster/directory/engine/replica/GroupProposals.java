package io.spillway.cluster.directory.engine.replica;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.UnfinishedBuckets;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.protocol.Retries;
import io.spillway.cluster.directory.raft.ProposalOutcomeUnknown;
import io.spillway.cluster.directory.raft.ProposalRefused;

/** Proposes to one group through this node's replica, which forwards to the leader and retries through elections. */
public record GroupProposals(DirectoryGroup group) {
    /** The log adds this many bytes of framing to each operation in an entry. */
    private static final int FRAME_BYTES = 64;
    /** Bounds the wait for a leader that may be frozen. An election takes less time. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);

    /** Retries a proposal until it has an outcome or times out. The operation ID makes retries idempotent. */
    public Outcome propose(OperationId id, Origin origin, Command command, Duration timeout) {
        return propose(id, origin, command, timeout, OptionalLong.empty());
    }

    /**
     * @param requiredTerm the term in which this member has to lead; without it, any member may write the operation at
     *     any time
     */
    public Outcome propose(OperationId id, Origin origin, Command command, Duration timeout,
            OptionalLong requiredTerm) {
        Optional<Refusal.NoRoom> full = group.diskSpace().refusalIfFull(command);
        if (full.isPresent()) {
            return new Outcome.Refused(full.get());
        }
        if (command instanceof ContainerCommand change
                && group.files().containers().unfinished().contains(change.container())) {
            return new Outcome.Refused(new Refusal.Busy(UnfinishedBuckets.MESSAGE));
        }
        FormatLevel level = group.level();
        Optional<FormatFeature> needed = command.requiredFeature();
        if (needed.isPresent() && !level.has(needed.get())) {
            return new Outcome.Refused(new Refusal.LevelTooLow(needed.get().level().number()));
        }
        Operation stamped = group.time().newTimestampedOperation(id, origin, command).withLevel(level);
        byte[] operation = CommandCodec.encode(stamped);
        int limit = group.settings().log().maxEntryBytes() - FRAME_BYTES;
        if (operation.length > limit) {
            return new Outcome.Refused(new Refusal.TooLarge(operation.length, limit));
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean entered = false;
        Refusal refusal;
        do {
            boolean isHere = group.leads();
            if (requiredTerm.isPresent() && (!isHere || group.term() != requiredTerm.getAsLong())) {
                refusal = new Refusal.Busy("another node is the leader now");
                break;
            }
            if (isHere && command instanceof FileCommand.AbandonFile(ContainerRef ref, boolean force)
                    && !group.repairs().isLostEverywhere(ref, force)) {
                refusal = new Refusal.ConditionFailed();
                break;
            }
            if (!group.diskSpace().ensureSpaceForLog()) {
                // A flush shrinks the files and removes those of deleted buckets.
                group.flusher().requestFlush();
                refusal = group.diskSpace().diskFullRefusal();
                continue;
            }
            Duration left = Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
            try {
                Optional<Outcome> answer = isHere
                        ? Optional.of(CommandCodec.decodeOutcome(group.log().propose(operation, left)))
                        : group.others().orElseThrow().propose(group.log(), DirectoryProtocol.PROPOSE_PATH, stamped,
                                left.compareTo(ATTEMPT_TIMEOUT) > 0 ? ATTEMPT_TIMEOUT : left);
                if (answer.isPresent() && !(answer.get() instanceof Outcome.Unknown)) {
                    return answer.get();
                }
                entered |= answer.isPresent();
                refusal = new Refusal.Busy("the cluster has no leader now");
            } catch (ProposalOutcomeUnknown | IOException e) {
                entered = true;
                refusal = new Refusal.Busy(String.valueOf(e.getMessage()));
            } catch (ProposalRefused e) {
                refusal = new Refusal.Busy(String.valueOf(e.getMessage()));
            }
        } while (Retries.pause() && System.nanoTime() < deadline);
        return entered ? new Outcome.Unknown(describe(refusal)) : new Outcome.Refused(refusal);
    }

    private static String describe(Refusal refusal) {
        return switch (refusal) {
            case Refusal.Busy(String reason) -> reason;
            case Refusal.NoRoom(String reason) -> reason;
            default -> "the node that took the change did not report its outcome";
        };
    }

    /**
     * Forwards a multi-step request to the leader, and waits until its effects are applied locally. If this member is
     * elected meanwhile, it runs {@code here}.
     */
    public Outcome runOnLeader(String path, Command command, Supplier<Outcome> here) {
        Operation operation = group.time().newTimestampedOperation(group.newOperation(), Origin.APPLIANCE, command);
        Outcome last = new Outcome.Refused(new Refusal.Busy("the cluster has no leader now"));
        long deadline = System.nanoTime() + Directory.PROPOSAL_TIMEOUT.toNanos();
        do {
            try {
                Optional<Outcome> answer = group.others().orElseThrow().propose(group.log(), path, operation,
                        Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
                if (answer.isPresent()) {
                    group.awaitCurrent();
                    return answer.get();
                }
            } catch (IOException | ObjectStoreException.Unavailable e) {
                return new Outcome.Unknown(String.valueOf(e.getMessage()));
            }
        } while (Retries.pause() && System.nanoTime() < deadline && !group.leads());
        return group.leads() ? here.get() : last;
    }
}
