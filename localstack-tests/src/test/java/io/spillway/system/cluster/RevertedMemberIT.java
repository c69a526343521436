package io.spillway.system.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.Snapshots;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The machine of one member, and then those of all members, are reverted to snapshots. */
class RevertedMemberIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int OBJECTS = 12;

    @TempDir
    Path folder;

    @Test
    void aMemberRebuildsItsChunksAndAWholeClusterIsFenced() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 0)) {
            for (int i = 0; i < 3; i++) {
                nodes.addEmbedded();
            }
            var spillway = CommandLine.of(nodes.data(0));
            spillway.done("target add cold --recovery-key " + SuppliedKey.FILE + " --type directory --path",
                    folder.resolve("cold"));
            spillway.done("backup create --to cold");
            Path count = nodes.data(2).resolve("directory.generation");
            Poll.awaitThat("a generation", TIMEOUT, () -> Files.exists(count));
            for (int i = 0; i < 3; i++) {
                nodes.running(i).close();
                Snapshots.copy(nodes.data(i), folder.resolve("snapshot-" + i));
            }
            long snapshot = count.toFile().lastModified();
            startAll(nodes);
            try (Bucket bucket = nodes.bucket(0, "docs")) {
                bucket.create();
                for (int i = 0; i < OBJECTS || nodes.chunks(2).isEmpty(); i++) {
                    bucket.put("key-" + i, new byte[20_000]);
                }
                long copies = 2L * bucket.keys().size();
                Poll.awaitThat("a later generation", TIMEOUT,
                        () -> count.toFile().lastModified() != snapshot && chunks(nodes) >= copies);
                spillway.done("backup create --to cold");

                nodes.running(2).close();
                Snapshots.revert(nodes.data(2), Snapshots.copy(folder.resolve("snapshot-2"), folder.resolve("again")));
                assertThat(chunks(nodes)).isLessThan(copies);
                nodes.restartEmbedded(2);
                Poll.awaitThat("the check of the reverted node", TIMEOUT, () -> chunks(nodes) >= copies
                        && !spillway.run("status --json").out().contains("reverted node"));
            }
            nodes.transferLeadershipByLocks(2);
            Poll.awaitThat("a backup by the reverted member", TIMEOUT,
                    () -> spillway.run("backup create --to cold").code() == 0);

            for (int i = 0; i < 3; i++) {
                nodes.running(i).close();
                Snapshots.revert(nodes.data(i), folder.resolve("snapshot-" + i));
            }
            startAll(nodes);
            Poll.awaitThat("the alarm", TIMEOUT, () -> {
                assertThat(spillway.run("backup create --to cold").code()).isNotZero();
                return spillway.run("status --json").out().contains("timeline of target cold");
            });
        }
    }

    private static long chunks(Nodes nodes) {
        return IntStream.range(0, 3).mapToLong(node -> nodes.chunks(node).size()).sum();
    }

    /** Starts the nodes together, since each waits for a quorum. */
    private static void startAll(Nodes nodes) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Integer> start : IntStream.range(0, 3).mapToObj(node -> threads.submit(() -> {
                nodes.restartEmbedded(node);
                return node;
            })).toList()) {
                start.get();
            }
        }
    }
}
