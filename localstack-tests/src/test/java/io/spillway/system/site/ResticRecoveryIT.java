package io.spillway.system.site;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A site is lost while a large pack of a real restic is on the slow lines to its secondary and its target, and the
 * index and snapshot that refer to the pack are acknowledged. The repository must be sound after either recovery.
 */
class ResticRecoveryIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String BUCKET = "backups";
    /** The lowest limit there is. The large file needs two minutes. */
    private static final String SLOW_LINE = "512KiB/s";
    private static final int LARGE_FILE_BYTES = 60 << 20;
    /** An unordered bucket lets later writes overtake an object after ten seconds. */
    private static final Duration OVERTAKING_TIME = Duration.ofSeconds(12);

    @TempDir
    Path folder;
    private String restic;
    private AwsCredentialsProvider credentials;

    @Test
    @Tag("faults") // WriteOrderTest, CatchUpTest and RecoveryPointTest cover its steps
    void theRepositoryIsSoundAfterAFailoverAndAfterARestore() throws Exception {
        restic = run(new ProcessBuilder(Path.of("programs/restic_path.sh").toAbsolutePath().toString())).lines()
                .toList().getLast();
        Path target = folder.resolve("cold");
        Launch first = Launch.on(folder.resolve("a"));
        Launch second = Launch.on(folder.resolve("b"));
        CommandLine primary = CommandLine.of(first.data());
        CommandLine secondary = CommandLine.of(second.data());
        try (ApplianceProcess a = ApplianceProcess.start(first); ApplianceProcess b = ApplianceProcess.start(second)) {
            credentials = ApplianceCredentials.of(first.data());
            protectAndReplicate(primary, target, b, secondary.json("site invite").get("token").asText());
            restic(a, "init");
            backUp(a, "small", 20_000);
            Instant backedUp = Instant.now();
            await("the first snapshot is protected", primary, "bucket protection " + BUCKET,
                    status -> isAfter(status.path("recoveryPoint"), backedUp));
            await("the first snapshot is replicated", secondary, "site status",
                    status -> isAfter(status.path("complete"), backedUp));

            backUp(a, "large", LARGE_FILE_BYTES);
            await("the pack is on its way to the target", primary, "job activity",
                    activity -> activity.findParents("running").stream().anyMatch(work -> work.get("running")
                            .asBoolean()
                            && work.path("bytes").asLong() + work.path("bytesLeft").asLong() >= LARGE_FILE_BYTES / 4));
            primary.done("backup create --to cold");
            await("the pack holds up replication", primary, "site status",
                    status -> status.at("/buckets/0/lagMillis").asLong() > OVERTAKING_TIME.toMillis()
                            || status.at("/buckets/0/late").asLong() > 0);
            assertThat(snapshots(a)).hasSize(2);
            a.kill();
            // Each recovery takes its target over.
            run(new ProcessBuilder("cp", "-a", target.toString(), folder.resolve("copy").toString()));

            CommandProcess promotion = secondary.run("site promote --lost --yes");
            assertThat(promotion.code()).as("%s", promotion).isZero();
            assertThat(promotion.out().split("this site is now the primary", -1)).as("the question and the result")
                    .hasSize(2).allSatisfy(
                            text -> assertThat(text.replaceAll("\\s+", " "))
                                    .containsPattern(
                                            "Target cold is newer than this site: its backup of bucket backups is"
                                                    + " \\d+ changes and \\d+ s ahead")
                                    .contains("spillway site catch-up"));
            assertThat(secondary.done("site catch-up")).as("the index must not arrive without its pack")
                    .doesNotContain("may lack");
            assertSound(b, "after-failover");
        }

        Launch third = Launch.on(folder.resolve("c"));
        CommandProcess restore = CommandLine.of(third.data()).run("backup restore --yes --from cold --type directory",
                "--path", folder.resolve("copy"), "--recovery-key", SuppliedKey.FILE, "--master-key",
                first.data().resolve("master.key"));
        assertThat(restore.code()).as("%s", restore).isIn(0, 4);
        try (ApplianceProcess c = ApplianceProcess.start(third)) {
            CommandLine restored = CommandLine.of(third.data());
            restored.done("site remove --yes");
            assertSound(c, "after-restore");
            assertThat(restored.done("bucket later-writes list", BUCKET)).as("what reached the target without the pack")
                    .contains("index/", "snapshots/");
        }
    }

    private void protectAndReplicate(CommandLine primary, Path target, ApplianceProcess secondary, String invitation)
            throws IOException {
        primary.done("target add cold --type directory --off-site --bandwidth " + SLOW_LINE, "--path", target,
                "--recovery-key", SuppliedKey.FILE);
        primary.done("policy apply --yes", Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: protect
                applies: { account: default, containers: ["*"] }
                protect: { target: cold, every: 10s }
                """));
        primary.done("site add b --share-credentials --buckets * --bandwidth " + SLOW_LINE, "--endpoint",
                secondary.s3(), "--invitation", invitation);
    }

    private void backUp(ApplianceProcess site, String name, int size) throws Exception {
        byte[] content = new byte[size];
        new Random(size).nextBytes(content);
        Files.write(Files.createDirectories(folder.resolve("files")).resolve(name), content);
        restic(site, "backup", "--pack-size", "64", "files");
    }

    private void assertSound(ApplianceProcess site, String output) throws Exception {
        assertThat(snapshots(site)).as("the snapshots %s", output).hasSize(1);
        // The lock of the lost backup was written before its pack.
        restic(site, "unlock");
        restic(site, "check", "--read-data");
        restic(site, "restore", "latest", "--target", output);
        assertThat(folder.resolve(output).resolve("files/small")).hasSameBinaryContentAs(folder.resolve("files/small"));
    }

    private List<String> snapshots(ApplianceProcess site) {
        try (Bucket bucket = new Bucket(site.s3(), credentials, BUCKET)) {
            return bucket.keys().stream().filter(key -> key.startsWith("snapshots/")).toList();
        }
    }

    private static boolean isAfter(JsonNode time, Instant other) {
        return time.isTextual() && Instant.parse(time.asText()).isAfter(other);
    }

    private static void await(String what, CommandLine site, String command, Predicate<JsonNode> condition)
            throws IOException {
        assertThat(Poll.until(SOON,
                () -> Optional.of(JSON.readTree(site.run(command + " --json").out())).filter(condition), () -> true))
                .as(what)
                .isPresent();
    }

    /** Restic retries an unreadable pack for a quarter of an hour, hence the timeout. */
    private void restic(ApplianceProcess site, String... words) throws Exception {
        AwsCredentials key = credentials.resolveCredentials();
        var command = new ProcessBuilder(
                Stream.concat(Stream.of("timeout", "1m", restic, "--no-cache"), Stream.of(words)).toList());
        command.environment().clear();
        command.environment().putAll(Map.of("RESTIC_REPOSITORY", "s3:" + site.s3().resolve("/" + BUCKET),
                "RESTIC_PASSWORD", "test", "AWS_ACCESS_KEY_ID", key.accessKeyId(), "AWS_SECRET_ACCESS_KEY",
                key.secretAccessKey(), "AWS_DEFAULT_REGION", "us-east-1", "HOME", folder.toString(), "TMPDIR",
                folder.toString()));
        run(command);
    }

    private String run(ProcessBuilder command) throws IOException, InterruptedException {
        Path log = folder.resolve("output.log");
        int code = command.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start()
                .waitFor();
        String output = Files.readString(log);
        assertThat(code).as("%s printed:%n%s", command.command(), output).isZero();
        return output;
    }
}
