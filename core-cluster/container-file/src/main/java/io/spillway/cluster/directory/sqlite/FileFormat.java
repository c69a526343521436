package io.spillway.cluster.directory.sqlite;

import java.util.List;

import io.spillway.cluster.api.format.FormatLevel;

/**
 * The identity and schema of one kind of SQLite file. Every file is created with the base schema and then migrated, so
 * old and new files have the same schema.
 *
 * @param applicationId SQLite's application_id, which identifies the kind
 * @param base SQLite's user_version at the base level; each migration adds one
 * @param schema the statements that create an empty file at the base level
 * @param migrations in level order
 */
public record FileFormat(String kind, int applicationId, int base, List<String> schema, List<Migration> migrations) {
    public FileFormat {
        schema = List.copyOf(schema);
        migrations = List.copyOf(migrations);
    }

    /** The schema changes of one format level. They must be fast; later commands backfill rows a page at a time. */
    public record Migration(FormatLevel level, List<String> statements) {
        public Migration {
            statements = List.copyOf(statements);
        }
    }

    /** The highest user_version that this release reads. */
    public int newest() {
        return base + migrations.size();
    }

    /** Returns the format level of the file's schema. */
    public FormatLevel levelOf(Database file) {
        int done = file.version() - base;
        return done == 0 ? FormatLevel.BASE : migrations.get(done - 1).level();
    }

    /** Migrates a file of an earlier release to the oldest schema that other code reads. The migration is atomic. */
    public void migrateToOldestRunning(Database file) {
        if (!migrations.isEmpty() && !levelOf(file).isAtLeast(FormatLevel.OLDEST_RUNNING)) {
            boolean _ = file.inTransaction(() -> {
                migrate(file, FormatLevel.OLDEST_RUNNING);
                return true;
            });
        }
    }

    /** Migrates the file up to a level. It runs in the caller's transaction, so it is atomic. */
    public void migrate(Database file, FormatLevel level) {
        for (int next = file.version() - base; next < migrations.size()
                && level.isAtLeast(migrations.get(next).level()); next++) {
            migrations.get(next).statements().forEach(file::execute);
            file.execute("PRAGMA user_version=" + (base + next + 1));
        }
    }
}
