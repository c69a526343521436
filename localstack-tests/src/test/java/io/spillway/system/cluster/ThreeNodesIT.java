package io.spillway.system.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.crash.Rounds;
import io.spillway.system.disk.LoopDisk;
import io.spillway.system.ledger.AcknowledgedWrites;
import io.spillway.system.ledger.Writers;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

/** What three nodes promise: no acknowledged write is lost, and one of them may fail at any time. */
@Order(1)
class ThreeNodesIT {
    private static final String BUCKET = "together";
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final long SOME = 60;

    @TempDir
    Path folder;
    private final AcknowledgedWrites ledger = new AcknowledgedWrites();
    private final Random random = new Random();

    /** What a load balancer gets. */
    private static int ready(RunningAppliance node) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(node.admin().resolve("/health/ready")).build(),
                    BodyHandlers.discarding()).statusCode();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("no answer from " + node.admin(), e);
        }
    }

    /** What somebody without a certificate gets at the port for other nodes. */
    private static int asStranger(Nodes nodes, String path) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[]{new X509TrustManager() {
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) {}

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) {}

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        }}, null);
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(HttpRequest.newBuilder(URI.create("https://" + nodes.address(0) + path)).build(),
                    BodyHandlers.discarding()).statusCode();
        }
    }

    private void audit(Nodes nodes) throws Exception {
        for (int i = 0; i < 3; i++) {
            try (Bucket bucket = nodes.bucket(i, BUCKET)) {
                assertThat(ledger.audit(bucket::read, bucket::keys))
                        .as("node %d after %d writes; it said:%n%s", i, ledger.acknowledged(), nodes.node(i).output())
                        .isEmpty();
            } catch (SdkException e) {
                throw new AssertionError("node " + i + " does not answer; it said:\n" + nodes.node(i).output(), e);
            }
        }
        nodes.awaitEqualFiles();
    }

    private void awaitMore(Nodes nodes, Writers writers) throws Exception {
        long before = ledger.acknowledged();
        try {
            Poll.awaitThat(SOME + " acknowledged writes", PATIENCE,
                    () -> ledger.acknowledged() >= before + SOME || !writers.ended().isEmpty());
        } catch (AssertionError e) {
            throw new AssertionError("only %d writes were acknowledged; the nodes said:%n%s%n%s%n%s".formatted(
                    ledger.acknowledged() - before, nodes.node(0).output(), nodes.node(1).output(),
                    nodes.node(2).output()), e);
        }
        assertThat(writers.ended()).as("errors of clients").isEmpty();
    }

    /** Clients of a node that stays notice nothing but a pause. */
    private void loseOne(Nodes nodes, int victim) throws Exception {
        int door = (victim + 1) % 3;
        try (Bucket bucket = nodes.bucket(door, BUCKET);
                NewKeys once = new NewKeys(nodes, door, "once-" + ledger.acknowledged());
                Writers writers = Writers.start(Writers.Pace.CALM, ledger, bucket, random.nextLong())) {
            awaitMore(nodes, writers);
            nodes.node(victim).kill();
            awaitMore(nodes, writers);
            once.stop();
            nodes.restart(victim);
            awaitMore(nodes, writers);
            assertThat(writers.stop()).allMatch(Writers.StoppedWithoutError.class::isInstance);
            once.audit();
        }
        audit(nodes);
    }

    /** What ends all nodes in the middle of writes, and what has to be done before they can start again. */
    private interface Fault {
        void strike() throws Exception;

        default void mend() throws Exception {}
    }

    private static Fault kill(Nodes nodes) {
        return () -> {
            for (int i = 0; i < 3; i++) {
                nodes.node(i).kill();
            }
        };
    }

    private static Fault powerCut(Nodes nodes, LoopDisk disk) {
        return new Fault() {
            @Override
            public void strike() throws Exception {
                disk.cutPower();
                kill(nodes).strike();
            }

            @Override
            public void mend() throws Exception {
                disk.mountAgain();
            }
        };
    }

    private void loseAll(Nodes nodes, Fault fault) throws Exception {
        int door = random.nextInt(3);
        try (NewKeys once = new NewKeys(nodes, door, "once-" + ledger.acknowledged())) {
            try (Bucket bucket = nodes.bucket(door, BUCKET);
                    Writers writers = Writers.start(Writers.Pace.CALM, ledger, bucket, random.nextLong())) {
                awaitMore(nodes, writers);
                fault.strike();
                once.stop();
                assertThat(writers.errors()).noneMatch(Writers.StoppedWithoutError.class::isInstance);
            }
            fault.mend();
            nodes.restartAll();
            once.audit();
        }
        audit(nodes);
    }

    @Test
    @Tag("journey")
    void theLeaderMayFail() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3)) {
            try (Bucket bucket = nodes.bucket(1, BUCKET)) {
                bucket.create();
            }
            aRunKnowsTheReadsOfAllNodes(nodes);
            loseOne(nodes, nodes.leader(0));
        }
    }

    private void aRunKnowsTheReadsOfAllNodes(Nodes nodes) throws Exception {
        List<String> read = List.of("read-at-0", "read-at-1", "read-at-2");
        try (Bucket scratch = nodes.bucket(0, "scratch")) {
            scratch.create();
            scratch.put("unread", new byte[1]);
            read.forEach(key -> scratch.put(key, new byte[1]));
            nodes.spillway(0, "policy", "apply", "--yes", Files.writeString(folder.resolve("unread.yaml"), """
                    apiVersion: spillway/v1
                    policy: unread
                    applies: { containers: [scratch] }
                    run: { every: 30d }
                    rules: [{ name: unread, when: object.reads(days(1)) < 1, then: { expire: {} } }]
                    """).toString());
            for (int i = 0; i < 3; i++) {
                try (Bucket through = nodes.bucket(i, "scratch")) {
                    assertThat(through.read(read.get(i))).isPresent();
                }
            }

            nodes.spillway(0, "policy", "run", "unread", "--wait");

            assertThat(scratch.keys()).containsExactlyInAnyOrderElementsOf(read);
        }
    }

    @Test
    @Tag("faults")
    void anyMayFailManyTimes() throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3)) {
            try (Bucket bucket = nodes.bucket(1, BUCKET)) {
                bucket.create();
            }
            for (int round = 0; round < Rounds.of("nodes", 10); round++) {
                loseOne(nodes, random.nextInt(3));
                loseOne(nodes, nodes.leader(0));
                loseAll(nodes, kill(nodes));
            }
            System.out.println(ledger.acknowledged() + " acknowledged writes, none lost");
        }
    }

    @Test
    @Tag("faults")
    void allMayLosePower() throws Exception {
        try (LoopDisk disk = LoopDisk.make(LoopDisk.Kind.EXT4, folder, 8L << 30);
                Nodes nodes = Nodes.start(disk.mountPoint(), 3)) {
            try (Bucket bucket = nodes.bucket(1, BUCKET)) {
                bucket.create();
            }
            for (int round = 0; round < Rounds.of("power-cut", 10); round++) {
                loseAll(nodes, powerCut(nodes, disk));
            }
            System.out.println(ledger.acknowledged() + " acknowledged writes, none lost");
        }
    }

    @Test
    void whatWasOnOneNodeIsSoonOnTwo() throws Exception {
        byte[] bytes = new byte[3_000_000];
        random.nextBytes(bytes);
        try (Nodes nodes = Nodes.start(folder, 1)) {
            try (Bucket bucket = nodes.bucket(0, BUCKET)) {
                bucket.create();
                bucket.put("old", bytes);
            }
            // Found before it joins: with two nodes, writes would wait for one that cannot start.
            assertThat(CommandProcess.within("serve", "--join", nodes.invitation("invite"), "--data",
                    folder.resolve("other"), "--s3", nodes.node(0).s3().getAuthority()).err())
                    .contains("is taken by another process");
            nodes.add();
            assertThat(nodes.node(1).output()).contains("reads and writes stop while either is down");
            nodes.addEmbedded();
            for (String path : List.of("/files", "/admin", "/facts", "/chunks/")) {
                assertThat(asStranger(nodes, path)).as(path).isEqualTo(403);
            }
            Poll.awaitThat("a second copy", PATIENCE, () -> CommandProcess
                    .within("cluster", "status", "--data", nodes.data(2)).out().contains("on one node only: nothing"));
            nodes.node(0).kill();
            for (int i : List.of(1, 2)) {
                try (Bucket bucket = nodes.bucket(i, BUCKET)) {
                    assertThat(bucket.read("old")).hasValue(bytes);
                }
            }
            try (S3Client client = nodes.atOneName()) {
                client.putObject(request -> request.bucket(BUCKET).key("new"), RequestBody.fromBytes(bytes));
                assertThat(client.getObjectAsBytes(request -> request.bucket(BUCKET).key("old")).asByteArray())
                        .isEqualTo(bytes);
            }
            assertThat(ready(nodes.running(2))).isEqualTo(200);
            nodes.node(1).kill();
            Poll.awaitThat("a node that is alone to say so", PATIENCE, () -> ready(nodes.running(2)) == 503);
        }
    }
}
