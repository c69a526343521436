package io.spillway.system.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateLocation;

import static org.assertj.core.api.Assertions.assertThat;

/** Holds a data directory against the catalogue of state. */
public final class StateCensus {
    private StateCensus() {}

    /** Fails for each file, table and row that {@link StateKind} does not declare. */
    public static void assertDeclared(Path data) throws IOException, SQLException {
        List<String> files = new ArrayList<>();
        List<String> tables = new ArrayList<>(List.of("setting"));
        List<String> bucketTables = new ArrayList<>();
        for (StateKind kind : StateKind.values()) {
            switch (kind.place()) {
                case StateLocation.DataFiles place -> files.addAll(place.names());
                case StateLocation.Tables place -> tables.addAll(place.names());
                case StateLocation.BucketTables place -> bucketTables.addAll(place.names());
                case StateLocation.Rows _ -> {
                }
            }
        }
        var declared = data.getFileSystem().getPathMatcher("glob:{" + String.join(",", files) + "}");
        try (Stream<Path> found = Files.list(data)) {
            // A hidden file is one that is being replaced.
            assertThat(found.map(Path::getFileName)
                    .filter(name -> !declared.matches(name) && !name.toString().startsWith("."))).as("undeclared files")
                    .isEmpty();
        }
        Path directory = data.resolve("directory/directory.db");
        String names = "SELECT name FROM sqlite_schema WHERE type='table'";
        assertThat(column(directory, names)).isNotEmpty().isSubsetOf(tables);
        assertThat(column(directory, "SELECT name FROM setting")).as("undeclared rows")
                .allMatch(row -> StateKind.ofRow(row).isPresent());
        try (Stream<Path> found = LiveFolder.walk(data.resolve("directory/containers"))) {
            assertThat(column(found.filter(file -> file.toString().endsWith(".db")).findFirst().orElseThrow(), names))
                    .isNotEmpty().isSubsetOf(bucketTables);
        }
    }

    static List<String> column(Path database, String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (var file = DriverManager.getConnection("jdbc:sqlite:file:" + database + "?mode=ro");
                var statement = file.createStatement();
                var rows = statement.executeQuery(query)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
