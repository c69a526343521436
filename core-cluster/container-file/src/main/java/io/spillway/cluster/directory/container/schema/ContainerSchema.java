package io.spillway.cluster.directory.container.schema;

import java.util.List;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.sqlite.FileFormat;

/**
 * The tables of a container's file. Ids are 16 raw bytes, times milliseconds since 1970, keys UTF-8 in byte order;
 * rows that a listing walks are narrow, and what it rarely needs stands in side tables.
 */
public final class ContainerSchema {
    /** The SQLite application ID is "SpCt" in ASCII. */
    private static final int APPLICATION_ID = 0x53704374;

    /** Backups omit this index, because they are uploaded often and a restore can rebuild it. */
    public static final String BY_CREATED = "CREATE INDEX version_created ON version (created, key, version)";

    /** The operation table's definition, shared by every schema that stores operations. */
    public static final String OPERATION_TABLE = """
            CREATE TABLE operation (
              id BLOB PRIMARY KEY, time INTEGER NOT NULL, outcome BLOB NOT NULL,
              crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""";

    public static final FileFormat FORMAT = new FileFormat("container file", APPLICATION_ID, 21, List.of(
            """
                    CREATE TABLE container (
                      id INTEGER PRIMARY KEY CHECK (id = 1), ref TEXT NOT NULL, account TEXT NOT NULL, name TEXT NOT \
                    NULL,
                      applied_term INTEGER NOT NULL, applied_index INTEGER NOT NULL, log_time INTEGER NOT NULL,
                      state TEXT NOT NULL, versioning TEXT NOT NULL, objects INTEGER NOT NULL, bytes INTEGER NOT NULL, \
                    last_change INTEGER NOT NULL,
                      open_uploads INTEGER NOT NULL, part_bytes INTEGER NOT NULL, open_intents INTEGER NOT NULL,
                      garbage_notes INTEGER NOT NULL, last_note INTEGER NOT NULL, last_body INTEGER NOT NULL,
                      backup_sequence INTEGER NOT NULL, current INTEGER NOT NULL, current_bytes INTEGER NOT NULL,
                      counted INTEGER NOT NULL, followers INTEGER NOT NULL, dropped INTEGER NOT NULL, backup BLOB,
                      most_objects INTEGER, most_bytes INTEGER, locking TEXT, crc INTEGER NOT NULL) STRICT""",
            """
                    CREATE TABLE tag (
                      key TEXT PRIMARY KEY, value TEXT NOT NULL, crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""",
            """
                    CREATE TABLE lifecycle (
                      change INTEGER PRIMARY KEY, document TEXT NOT NULL, small TEXT NOT NULL, crc INTEGER NOT NULL) \
                    STRICT""",
            """
                    CREATE TABLE version (
                      key BLOB NOT NULL, version BLOB NOT NULL, size INTEGER NOT NULL, created INTEGER NOT NULL,
                      last_read INTEGER, stays INTEGER, touched INTEGER, value BLOB NOT NULL, crc INTEGER NOT NULL,
                      PRIMARY KEY (key, version)) STRICT, WITHOUT ROWID""",
            BY_CREATED, """
                    CREATE INDEX version_last_read ON version (last_read, key, version) WHERE last_read IS NOT NULL""",
            """
                    CREATE INDEX version_stays ON version (stays, key, version) WHERE stays IS NOT NULL""", """
                    CREATE INDEX version_touched ON version (touched, key, version) WHERE touched IS NOT NULL""",
            """
                    CREATE TABLE former (
                      key BLOB NOT NULL, version BLOB NOT NULL, size INTEGER NOT NULL, created INTEGER NOT NULL,
                      last_read INTEGER, stays INTEGER, touched INTEGER, value BLOB NOT NULL, stamp INTEGER NOT NULL,
                      named INTEGER NOT NULL, crc INTEGER NOT NULL, PRIMARY KEY (key, stamp DESC)) STRICT, WITHOUT \
                    ROWID""",
            """
                    CREATE UNIQUE INDEX former_version ON former (version)""", """
                    CREATE UNIQUE INDEX former_null ON former (key) WHERE named = 0""", """
                    CREATE TABLE expired (
                      key BLOB NOT NULL, version BLOB PRIMARY KEY, size INTEGER NOT NULL, created INTEGER NOT NULL,
                      last_read INTEGER, stays INTEGER, touched INTEGER, value BLOB NOT NULL, batch INTEGER NOT NULL,
                      marked INTEGER NOT NULL, crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""",
            """
                    CREATE INDEX expired_key ON expired (key, version)""", """
                    CREATE INDEX expired_batch ON expired (batch)""", """
                    CREATE TABLE expiry (
                      id INTEGER PRIMARY KEY, time INTEGER NOT NULL, until INTEGER NOT NULL, policy TEXT NOT NULL,
                      rule TEXT NOT NULL, current INTEGER NOT NULL, old INTEGER NOT NULL, bytes INTEGER NOT NULL,
                      crc INTEGER NOT NULL) STRICT""", """
                    CREATE TABLE brake (
                      policy TEXT PRIMARY KEY, number INTEGER NOT NULL, held INTEGER NOT NULL, lifted INTEGER,
                      crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
                    CREATE TABLE review (
                      policy TEXT PRIMARY KEY, number INTEGER NOT NULL, instant INTEGER NOT NULL, time INTEGER NOT NULL,
                      whole INTEGER NOT NULL, crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
                    CREATE TABLE attributes (
                      version BLOB PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID""",
            """
                    CREATE TABLE metachunk (
                      owner BLOB NOT NULL, idx INTEGER NOT NULL, position INTEGER NOT NULL, length INTEGER NOT NULL,
                      write BLOB NOT NULL, local BLOB, pack INTEGER, place INTEGER, stored INTEGER, blocks BLOB NOT \
                    NULL, body INTEGER, policy TEXT,
                      crc INTEGER NOT NULL, PRIMARY KEY (owner, idx)) STRICT, WITHOUT ROWID""",
            """
                    CREATE TABLE body (
                      id INTEGER PRIMARY KEY, bytes BLOB NOT NULL) STRICT""", """
                    CREATE TABLE write (
                      id BLOB PRIMARY KEY, state INTEGER NOT NULL, live INTEGER NOT NULL,
                      time INTEGER NOT NULL, crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
                    CREATE INDEX write_abandoned ON write (time) WHERE state = 2""",
            """
                    CREATE TABLE upload (
                      id BLOB PRIMARY KEY, key BLOB NOT NULL, begun INTEGER NOT NULL, head BLOB NOT NULL, completed \
                    BLOB,
                      completed_at INTEGER, crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""",
            """
                    CREATE INDEX upload_open ON upload (key, id) WHERE completed IS NULL""", """
                    CREATE INDEX upload_completed ON upload (completed_at) WHERE completed IS NOT NULL""",
            """
                    CREATE TABLE part (
                      upload BLOB NOT NULL, number INTEGER NOT NULL, write BLOB NOT NULL, size INTEGER NOT NULL,
                      etag TEXT NOT NULL, modified INTEGER NOT NULL, metachunks INTEGER NOT NULL, checksums BLOB NOT \
                    NULL,
                      crc INTEGER NOT NULL, PRIMARY KEY (upload, number)) STRICT, WITHOUT ROWID""",
            """
                    CREATE TABLE garbage (
                      id INTEGER PRIMARY KEY, due INTEGER NOT NULL, ends INTEGER NOT NULL, write BLOB, pack INTEGER, \
                    position INTEGER NOT NULL,
                      note BLOB NOT NULL,
                      crc INTEGER NOT NULL) STRICT""",
            """
                    CREATE INDEX garbage_due ON garbage (due, id)""", """
                    CREATE TABLE epoch (
                      number INTEGER PRIMARY KEY, site TEXT NOT NULL, first INTEGER NOT NULL,
                      crc INTEGER NOT NULL) STRICT""", """
                    CREATE TABLE change (
                      position INTEGER PRIMARY KEY, time INTEGER NOT NULL, kind TEXT NOT NULL, key BLOB NOT NULL,
                      version BLOB NOT NULL, slot INTEGER NOT NULL, former BLOB NOT NULL, size INTEGER NOT NULL,
                      etag TEXT NOT NULL, origin TEXT NOT NULL, way TEXT NOT NULL, request TEXT NOT NULL,
                      address TEXT NOT NULL, crc INTEGER NOT NULL) STRICT""",
            """
                    CREATE TABLE stream (
                      id INTEGER PRIMARY KEY CHECK (id = 1), highest INTEGER NOT NULL, whole INTEGER NOT NULL, key BLOB,
                      stamp INTEGER NOT NULL, late INTEGER NOT NULL, complete INTEGER NOT NULL, crc INTEGER NOT NULL) \
                    STRICT""",
            """
                    CREATE TABLE late (
                      key BLOB NOT NULL, slot BLOB NOT NULL, reason TEXT NOT NULL, since INTEGER NOT NULL,
                      crc INTEGER NOT NULL, PRIMARY KEY (key, slot)) STRICT, WITHOUT ROWID""",
            """
                    CREATE TABLE follower (
                      name TEXT PRIMARY KEY, position INTEGER NOT NULL, dropped INTEGER NOT NULL, points INTEGER NOT \
                    NULL,
                      crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""",
            """
                    CREATE TABLE carried (
                      slot INTEGER PRIMARY KEY, position INTEGER NOT NULL, ends INTEGER NOT NULL,
                      crc INTEGER NOT NULL) STRICT""", """
                    CREATE TABLE notification (
                      number INTEGER PRIMARY KEY, value BLOB NOT NULL, crc INTEGER NOT NULL) STRICT""",
            OPERATION_TABLE,
            """
                    CREATE TABLE cohort (
                      id INTEGER PRIMARY KEY, course BLOB NOT NULL, intents INTEGER NOT NULL, bytes INTEGER NOT NULL,
                      crc INTEGER NOT NULL) STRICT""",
            """
                    CREATE TABLE intent (
                      id BLOB PRIMARY KEY, version BLOB NOT NULL, open INTEGER NOT NULL, planned INTEGER NOT NULL,
                      change_sequence INTEGER NOT NULL, cohort INTEGER NOT NULL, body BLOB NOT NULL,
                      crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""",
            """
                    CREATE UNIQUE INDEX intent_open ON intent (version) WHERE open = 1""", """
                    CREATE INDEX intent_version ON intent (version, planned)""", """
                    CREATE TABLE pack (
                      id INTEGER PRIMARY KEY, object BLOB NOT NULL, versions INTEGER NOT NULL, live INTEGER NOT NULL,
                      filled INTEGER NOT NULL, notes INTEGER NOT NULL, worn INTEGER, crc INTEGER NOT NULL) STRICT""",
            """
                    CREATE INDEX pack_object ON pack (substr(object, -16))""",
            """
                    CREATE TABLE proof (
                      pack INTEGER PRIMARY KEY, kind TEXT NOT NULL, value TEXT NOT NULL, first INTEGER NOT NULL,
                      grade INTEGER NOT NULL, at INTEGER NOT NULL, doubt INTEGER, since INTEGER, crc INTEGER NOT NULL) \
                    STRICT""",
            """
                    CREATE INDEX proof_doubt ON proof (pack) WHERE doubt IS NOT NULL"""),
            List.of(new FileFormat.Migration(FormatLevel.V24, Migrations.level24()),
                    new FileFormat.Migration(FormatLevel.V25, Migrations.level25()),
                    new FileFormat.Migration(FormatLevel.V26, Migrations.level26()),
                    new FileFormat.Migration(FormatLevel.V27, Migrations.level27())));

    private ContainerSchema() {}
}
