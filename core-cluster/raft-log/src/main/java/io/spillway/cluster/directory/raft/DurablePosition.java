package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.state.LogPosition;

/**
 * The file {@code durable}, which holds the log position up to which the directory's files are synced. Replay starts
 * after it and the log is purged up to it, so it must never be ahead of those files.
 */
final class DurablePosition {
    private static final String FORMAT = "spillway-durable-1";
    private final Path file;

    DurablePosition(Path directory) {
        this.file = directory.resolve("durable");
    }

    Optional<LogPosition> load() throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String[] words = Files.readString(file).strip().split(" ", -1);
        if (words.length != 4 || !words[0].equals(FORMAT) || !words[3].equals(checksum(words[1] + " " + words[2]))) {
            throw new IOException(
                    file + " is damaged or of another version; without it the log cannot be replayed safely."
                            + " Restore it, or all metadata, from a backup");
        }
        return Optional.of(new LogPosition(Long.parseLong(words[1]), Long.parseLong(words[2])));
    }

    void store(LogPosition position) throws IOException {
        String numbers = position.term() + " " + position.index();
        FileTrees.replace(file,
                (FORMAT + " " + numbers + " " + checksum(numbers) + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.US_ASCII));
        return Long.toHexString(crc.getValue());
    }
}
