package io.spillway.cluster.directory.container.location;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.container.transaction.Transaction;

/** Turns the share that versions have in a pack into a garbage note, which keeps the pack for the grace period. */
public final class PackShares {
    private PackShares() {}

    /** Records a version's share of its pack as garbage. Other versions may still use the pack. */
    public static void noteShare(Transaction tx, byte[] version, Optional<GarbageNote.WayBack> wayBack, long due) {
        noteShare(tx, MetachunkTable.packIdOf(tx.file(), version), MetachunkTable.packShareOf(tx.file(), version),
                wayBack, due);
    }

    /** Records several versions' share of a pack as garbage. */
    public static void noteShare(Transaction tx, long pack, PackTable.Share leaving,
            Optional<GarbageNote.WayBack> wayBack,
            long due) {
        RemoteObject remote = PackTable.retireShare(tx, pack, leaving);
        GarbageTable.insert(tx,
                new GarbageNote.RemoteBytes(GarbageTable.allocateId(tx), Instant.ofEpochMilli(due), remote,
                        Optional.empty(),
                        wayBack),
                null, pack);
    }

    /** Keeps a pack for versions that were recalled from it together, with one note for each group of them. */
    public static void noteRecalled(Transaction tx, long pack, List<List<GarbageNote.WayBack>> groups, long due) {
        RemoteObject remote = PackTable.retireShare(tx, pack, groups.stream().flatMap(List::stream)
                .map(version -> PackTable.Share.of(version.entries()))
                .reduce(PackTable.Share.NONE, PackTable.Share::plus), groups.size());
        for (List<GarbageNote.WayBack> versions : groups) {
            GarbageTable.insert(tx,
                    new GarbageNote.RemoteBytes(GarbageTable.allocateId(tx), Instant.ofEpochMilli(due), remote,
                            Optional.empty(),
                            Optional.of(versions.getFirst()),
                            Optional.of(versions.subList(1, versions.size())).filter(more -> !more.isEmpty())),
                    null, pack);
        }
    }

    /** Records the previous location of versions that have moved to another target as garbage. */
    public static void notePreviousLocation(Transaction tx, long pack, long versions, long due) {
        RemoteObject remote = PackTable.mergeReferences(tx, pack, versions);
        GarbageTable.insert(tx,
                new GarbageNote.RemoteBytes(GarbageTable.allocateId(tx), Instant.ofEpochMilli(due), remote,
                        Optional.empty(),
                        Optional.empty()),
                null, pack);
    }
}
