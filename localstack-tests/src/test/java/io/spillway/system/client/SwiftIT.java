package io.spillway.system.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import io.spillway.system.identity.IdentityScripts;
import io.spillway.system.python.PythonTool;
import io.spillway.system.transfer.Operator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

/** Unmodified Swift clients against an appliance. */
class SwiftIT {
    @TempDir
    Path folder;

    @Test
    void swiftAndS3ShareObjectsAndPermissionsAcrossARestart() throws Exception {
        PythonTool python = PythonTool.installed("swift", "/clients/swift.lock");
        try (ApplianceProcess node = start()) {
            IdentityScripts.run(python, "swift_api.py", node, data(), login(node), "objects", "large_objects",
                    "versions", "permissions", "concurrent_changes", "before_restart");
            node.kill();
        }
        try (ApplianceProcess node = start()) {
            IdentityScripts.run(python, "swift_api.py", node, data(), login(node), "after_restart");
            Path exported = folder.resolve("exported");
            CommandProcess export = CommandProcess.within("bucket", "export", "exported", exported, "--checksum",
                    "--wait",
                    "--data", data());
            assertThat(export.code()).as(export.toString()).isNotZero();
            assertThat(export.toString()).contains("Swift segments").doesNotContain("slo", "dlo");
            assertThat(exported.toFile().list()).containsExactlyInAnyOrder("slo", "dlo", "whole", "replaced");
            assertThat(exported.resolve("slo")).hasSameBinaryContentAs(exported.resolve("whole"));
            assertThat(exported.resolve("dlo")).hasSameBinaryContentAs(exported.resolve("whole"));

            Path earlier = exportAfterDeletingSegments(node);
            assertThat(earlier.resolve("slo")).hasSameBinaryContentAs(exported.resolve("whole"));
            assertThat(earlier.resolve("dlo")).hasSameBinaryContentAs(exported.resolve("whole"));
        }
    }

    /** Returns a folder with the large objects as they were before their segments were deleted. */
    private Path exportAfterDeletingSegments(ApplianceProcess node) throws Exception {
        CommandLine cli = CommandLine.of(data());
        cli.done("policy apply --yes", Files.writeString(folder.resolve("history.yaml"), """
                apiVersion: spillway/v1
                policy: history
                applies: { account: default, containers: ["exported*"] }
                protect: { history: 7d }
                """));
        try (S3Client s3 = Operator.s3(node.s3(), ApplianceCredentials.of(data()))) {
            String segments = s3.listBuckets().buckets().stream().map(bucket -> bucket.name())
                    .filter(name -> name.matches("exported.+")).findAny().orElseThrow();
            for (String bucket : List.of("exported", segments)) {
                Poll.awaitThat("the history", Duration.ofMinutes(1), () -> CommandProcess
                        .within("bucket", "protection", bucket, "--data", data()).toString().contains("reaches back"));
            }
            Instant moment = Instant.now();
            s3.listObjectsV2(request -> request.bucket(segments)).contents()
                    .forEach(segment -> s3.deleteObject(request -> request.bucket(segments).key(segment.key())));
            Path earlier = folder.resolve("earlier");
            cli.done("bucket export exported --wait --exclude broken --as-of", moment, earlier);
            return earlier;
        }
    }

    @Test
    @Tag("programs")
    void rcloneAndResticReadBackWhatTheyWrote() throws Exception {
        try (ApplianceProcess node = start()) {
            run("rclone", node, Map.of("S3_ENDPOINT", node.s3().toString()));
            run("restic", node, Map.of());
        }
    }

    @Test
    @Tag("sso")
    void keystoneTokensReachTheirProjectUntilTheyAreRevoked() throws Exception {
        int port = FreePorts.reserve();
        try (ApplianceProcess node = start("swift.keystone.url=http://127.0.0.1:" + port + "/v3",
                "swift.keystone.cache=1s")) {
            run("keystone", node, Map.of("KEYSTONE_PORT", Integer.toString(port)));
        }
    }

    @Test
    void aSecondarySiteHasTokensMetadataAndLargeObjectsAndRefusesWrites() throws Exception {
        Path second = folder.resolve("second");
        try (ApplianceProcess node = start();
                ApplianceProcess secondary = ApplianceProcess
                        .start(ApplianceProcess.Launch.on(second).with("swift.address=127.0.0.1:0"))) {
            String invitation = new ObjectMapper()
                    .readTree(CommandProcess.within("site", "invite", "--json", "--data", second).out()).get("token")
                    .asText();
            CommandProcess.within("site", "add", "b", "--endpoint", secondary.s3(), "--invitation", invitation,
                    "--data", data());
            assertThat(CommandProcess.within("site", "replicate", "--buckets", "*", "--data", data()).code()).isZero();
            Files.writeString(folder.resolve("secondary"), login(secondary));
            IdentityScripts.run(PythonTool.installed("swift", "/clients/swift.lock"), "swift_api.py", node, data(),
                    login(node), "secondary_site");
        }
    }

    private Path data() {
        return folder.resolve("data");
    }

    private ApplianceProcess start(String... settings) throws Exception {
        return ApplianceProcess.start(ApplianceProcess.Launch.on(data()).with(
                Stream.concat(Stream.of("swift.address=127.0.0.1:0"), Stream.of(settings)).toArray(String[]::new)));
    }

    private static String login(ApplianceProcess node) throws IOException {
        return node.output().lines().filter(line -> line.startsWith("swift ")).toList().getLast()
                .substring("swift ".length());
    }

    private void run(String program, ApplianceProcess node, Map<String, String> environment) throws Exception {
        Path work = Files.createDirectory(folder.resolve(program));
        Path log = work.resolve("output.log");
        var key = ApplianceCredentials.of(data()).resolveCredentials();
        ProcessBuilder script = new ProcessBuilder("timeout", "--verbose", "9m",
                Path.of("programs", "swift_" + program + ".sh").toAbsolutePath().toString());
        script.environment().putAll(environment);
        script.environment()
                .putAll(Map.of("ST_AUTH", login(node), "ST_USER", key.accessKeyId(), "ST_KEY", key.secretAccessKey()));
        int code = script.directory(work.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start()
                .waitFor();
        assertThat(code).as(Files.readString(log)).isZero();
    }
}
