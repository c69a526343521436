package io.spillway.system.site;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.localstack.Gate;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;

import static org.assertj.core.api.Assertions.assertThat;

/** Two packaged appliances with one target: the second one needs no room for what is there. */
class SharedTargetIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String BUCKET = "films";

    @TempDir
    Path folder;

    @Test
    @Tag("journey")
    void theSecondSiteReadsTheTargetAndTakesItOverWhenTheFirstIsLost() throws Exception {
        String[] haste = {"metachunk.size=1MiB", "tier.release-grace=1s", "tier.garbage-grace=2s",
                "tier.max-upload-time=1s", "tier.interval=200ms"};
        Launch first = Launch.on(folder.resolve("a")).with(haste);
        Launch second = Launch.on(folder.resolve("b")).with(haste).atPort(FreePorts.reserve());
        ApplianceProcess a = ApplianceProcess.start(first);
        ApplianceProcess b = ApplianceProcess.start(second);
        try {
            Object[] target = {"target", "add", "cold", "--type", "directory", "--path", folder.resolve("cold")};
            ask(first, with(target, "--recovery-key", SuppliedKey.FILE));
            ask(second, with(target, "--read-only"));
            String invitation = ask(second, "site", "invite").get("token").asText();
            ask(first, "site", "add", "b", "--endpoint", b.s3(), "--invitation", invitation);
            ask(first, "site", "replicate", "--buckets", "*");

            Map<String, byte[]> objects = new TreeMap<>();
            try (Bucket bucket = bucket(a, first)) {
                bucket.create();
                for (int i = 0; i < 20; i++) {
                    put(bucket, objects, "small-" + i, 50_000 + i);
                }
                put(bucket, objects, "large", 3_500_000);
            }
            // Bytes that are on their way when their object moves stay at the second site for some days.
            JsonNode compared = ask(first, "site", "verify");
            for (int i = 0; i < 60 && compared.get("buckets").isEmpty(); i++) {
                compared = ask(first, "site", "verify");
            }
            archive(first);
            Poll.awaitThat("the second site keeps no bytes", SOON, () -> chunks(second) == 0);
            try (Bucket there = bucket(b, first)) {
                assertThat(wrong(there, objects)).isEmpty();
            }
            assertThat(ask(first, "site", "verify").get("equal").asBoolean()).isTrue();
            assertThat(ask(first, "site", "drill").get("ready").asBoolean()).isTrue();
            assertThat(CommandProcess.within("target", "take-over", "cold", "--yes", "--data", second.data()).err())
                    .contains("is the primary and owns target", "spillway site promote");

            CommandProcess refused = CommandProcess.within("site", "remove", "--yes", "--data", first.data());
            assertThat(refused.code()).as("%s", refused).isOne();
            assertThat(refused.err()).contains(BUCKET, "--accept shared-objects");

            b.kill();
            long before = packs();
            try (Bucket bucket = bucket(a, first)) {
                bucket.delete("large");
                bucket.delete("small-3");
            }
            // Many times the grace, in which the first site would remove them otherwise.
            Thread.sleep(Duration.ofSeconds(8));
            assertThat(packs()).isEqualTo(before);
            a.kill();
            b = ApplianceProcess.start(second);
            assertThat(ask(second, "site", "promote", "--lost", "--yes").get("role").asText()).isEqualTo("WRITES");
            assertThat(ask(second, "target", "take-over", "cold", "--yes").get("state").asText())
                    .isEqualTo("in service");
            try (Bucket there = bucket(b, first)) {
                assertThat(wrong(there, objects)).isEmpty();
                there.put("after", new byte[]{1});
            }

            assertThat(CommandProcess.within("site", "remove", "--yes", "--data", second.data()).code())
                    .as("the promotion has declared the other site lost").isZero();
        } finally {
            a.close();
            b.close();
        }
    }

    /** Whoever breaks in at the second site cannot harm what is in the target. */
    @Test
    @Tag("faults")
    @ExtendWith(WithLocalStack.class)
    void theSecondSiteNeedsNoMoreThanToReadABucketOfS3(LocalStack cloud) throws Exception {
        String[] haste = {"tier.release-grace=1s", "tier.garbage-grace=2s", "tier.interval=200ms"};
        Launch first = Launch.on(folder.resolve("a")).with(haste);
        Launch second = Launch.on(folder.resolve("b")).with(haste);
        String cold = "cold-" + UUID.randomUUID();
        makeBucket(cloud, cold);
        try (Gate gate = new Gate(cloud);
                ApplianceProcess a = ApplianceProcess.start(first);
                ApplianceProcess b = ApplianceProcess.start(second)) {
            gate.letOnlyRead("READER");
            Object[] target = {"target", "add", "cold", "--type", "s3", "--bucket", cold, "--region", "us-east-1",
                    "--endpoint", gate.endpoint(), "--credentials"};
            ask(first, with(target, credentials("WRITER"), "--recovery-key", SuppliedKey.FILE));
            ask(second, with(target, credentials("READER"), "--read-only"));
            String invitation = ask(second, "site", "invite").get("token").asText();
            ask(first, "site", "add", "b", "--endpoint", b.s3(), "--invitation", invitation);
            ask(first, "site", "replicate", "--buckets", "*");
            Map<String, byte[]> objects = new TreeMap<>();
            try (Bucket bucket = bucket(a, first)) {
                bucket.create();
                for (int i = 0; i < 5; i++) {
                    put(bucket, objects, "small-" + i, 50_000 + i);
                }
            }
            Poll.awaitThat("the second site has them", SOON, () -> chunks(second) >= 5);
            assertThat(ask(first, "site", "verify").get("equal").asBoolean()).isTrue();
            archive(first);
            Poll.awaitThat("the second site keeps no bytes", SOON, () -> chunks(second) == 0);
            try (Bucket there = bucket(b, first)) {
                assertThat(wrong(there, objects)).isEmpty();
            }
            ask(second, "target", "list");
            ask(second, "target", "probe", "cold");
            assertThat(CommandProcess.within("target", "audit", "cold", "--data", second.data()).err())
                    .contains("audit it at the site that owns it");
            assertThat(gate.denied()).as("nothing there needs to write").isEmpty();
            CommandProcess drill = CommandProcess.within("site", "drill", "--json", "--data", first.data());
            assertThat(drill.code()).as("%s", drill).isEqualTo(4);
            JsonNode report = new ObjectMapper().readTree(drill.out());
            assertThat(report.at("/buckets/0/read").asInt()).isEqualTo(5);
            assertThat(report.get("problems")).singleElement().asString().contains("could not tier to target cold",
                    "permission to put");

            ask(second, "site", "promote", "--yes");
            assertThat(CommandProcess.within("target", "take-over", "cold", "--yes", "--data", second.data()).err())
                    .contains("target cold");
            ask(second, with(target, credentials("WRITER")));
            assertThat(ask(second, "target", "take-over", "cold", "--yes").get("state").asText())
                    .isEqualTo("in service");
        }
    }

    private static void makeBucket(LocalStack cloud, String name) {
        try (S3Client admin = S3Client.builder().region(Region.US_EAST_1).endpointOverride(cloud.endpoint())
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .build()) {
            admin.createBucket(create -> create.bucket(name));
            admin.putBucketVersioning(put -> put.bucket(name)
                    .versioningConfiguration(versioning -> versioning.status(BucketVersioningStatus.ENABLED)));
        }
    }

    private Path credentials(String key) throws IOException {
        return Files.writeString(folder.resolve("credentials-" + key),
                "[default]\naws_access_key_id = " + key + "\naws_secret_access_key = secret\n");
    }

    /** Has everything move to the target. */
    private void archive(Launch site) throws Exception {
        Path policy = Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["*"] }
                rules:
                  - { name: cold, when: object.age > days(30), then: { tier: cold } }
                """);
        ask(site, "policy", "apply", policy, "--yes");
        ask(site, "policy", "run", "archive", "--at", Instant.now().plus(Duration.ofDays(31)), "--wait");
    }

    private static void put(Bucket bucket, Map<String, byte[]> objects, String key, int size) {
        byte[] body = new byte[size];
        new Random(size).nextBytes(body);
        bucket.put(key, body);
        objects.put(key, body);
    }

    private static List<String> wrong(Bucket bucket, Map<String, byte[]> objects) {
        return objects.entrySet().stream().filter(
                object -> bucket.read(object.getKey()).filter(read -> java.util.Arrays.equals(read, object.getValue()))
                        .isEmpty())
                .map(Map.Entry::getKey).toList();
    }

    private static long chunks(Launch site) {
        return count(site.data().resolve("volume"), "[0-9a-f]{32}");
    }

    private long packs() {
        return count(folder.resolve("cold"), ".*\\.pack.*");
    }

    private static long count(Path folder, String name) {
        try (Stream<Path> files = LiveFolder.walk(folder)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches(name)).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Bucket bucket(ApplianceProcess at, Launch credentials) throws Exception {
        return new Bucket(at.s3(), ApplianceCredentials.of(credentials.data()), BUCKET);
    }

    private static Object[] with(Object[] words, Object... more) {
        return Stream.concat(Stream.of(words), Stream.of(more)).toArray();
    }

    private static JsonNode ask(Launch appliance, Object... words) throws Exception {
        List<Object> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--data", appliance.data(), "--json"));
        CommandProcess answer = CommandProcess.within(all.toArray());
        assertThat(answer.code()).as(answer.err() + answer.out()).isZero();
        return new ObjectMapper().readTree(answer.out());
    }
}
