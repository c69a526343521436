package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.nio.file.Path;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;

/**
 * Copies a container's file for other places. Bytes that are inline stay here: a rule moves an object's bytes to a target,
 * and nothing else does. In a copy they are empty.
 */
final class ContainerCopy {
    /** SQLite's own default. */
    private static final long PAGE_BYTES = 4096;

    private ContainerCopy() {}

    /** Writes a consistent copy, synced, to a path where nothing is. Writers and readers of the file go on. */
    static void write(LoggedFile file, Path copy, long most) {
        while (!file.scan(() -> true, beside -> tryWrite(beside, copy, most))) {
            // At most once for each level.
            delete(copy);
        }
        Database.sync(copy);
        Database.syncFolderOf(copy);
    }

    private static void delete(Path copy) {
        try {
            Database.deleteWithCompanions(copy);
        } catch (IOException e) {
            throw VolumeFailedException.making(copy, e);
        }
    }

    /** Answers false if the file was migrated meanwhile, so that the copy has the wrong tables. */
    private static boolean tryWrite(Database beside, Path copy, long most) {
        FormatLevel level = ContainerSchema.FORMAT.levelOf(beside);
        Database.create(copy, ContainerSchema.FORMAT, made -> ContainerSchema.FORMAT.migrate(made, level));
        beside.update("ATTACH ? AS copy", copy.toString());
        // It is worth nothing before it is whole, and is synced then.
        beside.execute("PRAGMA copy.journal_mode=OFF");
        beside.execute("PRAGMA copy.synchronous=OFF");
        beside.one("PRAGMA copy.max_page_count=" + Math.clamp(most / PAGE_BYTES, 1, Integer.MAX_VALUE),
                row -> row.number(1));
        beside.update("BEGIN");
        if (ContainerSchema.FORMAT.levelOf(beside) != level) {
            return false;
        }
        beside.execute("DROP INDEX copy.version_created");
        // Answers are remembered for callers who repeat an operation, and changes for those who follow; a restored node has
        // neither. It rebuilds the reverse directory.
        for (String table : beside.all(
                "SELECT name FROM copy.sqlite_schema WHERE type='table' AND name NOT IN ('operation', 'token', 'change', 'held', 'holding')",
                row -> row.text(1))) {
            String columns = table.equals("body") ? "id, zeroblob(0)" : "*";
            beside.execute("INSERT INTO copy." + table + " SELECT " + columns + " FROM main." + table);
        }
        if (level.isAtLeast(FormatLevel.V24)) {
            beside.execute(HeldTable.NEEDS_FILL.formatted("copy"));
        }
        beside.update("COMMIT");
        return true;
    }
}
