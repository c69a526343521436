package io.spillway.system.transfer;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

import static io.spillway.system.transfer.Operator.bytes;
import static io.spillway.system.transfer.Operator.id;
import static io.spillway.system.transfer.Operator.objects;
import static io.spillway.system.transfer.Operator.oldFile;
import static io.spillway.system.transfer.Operator.sh;
import static org.assertj.core.api.Assertions.assertThat;

/** Imports that write files straight into packs. The release grace keeps every other move from changing a class. */
@Order(2)
class DirectImportIT {
    private static final int DUE = 1200;
    private static final String RULE = "{ name: old, when: object.age > days(730), then: { tier: %s } }";

    @TempDir
    private static Path home;
    private static Path share;
    private static Launch launch;
    private static ApplianceProcess appliance;
    private static Operator operator;
    private static S3Client s3;

    @TempDir
    private Path out;

    @BeforeAll
    static void start() throws Exception {
        share = home.resolve("share");
        for (int i = 2; i < DUE; i++) {
            oldFile(share, "%d/%d".formatted(i % 3, i), i % 100 == 0 ? 300_000 : i);
        }
        oldFile(share, "empty", 0);
        oldFile(share, "shrinks-late", 300_000);
        sh(share,
                "seq 200000 | tee text >> shrinks-late; ln -s text link; touch -h -d 2015-01-01 text link shrinks-late;"
                        + " seq 9000 > young");
        launch = Launch.on(home.resolve("data"));
        operator = new Operator(launch.data());
        connect();
        addTarget("cold");
    }

    private static void addTarget(String name) {
        operator.ask("target", "add", name, "--encryption", "off", "--type", "directory", "--path", home.resolve(name),
                "--pack-objects", 300,
                "--compression", "on", "--recovery-key", SuppliedKey.FILE);
    }

    private static void connect() throws Exception {
        appliance = ApplianceProcess.start(launch);
        s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(launch.data()));
    }

    @AfterAll
    static void stop() throws Exception {
        s3.close();
        appliance.close();
    }

    private static List<String> localKeys(String bucket) {
        return s3.listObjectsV2Paginator(request -> request.bucket(bucket)).contents().stream()
                .filter(object -> object.storageClassAsString().equals("STANDARD")).map(S3Object::key).toList();
    }

    private void assertExportEqualsShare(Operator from, String bucket) throws Exception {
        Path copy = Files.createTempDirectory(out, "export");
        from.ask("bucket", "export", bucket, copy, "--wait", "--checksum");
        sh(share, "diff -r --no-dereference . '" + copy + "'");
    }

    @Test
    void dueFilesOfAnEncryptedBucketSkipTheDisksAndCanBeRecalled() throws Exception {
        s3.createBucket(request -> request.bucket("direct"));
        s3.putBucketEncryption(request -> request.bucket("direct")
                .serverSideEncryptionConfiguration(it -> it.rules(ServerSideEncryptionRule.builder()
                        .applyServerSideEncryptionByDefault(rule -> rule.sseAlgorithm("AES256")).build())));
        operator.apply("direct",
                "{ name: stays, when: 'object.key == \"2/5\"', then: { hold: {} } }, " + RULE.formatted("cold"));

        JsonNode job = operator.ask("bucket", "import", share, "direct", "--wait", "--checksum");

        assertThat(job.at("/plan/notes").toString()).contains("straight to target cold");
        assertThat(objects(job, "/report/identical")).isEqualTo(DUE + 3);
        assertThat(localKeys("direct")).containsExactly("2/5", "empty", "young");
        var read = s3.getObjectAsBytes(request -> request.bucket("direct").key("1/100"));
        assertThat(read.asByteArray()).isEqualTo(bytes("1/100", 300_000));
        assertThat(read.response().serverSideEncryptionAsString()).isEqualTo("AES256");
        operator.ask("object", "recall", "direct", "--prefix=", "--wait", "--yes");
        assertThat(localKeys("direct")).hasSize(DUE + 3);
        assertExportEqualsShare(operator, "direct");
    }

    @Test
    @Tag("faults")
    void aKilledImportStoresEachFileOnceAndEndsWithABackupThatRestoresThem() throws Exception {
        addTarget("safe");
        s3.createBucket(request -> request.bucket("killed"));
        s3.putBucketVersioning(request -> request.bucket("killed").versioningConfiguration(it -> it.status("Enabled")));
        operator.apply("killed", RULE.formatted("safe"));
        String id = id(operator.ask("bucket", "import", share, "killed", "--rate", "1500KB"));
        Poll.awaitThat("the first pack", Operator.SOON,
                () -> s3.listObjectsV2(request -> request.bucket("killed").maxKeys(1)).hasContents());

        appliance.kill();
        stop();
        connect();

        assertThat(objects(operator.awaitExit(0, id), "/progress/copied")).isEqualTo(DUE + 3);
        assertThat(s3.listObjectVersionsPaginator(request -> request.bucket("killed")).versions()).hasSize(DUE + 3);
        assertThat(localKeys("killed")).containsExactly("empty", "shrinks-late", "young");
        Poll.awaitThat("the move of the file that no pack took", Operator.SOON,
                () -> operator.run("object", "explain", "killed/shrinks-late").out().contains(".pack"));
        Operator restored = new Operator(out.resolve("restored"));
        CommandProcess restore = restored.run("backup", "restore", "--from", "safe", "--type", "directory", "--path",
                home.resolve("safe"), "--master-key", launch.data().resolve("master.key"), "--recovery-key",
                SuppliedKey.FILE, "--trust-plain-backups", "--yes");
        assertThat(restore.code()).as(restore.out() + restore.err()).isEqualTo(4);
        try (RunningAppliance _ = EmbeddedAppliance.start(Launch.on(restored.data()))) {
            // The backup holds the unfinished job, whose comparison now finds what the lost disks held.
            restored.run("job", "wait", id);
            assertThat(objects(restored.ask("bucket", "import", share, "killed", "--wait"), "/progress/unchanged"))
                    .isGreaterThanOrEqualTo(DUE + 1);
            assertExportEqualsShare(restored, "killed");
        }
    }

    @Test
    void aLaterImportWaitsForTheBackupThatACancelledOneOwes() throws Exception {
        addTarget("owed");
        operator.apply("cancelled", RULE.formatted("owed"));
        s3.createBucket(request -> request.bucket("cancelled"));
        String first = id(operator.ask("bucket", "import", share, "cancelled", "--rate", "1MB"));
        Poll.awaitThat("the first pack", Operator.SOON,
                () -> s3.listObjectsV2(request -> request.bucket("cancelled").maxKeys(1)).hasContents());
        Files.move(home.resolve("owed"), home.resolve("away"));
        operator.ask("job", "cancel", first);
        operator.ask("policy", "pause", "cancelled");

        String second = id(operator.ask("bucket", "import", share, "cancelled"));

        JsonNode job = operator.await(second, now -> now.hasNonNull("problem") || now.hasNonNull("ended"));
        assertThat(job.get("problem").asText()).contains("not backed up to target owed", "keep the source");
        Files.move(home.resolve("away"), home.resolve("owed"));
        // Its verdict depends on whether it has sampled the pack while the target was away.
        assertThat(objects(operator.await(second, now -> now.hasNonNull("ended")), "/report/identical"))
                .isEqualTo(DUE + 3);
    }

    @Test
    void filesAreStoredLocallyWhileTheTargetFails() throws Exception {
        addTarget("broken");
        operator.apply("fallback", RULE.formatted("broken"));
        Files.move(home.resolve("broken"), home.resolve("unmounted"));

        operator.ask("bucket", "import", share, "fallback", "--wait");

        assertThat(localKeys("fallback")).hasSize(DUE + 3);
        assertExportEqualsShare(operator, "fallback");
    }

    @Test
    void aPausedPolicyOrARuleThatKeepsLocalCopiesMovesNothing() throws Exception {
        operator.apply("paused", RULE.formatted("cold"));
        operator.ask("policy", "pause", "paused");
        operator.apply("kept", RULE.formatted("cold, keep: { local: 7d }"));

        for (String bucket : List.of("paused", "kept")) {
            assertThat(operator.ask("bucket", "import", share, bucket, "--wait").at("/plan/notes").toString())
                    .doesNotContain("straight");
            assertThat(localKeys(bucket)).hasSize(DUE + 3);
        }
    }
}
