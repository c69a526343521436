package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

import org.slf4j.LoggerFactory;

/**
 * A file of the data directory that allows folders besides those of the configuration, one absolute path a line. It is
 * read at each use. No route writes it, so a change takes access to the node.
 */
public record FolderList(Path file) {
    public List<Path> read() throws IOException {
        try {
            return Files.readAllLines(file).stream().filter(line -> line.startsWith("/")).map(FileNames::path).toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    /** Returns the configured folders plus those in this file. An unreadable file adds none. */
    public List<Path> with(List<Path> configured) {
        try {
            return Stream.concat(configured.stream(), read().stream()).distinct().toList();
        } catch (IOException e) {
            LoggerFactory.getLogger(FolderList.class)
                    .warn("The folders in {} are not allowed, because it cannot be read: {}", file, e.toString());
            return configured;
        }
    }

    public void write(Collection<Path> folders) throws IOException {
        List<String> lines = folders.stream().map(FileNames::text).toList();
        if (lines.stream().anyMatch(line -> line.contains("\n") || line.contains("\r"))) {
            throw new IOException("the folder's name has a line break");
        }
        Path next = Files.createTempFile(file.toAbsolutePath().resolveSibling("."), ".folders", "");
        Files.write(next, lines, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        // Root may write it, and the service must read it.
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
