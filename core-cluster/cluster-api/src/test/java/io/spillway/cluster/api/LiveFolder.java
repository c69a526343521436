package io.spillway.cluster.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Lists folders in which a running appliance renames and deletes files. */
public final class LiveFolder {
    private static final int MAX_ATTEMPTS = 1000;

    private LiveFolder() {}

    /** Works like {@link Files#walk}, but starts again if a file vanishes during the walk. */
    public static Stream<Path> walk(Path folder) throws IOException {
        for (int attempt = 1;; attempt++) {
            try (Stream<Path> paths = Files.walk(folder)) {
                return paths.toList().stream();
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException) || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
