package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.disk.LoopDisk;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

import static io.spillway.system.transfer.Operator.id;
import static io.spillway.system.transfer.Operator.objects;
import static io.spillway.system.transfer.Operator.oldFile;
import static io.spillway.system.transfer.Operator.sh;
import static org.assertj.core.api.Assertions.assertThat;

/** Offloads that need an appliance of their own: a small disk, a kill, a second site, a cloud. */
@Tag("faults")
class OffloadInTroubleIT {
    private static final String OLD = "{ name: old, when: object.idle > days(730), then: { tier: cold } }";

    @TempDir(factory = OnDisk.class)
    private Path folder;

    /** The default temporary folder may be in memory, and a target here grows to 11 GB. */
    static final class OnDisk implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            return Files.createTempDirectory(Path.of("target").toRealPath(), "offload");
        }
    }

    private void addTargetAndPolicy(Operator operator) throws IOException {
        operator.ask("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("cold"));
        operator.apply("archive", OLD);
    }

    private void assertExportEquals(Operator operator, Path share) throws Exception {
        Path copy = Files.createTempDirectory(folder, "export");
        operator.ask("bucket", "export", "archive", copy, "--wait");
        sh(share, "diff -r . '" + copy + "'");
    }

    @Test
    void aShareOfTwentyDisksAndAFileOfTwoSurviveAKillAndTheLossOfTheNode() throws Exception {
        Path share = folder.resolve("share");
        for (int i = 0; i < 2000; i++) {
            if (i % 10 == 0 && i >= 20) {
                // Hard links save space here, and each is uploaded on its own.
                Files.createLink(share.resolve(i % 20 + "/" + i), share.resolve("0/0"));
            } else {
                oldFile(share, i % 20 + "/" + i, i % 10 == 0 ? 46 << 20 : 100_000);
            }
        }
        sh(share, "head -c 1100M /dev/urandom > 0/huge; touch -d 2015-01-01 0/huge");
        Operator restored = new Operator(folder.resolve("restored"));
        long diskBytes = 520L << 20;
        try (LoopDisk disk = LoopDisk.make(LoopDisk.Kind.EXT4, folder, diskBytes)) {
            Launch launch = Launch.on(disk.mountPoint().resolve("data"));
            Operator operator = new Operator(launch.data());
            String id;
            try (ApplianceProcess appliance = ApplianceProcess.start(launch)) {
                addTargetAndPolicy(operator);
                id = id(operator.ask("bucket", "offload", share, "archive", "--every", "7d"));
                operator.await(id, job -> objects(job, "/progress/copied") > 50);
                appliance.kill();
            }
            try (ApplianceProcess appliance = ApplianceProcess.start(launch)) {
                JsonNode done = operator.awaitExit(0, id);
                assertThat(objects(done, "/report/identical")).isEqualTo(2021);
                assertThat(done.requiredAt("/report/identical/bytes").asLong()).isGreaterThan(20 * diskBytes);
                appliance.kill();
            }
            CommandProcess restore = restored.run("backup", "restore", "--from", "cold", "--type", "directory",
                    "--path",
                    folder.resolve("cold"),
                    "--master-key", launch.data().resolve("master.key"), "--yes");
            assertThat(restore.code()).as(restore.out() + restore.err()).isZero();
        }
        try (ApplianceProcess _ = ApplianceProcess.start(Launch.on(restored.data()))) {
            assertExportEquals(restored, share);
            assertThat(restored.ask("bucket", "source", "list").at("/0/every").asText()).isEqualTo("7 days");
        }
    }

    @Test
    void aMissingTargetDelaysTheOffloadAndAMissingMountFailsTheNext() throws Exception {
        Path share = oldFile(folder, "share/file", 1000).getParent();
        Operator operator = new Operator(folder.resolve("data"));
        try (RunningAppliance _ = EmbeddedAppliance.start(Launch.on(operator.data()))) {
            addTargetAndPolicy(operator);
            try (LoopDisk below = LoopDisk.make(LoopDisk.Kind.EXT4, share, 32L << 20)) {
                oldFile(below.mountPoint(), "inside", 1000);
                Files.move(folder.resolve("cold"), folder.resolve("away"));
                String id = id(operator.ask("bucket", "offload", share, "archive"));
                operator.await(id, job -> job.get("problem").asText().contains("target cold"));
                // On many shares, the failed attempt would have left this trace.
                sh(share, "cat file > /dev/null");
                Files.move(folder.resolve("away"), folder.resolve("cold"));
                operator.run("target", "probe", "cold");
                assertThat(operator.awaitExit(0, id).at("/report/identical/bytes").asLong())
                        .isEqualTo(2000);
            }

            assertThat(operator.refusal("bucket", "offload", share, "archive", "--yes"))
                    .contains("nothing is mounted at");
        }
    }

    @Test
    void aScheduleOffloadsANewFileWithoutACommand() throws Exception {
        Path share = oldFile(folder, "share/first", 1000).getParent();
        Operator operator = new Operator(folder.resolve("data"));
        try (RunningAppliance _ = EmbeddedAppliance.start(Launch.on(operator.data()))) {
            addTargetAndPolicy(operator);
            operator.ask("bucket", "offload", share, "archive", "--every", "1m", "--wait");

            Files.move(oldFile(folder, "second", 1000), share.resolve("second"));

            Poll.awaitThat("the new file in the target", Duration.ofMinutes(5),
                    () -> operator.run("object", "explain", "archive/second").out().contains(".pack"));
        }
    }

    @Test
    void aSecondSiteGetsOffloadedFiles() throws Exception {
        Path share = oldFile(folder, "share/small", 100_000).getParent();
        oldFile(share, "deep/large", 70 << 20);
        Operator primary = new Operator(folder.resolve("a"));
        Operator secondary = new Operator(folder.resolve("b"));
        try (RunningAppliance _ = EmbeddedAppliance.start(Launch.on(primary.data()));
                RunningAppliance b = EmbeddedAppliance.start(Launch.on(secondary.data()).atPort(FreePorts.reserve()))) {
            primary.ask("site", "add", "b", "--endpoint", b.s3(), "--invitation",
                    secondary.ask("site", "invite").get("token").asText());
            primary.ask("site", "replicate", "--buckets", "*");
            addTargetAndPolicy(primary);
            assertThat(primary.refusal("bucket", "offload", share, "archive")).contains("downloaded again");

            primary.ask("bucket", "offload", share, "archive", "--wait", "--yes");
            // The second run replaces one object by a pack, and gives the other a new change time.
            Operator.sh(share, "echo more >> small; touch -d 2016-01-01 small; touch -r deep/large deep/large");
            primary.ask("bucket", "offload", share, "archive", "--wait", "--yes");

            Poll.awaitThat("equal sites", Operator.SOON, () -> primary.run("site", "verify").code() == 0);
            assertExportEquals(secondary, share);
        }
    }

    /** Each part starts inside a block of both ciphers. */
    @Test
    @ExtendWith(WithLocalStack.class)
    void aLargeEncryptedFileGoesToS3InPartsAndToAnArchiveClass(LocalStack cloud) throws Exception {
        Path share = oldFile(folder, "share/small", 100_000).getParent();
        oldFile(share, "large", 70 << 20);
        Path keys = Files.writeString(folder.resolve("keys"),
                "[default]\naws_access_key_id = test\naws_secret_access_key = test\n");
        String remote = "offload-" + UUID.randomUUID();
        Operator operator = new Operator(folder.resolve("data"));
        try (RunningAppliance appliance = EmbeddedAppliance.start(Launch.on(operator.data()));
                S3Client s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(operator.data()));
                S3Client provider = Operator.s3(cloud.endpoint(), () -> AwsBasicCredentials.create("test", "test"))) {
            provider.createBucket(request -> request.bucket(remote));
            Map.of("cold", "STANDARD", "deep", "DEEP_ARCHIVE")
                    .forEach((name, storageClass) -> operator.ask("target", "add", name, "--recovery-key",
                            SuppliedKey.FILE,
                            "--type", "s3", "--bucket", remote, "--prefix", name, "--endpoint", cloud.endpoint(),
                            "--region", "us-east-1",
                            "--credentials", keys, "--class", storageClass, "--encryption",
                            name.equals("cold") ? "on" : "off"));
            s3.createBucket(request -> request.bucket("archive"));
            s3.putBucketEncryption(request -> request.bucket("archive")
                    .serverSideEncryptionConfiguration(it -> it.rules(
                            ServerSideEncryptionRule.builder()
                                    .applyServerSideEncryptionByDefault(rule -> rule.sseAlgorithm("AES256")).build())));
            operator.apply("archive", OLD);
            operator.apply("frozen", OLD.replace("cold", "deep"));

            operator.ask("bucket", "offload", share, "archive", "--wait");
            operator.ask("bucket", "offload", share, "frozen", "--wait");

            assertExportEquals(operator, share);
            assertThat(s3.listObjectsV2(request -> request.bucket("frozen")).contents())
                    .extracting(S3Object::storageClassAsString)
                    .containsExactly("DEEP_ARCHIVE", "DEEP_ARCHIVE");
        }
    }
}
