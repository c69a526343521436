package io.spillway.system.encryption;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.AdminApi;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.release.Release;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Object;

import static io.spillway.system.encryption.Site.BUCKET;
import static io.spillway.system.encryption.Site.CUSTOMER;
import static io.spillway.system.encryption.Site.PLAIN;
import static io.spillway.system.encryption.Site.S3;
import static io.spillway.system.encryption.Site.refused;
import static org.assertj.core.api.Assertions.assertThat;

/** Encrypted objects stay readable wherever they go, until their key is destroyed. */
class EncryptionKeysIT {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"off", "on"})
    @Tag("faults")
    void theySurviveTieringKeyRotationRestoreAndRecall(String targetEncryption) throws Exception {
        Path target = folder.resolve("target");
        List<Object> restore = new ArrayList<>(
                List.of("backup", "restore", "--yes", "--from", "cold", "--type", "directory",
                        "--path", target, "--data", folder.resolve("new")));
        JsonNode recoveryKey;
        try (Site site = new Site(Site.on(folder.resolve("old"))).withBucket()) {
            site.putAll();
            recoveryKey = site.ask("target", "add", "cold", "--type", "directory", "--path", target, "--encryption",
                    targetEncryption).findPath("recoveryKey");
            assertThat(site.run("status").out()).containsIgnoringWhitespaces("spillway key recovery rotate");
            if (recoveryKey.isTextual()) {
                site.ask("key", "recovery", "check", "--recovery-key",
                        Files.writeString(folder.resolve("paper"), recoveryKey.asText()));
                site.tierAll(folder);
            } else {
                site.uploadAll(folder);
            }
            assertThat(site.head("customer", CUSTOMER).storageClassAsString() != null).as("the local copy is released")
                    .isEqualTo(recoveryKey.isTextual());
            site.ask("key", "master", "rotate");
            Poll.awaitThat("a backup", Site.SOON, () -> site.run("backup", "create", "--to", "cold").code() == 0);
            site.assertAllReadable();
        }
        assertThat(Site.filesWithPlaintext(folder)).isEmpty();
        assertThat(CommandProcess.within(restore.toArray()).err()).contains("--recovery-key");
        restore.addAll(recoveryKey.isTextual()
                ? List.of("--recovery-key", Files.writeString(folder.resolve("paper"), recoveryKey.asText()))
                : List.of("--master-key", folder.resolve("old/master.key")));
        CommandProcess restored = CommandProcess.within(restore.toArray());
        assertThat(restored.out()).as(restored.err()).contains("restored from target cold");
        try (Site site = new Site(Site.on(folder.resolve("new")))) {
            site.assertAllReadable();
            site.ask("object", "recall", BUCKET, "--prefix=", "--yes", "--wait");
            assertThat(site.head("customer", CUSTOMER).storageClassAsString()).isNull();
            site.assertAllReadable();
            site.ask("account", "shred", "default", "--yes");
            refused(403, "AccessDenied", () -> site.get("kms100", PLAIN));
            site.put("afterwards", 100, S3);
            site.assertText("afterwards", 100, S3);
        }
    }

    @Test
    @Tag("faults")
    void keysFollowDivergentWritesReplicationAndShredding() throws Exception {
        Launch first = Site.on(folder.resolve("a"));
        Launch second = Site.on(folder.resolve("b"));
        try (Site a = new Site(first).withBucket()) {
            try (Site b = new Site(second)) {
                second = second.atPort(b.process.s3().getPort());
                a.replicateTo(b);
                a.put("plain", 1, PLAIN);
                a.ask("site", "verify");
            }
            // The account's key is created now, so the secondary has never seen it.
            a.putAll();
        }
        try (Site b = new Site(second).withKeyOf(first)) {
            b.ask("site", "promote", "--lost", "--yes");
            try (Site a = new Site(first)) {
                Poll.awaitThat("divergent writes", Site.SOON,
                        () -> b.run("site", "divergent", "list").out().contains("s31100000"));
                b.ask("site", "divergent", "take", BUCKET, "--all");
                b.assertAllReadable();
                b.ask("site", "verify");
                a.assertAllReadable();

                b.ask("account", "shred", "default", "--yes");
                b.put("with-a-new-key", 100_000, S3);
                b.ask("site", "verify");
                a.assertText("with-a-new-key", 100_000, S3);
                refused(403, "AccessDenied", () -> a.get("s3", PLAIN));
            }
        }
        assertThat(Site.filesWithPlaintext(folder)).isEmpty();
    }

    @Test
    @Tag("faults")
    void anObjectIsLateWithoutItsKeyAndBringsItAlongAfterAFailover() throws Exception {
        Launch first = Site.on(folder.resolve("a"));
        try (Site a = new Site(first).withBucket()) {
            a.put("shredded", 100, S3);
            a.ask("account", "shred", "default", "--yes");
            a.put("keyless", 100_000, S3);
            a.put("plain", 100, PLAIN);
        }
        Path key;
        try (var keys = Files.newDirectoryStream(first.data().resolve("encryption"), "*.key")) {
            key = keys.iterator().next();
        }
        Path aside = Files.move(key, folder.resolve("aside"));
        try (Site b = new Site(Site.on(folder.resolve("b"))).withKeyOf(first)) {
            try (Site a = new Site(first)) {
                a.replicateTo(b);
                Poll.awaitThat("the remedy", Site.SOON,
                        () -> a.run("site", "status").out().contains("encryption/" + key.getFileName()));
                a.ask("site", "replicate", "--unordered", BUCKET);
                Poll.awaitThat("the other objects", Site.SOON,
                        () -> a.run("site", "status").out().contains("\"key\":\"keyless\""));
                assertThat(b.s3.listObjectsV2(list -> list.bucket(BUCKET)).contents()).extracting(S3Object::key)
                        .containsExactly("plain", "shredded");
            }
            Poll.awaitThat("the failover", Site.SOON,
                    () -> b.run("site", "promote", "--lost", "--yes", "--accept", "late-objects").code() == 0);
            Files.move(aside, key);
            try (Site _ = new Site(first)) {
                Poll.awaitThat("the late object", Site.SOON,
                        () -> b.s3.listObjectsV2(list -> list.bucket(BUCKET)).keyCount() == 3);
                b.assertText("keyless", 100_000, S3);
            }
        }
    }

    @Test
    @Tag("releases")
    void aSiteOfFormat23IsRefusedAsTheSecondary() throws Exception {
        try (Site a = new Site(Site.on(folder.resolve("a"))).withBucket();
                Site b = new Site(Launch.on(folder.resolve("b")).of(Release.FORMAT_23.lib())).withKeyOf(a.launch)) {
            assertThat(a.run("site", "add", "b", "--endpoint", b.process.s3(), "--invitation",
                    b.ask("site", "invite").get("token").asText()).err())
                    .contains("the other site is at format level 23");
        }
    }

    @Test
    @Tag("faults")
    void settingsEncryptNewAndExistingObjects() throws Exception {
        Launch launch = Launch.on(folder.resolve("data")).with("tier.release-grace=0s");
        HeadObjectResponse before;
        try (Site site = new Site(launch).withBucket()) {
            refused(400, "InvalidArgument", () -> site.put("without-tls", 1, CUSTOMER));
            site.put("tiered", 300_000, PLAIN);
            site.ask("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                    folder.resolve("cold"));
            site.tierAll(folder);
            site.put("inline", 100, PLAIN);
            String upload = site.begin("parts", Map.of("x-amz-meta-colour", "red", "x-amz-tagging", "a=b"));
            site.complete("parts", upload, site.part("parts", upload, 1, Site.text(100_000), PLAIN));
            before = site.head("parts", PLAIN);
            site.s3.createBucket(create -> create.bucket("versioned").objectLockEnabledForBucket(true));
            site.s3.putObject(put -> put.bucket("versioned").key("stays"), RequestBody.fromString("x"));
        }
        try (Site site = new Site(launch.with("encryption.always=yes", "encryption.existing=yes"))) {
            assertThat(site.put("new", 1, PLAIN).serverSideEncryptionAsString()).isEqualTo("AES256");
            Poll.awaitThat("the job", Site.SOON,
                    () -> Stream.of("\"replaced\":2", "\"versioned\":1", "\"tiered\":1")
                            .allMatch(new AdminApi(launch.data()).get("/v1/jobs").toString()::contains));
            assertThat(site.head("parts", PLAIN))
                    .hasToString(before.toBuilder().serverSideEncryption("AES256").build().toString());
            site.assertText("inline", 100, PLAIN);
            site.assertText("parts", 100_000, PLAIN);
            assertThat(CommandProcess.within("job", "show", "encrypt", "--data", launch.data()).out())
                    .contains("versioned buckets: 1\n", "server-side encryption: 1\n");
            assertThat(site.s3
                    .copyObject(copy -> copy.sourceBucket("versioned").sourceKey("stays").destinationBucket("versioned")
                            .destinationKey("stays").serverSideEncryption("AES256"))
                    .serverSideEncryptionAsString()).isEqualTo("AES256");
            site.ask("object", "recall", BUCKET + "/tiered", "--wait");
        }
        try (Site site = new Site(launch.with("encryption.always=yes", "encryption.existing=yes"))) {
            Poll.awaitThat("the recalled object", Site.SOON,
                    () -> site.head("tiered", PLAIN).serverSideEncryption() != null);
            site.assertText("tiered", 300_000, PLAIN);
        }
    }

    @Test
    @Tag("faults")
    void anObjectWithAProtectingCopyIsEncryptedAndCopiedAgain() throws Exception {
        Launch launch = Launch.on(folder.resolve("data"));
        try (Site site = new Site(launch).withBucket()) {
            site.put("copied", 300_000, PLAIN);
            site.ask("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                    folder.resolve("cold"));
            site.ask("policy", "apply", "--yes", Files.writeString(folder.resolve("safe.yaml"), """
                    apiVersion: spillway/v1
                    policy: safe
                    applies: { containers: ["*"] }
                    protect: { target: cold, every: 10s }
                    """));
            awaitProtection(site);
        }
        try (Site site = new Site(launch.with("encryption.always=yes", "encryption.existing=yes"))) {
            Poll.awaitThat("the job", Site.SOON, () -> site.head("copied", PLAIN).serverSideEncryption() != null);
            site.assertText("copied", 300_000, PLAIN);
            awaitProtection(site);
        }
    }

    private static void awaitProtection(Site site) throws Exception {
        Poll.awaitThat("a recovery point", Site.SOON,
                () -> site.run("bucket", "protection", BUCKET).out().contains("\"current\""));
    }

    @Test
    @Tag("faults")
    void theMasterKeyDoesNotRestoreOnceThereAreLaterKeys() throws Exception {
        Path plain = folder.resolve("plain");
        try (Site site = new Site(Site.on(folder.resolve("old"))).withBucket()) {
            site.putAll();
            site.ask("target", "add", "plain", "--encryption", "off", "--type", "directory", "--path", plain);
            site.ask("backup", "create", "--to", "plain");
            site.ask("target", "add", "sealed", "--type", "directory", "--path", folder.resolve("sealed"),
                    "--encryption", "on");
            for (String target : List.of("sealed", "plain")) {
                Poll.awaitThat("a backup", Site.SOON, () -> site.run("backup", "create", "--to", target).code() == 0);
            }
        }
        assertThat(CommandProcess.within("backup", "restore", "--yes", "--from", "plain", "--type", "directory",
                "--path", plain,
                "--master-key", folder.resolve("old/master.key"), "--data", folder.resolve("new")))
                .matches(run -> run.code() == 1 && run.err().contains("--recovery-key"));
    }

    @Test
    void aRestoreKeepsARecoveryKeyThatHadNothingToOpenYet() throws Exception {
        Path plain = folder.resolve("plain");
        Path paper = folder.resolve("paper");
        try (Site site = Site.embedded(folder.resolve("old")).withBucket()) {
            Files.writeString(paper, site.ask("key", "recovery", "rotate", "--yes").get("recoveryKey").asText());
            site.ask("target", "add", "plain", "--encryption", "off", "--type", "directory", "--path", plain);
            site.ask("backup", "create", "--to", "plain");
        }
        CommandProcess restored = CommandProcess.within("backup", "restore", "--yes", "--from", "plain", "--type",
                "directory",
                "--path", plain, "--recovery-key", paper, "--trust-plain-backups", "--data", folder.resolve("new"));
        assertThat(restored.out()).as(restored.err()).contains("restored from target plain");

        try (Site site = Site.embedded(folder.resolve("new"))) {
            CommandProcess check = site.run("key", "recovery", "check", "--recovery-key", paper);
            assertThat(check.code()).as(check.err()).isZero();
        }
    }
}
