package io.spillway.system.thrasher;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.cluster.api.file.FileTrees;

import static org.assertj.core.api.Assertions.assertThat;

/** A file share, what its users do to it, and the latest bytes that they gave each file. No two files are equal. */
final class ModelShare implements AutoCloseable {
    static final List<String> FOLDERS = List.of("busy", "quiet", "renamed", "swapped", "wanted");
    static final int FILES_PER_FOLDER = 40;
    private static final FileTime OLD = FileTime.from(Instant.parse("2015-01-01T00:00:00Z"));

    final Path root;
    /** Holds exact copies of the folder that becomes a link to it, so that they would pass every check. */
    private final Path outside;
    private final Map<Path, Map<String, Object>> outsideBefore;
    private final Map<String, byte[]> latest = new TreeMap<>();
    private final Map<String, FileChannel> writers = new TreeMap<>();
    private final Random random;

    ModelShare(Path folder, Random random) throws IOException {
        this.random = random;
        root = folder.resolve("share");
        outside = Files.createDirectories(folder.resolve("outside"));
        for (String name : FOLDERS) {
            Files.createDirectories(root.resolve(name));
            for (int i = 0; i < FILES_PER_FOLDER; i++) {
                byte[] bytes = newBytes(name + "/" + i, i == 7 ? 1_200_000 : 16 + random.nextInt(20_000));
                writeOld(root.resolve(name + "/" + i), bytes);
                if (name.equals("swapped")) {
                    writeOld(outside.resolve(Integer.toString(i)), bytes);
                }
            }
        }
        outsideBefore = describeOutside();
    }

    private byte[] newBytes(String name, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        latest.put(name, bytes);
        return bytes;
    }

    private static void writeOld(Path file, byte[] bytes) throws IOException {
        Files.setAttribute(Files.setLastModifiedTime(Files.write(file, bytes), OLD), "lastAccessTime", OLD);
    }

    /** Rewrites files that keep their old times, one of them with its size too. */
    void rewriteOldFiles() throws IOException {
        writeOld(root.resolve("quiet/1"), newBytes("quiet/1", latest.get("quiet/1").length));
        writeOld(root.resolve("quiet/2"), newBytes("quiet/2", 25_000));
        // Only the change time of this one moves.
        Files.setLastModifiedTime(root.resolve("quiet/3"), OLD);
    }

    /** Opens a file for writing, unless it has left its folder. */
    void openWriter() throws IOException {
        String name = "busy/" + (FILES_PER_FOLDER - 1 - writers.size());
        try {
            writers.put(name, FileChannel.open(root.resolve(name), StandardOpenOption.WRITE));
        } catch (NoSuchFileException _) {
            // The user was too late, and so has nothing to lose.
        }
    }

    void writeThroughOpenFiles() throws IOException {
        for (var writer : writers.entrySet()) {
            writer.getValue().write(ByteBuffer.wrap(newBytes(writer.getKey(), 30_000)), 0);
        }
    }

    /** Saves newer work as an editor does, whether or not the old file is still there. */
    void saveByRename() throws IOException {
        Path draft = Files.write(root.resolve("draft"), newBytes("busy/0", 100));
        Files.move(draft, root.resolve("busy/0"), StandardCopyOption.ATOMIC_MOVE);
    }

    void renameFolder() throws IOException {
        Files.move(root.resolve("renamed"), root.resolve("new-name"));
    }

    void swapInLink() throws IOException {
        Files.move(root.resolve("swapped"), root.resolve("aside"));
        Files.createSymbolicLink(root.resolve("swapped"), outside);
    }

    void removeLink() throws IOException {
        Files.delete(root.resolve("swapped"));
    }

    /** Counts the files that are under their first names in the share, or in a folder of its quarantine. */
    long countIn(Path folder) {
        return latest.keySet().stream().filter(name -> Files.exists(folder.resolve(name))).count();
    }

    /** Checks that each file's latest bytes are on the share, in its quarantine, or in this export of the bucket. */
    void assertNothingIsLost(Path export) throws IOException {
        Set<ByteBuffer> found = new HashSet<>();
        for (Path tree : List.of(root, export)) {
            for (Path file : FileTrees.walk(tree)) {
                if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                    found.add(ByteBuffer.wrap(Files.readAllBytes(file)));
                }
            }
        }
        assertThat(latest.keySet()).filteredOn(name -> !found.contains(ByteBuffer.wrap(latest.get(name))))
                .as("lost files").isEmpty();
        assertOutsideIsUnchanged();
    }

    /** A file that had not left yet has moved with its folder. */
    void assertAllAreInPlace() throws IOException {
        latest.forEach((name, bytes) -> assertThat(Files.exists(root.resolve(name))
                ? root.resolve(name)
                : root.resolve(name.replace("renamed/", "new-name/").replace("swapped/", "aside/")))
                .hasBinaryContent(bytes));
        assertOutsideIsUnchanged();
    }

    private void assertOutsideIsUnchanged() throws IOException {
        assertThat(describeOutside()).as("the files outside the share").isEqualTo(outsideBefore);
    }

    private Map<Path, Map<String, Object>> describeOutside() throws IOException {
        Map<Path, Map<String, Object>> all = new TreeMap<>();
        for (Path file : FileTrees.walk(outside)) {
            all.put(file, Files.readAttributes(file, "unix:ino,size,ctime"));
        }
        return all;
    }

    @Override
    public void close() throws IOException {
        for (FileChannel writer : writers.values()) {
            writer.close();
        }
    }
}
