package io.spillway.cluster.directory.namespace;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.FirstFormatFile;

/**
 * Writes the {@code directory.db} of data format 1 again in today's. Policies keep their versions but are not put in force: they ran
 * only on request, and one in force runs by the clock.
 */
public final class FirstFormatNamespace {
    private FirstFormatNamespace() {}

    /** The last entry of the old log that the file has applied. */
    public static long appliedIndex(Path from) {
        try (Database old = FirstFormatFile.open(from, NamespaceSchema.FORMAT)) {
            return old.one("SELECT applied_index FROM namespace", row -> row.number(1)).orElseThrow();
        }
    }

    /** Makes the new file, whole or not at all, without the usage of buckets. */
    public static void convert(Path from, Path to, Instant now) {
        try (Database old = FirstFormatFile.open(from, NamespaceSchema.FORMAT)) {
            Database.create(to, NamespaceSchema.FORMAT, file -> {
                // The release of format 23 cannot read the targets of format 1, so there is no way back to it.
                NamespaceSchema.FORMAT.migrate(file, FormatLevel.V24);
                copy(old, file, now);
            });
        }
    }

    private static void copy(Database old, Database file, Instant now) {
        old.each("SELECT log_time, term FROM namespace",
                row -> file.update("UPDATE namespace SET log_time=?, term=?", row.number(1), row.number(2)));
        old.each("SELECT name FROM account", row -> file.update("INSERT INTO account VALUES (?)", row.text(1)));
        old.each("SELECT account, name, last FROM incarnation",
                row -> file.update("INSERT INTO incarnation VALUES (?,?,?)", row.text(1), row.text(2), row.number(3)));
        old.each("SELECT ref, account, name, incarnation, created, policy, state FROM meta1",
                row -> file.updateChecked("INSERT INTO meta1 VALUES (?,?,?,?,?,?,?,?)", row.text(1), row.text(2),
                        row.text(3),
                        row.number(4), row.number(5), row.textOrNull(6), row.text(7)));
        old.each("SELECT id, account, secret FROM access_key", row -> {
            NamespaceRows.storeKey(file, new KeyEntry(row.text(1), new AccountName(row.text(2)), KeyRights.ALL, now,
                    Optional.empty(), Optional.empty()), new SealedSecret(row.bytes(3)));
            return true;
        });
        old.each("SELECT name, secrets, value FROM target",
                row -> file.updateChecked("INSERT INTO target VALUES (?,?,?,?)", row.text(1), row.number(2),
                        row.bytes(3)));
        old.each("SELECT name, number, registered, text FROM policy", row -> file
                .updateChecked("INSERT INTO policy VALUES (?,?,?,?,?)", row.text(1), row.number(2), row.number(3),
                        row.text(4)));
    }
}
