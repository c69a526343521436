package io.spillway.system.namespace;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.function.CommandLine;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** The account "research" of a namespace, with the operator's command line for that namespace. */
record Tenant(CommandLine cli, String region, String keyId, String secret) {
    static final String BUCKET = "photos";
    static final Duration SOON = Duration.ofMinutes(2);

    static CommandLine cli(Path data, String namespace) {
        return new CommandLine(List.of("--data", data, "--namespace", namespace));
    }

    static Tenant create(Path data, String namespace, String region) throws IOException {
        JsonNode key = cli(data, namespace).json("key create --account research");
        return new Tenant(cli(data, namespace), region, key.get("accessKeyId").asText(),
                key.get("secretAccessKey").asText());
    }

    S3Client s3(RunningAppliance node) {
        return S3Client.builder().endpointOverride(node.s3()).region(Region.of(region)).forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(keyId, secret)))
                .build();
    }

    void createBucket(RunningAppliance node, String name) {
        try (S3Client s3 = s3(node)) {
            s3.createBucket(create -> create.bucket(name));
        }
    }

    /** Returns the HTTP status. A key that begins with "encrypted" gets server-side encryption. */
    int put(RunningAppliance node, String key, String text) {
        try (S3Client s3 = s3(node)) {
            return s3.putObject(put -> put.bucket(BUCKET).key(key)
                    .serverSideEncryption(key.startsWith("encrypted") ? "AES256" : null), RequestBody.fromString(text))
                    .sdkHttpResponse().statusCode();
        } catch (S3Exception e) {
            return e.statusCode();
        }
    }

    /** Returns the text, or the error code. */
    String get(RunningAppliance node, String key) {
        try (S3Client s3 = s3(node)) {
            return s3.getObjectAsBytes(get -> get.bucket(BUCKET).key(key)).asUtf8String();
        } catch (S3Exception e) {
            return e.awsErrorDetails().errorCode();
        }
    }

    /** Returns the body, followed by the HTTP status. */
    static String curl(Object... arguments) throws IOException {
        Process curl = new ProcessBuilder(
                Stream.concat(Stream.of("curl", "-sS", "--noproxy", "*", "-m", "60", "-w", " %{http_code}"),
                        Stream.of(arguments).map(Object::toString)).toList())
                .redirectErrorStream(true).start();
        return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
