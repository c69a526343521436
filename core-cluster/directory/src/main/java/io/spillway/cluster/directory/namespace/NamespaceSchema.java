package io.spillway.cluster.directory.namespace;

import java.util.List;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.sqlite.FileFormat;

/**
 * The tables of {@code directory.db}. Its version is the appliance's format level, so every level has a migration here.
 */
public final class NamespaceSchema {
    /** The SQLite application ID is "SpDi" in ASCII. */
    private static final int APPLICATION_ID = 0x53704469;

    private static final int VERSION = 10;

    public static final FileFormat FORMAT = new FileFormat("directory file", APPLICATION_ID, VERSION, List.of("""
            CREATE TABLE namespace (
              id INTEGER PRIMARY KEY CHECK (id = 1), applied_term INTEGER NOT NULL, applied_index INTEGER NOT NULL,
              log_time INTEGER NOT NULL, term INTEGER NOT NULL) STRICT""", """
            INSERT INTO namespace VALUES (1, 0, -1, 0, 0)""", """
            CREATE TABLE meta0 (
              first_prefix INTEGER PRIMARY KEY, last_prefix INTEGER NOT NULL, meta1_group TEXT NOT NULL) STRICT""", """
            INSERT INTO meta0 VALUES (0, 65535, 'local')""", """
            CREATE TABLE meta1 (
              ref TEXT PRIMARY KEY, account TEXT NOT NULL, name TEXT NOT NULL, incarnation INTEGER NOT NULL,
              created INTEGER NOT NULL, policy TEXT, state TEXT NOT NULL,
              crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
            CREATE UNIQUE INDEX meta1_name ON meta1 (name) WHERE state <> 'DRAINING'""", """
            CREATE INDEX meta1_account ON meta1 (account, name)""", """
            CREATE INDEX meta1_unsettled ON meta1 (ref) WHERE state <> 'ACTIVE'""", """
            CREATE TABLE incarnation (
              account TEXT NOT NULL, name TEXT NOT NULL, last INTEGER NOT NULL,
              PRIMARY KEY (account, name)) STRICT, WITHOUT ROWID""", """
            CREATE TABLE account (
              name TEXT PRIMARY KEY) STRICT, WITHOUT ROWID""", """
            CREATE TABLE usage (
              ref TEXT PRIMARY KEY, account TEXT NOT NULL, objects INTEGER NOT NULL,
              bytes INTEGER NOT NULL, former INTEGER NOT NULL, former_bytes INTEGER NOT NULL) STRICT, WITHOUT ROWID""",
            """
                    CREATE INDEX usage_account ON usage (account, objects, bytes, former, former_bytes)""", """
                    CREATE TABLE account_limit (
                      account TEXT NOT NULL, kind TEXT NOT NULL, most INTEGER NOT NULL,
                      PRIMARY KEY (account, kind)) STRICT, WITHOUT ROWID""",
            """
                    CREATE TABLE access_key (
                      id TEXT PRIMARY KEY, account TEXT NOT NULL, secret BLOB NOT NULL, access TEXT NOT NULL, \
                    container TEXT,
                      prefix TEXT NOT NULL, created INTEGER NOT NULL, expires INTEGER, stopped INTEGER,
                      crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""",
            """
                    CREATE TABLE target (
                      name TEXT PRIMARY KEY, secrets INTEGER NOT NULL, value BLOB NOT NULL,
                      crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
                    CREATE TABLE webhook (
                      name TEXT PRIMARY KEY, value BLOB NOT NULL, crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
                    CREATE TABLE site (
                      id INTEGER PRIMARY KEY CHECK (id = 1), value BLOB NOT NULL, crc INTEGER NOT NULL) STRICT""", """
                    CREATE TABLE setting (
                      name TEXT PRIMARY KEY, value TEXT NOT NULL, crc INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
                    CREATE TABLE missed (
                      id INTEGER PRIMARY KEY, webhook TEXT NOT NULL, value BLOB NOT NULL) STRICT""", """
                    CREATE INDEX missed_webhook ON missed (webhook, id)""", """
                    CREATE TABLE change (
                      position INTEGER PRIMARY KEY, time INTEGER NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL,
                      origin TEXT NOT NULL, crc INTEGER NOT NULL) STRICT""", """
                    CREATE TABLE policy (
                      name TEXT NOT NULL, number INTEGER NOT NULL, registered INTEGER NOT NULL, text TEXT NOT NULL,
                      crc INTEGER NOT NULL, PRIMARY KEY (name, number)) STRICT""", """
                    CREATE TABLE policy_in_force (
                      name TEXT PRIMARY KEY, number INTEGER NOT NULL, paused INTEGER,
                      counted INTEGER NOT NULL) STRICT, WITHOUT ROWID""", """
                    CREATE TABLE lifecycle_pause (
                      account TEXT NOT NULL, container TEXT NOT NULL, since INTEGER NOT NULL,
                      PRIMARY KEY (account, container)) STRICT, WITHOUT ROWID""", """
                    CREATE TABLE policy_run (
                      name TEXT NOT NULL, number INTEGER NOT NULL, open INTEGER NOT NULL, value BLOB NOT NULL,
                      PRIMARY KEY (name, number)) STRICT""",
            ContainerSchema.OPERATION_TABLE),
            List.of(new FileFormat.Migration(FormatLevel.V24, List.of(AccountTotals.MIGRATION_SQL)),
                    new FileFormat.Migration(FormatLevel.V25, List.of("ALTER TABLE usage ADD counted_after INTEGER")),
                    new FileFormat.Migration(FormatLevel.V26, List.of()),
                    new FileFormat.Migration(FormatLevel.V27, List.of())));

    private NamespaceSchema() {}
}
