package io.spillway.system.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The tier's promises on a bucket of S3 with versions. */
@ExtendWith(WithLocalStack.class)
class S3TierIT extends TierContract {
    private LocalStack cloud;
    private String bucket;
    private S3Client admin;

    @BeforeEach
    void makeBucket(LocalStack localStack) {
        cloud = localStack;
        bucket = "tier-" + UUID.randomUUID();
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
        return place(bucket);
    }

    private List<String> place(String name) throws Exception {
        Path credentials = Files.writeString(folder.resolve("cloud-credentials"),
                "[default]\naws_access_key_id = test\naws_secret_access_key = top-secret-of-the-test\n");
        return List.of("--type", "s3", "--bucket", name, "--prefix", "spillway", "--endpoint",
                cloud.endpoint().toString(), "--region", "us-east-1", "--credentials", credentials.toString());
    }

    /** All versions: what is only hidden still costs money. */
    @Override
    List<String> inTarget() {
        return admin.listObjectVersionsPaginator(list -> list.bucket(bucket)).versions().stream()
                .map(ObjectVersion::key).sorted().toList();
    }

    @Override
    Map<String, byte[]> standing() {
        Map<String, byte[]> standing = new HashMap<>();
        admin.listObjectVersionsPaginator(list -> list.bucket(bucket)).versions().forEach(version -> {
            ResponseBytes<GetObjectResponse> read = admin.getObjectAsBytes(
                    get -> get.bucket(bucket).key(version.key()).versionId(version.versionId()));
            String tags = admin.getObjectTagging(
                    get -> get.bucket(bucket).key(version.key()).versionId(version.versionId())).toString();
            standing.put(version.key() + " " + read.response() + tags, read.asByteArray());
        });
        return standing;
    }

    @Override
    void hide(String key) {
        admin.deleteObject(delete -> delete.bucket(bucket).key(key));
    }

    /** What an AWS client sees that knows nothing of Spillway; and what comes back to a node that was lost. */
    @Test
    @Tag("faults")
    void everyS3ClientReadsObjectsThatStandUnderTheirOwnNames() throws Exception {
        byte[] film = random(3 * MIB + 17, 40);
        client.putObject(put -> put.bucket(BUCKET).key("films/a film.mov").contentType("video/quicktime")
                .contentDisposition("inline").metadata(Map.of("director", "Varda")), RequestBody.fromBytes(film));
        put("tiny.csv", random(100, 41));
        List<Object> encrypted = new ArrayList<>(List.of("target", "add", "cold", "--layout", "native", "--encryption",
                "on"));
        encrypted.addAll(place());
        assertThat(spillway(encrypted.toArray()).err()).contains("--layout native and --encryption on");
        addTarget("--layout", "native");
        CommandProcess list = spillway("target", "list");
        assertThat(list.out().replaceAll("\\s+", " ")).as(list.err()).contains("layout native", "encryption off");

        tierAll();

        String there = "spillway/objects/" + BUCKET + "/";
        ResponseBytes<GetObjectResponse> read = admin
                .getObjectAsBytes(get -> get.bucket(bucket).key(there + "films/a film.mov"));
        assertThat(read.asByteArray()).isEqualTo(film);
        assertThat(read.response().contentType()).isEqualTo("video/quicktime");
        assertThat(read.response().contentDisposition()).isEqualTo("inline");
        assertThat(read.response().metadata()).containsEntry("director", "Varda");
        assertThat(admin.getObjectAsBytes(get -> get.bucket(bucket).key(there + "tiny.csv")).asByteArray())
                .isEqualTo(random(100, 41));
        assertThat(packs()).isEmpty();
        assertThat(get("films/a film.mov")).isEqualTo(film);
        range("films/a film.mov", film, MIB - 5, 2 * MIB + 5);
        // Somebody tidies up: the version that we need is only hidden.
        admin.deleteObject(delete -> delete.bucket(bucket).key(there + "films/a film.mov"));
        assertThat(get("films/a film.mov")).isEqualTo(film);

        done(spillway("backup", "create", "--to", "cold"));
        client.close();
        process().kill();
        appliance.close();
        Path _ = Files.move(data, folder.resolve("lost"));
        CommandProcess restored = restore();
        assertThat(restored.code()).as(restored.err() + restored.out()).isIn(0, 4);
        serve();
        assertThat(get("films/a film.mov")).isEqualTo(film);
        assertThat(spillway("target", "list").out()).as("it is found to be so").contains("layout native");
        client.deleteObject(delete -> delete.bucket(BUCKET).key("tiny.csv"));
        Poll.awaitThat("the removal of exactly what we wrote", PATIENCE,
                () -> quietly(() -> inTarget().stream().filter((there + "tiny.csv")::equals).count()) == 0);
    }

    @Test
    @Embedded
    void aBucketWithoutVersionsTakesNoObjectsUnderTheirOwnNames() throws Exception {
        String plain = "plain-" + UUID.randomUUID();
        admin.createBucket(create -> create.bucket(plain));
        List<Object> words = new ArrayList<>(List.of("target", "add", "cold", "--layout", "native"));
        words.addAll(place(plain));
        assertThat(spillway(words.toArray()).err()).contains("needs a target that keeps versions",
                "turn on the versioning");
        assertThat(admin.listObjectsV2(list -> list.bucket(plain)).contents()).as("nothing is left there").isEmpty();
    }

    @Test
    @Embedded
    void aBucketThatIsNotThereIsNamedAndSecretsAreShownNowhere() throws Exception {
        List<Object> words = new ArrayList<>(List.of("target", "add", "cold"));
        words.addAll(place("no-such-bucket-" + UUID.randomUUID()));

        CommandProcess refused = spillway(words.toArray());

        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("no-such-bucket-", "does not exist");
        addTarget();
        assertThat(spillway("target", "list", "--json").out()).contains("\"cold\"").doesNotContain("top-secret");
        assertThat(spillway("status", "--json").out()).doesNotContain("top-secret");
    }

    @Test
    void theReadCacheIsShownAndOutlivesNeitherACrashNorAShred() throws Exception {
        byte[] film = random(6 * MIB, 50);
        put("film", film);
        addTarget();
        tierAll();
        assertThat(List.of(get("film"), get("film"))).allMatch(read -> Arrays.equals(read, film));
        assertThat(spillway("target", "cache").out()).containsPattern("cold +1 +6[.0]* MiB +1 +6[.0]* MiB");
        done(spillway("target", "cache", "clear"));
        assertThat(data.resolve("cache")).isEmptyDirectory();

        range("film", film, 0, MIB);
        assertThat(data.resolve("cache")).isNotEmptyDirectory();
        killAndServe();
        assertThat(data.resolve("cache")).isEmptyDirectory();

        range("film", film, 0, MIB);
        done(spillway("account", "shred", "default", "--yes"));
        assertThat(data.resolve("cache")).isEmptyDirectory();
        assertThatThrownBy(() -> range("film", film, 0, MIB)).isInstanceOf(S3Exception.class);
    }
}
