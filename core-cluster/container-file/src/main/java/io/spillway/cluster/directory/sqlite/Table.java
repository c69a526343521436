package io.spillway.cluster.directory.sqlite;

import java.util.List;

/**
 * A table's primary key, and the SQL that tracks and copies rows by it. A <i>key list</i> is a table with the columns
 * {@link #KEY_LIST}: a table's name and a primary key, padded with zeros.
 *
 * @param ascending the leading columns of the key that are stored in ascending order
 * @param columns what a copy selects of each row
 */
public record Table(String name, String definition, List<String> key, List<String> ascending, String columns) {
    public static final String KEY_LIST = "tbl, k1, k2, k3";
    private static final List<String> KEY_COLUMNS = List.of("k1", "k2", "k3");

    public Table {
        if (ascending.isEmpty() || key.size() > KEY_COLUMNS.size()) {
            throw new IllegalArgumentException("table " + name + " needs a primary key of one to three columns");
        }
    }

    public static List<Table> allOf(Database file) {
        return file.queryAll("SELECT name, sql FROM main.sqlite_schema WHERE type='table' ORDER BY name", row -> {
            String name = row.text(1);
            List<String> key = file.queryAll("SELECT name FROM pragma_table_info(?,'main') WHERE pk>0 ORDER BY pk",
                    column -> column.text(1), name);
            List<String> descending = file.queryAll("SELECT name FROM pragma_index_xinfo(?,'main') WHERE \"desc\"",
                    column -> column.text(1), name);
            return new Table(name, row.text(2), key,
                    key.stream().takeWhile(column -> !descending.contains(column)).toList(), "*");
        });
    }

    public Table withColumns(String other) {
        return new Table(name, definition, key, ascending, other);
    }

    /**
     * Defines triggers that list the key of every changed row. They miss a row that REPLACE removes for a secondary
     * unique index.
     *
     * @param insert adds a row to a key list; {@code %s} stands for its values
     * @return what follows {@code CREATE TRIGGER} in each statement
     */
    public List<String> changeTriggersSql(String prefix, String insert) {
        String before = insert.formatted(keyOf("old."));
        String after = insert.formatted(keyOf("new."));
        String trigger = prefix + "_" + name + "_%s AFTER %s ON " + name + " BEGIN %s; END";
        return List.of(trigger.formatted("insert", "INSERT", after), trigger.formatted("delete", "DELETE", before),
                trigger.formatted("update", "UPDATE", after),
                trigger.formatted("rekey", "UPDATE OF " + String.join(",", key), before));
    }

    private String keyOf(String row) {
        return "'" + name + "'," + row + String.join("," + row, key) + ",0".repeat(KEY_COLUMNS.size() - key.size());
    }

    /** The condition that a row's key is in a key list. */
    public String listedIn(String keyList) {
        return "(%s) IN (SELECT %s FROM %s WHERE tbl='%s')".formatted(String.join(",", key),
                String.join(",", KEY_COLUMNS.subList(0, key.size())), keyList, name);
    }

    /** Makes the listed rows in the attached database {@code copy} equal to the original's. */
    public void recopyRows(Database file, String keyList) {
        file.execute("DELETE FROM copy." + name + " WHERE " + listedIn(keyList));
        file.execute(copyWhere(listedIn(keyList)));
    }

    String copyWhere(String condition) {
        return "INSERT INTO copy.%s SELECT %s FROM main.%s WHERE %s".formatted(name, columns, name, condition);
    }
}
