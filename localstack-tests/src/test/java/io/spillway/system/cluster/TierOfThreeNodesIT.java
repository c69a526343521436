package io.spillway.system.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** What the tier has begun goes on when another node leads, and takes nothing for lost that this one only cannot reach. */
class TierOfThreeNodesIT {
    private static final String BUCKET = "raw-films";
    private static final int OBJECTS = 5;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir
    Path folder;

    private static CommandProcess at(Path data, Object... words) {
        List<Object> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--data", data));
        return CommandProcess.within(all.toArray());
    }

    private static String done(Path data, Object... words) {
        CommandProcess command = at(data, words);
        assertThat(command.code()).as(command.toString()).isZero();
        return command.out();
    }

    private static byte[] bytes(int object) {
        byte[] bytes = new byte[100_000];
        new Random(object).nextBytes(bytes);
        return bytes;
    }

    private void tier(Path data, Path target) throws Exception {
        done(data, "target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory", "--path",
                target);
        done(data, "policy", "apply", Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules: [{ name: cold, when: object.age > days(30), then: { tier: cold } }]
                """), "--yes");
        done(data, "policy", "run", "archive", "--at", Instant.now().plus(Duration.ofDays(31)), "--wait");
    }

    private static void readAll(Bucket bucket) throws Exception {
        for (int i = 0; i < OBJECTS; i++) {
            assertThat(bucket.read("film-" + i)).as("film-" + i).hasValue(bytes(i));
        }
    }

    /** The folder is the same mount on all nodes, but the one that leads next has not mounted it. */
    @Test
    @Tag("faults")
    void aRecallOutlivesTheNodeThatLeadsAndWaitsForAFolderThatIsNotMountedAtTheNextOne() throws Exception {
        Path target = folder.resolve("target");
        Path away = folder.resolve("away");
        try (Nodes nodes = Nodes.start(folder, 3, "tier.release-grace=1s", "tier.interval=200ms")) {
            int first = nodes.leader(0);
            int other = (first + 1) % 3;
            Path data = nodes.data(other);
            try (Bucket bucket = nodes.bucket(other, BUCKET)) {
                bucket.create();
                for (int i = 0; i < OBJECTS; i++) {
                    bucket.put("film-" + i, bytes(i));
                }
                tier(data, target);
                Files.move(target, away);
                Files.createDirectory(target);
                done(data, "object", "recall", BUCKET, "--prefix=", "--yes");
                assertThat(done(data, "job", "list", "--kind", "recall", "--json")).contains("\"state\":\"running\"");

                nodes.node(first).kill();

                Poll.awaitThat("another node leads", PATIENCE, () -> !List.of(-1, first).contains(nodes.leader(other)));
                assertThat(done(data, "job", "list", "--kind", "recall", "--json")).contains("\"state\":\"running\"");
                String place = nodes.address(nodes.leader(other));
                Poll.awaitThat("an alarm that names the target and the node", PATIENCE,
                        () -> at(data, "status").out().replaceAll("\\s+", " ")
                                .contains("target cold: paused at node " + place + ": the target folder " + target
                                        + " is not mounted"));
                assertThat(target).as("nothing is written into an empty mount point").isEmptyDirectory();
                assertThat(done(data, "object", "lost")).contains("no object is lost");

                Files.delete(target);
                Files.move(away, target);

                Poll.awaitThat("the recall is done", PATIENCE,
                        () -> at(data, "job", "list", "--kind", "recall").out().contains("done"));
                readAll(bucket);
            }
        }
    }

    /** Each node runs in a folder of its own, where a link stands for the mount. */
    @Test
    @Tag("faults")
    void theLeadGoesToTheNodeThatHasMountedTheFolder() throws Exception {
        Path share = Files.createDirectory(folder.resolve("share"));
        for (int node = 0; node < 3; node++) {
            Files.createSymbolicLink(Files.createDirectory(folder.resolve("machine-" + node)).resolve("mnt"), share);
        }
        try (Nodes nodes = Nodes.start(folder, 3,
                node -> new String[]{"env", "-C", folder.resolve("machine-" + node).toString()},
                "tier.release-grace=1s", "tier.interval=200ms")) {
            try (Bucket bucket = nodes.bucket(0, BUCKET)) {
                bucket.create();
                for (int i = 0; i < OBJECTS; i++) {
                    bucket.put("film-" + i, bytes(i));
                }
            }
            tier(nodes.data(0), Path.of("/proc/self/cwd/mnt/target"));
            // The roles are chosen only now, because a busy cluster may hold an election while it tiers.
            int first = Poll.until(PATIENCE, () -> Optional.of(nodes.leader(0)).filter(node -> node >= 0), () -> true)
                    .orElseThrow();
            int mounted = (first + 2) % 3;
            Files.delete(folder.resolve("machine-" + first).resolve("mnt"));
            Files.delete(folder.resolve("machine-" + (first + 1) % 3).resolve("mnt"));

            Poll.awaitThat("the node with the folder to lead", PATIENCE, () -> nodes.leader(mounted) == mounted);

            done(nodes.data(first), "object", "recall", BUCKET, "--prefix=", "--yes", "--wait");
            try (Bucket bucket = nodes.bucket(mounted, BUCKET)) {
                readAll(bucket);
            }
            assertThat(nodes.node(first).output()).contains("it gives up leadership. Mount it here too");
        }
    }

    private static void readAt(Nodes nodes, int... asked) throws Exception {
        for (int node : asked) {
            try (Bucket bucket = nodes.bucket(node, BUCKET)) {
                assertThat(bucket.read("film")).as("node " + node).hasValue(bytes(1));
            }
        }
    }

    private static byte[] masterKey(Nodes nodes, int node) throws IOException {
        return Files.readAllBytes(nodes.data(node).resolve("master.key"));
    }

    /** Whoever starts has to open the access keys that the directory has. */
    @Test
    @Tag("faults")
    void noNodeIsLockedOutByAnotherMasterKey() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3)) {
            int first = nodes.leader(0);
            int second = (first + 1) % 3;
            int third = (first + 2) % 3;
            Path data = nodes.data(second);
            try (Bucket bucket = nodes.bucket(second, BUCKET)) {
                bucket.create();
                bucket.put("film", bytes(1));
            }
            byte[] former = masterKey(nodes, first);
            CompletableFuture<CommandProcess> cutShort = CompletableFuture
                    .supplyAsync(() -> at(data, "key", "master", "rotate"), Thread::startVirtualThread);
            Poll.awaitThat("another key that seals", PATIENCE, () -> {
                try {
                    return !Arrays.equals(Arrays.copyOf(masterKey(nodes, third), former.length), former);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });

            nodes.node(first).kill();

            assertThat(cutShort.get().code()).isNotZero();
            readAt(nodes, second, third);
            assertThat(at(data, "key", "master", "rotate").err()).contains("all nodes have to take part");
            nodes.restart(first);
            nodes.restart(third);
            readAt(nodes, first, second, third);
            done(data, "key", "master", "rotate");
            for (int node = 0; node < 3; node++) {
                assertThat(masterKey(nodes, node)).hasSize(former.length).isNotEqualTo(former)
                        .isEqualTo(masterKey(nodes, 0));
            }
            nodes.restartAll();
            readAt(nodes, 0, 1, 2);
        }
    }
}
