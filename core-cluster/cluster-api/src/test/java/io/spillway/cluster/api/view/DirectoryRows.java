package io.spillway.cluster.api.view;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a node has in its directory, to be compared with what others have. */
public final class DirectoryRows {
    private DirectoryRows() {}

    /** All rows of a closed or quiet directory, file by file, besides what each node notes for itself. */
    public static Map<String, List<String>> of(Path directory) throws IOException, SQLException {
        Map<String, List<String>> all = new TreeMap<>();
        for (String file : listFiles(directory)) {
            all.put(file, rowsOf(directory.resolve(file)));
        }
        return all;
    }

    /** Returns the relative paths of the files that all nodes have in common. */
    public static List<String> listFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".db") && !file.endsWith("group.db"))
                    .map(file -> directory.relativize(file).toString()).sorted().toList();
        }
    }

    public static List<String> rowsOf(Path file) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            List<String> tables = new ArrayList<>();
            try (ResultSet names = statement
                    .executeQuery("SELECT name FROM sqlite_schema WHERE type='table' ORDER BY name")) {
                while (names.next()) {
                    tables.add(names.getString(1));
                }
            }
            for (String table : tables) {
                try (ResultSet row = statement.executeQuery("SELECT * FROM \"" + table + "\"")) {
                    int columns = row.getMetaData().getColumnCount();
                    while (row.next()) {
                        StringBuilder text = new StringBuilder(table);
                        for (int i = 1; i <= columns; i++) {
                            Object value = row.getObject(i);
                            text.append('|')
                                    .append(value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value);
                        }
                        rows.add(text.toString());
                    }
                }
            }
        }
        rows.sort(null);
        return rows;
    }
}
