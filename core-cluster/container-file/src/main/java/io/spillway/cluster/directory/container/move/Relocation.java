package io.spillway.cluster.directory.container.move;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.transition.GarbageNote.WayBack;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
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
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.history.UnprotectedTable;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkRow;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackShares;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.location.PackTable.Share;
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionTable;

/** Updates a version's locations for each step of a transition, and writes the matching garbage note and change. */
public final class Relocation {
    /**
     * A replaced protection copy stays as long as the backups that reference it. This is a constant because a commit
     * carries no grace period.
     */
    private static final Duration REPLACED_COPY_GRACE = Duration.ofDays(30);

    private Relocation() {}

    /**
     * The result of committing a version to a target.
     *
     * @param change the position of the logged change
     * @param former the previous location, if it was another target
     */
    record Tiered(long change, Optional<Former> former) {}

    /** Points a version at a remote object of its own. */
    static Tiered commitToTarget(Transaction tx, VersionRow version, List<PackEntry> entries, Committed committed,
            Movement.Tier tier) {
        long pack = PackTable.nextId(tx.file());
        PackTable.insert(tx, pack, committed.remote(), committed.evidence(), Share.of(entries),
                PackEntry.bytes(entries), Optional.empty());
        return commitToTarget(tx, version, MetachunkTable.rowsOfOwner(tx.file(), version.rawId()), pack, entries, tier);
    }

    /**
     * Points a version at a pack. Its local data or previous location stays until the release. The caller updates the
     * pack's reference count.
     *
     * @param places the metachunks' positions in the pack, in order
     */
    static Tiered commitToTarget(Transaction tx, VersionRow version, List<MetachunkRow> metachunks,
            long pack,
            List<PackEntry> places,
            Movement.Tier tier) {
        Optional<Former> former = version.value().placement() == Placement.REMOTE
                ? Optional.of(leaveTarget(tx, version))
                : Optional.empty();
        if (version.value().placement() == Placement.BOTH) {
            PackShares.noteShare(tx, version.rawId(), Optional.empty(), tx.timeAfter(REPLACED_COPY_GRACE));
        }
        UnprotectedTable.remove(tx, version.rawId());
        MetachunkTable.setRemote(tx, metachunks, pack, places);
        VersionTable.setPlacement(tx, version, former.isPresent() ? Placement.REMOTE : Placement.BOTH, tier.target(),
                former.isPresent() ? tier.storageClass() : null);
        return new Tiered(ChangeTable.recordChange(tx, Change.Kind.TIERED, version), former);
    }

    private static Former leaveTarget(Transaction tx, VersionRow version) {
        long pack = MetachunkTable.packIdOf(tx.file(), version.rawId());
        String storageClass = version.value().storageClass();
        List<PackEntry> places = packEntries(tx, version);
        return new Former(pack, PackTable.retireShare(tx, pack, Share.of(places)), storageClass == null
                ? ""
                : storageClass,
                places);
    }

    /** Reverts a version to its previous target, after the new location failed its second verification. */
    static void revertToPreviousTarget(Transaction tx, VersionRow version, Former former, Graces graces) {
        PackShares.noteShare(tx, version.rawId(), Optional.empty(),
                tx.timeAfter(graces.remote()));
        PackTable.restoreShare(tx, former.pack(), Share.of(former.places()));
        MetachunkTable.setRemote(tx, version.rawId(), former.pack(), former.places());
        // One of two mirrors may have moved to another target since.
        VersionTable.setPlacement(tx, version, Placement.REMOTE, PackTable.get(tx.file(), former.pack()).object()
                .target(),
                former.storageClass());
        ChangeTable.recordChange(tx, Change.Kind.TIERED, version);
    }

    /** Releases a version's local data. */
    static void releaseLocal(Transaction tx, VersionRow version, Movement.Tier tier) {
        releaseLocal(tx, version, tier.target(), tier.storageClass());
    }

    /** Points a version whose local data is lost at the pack from which it was recalled. */
    public static void revertRecall(Transaction tx, VersionRow version, long pack, WayBack wayBack) {
        PackTable.addShare(tx, pack, Share.of(wayBack.entries()));
        UnprotectedTable.remove(tx, version.rawId());
        MetachunkTable.setRemote(tx, version.rawId(), pack, wayBack.entries());
        // One of two mirrors may have moved to another target since.
        releaseLocal(tx, version, PackTable.get(tx.file(), pack).object().target(), wayBack.storageClass());
        VerificationTable.findByVersion(tx.file(), version.rawId())
                .ifPresent(held -> IntentTable.revertRecall(tx, version.rawId(), held, wayBack.storageClass()));

    }

    private static void releaseLocal(Transaction tx, VersionRow version, String target, String storageClass) {
        var released = new GarbageTable.ChunkBatch();
        releaseLocal(tx, version, MetachunkTable.rowsOfOwner(tx.file(), version.rawId()), target, storageClass,
                released);
        released.flush(tx);
    }

    /** Releases the local bytes of one of several versions, whose chunk files share garbage notes. */
    static void releaseLocal(Transaction tx, VersionRow version, List<MetachunkRow> metachunks,
            String target,
            String storageClass, GarbageTable.ChunkBatch released) {
        MetachunkTable.releaseLocal(tx, metachunks, released);
        VersionTable.setPlacement(tx, version, Placement.REMOTE, target, storageClass);
        ChangeTable.recordChange(tx, Change.Kind.RELEASED, version);
    }

    /** Returns the chunk replicas that a recall has written for each metachunk. */
    static List<List<ChunkReplica>> recalledChunks(Transaction tx, Fetched fetched) {
        return fetched.replicas().isEmpty()
                ? MetachunkTable.of(tx.file(), Ids.toBytes(new WriteId(fetched.writeId()))).stream()
                        .map(Metachunk::location)
                        .map(location -> ((Location.Local) location).replicas()).toList()
                : List.of(fetched.replicas());
    }

    /**
     * Points every metachunk at its chunks, which this write has brought. The remote object becomes garbage, unless it
     * protects the version.
     */
    static void commitRecall(Transaction tx, VersionRow version, WriteId writeId, List<List<ChunkReplica>> chunks,
            Graces graces) {
        byte[] id = version.rawId();
        boolean keepsCopy = keepsCopy(tx, version);
        if (keepsCopy) {
            var replaced = new GarbageTable.ChunkBatch();
            MetachunkTable.releaseLocal(tx, MetachunkTable.rowsOfOwner(tx.file(), id), replaced);
            replaced.flush(tx);
        } else {
            Optional<WayBack> wayBack = VersionTable.findVersionAnywhere(tx.file(), version.key(), version.version())
                    .map(found -> previousLocation(tx, version, found.storageClass()));
            PackShares.noteShare(tx, id, wayBack, tx.timeAfter(graces.remote()));
        }
        byte[] write = Ids.toBytes(writeId);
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
            VersionTable.setPlacement(tx, version, Placement.BOTH, version.value().target(), null);
            ChangeTable.recordChange(tx, Change.Kind.RECALLED, version);
        } else {
            // Until the next protection copy is made, a restore reads the previous location.
            markLocalOnly(tx, version, tx.commitTime());
        }
    }

    /** Whether the version's remote copy is in the target that protects the bucket. */
    static boolean isProtectedBy(Transaction tx, VersionRow version) {
        return version.value().target() != null && version.value().target().equals(ProtectionRow.of(tx).target());
    }

    /** Drops a version's protection copy. */
    public static void dropProtectionCopy(Transaction tx, VersionRow version, Graces graces) {
        PackShares.noteShare(tx, version.rawId(), Optional.empty(), tx.timeAfter(graces.remote()));
        MetachunkTable.clearRemote(tx, version.rawId());
        markLocalOnly(tx, version, 0);
    }

    /** Makes a version local-only again, because its upload failed the second verification or is no longer wanted. */
    static void revokeMove(Transaction tx, VersionRow version, Movement.Tier tier, Graces graces) {
        WayBack wayBack = previousLocation(tx, version, tier.storageClass());
        PackShares.noteShare(tx, version.rawId(), Optional.of(wayBack), tx.timeAfter(graces.remote()));
        MetachunkTable.clearRemote(tx, version.rawId());
        markLocalOnly(tx, version, 0);
    }

    public static WayBack previousLocation(Transaction tx, VersionRow version, String storageClass) {
        return new WayBack(new Generation(version.key(), version.version(), version.size(), version.digest()),
                storageClass, packEntries(tx, version));
    }

    /** Returns each metachunk's position in its remote object. */
    private static List<PackEntry> packEntries(Transaction tx, VersionRow version) {
        return MetachunkTable.of(tx.file(), version.rawId()).stream()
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
    private static void markLocalOnly(Transaction tx, VersionRow version, long since) {
        UnprotectedTable.addLocal(tx, version, since);
        VersionTable.setPlacement(tx, version, Placement.LOCAL, null, null);
        ChangeTable.recordChange(tx, Change.Kind.RECALLED, version);
    }

    /** Records the leftovers of an abandoned or retried attempt as garbage. */
    static void discardAttempt(Transaction tx, Intent intent) {
        switch (intent.state()) {
            case TransitionState.Uploading(var attempt, var uploadId) -> noteAttempt(tx, intent, attempt, uploadId);
            case TransitionState.Uploaded uploaded -> noteAttempt(tx, intent, uploaded.attempt(), Optional.empty());
            case TransitionState.Verified verified -> noteAttempt(tx, intent, verified.attempt(), Optional.empty());
            case TransitionState.Fetching fetching -> abortWrite(tx, fetching.writeId(), List.of());
            case Fetched fetched -> abortWrite(tx, fetched.writeId(), fetched.replicas());
            // Deleting a version deletes its committed intent and records its remote object as garbage.
            // spotless:off
            case TransitionState.Planned _, Committed _, TransitionState.Released _, TransitionState.Recalled _,
                    TransitionState.Abandoned _ -> {
                // These states leave no garbage.
            }
            // spotless:on
        }
    }

    private static void noteAttempt(Transaction tx, Intent intent, TransitionState.Attempt attempt,
            Optional<String> uploadId) {
        if (intent.movement() instanceof Movement.Tier tier) {
            GarbageTable.noteAttempt(tx, tier, attempt, attempt.mark(intent.id()), uploadId);
        }
    }

    /** Aborts a recall's write, which makes its staged chunks garbage, and records the given chunks as garbage too. */
    static void abortWrite(Transaction tx, String writeId, List<ChunkReplica> named) {
        WriteId write = new WriteId(writeId);
        WriteTable.abandon(tx, write);
        if (!named.isEmpty()) {
            GarbageTable.noteChunks(tx, named, Ids.toBytes(write));
            WriteTable.addReferences(tx, Ids.toBytes(write), 1);
        }
    }

    /** Returns the transaction with the intent's policy, if any, as the origin of its changes. */
    static Transaction withOriginOf(Transaction tx, Intent intent) {
        return switch (intent.cause()) {
            case Cause.ByRule rule -> tx.withOrigin(new Origin("policy " + rule.policy(), Origin.Way.RULE));
            case Cause.ByRequest _ -> tx;
        };
    }
}
