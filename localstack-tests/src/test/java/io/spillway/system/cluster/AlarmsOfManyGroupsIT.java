package io.spillway.system.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import com.sun.net.httpserver.HttpServer;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Ransomware on five nodes, whose buckets have different leaders. */
class AlarmsOfManyGroupsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int NODES = 5;
    private static final int OBJECTS = 25;
    private static final List<String> BUCKETS = IntStream.range(0, 6).mapToObj(number -> "share-" + number).toList();

    private final List<String> messages = new CopyOnWriteArrayList<>();

    @TempDir
    Path folder;

    @AutoClose
    private Nodes nodes;

    @Test
    void aWaveInEachBucketReachesTheStatusAndTheChannelWithinAMinute() throws Exception {
        HttpServer chat = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/",
                call -> {
                    messages.add(new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                    call.sendResponseHeaders(200, -1);
                    call.close();
                });
        chat.start();
        try {
            CommandLine cli = startWithHistories();
            cli.done("alert add chat --allow-private", "http://127.0.0.1:" + chat.getAddress().getPort() + "/");
            overwriteAll();

            List<String> waves = BUCKETS.stream().map(bucket -> "changes in bucket " + bucket).toList();
            Poll.awaitThat("a message about each bucket", Duration.ofMinutes(1),
                    () -> waves.stream().allMatch(String.join("\n", messages)::contains));
            for (int node = 0; node < NODES; node++) {
                assertThat(CommandLine.of(nodes.data(node)).json("status").findValuesAsText("subject"))
                        .containsAll(waves);
            }
        } finally {
            chat.stop(0);
        }
    }

    private CommandLine startWithHistories() throws Exception {
        nodes = Nodes.start(folder, 0);
        for (int node = 0; node < NODES; node++) {
            nodes.addEmbedded();
        }
        CommandLine cli = CommandLine.of(nodes.data(1));
        Poll.awaitThat("a healthy group for each node, and the root", TIMEOUT, () -> cli.run("cluster groups").out()
                .lines().filter(line -> line.contains(" healthy")).count() == NODES + 1);
        for (String name : BUCKETS) {
            try (Bucket bucket = nodes.bucket(0, name)) {
                bucket.create();
            }
            cli.done("cluster move --wait --to " + (1 + BUCKETS.indexOf(name) % NODES), name);
        }
        overwriteAll();
        cli.done("policy apply --yes", Files.writeString(folder.resolve("safe.yaml"), """
                apiVersion: spillway/v1
                policy: safe
                applies: { containers: ["share-*"] }
                protect: { history: 7d }
                """));
        Poll.awaitThat("the histories", TIMEOUT,
                () -> cli.run("bucket protection --json").out().split("\"history\"\\s*:\\s*\\{", -1).length > BUCKETS
                        .size());
        Poll.awaitThat("a status without alarms", TIMEOUT, () -> cli.done("status").contains("no alarms"));
        return cli;
    }

    private void overwriteAll() throws IOException {
        for (String name : BUCKETS) {
            try (Bucket bucket = nodes.bucket(0, name)) {
                IntStream.range(0, OBJECTS).forEach(number -> bucket.put("k" + number, new byte[]{1}));
            }
        }
    }
}
