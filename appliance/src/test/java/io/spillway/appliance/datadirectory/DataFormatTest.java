package io.spillway.appliance.datadirectory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.datadirectory.NodeIdentity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** One number tells whether a build can read a data directory, so it has to change with every format inside. */
class DataFormatTest {
    /** Where SQLite keeps {@code user_version} in a file's header. */
    private static final int VERSION = 60;

    @TempDir
    Path folder;

    @Test
    void theFormatOfTheFolderChangesWithThoseOfItsDatabases() throws Exception {
        try (TierOnDisk node = TierOnDisk.open(folder)) {
            node.createBucket("one");
        }
        Path directory = folder.resolve("data/directory");
        try (Stream<Path> files = Files.walk(directory)) {
            SortedSet<String> versions = files.filter(file -> file.toString().endsWith(".db"))
                    .map(file -> (file.getParent().equals(directory) ? file.getFileName() : "container") + " "
                            + version(file))
                    .collect(Collectors.toCollection(TreeSet::new));
            assertThat(versions)
                    .as("when one of these changes, add a FormatLevel too; it is now " + NodeIdentity.FORMAT)
                    .containsExactly("container 25", "directory.db 14", "group.db 4");
        }
        assertThat(NodeIdentity.FORMAT).isEqualTo(27);
    }

    private static int version(Path file) {
        try {
            return ByteBuffer.wrap(Files.readAllBytes(file)).getInt(VERSION);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
