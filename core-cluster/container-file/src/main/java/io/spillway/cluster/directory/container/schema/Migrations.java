package io.spillway.cluster.directory.container.schema;

import java.util.List;
import java.util.stream.Stream;

/** The statements that each format level adds to the base schema. Those of a released level never change. */
public final class Migrations {
    private static final String JOURNAL = """
            CREATE TABLE journal (
              id INTEGER PRIMARY KEY, time INTEGER NOT NULL, tbl TEXT NOT NULL, k1 ANY, k2 ANY, k3 ANY) STRICT""";
    /** Marks the reverse directory as incomplete; {@code %s} is the schema. */
    public static final String REVERSE_DIRECTORY_NEEDS_FILL = "REPLACE INTO %s.fill SELECT 'held', x''"
            + " WHERE EXISTS (SELECT 1 FROM main.metachunk)";
    private static final String PROTECTION = """
            CREATE TABLE protection (
              id INTEGER PRIMARY KEY CHECK (id = 1), target TEXT, keep INTEGER NOT NULL, former_keep INTEGER NOT NULL,
              former_until INTEGER NOT NULL, since INTEGER NOT NULL, point INTEGER, mark INTEGER, seed BLOB,
              crc INTEGER NOT NULL) STRICT""";
    private static final List<String> HISTORY = List.of(
            """
                    CREATE TABLE history (
                      seq INTEGER PRIMARY KEY, time INTEGER NOT NULL, key BLOB NOT NULL, version BLOB NOT NULL, kind \
                    INTEGER NOT NULL,
                      position INTEGER NOT NULL, before BLOB, crc INTEGER NOT NULL) STRICT""",
            """
                    CREATE INDEX history_key ON history (key)""", """
                    CREATE INDEX history_edit ON history (version) WHERE before IS NOT NULL""",
            """
                    CREATE TABLE history_activity (
                      minute INTEGER NOT NULL, origin TEXT NOT NULL, first INTEGER NOT NULL, overwrites INTEGER NOT \
                    NULL,
                      deletes INTEGER NOT NULL, PRIMARY KEY (minute, origin)) STRICT, WITHOUT ROWID""");
    private static final String HISTORY_BATCHES = """
            CREATE TABLE history_batch (
              id INTEGER PRIMARY KEY, opened INTEGER NOT NULL, last INTEGER NOT NULL, until INTEGER NOT NULL,
              versions INTEGER NOT NULL, bytes INTEGER NOT NULL, released INTEGER NOT NULL, crc INTEGER NOT NULL) \
            STRICT""";
    private static final List<String> UNPROTECTED = List.of("""
            CREATE TABLE unprotected (
              version BLOB PRIMARY KEY, key BLOB NOT NULL, size INTEGER NOT NULL, time INTEGER NOT NULL,
              standing INTEGER NOT NULL, crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
            CREATE INDEX unprotected_time ON unprotected (standing, time)""");
    private static final String READ_TIMES = """
            CREATE TABLE heat (
              version BLOB PRIMARY KEY, times BLOB NOT NULL, ranged INTEGER NOT NULL, crc INTEGER NOT NULL) STRICT, \
            WITHOUT ROWID""";
    private static final String HISTORY_NOTES = """
            CREATE TABLE history_note (
              kind TEXT NOT NULL, id INTEGER NOT NULL, value BLOB NOT NULL, crc INTEGER NOT NULL,
              PRIMARY KEY (kind, id)) STRICT, WITHOUT ROWID""";
    /** Without this index, a page of open intents costs a scan of the finished ones. */
    private static final String OPEN_INTENTS_BY_ID = "CREATE INDEX intent_pending ON intent (id) WHERE open = 1";
    /** Lists the cohorts of open intents, so that progress reports skip the cohorts of all the packs of an archive. */
    private static final List<String> OPEN_COHORTS = List.of("CREATE TABLE open_cohort (id INTEGER PRIMARY KEY) STRICT",
            "INSERT INTO open_cohort SELECT DISTINCT cohort FROM intent WHERE open = 1");
    private static final List<String> TIER_TOTALS = List.of("""
            CREATE TABLE move_total (
              id BLOB PRIMARY KEY, intents INTEGER NOT NULL, bytes INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
            CREATE TABLE pack_total (
              target TEXT PRIMARY KEY, versions INTEGER NOT NULL, live INTEGER NOT NULL,
              dead INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
            INSERT INTO fill SELECT 'totals', zeroblob(8)
              WHERE EXISTS (SELECT 1 FROM cohort) OR EXISTS (SELECT 1 FROM pack)""");
    private static final List<String> SET_ASIDE_TOTALS = List.of("""
            CREATE TABLE aside_total (
              id BLOB PRIMARY KEY, intents INTEGER NOT NULL, bytes INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
            INSERT INTO fill SELECT 'aside', x'' WHERE EXISTS (SELECT 1 FROM expired)""");
    /** The table name in the last entry of a journal whose triggers are gone. */
    public static final String JOURNAL_STOPPED_MARKER = "-";
    private static final List<String> TABLES_OF_LEVEL_24 = List.of("attributes", "body", "brake", "carried", "cohort",
            "divergent", "epoch", "expired", "expiry", "file_time", "fill", "follower", "former", "garbage", "handoff",
            "intent", "late", "lifecycle", "metachunk", "notification", "pack", "part", "proof", "renamed", "review",
            "setting", "stream", "tag", "upload", "version", "write");

    private Migrations() {}

    static List<String> level24() {
        return List.of("""
                CREATE TABLE setting (
                  kind TEXT PRIMARY KEY, document TEXT NOT NULL, crc INTEGER NOT NULL) STRICT""", """
                CREATE TABLE handoff (
                  move INTEGER PRIMARY KEY, step TEXT NOT NULL, crc INTEGER NOT NULL) STRICT""", """
                CREATE TABLE divergent (
                  id INTEGER PRIMARY KEY, unmerged BLOB, value BLOB NOT NULL, crc INTEGER NOT NULL) STRICT""", """
                CREATE INDEX divergent_unmerged ON divergent (unmerged) WHERE unmerged IS NOT NULL""", """
                CREATE TABLE file_time (
                  version BLOB PRIMARY KEY, key BLOB NOT NULL, time INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
                CREATE INDEX file_time_order ON file_time (time, key)""", """
                CREATE TABLE fill (
                  name TEXT PRIMARY KEY, position BLOB NOT NULL) STRICT, WITHOUT ROWID""", """
                INSERT INTO fill SELECT 'file_time', x'' WHERE EXISTS (SELECT 1 FROM attributes)""",
                """
                        CREATE TABLE renamed (
                          version BLOB PRIMARY KEY, origin BLOB NOT NULL, key BLOB NOT NULL, crc INTEGER NOT NULL) \
                        STRICT, WITHOUT ROWID""",
                """
                        CREATE INDEX change_renamed ON change (key) WHERE kind = 'DELETE' AND way = 'COPY'""",
                """
                        CREATE TABLE token (
                          id TEXT PRIMARY KEY, request TEXT NOT NULL, time INTEGER NOT NULL, crc INTEGER NOT NULL) \
                        STRICT, WITHOUT ROWID""",
                """
                        CREATE INDEX token_time ON token (time)""",
                """
                        CREATE TABLE holding (
                          id INTEGER PRIMARY KEY, key BLOB NOT NULL UNIQUE, chunks INTEGER NOT NULL, bytes INTEGER \
                        NOT NULL,
                          metachunks INTEGER NOT NULL, object_bytes INTEGER NOT NULL) STRICT""",
                """
                        CREATE TABLE held (
                          holding INTEGER NOT NULL, owner BLOB NOT NULL, idx INTEGER NOT NULL,
                          PRIMARY KEY (holding, owner, idx)) STRICT, WITHOUT ROWID""",
                JOURNAL, REVERSE_DIRECTORY_NEEDS_FILL.formatted("main"));
    }

    static List<String> level25() {
        return Stream.of(List.of(PROTECTION), HISTORY, List.of(HISTORY_BATCHES),
                UNPROTECTED, List.of(READ_TIMES), stopJournal()).flatMap(List::stream)
                .toList();
    }

    static List<String> level26() {
        return Stream.of(List.of(HISTORY_NOTES, OPEN_INTENTS_BY_ID), OPEN_COHORTS,
                TIER_TOTALS,
                stopJournal("heat", "history", "history_activity", "history_batch", "protection", "unprotected"))
                .flatMap(List::stream).toList();
    }

    static List<String> level27() {
        return Stream.of(SET_ASIDE_TOTALS, stopJournal("heat", "history", "history_activity",
                "history_batch", "protection", "unprotected", "history_note", "open_cohort", "move_total",
                "pack_total"))
                .flatMap(List::stream).toList();
    }

    /** Returns the statements by which a migration stops the journal, whose triggers know none of its tables. */
    public static List<String> stopJournal(String... tablesSinceLevel24) {
        Stream<String> drops = Stream.concat(TABLES_OF_LEVEL_24.stream(), Stream.of(tablesSinceLevel24))
                .flatMap(table -> Stream.of("insert", "delete", "update", "rekey")
                        .map(event -> "DROP TRIGGER IF EXISTS journal_" + table + "_" + event));
        return Stream.concat(drops, Stream.of("INSERT INTO journal SELECT NULL, log_time, '" + JOURNAL_STOPPED_MARKER
                + "', 0, 0, 0 FROM container WHERE EXISTS (SELECT 1 FROM journal)")).toList();
    }
}
