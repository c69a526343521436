package io.spillway.system.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Event;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.QueueConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

/** Background work on five nodes, of which the last holds no metadata. Each step builds on the one before. */
@Tag("faults")
class WorkOfManyGroupsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int STORAGE = 4;
    private static final int GROUPS = 4;
    private static final int OBJECTS = 4;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path folder;

    private final Set<String> events = ConcurrentHashMap.newKeySet();
    private final List<String> written = new ArrayList<>();
    private Nodes nodes;
    private volatile int webhookStatus = 200;

    @Test
    void eachLeaderWorksForItsBuckets() throws Exception {
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/",
                call -> {
                    JsonNode s3 = JSON.readTree(call.getRequestBody()).findPath("s3");
                    events.add(s3.at("/bucket/name").asText() + "/" + s3.at("/object/key").asText());
                    call.sendResponseHeaders(webhookStatus, -1);
                    call.close();
                });
        webhook.start();
        try (Nodes started = Nodes.start(folder, GROUPS, "tier.release-grace=1s", "tier.interval=1s")) {
            nodes = started;
            nodes.add(PackagedAppliance.lib(), "cluster.role=storage");
            prepare("http://127.0.0.1:" + webhook.getAddress().getPort());
            workIsSpread();
            theStatusShowsAnotherLeadersAlarm();
            anAuditKnowsThePacksOfAllGroups();
            aBudgetCountsTheMovesOfAllLeaders();
            aQuotaCountsTheBucketsOfAllGroups();
            aMovedBucketIsRecalled();
            aMovedBucketKeepsItsHistoryAndItsRounds();
            aRunOutlivesALeader();
            aGroupWithoutAQuorumStopsOnlyItsBuckets();
            aSecondSiteTakesOver();
        } finally {
            webhook.stop(0);
        }
        oneNodeRestoresAll();
    }

    private void prepare(String webhook) throws Exception {
        awaitGroups();
        ask("webhook", "add", "hook", webhook, "--allow-private");
        try (S3Client s3 = nodes.atOneName()) {
            for (int group = 1; group <= GROUPS; group++) {
                String bucket = "raw-" + group;
                s3.createBucket(request -> request.bucket(bucket));
                ask("cluster", "move", bucket, "--to", group, "--wait");
                s3.putBucketNotificationConfiguration(request -> request.bucket(bucket).notificationConfiguration(
                        rules -> rules
                                .queueConfigurations(QueueConfiguration.builder().queueArn("arn:spillway:sqs:::hook")
                                        .events(Event.S3_OBJECT_CREATED).build())));
            }
        }
        ask("function", "deploy", "../core-cluster/functions/examples/wasm/tagger.wasm", "--name", "tagger", "--on",
                "created:raw-1",
                "--on", "created:raw-2");
        Files.writeString(folder.resolve("recovery-key"), ask("target", "add", "cold", "--type", "directory", "--path",
                folder.resolve("cold"), "--off-site").get("recoveryKey").asText());
        ask("key", "recovery", "check", "--recovery-key", folder.resolve("recovery-key"));
        ask("target", "limit", "cold", "--bandwidth", "2MiB/s");
        ask("policy", "apply", Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules: [{ name: cold, when: object.age > days(30), then: { tier: cold } }]
                """), "--yes");
    }

    private void workIsSpread() throws Exception {
        write("first");
        awaitEvents();
        assertThat(runPolicy().at("/rules/0/planned").asInt()).isEqualTo(written.size());
        assertThat(ask("status").findValue("movedToday").asInt()).isEqualTo(written.size());
        assertThat(ask("job", "activity").valueStream().filter(one -> one.get("kind").asText().equals("policy")))
                .singleElement().returns(written.size(), one -> one.get("objects").asInt());
        assertThat(ask("webhook", "list").findValue("delivered").asInt()).isGreaterThanOrEqualTo(written.size());
        assertThat(nodesWith("spillway_tier_moved_objects_total")).hasSizeGreaterThan(1).doesNotContain(STORAGE);
        assertThat(nodesWith("spillway_webhook_events_total")).hasSizeGreaterThan(1).doesNotContain(STORAGE);
        assertThat(nodes.node(nodes.leader(STORAGE)).output()).doesNotContain("has not scanned it");
    }

    private void theStatusShowsAnotherLeadersAlarm() throws Exception {
        String root = nodes.address(nodes.leader(STORAGE));
        int group = ask("cluster", "groups").get("groups").valueStream()
                .filter(each -> each.get("members").valueStream().noneMatch(
                        member -> member.get("address").asText().equals(root)
                                && member.get("state").asText().equals("leader")))
                .toList().getLast().get("group").asInt();
        webhookStatus = 500;
        try (Bucket bucket = nodes.bucket(STORAGE, "raw-" + group)) {
            bucket.put("refused", new byte[1]);
            bucket.delete("refused");
        }
        Poll.awaitThat("the alarm", TIMEOUT, () -> ask("status").findValuesAsText("subject").contains("webhook hook"));
        webhookStatus = 200;
        Poll.awaitThat("its end", TIMEOUT, () -> !ask("status").findValuesAsText("subject").contains("webhook hook"));
    }

    private void anAuditKnowsThePacksOfAllGroups() {
        JsonNode audit = ask("target", "audit", "cold");
        assertThat(audit.get("bytes").asLong()).as(audit.toString()).isGreaterThan(200_000L * written.size());
        assertThat(audit.path("troubles")).isEmpty();
        assertThat(audit.at("/unowned/example").isTextual()).as(audit.toString()).isFalse();
    }

    /** No leader has used the budget up alone. */
    private void aBudgetCountsTheMovesOfAllLeaders() throws Exception {
        int moved = written.size();
        ask("target", "limit", "cold", "--budget", "3MB/month");
        write("over-budget");
        Poll.awaitThat("the leaders to share their usage", TIMEOUT,
                () -> ask("target", "list").findPath("restsUntil").isTextual());
        catchUpWithTheRoot();
        // A node caches the others' usage for one second, however fast it runs.
        Thread.sleep(Duration.ofSeconds(1));
        ask("policy", "run", "archive", "--at", later());
        Poll.awaitThat("the budget to hold every leader", TIMEOUT, () -> IntStream.rangeClosed(1, GROUPS)
                .allMatch(group -> ask("object", "explain", "raw-" + group + "/over-budget0").toString()
                        .contains("budget of")));
        assertThat(ask("status").findValue("movedToday").asInt()).isEqualTo(moved);
        ask("target", "limit", "cold", "--budget", "none");
        runPolicy();
    }

    private void aQuotaCountsTheBucketsOfAllGroups() throws Exception {
        ask("account", "quota", "default", "--objects", written.size());
        try (Bucket bucket = nodes.bucket(STORAGE, "raw-3")) {
            Supplier<Throwable> put = () -> catchThrowable(() -> bucket.put("first0", bytes("raw-3/first0")));
            Poll.awaitThat("the quota", TIMEOUT,
                    () -> String.valueOf(put.get()).contains("may have " + written.size()));
            ask("account", "quota", "default", "--objects", "none");
            Poll.awaitThat("its end", TIMEOUT, () -> put.get() == null);
        }
    }

    private void aMovedBucketIsRecalled() throws Exception {
        ask("cluster", "move", "raw-1", "--to", 2, "--wait");
        ask("object", "recall", "raw-1", "--prefix=", "--yes", "--wait");
        assertThat(ask("status").get("recalledToday").asInt()).isEqualTo(2 * OBJECTS);
        ask("cluster", "move", "raw-1", "--to", 1, "--wait");
    }

    private void aMovedBucketKeepsItsHistoryAndItsRounds() throws Exception {
        try (Bucket bucket = nodes.bucket(STORAGE, "safe")) {
            bucket.create();
            bucket.put("k", bytes("good"));
            ask("cluster", "move", "safe", "--to", 3, "--wait");
            ask("policy", "apply", Files.writeString(folder.resolve("safe.yaml"), """
                    apiVersion: spillway/v1
                    policy: safe
                    applies: { containers: [safe] }
                    protect: { target: cold, every: 10s, history: 7d }
                    """), "--yes");
            awaitRecoveryPoint();
            Instant good = Instant.now().minusMillis(1);
            bucket.put("k", bytes("bad"));
            ask("cluster", "move", "safe", "--to", 4, "--wait");
            bucket.put("later", bytes("later"));
            awaitRecoveryPoint();
            ask("bucket", "rollback", "safe", "--to", good, "--yes", "--wait");
            assertThat(bucket.keys()).containsExactly("k");
            assertThat(bucket.read("k")).hasValue(bytes("good"));
            bucket.delete("k");
        }
        ask("policy", "delete", "safe", "--yes");
        ask("bucket", "history", "purge", "safe", "--before", Instant.now(), "--yes");
        try (S3Client s3 = nodes.atOneName()) {
            s3.deleteBucket(request -> request.bucket("safe"));
        }
    }

    private void awaitRecoveryPoint() throws IOException {
        // The command exits with 4 until there is a recovery point.
        Poll.awaitThat("a round", TIMEOUT,
                () -> command(nodes.data(STORAGE), "bucket", "protection", "safe").out().contains("\"current\""));
    }

    private void aRunOutlivesALeader() throws Exception {
        ask("function", "quota", "--run-time", "0s");
        catchUpWithTheRoot();
        write("second");
        Poll.awaitThat("the backlog of both buckets", TIMEOUT,
                () -> ask("function", "dead-letters", "tagger").get("backlog").asInt() >= 2 * OBJECTS);
        int leader = nodes.leader(STORAGE);
        ask("policy", "run", "archive", "--at", later());
        nodes.node(leader).kill();
        Poll.awaitThat("a new leader", TIMEOUT, () -> !List.of(-1, leader).contains(nodes.leader(STORAGE)));
        ask("function", "quota", "--run-time", "none");
        write("third");
        awaitEvents();
        runPolicy();
        nodes.restart(leader);
        awaitGroups();
    }

    private void aGroupWithoutAQuorumStopsOnlyItsBuckets() throws Exception {
        write("fourth");
        List<List<Integer>> members = ask("cluster", "groups").get("groups").valueStream()
                .map(group -> IntStream.range(0, GROUPS)
                        .filter(node -> group.findValuesAsText("address").contains(nodes.address(node))).boxed()
                        .toList())
                .toList();
        List<Integer> victims = List.of(members.getFirst().getFirst(),
                IntStream.range(0, GROUPS).filter(node -> !members.getFirst().contains(node)).findFirst()
                        .orElseThrow());
        long alive = members.stream().skip(1).filter(group -> !group.containsAll(victims)).count();
        assertThat(alive).isBetween(1L, GROUPS - 1L);
        for (int victim : victims) {
            nodes.node(victim).kill();
        }
        Poll.awaitThat("a leader", TIMEOUT, () -> members.getFirst().indexOf(nodes.leader(STORAGE)) > 0);

        CommandProcess run = command(nodes.data(STORAGE), "policy", "run", "archive", "--at", later());
        assertThat(JSON.readTree(run.out()).at("/rules/0/planned").asLong()).as(run.toString())
                .isEqualTo(alive * OBJECTS);
        assertThat(run.out()).contains("was passed over");
        CommandProcess backup = command(nodes.data(STORAGE), "backup", "create", "--to", "cold");
        assertThat(backup.code()).isNotZero();
        assertThat(JSON.readTree(backup.out()).findValue("failures")).as(backup.toString())
                .hasSize(GROUPS - (int) alive);
        assertThat(command(nodes.data(STORAGE), "account", "shred", "default", "--yes").err())
                .containsIgnoringWhitespaces("has no leader");
        assertThat(CommandProcess.within("target", "remove", "cold", "--yes", "--data", nodes.data(STORAGE)).err())
                .containsIgnoringWhitespaces("has no leader");

        for (int victim : victims) {
            nodes.restart(victim);
        }
        awaitGroups();
        awaitEvents();
        runPolicy();
    }

    private void aSecondSiteTakesOver() throws Exception {
        Path data = folder.resolve("second");
        try (var second = ApplianceProcess.start(ApplianceProcess.Launch.on(data))) {
            ask("site", "add", "b", "--endpoint", second.s3(), "--invitation",
                    askAt(data, "site", "invite").get("token").asText());
            ask("site", "replicate", "--buckets", "*");
            assertThat(ask("site", "verify").get("equal").asBoolean()).isTrue();
            assertThat(askAt(data, "site", "promote", "--yes").get("role").asText()).isEqualTo("WRITES");
            compare(second, nodes.data(0));
            try (Bucket there = new Bucket(second.s3(), ApplianceCredentials.of(nodes.data(0)), "raw-3", 3);
                    Bucket here = nodes.bucket(STORAGE, "raw-3")) {
                there.put("after", bytes("after"));
                assertThat(askAt(data, "site", "verify").get("equal").asBoolean()).isTrue();
                assertThat(here.read("after")).hasValue(bytes("after"));
                there.delete("after");
            }
            // The target follows the primary, and the restore is to read the backups of many groups.
            assertThat(ask("site", "promote", "--yes").get("role").asText()).isEqualTo("WRITES");
            Poll.awaitThat("the target to return", TIMEOUT,
                    () -> ask("target", "list").findValuesAsText("state").contains("in service"));
            ask("backup", "create", "--to", "cold");
        }
    }

    private void oneNodeRestoresAll() throws Exception {
        Path data = folder.resolve("restored");
        CommandProcess restore = CommandProcess.run(TIMEOUT, "backup", "restore", "--from", "cold", "--type",
                "directory",
                "--path",
                folder.resolve("cold"), "--yes", "--master-key", nodes.data(0).resolve("master.key"), "--recovery-key",
                folder.resolve("recovery-key"), "--data", data);
        assertThat(restore.code()).as(restore.toString()).isZero();
        try (var restored = ApplianceProcess.start(ApplianceProcess.Launch.on(data))) {
            compare(restored, data);
        }
    }

    private JsonNode runPolicy() {
        JsonNode run = ask("policy", "run", "archive", "--at", later(), "--wait");
        assertThat(run.at("/rules/0/states/released").asInt()).as(run.toString()).isEqualTo(written.size());
        return run;
    }

    private static Instant later() {
        return Instant.now().plus(Duration.ofDays(40));
    }

    private void awaitGroups() throws IOException {
        Poll.awaitThat("complete groups with balanced leaders", TIMEOUT, () -> {
            List<JsonNode> members = ask("cluster", "groups").get("groups").valueStream().skip(1)
                    .flatMap(group -> group.get("members").valueStream()).toList();
            return members.size() == 3 * GROUPS
                    && members.stream().allMatch(member -> member.get("state").asText().matches("leader|follower"))
                    && members.stream().filter(member -> member.get("state").asText().equals("leader"))
                            .map(member -> member.get("node")).distinct().count() == GROUPS;
        });
    }

    /** A node applies all of the root's changes before it says that a bucket does not exist. */
    private void catchUpWithTheRoot() throws IOException {
        for (int node = 0; node <= STORAGE; node++) {
            try (Bucket absent = nodes.bucket(node, "absent")) {
                assertThat(catchThrowable(absent::keys)).isInstanceOf(NoSuchBucketException.class);
            }
        }
    }

    private void awaitEvents() throws IOException {
        Poll.awaitThat("all webhook events", TIMEOUT, () -> events.containsAll(written));
        try (S3Client s3 = nodes.atOneName()) {
            for (String object : written.stream().filter(name -> name.matches("raw-[12]/.*")).toList()) {
                String[] name = object.split("/", 2);
                Poll.awaitThat("the tags of " + object, TIMEOUT,
                        () -> !s3.getObjectTagging(request -> request.bucket(name[0]).key(name[1])).tagSet().isEmpty());
            }
        }
    }

    private void write(String prefix) throws IOException {
        for (int group = 1; group <= GROUPS; group++) {
            try (Bucket bucket = nodes.bucket(STORAGE, "raw-" + group)) {
                for (int i = 0; i < OBJECTS; i++) {
                    written.add("raw-" + group + "/" + prefix + i);
                    bucket.put(prefix + i, bytes(written.getLast()));
                }
            }
        }
    }

    private void compare(ApplianceProcess node, Path credentials) throws IOException {
        for (String object : written) {
            String[] name = object.split("/", 2);
            try (Bucket bucket = new Bucket(node.s3(), ApplianceCredentials.of(credentials), name[0], 3)) {
                assertThat(bucket.read(name[1])).as(object).hasValue(bytes(object));
            }
        }
    }

    private static byte[] bytes(String object) {
        byte[] bytes = new byte[200_000];
        new Random(object.hashCode()).nextBytes(bytes);
        return bytes;
    }

    private List<Integer> nodesWith(String counter) throws IOException {
        List<Integer> found = new ArrayList<>();
        for (int node = 0; node <= STORAGE; node++) {
            try (InputStream metrics = nodes.node(node).admin().resolve("/metrics").toURL().openStream()) {
                if (new String(metrics.readAllBytes(), StandardCharsets.UTF_8).lines()
                        .anyMatch(line -> line.matches(counter + ".* [1-9].*"))) {
                    found.add(node);
                }
            }
        }
        return found;
    }

    private JsonNode ask(Object... words) {
        return askAt(nodes.data(STORAGE), words);
    }

    private static JsonNode askAt(Path data, Object... words) {
        CommandProcess answer = command(data, words);
        assertThat(answer.code()).as("%s: %s", List.of(words), answer).isZero();
        return assertDoesNotThrow(() -> JSON.readTree(answer.out()));
    }

    private static CommandProcess command(Path data, Object... words) {
        return CommandProcess.within(Stream.concat(Stream.of(words), Stream.of("--data", data, "--json")).toArray());
    }
}
