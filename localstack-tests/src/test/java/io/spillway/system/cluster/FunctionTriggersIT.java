package io.spillway.system.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

/** The tagger example across crashes, changes of leader and a failover. A run-time quota of zero builds each backlog. */
class FunctionTriggersIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    Path folder;

    @Test
    void aBacklogAndABatchSurviveACrash() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 1); S3Client s3 = nodes.atOneName()) {
            Path data = nodes.data(0);
            s3.createBucket(request -> request.bucket("photos"));
            put(s3, "old/", 20, 10);
            deploy(data);
            ask(data, "function", "quota", "--run-time", "0s");
            put(s3, "new/", 50, 10);
            CommandProcess unconfirmed = CommandProcess.within("function", "batch", "tagger", "photos/old/", "--data",
                    data);
            assertThat(unconfirmed.out()).contains("20 objects");
            assertThat(unconfirmed.err()).contains("--yes");
            ask(data, "function", "batch", "tagger", "photos/old/", "--yes");
            assertThat(isTagged(s3, "new/0") || isTagged(s3, "old/0")).isFalse();

            nodes.node(0).kill();
            nodes.restartEmbedded(0);
            ask(data, "function", "quota", "--run-time", "none");
            Poll.awaitThat("the batch", TIMEOUT,
                    () -> nodes.spillway(0, "job", "list", "--kind", "batch").contains("done"));
            awaitTags(s3, "new/", 50);
            awaitTags(s3, "old/", 20);
        }
    }

    @Test
    @Tag("faults")
    void aNewLeaderSpreadsTheBacklogOverTheRemainingNodes() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3); S3Client s3 = nodes.atOneName()) {
            s3.createBucket(request -> request.bucket("photos"));
            deploy(nodes.data(1));
            ask(nodes.data(1), "function", "quota", "--run-time", "0s");
            put(s3, "small/", 200, 10);
            int leader = nodes.leader(0);
            int other = (leader + 1) % 3;
            ask(nodes.data(other), "function", "quota", "--run-time", "none");
            nodes.node(leader).kill();

            Poll.awaitThat("a new leader", TIMEOUT, () -> !List.of(-1, leader).contains(nodes.leader(other)));
            awaitTags(s3, "small/", 200);
            assertThat(Poll.until(TIMEOUT, () -> {
                put(s3, "large/", 8, 300_000);
                return Optional.of(true).filter(_ -> nodesThatRan(nodes.data(other)) == 2);
            }, () -> true)).isPresent();
            awaitTags(s3, "large/", 8);
            assertThat(nodes.spillway(other, "function", "dead-letters", "tagger")).startsWith("0 dead letters");
        }
    }

    @Test
    @Tag("faults")
    void aSecondarySiteRunsNothingUntilItIsPromoted() throws Exception {
        Path data = folder.resolve("second");
        try (Nodes first = Nodes.start(folder, 1);
                S3Client s3 = first.atOneName();
                var second = ApplianceProcess.start(ApplianceProcess.Launch.on(data));
                Bucket there = new Bucket(second.s3(), ApplianceCredentials.of(first.data(0)), "photos")) {
            ask(first.data(0), "site", "add", "b", "--endpoint", second.s3(), "--invitation",
                    ask(data, "site", "invite").get("token").asText());
            ask(first.data(0), "site", "replicate", "--buckets", "*");
            s3.createBucket(request -> request.bucket("photos"));
            deploy(first.data(0));
            Poll.awaitThat("the function's replication", TIMEOUT, () -> !ask(data, "function", "list").isEmpty());
            put(s3, "before/", 5, 10);
            awaitTags(s3, "before/", 5);
            assertThat(ask(first.data(0), "site", "verify").get("equal").asBoolean()).isTrue();
            assertThat(ask(data, "function", "dead-letters", "tagger").get("backlog").asInt()).isZero();

            ask(data, "site", "promote", "--yes");
            there.put("after/0", new byte[1]);
            Poll.awaitThat("a run after the promotion", TIMEOUT, () -> nodesThatRan(data) == 1);
            assertThat(ask(data, "function", "logs", "tagger").findValuesAsText("object"))
                    .allMatch(object -> object.contains("after/0"));
        }
    }

    private static long nodesThatRan(Path data) {
        return ask(data, "function", "logs", "tagger").valueStream()
                .filter(run -> run.get("status").asText().equals("succeeded")).map(run -> run.get("node")).distinct()
                .count();
    }

    private static void deploy(Path data) {
        ask(data, "function", "deploy", "../core-cluster/functions/examples/wasm/tagger.wasm", "--name", "tagger",
                "--on",
                "created:photos");
    }

    private static JsonNode ask(Path data, Object... words) {
        CommandProcess answer = CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", data, "--json")).toArray());
        assertThat(answer.code()).as(answer.err()).isZero();
        return Assertions.assertDoesNotThrow(() -> new ObjectMapper().readTree(answer.out()));
    }

    private static void put(S3Client s3, String prefix, int count, int size) {
        IntStream.range(0, count).forEach(i -> s3.putObject(request -> request.bucket("photos").key(prefix + i),
                RequestBody.fromBytes(new byte[size])));
    }

    private static void awaitTags(S3Client s3, String prefix, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            String key = prefix + i;
            Poll.awaitThat("the tags of " + key, TIMEOUT, () -> isTagged(s3, key));
        }
    }

    private static boolean isTagged(S3Client s3, String key) {
        return !s3.getObjectTagging(request -> request.bucket("photos").key(key)).tagSet().isEmpty();
    }
}
