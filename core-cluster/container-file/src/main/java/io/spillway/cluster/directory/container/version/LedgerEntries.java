package io.spillway.cluster.directory.container.version;

import java.nio.ByteBuffer;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.LedgerEntry;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.setting.SettingTable;

/** Stores the ledger of freed files, whose entries are part of the locks of their versions. */
public final class LedgerEntries {
    /** The kind of the document that a bucket has from its first entry on. */
    public static final String DOCUMENT = "freed-files";
    private static final int DOUBTFUL_FLAG = 1;
    private static final int DELETABLE_FLAG = 2;

    private LedgerEntries() {}

    public static Outcome update(Transaction tx, TieringCommand.UpdateLedger command) {
        if (command.changes().stream().anyMatch(change -> change.entry().isPresent())) {
            keepVersions(tx);
        }
        long applied = 0;
        for (Ledger.Change change : command.changes()) {
            VersionRow row = VersionTable.findRow(tx.file(), change.key(), change.version())
                    .filter(found -> !found.isMarker()).orElse(null);
            if (row == null) {
                continue;
            }
            VersionLock lock = row.value().lock();
            if (lock.terms().freed().equals(change.entry())) {
                applied++;
            } else if (lock.terms().freed().equals(change.expected())) {
                row.withValue(tx, row.value().withLock(lock.withLedgerEntry(change.entry()))).update(tx);
                tx.recordChange(Change.Kind.LOCK, row);
                applied++;
            }
        }
        return new Outcome.Moved(applied);
    }

    /** Without versioning, an overwrite would destroy the version of a freed file, whatever its lock says. */
    public static void keepVersions(Transaction tx) {
        if (!mustKeepVersions(tx) || tx.header().versioning != Versioning.ENABLED) {
            SettingTable.put(tx, DOCUMENT, Optional.of("true"));
            VersionGaps.noteVersioning(tx, Versioning.ENABLED);
            tx.header().versioning = Versioning.ENABLED;
            tx.recordSettings();
        }
    }

    public static boolean mustKeepVersions(Transaction tx) {
        return SettingTable.load(tx.file()).containsKey(DOCUMENT);
    }

    public static byte[] encode(LedgerEntry entry) {
        byte[] share = Ids.utf8(entry.share());
        byte[] job = Ids.utf8(entry.job());
        return ByteBuffer.allocate(1 + 3 * Short.BYTES + share.length + job.length)
                .put((byte) ((entry.doubtful() ? DOUBTFUL_FLAG : 0) | (entry.deletable() ? DELETABLE_FLAG : 0)))
                .putShort((short) entry.prefixLength()).putShort((short) share.length).put(share)
                .putShort((short) job.length).put(job).array();
    }

    static LedgerEntry read(ByteBuffer value) {
        int flags = value.get();
        int prefixLength = value.getShort();
        return new LedgerEntry(VersionRow.Value.readText(value), prefixLength, VersionRow.Value.readText(value),
                (flags & DOUBTFUL_FLAG) != 0, (flags & DELETABLE_FLAG) != 0);
    }
}
