package io.spillway.cluster.directory.sqlite;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A statement that writes one row, and its equivalent for many rows, which {@link Database#inBatch} uses. */
public final class RowWrite {
    private final String table;
    private final String singleRowSql;
    private final String multiRowSql;
    private final int parameterCount;
    /** A batch uses only a few row counts. */
    private final Map<Integer, String> byRows = new ConcurrentHashMap<>();

    /** @param multiRowSql has {@code %s} in place of the rows */
    private RowWrite(String table, int parameterCount, String singleRowSql, String multiRowSql) {
        this.table = table;
        this.parameterCount = parameterCount;
        this.singleRowSql = singleRowSql;
        this.multiRowSql = multiRowSql;
    }

    /** @param verb {@code INSERT}, {@code INSERT OR IGNORE} or {@code REPLACE} */
    public static RowWrite insertInto(String verb, String table, int columns) {
        String sql = verb + " INTO " + table + " VALUES %s";
        return new RowWrite(table, columns, sql.formatted(placeholders(columns)), sql);
    }

    /**
     * Changes some columns of a row that must exist. The parameters are the whole row. Lists are separated by spaces.
     *
     * @param changed includes the last column; the indexes of the other columns are not written
     */
    public static RowWrite update(String table, String columns, String key, String changed) {
        List<String> all = List.of(columns.split(" "));
        UnaryOperator<String> bound = column -> column + "=?" + (all.indexOf(column) + 1);
        return new RowWrite(table, all.size(),
                "UPDATE " + table + " SET " + joinColumns(changed, bound, ", ") + " WHERE "
                        + joinColumns(key, bound, " AND "),
                "INSERT INTO " + table + " VALUES %s ON CONFLICT (" + key.replace(' ', ',') + ") DO UPDATE SET "
                        + joinColumns(changed, column -> column + "=excluded." + column, ", "));
    }

    /** @param key the columns of the primary key, separated by spaces */
    public static RowWrite delete(String table, String key) {
        String delete = "DELETE FROM " + table + " WHERE ";
        return new RowWrite(table, key.split(" ").length, delete + joinColumns(key, column -> column + "=?", " AND "),
                delete + "(" + key.replace(' ', ',') + ") IN (SELECT * FROM (VALUES %s))");
    }

    private static String joinColumns(String columns, UnaryOperator<String> term, String separator) {
        return Stream.of(columns.split(" ")).map(term).collect(Collectors.joining(separator));
    }

    static String placeholders(int count) {
        return "(?" + ",?".repeat(count - 1) + ")";
    }

    String table() {
        return table;
    }

    String sql(int rows) {
        return rows == 1
                ? singleRowSql
                : byRows.computeIfAbsent(rows,
                        _ -> multiRowSql
                                .formatted(String.join(",", Collections.nCopies(rows, placeholders(parameterCount)))));
    }
}
