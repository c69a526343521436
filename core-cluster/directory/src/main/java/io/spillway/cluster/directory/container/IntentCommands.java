package io.spillway.cluster.directory.container;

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
import io.spillway.cluster.api.format.FormatLevel;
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
import io.spillway.cluster.directory.container.PackTable.Share;
import io.spillway.cluster.directory.container.VersionRow.Placement;

/** Planning and advancing of intents; what a step does to the version stands in {@link Relocation}. */
final class IntentCommands {
    private static final int PAGE = 500;

    private IntentCommands() {}

    static Outcome plan(Transaction tx, PlanIntents command) {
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
                        && startsFrom(tx, version.get(), command)
                        && (free.remove(version.get().version())
                                || isFree(tx, intents, version.get(), command.movement()))) {
                    var intent = new Intent(plan.intent(), command.container(), plan.generation(), command.cause(),
                            command.movement(), tx.instant(), new Planned());
                    intents.insert(intent);
                    if (isThere(version.get(), command.movement())) {
                        commitCopy(by(tx, intent), intents, intent, version.get());
                    }
                    planned.add(plan.intent());
                }
            }
        }
        return new Outcome.Taken(planned, tx.instant());
    }

    /**
     * Points versions at the pack that they share. One that was overwritten meanwhile, or is in other hands, is left out. Each
     * part of a pack makes it known, or joins the parts before it; the bytes of the others are dead until theirs comes.
     */
    static Outcome commit(Transaction tx, CommitPack command) {
        PackCommit pack = PackCommit.begin(tx, command.expected(), command.remote()).orElse(null);
        if (pack == null) {
            return new Outcome.Taken(List.of(), tx.instant());
        }
        List<IntentId> taken = new ArrayList<>();
        try (var intents = new IntentTable.Writer(tx)) {
            var rows = BatchRows.ofIntents(tx, intents, command.intents());
            for (int i = 0; i < command.intents().size(); i++) {
                Optional<IntentTable.Stored> stored = rows.takeIntent(command.intents().get(i));
                Optional<Intent> intent = stored.map(IntentTable.Stored::intent)
                        .filter(found -> found.state() instanceof Planned && found.movement() instanceof Movement.Tier);
                Optional<VersionRow> version = intent.flatMap(found -> rows.takeVersion(found.generation()));
                if (version.isPresent() && version.get().value().metachunks() == 1) {
                    Relocation.Tiered tiered = Relocation.toTarget(by(tx, intent.get()), version.get(),
                            rows.takeMetachunks(version.get()), pack.id(),
                            List.of(command.places().get(i)), (Movement.Tier) intent.get().movement());
                    intents.commit(stored.orElseThrow(),
                            at(intent.get(), new Committed(command.remote(), command.evidence(),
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
     * Points versions at another pack than the one that they share, whose other bytes are dead. The old one stays for a
     * while, since backups point there.
     */
    static Outcome repack(Transaction tx, Repack command) {
        Optional<GarbageNote> expected = GarbageTable.expected(tx, command.expected(), command.remote().key());
        if (expected.isEmpty()) {
            return new Outcome.Moved(0);
        }
        long pack = PackTable.next(tx.file());
        Set<String> formers = new HashSet<>(command.others().orElse(List.of()));
        formers.add(command.former());
        Share moved = Share.NONE;
        Map<Long, Share> leaving = new TreeMap<>();
        try (var intents = new IntentTable.Writer(tx)) {
            for (InPack each : command.versions()) {
                Optional<VersionRow> version = VersionTable.kept(tx.file(), each.key(), each.version())
                        .filter(found -> found.value().placement() != Placement.LOCAL);
                long there = version.isPresent() ? MetachunkTable.pack(tx.file(), version.get().raw()) : 0;
                // Another rewrite, or a recall and a move, may have been quicker.
                if (version.isPresent() && formers.contains(PackTable.get(tx.file(), there).object().key())) {
                    leaving.merge(there, MetachunkTable.share(tx.file(), version.get().raw()), Share::plus);
                    MetachunkTable.setRemote(tx, version.get().raw(), pack, List.of(each.place()));
                    if (version.get().value().placement() == Placement.REMOTE) {
                        VersionTable.place(tx, version.get(), Placement.REMOTE, command.remote().target(),
                                command.storageClass());
                    }
                    intents.repack(version.get().raw(), command.remote(), command.storageClass(),
                            command.evidence());
                    // Backups that do not know of it are of no use when the former pack goes.
                    tx.record(Change.Kind.TIERED, version.get());
                    moved = moved.plus(new Share(1, each.place().length()));
                }
            }
        }
        if (moved.versions() > 0) {
            long left = command.versions().size() - moved.versions();
            PackTable.insert(tx, pack, command.remote(), command.evidence(), moved,
                    PackEntry.bytes(command.versions().stream().map(InPack::place).toList()),
                    Optional.of(command.deadUntil()).filter(_ -> left > 0));
            GarbageTable.forget(tx, expected.get().id());
            leaving.forEach((former, share) -> GarbageTable.noteShare(tx, former, share, Optional.empty(),
                    tx.after(command.graces().remote())));
        }
        return new Outcome.Moved(moved.versions());
    }

    /**
     * Has versions say that one of their two copies is in another target. Their pack says so last, so that whoever is interrupted
     * finds it again.
     */
    static Outcome moveCopy(Transaction tx, MoveCopy command) {
        Optional<PackTable.Stored> pack = PackTable.find(tx.file(), command.pack())
                .filter(found -> found.object().equals(command.former()));
        Optional<GarbageNote> expected = GarbageTable.expected(tx, command.expected(), command.key());
        if (pack.isEmpty() || expected.isEmpty()) {
            return new Outcome.Moved(0);
        }
        try (var intents = new IntentTable.Writer(tx)) {
            for (InPlace each : command.versions()) {
                VersionTable.kept(tx.file(), each.key(), each.version())
                        .filter(found -> found.value().placement() == Placement.REMOTE
                                || found.value().placement() == Placement.BOTH)
                        .filter(found -> MetachunkTable.pack(tx.file(), found.raw()) == command.pack())
                        .ifPresent(version -> {
                            boolean only = version.value().placement() == Placement.REMOTE;
                            VersionTable.place(tx, version, version.value().placement(), command.remote().target(),
                                    only ? command.storageClass() : null);
                            intents.repack(version.raw(), command.remote(), command.storageClass(),
                                    command.evidence());
                            tx.record(Change.Kind.TIERED, version);
                        });
            }
        }
        command.left().ifPresent(left -> {
            PackTable.rename(tx, pack.get(), command.remote(), command.evidence());
            GarbageTable.forget(tx, expected.get().id());
            GarbageTable.noteAlone(tx, left, tx.after(command.graces().remote()));
        });
        return new Outcome.Moved(1);
    }

    /** Lets the local bytes of versions go, or those in a former target, whose pack has just been proven again. */
    static Outcome release(Transaction tx, ReleaseIntents command) {
        List<IntentId> taken = new ArrayList<>();
        Map<Long, Long> left = new TreeMap<>();
        var released = new GarbageTable.Released();
        try (var intents = new IntentTable.Writer(tx)) {
            var rows = BatchRows.ofIntents(tx, intents, command.intents());
            for (IntentId id : command.intents()) {
                Optional<IntentTable.Stored> stored = rows.takeIntent(id)
                        .filter(found -> found.change() <= tx.header().backupSequence);
                // A version that went has taken its committed intent along.
                if (stored.isPresent() && stored.get().intent().state() instanceof Committed committed
                        && committed.remote().key().equals(command.remoteKey())) {
                    Intent intent = stored.get().intent();
                    VersionRow version = rows.takeVersion(intent.generation()).orElseThrow();
                    var tier = (Movement.Tier) intent.movement();
                    Relocation.toRemote(by(tx, intent), version, rows.takeMetachunks(version), tier.target(),
                            tier.storageClass(), released);
                    intents.store(stored.get(), at(intent, committed.release(command.again())));
                    committed.former().ifPresent(former -> left.merge(former.pack(), 1L, Long::sum));
                    taken.add(id);
                }
            }
        }
        released.note(tx);
        left.forEach((pack, versions) -> GarbageTable.noteFormer(tx, pack, versions,
                tx.after(command.graces().remote())));
        BackupJournal.stopIfOutgrown(tx);
        return new Outcome.Taken(taken, tx.instant());
    }

    /** A protecting copy does not wait for a move that has not begun, whose window may be closed. The next run plans that again. */
    private static boolean isFree(Transaction tx, IntentTable.Writer intents, VersionRow version, Movement movement) {
        if (!IntentTable.hasOpen(tx.file(), version.version())) {
            return true;
        }
        Optional<IntentTable.Stored> waiting = intents.open(version.raw())
                .filter(open -> movement instanceof Movement.Tier tier && tier.copies()
                        && open.intent().state() instanceof Planned && open.intent().cause() instanceof Cause.ByRule);
        waiting.ifPresent(
                open -> intents.store(open, at(open.intent(), new Abandoned(Abandoned.COPIED_FIRST))));
        return waiting.isPresent();
    }

    /** Whether a protecting copy is already where a movement leads. */
    private static boolean isThere(VersionRow version, Movement movement) {
        return version.value().placement() == Placement.BOTH && movement instanceof Movement.Tier tier
                && tier.target().equals(version.value().target());
    }

    /** Commits a move without an upload. Its release verifies the copy again. */
    private static void commitCopy(Transaction tx, IntentTable.Writer intents, Intent intent, VersionRow version) {
        RemoteObjects.Held copy = ProofTable.holding(tx.file(), version.raw()).orElseThrow();
        intents.commit(intents.stored(intent.id()).orElseThrow(),
                at(intent, new Committed(copy.object(), copy.first(),
                        tx.instant().plus(((Movement.Tier) intent.movement()).keepLocal()))),
                tx.record(Change.Kind.TIERED, version));
    }

    private static boolean startsFrom(Transaction tx, VersionRow version, PlanIntents command) {
        // Below level 25, a version in both places always has an open intent.
        boolean copied = version.value().placement() == Placement.BOTH && tx.header().level.isAtLeast(FormatLevel.V25);
        return switch (command.movement()) {
            case Movement.Tier tier when tier.from().isPresent() -> version.value().placement() == Placement.REMOTE
                    && tier.from().get().equals(version.value().target())
                    && !tier.target().equals(version.value().target());
            case Movement.Tier tier -> version.value().placement() == Placement.LOCAL
                    || (copied && !(tier.copies() && isThere(version, tier)));
            case Movement.Recall _ -> command.cause().names(Cause.ByRequest.REFETCH)
                    ? copied
                    : version.value().placement() == Placement.REMOTE;
        };
    }

    /** The version row, if it is exactly this generation. */
    static Optional<VersionRow> generation(Transaction tx, Generation wanted) {
        return VersionTable.kept(tx.file(), wanted.key(), wanted.version())
                .filter(found -> found.size() == wanted.length() && found.digest().equals(wanted.digest()));
    }

    /**
     * Gives up recalls that are under way without a note of what they have fetched: one may have been committed after this
     * copy of the file was made, and then its chunks may be all that is left of the object.
     */
    static void giveUpRecallsUnheard(Transaction tx) {
        forEachOpen(tx, intent -> {
            if (intent.state() instanceof Fetching || intent.state() instanceof Fetched) {
                IntentTable.store(tx, at(intent, new Abandoned("the node was lost during the recall")));
            }
        });
    }

    /** Objects that were in both places, and whose local bytes are lost, are in their target alone. */
    static void releaseLost(Transaction tx, VolumesAtHand volumes) {
        forEachOpen(tx, intent -> {
            if (intent.state() instanceof Committed committed) {
                generation(tx, intent.generation())
                        .filter(version -> MetachunkTable.of(tx.file(), version.raw()).stream()
                                .map(Metachunk::location).anyMatch(volumes::isLostHere))
                        .ifPresent(version -> {
                            Relocation.toRemote(tx, version, (Movement.Tier) intent.movement());
                            IntentTable.store(tx, at(intent, committed.release(committed.evidence())));
                        });
            }
        });
    }

    /** Whoever moved a version whose local bytes are lost has nothing more to move. */
    static void giveUpMove(Transaction tx, VersionId version) {
        IntentTable.latest(tx.file(), version).filter(latest -> latest.state() instanceof TransitionState.Open)
                .ifPresent(open -> {
                    Relocation.leave(tx, open);
                    IntentTable.store(tx, at(open, new Abandoned("its local bytes were lost with the node")));
                });
    }

    /** Ends all that is under way. What has been committed is taken back, and the bytes are here alone again. */
    static void giveUpAll(Transaction tx, String reason, Graces graces) {
        forEachOpen(tx, intent -> {
            Advance _ = advance(tx, intent, new Abandoned(reason), graces);
        });
    }

    static Outcome advance(Transaction tx, AdvanceIntent command) {
        return new Outcome.Advanced(
                advance(tx, command.intent(), command.next(), command.graces()));
    }

    private static Advance advance(Transaction tx, Intent believed, TransitionState next, Graces graces) {
        Optional<Intent> stored = IntentTable.find(tx.file(), believed.id());
        if (stored.isEmpty()) {
            return new Advance.Superseded("the object version is gone, and its intent with it");
        }
        if (!stored.get().equals(believed) || !follows(believed.state(), next, believed.movement())) {
            return new Advance.Conflict(stored.get());
        }
        Optional<VersionRow> version = generation(tx, believed.generation());
        if (version.isEmpty() && !(next instanceof Abandoned)) {
            String reason = "the object was overwritten or deleted";
            Relocation.leave(tx, believed);
            IntentTable.store(tx, at(believed, new Abandoned(reason)));
            return new Advance.Superseded(reason);
        }
        Advance advance = apply(by(tx, believed), believed, version, next, graces);
        if (advance instanceof Advance.Advanced && version.isPresent()
                && !version.get().key().equals(believed.generation().key())) {
            IntentTable.rekey(tx, version.get());
            return new Advance.Advanced(IntentTable.find(tx.file(), believed.id()).orElseThrow());
        }
        return advance;
    }

    /** The same transaction for the log: whoever wanted the move has caused what comes of it. */
    static Transaction by(Transaction tx, Intent intent) {
        return switch (intent.cause()) {
            case Cause.ByRule rule -> tx.by(new Origin("policy " + rule.policy(), Origin.Way.RULE));
            case Cause.ByRequest _ -> tx;
        };
    }

    private static Advance apply(Transaction tx, Intent intent, Optional<VersionRow> version, TransitionState next,
            Graces graces) {
        Intent after = at(intent, next);
        switch (next) {
            case Uploading(var attempt, var _) when intent.state() instanceof Attempted former
                    && !former.attempt().equals(attempt) ->
                Relocation.leave(tx, intent);
            case Planned _,Uploading _,Uploaded _,Verified _,Fetching _,Fetched _ -> {
                // Only the row changes.
            }
            case Committed committed -> {
                Verified verified = (Verified) intent.state();
                if (verified.entries().size() != version.orElseThrow().value().metachunks()) {
                    return new Advance.Conflict(intent);
                }
                Relocation.Tiered tiered = Relocation.toTarget(tx, version.get(), verified.entries(), committed,
                        (Movement.Tier) intent.movement());
                Intent there = at(intent, new Committed(committed.remote(), committed.evidence(),
                        committed.releaseDue(), tiered.former()));
                try (var intents = new IntentTable.Writer(tx)) {
                    intents.commit(intents.stored(intent.id()).orElseThrow(), there, tiered.change());
                }
                return new Advance.Advanced(there);
            }
            case Released _ -> {
                if (tx.header().backupSequence < IntentTable.lastCommit(tx.file(), List.of(intent.id()))) {
                    return new Advance.NotBackedUp();
                }
                Relocation.toRemote(tx, version.orElseThrow(), (Movement.Tier) intent.movement());
                ((Committed) intent.state()).former().ifPresent(
                        former -> GarbageTable.noteFormer(tx, former.pack(), 1, tx.after(graces.remote())));
            }
            case Recalled _ -> {
                Fetched fetched = (Fetched) intent.state();
                WriteId write = new WriteId(fetched.writeId());
                if (WriteTable.refuseCommit(WriteTable.state(tx.file(), write)).isPresent()) {
                    // The sweep gave the write up, so its chunk files may be gone.
                    String reason = "the write of the recall was given up meanwhile";
                    Relocation.leave(tx, intent);
                    IntentTable.store(tx, at(intent, new Abandoned(reason)));
                    return new Advance.Superseded(reason);
                }
                List<List<ChunkReplica>> chunks = Relocation.chunks(tx, fetched);
                if (chunks.size() != version.orElseThrow().value().metachunks()) {
                    return new Advance.Conflict(intent);
                }
                Relocation.toLocal(tx, version.get(), write, chunks, graces);
            }
            case Abandoned(String reason) when reason.equals(Abandoned.RECALLED)
                    && intent.state() instanceof Committed committed && committed.former().isEmpty()
                    && version.filter(row -> Relocation.isProtectedBy(tx, row)).isPresent() ->
                tx.record(Change.Kind.RECALLED, version.orElseThrow());
            case Abandoned _ -> {
                if (intent.state() instanceof Committed committed && version.isPresent()) {
                    committed.former().ifPresentOrElse(
                            former -> Relocation.backToFormer(tx, version.get(), former, graces),
                            () -> Relocation.revoke(tx, version.get(), (Movement.Tier) intent.movement(), graces));
                } else {
                    Relocation.leave(tx, intent);
                }
            }
        }
        if (next instanceof Abandoned && intent.state() instanceof Committed) {
            version.ifPresent(row -> InlineBodies.journalAgain(tx, row));
        }
        IntentTable.store(tx, after);
        return new Advance.Advanced(after);
    }

    static Intent at(Intent intent, TransitionState state) {
        return new Intent(intent.id(), intent.container(), intent.generation(), intent.cause(), intent.movement(),
                intent.planned(), state);
    }

    /** Whether {@code next} may follow; the types allow no more, but what arrives in the log was not compiled here. */
    static boolean follows(TransitionState from, TransitionState next, Movement movement) {
        boolean tier = movement instanceof Movement.Tier;
        return switch (from) {
            case Planned _ -> switch (next) {
                case Uploading(var attempt, var _) -> tier && attempt.number() >= 1;
                case Fetching _ -> !tier;
                case Abandoned _ -> true;
                case Planned _,Uploaded _,Verified _,Committed _,Released _,Fetched _,Recalled _ -> false;
            };
            case Uploading state -> next instanceof Abandoned || nextAttempt(state, next)
                    || (next instanceof Uploading(var attempt, var id) && attempt.equals(state.attempt())
                            && id.isPresent())
                    || (next instanceof Uploaded uploaded && uploaded.attempt().equals(state.attempt()));
            case Uploaded state -> next instanceof Abandoned || nextAttempt(state, next)
                    || (next instanceof Verified verified && state.verified(verified.evidence()).equals(verified));
            case Verified state -> next instanceof Abandoned || nextAttempt(state, next)
                    || (next instanceof Committed committed && state.commit(committed.releaseDue()).equals(committed));
            case Committed state -> next instanceof Abandoned
                    || (next instanceof Released released && released.remote().equals(state.remote()));
            case Fetching state -> next instanceof Abandoned || (next instanceof Fetched fetched
                    && fetched.writeId().equals(state.writeId()) && fetched.owner().equals(state.owner()));
            case Fetched _ -> next instanceof Abandoned || next instanceof Recalled;
            case Released _,Recalled _,Abandoned _ -> false;
        };
    }

    /** A later attempt, by an owner that is not older than the stored one. */
    private static boolean nextAttempt(Attempted from, TransitionState next) {
        return next instanceof Uploading(var attempt, var _) && attempt.number() > from.attempt().number()
                && attempt.owner().term() >= from.attempt().owner().term();
    }

    private static void forEachOpen(Transaction tx, Consumer<Intent> action) {
        List<Intent> page = IntentTable.open(tx.file(), null, PAGE);
        while (!page.isEmpty()) {
            page.forEach(action);
            page = IntentTable.open(tx.file(), page.getLast().id(), PAGE);
        }
    }
}
