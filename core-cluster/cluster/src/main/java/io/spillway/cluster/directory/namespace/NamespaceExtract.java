package io.spillway.cluster.directory.namespace;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.directory.sqlite.Database;

/** Reduces a copy of {@code directory.db} to one namespace, for a backup in a target of that namespace. */
public final class NamespaceExtract {
    /** The column with a qualified name, by table. A table that is named nowhere here is emptied. */
    private static final Map<String, String> OWNERS = Map.ofEntries(Map.entry("meta1", "account"),
            Map.entry("incarnation", "account"), Map.entry("account", "name"), Map.entry("usage", "account"),
            Map.entry("account_limit", "account"), Map.entry("account_total", "account"),
            Map.entry("access_key", "account"), Map.entry("target", "name"),
            Map.entry("webhook", "name"), Map.entry("missed", "webhook"), Map.entry("policy", "name"),
            Map.entry("policy_in_force", "name"), Map.entry("policy_run", "name"));
    private static final Set<String> SHARED = Set.of("namespace", "meta0", "setting", "lifecycle_pause");

    private NamespaceExtract() {}

    public static void reduce(Path copy, NamespaceName namespace) {
        String names = namespace.prefix() + "*";
        try (Database file = Database.open(copy, NamespaceSchema.FORMAT)) {
            // Triggers of other tables write to account_total, so it comes last.
            for (String table : file.all(
                    "SELECT name FROM sqlite_schema WHERE type='table' ORDER BY name='account_total'",
                    row -> row.text(1))) {
                if (OWNERS.containsKey(table)) {
                    file.update("DELETE FROM " + table + " WHERE " + OWNERS.get(table) + " NOT GLOB ?", names);
                } else if (!SHARED.contains(table)) {
                    file.update("DELETE FROM " + table);
                }
            }
            file.update("""
                    DELETE FROM lifecycle_pause WHERE account<>'' AND account NOT GLOB ?
                      OR container<>'' AND container NOT IN (SELECT ref FROM meta1)""", names);
            file.update("DELETE FROM setting WHERE name NOT IN (?,?) AND name NOT GLOB ?",
                    NamespaceTable.SETTINGS + namespace, NamespaceTable.SITES + namespace, "*/" + names);
            // Deleted rows would stay readable in free pages.
            file.update("VACUUM");
        }
    }
}
