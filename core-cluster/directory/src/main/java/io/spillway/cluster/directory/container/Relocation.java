package io.spillway.cluster.directory.container;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.transition.GarbageNote.WayBack;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Fetched;
import io.spillway.cluster.api.transition.TransitionState.Former;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.PackTable.Share;
import io.spillway.cluster.directory.container.VersionRow.Placement;

/** Updates a version's locations for each step of a transition, and writes the matching garbage note and change. */
final class Relocation {
    /**
     * A replaced protection copy stays as long as the backups that reference it. This is a constant because a commit
     * carries no grace period.
     */
    private static final Duration REPLACED_COPY = Duration.ofDays(30);

    private Relocation() {}

    /**
     * The result of committing a version to a target.
     *
     * @param change the position of the logged change
     * @param former the previous location, if it was another target
     */
    record Tiered(long change, Optional<Former> former) {}

    /** Points a version at a remote object of its own. */
    static Tiered toTarget(Transaction tx, VersionRow version, List<PackEntry> entries, Committed committed,
            Movement.Tier tier) {
        long pack = PackTable.next(tx.file());
        PackTable.insert(tx, pack, committed.remote(), committed.evidence(), Share.of(entries),
                PackEntry.bytes(entries), Optional.empty());
        return toTarget(tx, version, MetachunkTable.rows(tx.file(), version.raw()), pack, entries, tier);
    }

    /**
     * Points a version at a pack. Its local data or previous location stays until the release. The caller updates the
     * pack's reference count.
     *
     * @param places the metachunks' positions in the pack, in order
     */
    static Tiered toTarget(Transaction tx, VersionRow version, List<MetachunkTable.Stored> metachunks, long pack,
            List<PackEntry> places,
            Movement.Tier tier) {
        Optional<Former> former = version.value().placement() == Placement.REMOTE
                ? Optional.of(leaveTarget(tx, version))
                : Optional.empty();
        if (version.value().placement() == Placement.BOTH) {
            GarbageTable.noteShare(tx, version.raw(), Optional.empty(), tx.after(REPLACED_COPY));
        }
        UnprotectedTable.remove(tx, version.raw());
        MetachunkTable.setRemote(tx, metachunks, pack, places);
        VersionTable.place(tx, version, former.isPresent() ? Placement.REMOTE : Placement.BOTH, tier.target(),
                former.isPresent() ? tier.storageClass() : null);
        return new Tiered(tx.record(Change.Kind.TIERED, version), former);
    }

    private static Former leaveTarget(Transaction tx, VersionRow version) {
        long pack = MetachunkTable.pack(tx.file(), version.raw());
        String storageClass = version.value().storageClass();
        List<PackEntry> places = places(tx, version);
        return new Former(pack, PackTable.leave(tx, pack, Share.of(places)), storageClass == null ? "" : storageClass,
                places);
    }

    /** Reverts a version to its previous target, after the new location failed its second verification. */
    static void backToFormer(Transaction tx, VersionRow version, Former former, Graces graces) {
        GarbageTable.noteShare(tx, version.raw(), Optional.empty(),
                tx.after(graces.remote()));
        PackTable.comeBack(tx, former.pack(), Share.of(former.places()));
        MetachunkTable.setRemote(tx, version.raw(), former.pack(), former.places());
        // One of two mirrors may have moved to another target since.
        VersionTable.place(tx, version, Placement.REMOTE, PackTable.get(tx.file(), former.pack()).object().target(),
                former.storageClass());
        tx.record(Change.Kind.TIERED, version);
    }

    /** Releases a version's local data. */
    static void toRemote(Transaction tx, VersionRow version, Movement.Tier tier) {
        toRemote(tx, version, tier.target(), tier.storageClass());
    }

    /** Points a version whose local data is lost at the pack from which it was recalled. */
    static void backToRemote(Transaction tx, VersionRow version, long pack, WayBack wayBack) {
        PackTable.addShare(tx, pack, Share.of(wayBack.entries()));
        UnprotectedTable.remove(tx, version.raw());
        MetachunkTable.setRemote(tx, version.raw(), pack, wayBack.entries());
        // One of two mirrors may have moved to another target since.
        toRemote(tx, version, PackTable.get(tx.file(), pack).object().target(), wayBack.storageClass());
    }

    private static void toRemote(Transaction tx, VersionRow version, String target, String storageClass) {
        var released = new GarbageTable.Released();
        toRemote(tx, version, MetachunkTable.rows(tx.file(), version.raw()), target, storageClass, released);
        released.note(tx);
    }

    /** Releases the local bytes of one of several versions, whose chunk files share garbage notes. */
    static void toRemote(Transaction tx, VersionRow version, List<MetachunkTable.Stored> metachunks, String target,
            String storageClass, GarbageTable.Released released) {
        MetachunkTable.releaseLocal(tx, metachunks, released);
        VersionTable.place(tx, version, Placement.REMOTE, target, storageClass);
        tx.record(Change.Kind.RELEASED, version);
    }

    /** Returns the chunk replicas that a recall has written for each metachunk. */
    static List<List<ChunkReplica>> chunks(Transaction tx, Fetched fetched) {
        return fetched.replicas().isEmpty()
                ? MetachunkTable.of(tx.file(), Ids.raw(new WriteId(fetched.writeId()))).stream()
                        .map(Metachunk::location)
                        .map(location -> ((Location.Local) location).replicas()).toList()
                : List.of(fetched.replicas());
    }

    /** Points every metachunk at its chunks, which this write has brought. The remote object becomes garbage, unless it protects the version. */
    static void toLocal(Transaction tx, VersionRow version, WriteId writeId, List<List<ChunkReplica>> chunks,
            Graces graces) {
        byte[] id = version.raw();
        boolean keepsCopy = keepsCopy(tx, version);
        if (keepsCopy) {
            var replaced = new GarbageTable.Released();
            MetachunkTable.releaseLocal(tx, MetachunkTable.rows(tx.file(), id), replaced);
            replaced.note(tx);
        } else {
            Optional<WayBack> wayBack = VersionTable.wholeKept(tx.file(), version.key(), version.version())
                    .map(found -> wayBack(tx, version, found.storageClass()));
            GarbageTable.noteShare(tx, id, wayBack, tx.after(graces.remote()));
        }
        byte[] write = Ids.raw(writeId);
        MetachunkTable.delete(tx, write);
        for (int index = 0; index < chunks.size(); index++) {
            MetachunkTable.setLocal(tx, id, index, chunks.get(index), write, keepsCopy);
        }
        WriteTable.commit(tx, write, chunks.size());
        markRecalled(tx, version);
    }

    /** Whether a recall leaves the version's remote copy in use. */
    static boolean keepsCopy(Transaction tx, VersionRow version) {
        return version.value().placement() == Placement.BOTH || isProtectedBy(tx, version);
    }

    /** Updates the row of a version whose metachunks are local again, and logs the change. */
    static void markRecalled(Transaction tx, VersionRow version) {
        if (keepsCopy(tx, version)) {
            VersionTable.place(tx, version, Placement.BOTH, version.value().target(), null);
            tx.record(Change.Kind.RECALLED, version);
        } else {
            // Until the next protection copy is made, a restore reads the previous location.
            localOnly(tx, version, tx.commitTime());
        }
    }

    /** Whether the version's remote copy is in the target that protects the bucket. */
    static boolean isProtectedBy(Transaction tx, VersionRow version) {
        return version.value().target() != null && version.value().target().equals(ProtectionRow.of(tx).target());
    }

    /** Drops a version's protection copy. */
    static void dropCopy(Transaction tx, VersionRow version, Graces graces) {
        GarbageTable.noteShare(tx, version.raw(), Optional.empty(), tx.after(graces.remote()));
        MetachunkTable.forgetRemote(tx, version.raw());
        localOnly(tx, version, 0);
    }

    /** Makes a version local-only again, because its upload failed the second verification or is no longer wanted. */
    static void revoke(Transaction tx, VersionRow version, Movement.Tier tier, Graces graces) {
        WayBack wayBack = wayBack(tx, version, tier.storageClass());
        GarbageTable.noteShare(tx, version.raw(), Optional.of(wayBack), tx.after(graces.remote()));
        MetachunkTable.forgetRemote(tx, version.raw());
        localOnly(tx, version, 0);
    }

    static WayBack wayBack(Transaction tx, VersionRow version, String storageClass) {
        return new WayBack(new Generation(version.key(), version.version(), version.size(), version.digest()),
                storageClass, places(tx, version));
    }

    /** Returns each metachunk's position in its remote object. */
    private static List<PackEntry> places(Transaction tx, VersionRow version) {
        return MetachunkTable.of(tx.file(), version.raw()).stream()
                .map(metachunk -> switch (metachunk.location()) {
                    case Location.Remote(RemoteCopy copy) -> copy;
                    case Location.Both(var _, RemoteCopy copy) -> copy;
                    case Location.Near _ -> throw new IllegalStateException(
                            "version " + version.version() + " has no remote location");
                }).map(copy -> new PackEntry(copy.offset(), copy.stored())).toList();
    }

    /**
     * Marks a version as local-only, and queues it for protection.
     *
     * @param since from when a restore could not recover it; 0 if no restore could
     */
    private static void localOnly(Transaction tx, VersionRow version, long since) {
        UnprotectedTable.addLocal(tx, version, since);
        VersionTable.place(tx, version, Placement.LOCAL, null, null);
        tx.record(Change.Kind.RECALLED, version);
    }

    /** Records the leftovers of an abandoned or retried attempt as garbage. */
    static void leave(Transaction tx, Intent intent) {
        switch (intent.state()) {
            case TransitionState.Uploading(var attempt, var uploadId) -> noteAttempt(tx, intent, attempt, uploadId);
            case TransitionState.Uploaded uploaded -> noteAttempt(tx, intent, uploaded.attempt(), Optional.empty());
            case TransitionState.Verified verified -> noteAttempt(tx, intent, verified.attempt(), Optional.empty());
            case TransitionState.Fetching fetching -> giveUpWrite(tx, fetching.writeId(), List.of());
            case Fetched fetched -> giveUpWrite(tx, fetched.writeId(), fetched.replicas());
            // Deleting a version deletes its committed intent and records its remote object as garbage.
            case TransitionState.Planned _,Committed _,TransitionState.Released _,TransitionState.Recalled _,TransitionState.Abandoned _ -> {
                // These states leave no garbage.
            }
        }
    }

    private static void noteAttempt(Transaction tx, Intent intent, TransitionState.Attempt attempt,
            Optional<String> uploadId) {
        if (intent.movement() instanceof Movement.Tier tier) {
            GarbageTable.noteAttempt(tx, tier, attempt, attempt.mark(intent.id()), uploadId);
        }
    }

    /** Aborts a recall's write, which makes its staged chunks garbage, and records the given chunks as garbage too. */
    static void giveUpWrite(Transaction tx, String writeId, List<ChunkReplica> named) {
        WriteId write = new WriteId(writeId);
        WriteTable.abandon(tx, write);
        if (!named.isEmpty()) {
            GarbageTable.noteChunks(tx, named, Ids.raw(write));
            WriteTable.addLive(tx, Ids.raw(write), 1);
        }
    }
}
