package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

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
}
