package io.spillway.transfer.folder;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.spillway.transfer.Excludes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class FolderWalkTest {
    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aWalkInSmallBatchesResumesBehindEveryName(int seed) throws IOException {
        List<String> made = new ArrayList<>();
        fill(root, "", new Random(seed), made, 3);

        List<String> all = walk("", List.of());

        assertThat(all).hasSizeGreaterThan(20).containsExactlyInAnyOrderElementsOf(made);
        for (int i = 0; i < all.size(); i++) {
            assertThat(walk(all.get(i), List.of())).as("behind " + all.get(i))
                    .isEqualTo(all.subList(i + 1, all.size()));
        }
    }

    @ParameterizedTest
    @CsvSource({"300000,1,1", "20000,2,20"})
    void aHugeFolderIsListedOnceIfItsPackedNamesFit(int nameBytes, int leastListings, int mostListings)
            throws IOException {
        // As strings, these names would take 2 MB.
        List<String> sorted = IntStream.range(0, 30_000).mapToObj("IMG_\uD83D\uDCF7%07d"::formatted).toList();
        List<String> listed = new ArrayList<>(sorted);
        Collections.shuffle(listed, new Random(1));
        var listings = new AtomicInteger();
        var file = new FileStatus(FileStatus.FILE, 0, 0, 0, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);
        var tree = (FileTree) Proxy.newProxyInstance(FileTree.class.getClassLoader(), new Class<?>[]{FileTree.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("list")) {
                        listings.incrementAndGet();
                        for (String name : listed) {
                            var _ = ((FileTree.NameVisitor) arguments[1]).visit(name);
                        }
                    }
                    return file;
                });

        assertThat(rest(new FolderWalk(tree, "", new Excludes(List.of()), nameBytes))).isEqualTo(sorted);
        assertThat(listings.get()).isBetween(leastListings, mostListings);
    }

    @Test
    void aCursorOutlivesItsFile() throws IOException {
        create("a/1", "c/1");

        assertThat(walk("b/gone", List.of())).containsExactly("c/", "c/1");
        assertThat(walk("a/0", List.of())).containsExactly("a/1", "c/", "c/1");
    }

    @Test
    void excludesMatchNamesAtAnyDepthAndPathsFromTheTop() throws IOException {
        create("a/.snapshot/x", "a/b.tmp", "a/b.tmpl", "a/old/x", "old/x", "c/a/old/x");

        assertThat(walk("", List.of(".snapshot/", "*.tmp", "a/ol?", "/old"))).containsExactly("a/", "a/b.tmpl", "c/",
                "c/a/", "c/a/old/", "c/a/old/x");
    }

    @Test
    void aFolderThatWasAwayWhileTheWalkLookedAheadIsNotSkipped() throws IOException {
        create("a", "b/1");
        FolderWalk walk = new FolderWalk(root, "", new Excludes(List.of()), Set.of(), FolderWalk.NAME_BYTES);
        Files.move(root.resolve("b"), root.resolve("away"));
        assertThat(walk.next().orElseThrow().name()).isEqualTo("a");

        Files.move(root.resolve("away"), root.resolve("b"));

        assertThat(rest(walk)).containsExactly("b/", "b/1");
    }

    private void create(String... names) throws IOException {
        for (String name : names) {
            Files.createDirectories(root.resolve(name).getParent());
            Files.createFile(root.resolve(name));
        }
    }

    /** The characters sort on both sides of the slash. */
    private static void fill(Path folder, String prefix, Random random, List<String> made, int depth)
            throws IOException {
        for (String name : List.of("a", "a-", "a.b", "a0", "ab", "b", "\u201BE9", "\u00e9")) {
            Path path = FileNames.resolve(folder, name);
            if (depth > 0 && random.nextInt(3) == 0) {
                made.add(prefix + name + "/");
                fill(Files.createDirectory(path), prefix + name + "/", random, made, depth - 1 - random.nextInt(2));
            } else if (depth == 3 || random.nextInt(4) > 0) {
                made.add(prefix + name);
                Files.createFile(path);
            }
        }
    }

    /** Two bytes hold one name at a time, and leave no room for reading folders ahead, so both ways are compared. */
    private List<String> walk(String after, List<String> excludes) throws IOException {
        List<String> names = rest(new FolderWalk(root, after, new Excludes(excludes), Set.of(), 2));
        assertThat(rest(new FolderWalk(root, after, new Excludes(excludes), Set.of(), FolderWalk.NAME_BYTES)))
                .isEqualTo(names);
        return names;
    }

    private static List<String> rest(FolderWalk walk) {
        List<String> names = new ArrayList<>();
        for (Optional<FolderWalk.Entry> entry = walk.next(); entry.isPresent(); entry = walk.next()) {
            names.add(entry.get().name());
        }
        return names;
    }
}
