package io.spillway.system.tier;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.spillway.system.command.CommandProcess;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import io.spillway.system.mount.MountProcess;
import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.S3Object;

import static org.assertj.core.api.Assertions.assertThat;

/** A target of the class DEEP_ARCHIVE on LocalStack, which restores objects at once and reads none before. */
@ExtendWith(WithLocalStack.class)
class S3ArchiveIT extends TierScenario {
    private LocalStack cloud;
    private String bucket;
    private S3Client admin;

    @BeforeEach
    void makeBucket(LocalStack localStack) {
        cloud = localStack;
        bucket = "archive-" + UUID.randomUUID();
        admin = S3Client.builder().region(Region.US_EAST_1).endpointOverride(cloud.endpoint()).forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .build();
        admin.createBucket(create -> create.bucket(bucket));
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
                cloud.endpoint().toString(), "--region", "us-east-1", "--credentials", credentials.toString(),
                "--class", "DEEP_ARCHIVE");
    }

    private List<S3Object> stored() {
        return admin.listObjectsV2(list -> list.bucket(bucket)).contents();
    }

    @Override
    List<String> inTarget() {
        return stored().stream().map(S3Object::key).toList();
    }

    @Test
    @Tag("faults")
    void clientsAndRecallsRestoreWhatIsArchived() throws Exception {
        byte[] film = random(33 * MIB, 1);
        put("film.mov", film);
        for (int i = 0; i < 20; i++) {
            put("2026/" + i, random(20_000 + i, i));
        }
        put("notes.md", random(30_000, 2));
        addTarget();
        tierAll();

        assertThat(packs()).as("a large object, and all small ones").hasSize(2);
        assertThat(stored()).allSatisfy(object -> assertThat(object.storageClass()).as(object.key())
                .isEqualTo(object.key().endsWith(".pack")
                        ? ObjectStorageClass.DEEP_ARCHIVE
                        : ObjectStorageClass.STANDARD));
        assertThat(stored()).as("the marker, keys and backups too").hasSizeGreaterThan(4);
        assertThat(boto3("film.mov")).containsExactly("class DEEP_ARCHIVE None", "refused DEEP_ARCHIVE",
                "read " + film.length, "refused InvalidObjectState");

        CommandProcess unasked = spillway("object", "recall", BUCKET, "--prefix", "2026/");
        assertThat(unasked.code()).isEqualTo(1);
        assertThat(unasked.out()).contains("20 objects", "archive class", "1 restores");
        assertThat(unasked.err()).contains("--yes");
        CommandProcess recalled = spillway("object", "recall", "--rule", "archive/cold", "--moved-since", "1d", "--yes",
                "--wait");
        done(recalled);
        assertThat(recalled.out()).contains("21 objects", "done");

        assertThat(head("film.mov").storageClass()).isNull();
        assertThat(get("film.mov")).isEqualTo(film);
        assertThat(get("2026/7")).isEqualTo(random(20_007, 7));
        assertThat(spillway("status").out()).doesNotContain("restores in target");
    }

    @Test
    @Tag("faults")
    void anArchiveIsEmptiedIntoAFolder() throws Exception {
        byte[] film = random(33 * MIB, 1);
        put("film.mov", film);
        for (int i = 0; i < 20; i++) {
            put("2026/" + i, random(20_000 + i, i));
        }
        addTarget();
        tierAll();
        assertThat(packs()).hasSize(2);
        done(spillway("target", "add", "shelf", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("shelf")));

        CommandProcess unasked = spillway("target", "evacuate", "cold", "--to", "shelf");
        assertThat(unasked.code()).isEqualTo(1);
        assertThat((unasked.out() + unasked.err()).replaceAll("\\s+", " ")).contains("21 objects in 2 remote objects",
                "2 restores are needed first, each of which takes hours", "--yes");
        done(spillway("target", "evacuate", "cold", "--to", "shelf", "--yes", "--wait"));

        assertThat(head("film.mov").storageClassAsString()).isEqualTo("shelf");
        assertThat(get("film.mov")).isEqualTo(film);
        assertThat(get("2026/7")).isEqualTo(random(20_007, 7));
    }

    private List<String> boto3(String key) throws Exception {
        PythonTool boto3 = PythonTool.installed("boto3", "/boto3/requirements.lock");
        Path script = folder.resolve("archive.py");
        try (InputStream resource = S3ArchiveIT.class.getResourceAsStream("/boto3/archive.py")) {
            Files.copy(resource, script);
        }
        PythonTool.Run run = boto3.run(List.of(script.toString(), appliance.s3().toString(), BUCKET, key),
                Map.of("AWS_SHARED_CREDENTIALS_FILE", data.resolve("credentials").toString(), "AWS_CONFIG_FILE",
                        folder.resolve("no-config").toString(), "PYTHONWARNINGS", "ignore"));
        assertThat(run.code()).as(run.output()).isZero();
        return run.output().lines().toList();
    }

    @Test
    @Tag("faults")
    void aMountNamesTheCommandThatRestoresAFile() throws Exception {
        put("film.mov", random(MIB, 1));
        addTarget();
        tierAll();
        try (MountProcess mount = new MountProcess(BUCKET, folder.resolve("mount"), data, appliance.s3())) {
            assertThat(mount.sh("! cat film.mov")).contains("Input/output error");
            assertThat(mount.log()).contains("spillway object recall " + BUCKET + "/film.mov");
            done(spillway("object", "recall", BUCKET + "/film.mov", "--wait"));
            assertThat(mount.path("film.mov")).hasBinaryContent(random(MIB, 1));
        }
    }
}
