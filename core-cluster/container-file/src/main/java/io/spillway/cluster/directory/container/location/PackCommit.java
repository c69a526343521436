package io.spillway.cluster.directory.container.location;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.container.transaction.Transaction;

/** Counts the versions that one command points at a pack. A pack's first command withdraws its garbage note. */
public final class PackCommit {
    private final Transaction tx;
    private final long garbageNote;
    private final RemoteObject remote;
    private final Optional<PackTable.PackRow> existingPack;
    private final long id;
    private PackTable.Share liveShare = PackTable.Share.NONE;

    private PackCommit(Transaction tx, long garbageNote, RemoteObject remote,
            Optional<PackTable.PackRow> existingPack) {
        this.tx = tx;
        this.garbageNote = garbageNote;
        this.remote = remote;
        this.existingPack = existingPack;
        this.id = existingPack.map(PackTable.PackRow::id).orElseGet(() -> PackTable.nextId(tx.file()));
    }

    /** Returns nothing if the collector may have deleted the pack: its note is due, or no version needs it. */
    public static Optional<PackCommit> begin(Transaction tx, long garbageNote, RemoteObject remote) {
        if (GarbageTable.findUncommittedPack(tx, garbageNote, remote.key()).isPresent()) {
            return Optional.of(new PackCommit(tx, garbageNote, remote, Optional.empty()));
        }
        return PackTable.find(tx.file(), remote).filter(pack -> pack.versions() > 0)
                .map(pack -> new PackCommit(tx, garbageNote, remote, Optional.of(pack)));
    }

    public long id() {
        return id;
    }

    public void addVersion(PackEntry entry) {
        liveShare = liveShare.plus(new PackTable.Share(1, entry.length()));
    }

    /** Stores the pack's row. Entries that no command has committed yet count as dead. */
    public void store(Evidence evidence, int entryCount, long filled, Instant compactionDue) {
        if (existingPack.isPresent()) {
            PackTable.addVersions(tx, existingPack.get(), liveShare, entryCount, filled);
        } else if (liveShare.versions() > 0) {
            PackTable.insert(tx, id, remote, evidence, liveShare, filled,
                    Optional.of(compactionDue).filter(_ -> liveShare.versions() < entryCount));
            GarbageTable.deleteNote(tx, garbageNote);
        }
    }
}
