package io.spillway.cluster.directory.container.move;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Abandoned;
import io.spillway.cluster.api.transition.TransitionState.Attempted;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Fetched;
import io.spillway.cluster.api.transition.TransitionState.Fetching;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.TransitionState.Recalled;
import io.spillway.cluster.api.transition.TransitionState.Released;
import io.spillway.cluster.api.transition.TransitionState.Uploaded;
import io.spillway.cluster.api.transition.TransitionState.Uploading;
import io.spillway.cluster.api.transition.TransitionState.Verified;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.AdvanceIntent;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.backup.InlineBodies;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.AvailableVolumes;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackShares;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;

/**
 * Advances single intents from state to state, and abandons them. {@link Relocation} applies each step's effect on the
 * version.
 */
public final class IntentTransitions {
    private static final int PAGE_SIZE = 500;

    private IntentTransitions() {}

    public static Outcome advanceIntent(Transaction tx, AdvanceIntent command) {
        return new Outcome.Advanced(
                advanceIntent(tx, command.intent(), command.next(), command.graces()));
    }

    private static Advance advanceIntent(Transaction tx, Intent expectedIntent, TransitionState next, Graces graces) {
        Optional<Intent> stored = IntentTable.find(tx.file(), expectedIntent.id());
        if (stored.isEmpty()) {
            return new Advance.Superseded("the object version is gone, and its intent with it");
        }
        if (!stored.get().equals(expectedIntent) || !isValidTransition(expectedIntent.state(), next,
                expectedIntent.movement())) {
            return new Advance.Conflict(stored.get());
        }
        Optional<VersionRow> version = VersionTable.findGeneration(tx, expectedIntent.generation());
        if (version.isEmpty() && !(next instanceof Abandoned)) {
            String reason = "the object was overwritten or deleted";
            Relocation.discardAttempt(tx, expectedIntent);
            IntentTable.store(tx, IntentTable.withState(expectedIntent, new Abandoned(reason)));
            return new Advance.Superseded(reason);
        }
        Advance advance = apply(Relocation.withOriginOf(tx, expectedIntent), expectedIntent, version, next, graces);
        if (advance instanceof Advance.Advanced && version.isPresent()
                && !version.get().key().equals(expectedIntent.generation().key())) {
            IntentTable.updateObjectKey(tx, version.get());
            return new Advance.Advanced(IntentTable.find(tx.file(), expectedIntent.id()).orElseThrow());
        }
        return advance;
    }

    private static Advance apply(Transaction tx, Intent intent, Optional<VersionRow> version, TransitionState next,
            Graces graces) {
        Intent after = IntentTable.withState(intent, next);
        switch (next) {
            case Uploading(var attempt, var _) when intent.state() instanceof Attempted former
                    && !former.attempt().equals(attempt) ->
                Relocation.discardAttempt(tx, intent);
            case Planned _,Uploading _,Uploaded _,Verified _,Fetching _,Fetched _ -> {
                // Only the row changes.
            }
            case Committed committed -> {
                Verified verified = (Verified) intent.state();
                if (verified.entries().size() != version.orElseThrow().value().metachunks()) {
                    return new Advance.Conflict(intent);
                }
                Relocation.Tiered tiered = Relocation.commitToTarget(tx, version.get(), verified.entries(), committed,
                        (Movement.Tier) intent.movement());
                Intent there = IntentTable.withState(intent, new Committed(committed.remote(), committed.evidence(),
                        committed.releaseDue(), tiered.former()));
                try (var intents = new IntentTable.Writer(tx)) {
                    intents.commit(intents.load(intent.id()).orElseThrow(), there, tiered.change());
                }
                return new Advance.Advanced(there);
            }
            case Released _ -> {
                if (tx.header().backupSequence < IntentTable.lastCommit(tx.file(), List.of(intent.id()))) {
                    return new Advance.NotBackedUp();
                }
                Relocation.releaseLocal(tx, version.orElseThrow(), (Movement.Tier) intent.movement());
                ((Committed) intent.state()).former().ifPresent(
                        former -> PackShares.notePreviousLocation(tx, former.pack(), 1,
                                tx.timeAfter(graces.remote())));
            }
            case Recalled _ -> {
                Fetched fetched = (Fetched) intent.state();
                WriteId write = new WriteId(fetched.writeId());
                if (WriteTable.refuseCommit(WriteTable.state(tx.file(), write)).isPresent()) {
                    // The orphan sweep aborted the write, so its chunk files may be gone.
                    String reason = "the write of the recall was given up meanwhile";
                    Relocation.discardAttempt(tx, intent);
                    IntentTable.store(tx, IntentTable.withState(intent, new Abandoned(reason)));
                    return new Advance.Superseded(reason);
                }
                List<List<ChunkReplica>> chunks = Relocation.recalledChunks(tx, fetched);
                if (chunks.size() != version.orElseThrow().value().metachunks()) {
                    return new Advance.Conflict(intent);
                }
                Relocation.commitRecall(tx, version.get(), write, chunks, graces);
            }
            case Abandoned(String reason) when reason.equals(Abandoned.RECALLED)
                    && intent.state() instanceof Committed committed && committed.former().isEmpty()
                    && version.filter(row -> Relocation.isProtectedBy(tx, row)).isPresent() ->
                ChangeTable.recordChange(tx, Change.Kind.RECALLED, version.orElseThrow());
            case Abandoned _ -> {
                if (intent.state() instanceof Committed committed && version.isPresent()) {
                    committed.former().ifPresentOrElse(
                            former -> Relocation.revertToPreviousTarget(tx, version.get(), former, graces),
                            () -> Relocation.revokeMove(tx, version.get(), (Movement.Tier) intent.movement(), graces));
                } else {
                    Relocation.discardAttempt(tx, intent);
                }
            }
        }
        if (next instanceof Abandoned && intent.state() instanceof Committed) {
            version.ifPresent(row -> InlineBodies.journalAgain(tx, row));
        }
        IntentTable.store(tx, after);
        return new Advance.Advanced(after);
    }

    /**
     * Returns whether {@code next} is a legal successor state. The state types enforce this too, but cannot vouch for
     * decoded log entries.
     */
    static boolean isValidTransition(TransitionState from, TransitionState next, Movement movement) {
        boolean tier = movement instanceof Movement.Tier;
        return switch (from) {
            case Planned _ -> switch (next) {
                case Uploading(var attempt, var _) -> tier && attempt.number() >= 1;
                case Fetching _ -> !tier;
                case Abandoned _ -> true;
                case Planned _,Uploaded _,Verified _,Committed _,Released _,Fetched _,Recalled _ -> false;
            };
            case Uploading state -> next instanceof Abandoned || isNextAttempt(state, next)
                    || (next instanceof Uploading(var attempt, var id) && attempt.equals(state.attempt())
                            && id.isPresent())
                    || (next instanceof Uploaded uploaded && uploaded.attempt().equals(state.attempt()));
            case Uploaded state -> next instanceof Abandoned || isNextAttempt(state, next)
                    || (next instanceof Verified verified && state.verified(verified.evidence()).equals(verified));
            case Verified state -> next instanceof Abandoned || isNextAttempt(state, next)
                    || (next instanceof Committed committed && state.commit(committed.releaseDue()).equals(committed));
            case Committed state -> next instanceof Abandoned
                    || (next instanceof Released released && released.remote().equals(state.remote()));
            case Fetching state -> next instanceof Abandoned || (next instanceof Fetched fetched
                    && fetched.writeId().equals(state.writeId()) && fetched.owner().equals(state.owner()));
            case Fetched _ -> next instanceof Abandoned || next instanceof Recalled;
            case Released _,Recalled _,Abandoned _ -> false;
        };
    }

    /** Returns whether the state is a later attempt, by an owner whose term is not older than the stored one. */
    private static boolean isNextAttempt(Attempted from, TransitionState next) {
        return next instanceof Uploading(var attempt, var _) && attempt.number() > from.attempt().number()
                && attempt.owner().term() >= from.attempt().owner().term();
    }

    /** Abandons all open intents, and reverts committed moves. */
    public static void abandonAll(Transaction tx, String reason, Graces graces) {
        forEachOpen(tx, intent -> {
            Advance _ = advanceIntent(tx, intent, new Abandoned(reason), graces);
        });
    }

    /** Abandons the open move of a version whose local data is lost. */
    public static void abandonMove(Transaction tx, VersionId version) {
        IntentTable.findLatestForVersion(tx.file(), version)
                .filter(latest -> latest.state() instanceof TransitionState.Open)
                .ifPresent(open -> {
                    Relocation.discardAttempt(tx, open);
                    IntentTable.store(tx,
                            IntentTable.withState(open, new Abandoned("its local bytes were lost with the node")));
                });
    }

    /**
     * Abandons recalls in progress without recording their chunks as garbage. A recall may have been committed after
     * this backup, and its chunks may be the object's only data.
     */
    public static void abandonRecallsKeepingChunks(Transaction tx) {
        forEachOpen(tx, intent -> {
            if (intent.state() instanceof Fetching || intent.state() instanceof Fetched) {
                IntentTable.store(tx,
                        IntentTable.withState(intent, new Abandoned("the node was lost during the recall")));
            }
        });
    }

    /** Releases committed versions whose local data is lost, leaving them in their target only. */
    public static void releaseLost(Transaction tx, AvailableVolumes volumes) {
        forEachOpen(tx, intent -> {
            if (intent.state() instanceof Committed committed) {
                VersionTable.findGeneration(tx, intent.generation())
                        .filter(version -> MetachunkTable.of(tx.file(), version.rawId()).stream()
                                .map(Metachunk::location).anyMatch(volumes::isLostLocally))
                        .ifPresent(version -> {
                            Relocation.releaseLocal(tx, version, (Movement.Tier) intent.movement());
                            IntentTable.store(tx,
                                    IntentTable.withState(intent, committed.release(committed.evidence())));
                        });
            }
        });
    }

    private static void forEachOpen(Transaction tx, Consumer<Intent> action) {
        List<Intent> page = IntentTable.listOpen(tx.file(), null, PAGE_SIZE);
        while (!page.isEmpty()) {
            page.forEach(action);
            page = IntentTable.listOpen(tx.file(), page.getLast().id(), PAGE_SIZE);
        }
    }
}
