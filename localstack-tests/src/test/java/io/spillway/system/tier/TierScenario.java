package io.spillway.system.tier;

import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

import static org.assertj.core.api.Assertions.assertThat;

/** An appliance with a bucket and a place for a target, and the steps that tests of the tier share. */
abstract class TierScenario {
    static final String BUCKET = "raw-films";
    static final String RECOVERY_KEY = "recovery-key";
    static final int MIB = 1 << 20;
    static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    Path folder;

    Path data;
    S3Client client;
    ApplianceProcess.Launch launch;
    RunningAppliance appliance;
    private boolean embedded;

    /** The words of {@code target add NAME} that make the test's own, empty place a target. */
    abstract List<String> place() throws Exception;

    /** Keys of everything that stands in the target. */
    abstract List<String> inTarget() throws Exception;

    /** Settings that let a test see within seconds what takes hours otherwise. */
    List<String> haste() {
        return List.of("tier.release-grace=1s", "tier.garbage-grace=1s", "tier.max-upload-time=1s",
                "tier.interval=200ms");
    }

    @BeforeEach
    void start(TestInfo test) throws Exception {
        embedded = test.getTestMethod().orElseThrow().isAnnotationPresent(Embedded.class);
        data = folder.resolve("data");
        launch = ApplianceProcess.Launch.on(data).with("metachunk.size=1MiB").with(haste().toArray(String[]::new));
        serve();
        client.createBucket(create -> create.bucket(BUCKET));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        appliance.close();
    }

    void serve() throws Exception {
        appliance = embedded ? EmbeddedAppliance.start(launch) : ApplianceProcess.start(launch);
        client = client(appliance.s3());
    }

    /** Starts the node in the tests' JVM, which is cheaper than a process. It cannot be killed afterwards. */
    void serveEmbedded() throws Exception {
        embedded = true;
        serve();
    }

    S3Client client(URI s3) throws Exception {
        return client(s3, ApplianceCredentials.of(data));
    }

    /** With a key as {@code key create} prints it. */
    S3Client clientOf(Path key) throws Exception {
        Map<String, String> lines = Files.readAllLines(key).stream().filter(line -> line.contains(" = "))
                .map(line -> line.split(" = ", 2)).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        return client(appliance.s3(), StaticCredentialsProvider.create(AwsBasicCredentials
                .create(lines.get("aws_access_key_id"), lines.get("aws_secret_access_key"))));
    }

    private static S3Client client(URI s3, AwsCredentialsProvider credentials) {
        return S3Client.builder().endpointOverride(s3).credentialsProvider(credentials)
                .region(Region.US_EAST_1).forcePathStyle(true)
                .overrideConfiguration(override -> override.retryStrategy(retries -> retries.maxAttempts(1))).build();
    }

    ApplianceProcess process() {
        assertThat(embedded).as("a test that signals its node cannot be @Embedded").isFalse();
        return (ApplianceProcess) appliance;
    }

    void killAndServe() throws Exception {
        client.close();
        process().kill();
        appliance.close();
        serve();
    }

    CommandProcess spillway(Object... words) throws Exception {
        List<Object> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--data", data));
        CommandProcess command = CommandProcess.within(all.toArray());
        if (all.subList(0, 2).equals(List.of("target", "add"))) {
            if (keepRecoveryKey(command)) {
                assertThat(spillway("key", "recovery", "check", "--recovery-key", folder.resolve(RECOVERY_KEY)).out())
                        .contains("this is the recovery key");
            }
        }
        return command;
    }

    /** Runs a command on a terminal, and answers its questions. */
    CommandProcess answering(String words, String... answers) throws Exception {
        List<String> command = CommandProcess.builder(Map.of(), (Object[]) words.split(" ")).command();
        Path out = folder.resolve("terminal");
        Process terminal = new ProcessBuilder("script", "-qec",
                "'" + String.join("' '", command) + "' --data '" + data + "'", "/dev/null").redirectErrorStream(true)
                .redirectOutput(out.toFile()).start();
        try (Writer typed = terminal.outputWriter()) {
            for (String answer : answers) {
                typed.write(answer + "\n");
            }
            typed.flush();
            assertThat(terminal.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).as("it ends").isTrue();
        } finally {
            terminal.destroyForcibly();
        }
        return new CommandProcess(terminal.exitValue(), Files.readString(out).replaceAll("\\s+", " "), "");
    }

    void done(CommandProcess command) {
        assertThat(command.code()).as(command.err() + command.out()).isZero();
    }

    void addTarget(String... more) throws Exception {
        List<Object> words = new ArrayList<>(List.of("target", "add", "cold"));
        words.addAll(place());
        words.addAll(List.of(more));
        words.add("--json");
        done(spillway(words.toArray()));
    }

    /** Stores the recovery key that a command has shown, and returns whether it has shown one. */
    boolean keepRecoveryKey(CommandProcess command) throws Exception {
        Matcher key = Pattern.compile("([A-Z2-7]{4}-){13}[A-Z2-7]{4}").matcher(command.out());
        if (!key.find()) {
            return false;
        }
        Files.writeString(folder.resolve(RECOVERY_KEY), key.group().toLowerCase(Locale.ROOT) + "\n");
        return true;
    }

    Path policy(String then) throws Exception {
        return policy("archive", "default", then);
    }

    private Path policy(String name, String account, String then) throws Exception {
        return Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: %s
                applies: { account: %s, containers: ["raw-*"] }
                rules:
                  - { name: notes stay, when: object.extension == "md", then: { hold: {} } }
                  - { name: cold, when: object.age > days(30), then: %s }
                """.formatted(name, account, then));
    }

    /** Offloads a file that is large enough to go in parts, and reads it back. */
    void offloadALargeFile() throws Exception {
        appliance.close();
        client.close();
        launch = ApplianceProcess.Launch.on(data);
        serveEmbedded();
        byte[] film = random(70 * MIB, 9);
        Path file = Files.write(Files.createDirectory(folder.resolve("share")).resolve("film.mov"), film);
        Files.setAttribute(Files.setLastModifiedTime(file, FileTime.fromMillis(1)), "lastAccessTime",
                FileTime.fromMillis(1));
        addTarget();
        done(spillway("policy", "apply", policy("{ tier: cold }"), "--yes"));

        done(spillway("bucket", "offload", file.getParent(), BUCKET, "--wait"));

        assertThat(localChunks()).isZero();
        assertThat(packs()).hasSize(1);
        assertThat(Arrays.mismatch(get("film.mov"), film)).isEqualTo(-1);
    }

    static Instant inAMonth() {
        return Instant.now().plus(Duration.ofDays(31));
    }

    /** Moves everything that is over 30 days old in a month from now, and waits until the local bytes are let go. */
    String tierAll() throws Exception {
        return tierAll("default");
    }

    String tierAll(String account) throws Exception {
        String name = account.equals("default") ? "archive" : "archive-of-" + account;
        done(spillway("policy", "apply", policy(name, account, "{ tier: cold }"), "--yes"));
        CommandProcess run = spillway("policy", "run", name, "--at", inAMonth(), "--wait", "--json");
        done(run);
        return run.out();
    }

    void put(String key, byte[] body) {
        client.putObject(request -> request.bucket(BUCKET).key(key), RequestBody.fromBytes(body));
    }

    byte[] get(String key) {
        return client.getObjectAsBytes(request -> request.bucket(BUCKET).key(key)).asByteArray();
    }

    HeadObjectResponse head(String key) {
        return client.headObject(request -> request.bucket(BUCKET).key(key).checksumMode(ChecksumMode.ENABLED));
    }

    static byte[] random(int length, long seed) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    long localChunks() throws Exception {
        try (Stream<Path> files = LiveFolder.walk(data.resolve("volume"))) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{32}")).count();
        }
    }

    List<String> packs() throws Exception {
        return inTarget().stream().filter(key -> key.endsWith(".pack")).toList();
    }

    /** What heads tell, without whose answers they are. */
    List<String> heads(String... keys) {
        return Stream.of(keys).map(key -> head(key).toString()).toList();
    }

    CommandProcess restore(Object... more) throws Exception {
        List<Object> words = new ArrayList<>(List.of("backup", "restore", "--yes", "--from", "cold"));
        words.addAll(place());
        if (Files.exists(folder.resolve(RECOVERY_KEY))) {
            words.addAll(List.of("--recovery-key", folder.resolve(RECOVERY_KEY)));
        }
        words.addAll(List.of(more));
        return spillway(words.toArray());
    }

    void multipart(String key, byte[] body, int partBytes) {
        String upload = client.createMultipartUpload(request -> request.bucket(BUCKET).key(key)).uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int offset = 0; offset < body.length; offset += partBytes) {
            byte[] part = Arrays.copyOfRange(body, offset, Math.min(body.length, offset + partBytes));
            int number = parts.size() + 1;
            String etag = client.uploadPart(request -> request.bucket(BUCKET).key(key).uploadId(upload)
                    .partNumber(number), RequestBody.fromBytes(part)).eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        client.completeMultipartUpload(request -> request.bucket(BUCKET).key(key).uploadId(upload)
                .multipartUpload(completed -> completed.parts(parts)));
    }

    void range(String key, byte[] body, int first, int last) {
        byte[] read = client.getObjectAsBytes(
                request -> request.bucket(BUCKET).key(key).range("bytes=" + first + "-" + last)).asByteArray();
        assertThat(read).as("%s from %d to %d", key, first, last)
                .isEqualTo(Arrays.copyOfRange(body, first, last + 1));
    }

    /** A count that a poll asks for. */
    interface Count {
        long now() throws Exception;
    }

    static long quietly(Count count) {
        try {
            return count.now();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
