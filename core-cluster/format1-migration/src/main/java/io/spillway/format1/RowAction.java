package io.spillway.format1;

import java.sql.SQLException;

import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/** Processes each row of a query result. */
@FunctionalInterface
interface RowAction {
    void accept(Row row) throws SQLException;

    static void forEach(Database file, String sql, RowAction action) {
        file.forEachRow(sql, row -> {
            action.accept(row);
            return true;
        });
    }
}
