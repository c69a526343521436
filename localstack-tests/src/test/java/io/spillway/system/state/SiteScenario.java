package io.spillway.system.state;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;

/** Appliances that are driven by the command line and the AWS SDK. */
abstract class SiteScenario {
    static final Duration SOON = Duration.ofMinutes(3);

    @TempDir
    Path folder;
    final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    final class Site {
        final Path data;
        final CommandLine cli;
        final RunningAppliance node;

        Site(Path data, RunningAppliance node) {
            this.data = data;
            this.cli = CommandLine.of(data);
            this.node = node;
        }

        void kill() throws InterruptedException {
            ((ApplianceProcess) node).kill();
        }

        S3Client s3() throws IOException {
            return s3(ApplianceCredentials.of(data));
        }

        S3Client s3(AwsCredentialsProvider key) {
            S3Client client = S3Client.builder().endpointOverride(node.s3()).region(Region.US_EAST_1)
                    .forcePathStyle(true).credentialsProvider(key)
                    .httpClientBuilder(Apache5HttpClient.builder()).build();
            open.push(client);
            return client;
        }

        AwsCredentialsProvider newKey(String account) throws IOException {
            JsonNode key = cli.json("key create --account " + account);
            return StaticCredentialsProvider.create(
                    AwsBasicCredentials.create(key.get("accessKeyId").asText(), key.get("secretAccessKey").asText()));
        }

        String newAdminKey(String name) throws IOException {
            return cli.json("key admin create --role viewer " + name).get("token").asText();
        }

        boolean admits(AwsCredentialsProvider key) {
            try {
                return s3(key).listBuckets().sdkHttpResponse().isSuccessful();
            } catch (S3Exception e) {
                assertThat(e.statusCode()).isEqualTo(403);
                return false;
            }
        }

        boolean admits(String token) throws Exception {
            try (var client = HttpClient.newHttpClient()) {
                int status = client.send(
                        HttpRequest.newBuilder(node.admin().resolve("/v1/targets"))
                                .header("Authorization", "Bearer " + token).build(),
                        HttpResponse.BodyHandlers.discarding()).statusCode();
                assertThat(status).isIn(200, 401);
                return status == 200;
            }
        }

        void apply(String policy, String bucket, String action, String... lines) throws IOException {
            cli.done("policy apply --yes", Files.writeString(folder.resolve("policy.yaml"), """
                    apiVersion: spillway/v1
                    policy: %s
                    applies: { containers: [%s] }
                    rules: [{ name: all, when: object.size > 0, then: { %s } }]
                    """.formatted(policy, bucket, action) + String.join("\n", lines)));
        }

        void pair(Site secondary, String buckets, Object... options) throws IOException {
            startPairing(secondary, buckets, options);
            sync();
        }

        void startPairing(Site secondary, String buckets, Object... options) throws IOException {
            cli.done("site add b --endpoint " + secondary.node.s3() + " --invitation "
                    + secondary.cli.json("site invite").get("token").asText(), options);
            cli.done("site replicate --buckets", buckets);
        }

        void sync() throws IOException {
            await("site verify");
        }

        void await(String command) throws IOException {
            Poll.awaitThat(command, SOON, () -> cli.run(command).code() == 0);
        }

        /** The output of a drill that fails, on one line. */
        String failedDrill() {
            CommandProcess drill = cli.run("site drill");
            assertThat(drill.code()).as(drill.out() + drill.err()).isEqualTo(4);
            return drill.out().replaceAll("\\s+", " ");
        }
    }

    Site start(String name, String... settings) throws Exception {
        return opened(name, EmbeddedAppliance.start(launch(name).with(settings)));
    }

    /** Starts a site that the test will kill. */
    Site startProcess(String name) throws Exception {
        return opened(name, ApplianceProcess.start(launch(name)));
    }

    private Launch launch(String name) {
        return Launch.on(folder.resolve(name)).with("tier.release-grace=0s");
    }

    private Site opened(String name, RunningAppliance node) {
        open.push(node);
        return new Site(folder.resolve(name), node);
    }

    static void put(S3Client s3, String bucket, String key, String text) {
        if (s3.listBuckets().buckets().stream().noneMatch(known -> known.name().equals(bucket))) {
            s3.createBucket(request -> request.bucket(bucket));
        }
        s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromString(text));
    }

    static String get(S3Client s3, String bucket, String key) {
        return s3.getObjectAsBytes(request -> request.bucket(bucket).key(key)).asUtf8String();
    }
}
