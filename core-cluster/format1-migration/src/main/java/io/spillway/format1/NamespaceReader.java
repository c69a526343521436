package io.spillway.format1;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.namespace.NamespaceImport;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

import static io.spillway.format1.RowAction.forEach;

/** Imports a {@code directory.db} of format 1. Secrets stay sealed by the same master key. */
final class NamespaceReader {
    private NamespaceReader() {}

    static void importTo(Path path, Database old, Instant now) {
        NamespaceImport.create(path, into -> {
            forEach(old, "SELECT log_time, term FROM namespace",
                    row -> into.continueAfter(Instant.ofEpochMilli(row.number(1)), row.number(2)));
            forEach(old, "SELECT name FROM account", row -> into.addAccount(new AccountName(row.text(1))));
            forEach(old, "SELECT account, name, last FROM incarnation", row -> into
                    .setIncarnation(new AccountName(row.text(1)), new ContainerName(row.text(2)), row.number(3)));
            forEach(old, "SELECT ref, account, name, incarnation, created, policy, state FROM meta1",
                    row -> into.addContainer(container(row)));
            forEach(old, "SELECT id, account, secret FROM access_key",
                    row -> into.addAccessKey(new KeyEntry(row.text(1), new AccountName(row.text(2)), KeyRights.ALL, now,
                            Optional.empty(), Optional.empty()), new SealedSecret(row.bytes(3))));
            forEach(old, "SELECT value FROM target", row -> into.addTarget(Cbor.decode(row.bytes(1),
                    SealedTarget.class)));
            forEach(old, "SELECT name, number, text, registered FROM policy ORDER BY name, number",
                    row -> into.addPolicy(
                            new PolicyRecord(row.text(1), row.number(2), row.text(3),
                                    Instant.ofEpochMilli(row.number(4))),
                            now));
        });
    }

    private static ContainerEntry container(Row row) throws SQLException {
        return new ContainerEntry(new ContainerRef(row.text(1)), new AccountName(row.text(2)),
                new ContainerName(row.text(3)), row.number(4), Instant.ofEpochMilli(row.number(5)),
                Optional.ofNullable(row.textOrNull(6)).map(StoragePolicyName::new),
                ContainerEntry.State.valueOf(row.text(7)));
    }
}
