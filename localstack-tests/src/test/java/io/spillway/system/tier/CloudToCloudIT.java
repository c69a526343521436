package io.spillway.system.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import com.backblaze.b2.client.structures.B2FileVersion;
import io.spillway.system.appliance.Poll;
import io.spillway.system.b2.B2Simulator;
import io.spillway.system.b2.WithB2Simulator;
import io.spillway.system.cloud.B2Buckets;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

import static org.assertj.core.api.Assertions.assertThat;

/** Objects go from a bucket of S3, {@code cold}, to one of B2, {@code deep}, and back. */
@ExtendWith({WithLocalStack.class, WithB2Simulator.class})
@Tag("faults") // BetweenTargetsTest does the same with two folders in CI
class CloudToCloudIT extends TierScenario {
    private final String bucket = "between-" + UUID.randomUUID();
    private final Map<String, byte[]> put = new TreeMap<>();
    private LocalStack aws;
    private S3Client admin;
    private B2Simulator backblaze;
    private B2Buckets buckets;
    private String deep;

    @BeforeEach
    void makeBuckets(LocalStack localStack, B2Simulator simulator) throws Exception {
        aws = localStack;
        admin = S3Client.builder().region(Region.US_EAST_1).endpointOverride(aws.endpoint()).forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .build();
        admin.createBucket(create -> create.bucket(bucket));
        backblaze = simulator;
        buckets = B2Buckets.on(simulator);
        deep = buckets.make();
    }

    @AfterEach
    void closeClients() throws Exception {
        admin.close();
        buckets.close();
    }

    /** On a busy machine these clouds take more than a second for an upload. One that comes later than allowed may be left behind. */
    @Override
    List<String> haste() {
        return List.of("tier.release-grace=1s", "tier.garbage-grace=1s", "tier.interval=200ms");
    }

    @Override
    List<String> place() throws Exception {
        Path credentials = Files.writeString(folder.resolve("s3-credentials"),
                "[default]\naws_access_key_id = test\naws_secret_access_key = test\n");
        return List.of("--type", "s3", "--bucket", bucket, "--endpoint", aws.endpoint().toString(), "--region",
                "us-east-1", "--credentials", credentials.toString());
    }

    @Override
    List<String> inTarget() {
        return admin.listObjectsV2Paginator(list -> list.bucket(bucket)).contents().stream().map(S3Object::key)
                .toList();
    }

    private long packsInB2() {
        return quietly(() -> buckets.versions(deep).stream().map(B2FileVersion::getFileName)
                .filter(name -> name.endsWith(".pack")).count());
    }

    private void everythingReads() {
        put.forEach((key, body) -> assertThat(get(key)).as(key).isEqualTo(body));
    }

    private void everythingIsIn(String target) {
        put.keySet().forEach(key -> assertThat(head(key).storageClassAsString()).as(key).isEqualTo(target));
        everythingReads();
    }

    private void runInDays(int days) throws Exception {
        done(spillway("policy", "run", "archive", "--at", Instant.now().plus(Duration.ofDays(days)), "--wait"));
    }

    @Test
    void aTimelineMovesThemOnAndAnEvacuationBackWhileTheyAreRead() throws Exception {
        put.put("film.mov", random(17 * MIB, 1));
        for (int i = 0; i < 100; i++) {
            put.put("small-" + i, random(1000 * i + 1, i));
        }
        put.forEach(this::put);
        addTarget();
        Path key = Files.writeString(folder.resolve("b2-credentials"),
                buckets.keyFile(deep, "spillway/", B2Buckets.NEEDED));
        done(spillway("target", "add", "deep", "--type", "b2", "--bucket", deep, "--prefix", "spillway/", "--endpoint",
                backblaze.url(), "--credentials", key));
        done(spillway("policy", "apply", Files.writeString(folder.resolve("timeline.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - name: colder with age
                    when: object.size > 0
                    timeline:
                      - { after: days(30), tier: cold }
                      - { after: days(180), tier: deep }
                """), "--yes"));

        runInDays(31);
        Poll.awaitThat("removal of the local chunks", PATIENCE, () -> quietly(this::localChunks) == 0);
        everythingIsIn("cold");

        runInDays(181);
        Poll.awaitThat("removal of the packs in S3", PATIENCE, () -> quietly(() -> packs().size()) == 0);
        everythingIsIn("deep");
        assertThat(packsInB2()).isPositive();

        done(spillway("policy", "delete", "archive", "--yes"));
        AtomicBoolean isEvacuated = new AtomicBoolean();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            while (!isEvacuated.get()) {
                everythingReads();
            }
        }, Thread::startVirtualThread);
        try {
            done(spillway("target", "evacuate", "deep", "--to", "cold", "--yes", "--wait"));
        } finally {
            isEvacuated.set(true);
        }
        reader.join();
        Poll.awaitThat("removal of the packs in B2", PATIENCE, () -> packsInB2() == 0);
        everythingIsIn("cold");
        assertThat(packs()).isNotEmpty();
        assertThat(localChunks()).isZero();
    }
}
