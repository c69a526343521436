package io.spillway.cluster.directory.container.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.UpkeepCommand.RecordBackup;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.Transaction;

/**
 * Tracks the newest backup in each target, in the container's header. The caller that replaces a backup deletes the old
 * one from its target.
 */
public final class Backups {
    private static final int PAGE_SIZE = 500;

    private Backups() {}

    /**
     * A backup in a target.
     *
     * @param sequence of the last change that it holds
     * @param owed backups that are due because chunks have moved, which is no change of an object
     * @param sameInlineAfter all backups in the target with a higher sequence were made under this chain's rules for
     *     inline objects; from format level 27 on
     */
    record Recorded(RemoteObject object, long sequence, Optional<Integer> owed,
            Optional<ContainerBackups.Chain> chain, Optional<Long> sameInlineAfter) {}

    /** Chunk files were replaced. Two backups are due, since the next to be recorded may have been copied already. */
    public static void markOutdated(Header header) {
        if (header.backup != null) {
            header.backup = Cbor.encodeList(
                    of(header).stream()
                            .map(each -> new Recorded(each.object, each.sequence, Optional.of(2), each.chain,
                                    each.sameInlineAfter))
                            .toList(),
                    Recorded.class);
        }
    }

    static List<Recorded> of(Header header) {
        byte[] stored = header.backup;
        return stored == null ? List.of() : Cbor.decodeList(stored, Recorded.class);
    }

    public static Outcome record(Transaction tx, RecordBackup command) {
        store(tx.header(), command.backup(), command.sequence(), command.chain());
        return new Outcome.Done();
    }

    /** A restored file has no journal, so it continues no chain. */
    public static void recordRestore(Header header, RemoteObject backup) {
        header.backup = Cbor.encodeList(
                of(header).stream().map(
                        each -> new Recorded(each.object, each.sequence, each.owed, Optional.empty(), Optional.empty()))
                        .toList(),
                Recorded.class);
        store(header, backup, header.lastChange, Optional.empty());
    }

    static Optional<Long> oldestMark(Header header) {
        return of(header).stream().flatMap(each -> each.chain.stream()).flatMap(chain -> chain.marks().stream())
                .min(Long::compare);
    }

    private static void store(Header header, RemoteObject backup, long sequence,
            Optional<ContainerBackups.Chain> chain) {
        List<Recorded> all = new ArrayList<>(of(header));
        Optional<Recorded> former = all.stream()
                .filter(each -> each.object().fingerprint().equals(backup.fingerprint())).findFirst();
        former.ifPresent(all::remove);
        all.add(new Recorded(backup, sequence,
                former.flatMap(Recorded::owed).map(owed -> owed - 1).filter(owed -> owed > 0), chain,
                chain.filter(_ -> header.level.has(FormatFeature.BACKUP_BODY_NOTES))
                        .map(next -> former.map(last -> sameInlineAfter(last, next)).orElse(-1L))));
        header.backup = Cbor.encodeList(all, Recorded.class);
        header.backupSequence = Math.max(header.backupSequence, sequence);
    }

    private static long sameInlineAfter(Recorded last, ContainerBackups.Chain next) {
        return last.sameInlineAfter
                .filter(_ -> last.chain.filter(own -> own.inline().equals(next.inline())).isPresent())
                .orElse(last.sequence);
    }

    /** Schedules the backups of a deleted container for deletion, since no newer backup will replace them. */
    public static void scheduleDeletion(Transaction tx, long grace) {
        long due = Math.max(grace, tx.now() + ProtectionRow.of(tx).retentionAt(tx.safeTime()));
        of(tx.header()).forEach(each -> GarbageTable.noteUnsharedObject(tx, each.object(), due));
        tx.header().backup = null;
    }

    /**
     * Cancels the garbage notes of {@link #scheduleDeletion} for a reopened container, because they would delete its
     * next backups too.
     */
    public static void cancelDeletion(Transaction tx) {
        for (List<GarbageNote> page = GarbageTable.listAfter(tx.file(), 0, PAGE_SIZE); !page
                .isEmpty(); page = GarbageTable
                        .listAfter(tx.file(), page.getLast().id(), PAGE_SIZE)) {
            page.stream().filter(note -> note instanceof GarbageNote.RemoteBytes bytes
                    && bytes.remote().key().contains("/backups/" + tx.header().ref + "/"))
                    .forEach(note -> GarbageTable.deleteNote(tx, note.id()));
        }
    }

    public static List<ContainerBackups.Recorded> listRecordedBackups(Header header) {
        return of(header).stream().map(each -> new ContainerBackups.Recorded(each.object(), each.sequence(),
                each.sequence() == header.lastChange && each.owed().isEmpty(), each.chain())).toList();
    }
}
