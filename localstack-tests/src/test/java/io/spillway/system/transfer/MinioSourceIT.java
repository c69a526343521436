package io.spillway.system.transfer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.Map;

import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/** Imports from a real MinIO server, whose program {@code -Dspillway.minio} names. */
@EnabledIfSystemProperty(named = "spillway.minio", matches = ".+")
class MinioSourceIT extends S3ImportContract {
    private static final AwsCredentials KEY = AwsBasicCredentials.create("importer", "a-secret-of-this-test");
    private static Process minio;
    private static URI endpoint;

    @BeforeAll
    static void startSource() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoint = URI.create("http://127.0.0.1:" + free.getLocalPort());
        }
        ProcessBuilder server = new ProcessBuilder(System.getProperty("spillway.minio"), "server", "--address",
                endpoint.getAuthority(), home.resolve("minio").toString()).redirectErrorStream(true)
                .redirectOutput(home.resolve("minio.log").toFile());
        server.environment().putAll(Map.of("MINIO_ROOT_USER", KEY.accessKeyId(), "MINIO_ROOT_PASSWORD",
                KEY.secretAccessKey(), "MINIO_BROWSER", "off", "MINIO_UPDATE", "off"));
        minio = server.start();
        try (S3Client client = Operator.s3(endpoint, StaticCredentialsProvider.create(KEY))) {
            Poll.awaitThat("MinIO answers", Operator.SOON, () -> {
                try {
                    return client.listBuckets().buckets().isEmpty();
                } catch (SdkException _) {
                    return false;
                }
            });
        }
    }

    @AfterAll
    static void stopSource() throws InterruptedException {
        minio.destroyForcibly().waitFor();
    }

    @Override
    URI endpoint() {
        return endpoint;
    }

    @Override
    AwsCredentials credentials() {
        return KEY;
    }
}
