package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.tier.pack.CompressedFile;

/**
 * Where SQLite, zstd, Netty and Ratis unpack their native libraries, each when it is first used. By default they leave
 * one in the system's temporary folder for each process that was killed; here the next start clears them away. That
 * folder may also be mounted noexec, as a container's tmpfs is.
 */
public final class NativeLibraries {
    private static final List<String> TEMP_FOLDER_PROPERTIES = List.of("org.sqlite.tmpdir", "ZstdTempFolder",
            "io.netty.native.workdir",
            "org.apache.ratis.thirdparty.io.netty.native.workdir");

    private NativeLibraries() {}

    /**
     * Empties the folder and selects it for native libraries, unless the operator has set another. The data directory
     * must be locked.
     */
    public static void useFolder(Path folder) throws IOException {
        Files.createDirectories(folder);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        for (String property : TEMP_FOLDER_PROPERTIES) {
            if (System.getProperty(property) == null) {
                System.setProperty(property, folder.toString());
            }
        }
    }

    /**
     * Loads Zstandard and SQLite beside the caller, since each takes a tenth of a second or more. A failure is left to
     * the first use. Closing the result waits for both, so that nothing is unpacked into the folder afterwards.
     */
    public static ExecutorService preload() {
        ExecutorService threads = Executors
                .newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("preload-", 0).factory());
        var _ = threads.submit(() -> {
            CompressedFile.loadLibrary();
            return true;
        });
        var _ = threads.submit(() -> {
            Database.loadLibrary();
            return true;
        });
        return threads;
    }
}
