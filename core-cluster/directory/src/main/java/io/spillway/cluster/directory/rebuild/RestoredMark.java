package io.spillway.cluster.directory.rebuild;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.VolumeId;

/**
 * The file {@code restored} in a directory that was rebuilt from backups, or recovered from one survivor.
 *
 * @param at the time of the restore
 * @param lost the former node's volumes that were missing
 */
public record RestoredMark(Instant at, Set<VolumeId> lost) {
    private static final String FILE_NAME = "restored";
    private static final String FORMAT = "1";

    public RestoredMark {
        lost = Set.copyOf(lost);
    }

    /**
     * Reads a directory's mark, if it has one.
     *
     * @throws IOException if it cannot be read, or a restore into the directory was interrupted
     */
    public static Optional<RestoredMark> of(Path directory) throws IOException {
        if (Files.exists(stagingFolder(directory))) {
            throw new IOException("a restore into " + directory + " was interrupted; run it again, or remove "
                    + stagingFolder(directory) + " if nothing is to be restored");
        }
        Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        return Optional.of(parse(Files.readString(file), file.toString()));
    }

    static RestoredMark parse(String text, String file) throws IOException {
        Properties fields = new Properties();
        fields.load(new StringReader(text));
        if (!FORMAT.equals(fields.getProperty("format"))) {
            throw new IOException(file + " has format " + fields.getProperty("format") + "; this release knows "
                    + FORMAT + ", use the release that wrote it");
        }
        try {
            return new RestoredMark(Instant.parse(fields.getProperty("at", "")),
                    Stream.of(fields.getProperty("lost", "").split(",", -1)).filter(id -> !id.isEmpty())
                            .map(id -> new VolumeId(UUID.fromString(id))).collect(Collectors.toSet()));
        } catch (RuntimeException e) {
            throw new IOException(file + " is damaged: " + e.getMessage(), e);
        }
    }

    public void write(Path directory) throws IOException {
        FileTrees.replace(directory.resolve(FILE_NAME), text().getBytes(StandardCharsets.UTF_8));
    }

    String text() {
        return "format=" + FORMAT + "\nat=" + at + "\nlost="
                + lost.stream().map(VolumeId::toString).sorted().collect(Collectors.joining(",")) + "\n";
    }

    /** Returns the folder in which a directory is built until it is complete. */
    static Path stagingFolder(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ".restoring");
    }
}
