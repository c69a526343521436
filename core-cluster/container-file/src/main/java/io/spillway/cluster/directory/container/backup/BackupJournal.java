package io.spillway.cluster.directory.container.backup;

import java.util.Optional;

import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.schema.Migrations;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Lists the keys of changed rows, for incremental backups. Triggers append to it on every member, so any leader can
 * continue a chain.
 *
 * <p>A backup's <i>mark</i> is the file's log time in it, which never goes back and survives a move to another group.
 * Each entry has the log time before its transaction, so all that a backup lacks has at least its mark. Entries are
 * removed only from the front: the journal covers a mark while its first entry is older. A migration that adds tables
 * has to drop the triggers and empty the journal.
 */
public final class BackupJournal {
    /** An object has about this many rows. With more journal entries per object, a full backup is cheaper. */
    private static final long ENTRIES_PER_OBJECT = 4;
    private static final long SPARE_ENTRIES = 100_000;
    /** This exceeds the entries that a second of writes adds, and takes a few milliseconds to delete. */
    private static final long TRIM_BATCH_SIZE = 100_000;
    /** Emptying the whole table frees pages without visiting their rows. Later trims remove a longer journal. */
    private static final long MAX_ENTRIES_TO_TRUNCATE = 20 * TRIM_BATCH_SIZE;
    /** A journal with fewer entries takes less than a MiB, and is not worth stopping. */
    private static final long MIN_ENTRIES_TO_STOP = 15_000;

    private BackupJournal() {}

    static boolean isRunning(Database file) {
        return file
                .queryFirst("SELECT tbl FROM journal ORDER BY id DESC LIMIT 1",
                        row -> !row.text(1).equals(Migrations.JOURNAL_STOPPED_MARKER))
                .orElse(false);
    }

    public static Outcome start(Transaction tx) {
        Database file = tx.file();
        if (!isRunning(file)) {
            // After a stop, it must cover no earlier mark, and reuse no id.
            long last = lastId(file);
            file.update("DELETE FROM journal");
            file.update("INSERT INTO journal VALUES (?,?,'',0,0,0)", last + 1, last == 0 ? -1 : tx.now() - 1);
            ContainerSnapshot.tables(file).stream().filter(table -> !table.name().equals("container"))
                    .flatMap(table -> table.changeTriggersSql("journal",
                            "INSERT INTO journal VALUES (NULL,(SELECT log_time FROM container),%s)").stream())
                    .forEach(trigger -> file.execute("CREATE TRIGGER " + trigger));
        }
        if (tx.replays(ReplayRule.JOURNAL_ENDS_WITH_MIGRATION)) {
            stopAfter(tx, lastId(file));
        }
        return new Outcome.Done();
    }

    /**
     * Removes entries that no chain needs, or that exceed the bound. Stops a full journal that no backup can continue
     * from.
     */
    public static void trim(Transaction tx) {
        Database file = tx.file();
        long last = lastId(file);
        if (last > 0) {
            long needed = Backups.oldestMark(tx.header()).flatMap(mark -> lastBefore(file, mark)).orElse(0L);
            boolean running = isRunning(file);
            long bound = running ? last - ENTRIES_PER_OBJECT * tx.header().objects - SPARE_ENTRIES : last;
            if (running && bound > firstId(file)
                    && Backups.listRecordedBackups(tx.header()).stream().flatMap(backup -> backup.marks().stream())
                            .max(Long::compare).flatMap(mark -> lastBefore(file, mark)).isEmpty()) {
                stopAfter(tx, last);
            }
            file.update("DELETE FROM journal WHERE id<?",
                    Math.min(Math.max(needed, bound), firstId(file) + TRIM_BATCH_SIZE));
        }
    }

    /**
     * Stops the journal when the last move of a run has rewritten much of the bucket. An increment would then be nearly
     * as large as a full backup, and the entries would take a quarter of the file until the chain ends.
     */
    public static void stopIfOutgrown(Transaction tx) {
        if (tx.header().openIntents == 0
                && ProtectionRow.of(tx).target() == null && isRunning(tx.file())) {
            long last = lastId(tx.file());
            long entries = last - firstId(tx.file());
            if (entries > Math.max(MIN_ENTRIES_TO_STOP, ENTRIES_PER_OBJECT / 2 * tx.header().objects)) {
                if (entries <= MAX_ENTRIES_TO_TRUNCATE) {
                    tx.file().update("DELETE FROM journal");
                }
                stopAfter(tx, last);
            }
        }
    }

    private static void stopAfter(Transaction tx, long last) {
        tx.file()
                .queryAll("SELECT name FROM sqlite_schema WHERE type='trigger' AND name GLOB 'journal_*'",
                        row -> row.text(1))
                .forEach(trigger -> tx.file().execute("DROP TRIGGER main." + trigger));
        tx.file().update("INSERT INTO journal VALUES (?,?,?,0,0,0)", last + 1, tx.now(),
                Migrations.JOURNAL_STOPPED_MARKER);
    }

    /** The last entry that is older than the mark; empty if the journal does not cover it. Ids have no gaps. */
    static Optional<Long> lastBefore(Database file, long mark) {
        Optional<Long> found = Optional.empty();
        long low = firstId(file);
        long high = lastId(file);
        while (low <= high) {
            // The first entry decides whether the mark is covered.
            long middle = found.isEmpty() ? low : (low + high) >>> 1;
            if (file.queryFirst("SELECT time FROM journal WHERE id=?", row -> row.number(1) < mark, middle)
                    .orElse(false)) {
                found = Optional.of(middle);
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return found;
    }

    static long firstId(Database file) {
        return file.queryFirst("SELECT min(id) FROM journal", row -> row.number(1)).orElseThrow();
    }

    static long lastId(Database file) {
        return file.queryFirst("SELECT max(id) FROM journal", row -> row.number(1)).orElseThrow();
    }
}
