package io.spillway.cluster.directory.container.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.transition.ContainerBackups.InlineObjects;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.schema.Migrations;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.sqlite.ConstraintViolationException;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import io.spillway.cluster.directory.sqlite.OnlineCopy;
import io.spillway.cluster.directory.sqlite.Table;

/** An incremental backup: the keys of the rows that changed since a mark, and those of the rows that still exist. */
public final class BackupIncrement {
    /** A read transaction over this many journal entries takes some tens of milliseconds. */
    private static final int ENTRIES_PER_STEP = 10_000;

    private BackupIncrement() {}

    public static boolean isTracked(LoggedFile file) {
        return file.read(BackupJournal::isRunning);
    }

    /**
     * Writes an increment. A row that changes meanwhile is journaled again, so the result is as of the last step.
     *
     * @return false if the journal does not cover the mark; the file is useless then
     */
    public static boolean write(LoggedFile file, long mark, Path increment, long maxBytes,
            InlineObjects inline) {

        Optional<Long> start = file.read(database -> BackupJournal.lastBefore(database, mark));
        if (start.isEmpty()) {
            return false;
        }
        try (Database reader = file.connect()) {
            List<Table> tables = ContainerSnapshot.tables(reader, inline);
            OnlineCopy.attachDestination(reader, increment, maxBytes);
            reader.execute(
                    "CREATE TABLE copy.changed (%1$s, PRIMARY KEY (%1$s)) WITHOUT ROWID".formatted(Table.KEY_LIST));
            reader.execute("CREATE TEMP TABLE page (" + Table.KEY_LIST + ")");
            Progress progress = Progress.MORE;
            for (long next = start.get(); progress == Progress.MORE; next += ENTRIES_PER_STEP) {
                long after = next;
                progress = file.runReadStep(reader, _ -> true, _ -> copyPage(reader, tables, after, inline));
            }
            if (inline instanceof InlineObjects.Unheld) {
                // Holds are evaluated on the increment, by queries that join several tables.
                tables.forEach(table -> createTable(reader, table));
            }
            return progress == Progress.DONE;
        }
    }

    /** @throws DamagedFileException if a page or a row is damaged */
    public static void verify(Path increment) {
        try (Database written = Database.open(increment, ContainerSchema.FORMAT)) {
            written.requireIntegrity();
            written.verifyAllRows(Set.of("container", "stream"));
        }
    }

    private enum Progress {
        MORE, DONE, TRIMMED
    }

    private static Progress copyPage(Database reader, List<Table> tables, long after, InlineObjects inline) {
        if (BackupJournal.firstId(reader) > after || !BackupJournal.isRunning(reader)) {
            return Progress.TRIMMED;
        }
        reader.update("DELETE FROM page");
        reader.update("INSERT INTO page VALUES ('container',1,0,0)");
        reader.update("INSERT INTO page SELECT " + Table.KEY_LIST + " FROM journal WHERE id>? AND id<=?", after,
                after + ENTRIES_PER_STEP);
        if (tables.stream().anyMatch(table -> table.name().equals("protection"))) {
            // InlineBodies.omitMoved must see whether the bucket is protected.
            reader.update("INSERT INTO page SELECT 'protection', id, 0, 0 FROM main.protection WHERE target NOT NULL");
        }
        // The parent may lack the body of a version that has lost its pack since; see InlineBodies.omitMoved.
        reader.update("""
                INSERT INTO page SELECT 'body', m.body, 0, 0 FROM page p CROSS JOIN metachunk m
                  ON m.owner=p.k1 AND m.idx=p.k2 WHERE p.tbl='metachunk' AND m.body IS NOT NULL AND m.pack IS NULL""");
        if (inline instanceof InlineObjects.Unheld) {
            // A recall or a revoked move brings the body of an old version. Holds also need its unchanged facts.
            for (String facts : List.of("attributes", "heat")) {
                reader.update("""
                        INSERT INTO page SELECT ?, m.owner, 0, 0 FROM page p CROSS JOIN metachunk m
                          ON m.owner=p.k1 AND m.idx=p.k2 WHERE p.tbl='metachunk' AND m.body IS NOT NULL""", facts);
            }
        }
        reader.update("INSERT OR IGNORE INTO copy.changed SELECT * FROM page");
        for (Table table : changedTables(reader, tables, "page")) {
            createTable(reader, table);
            table.recopyRows(reader, "page");
        }
        return BackupJournal.lastId(reader) > after + ENTRIES_PER_STEP ? Progress.MORE : Progress.DONE;
    }

    private static void createTable(Database reader, Table table) {
        reader.execute(table.definition().replaceFirst("TABLE ", "TABLE IF NOT EXISTS copy."));
    }

    private static List<Table> changedTables(Database file, List<Table> tables, String keyList) {
        List<String> names = file.queryAll("SELECT DISTINCT tbl FROM " + keyList, row -> row.text(1));
        return tables.stream().filter(table -> names.contains(table.name())).toList();
    }

    /** The mark of a closed backup, full or incremental. */
    public static long markOf(Path backup) {
        try (Database file = Database.open(backup, ContainerSchema.FORMAT)) {
            return Header.load(file).lastOperationMillis;
        }
    }

    /** Turns a full backup of the increment's parent into one of the increment's own state. */
    public static void apply(Path full, Path increment) throws UnusableBackupException {
        try (Database file = Database.open(full, ContainerSchema.FORMAT)) {
            // A failed merge is thrown away. Without a WAL, a full disk cannot go unnoticed at closing.
            file.execute("PRAGMA journal_mode=OFF");
            List<Table> tables = ContainerSnapshot.tables(file);
            file.update("ATTACH ? AS increment", increment.toString());
            file.update("BEGIN");
            for (Table table : changedTables(file, tables, "increment.changed")) {
                file.execute("DELETE FROM main." + table.name() + " WHERE " + table.listedIn("increment.changed"));
                file.execute("INSERT INTO main.%1$s SELECT * FROM increment.%1$s".formatted(table.name()));
            }
            MissingBodies.mergeNotes(file);
            file.execute(Migrations.REVERSE_DIRECTORY_NEEDS_FILL.formatted("main"));
            file.update("COMMIT");
        } catch (DamagedFileException | ConstraintViolationException e) {
            throw new UnusableBackupException(String.valueOf(e.getMessage()), e);
        }
    }
}
