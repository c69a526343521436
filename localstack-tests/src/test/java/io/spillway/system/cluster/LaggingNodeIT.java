package io.spillway.system.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A node returns after the others have purged the Raft log entries that it lacks. */
@Order(1)
@Tag("faults")
class LaggingNodeIT {
    /** Members keep their whole log for the first ten minutes of a node's absence. */
    private static final Duration TIMEOUT = Duration.ofMinutes(20);
    private static final int INLINE_BYTES = 16 << 10;
    /** These inline objects exceed the 64 MiB of log that the small profile keeps after those ten minutes. */
    private static final int OBJECTS = 4500;

    @TempDir
    Path folder;

    @Test
    void twoOfThreeNodesResumeAlthoughOneIsBehindTheLog() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3, "profile=small", "store.inline-max=16KiB")) {
            try (Bucket bucket = nodes.bucket(0, "lagging")) {
                bucket.create();
                nodes.node(2).kill();
                bucket.put("key-0", contents(0));
                IntStream.range(1, OBJECTS).parallel().forEach(i -> bucket.put("key-" + i, contents(i)));
            }
            Poll.awaitThat("both members to purge their logs", TIMEOUT,
                    () -> hasPurgedLog(nodes.data(0)) && hasPurgedLog(nodes.data(1)));
            // The survivor is a follower, so that no leader can serve the copy.
            int leader = nodes.leader(0);
            nodes.node(leader).kill();

            nodes.restart(2);

            assertThat(nodes.node(2).output()).contains("No leader answers, so this node copies the metadata");
            try (Bucket bucket = nodes.bucket(2, "lagging")) {
                for (int i = 0; i < OBJECTS; i++) {
                    assertThat(bucket.read("key-" + i)).as("key-%d", i).hasValue(contents(i));
                }
                bucket.put("without-the-third", contents(OBJECTS));
            }
            nodes.restart(leader);
            try (Bucket bucket = nodes.bucket(leader, "lagging")) {
                assertThat(bucket.read("without-the-third")).hasValue(contents(OBJECTS));
            }
            nodes.awaitEqualFiles();
        }
    }

    private static byte[] contents(int seed) {
        byte[] bytes = new byte[INLINE_BYTES];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private static boolean hasPurgedLog(Path data) {
        try (Stream<Path> files = LiveFolder.walk(data.resolve("directory/raft"))) {
            return files.mapToLong(file -> file.toFile().length()).sum() < (long) OBJECTS * INLINE_BYTES / 2;
        } catch (IOException | UncheckedIOException _) {
            // A segment was deleted during the walk, so the next poll decides.
            return false;
        }
    }
}
