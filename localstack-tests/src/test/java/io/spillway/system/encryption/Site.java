package io.spillway.system.encryption;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
/** An appliance, its command line, and a client for one bucket. */
final class Site implements AutoCloseable {
    static final String BUCKET = "secrets";
    static final String SSE = "x-amz-server-side-encryption";
    static final Map<String, String> PLAIN = Map.of();
    static final Map<String, String> S3 = Map.of(SSE, "AES256");
    static final Map<String, String> CUSTOMER = customer("a");
    static final Map<String, Map<String, String>> KINDS = Map.of("s3", S3, "kms", kms("payroll"), "customer", CUSTOMER);
    static final Duration SOON = Duration.ofMinutes(2);
    /** Not a multiple of the cipher's block. */
    static final int PART = (5 << 20) + 7;
    private static final String MARKER = "confidential text ";

    final Launch launch;
    final RunningAppliance process;
    S3Client s3;

    Site(Launch launch) throws IOException, InterruptedException {
        this(launch, ApplianceProcess.start(launch));
    }

    private Site(Launch launch, RunningAppliance process) throws IOException {
        this.launch = launch;
        this.process = process;
        s3 = client(launch).build();
    }

    static Site embedded(Path data) throws IOException {
        return new Site(on(data), EmbeddedAppliance.start(on(data)));
    }

    static Launch on(Path data) {
        return Launch.on(data).with("s3.sse-c-over-http=true", "metachunk.size=1MiB", "tier.release-grace=1s",
                "tier.interval=200ms");
    }

    S3ClientBuilder client(Launch credentials) throws IOException {
        return S3Client.builder().endpointOverride(process.s3())
                .credentialsProvider(ApplianceCredentials.of(credentials.data()))
                .region(Region.US_EAST_1).forcePathStyle(true)
                .overrideConfiguration(override -> override.retryStrategy(retries -> retries.maxAttempts(1)));
    }

    Site withKeyOf(Launch other) throws IOException {
        s3.close();
        s3 = client(other).build();
        return this;
    }

    Site withBucket() {
        s3.createBucket(create -> create.bucket(BUCKET));
        return this;
    }

    static Map<String, String> kms(String keyId) {
        return Map.of(SSE, "aws:kms", SSE + "-aws-kms-key-id", keyId);
    }

    static Map<String, String> customer(String letter) {
        byte[] key = letter.repeat(32).getBytes(StandardCharsets.US_ASCII);
        return Map.of(SSE + "-customer-algorithm", "AES256", SSE + "-customer-key",
                Base64.getEncoder().encodeToString(key),
                SSE + "-customer-key-md5", Base64.getEncoder().encodeToString(md5(key)));
    }

    static byte[] md5(byte[] bytes) {
        try {
            return MessageDigest.getInstance("MD5").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The headers that reads and parts repeat. */
    static Map<String, String> keyOf(Map<String, String> kind) {
        return kind.containsKey(SSE) ? PLAIN : kind;
    }

    static AwsRequestOverrideConfiguration with(Map<String, String> headers) {
        var request = AwsRequestOverrideConfiguration.builder();
        headers.forEach(request::putHeader);
        return request.build();
    }

    static byte[] text(int length) {
        return Arrays.copyOf(MARKER.repeat(length / MARKER.length() + 1).getBytes(StandardCharsets.US_ASCII), length);
    }

    static List<Path> filesWithPlaintext(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = LiveFolder.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(MARKER)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    static void refused(int status, String code, Runnable request) {
        assertThatThrownBy(request::run).isInstanceOfSatisfying(S3Exception.class,
                e -> assertThat(e.statusCode() + " " + e.awsErrorDetails().errorCode())
                        .startsWith(status + " " + code));
    }

    PutObjectResponse put(String key, int length, Map<String, String> kind) {
        return s3.putObject(put -> put.bucket(BUCKET).key(key).overrideConfiguration(with(kind)),
                RequestBody.fromBytes(text(length)));
    }

    byte[] get(String key, Map<String, String> headers) {
        return s3.getObjectAsBytes(get -> get.bucket(BUCKET).key(key).overrideConfiguration(with(headers)))
                .asByteArray();
    }

    HeadObjectResponse head(String key, Map<String, String> headers) {
        return s3.headObject(head -> head.bucket(BUCKET).key(key).overrideConfiguration(with(headers)));
    }

    String begin(String key, Map<String, String> kind) {
        return s3.createMultipartUpload(create -> create.bucket(BUCKET).key(key).overrideConfiguration(with(kind)))
                .uploadId();
    }

    CompletedPart part(String key, String upload, int number, byte[] body, Map<String, String> headers) {
        return CompletedPart.builder().partNumber(number)
                .eTag(s3.uploadPart(part -> part.bucket(BUCKET).key(key).uploadId(upload)
                        .partNumber(number).overrideConfiguration(with(headers)), RequestBody.fromBytes(body)).eTag())
                .build();
    }

    void complete(String key, String upload, CompletedPart... parts) {
        s3.completeMultipartUpload(
                complete -> complete.bucket(BUCKET).key(key).uploadId(upload).multipartUpload(all -> all.parts(parts)));
    }

    /** Writes an empty, an inline, a chunked and a multipart object of each kind. */
    void putAll() {
        KINDS.forEach((name, kind) -> {
            List.of(0, 100, 1_100_000).forEach(length -> put(name + length, length, kind));
            String upload = begin(name, kind);
            CompletedPart last = part(name, upload, 7, Arrays.copyOfRange(text(PART + 99), PART, PART + 99),
                    keyOf(kind));
            complete(name, upload, part(name, upload, 2, text(PART), keyOf(kind)), last);
        });
    }

    void assertAllReadable() {
        KINDS.forEach((name, kind) -> {
            List.of(0, 100, 1_100_000).forEach(length -> assertText(name + length, length, kind));
            assertText(name, PART + 99, kind);
            for (int first : List.of(1, (1 << 20) - 5, PART - 21, PART, PART + 17)) {
                Map<String, String> headers = new HashMap<>(keyOf(kind));
                headers.put("Range", "bytes=" + first + "-" + (first + 49));
                assertThat(get(name, headers)).isEqualTo(Arrays.copyOfRange(text(first + 50), first, first + 50));
            }
        });
    }

    void assertText(String key, int length, Map<String, String> kind) {
        assertThat(Arrays.mismatch(get(key, keyOf(kind)), text(length))).as("the first wrong byte of %s", key)
                .isEqualTo(-1);
    }

    CommandProcess run(Object... words) {
        return CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", launch.data(), "--json")).toArray());
    }

    JsonNode ask(Object... words) throws IOException {
        CommandProcess answer = run(words);
        assertThat(answer.code()).as(answer.err() + answer.out()).isZero();
        return new ObjectMapper().readTree(answer.out());
    }

    /** Moves the bucket's objects to the target "cold". */
    void tierAll(Path scratch) throws IOException {
        assertThat(runTieringPolicy(scratch)).matches(run -> run.code() == 0);
    }

    /** Without a recovery key, encrypted objects reach the target and keep their local copies. */
    void uploadAll(Path scratch) throws IOException {
        assertThat(runTieringPolicy(scratch))
                .matches(run -> run.code() == 4 && run.out().contains("key recovery rotate"));
    }

    private CommandProcess runTieringPolicy(Path scratch) throws IOException {
        ask("policy", "apply", Files.writeString(scratch.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: all
                applies: { containers: [secrets] }
                rules: [{ name: cold, when: object.age > days(1), then: { tier: cold } }]
                """), "--yes");
        return run("policy", "run", "all", "--at", Instant.now().plus(Duration.ofDays(2)), "--wait");
    }

    void replicateTo(Site other) throws IOException {
        ask("site", "add", "b", "--endpoint", other.process.s3(), "--invitation",
                other.ask("site", "invite").get("token").asText());
        ask("site", "replicate", "--buckets", "*");
    }

    @Override
    public void close() throws IOException {
        s3.close();
        process.close();
    }
}
