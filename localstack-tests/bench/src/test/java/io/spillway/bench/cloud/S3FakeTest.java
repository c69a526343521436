package io.spillway.bench.cloud;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.RunningChecksum;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** By the client that moves use. */
class S3FakeTest {
    private static final int PART = 300_000;
    private final byte[] bytes = new byte[2 * PART + 1];
    private S3Fake fake;
    private S3Client client;

    @BeforeEach
    void start() throws IOException {
        new Random(1).nextBytes(bytes);
        fake = S3Fake.start();
        client = S3Client.builder().endpointOverride(fake.endpoint()).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "any")))
                .httpClientBuilder(Apache5HttpClient.builder()).build();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        fake.close();
    }

    private String crc32c(int from, int end) {
        RunningChecksum crc = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        crc.update(bytes, from, end - from);
        return Base64.getEncoder().encodeToString(crc.digest());
    }

    private HeadObjectResponse head() {
        return client.headObject(head -> head.bucket("any").key("key"));
    }

    private void complete(String crcOfAll) {
        String upload = client.createMultipartUpload(create -> create.bucket("any").key("key")).uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += PART) {
            int end = Math.min(from + PART, bytes.length);
            int number = parts.size() + 1;
            String crc = crc32c(from, end);
            String etag = client.uploadPart(part -> part.bucket("any").key("key").uploadId(upload).partNumber(number)
                    .checksumCRC32C(crc), RequestBody.fromBytes(Arrays.copyOfRange(bytes, from, end))).eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        client.completeMultipartUpload(complete -> complete.bucket("any").key("key").uploadId(upload)
                .checksumCRC32C(crcOfAll).multipartUpload(all -> all.parts(parts)));
    }

    @Test
    void anObjectInPartsHasTheChecksumOfTheWhole() {
        complete(crc32c(0, bytes.length));

        assertThat(head().contentLength()).isEqualTo(bytes.length);
        assertThat(head().checksumCRC32C()).isEqualTo(crc32c(0, bytes.length));
    }

    @Test
    void otherBytesThanTheChecksumSaysAreRefused() {
        assertThatExceptionOfType(S3Exception.class).isThrownBy(() -> complete(crc32c(0, PART)))
                .withMessageContaining("400");
        assertThatExceptionOfType(S3Exception.class).isThrownBy(() -> client.putObject(
                put -> put.bucket("any").key("key").checksumCRC32C(crc32c(0, PART)), RequestBody.fromBytes(bytes)))
                .withMessageContaining("400");
    }

    @Test
    void callsForBackupsAreCountedApart() {
        client.putObject(put -> put.bucket("any").key("pack"), RequestBody.fromBytes(bytes));
        client.putObject(put -> put.bucket("any").key("cluster/backups/one"), RequestBody.fromBytes(bytes));
        client.headObject(head -> head.bucket("any").key("pack"));

        assertThat(fake.calls()).extracting(CallCount::uploads, CallCount::otherRequests, CallCount::forBackups)
                .containsExactly(1L, 1L, 1L);
        assertThat(fake.bytes()).isEqualTo(bytes.length);
    }
}
