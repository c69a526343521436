package io.spillway.cluster.api.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/** Syncs, replaces and deletes local files. A walk follows no link. */
public final class FileTrees {
    private FileTrees() {}

    /**
     * Forces a file, or a folder's entries, to the disk. A new or renamed file survives a power cut only when its
     * folder is synced.
     */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Writes a small file atomically and durably. A crash may leave {@code NAME.new}, which the next call overwrites.
     */
    public static void replace(Path file, byte[] content) throws IOException {
        Path next = Files.write(file.resolveSibling(file.getFileName() + ".new"), content);
        sync(next);
        move(next, file);
    }

    /** Renames within a folder, atomically and durably. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(Objects.requireNonNull(to.toAbsolutePath().getParent()));
    }

    /** Lists a tree, each folder before its entries. */
    public static List<Path> walk(Path tree) throws IOException {
        try (Stream<Path> paths = Files.walk(tree)) {
            return paths.toList();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    /** Deletes a tree, if it exists. */
    public static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            for (Path path : walk(tree).reversed()) {
                Files.deleteIfExists(path);
            }
        }
    }

    /** Returns whether the cause is ENOSPC or EDQUOT, which Java reports only by message. */
    public static boolean isOutOfSpace(@Nullable Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            String text = String.valueOf(cause.getMessage());
            if (cause instanceof IOException
                    && (text.contains("No space left on device") || text.contains("Disk quota exceeded"))) {
                return true;
            }
        }
        return false;
    }
}
