package io.spillway.system.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.AdminApi;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What operators do to nodes while clients write: restarts for a new release, and a disk that is empty afterwards. */
@Tag("faults")
class NodesComeAndGoIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path folder;

    private static long chunkFiles(Nodes nodes, int node) {
        return nodes.chunks(node).size();
    }

    private static byte[] putForty(Nodes nodes, String name) throws Exception {
        byte[] bytes = new byte[100_000];
        new Random(1).nextBytes(bytes);
        try (Bucket bucket = nodes.bucket(2, name)) {
            bucket.create();
            for (int i = 0; i < 40; i++) {
                bucket.put("key-" + i, bytes);
            }
        }
        return bytes;
    }

    private static void readForty(Nodes nodes, String name, byte[] bytes) throws Exception {
        try (Bucket bucket = nodes.bucket(1, name)) {
            for (int i = 0; i < 40; i++) {
                assertThat(bucket.read("key-" + i)).hasValue(bytes);
            }
        }
    }

    private static String volume(Nodes nodes, int node) throws IOException {
        Matcher line = Pattern.compile("\"volume\":\"([^\"]+)\",\"node\":\"" + nodes.id(node))
                .matcher(nodes.spillway(0, "volume", "list", "--json").replaceAll("\\s", ""));
        assertThat(line.find()).isTrue();
        return line.group(1);
    }

    @Test
    void oneNodeGrowsToThreeWhileClientsWriteAndThenMayBeLost() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 1); Clients clients = Clients.start(nodes, 0, "growing")) {
            clients.awaitMore();
            nodes.add();
            clients.awaitMore();
            Poll.awaitThat("a count of what one node alone has", PATIENCE, () -> nodes
                    .spillway(1, "cluster", "status").replaceAll("\\s+", " ").matches(".*one node only: [1-9].*"));
            nodes.add();
            clients.awaitMore();
            clients.stopWithoutErrors();
            Poll.awaitThat("each object to be on two nodes", PATIENCE,
                    () -> nodes.spillway(2, "cluster", "status").contains("on one node only: nothing"));
            nodes.awaitEqualFiles();

            nodes.node(0).kill();
            clients.audit(2);
        }
    }

    @Test
    void aVolumeIsDrainedAndAnotherIsLost() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3)) {
            byte[] bytes = putForty(nodes, "twice");
            putForty(nodes, "more");
            nodes.spillway(0, "job", "limit", "repair", "20MiB");
            nodes.spillway(1, "volume", "drain", volume(nodes, 2));
            Poll.awaitThat("the volume to be empty", PATIENCE, () -> chunkFiles(nodes, 2) == 0);
            assertThat(nodes.spillway(1, "volume", "list").replaceAll("\\s+", " ")).contains(volume(nodes, 2) + " 0 ",
                    "draining");
            assertThat(nodes.spillway(2, "job", "show", "repair").replaceAll("\\s+", " ")).contains("limit 20 MiB/s");
            // Each node has a copy of some that had to move, and draws one in six of all at least.
            Poll.awaitThat("all three nodes to have made copies", PATIENCE,
                    () -> new AdminApi(nodes.data(1)).get("/v1/jobs").findValues("made").stream()
                            .filter(made -> made.asLong() > 0).count() == 3);

            nodes.spillway(1, "volume", "unlock", volume(nodes, 2));
            nodes.spillway(1, "volume", "abandon", volume(nodes, 0), "--yes");
            Poll.awaitThat("the copies to be made anew", PATIENCE, () -> chunkFiles(nodes, 2) == 80);
            nodes.node(0).kill();
            readForty(nodes, "twice", bytes);
        }
    }

    @Test
    void afterTenMinutesWithoutANodeItsCopiesAreMadeAnew() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3)) {
            byte[] bytes = putForty(nodes, "twice");
            assertThat(chunkFiles(nodes, 2)).isPositive();
            nodes.node(2).kill();
            long killed = System.nanoTime();

            Poll.awaitThat("the new copies", Duration.ofMinutes(15),
                    () -> chunkFiles(nodes, 0) + chunkFiles(nodes, 1) >= 80);

            assertThat(Duration.ofNanos(System.nanoTime() - killed)).isGreaterThan(Duration.ofMinutes(9));
            readForty(nodes, "twice", bytes);
        }
    }

    /** As docs/operations/cluster.md tells it. */
    @Test
    void oneAfterTheOtherIsLockedStoppedAndStartedAgain() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3)) {
            for (int node = 0; node < 3; node++) {
                int other = (node + 1) % 3;
                int locked = node;
                String id = nodes.id(node);
                try (Clients clients = Clients.start(nodes, other, "upgrade-" + node)) {
                    clients.awaitMore();
                    nodes.spillway(other, "node", "lock", id);
                    Poll.awaitThat("another node to lead", PATIENCE,
                            () -> !List.of(locked, -1).contains(nodes.leader(other)));
                    assertThat(nodes.node(node).stop()).isZero();
                    clients.awaitMore();
                    nodes.restart(node);
                    nodes.spillway(other, "node", "unlock", id);
                    clients.awaitMore();
                    clients.stopWithoutErrors();
                    clients.audit(node);
                }
            }
            nodes.awaitEqualFiles();
        }
    }

    /** Nobody waits for the ten minutes after which a node counts as away, nor for the look of each hour. */
    @Test
    void aWriteThatFellShortGetsItsThirdCopyWhenTheNodeIsBack() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3, "storage-policies.triple=copies(3)",
                "storage-policy.default=triple")) {
            try (Bucket bucket = nodes.bucket(0, "short")) {
                bucket.create();
                Poll.awaitThat("a first look at the copies", PATIENCE,
                        () -> nodes.spillway(0, "cluster", "status").contains("on one node only: nothing"));
                nodes.node(2).kill();
                for (int i = 0; i < 10; i++) {
                    bucket.put("key-" + i, new byte[100_000]);
                }
            }
            Poll.awaitThat("the missing copies to be counted", PATIENCE,
                    () -> nodes.spillway(0, "cluster", "status").replaceAll("\\s+", " ")
                            .contains("free space allow: 10"));
            nodes.restart(2);
            Poll.awaitThat("the third copies", PATIENCE, () -> chunkFiles(nodes, 2) == 10);
        }
    }

    @Test
    void aNodeIsDecommissionedOnlyWhenWhatItAloneHadIsElsewhere() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3, "storage-policy.default=single")) {
            byte[] bytes = putForty(nodes, "single");
            assertThat(chunkFiles(nodes, 2)).isPositive();
            String leaving = nodes.id(2);

            nodes.spillway(0, "job", "pause", "repair");
            // A job caches its order for less than this, however fast it runs.
            Thread.sleep(Duration.ofSeconds(2));
            nodes.spillway(0, "node", "decommission", leaving);
            Thread.sleep(Duration.ofSeconds(15));
            assertThat(nodes.spillway(0, "cluster", "status")).as("while repair is paused").contains(leaving);
            nodes.spillway(1, "job", "resume", "repair");
            Poll.awaitThat("the node to leave", PATIENCE,
                    () -> !nodes.spillway(0, "cluster", "status").contains(leaving));
            nodes.node(2).kill();

            readForty(nodes, "single", bytes);
        }
    }

    @Test
    void aLostNodeIsRemovedAndItsCopiesAreMadeOnTheOtherTwo() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3); Clients clients = Clients.start(nodes, 0, "removed")) {
            clients.awaitMore();
            String lost = nodes.id(2);
            nodes.node(2).kill();
            clients.awaitMore();
            // With two nodes, new objects have one copy.
            clients.stopWithoutErrors();

            nodes.spillway(1, "node", "remove", lost, "--yes");

            Poll.awaitThat("each object to be on two nodes again", PATIENCE,
                    () -> nodes.spillway(0, "cluster", "status").contains("on one node only: nothing"));
            assertThat(nodes.spillway(0, "cluster", "status")).doesNotContain(lost);
            clients.audit(1);
        }
    }

    @Test
    void aNodeThatHasLostItsDirectoryKeepsItsVolumeAndWhatGoesWithANodeIsNamed() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3, "storage-policy.default=single")) {
            byte[] bytes = putForty(nodes, "single");
            long there = chunkFiles(nodes, 2);
            assertThat(there).isPositive();
            String id = nodes.id(2);
            nodes.node(2).kill();
            Path volume;
            try (Stream<Path> files = Files.walk(Files.move(nodes.data(2), folder.resolve("damaged")))) {
                volume = files.filter(file -> file.endsWith("spillway-volume")).findFirst().orElseThrow().getParent();
            }

            Launch launch = nodes.launch(2).with("volumes=" + volume);
            try (ApplianceProcess again = ApplianceProcess.start(launch.joining(nodes.invitation("replace", id)))) {
                assertThat(again.stop()).isZero();
            }
            try (ApplianceProcess again = ApplianceProcess.start(launch); Bucket bucket = nodes.bucket(1, "single")) {
                Poll.awaitThat("all three to be there", PATIENCE,
                        () -> nodes.spillway(1, "cluster", "status").contains("Service continues if 1 more"));
                for (int i = 0; i < 40; i++) {
                    assertThat(bucket.read("key-" + i)).hasValue(bytes);
                }
                assertThat(nodes.id(2)).isEqualTo(id);
                again.kill();
            }

            nodes.spillway(0, "node", "remove", id, "--yes");
            Poll.awaitThat("an alarm", PATIENCE, () -> CommandProcess.within("status", "--data", nodes.data(0)).out()
                    .contains("objects without a copy"));
            assertThat(CommandProcess.within("object", "lost", "--data", nodes.data(1)).out().lines())
                    .filteredOn(line -> line.startsWith("single/key-")).hasSize((int) there);
        }
    }

    @Test
    void aNodeWithAnEmptiedDiskIsKilledWhileItIsRefilled() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3);
                Clients clients = Clients.start(nodes, 0, "refilled");
                NewKeys once = new NewKeys(nodes, 0, "once")) {
            // So that the copy takes a while.
            try (Bucket bucket = nodes.bucket(0, "refilled")) {
                for (int i = 0; i < 100; i++) {
                    bucket.createAnother("more-" + i);
                }
            }
            String emptied = nodes.id(2);
            nodes.node(2).kill();
            Files.move(nodes.data(2), folder.resolve("broken-disk"));
            clients.awaitMore();
            String token = nodes.invitation("replace", emptied);
            try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
                Future<ApplianceProcess> start = thread
                        .submit(() -> ApplianceProcess.start(nodes.launch(2).joining(token)));
                Poll.awaitThat("the copy to begin", PATIENCE,
                        () -> Files.exists(nodes.data(2).resolve("directory-copy")));
                ProcessHandle.current().children().filter(child -> child.info().arguments().stream()
                        .flatMap(Stream::of).anyMatch(token::equals)).forEach(ProcessHandle::destroyForcibly);
                assertThatThrownBy(start::get).isInstanceOf(ExecutionException.class);
            }
            assertThat(nodes.data(2).resolve("directory")).as("the copy was not whole").doesNotExist();
            clients.awaitMore();

            nodes.restart(2);
            clients.awaitMore();
            clients.stopWithoutErrors();
            once.audit();
            clients.audit(2);
            nodes.awaitEqualFiles();
            assertThat(nodes.spillway(0, "cluster", "status")).doesNotContain(emptied);
            Poll.awaitThat("each object to be on two nodes again", PATIENCE,
                    () -> nodes.spillway(0, "cluster", "status").contains("on one node only: nothing"));
        }
    }
}
