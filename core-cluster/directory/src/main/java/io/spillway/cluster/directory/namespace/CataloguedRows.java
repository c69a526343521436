package io.spillway.cluster.directory.namespace;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateLocation;
import io.spillway.cluster.directory.sqlite.Database;

/** Finds and deletes the rows of one {@link StateKind} in {@code directory.db}. */
final class CataloguedRows {
    private CataloguedRows() {}

    static boolean hasRowsOf(Database file, StateKind kind) {
        return !settingNamesOf(file, kind).isEmpty() || tableNamesOf(kind).stream()
                .anyMatch(table -> file.queryFirst("SELECT 1 FROM " + table + " LIMIT 1", _ -> true).isPresent());
    }

    static void delete(Database file, StateKind kind) {
        settingNamesOf(file, kind).forEach(name -> file.update("DELETE FROM setting WHERE name=?", name));
        tableNamesOf(kind).forEach(table -> file.update("DELETE FROM " + table));
    }

    private static List<String> settingNamesOf(Database file, StateKind kind) {
        return kind.place() instanceof StateLocation.Rows rows
                ? rows.prefixes().stream()
                        .flatMap(prefix -> file
                                .queryAll("SELECT name FROM setting WHERE name GLOB ?", row -> row.text(1),
                                        prefix + "*")
                                .stream())
                        .filter(name -> StateKind.ofRow(name).equals(Optional.of(kind))).toList()
                : List.of();
    }

    /** Credentials share a row with their target, which is useless without them. */
    private static List<String> tableNamesOf(StateKind kind) {
        return kind == StateKind.TARGET_CREDENTIALS
                ? List.of("target WHERE secrets>0")
                : kind.place() instanceof StateLocation.Tables tables ? tables.names() : List.of();
    }
}
