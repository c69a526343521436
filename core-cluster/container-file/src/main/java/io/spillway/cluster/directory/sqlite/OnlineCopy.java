package io.spillway.cluster.directory.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Copies a file that is being written, in short read transactions, so that its WAL stays short. Temporary triggers on
 * the writer list the rows that change. Each step first refreshes those, then copies further rows. So every row in the
 * copy is as of the current step, and the copy is consistent as soon as the last table is done.
 */
public final class OnlineCopy {
    /** A page of this many inline objects takes at most 16 MiB. */
    private static final int PAGE_SIZE = 1000;
    /** The WAL and the list of changed rows grow for one step, some tens of milliseconds. */
    private static final int PAGES_PER_STEP = 16;
    /** A file up to this size is copied in one step, without triggers. */
    private static final long SMALL_BYTES = 16 << 20;
    private static final AtomicLong COPIES = new AtomicLong();

    private final LoggedFile file;
    private final Database reader;
    private final String changes = "copy" + COPIES.incrementAndGet();
    private final int schemaVersion;
    private final List<Table> tables;
    private final Deque<Table> remainingTables;
    /** The last key that was copied of the first remaining table. */
    private Optional<Object[]> cursor = Optional.empty();

    /** Selects the content that a database snapshot includes. */
    public interface Content {
        Content ALL = new Content() {
        };

        /** Returns the rows to copy from a table, or empty to copy none. */
        default Optional<Table> rowsOf(Table table) {
            return Optional.of(table);
        }

        /** Whether the copy has this table, index or trigger. */
        default boolean includesSchemaObject(String type, String name) {
            return true;
        }
    }

    private OnlineCopy(LoggedFile file, Database reader, Content content) {
        this.file = file;
        this.reader = reader;
        this.schemaVersion = reader.version();
        this.tables = Table.allOf(reader).stream().flatMap(table -> content.rowsOf(table).stream()).toList();
        this.remainingTables = new ArrayDeque<>(tables);
    }

    /**
     * Writes the copy, not synced, in the place of any file at its path.
     *
     * @throws VolumeExhaustedException if it needs more than {@code maxBytes}, or {@code proceed} says no
     */
    public static void write(LoggedFile file, Path copy, Content content, long maxBytes, BooleanSupplier proceed) {
        boolean done;
        do {
            // Repeated if the file is migrated meanwhile: at most once for each format level.
            try (Database reader = file.connect()) {
                reader.runWhile(proceed);
                attachDestination(reader, copy, maxBytes);
                done = new OnlineCopy(file, reader, content).runUnlessMigrated(content);
            }
        } while (!done);
    }

    /**
     * Attaches a new, empty database as {@code copy}. It has no journal, since it is worthless until it is complete.
     */
    public static void attachDestination(Database reader, Path copy, long maxBytes) {
        try {
            Database.deleteWithCompanions(copy);
            Files.createFile(copy);
        } catch (IOException e) {
            throw VolumeFailedException.ofCreateFailure(copy, e);
        }
        reader.execute("PRAGMA temp_store=MEMORY");
        reader.update("ATTACH ? AS copy", copy.toString());
        for (String pragma : List.of("journal_mode=OFF", "synchronous=OFF", "auto_vacuum=INCREMENTAL",
                "cache_size=-8192",
                "max_page_count=" + Math.clamp(maxBytes / readPragma(reader, "page_size"), 1, Integer.MAX_VALUE),
                "application_id=" + readPragma(reader, "application_id"), "user_version=" + reader.version())) {
            reader.execute("PRAGMA copy." + pragma);
        }
    }

    private static long readPragma(Database reader, String name) {
        return reader.queryFirst("PRAGMA main." + name, row -> row.number(1)).orElseThrow();
    }

    /** Returns false if the file was migrated during the copy, which then has to start over. */
    private boolean runUnlessMigrated(Content content) {
        try {
            return run(content);
        } catch (DamagedFileException | IllegalStateException e) {
            if (reader.version() == schemaVersion) {
                throw e;
            }
            // The copy lacks a table or a column that the migration has added; the original is intact.
            return false;
        }
    }

    private boolean run(Content content) {
        copySchemaObjects("table", content);
        copySchemaObjects("index", content);
        reader.execute("PRAGMA copy.user_version=" + schemaVersion);
        if (readPragma(reader, "page_count") * readPragma(reader, "page_size") <= SMALL_BYTES) {
            return file.runReadStep(reader, _ -> true, _ -> {
                tables.forEach(table -> reader.execute(table.copyWhere("true")));
                return finish(content);
            });
        }
        String keyList = "CREATE TEMP TABLE " + changes + " (" + Table.KEY_LIST + ")";
        reader.execute(keyList);
        try {
            boolean _ = file.write(writer -> {
                writer.execute(keyList);
                tables.forEach(table -> table.changeTriggersSql(changes, "INSERT INTO " + changes + " VALUES (%s)")
                        .forEach(trigger -> writer.execute("CREATE TEMP TRIGGER " + trigger)));
                return true;
            });
            boolean complete;
            do {
                complete = file.runReadStep(reader, this::takeChanges, changed -> {
                    recopyChangedRows(changed);
                    for (int page = 0; page < PAGES_PER_STEP && !remainingTables.isEmpty(); page++) {
                        copyPage(remainingTables.getFirst());
                    }
                    return remainingTables.isEmpty() && finish(content);
                });
            } while (!remainingTables.isEmpty());
            return complete;
        } finally {
            file.dropTemporary(changes);
        }
    }

    /** Triggers come last, or the copied rows would fire them. */
    private boolean finish(Content content) {
        boolean sameSchema = reader.version() == schemaVersion;
        if (sameSchema) {
            copySchemaObjects("trigger", content);
        }
        return sameSchema;
    }

    private void copySchemaObjects(String type, Content content) {
        reader.queryAll("SELECT name, sql FROM main.sqlite_schema WHERE type=? AND sql IS NOT NULL",
                row -> Map.entry(row.text(1), row.text(2)), type).stream()
                .filter(entry -> content.includesSchemaObject(type, entry.getKey()))
                .forEach(entry -> reader.execute(entry.getValue().replaceFirst("(TABLE|INDEX|TRIGGER) ", "$0copy.")));
    }

    private List<Object[]> takeChanges(Database writer) {
        List<Object[]> changed = writer.allUncached("SELECT * FROM " + changes, Row::key, List.of());
        writer.execute("DELETE FROM " + changes);
        return changed;
    }

    private void recopyChangedRows(List<Object[]> changed) {
        RowWrite insert = RowWrite.insertInto("INSERT", changes, 4);
        boolean _ = reader.inBatch(() -> {
            changed.forEach(key -> reader.write(insert, key));
            return true;
        });
        Set<Object> names = changed.stream().map(key -> key[0]).collect(Collectors.toSet());
        tables.stream().filter(table -> names.contains(table.name()))
                .forEach(table -> table.recopyRows(reader, changes));
        reader.update("DELETE FROM " + changes);
    }

    /** A page ends by count and not at a key, so that a damaged key cannot hide rows from the copy's verification. */
    private void copyPage(Table table) {
        String key = String.join(",", table.ascending());
        String values = "(?" + ",?".repeat(table.ascending().size() - 1) + ")";
        String rest = (cursor.isEmpty() ? "true" : "(" + key + ")>" + values) + " ORDER BY " + key;
        Object[] after = cursor.orElse(new Object[0]);
        reader.update(table.copyWhere(rest + " LIMIT " + PAGE_SIZE + " ON CONFLICT DO NOTHING"), after);
        cursor = reader.queryFirst(
                "SELECT %s FROM main.%s WHERE %s LIMIT 1 OFFSET %s".formatted(key, table.name(), rest, PAGE_SIZE - 1),
                Row::key, after);
        cursor.ifPresentOrElse(
                last -> reader.update(table.copyWhere("(" + key + ")=" + values + " ON CONFLICT DO NOTHING"), last),
                remainingTables::removeFirst);
    }
}
