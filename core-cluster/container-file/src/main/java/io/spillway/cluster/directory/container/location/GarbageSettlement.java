package io.spillway.cluster.directory.container.location;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.GiveUpShares;
import io.spillway.cluster.directory.UpkeepCommand.SettleGarbage;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;

/** Deletes the garbage notes that the collector has processed, and releases their references to writes and packs. */
public final class GarbageSettlement {
    private GarbageSettlement() {}

    public static Outcome settleGarbage(Transaction tx, SettleGarbage command) {
        command.notes()
                .forEach(id -> GarbageTable.find(tx.file(), id)
                        .ifPresent(note -> settleGarbage(tx, id, note, Optional.empty())));
        return new Outcome.Done();
    }

    private static void settleGarbage(Transaction tx, long id, GarbageTable.GarbageRow note,
            Optional<Instant> deadUntil) {
        if (note.write() != null) {
            List<byte[]> writes = new ArrayList<>();
            for (int at = 0; at < note.write().length; at += Ids.ID_BYTES) {
                writes.add(Arrays.copyOfRange(note.write(), at, at + Ids.ID_BYTES));
            }
            WriteTable.releaseReferences(tx, writes);
        }
        if (note.pack() != null) {
            PackTable.dropNoteReference(tx, note.pack(), deadUntil);
        } else if (note.write() == null
                && Cbor.decode(note.note(), GarbageNote.class) instanceof GarbageNote.DeadBytes dead) {
            PackTable.finishCompaction(tx, dead.remote());
        }
        tx.header().garbageNotes -= tx.file().update("DELETE FROM garbage WHERE id=?", id);
    }

    /**
     * Settles the notes whose packs are still referenced, and returns the others, whose remote objects can be deleted.
     */
    public static Outcome releasePackShares(Transaction tx, GiveUpShares command) {
        List<Long> last = new ArrayList<>();
        for (long id : command.notes()) {
            GarbageTable.find(tx.file(), id).ifPresent(note -> {
                Optional<PackTable.PackRow> pack = Optional.ofNullable(note.pack())
                        .map(shared -> PackTable.get(tx.file(), shared));
                if (pack.filter(PackTable.PackRow::isShared).isPresent()) {
                    settleGarbage(tx, id, note, Optional.of(command.deadUntil()));
                } else if (pack.isEmpty() || !GarbageTable.updateLocation(tx, id, pack.get().object())) {
                    last.add(id);
                }
            });
        }
        return new Outcome.LastShares(last);
    }
}
