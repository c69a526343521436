package io.spillway.format1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.ClusterId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The first release wrote the fixture, running {@code localstack-tests/releases/Format1Workload.java}. */
class Format1MigrationTest {
    private static final ClusterId SITE = new ClusterId(new UUID(1, 2));
    private static final Instant NOW = Instant.parse("2100-01-01T00:00:00Z");

    @TempDir
    Path folder;

    @BeforeEach
    void unpack() throws Exception {
        String fixture = System.getProperty("spillway.workload", "src/test/resources/workload.tar.gz");
        assertThat(new ProcessBuilder("tar", "--no-same-owner", "-C", folder.toString(), "-xzf", fixture).start()
                .waitFor()).isZero();
    }

    @Test
    void replayingTheLogGivesWhatTheFirstReleaseAppliedAndChangesNoOldFile() throws Exception {
        var before = contents("crashed");

        migrate("crashed");
        migrate("stopped");

        var expected = rows("stopped");
        var replayed = rows("crashed");
        assertThat(expected).containsKeys("version", "body", "pack", "intent", "garbage", "part", "access_key",
                "target", "policy_in_force");
        assertThat(replayed.keySet()).isEqualTo(expected.keySet());
        expected.forEach((table, rows) -> assertThat(replayed.get(table)).as(table).isEqualTo(rows));
        assertThat(contents("crashed.old")).isEqualTo(before);
    }

    @Test
    void aTornLastEntryIsDropped() throws Exception {
        Path segment = file("crashed", "log_inprogress_.*");
        byte[] bytes = Files.readAllBytes(segment);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        // An entry that announces 4,096 bytes, of which one reached the disk.
        Files.write(segment, ByteBuffer.allocate(end + 8192).put(bytes, 0, end).put(new byte[]{-128, 32, 8}).array());
        var before = contents("crashed");

        migrate("crashed");

        assertThat(rows("crashed").get("version")).hasSizeGreaterThan(30);
        assertThat(contents("crashed.old")).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log_inprogress_.*", "directory.db", "[0-9a-f]{64}.db"})
    void aDamagedFileIsNamedAndNothingChanges(String name) throws Exception {
        String directory = name.startsWith("log") ? "crashed" : "stopped";
        Path file = file(directory, name);
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, 100, 200, (byte) 7);
        Files.write(file, bytes);
        var before = contents(directory);

        assertThatThrownBy(() -> migrate(directory)).isInstanceOf(IOException.class)
                .hasMessageContaining(file.toString());

        assertThat(contents(directory)).isEqualTo(before);
        assertThat(folder.resolve(directory + ".new")).doesNotExist();
    }

    @Test
    void aLogThatLacksASegmentIsRefused() throws Exception {
        Files.delete(file("crashed", "log_.*"));

        assertThatThrownBy(() -> migrate("crashed")).hasMessageContaining("lacks entry");
    }

    @Test
    void aLogThatEndsBeforeWhatAFileHasAppliedIsRefused() throws Exception {
        try (var file = DriverManager.getConnection("jdbc:sqlite:" + file("stopped", "[0-9a-f]{64}[.]db"));
                var statement = file.createStatement()) {
            statement.execute("UPDATE container SET applied_index=1000000");
        }

        assertThatThrownBy(() -> migrate("stopped")).hasMessageContaining("entry 1000000 was applied");
    }

    @Test
    void missingMetadataIsRefusedOnceTheNodeHasRun() throws Exception {
        migrate("absent");
        Files.createFile(folder.resolve("master.key"));

        assertThatThrownBy(() -> migrate("absent")).hasMessageContaining("mount it or put it back");
    }

    private void migrate(String directory) throws IOException {
        var migration = new Format1Migration(folder.resolve(directory), folder.resolve(directory + ".new"),
                folder.resolve(directory + ".old"));
        migration.prepare(SITE, NOW);
        migration.install();
    }

    private Path file(String directory, String name) throws IOException {
        return files(directory, name).getFirst();
    }

    private List<Path> files(String directory, String name) throws IOException {
        try (Stream<Path> all = Files.walk(folder.resolve(directory))) {
            return all.filter(path -> Files.isRegularFile(path) && path.getFileName().toString().matches(name)).sorted()
                    .toList();
        }
    }

    private Map<Path, ByteBuffer> contents(String directory) throws IOException {
        Map<Path, ByteBuffer> contents = new TreeMap<>();
        for (Path file : files(directory, ".*")) {
            contents.put(file.getFileName(), ByteBuffer.wrap(Files.readAllBytes(file)));
        }
        return contents;
    }

    /** The rows of all databases, by table. */
    private Map<String, List<String>> rows(String directory) throws Exception {
        Map<String, List<String>> rows = new TreeMap<>();
        for (Path file : files(directory, ".*[.]db")) {
            try (var database = DriverManager.getConnection("jdbc:sqlite:" + file);
                    Statement query = database.createStatement()) {
                for (String table : column(query, "SELECT name FROM sqlite_schema WHERE type='table'")) {
                    String values = String.join(",",
                            column(query, "SELECT 'quote([' || name || '])' FROM pragma_table_info('" + table + "')"));
                    column(query, "SELECT concat_ws(' '," + values + ") FROM " + table)
                            .forEach(row -> rows.computeIfAbsent(table, _ -> new ArrayList<>()).add(row));
                }
            }
        }
        return rows;
    }

    private static List<String> column(Statement query, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet result = query.executeQuery(sql)) {
            while (result.next()) {
                values.add(result.getString(1));
            }
        }
        return values;
    }
}
