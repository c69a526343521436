package io.spillway.cluster.datadirectory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.text.SmallFile;

/** Small files that only their owner may read (mode 0600), written whole or not at all. */
public final class PrivateFile {
    static final String TEMPORARY_SUFFIX = ".tmp";
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY = PosixFilePermissions
            .asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private PrivateFile() {}

    /** Puts the file in place of any earlier one; when this returns, the file survives a power cut. */
    public static void write(Path path, String text) throws IOException {
        write(path, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Copies a file atomically and durably, with owner-only permissions. */
    public static void copy(Path from, Path to) throws IOException {
        write(to, SmallFile.readBytes(from));
    }

    /** Replaces a file atomically and durably. */
    public static void write(Path path, byte[] content) throws IOException {
        Path temporary = path.resolveSibling("." + path.getFileName() + TEMPORARY_SUFFIX);
        Files.deleteIfExists(temporary);
        try (FileChannel channel = FileChannel.open(temporary,
                Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW), OWNER_ONLY)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        // Keep modification times increasing even if the clock went back, since other nodes adopt the newer file.
        long former = Files.exists(path) ? Files.getLastModifiedTime(path).toMillis() : 0;
        if (Files.getLastModifiedTime(temporary).toMillis() <= former) {
            Files.setLastModifiedTime(temporary, FileTime.fromMillis(former + 1));
        }
        FileTrees.move(temporary, path);
    }
}
