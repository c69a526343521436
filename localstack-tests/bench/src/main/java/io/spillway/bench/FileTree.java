package io.spillway.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Iterator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A folder to copy. Its regular files and symbolic links count as objects. */
record FileTree(Path root, long objects, long withData, long bytes) {
    /** A variant adds its number to every byte, so there are no more different ones. */
    static final int MAX_SCALE = 256;

    static FileTree of(Path root) throws IOException {
        try (Stream<Path> entries = entries(root)) {
            LongStream.Builder found = LongStream.builder();
            for (Iterator<Path> files = entries.iterator(); files.hasNext();) {
                found.add(Files.readAttributes(files.next(), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                        .size());
            }
            long[] sizes = found.build().toArray();
            return new FileTree(root, sizes.length, LongStream.of(sizes).filter(size -> size > 0).count(),
                    LongStream.of(sizes).sum());
        }
    }

    /** Reads every file, so that the side that runs first is at no disadvantage. */
    void readIntoPageCache() throws IOException {
        try (Stream<Path> entries = entries(root).filter(entry -> !Files.isSymbolicLink(entry))) {
            for (Iterator<Path> files = entries.iterator(); files.hasNext();) {
                Files.copy(files.next(), OutputStream.nullOutputStream());
            }
        }
    }

    /** Writes a tree with {@code scale} times as many files. Variants compress alike, but cannot be deduplicated. */
    FileTree scaled(double scale, Path folder) throws IOException {
        try (Stream<Path> entries = entries(root).sorted()) {
            long index = 0;
            for (Iterator<Path> files = entries.iterator(); files.hasNext(); index++) {
                Path file = files.next();
                long variants = (long) ((index + 1) * scale) - (long) (index * scale);
                for (int variant = 0; variant < variants; variant++) {
                    writeVariant(file, variant, folder.resolve(String.valueOf(variant)).resolve(root.relativize(file)));
                }
            }
        }
        return of(folder);
    }

    private static void writeVariant(Path file, int variant, Path copy) throws IOException {
        Files.createDirectories(copy.getParent());
        if (Files.isSymbolicLink(file)) {
            Files.copy(file, copy, LinkOption.NOFOLLOW_LINKS);
            return;
        }
        try (InputStream in = Files.newInputStream(file); OutputStream out = Files.newOutputStream(copy)) {
            for (byte[] block = in.readNBytes(1 << 16); block.length > 0; block = in.readNBytes(1 << 16)) {
                for (int i = 0; i < block.length; i++) {
                    block[i] = (byte) (block[i] + variant);
                }
                out.write(block);
            }
        }
        Files.setLastModifiedTime(copy, Files.getLastModifiedTime(file));
    }

    /** Fails unless the copy has exactly this tree's files and links, with their bytes and modification times. */
    void verify(Path copy) throws IOException {
        try (Stream<Path> entries = entries(root)) {
            for (Iterator<Path> files = entries.iterator(); files.hasNext();) {
                Path file = files.next();
                Path other = copy.resolve(root.relativize(file));
                if (!isEqual(file, other)) {
                    throw new IOException(other + " differs from " + file);
                }
            }
        }
        if (of(copy).objects != objects) {
            throw new IOException(copy + " has files that " + root + " lacks");
        }
    }

    private static boolean isEqual(Path file, Path other) throws IOException {
        if (Files.isSymbolicLink(file)) {
            return Files.readSymbolicLink(file).equals(Files.readSymbolicLink(other));
        }
        return Files.mismatch(file, other) < 0
                && Files.getLastModifiedTime(file).equals(Files.getLastModifiedTime(other));
    }

    @SuppressWarnings("StreamResourceLeak") // The callers close the stream.
    private static Stream<Path> entries(Path root) throws IOException {
        return Files.find(root, Integer.MAX_VALUE, (_, entry) -> entry.isRegularFile() || entry.isSymbolicLink());
    }
}
