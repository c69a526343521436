package io.spillway.system.transfer;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.services.RealService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static io.spillway.system.transfer.Operator.objects;
import static org.assertj.core.api.Assertions.assertThat;

/** Imports from a real server: {@code ./mvnw verify -Ps3-services}. */
@Tag("s3-services")
abstract class RealSourceContract extends S3ImportContract {
    static RealService service;

    @AfterAll
    static void stopSource() throws IOException {
        service.close();
    }

    @Override
    URI endpoint() {
        return service.server().endpoint();
    }

    @Override
    AwsCredentials credentials() {
        return AwsBasicCredentials.create(service.key(), service.secret());
    }

    @Override
    String region() {
        return service.region();
    }

    /** Neither SeaweedFS nor Garage takes the SDK's signed trailers. */
    @Override
    S3Client source() {
        return S3Client.builder().region(Region.of(region())).endpointOverride(endpoint()).forcePathStyle(true)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .credentialsProvider(StaticCredentialsProvider.create(credentials())).build();
    }

    @Test
    void aMultipartObjectIsVerified() throws Exception {
        try (S3Client source = source()) {
            source.createBucket(request -> request.bucket("film"));
            putInParts(source, "film", "film", 8 << 20, 1 << 20);

            assertThat(operator.findings(operator.ask(command("film", "film", "--wait")))).isEmpty();
            assertThat(copy.getObjectAsBytes(request -> request.bucket("film").key("film").partNumber(2)).asByteArray())
                    .isEqualTo(Operator.bytes("film2", 1 << 20));
        }
    }

    /** A walk of the folders meets photos/ first, while S3 sorts photos-old/ first. */
    @Test
    void noKeyIsLostBetweenThePagesOfFoldersWithSimilarNames() throws Exception {
        try (S3Client source = source()) {
            source.createBucket(request -> request.bucket("paged"));
            if (keepsVersions()) {
                source.putBucketVersioning(
                        request -> request.bucket("paged").versioningConfiguration(it -> it.status("Enabled")));
            }
            IntStream.range(0, 1200).parallel()
                    .forEach(i -> put(source, "paged", (i < 600 ? "photos/" : "photos-old/") + (1000 + i), "x"));
            put(source, "paged", "photos-old/2198", "changed");
            source.deleteObject(request -> request.bucket("paged").key("photos-old/2199"));

            JsonNode job = operator.ask(command("paged", "paged", "--wait"));

            assertThat(versions(copy, "paged")).hasSize(keepsVersions() ? 1201 : 1199);
            assertThat(List.of(objects(job, "/plan"), objects(job, "/report/identical")))
                    .containsOnly(keepsVersions() ? 1202L : 1199L);
        }
    }
}
