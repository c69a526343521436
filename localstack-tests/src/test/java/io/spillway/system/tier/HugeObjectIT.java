package io.spillway.system.tier;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

import io.spillway.system.appliance.Poll;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

import static org.assertj.core.api.Assertions.assertThat;

/** An object whose length and offsets need more than 32 bits, on its way out and back. It takes 9 GiB of disk. */
@Tag("faults")
@ExtendWith(WithLocalStack.class)
class HugeObjectIT extends TierScenario {
    private static final String KEY = "film.mov";
    /** Several parts are in memory at once, in a heap that other test classes share. */
    private static final int PART = 8 * MIB;
    private static final long LENGTH = (4L << 30) + PART + 1001;
    /** Each part is these bytes behind its own number. */
    private static final byte[] STRETCH = random(PART, 1);

    private List<String> place = List.of();

    @Override
    List<String> place() {
        return place;
    }

    @Override
    List<String> inTarget() {
        return List.of();
    }

    private static byte[] part(long offset) {
        byte[] part = STRETCH.clone();
        ByteBuffer.wrap(part).putLong(offset);
        return Arrays.copyOf(part, (int) Math.min(PART, LENGTH - offset));
    }

    @Test
    void anObjectOfMoreThanFourGibibytesGoesToAFolderAndComesBack() throws Exception {
        place = List.of("--type", "directory", "--path", folder.resolve("target").toString(), "--encryption", "on");
        goAndComeBack();
    }

    @Test
    void theSameByS3(LocalStack cloud) throws Exception {
        String bucket = "huge-" + UUID.randomUUID();
        try (S3Client admin = S3Client.builder().region(Region.US_EAST_1).endpointOverride(cloud.endpoint())
                .forcePathStyle(true).credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .build()) {
            admin.createBucket(create -> create.bucket(bucket));
        }
        Path credentials = Files.writeString(folder.resolve("cloud-credentials"),
                "[default]\naws_access_key_id = test\naws_secret_access_key = test\n");
        place = List.of("--type", "s3", "--bucket", bucket, "--prefix", "spillway", "--endpoint",
                cloud.endpoint().toString(), "--region", "us-east-1", "--credentials", credentials.toString());
        goAndComeBack();
    }

    private void goAndComeBack() throws Exception {
        // Without the second compiler, the encryption takes a quarter of an hour.
        launch = launch.withJvmOptions("-XX:TieredStopAtLevel=4");
        killAndServe();
        upload();
        addTarget();
        tierAll();
        Poll.awaitThat("the local bytes are gone", PATIENCE, () -> quietly(this::localChunks) == 0);
        readsAsItWas();
        done(spillway("object", "recall", BUCKET + "/" + KEY, "--wait"));
        readsAsItWas();
    }

    private void upload() {
        String upload = client.createMultipartUpload(request -> request.bucket(BUCKET).key(KEY)).uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (long offset = 0; offset < LENGTH; offset += PART) {
            int number = parts.size() + 1;
            byte[] part = part(offset);
            parts.add(CompletedPart.builder().partNumber(number)
                    .eTag(client.uploadPart(request -> request.bucket(BUCKET).key(KEY).uploadId(upload)
                            .partNumber(number), RequestBody.fromBytes(part)).eTag())
                    .build());
        }
        client.completeMultipartUpload(request -> request.bucket(BUCKET).key(KEY).uploadId(upload)
                .multipartUpload(completed -> completed.parts(parts)));
    }

    private void readsAsItWas() throws Exception {
        assertThat(head(KEY).contentLength()).isEqualTo(LENGTH);
        // Over the border of 32 bits, and the last bytes.
        for (long first : List.of((4L << 30) - 5, LENGTH - 10)) {
            byte[] read = client.getObjectAsBytes(
                    request -> request.bucket(BUCKET).key(KEY).range("bytes=" + first + "-" + (first + 9)))
                    .asByteArray();
            for (int i = 0; i < read.length; i++) {
                long at = first + i;
                assertThat(read[i]).as("byte %d", at).isEqualTo(part(at - at % PART)[(int) (at % PART)]);
            }
            assertThat(read).hasSize(10);
        }
        try (InputStream body = client.getObject(request -> request.bucket(BUCKET).key(KEY))) {
            for (long offset = 0; offset < LENGTH; offset += PART) {
                byte[] expected = part(offset);
                // Not by AssertJ, which would print the whole part.
                assertThat(Arrays.equals(body.readNBytes(expected.length), expected))
                        .as("the bytes from %d on", offset).isTrue();
            }
            assertThat(body.read()).isEqualTo(-1);
        }
    }
}
