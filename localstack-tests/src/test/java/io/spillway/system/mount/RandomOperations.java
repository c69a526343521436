package io.spillway.system.mount;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
/** Seeded file operations in a folder. Two file systems that agree return the same results for the same seed. */
final class RandomOperations implements AutoCloseable {
    private static final List<String> FOLDERS = List.of("", "", "", "d/", "d/", "d.e/", "d/d/");
    private static final List<String> FILES = List.of("f", "d-f", "f +%&");

    private final Path root;
    private final Random random;
    private final int span;
    /** Stays open while its name is renamed, replaced and unlinked. */
    private FileChannel held;

    /** @param span the range of offsets */
    RandomOperations(Path root, long seed, int span) throws IOException {
        this.root = Files.createDirectory(root);
        this.span = span;
        random = new Random(seed);
        held = open(root.resolve("f"));
    }

    String next() {
        int operation = random.nextInt(16);
        try {
            return operation + ": " + apply(operation).toString().replace(root.toString(), "");
        } catch (IOException e) {
            return operation + ": " + e.toString().replace(root.toString(), "");
        }
    }

    @SuppressWarnings("DistinctVarargsChecker") // Each call of file() or folder() picks a name at random.
    private Object apply(int operation) throws IOException {
        return switch (operation) {
            case 0 -> Files.write(file(), bytes());
            case 1 -> Files.write(file(), bytes(), StandardOpenOption.APPEND);
            case 2, 3, 4 -> held.write(ByteBuffer.wrap(bytes()), random.nextInt(span));
            case 5 -> held.truncate(random.nextInt(span)).size();
            case 6, 7 -> {
                ByteBuffer buffer = ByteBuffer.allocate(span / 2);
                yield held.read(buffer, random.nextInt(span)) + " " + Arrays.hashCode(buffer.array());
            }
            case 8 -> {
                FileChannel next = open(file());
                held.close();
                held = next;
                yield held.size();
            }
            case 9 -> Arrays.hashCode(Files.readAllBytes(file()));
            case 10 -> Files.move(file(), file(), StandardCopyOption.ATOMIC_MOVE);
            case 11 -> Files.deleteIfExists(file());
            case 12 -> Files.createDirectory(folder());
            case 13 -> Files.move(folder(), folder());
            case 14 -> Files.setAttribute(file(), "unix:mode", 0600 | random.nextInt(0100));
            default -> {
                held.force(true);
                yield held.size();
            }
        };
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private Path folder() {
        return root.resolve(FOLDERS.get(random.nextInt(FOLDERS.indexOf("d/"), FOLDERS.size())));
    }

    private Path file() {
        return root.resolve(FOLDERS.get(random.nextInt(FOLDERS.size())) + FILES.get(random.nextInt(FILES.size())));
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(random.nextBoolean() ? 5000 : span * 2 / 3)];
        random.nextBytes(bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        held.close();
    }
}
