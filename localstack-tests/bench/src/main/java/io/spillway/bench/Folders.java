package io.spillway.bench;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/** Trees of files: how large they are, and their removal. */
final class Folders {
    /** Files up to this size are numerous but take little space. */
    private static final int SMALL = 64 << 10;

    private Folders() {}

    /** Walks instead of listing: a measurement leaves a million files. */
    static void remove(Path folder) throws IOException {
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path emptied, @Nullable IOException failure)
                    throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.delete(emptied);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /**
     * Gives the space of all but small files back and leaves every name. An ext4 without a journal looks at each inode
     * that was freed in the last minutes before it makes a file, so that removing many slows what is measured next.
     */
    static void truncateLargeFiles(Path folder) throws IOException {
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (attributes.isRegularFile() && attributes.size() > SMALL) {
                    Files.newByteChannel(file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING).close();
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** Returns the total size of the matching regular files. */
    static long bytes(Path folder, Predicate<Path> wanted) throws IOException {
        long sum = 0;
        try (Stream<Path> tree = Files.walk(folder)) {
            for (Path path : tree.filter(Files::isRegularFile).filter(wanted).toList()) {
                sum += Files.size(path);
            }
        }
        return sum;
    }

    /** Lists a volume's chunk files, which may be deleted concurrently. */
    static List<Path> chunks(Path volume) throws IOException {
        List<Path> chunks = new ArrayList<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(volume.resolve("chunks"))) {
            for (Path folder : folders) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
                    files.forEach(chunks::add);
                }
            }
        }
        return chunks;
    }

    /** Sums the sizes of files by a property of their relative paths. Files may be deleted meanwhile. */
    static Map<String, Long> bytesBy(Path folder, Function<Path, String> kind) throws IOException {
        Map<String, Long> sums = new TreeMap<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sums.merge(kind.apply(folder.relativize(file)), attributes.size(), Long::sum);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return sums;
    }
}
