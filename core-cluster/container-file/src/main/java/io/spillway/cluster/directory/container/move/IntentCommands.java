package io.spillway.cluster.directory.container.move;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState.Abandoned;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.CommitPack;
import io.spillway.cluster.directory.TieringCommand.InPack;
import io.spillway.cluster.directory.TieringCommand.InPlace;
import io.spillway.cluster.directory.TieringCommand.MoveCopy;
import io.spillway.cluster.directory.TieringCommand.Plan;
import io.spillway.cluster.directory.TieringCommand.PlanIntents;
import io.spillway.cluster.directory.TieringCommand.ReleaseIntents;
import io.spillway.cluster.directory.TieringCommand.Repack;
import io.spillway.cluster.directory.container.backup.BackupJournal;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.intent.BatchRows;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackCommit;
import io.spillway.cluster.directory.container.location.PackShares;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.location.PackTable.Share;
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionTable;

/**
 * Plans, commits and releases batches of intents, and rewrites packs. {@link Relocation} applies each step's effect on
 * the version.
 */
public final class IntentCommands {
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
                        && canStartMove(version.get(), command)
                        && (free.remove(version.get().version())
                                || tryClaimVersion(tx, intents, version.get(), command.movement()))) {
                    var intent = new Intent(plan.intent(), command.container(), plan.generation(), command.cause(),
                            command.movement(), tx.instant(), new Planned());
                    intents.insert(intent);
                    if (isAlreadyInTarget(version.get(), command.movement())) {
                        commitCopy(Relocation.withOriginOf(tx, intent), intents, intent, version.get());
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
                    Relocation.Tiered tiered = Relocation.commitToTarget(Relocation.withOriginOf(tx, intent.get()),
                            version.get(),
                            rows.takeMetachunks(version.get()), pack.id(),
                            List.of(command.places().get(i)), (Movement.Tier) intent.get().movement());
                    intents.commit(stored.orElseThrow(),
                            IntentTable.withState(intent.get(), new Committed(command.remote(), command.evidence(),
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
                    ChangeTable.recordChange(tx, Change.Kind.TIERED, version.get());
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
            leaving.forEach((former, share) -> PackShares.noteShare(tx, former, share, Optional.empty(),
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
                            ChangeTable.recordChange(tx, Change.Kind.TIERED, version);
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
                    Relocation.releaseLocal(Relocation.withOriginOf(tx, intent), version, rows.takeMetachunks(version),
                            tier.target(),
                            tier.storageClass(), released);
                    intents.store(stored.get(), IntentTable.withState(intent, committed.release(command.again())));
                    committed.former().ifPresent(former -> left.merge(former.pack(), 1L, Long::sum));
                    taken.add(id);
                }
            }
        }
        released.flush(tx);
        left.forEach((pack, versions) -> PackShares.notePreviousLocation(tx, pack, versions,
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
                open -> intents.store(open,
                        IntentTable.withState(open.intent(), new Abandoned(Abandoned.COPIED_FIRST))));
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
                IntentTable.withState(intent, new Committed(copy.object(), copy.first(),
                        tx.instant().plus(((Movement.Tier) intent.movement()).keepLocal()))),
                ChangeTable.recordChange(tx, Change.Kind.TIERED, version));
    }

    private static boolean canStartMove(VersionRow version, PlanIntents command) {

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
}
