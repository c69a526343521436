package io.spillway.cluster.directory.container.move;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Abandoned;
import io.spillway.cluster.api.transition.TransitionState.Attempted;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Fetched;
import io.spillway.cluster.api.transition.TransitionState.Fetching;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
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
import io.spillway.cluster.directory.TieringCommand.CommitPack;
import io.spillway.cluster.directory.TieringCommand.InPack;
import io.spillway.cluster.directory.TieringCommand.InPlace;
import io.spillway.cluster.directory.TieringCommand.MoveCopy;
import io.spillway.cluster.directory.TieringCommand.Plan;
import io.spillway.cluster.directory.TieringCommand.PlanIntents;
import io.spillway.cluster.directory.TieringCommand.ReleaseIntents;
import io.spillway.cluster.directory.TieringCommand.Repack;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.backup.AvailableVolumes;
import io.spillway.cluster.directory.container.backup.BackupJournal;
import io.spillway.cluster.directory.container.backup.InlineBodies;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackCommit;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.location.PackTable.Share;
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.version.BatchRows;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.version.WriteTable;

/** Plans and advances intents. {@link Relocation} applies each step's effect on the version. */
public final class IntentCommands {
    private static final int PAGE_SIZE = 500;

    private IntentCommands() {}

    public static Outcome planIntents(Transaction tx, PlanIntents command) {
        List<IntentId> planned = new ArrayList<>();
        List<Generation> wanted = command.plans().stream().map(Plan::generation).toList();
        var rows = BatchRows.ofVersions(tx, wanted);
        Set<VersionId> free = IntentTable.withoutOpen(tx.file(), wanted.stream().map(Generation::version).toList());
        try (var intents = new IntentTable.Writer(tx)) {
            for (Plan plan : command.plans()) {
                // A version that was renamed since it was selected has to be selected again.
                Optional<VersionRow> version = rows.takeVersion(plan.generation())
                        .filter(row -> row.key().equals(plan.generation().key()));
                if (version.isPresent() && version.get().value().metachunks() > 0
                        && canStartMove(tx, version.get(), command)
                        && (free.remove(version.get().version())
                                || tryClaimVersion(tx, intents, version.get(), command.movement()))) {
                    var intent = new Intent(plan.intent(), command.container(), plan.generation(), command.cause(),
                            command.movement(), tx.instant(), new Planned());
                    intents.insert(intent);
                    if (isAlreadyInTarget(version.get(), command.movement())) {
                        commitCopy(withOriginOf(tx, intent), intents, intent, version.get());
                    }
                    planned.add(plan.intent());
                }
            }
        }
        return new Outcome.Taken(planned, tx.instant());
    }

    /**
     * Points versions at their shared pack, skipping those overwritten or no longer planned. A pack may be committed by
     * several commands, and its entries count as dead until theirs is applied.
     */
    public static Outcome commitPack(Transaction tx, CommitPack command) {
        PackCommit pack = PackCommit.begin(tx, command.expected(), command.remote()).orElse(null);
        if (pack == null) {
            return new Outcome.Taken(List.of(), tx.instant());
        }
        List<IntentId> taken = new ArrayList<>();
        try (var intents = new IntentTable.Writer(tx)) {
            var rows = BatchRows.ofIntents(tx, intents, command.intents());
            for (int i = 0; i < command.intents().size(); i++) {
                Optional<IntentTable.IntentRow> stored = rows.takeIntent(command.intents().get(i));
                Optional<Intent> intent = stored.map(IntentTable.IntentRow::intent)
                        .filter(found -> found.state() instanceof Planned && found.movement() instanceof Movement.Tier);
                Optional<VersionRow> version = intent.flatMap(found -> rows.takeVersion(found.generation()));
                if (version.isPresent() && version.get().value().metachunks() == 1) {
                    Relocation.Tiered tiered = Relocation.commitToTarget(withOriginOf(tx, intent.get()), version.get(),
                            rows.takeMetachunks(version.get()), pack.id(),
                            List.of(command.places().get(i)), (Movement.Tier) intent.get().movement());
                    intents.commit(stored.orElseThrow(),
                            withState(intent.get(), new Committed(command.remote(), command.evidence(),
                                    command.releaseDue(), tiered.former())),
                            tiered.change());
                    taken.add(intent.get().id());
                    pack.addVersion(command.places().get(i));
                }
            }
        }
        pack.store(command.evidence(), command.entries(), command.filled(), command.deadUntil());
        return new Outcome.Taken(taken, tx.instant());
    }

    /**
     * Moves versions out of packs with dead bytes into a new pack. The old packs stay for a grace period, because
     * backups reference them.
     */
    public static Outcome repack(Transaction tx, Repack command) {
        Optional<GarbageNote> expected = GarbageTable.findUncommittedPack(tx, command.expected(),
                command.remote().key());
        if (expected.isEmpty()) {
            return new Outcome.Moved(0);
        }
        long pack = PackTable.nextId(tx.file());
        Set<String> formers = new HashSet<>(command.others().orElse(List.of()));
        formers.add(command.former());
        Share moved = Share.NONE;
        Map<Long, Share> leaving = new TreeMap<>();
        try (var intents = new IntentTable.Writer(tx)) {
            for (InPack each : command.versions()) {
                Optional<VersionRow> version = VersionTable.findRowAnywhere(tx.file(), each.key(), each.version())
                        .filter(found -> found.value().placement() != Placement.LOCAL);
                long there = version.isPresent() ? MetachunkTable.packIdOf(tx.file(), version.get().rawId()) : 0;
                // Another rewrite, or a recall and a move, may have been quicker.
                if (version.isPresent() && formers.contains(PackTable.get(tx.file(), there).object().key())) {
                    leaving.merge(there, MetachunkTable.packShareOf(tx.file(), version.get().rawId()), Share::plus);
                    MetachunkTable.setRemote(tx, version.get().rawId(), pack, List.of(each.place()));
                    if (version.get().value().placement() == Placement.REMOTE) {
                        VersionTable.setPlacement(tx, version.get(), Placement.REMOTE, command.remote().target(),
                                command.storageClass());
                    }
                    intents.repack(version.get().rawId(), command.remote(), command.storageClass(),
                            command.evidence());
                    // Log a change, because backups without it become useless once the old pack is deleted.
                    tx.recordChange(Change.Kind.TIERED, version.get());
                    moved = moved.plus(new Share(1, each.place().length()));
                }
            }
        }
        if (moved.versions() > 0) {
            long left = command.versions().size() - moved.versions();
            PackTable.insert(tx, pack, command.remote(), command.evidence(), moved,
                    PackEntry.bytes(command.versions().stream().map(InPack::place).toList()),
                    Optional.of(command.deadUntil()).filter(_ -> left > 0));
            GarbageTable.deleteNote(tx, expected.get().id());
            leaving.forEach((former, share) -> GarbageTable.noteShare(tx, former, share, Optional.empty(),
                    tx.timeAfter(command.graces().remote())));
        }
        return new Outcome.Moved(moved.versions());
    }

    /**
     * Records that one of a pack's two mirrors has moved to another target. The pack's row is updated last, so that an
     * interrupted move is found again.
     */
    public static Outcome moveCopy(Transaction tx, MoveCopy command) {
        Optional<PackTable.PackRow> pack = PackTable.find(tx.file(), command.pack())
                .filter(found -> found.object().equals(command.former()));
        Optional<GarbageNote> expected = GarbageTable.findUncommittedPack(tx, command.expected(), command.key());
        if (pack.isEmpty() || expected.isEmpty()) {
            return new Outcome.Moved(0);
        }
        try (var intents = new IntentTable.Writer(tx)) {
            for (InPlace each : command.versions()) {
                VersionTable.findRowAnywhere(tx.file(), each.key(), each.version())
                        .filter(found -> found.value().placement() == Placement.REMOTE
                                || found.value().placement() == Placement.BOTH)
                        .filter(found -> MetachunkTable.packIdOf(tx.file(), found.rawId()) == command.pack())
                        .ifPresent(version -> {
                            boolean only = version.value().placement() == Placement.REMOTE;
                            VersionTable.setPlacement(tx, version, version.value().placement(),
                                    command.remote().target(),
                                    only ? command.storageClass() : null);
                            intents.repack(version.rawId(), command.remote(), command.storageClass(),
                                    command.evidence());
                            tx.recordChange(Change.Kind.TIERED, version);
                        });
            }
        }
        command.left().ifPresent(left -> {
            PackTable.updateLocation(tx, pack.get(), command.remote(), command.evidence());
            GarbageTable.deleteNote(tx, expected.get().id());
            GarbageTable.noteUnsharedObject(tx, left, tx.timeAfter(command.graces().remote()));
        });
        return new Outcome.Moved(1);
    }

    /** Releases the local data, or the previous location, of versions whose pack has just been verified again. */
    public static Outcome releaseIntents(Transaction tx, ReleaseIntents command) {
        List<IntentId> taken = new ArrayList<>();
        Map<Long, Long> left = new TreeMap<>();
        var released = new GarbageTable.ChunkBatch();
        try (var intents = new IntentTable.Writer(tx)) {
            var rows = BatchRows.ofIntents(tx, intents, command.intents());
            for (IntentId id : command.intents()) {
                Optional<IntentTable.IntentRow> stored = rows.takeIntent(id)
                        .filter(found -> found.change() <= tx.header().backupSequence);
                // Deleting a version also deletes its committed intent, so the version exists.
                if (stored.isPresent() && stored.get().intent().state() instanceof Committed committed
                        && committed.remote().key().equals(command.remoteKey())) {
                    Intent intent = stored.get().intent();
                    VersionRow version = rows.takeVersion(intent.generation()).orElseThrow();
                    var tier = (Movement.Tier) intent.movement();
                    Relocation.releaseLocal(withOriginOf(tx, intent), version, rows.takeMetachunks(version),
                            tier.target(),
                            tier.storageClass(), released);
                    intents.store(stored.get(), withState(intent, committed.release(command.again())));
                    committed.former().ifPresent(former -> left.merge(former.pack(), 1L, Long::sum));
                    taken.add(id);
                }
            }
        }
        released.flush(tx);
        left.forEach((pack, versions) -> GarbageTable.notePreviousLocation(tx, pack, versions,
                tx.timeAfter(command.graces().remote())));
        BackupJournal.stopIfOutgrown(tx);
        return new Outcome.Taken(taken, tx.instant());
    }

    /**
     * Returns whether a new intent can be planned. A protection copy abandons a rule's unstarted move, whose window may
     * be closed; the next run plans it again.
     */
    private static boolean tryClaimVersion(Transaction tx, IntentTable.Writer intents, VersionRow version,
            Movement movement) {
        if (!IntentTable.hasOpen(tx.file(), version.version())) {
            return true;
        }
        Optional<IntentTable.IntentRow> waiting = intents.findOpen(version.rawId())
                .filter(open -> movement instanceof Movement.Tier tier && tier.makesProtectionCopy()
                        && open.intent().state() instanceof Planned && open.intent().cause() instanceof Cause.ByRule);
        waiting.ifPresent(
                open -> intents.store(open, withState(open.intent(), new Abandoned(Abandoned.COPIED_FIRST))));
        return waiting.isPresent();
    }

    /** Returns whether the version already has a protection copy in the movement's target. */
    private static boolean isAlreadyInTarget(VersionRow version, Movement movement) {
        return version.value().placement() == Placement.BOTH && movement instanceof Movement.Tier tier
                && tier.target().equals(version.value().target());
    }

    /** Commits a move without an upload. Its release verifies the copy again. */
    private static void commitCopy(Transaction tx, IntentTable.Writer intents, Intent intent, VersionRow version) {
        RemoteObjects.Held copy = VerificationTable.findByVersion(tx.file(), version.rawId()).orElseThrow();
        intents.commit(intents.load(intent.id()).orElseThrow(),
                withState(intent, new Committed(copy.object(), copy.first(),
                        tx.instant().plus(((Movement.Tier) intent.movement()).keepLocal()))),
                tx.recordChange(Change.Kind.TIERED, version));
    }

    private static boolean canStartMove(Transaction tx, VersionRow version, PlanIntents command) {

        boolean copied = version.value().placement() == Placement.BOTH;
        return switch (command.movement()) {
            case Movement.Tier tier when tier.from().isPresent() -> version.value().placement() == Placement.REMOTE
                    && tier.from().get().equals(version.value().target())
                    && !tier.target().equals(version.value().target());
            case Movement.Tier tier -> version.value().placement() == Placement.LOCAL
                    || (copied && !(tier.makesProtectionCopy() && isAlreadyInTarget(version, tier)));
            case Movement.Recall _ -> command.cause().isRequest(Cause.ByRequest.REFETCH)
                    ? copied
                    : version.value().placement() == Placement.REMOTE;
        };
    }

    /** The version row, if it is exactly this generation. */
    public static Optional<VersionRow> findGeneration(Transaction tx, Generation wanted) {
        return VersionTable.findRowAnywhere(tx.file(), wanted.key(), wanted.version())
                .filter(found -> found.size() == wanted.length() && found.digest().equals(wanted.digest()));
    }

    /**
     * Abandons recalls in progress without recording their chunks as garbage. A recall may have been committed after
     * this backup, and its chunks may be the object's only data.
     */
    public static void abandonRecallsKeepingChunks(Transaction tx) {
        forEachOpen(tx, intent -> {
            if (intent.state() instanceof Fetching || intent.state() instanceof Fetched) {
                IntentTable.store(tx, withState(intent, new Abandoned("the node was lost during the recall")));
            }
        });
    }

    /** Releases committed versions whose local data is lost, leaving them in their target only. */
    public static void releaseLost(Transaction tx, AvailableVolumes volumes) {
        forEachOpen(tx, intent -> {
            if (intent.state() instanceof Committed committed) {
                findGeneration(tx, intent.generation())
                        .filter(version -> MetachunkTable.of(tx.file(), version.rawId()).stream()
                                .map(Metachunk::location).anyMatch(volumes::isLostLocally))
                        .ifPresent(version -> {
                            Relocation.releaseLocal(tx, version, (Movement.Tier) intent.movement());
                            IntentTable.store(tx, withState(intent, committed.release(committed.evidence())));
                        });
            }
        });
    }

    /** Abandons the open move of a version whose local data is lost. */
    public static void abandonMove(Transaction tx, VersionId version) {
        IntentTable.findLatestForVersion(tx.file(), version)
                .filter(latest -> latest.state() instanceof TransitionState.Open)
                .ifPresent(open -> {
                    Relocation.discardAttempt(tx, open);
                    IntentTable.store(tx, withState(open, new Abandoned("its local bytes were lost with the node")));
                });
    }

    /** Abandons all open intents, and reverts committed moves. */
    public static void abandonAll(Transaction tx, String reason, Graces graces) {
        forEachOpen(tx, intent -> {
            Advance _ = advanceIntent(tx, intent, new Abandoned(reason), graces);
        });
    }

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
        Optional<VersionRow> version = findGeneration(tx, expectedIntent.generation());
        if (version.isEmpty() && !(next instanceof Abandoned)) {
            String reason = "the object was overwritten or deleted";
            Relocation.discardAttempt(tx, expectedIntent);
            IntentTable.store(tx, withState(expectedIntent, new Abandoned(reason)));
            return new Advance.Superseded(reason);
        }
        Advance advance = apply(withOriginOf(tx, expectedIntent), expectedIntent, version, next, graces);
        if (advance instanceof Advance.Advanced && version.isPresent()
                && !version.get().key().equals(expectedIntent.generation().key())) {
            IntentTable.updateObjectKey(tx, version.get());
            return new Advance.Advanced(IntentTable.find(tx.file(), expectedIntent.id()).orElseThrow());
        }
        return advance;
    }

    /** Returns the transaction with the intent's policy, if any, as the origin of its changes. */
    static Transaction withOriginOf(Transaction tx, Intent intent) {
        return switch (intent.cause()) {
            case Cause.ByRule rule -> tx.withOrigin(new Origin("policy " + rule.policy(), Origin.Way.RULE));
            case Cause.ByRequest _ -> tx;
        };
    }

    private static Advance apply(Transaction tx, Intent intent, Optional<VersionRow> version, TransitionState next,
            Graces graces) {
        Intent after = withState(intent, next);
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
                Intent there = withState(intent, new Committed(committed.remote(), committed.evidence(),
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
                        former -> GarbageTable.notePreviousLocation(tx, former.pack(), 1,
                                tx.timeAfter(graces.remote())));
            }
            case Recalled _ -> {
                Fetched fetched = (Fetched) intent.state();
                WriteId write = new WriteId(fetched.writeId());
                if (WriteTable.refuseCommit(WriteTable.state(tx.file(), write)).isPresent()) {
                    // The orphan sweep aborted the write, so its chunk files may be gone.
                    String reason = "the write of the recall was given up meanwhile";
                    Relocation.discardAttempt(tx, intent);
                    IntentTable.store(tx, withState(intent, new Abandoned(reason)));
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
                tx.recordChange(Change.Kind.RECALLED, version.orElseThrow());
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

    public static Intent withState(Intent intent, TransitionState state) {
        return new Intent(intent.id(), intent.container(), intent.generation(), intent.cause(), intent.movement(),
                intent.planned(), state);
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

    private static void forEachOpen(Transaction tx, Consumer<Intent> action) {
        List<Intent> page = IntentTable.listOpen(tx.file(), null, PAGE_SIZE);
        while (!page.isEmpty()) {
            page.forEach(action);
            page = IntentTable.listOpen(tx.file(), page.getLast().id(), PAGE_SIZE);
        }
    }
}
