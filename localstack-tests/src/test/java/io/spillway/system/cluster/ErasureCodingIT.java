package io.spillway.system.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.crash.Rounds;
import io.spillway.system.disk.LoopDisk;
import io.spillway.system.ledger.AcknowledgedWrites;
import io.spillway.system.ledger.Writers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Erasure coding through S3 and the command line. */
class ErasureCodingIT {
    private static final String BUCKET = "coded";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String TWO_VOLUMES = "volumes={data}/a,{data}/b";

    @TempDir
    Path folder;
    private final Map<String, byte[]> objects = new TreeMap<>();

    private static JsonNode spillway(Path data, Object... words) {
        CommandProcess command = CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", data)).toArray());
        assertThat(command.code()).as("%s", command).isIn(0, 3, 4);
        try {
            return new ObjectMapper().readTree(List.of(words).contains("--json") ? command.out() : "{}");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] body(String key, int length) {
        byte[] body = new byte[length];
        new SplittableRandom(key.hashCode()).nextBytes(body);
        objects.put(key, body);
        return body;
    }

    private void assertAllReadable(Bucket bucket) {
        objects.forEach(
                (key, body) -> assertThat(Arrays.mismatch(bucket.read(key).orElseThrow(), body)).as(key).isEqualTo(-1));
    }

    private static JsonNode chunks(Path data, String key) {
        return spillway(data, "object", "explain", BUCKET + "/" + key, "--json").at("/placement/metachunks/0/chunks");
    }

    /** The code of each chunk of the first metachunk; "null" for a copy. */
    private static List<String> codes(Path data, String key) {
        return chunks(data, key).findValuesAsText("code");
    }

    private void runRule(Path data, String action) throws IOException {
        spillway(data, "policy", "apply", Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: all
                applies: { account: default, containers: [coded] }
                rules:
                  - { name: all, when: object.size > 0, then: { %s } }
                """.formatted(action)), "--yes");
        spillway(data, "policy", "run", "all", "--wait");
    }

    private static String volumes(Path data, int count) {
        return IntStream.range(0, count).mapToObj(index -> data.resolve("v" + index).toString())
                .collect(Collectors.joining(",", "volumes=", ""));
    }

    private Launch sixDisks(String name) {
        Path data = folder.resolve(name);
        return Launch.on(data).with(volumes(data, 6), "storage-policies.coded=erasure(4+2)",
                "storage-policy.default=coded", "tier.release-grace=0s");
    }

    @Test
    void fragmentsAreTieredRecalledAndRestoredWithoutTwoDisks() throws Exception {
        Launch launch = sixDisks("data");
        Path data = launch.data();
        Path cold = folder.resolve("cold");
        try (ApplianceProcess node = ApplianceProcess.start(launch);
                Bucket bucket = new Bucket(node.s3(), ApplianceCredentials.of(data), BUCKET)) {
            bucket.create();
            byte[] parts = body("parts", 7_000_000);
            bucket.putInParts("parts",
                    List.of(Arrays.copyOf(parts, 5_500_000), Arrays.copyOfRange(parts, 5_500_000, parts.length)));
            bucket.put("whole", body("whole", 1_500_000));
            assertThat(codes(data, "parts")).hasSize(6).containsOnly("4+2");

            spillway(data, "target", "add", "cold", "--encryption", "off", "--type", "directory", "--path", cold);
            runRule(data, "tier: cold");
            for (String key : objects.keySet()) {
                assertThat(codes(data, key)).isEmpty();
                spillway(data, "object", "recall", BUCKET + "/" + key, "--wait");
                assertThat(codes(data, key)).hasSize(6).containsOnly("4+2");
            }
            bucket.put("never-tiered", body("never-tiered", 1_200_000));
            bucket.put("small", body("small", 600_000));
            assertThat(codes(data, "small")).hasSize(3).containsOnly("null");
            spillway(data, "backup", "create", "--to", "cold");
        }
        Launch restored = Launch.on(folder.resolve("restored")).with(volumes(data, 4));
        spillway(restored.data(), "backup", "restore", "--from", "cold", "--type", "directory", "--path", cold, "--set",
                volumes(data, 4), "--yes");
        try (RunningAppliance node = EmbeddedAppliance.start(restored);
                Bucket bucket = new Bucket(node.s3(), ApplianceCredentials.of(restored.data()), BUCKET)) {
            assertAllReadable(bucket);
        }
    }

    @Test
    @Tag("faults")
    void aSecondSiteEncodesWhatItReceives() throws Exception {
        Launch primary = sixDisks("primary");
        Launch secondary = sixDisks("secondary");
        try (ApplianceProcess a = ApplianceProcess.start(primary);
                ApplianceProcess b = ApplianceProcess.start(secondary);
                Bucket atA = new Bucket(a.s3(), ApplianceCredentials.of(primary.data()), BUCKET, 3);
                Bucket atB = new Bucket(b.s3(), ApplianceCredentials.of(primary.data()), BUCKET, 3)) {
            spillway(primary.data(), "site", "add", "b", "--endpoint", b.s3(), "--invitation",
                    spillway(secondary.data(), "site", "invite", "--json").get("token").asText());
            spillway(primary.data(), "site", "replicate", "--buckets", "*");
            atA.create();
            atA.put("key", body("key", 20_000_000));

            assertThat(spillway(primary.data(), "site", "verify", "--json").toString()).contains("\"equal\":true");
            assertThat(codes(secondary.data(), "key")).hasSize(6).containsOnly("4+2");
            assertAllReadable(atB);
        }
    }

    @ParameterizedTest
    @CsvSource({"2+1,1 disk", "4+2,2 disks"})
    @Tag("faults")
    void threeNodesServeWithoutOneAndEncodeWhatWasWrittenMeanwhile(String code, String disks) throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3, TWO_VOLUMES, "storage-policies.coded=erasure(" + code + ")",
                "storage-policy.default=coded");
                Bucket bucket = nodes.bucket(0, BUCKET)) {
            bucket.create();
            bucket.put("before", body("before", 8 << 20));
            awaitStatus(nodes, "Fault tolerance: " + disks + " or 1 node.\nStorage overhead: 1.50x.");

            nodes.node(2).kill();
            assertAllReadable(bucket);
            bucket.put("during", body("during", 4 << 20));
            assertThat(codes(nodes.data(0), "during")).containsExactly("null", "null");
            awaitStatus(nodes, "or 0 nodes");

            nodes.restart(2);
            Poll.awaitThat("conversion", TIMEOUT, () -> codes(nodes.data(0), "during").contains(code));
            awaitStatus(nodes, "or 1 node.\nStorage overhead: 1.50x.");
            nodes.awaitEqualFiles();
            nodes.node(1).freeze();
            assertAllReadable(bucket);
        }
    }

    private static void awaitStatus(Nodes nodes, String text) throws IOException {
        assertThat(Poll.until(TIMEOUT,
                () -> Optional.of(nodes.spillway(0, "status")).filter(status -> status.contains(text)), () -> true))
                .as("%s in %s%s%s%s", text, nodes.spillway(0, "status"), nodes.node(0).output(), nodes.node(1).output(),
                        nodes.node(2).output())
                .isPresent();
    }

    private interface Step {
        void take() throws Exception;
    }

    @Test
    @Tag("faults")
    void killsDuringConversionRepairAndWritesLoseNothing() throws Exception {
        interrupt(folder, () -> {}, () -> {});
    }

    @Test
    @Tag("faults")
    void powerCutsDuringConversionRepairAndWritesLoseNothing() throws Exception {
        try (LoopDisk disk = LoopDisk.make(LoopDisk.Kind.EXT4, folder, 8L << 30)) {
            interrupt(disk.mountPoint(), disk::cutPower, disk::mountAgain);
        }
    }

    private void interrupt(Path root, Step beforeKill, Step afterKill) throws Exception {
        try (Nodes nodes = Nodes.start(root, 3, TWO_VOLUMES, "storage-policies.coded=erasure(2+1)",
                "storage-policy.default=coded");
                Bucket bucket = nodes.bucket(0, BUCKET);
                Bucket busy = nodes.withoutRetries(1, "busy")) {
            Path data = nodes.data(0);
            Step crash = () -> {
                beforeKill.take();
                for (int i = 0; i < 3; i++) {
                    nodes.node(i).kill();
                }
                afterKill.take();
                nodes.restartAll();
            };
            bucket.create();
            bucket.put("key", body("key", 48 << 20));
            awaitStatus(nodes, "overhead: 1.50x");
            for (int round = 0; round < Rounds.of("erasure", 1); round++) {
                crashDuring(nodes, () -> runRule(data, "store: double"), crash, "overhead: 2.00x");
                assertAllReadable(bucket);
                crashDuring(nodes, () -> runRule(data, "store: coded"), crash, "overhead: 1.50x");
                assertAllReadable(bucket);
            }
            String lost = chunks(data, "key").at("/0/volume").asText();
            crashDuring(nodes, () -> spillway(data, "volume", "abandon", lost, "--yes"), crash, "1 disk or 1 node");
            assertThat(spillway(data, "object", "explain", BUCKET + "/key", "--json").toString()).doesNotContain(lost);

            AcknowledgedWrites ledger = new AcknowledgedWrites();
            bucket.createAnother("busy");
            try (Writers writers = Writers.start(Writers.Pace.CALM, ledger, busy, 1)) {
                Poll.awaitThat("writes", TIMEOUT, () -> ledger.acknowledged() > 150);
                crash.take();
                assertThat(writers.errors()).isNotEmpty();
            }
            // Now each stripe needs both of its other fragments.
            nodes.node(2).kill();
            assertAllReadable(bucket);
            try (Bucket retrying = nodes.bucket(1, "busy")) {
                assertThat(ledger.audit(retrying::read, retrying::keys)).isEmpty();
            }
        }
    }

    /** Slows repair, crashes once it has begun new files, and lets it finish. */
    private static void crashDuring(Nodes nodes, Step work, Step crash, String done) throws Exception {
        spillway(nodes.data(0), "job", "limit", "repair", "1MiB");
        Set<Path> before = allChunks(nodes);
        work.take();
        Poll.awaitThat("new files", TIMEOUT, () -> !before.containsAll(allChunks(nodes)));
        assertThat(nodes.spillway(0, "status")).doesNotContain(done);
        spillway(nodes.data(0), "job", "limit", "repair", "default");
        crash.take();
        awaitStatus(nodes, done);
    }

    private static Set<Path> allChunks(Nodes nodes) {
        return IntStream.range(0, 3).mapToObj(nodes::chunks).flatMap(List::stream).collect(Collectors.toSet());
    }
}
