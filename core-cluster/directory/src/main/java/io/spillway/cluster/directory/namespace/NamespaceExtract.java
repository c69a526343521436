package io.spillway.cluster.directory.namespace;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateLocation;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Reduces a copy of {@code directory.db} to what the catalogue assigns to one namespace, for a backup in a target of
 * that namespace. Undeclared rows and tables are emptied, since they may be another tenant's.
 */
public final class NamespaceExtract {
    private NamespaceExtract() {}

    public static void keepOnlyNamespace(Path copy, NamespaceName namespace) {
        try (Database file = Database.open(copy, NamespaceSchema.FORMAT)) {
            file.update("BEGIN IMMEDIATE");
            // Pauses refer to buckets, and triggers of other tables write to account_total.
            file.queryAll(
                    "SELECT name FROM sqlite_schema WHERE type='table' ORDER BY name='account_total',"
                            + " name='lifecycle_pause'",
                    row -> row.text(1))
                    .forEach(table -> keepOnlyNamespace(file, table, namespace));
            file.update("COMMIT");
            // Deleted rows would stay readable in free pages.
            file.update("VACUUM");
        }
    }

    private static void keepOnlyNamespace(Database file, String table, NamespaceName namespace) {
        String names = namespace.prefix() + "*";
        if (table.equals("setting")) {
            RegistryRows.settingNames(file, "").forEach(row -> reduceRow(file, row, namespace));
        } else if (table.equals("lifecycle_pause")) {
            // A pause names an account, a bucket, or neither; then it covers every namespace.
            file.update("""
                    DELETE FROM lifecycle_pause WHERE account<>'' AND account NOT GLOB ?
                      OR container<>'' AND container NOT IN (SELECT ref FROM meta1)""", names);
        } else if (hasOwner(table, StateLocation.Owner.NAME)) {
            String column = file.queryFirst("SELECT name FROM pragma_table_info(?) WHERE name IN ('account','webhook')",
                    row -> row.text(1), table).orElse("name");
            file.update("DELETE FROM " + table + " WHERE " + column + " NOT GLOB ?", names);
        } else if (!hasOwner(table, StateLocation.Owner.ALL)) {
            file.update("DELETE FROM " + table);
        }
    }

    private static boolean hasOwner(String table, StateLocation.Owner owner) {
        return !StateKind.where(kind -> kind.place() instanceof StateLocation.Tables tables && tables.owner() == owner
                && tables.names().contains(table)).isEmpty();
    }

    /** Reads without checksums, so that another tenant's damaged row stops no backup. */
    private static void reduceRow(Database file, String row, NamespaceName namespace) {
        Function<String, Optional<String>> values = name -> file.queryFirst("SELECT value FROM setting WHERE name=?",
                found -> found.text(1), name);
        Optional<String> value = values.apply(row);
        Optional<String> part = StateKind.ofRow(row)
                .flatMap(kind -> kind.rows().partOf(namespace, row, value.orElse(""), values));
        if (!part.equals(value)) {
            RegistryCommands.putSetting(file, row, part);
        }
    }
}
