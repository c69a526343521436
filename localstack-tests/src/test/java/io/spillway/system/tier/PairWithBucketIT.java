package io.spillway.system.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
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
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

import static org.assertj.core.api.Assertions.assertThat;

/** Copies in a bucket with versions, {@code cold}, and in a plain folder, {@code near}. */
@ExtendWith(WithLocalStack.class)
@Tag("faults") // PairTierIT does the same with two folders in CI
class PairWithBucketIT extends TierScenario {
    private final String bucket = "pair-" + UUID.randomUUID();
    private final Map<String, byte[]> put = new TreeMap<>();
    private LocalStack cloud;
    private S3Client admin;

    @BeforeEach
    void makeBucket(LocalStack localStack) {
        cloud = localStack;
        admin = S3Client.builder().region(Region.US_EAST_1).endpointOverride(cloud.endpoint()).forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .build();
        admin.createBucket(create -> create.bucket(bucket));
        admin.putBucketVersioning(put -> put.bucket(bucket)
                .versioningConfiguration(versioning -> versioning.status(BucketVersioningStatus.ENABLED)));
    }

    @AfterEach
    void closeClient() {
        admin.close();
    }

    @Override
    List<String> place() throws Exception {
        Path credentials = Files.writeString(folder.resolve("cloud-credentials"),
                "[default]\naws_access_key_id = test\naws_secret_access_key = test\n");
        return List.of("--type", "s3", "--bucket", bucket, "--prefix", "spillway", "--endpoint",
                cloud.endpoint().toString(), "--region", "us-east-1", "--credentials", credentials.toString());
    }

    private List<ObjectVersion> versions() {
        return admin.listObjectVersionsPaginator(list -> list.bucket(bucket)).versions().stream()
                .filter(version -> version.key().endsWith(".pack")).toList();
    }

    @Override
    List<String> inTarget() {
        return versions().stream().map(ObjectVersion::key).toList();
    }

    private void everythingReads() {
        put.forEach((key, body) -> assertThat(get(key)).as(key).isEqualTo(body));
        range("film.mov", put.get("film.mov"), 17 * MIB - 7, 17 * MIB + 7);
    }

    /** The master key is lost too, and with it the credentials of the bucket. */
    @Test
    void theFolderAloneIsEnoughAndRepairsTheBucket() throws Exception {
        put.put("film.mov", random(33 * MIB, 1));
        for (int i = 0; i < 10; i++) {
            put.put("small-" + i, random(1000 * i + 1, i));
        }
        put.forEach(this::put);
        addTarget();
        Path near = folder.resolve("near");
        done(spillway("target", "add", "near", "--encryption", "off", "--type", "directory", "--path", near));
        done(spillway("policy", "apply", policy("{ tier: [near, cold] }"), "--yes"));
        done(spillway("policy", "run", "archive", "--at", inAMonth(), "--wait"));
        Poll.awaitThat("removal of the local chunks", PATIENCE, () -> quietly(this::localChunks) == 0);
        assertThat(versions()).hasSize(2);
        everythingReads();

        client.close();
        process().kill();
        appliance.close();
        Files.move(data, folder.resolve("lost"));
        CommandProcess restored = spillway("backup", "restore", "--yes", "--from", "near", "--type", "directory",
                "--path", near,
                "--recovery-key", folder.resolve(RECOVERY_KEY));
        assertThat(restored.code()).as(restored.err() + restored.out()).isEqualTo(4);
        assertThat(restored.out().replaceAll("\\s+", " ")).contains("target cold, which holds bytes of 11 objects")
                .doesNotContain("cold+near");
        serve();
        everythingReads();

        for (ObjectVersion version : versions()) {
            admin.deleteObject(delete -> delete.bucket(bucket).key(version.key()).versionId(version.versionId()));
        }
        List<Object> again = new ArrayList<>(List.of("target", "add", "cold"));
        again.addAll(place());
        done(spillway(again.toArray()));
        assertThat(restored.out()).containsIgnoringWhitespaces("spillway target take-over cold");
        done(spillway("target", "take-over", "cold", "--yes"));
        done(spillway("target", "audit", "cold"));
        assertThat(versions()).hasSize(2);
        Files.move(near, folder.resolve("away"));
        everythingReads();
        Files.move(folder.resolve("away"), near);

        put.keySet().forEach(key -> client.deleteObject(delete -> delete.bucket(BUCKET).key(key)));
        Poll.awaitThat("removal of both copies", PATIENCE, () -> versions().isEmpty());
    }
}
