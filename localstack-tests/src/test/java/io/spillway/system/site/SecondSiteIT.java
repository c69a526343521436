package io.spillway.system.site;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.ledger.AcknowledgedWrites;
import io.spillway.system.ledger.Writers;
import io.spillway.system.transfer.AttributeTree;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Two packaged appliances, of which either is killed in the middle of a load. */
class SecondSiteIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    /** Each site is killed once; more often where time does not matter. */
    private static final int ROUNDS = Boolean.getBoolean("spillway.faults") ? 8 : 2;
    private static final String BUCKET = "audited";

    @TempDir
    Path folder;

    private static final String LIMIT = "200MiB/s, 100MiB/s mon-fri 08:00-18:00";

    /** With the credentials of the first site, clients read at the second one what the first has acknowledged. */
    @Test
    @Tag("faults")
    void whatWasAcknowledgedIsAtBothSitesAfterKills() throws Exception {
        Launch first = Launch.on(folder.resolve("a")).with("metachunk.size=1MiB");
        Launch second = Launch.on(folder.resolve("b")).with("metachunk.size=1MiB").atPort(FreePorts.reserve());
        AcknowledgedWrites ledger = new AcknowledgedWrites();
        Random random = new Random(4);
        ApplianceProcess a = ApplianceProcess.start(first);
        ApplianceProcess b = ApplianceProcess.start(second);
        try {
            String invitation = ask(second, "site", "invite").get("token").asText();
            ask(first, "site", "add", "b", "--endpoint", b.s3(), "--invitation", invitation, "--bandwidth", "512KiB/s");
            ask(first, "site", "replicate", "--buckets", "*");
            try (Bucket bucket = bucket(a, first)) {
                bucket.create();
                assertThat(ask(first, "site", "replicate", "--unordered", BUCKET).get("unordered")).hasSize(1);
                assertThat(ask(first, "site", "replicate", "--buckets", "*").get("unordered")).hasSize(1);
                assertThat(ask(first, "site", "replicate", "--strict", "*").get("unordered")).isEmpty();
                // At the limit this takes a minute, but a verification does not wait for that.
                bucket.put("slow", new byte[32 << 20]);
                Poll.awaitThat("a lag", SOON, () -> lagMillis(first) > 3_000);
                long begun = System.nanoTime();
                assertThat(ask(first, "site", "verify").get("equal").asBoolean()).isTrue();
                assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(40));
                bucket.delete("slow");
            }
            ask(first, "site", "limit", "--bandwidth", LIMIT, "--zone", "Europe/Paris");
            for (int round = 0; round < ROUNDS; round++) {
                try (Bucket bucket = bucket(a, first);
                        Writers writers = Writers.start(Writers.Pace.HURRIED, ledger, bucket, random.nextLong())) {
                    long enough = ledger.acknowledged() + 150 + random.nextInt(150);
                    Poll.awaitThat("writes", SOON, () -> ledger.acknowledged() >= enough || !writers.ended().isEmpty());
                    assertThat(writers.ended()).as(a.output()).isEmpty();
                    if (round % 2 == 0) {
                        b.kill();
                        b = ApplianceProcess.start(second);
                    } else {
                        a.kill();
                    }
                    List<Exception> _ = writers.stop();
                }
                if (!a.isAlive()) {
                    a = ApplianceProcess.start(first);
                }
                try (Bucket bucket = bucket(a, first)) {
                    assertThat(ledger.audit(bucket::read, bucket::keys)).as("at the first site").isEmpty();
                }
            }
            assertThat(ask(first, "site", "verify").get("equal").asBoolean()).isTrue();
            try (Bucket there = bucket(b, first)) {
                assertThat(ledger.audit(there::read, there::keys)).as("at the second site").isEmpty();
                assertThat(ask(second, "site", "promote", "--yes").get("role").asText()).isEqualTo("WRITES");
                assertThat(ask(first, "site", "status").get("role").asText()).isEqualTo("FOLLOWS");
                assertThat(ask(second, "site", "status").get("bandwidth").asText()).isEqualTo(LIMIT);
                there.put("after", new byte[]{1});
            }
            Path share = AttributeTree.create(folder.resolve("share"));
            ask(second, "bucket", "import", share, BUCKET + "/share", "--all-folders", "--wait");
            assertThat(ask(first, "site", "drill").get("ready").asBoolean()).isTrue();
            assertThat(ask(first, "site", "fail-back", "--yes").get("equal").asBoolean()).isTrue();
            ask(first, "bucket", "export", BUCKET + "/share", folder.resolve("copy"), "--wait");
            AttributeTree.assertSame(share, folder.resolve("copy"));

            // The first site goes on alone and is lost; the second one is chosen, and takes what it alone had.
            b.kill();
            try (Bucket bucket = bucket(a, first)) {
                bucket.put("alone", new byte[]{2});
                bucket.delete("after");
            }
            a.kill();
            b = ApplianceProcess.start(second);
            assertThat(ask(second, "site", "promote", "--lost", "--yes").get("role").asText()).isEqualTo("WRITES");
            a = ApplianceProcess.start(first);
            Poll.awaitThat("the object waits for a decision", SOON,
                    () -> isLeftBehind(second));
            var taken = ask(second, "site", "divergent", "take", BUCKET, "--all");
            assertThat(taken.get("objects").asInt()).isOne();
            assertThat(taken.at("/kept/0/key").asText()).as("a delete is listed, and no failure").isEqualTo("after");
            try (Bucket there = bucket(b, first)) {
                assertThat(there.read("alone")).contains(new byte[]{2});
            }
        } finally {
            a.close();
            b.close();
        }
    }

    /** A policy deletes at the first site what the second one keeps, and no pattern lets that follow again. */
    @Test
    void whatOnlyTheSecondSiteKeepsStaysThere() throws Exception {
        Launch first = Launch.on(folder.resolve("a"));
        Launch second = Launch.on(folder.resolve("b")).atPort(FreePorts.reserve());
        byte[] large = new byte[5 << 20];
        new Random(5).nextBytes(large);
        try (ApplianceProcess a = ApplianceProcess.start(first); var b = EmbeddedAppliance.start(second)) {
            ask(first, "site", "add", "b", "--endpoint", b.s3(), "--invitation",
                    ask(second, "site", "invite").get("token").asText());
            ask(first, "site", "replicate", "--buckets", "*");
            try (Bucket here = bucket(a, first); Bucket there = bucket(b, first)) {
                here.create();
                here.put("large", large);
                here.put("small", new byte[]{1});
                Path policy = Files.writeString(folder.resolve("keep.yaml"), """
                        apiVersion: spillway/v1
                        policy: keep
                        applies: { containers: [%s] }
                        rules: [{ name: copied, when: "true", then: { expire: { requires: { site: b } } } }]
                        """.formatted(BUCKET));
                String sent = "still replicated to site b";
                assertThat(ask(first, "policy", "plan", policy).get("warnings").toString()).contains(sent);
                ask(first, "policy", "apply", policy, "--yes");
                assertThat(ask(first, "policy", "run", "keep").get("waitsFor").toString()).contains(sent);
                assertThat(ask(first, "object", "explain", BUCKET + "/small").toString()).contains(sent);
                Poll.awaitThat("all is there", SOON, () -> has(there, "large") && has(there, "small"));

                assertThat(refusal(first, "site", "replicate", "--buckets", "none")).as("a typo ends nothing unasked")
                        .contains(BUCKET, "--yes");
                assertThat(refusal(first, "site", "replicate", "--buckets", BUCKET + ",none"))
                        .contains("give --buckets several times");
                ask(first, "site", "replicate", "--end", BUCKET);
                here.put("later", new byte[]{2});
                Poll.awaitThat("the objects expire", SOON, () -> {
                    run(first, "keep");
                    return here.keys().equals(List.of("later"));
                });
                assertThat(ask(first, "object", "explain", BUCKET + "/later").toString())
                        .contains("site b does not hold this version");
            }
            a.kill();
            try (var _ = EmbeddedAppliance.start(first)) {
                assertThat(ask(first, "site", "replicate", "--buckets", "*").get("kept").toString()).contains(BUCKET);
                var verified = CommandProcess.within("site", "verify", "--data", first.data());
                assertThat(verified.code()).isEqualTo(4);
                assertThat(verified.out()).contains("no bucket is replicated");
            }
            try (Bucket there = bucket(b, first)) {
                assertThat(there.read("large")).contains(large);
                assertThat(there.read("small")).contains(new byte[]{1});
            }
        }
    }

    private static void run(Launch site, String policy) {
        try {
            JsonNode _ = ask(site, "policy", "run", policy);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean has(Bucket bucket, String key) {
        try {
            return bucket.read(key).isPresent();
        } catch (Exception _) {
            return false;
        }
    }

    private static boolean isLeftBehind(Launch site) {
        try {
            return !ask(site, "site", "divergent", "list").isEmpty();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static Bucket bucket(RunningAppliance at, Launch credentials) throws Exception {
        return new Bucket(at.s3(), ApplianceCredentials.of(credentials.data()), BUCKET);
    }

    private static String refusal(Launch appliance, Object... words) throws Exception {
        List<Object> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--data", appliance.data()));
        CommandProcess answer = CommandProcess.within(all.toArray());
        assertThat(answer.code()).as(answer.out()).isNotZero();
        return answer.err().replaceAll("\\s+", " ");
    }

    private static JsonNode ask(Launch appliance, Object... words) throws Exception {
        List<Object> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--data", appliance.data(), "--json"));
        CommandProcess answer = CommandProcess.within(all.toArray());
        assertThat(answer.code()).as(answer.err()).isZero();
        return new ObjectMapper().readTree(answer.out());
    }

    private static long lagMillis(Launch site) {
        try {
            return ask(site, "site", "status").at("/buckets/0/lagMillis").asLong();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
