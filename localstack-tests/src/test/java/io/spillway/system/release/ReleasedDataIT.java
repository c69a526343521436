package io.spillway.system.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.pages.Console;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

import static org.assertj.core.api.Assertions.assertThat;

/** What a release stored opens whole in this build. */
@Order(1)
class ReleasedDataIT {
    /** Keeps the node from aborting the fixture's multipart upload, which has been idle since it was recorded. */
    private static final String KEEP_UPLOADS = "store.idle-uploads=36500d";

    @TempDir
    Path folder;

    private ApplianceProcess serve(String data) throws Exception {
        return ApplianceProcess.start(ReleaseProgram.launch(folder, data).with(KEEP_UPLOADS));
    }

    private S3Client client(RunningAppliance appliance, String credentials) throws IOException {
        return StoredObjects.client(appliance.s3(), ApplianceCredentials.of(folder.resolve(credentials)));
    }

    private static List<String> recorded(Release release, String bucket) throws IOException {
        List<String> lines = Files.readAllLines(release.fixture("objects.txt")).stream()
                .filter(line -> line.startsWith(bucket + "/")).toList();
        assertThat(lines).isNotEmpty();
        return lines;
    }

    private void assertAllObjects(Release release, RunningAppliance appliance) throws IOException {
        try (S3Client s3 = client(appliance, "data"); S3Client tenant = client(appliance, ReleaseProgram.TENANT)) {
            for (String bucket : ReleaseProgram.buckets(release)) {
                assertThat(StoredObjects.of(s3, bucket)).isEqualTo(recorded(release, bucket));
            }
            assertThat(StoredObjects.of(tenant, ReleaseProgram.TENANT))
                    .isEqualTo(recorded(release, ReleaseProgram.TENANT));
        }
        if (release.format >= 24) {
            assertLevel24State(appliance, "data");
            assertThat(ask("data", "key", "admin", "list", "--token", Files.readString(folder.resolve("admin-key")))
                    .findValuesAsText("name")).contains("alice");
            try (S3Client lab = client(appliance, ReleaseProgram.LAB)) {
                assertThat(StoredObjects.of(lab, ReleaseProgram.LAB)).isEqualTo(recorded(release, ReleaseProgram.LAB));
            }
        }
        if (release.format >= 25) {
            assertEnteredPrices("data");
            assertProtectedBucket(release, appliance);
            assertThat(ask("data", "job", "list", "--kind", "rollback").toString()).contains(ReleaseProgram.PROTECTED);
        }
        if (release.format >= 26) {
            assertOffloadedShare(release, appliance, "data");
        }
    }

    private void assertOffloadedShare(Release release, RunningAppliance appliance, String data) throws IOException {
        assertThat(ask(data, "bucket", "source", "list").at("/0/last/state").asText()).isEqualTo("done");
        try (S3Client s3 = client(appliance, "data")) {
            assertThat(StoredObjects.of(s3, ReleaseProgram.OFFLOADED))
                    .isEqualTo(recorded(release, ReleaseProgram.OFFLOADED));
        }
    }

    private void assertEnteredPrices(String data) throws IOException {
        assertThat(ask(data, "target", "prices", "entered").toString()).contains("0.0125");
    }

    private void assertProtectedBucket(Release release, RunningAppliance appliance) throws IOException {
        try (S3Client s3 = client(appliance, "data")) {
            assertThat(StoredObjects.of(s3, ReleaseProgram.PROTECTED))
                    .isEqualTo(recorded(release, ReleaseProgram.PROTECTED));
        }
    }

    private void assertHistoryRollsBack(S3Client s3, String data) throws IOException {
        ask(data, "bucket", "rollback", ReleaseProgram.PROTECTED, "--to",
                Files.readString(folder.resolve(ReleaseProgram.MOMENT)), "--yes", "--wait");
        assertThat(s3.getObjectAsBytes(request -> request.bucket(ReleaseProgram.PROTECTED).key("overwritten"))
                .asByteArray()).isEqualTo(ReleaseProgram.bytes(20_000, "overwritten".hashCode()));
    }

    /** The state that backups of level 24 hold too. */
    private void assertLevel24State(RunningAppliance appliance, String data) throws IOException {
        assertThat(ask(data, "account", "identity", "list").toString()).contains("keyless:user/erin");
        assertThat(ask(data, "function", "test", "hello").toString()).contains("hello, world");
        assertThat(ask(data, "namespace", "list").toString()).contains(ReleaseProgram.LAB);
        assertThat(ask(data, "alert", "list").findValuesAsText("name")).contains("chat");
        assertThat(ask(data, "account", "list").toString()).contains("12345");
        try (S3Client s3 = client(appliance, "data")) {
            assertThat(s3.getBucketCors(request -> request.bucket(ReleaseProgram.LOCAL)).corsRules()).hasSize(1);
        }
    }

    private JsonNode ask(String data, String... words) throws IOException {
        CommandProcess answer = CommandProcess.within(
                Stream.concat(Stream.of(words), Stream.of("--data", folder.resolve(data), "--json")).toArray());
        assertThat(answer.code()).as("%s", answer).isZero();
        return new ObjectMapper().readTree(answer.out());
    }

    @Test
    void theDashboardFinishesTheUpgrade() throws Exception {
        Release.latest().unpack(folder);
        try (Console console = Console.open(); ApplianceProcess appliance = serve("data")) {
            console.logIn(appliance);
            console.go("/nodes");
            console.screenshots("upgrade");

            console.press("Finish the upgrade");

            assertThat(console.page().innerText("main")).doesNotContain("The upgrade is not finished");
            assertThat(folder.resolve("data/identity")).content().contains("format=" + FormatLevel.NEWEST.number());
        }
    }

    @ParameterizedTest
    @MethodSource("io.spillway.system.release.Release#selected")
    void itsDataDirectoryOpensAfterACrashAndIsUpgraded(Release release) throws Exception {
        release.unpack(folder);
        try (ApplianceProcess appliance = serve("data")) {
            assertAllObjects(release, appliance);
            // Older formats are migrated at once; the way back to the last release stays open.
            assertThat(folder.resolve("data/identity")).content().contains("format=" + Release.latest().format);

            JsonNode status = ask("data", "cluster", "upgrade", "status");
            assertThat(status.get("state").asText()).isEqualTo("READY");
            assertThat(status.hasNonNull("format1Files")).isEqualTo(release == Release.FORMAT_1);
            assertThat(ask("data", "cluster", "upgrade", "finish", "--yes").get("level").asInt())
                    .isEqualTo(FormatLevel.NEWEST.number());
            assertThat(folder.resolve("data/directory.format-1")).doesNotExist();
            assertThat(folder.resolve("data/identity")).content().contains("format=" + FormatLevel.NEWEST.number());
            for (String target : ReleaseProgram.targets(release)) {
                ask("data", "backup", "create", "--to", target);
            }
            appliance.kill();
        }
        try (ApplianceProcess appliance = serve("data"); S3Client s3 = client(appliance, "data")) {
            assertAllObjects(release, appliance);
            assertThat(ask("data", "cluster", "upgrade", "status").get("state").asText()).isEqualTo("FINISHED");
            completeTheOpenUpload(s3);
            if (release.format >= 25) {
                assertHistoryRollsBack(s3, "data");
            }
            for (String target : ReleaseProgram.targets(release)) {
                ask("data", "target", "audit", target);
                ask("data", "object", "recall", target + "/sliced", "--wait");
                assertThat(s3.getObjectAsBytes(request -> request.bucket(target).key("sliced")).asByteArray())
                        .isEqualTo(ReleaseProgram.bytes(600_000, "sliced".hashCode()));
            }
            ask("data", "target", "add", "next", "--encryption", "off", "--type", "directory", "--path",
                    folder.resolve("next").toString());
            ask("data", "target", "evacuate", ReleaseProgram.PLAIN, "--to", "next", "--yes", "--wait");
            assertThat(
                    s3.getObjectAsBytes(request -> request.bucket(ReleaseProgram.PLAIN).key("chunked")).asByteArray())
                    .isEqualTo(ReleaseProgram.bytes(21_000, "chunked".hashCode()));
            assertThat(ask("data", "object", "explain", "plain/chunked").findValuesAsText("target")).contains("next");
            assertThat(ask("data", "status").get("alarms").toString()).doesNotContain("damaged", "altered", "missing");
        }
    }

    private static void completeTheOpenUpload(S3Client s3) {
        String bucket = ReleaseProgram.LOCAL;
        String key = ReleaseProgram.OPEN_UPLOAD;
        String id = s3.listMultipartUploads(request -> request.bucket(bucket)).uploads().getFirst().uploadId();
        String etag = s3.listParts(request -> request.bucket(bucket).key(key).uploadId(id)).parts().getFirst().eTag();
        s3.completeMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(id)
                .multipartUpload(upload -> upload.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
        assertThat(s3.getObjectAsBytes(request -> request.bucket(bucket).key(key)).asByteArray())
                .isEqualTo(ReleaseProgram.bytes(300_000, 1));
    }

    @ParameterizedTest
    @MethodSource("targets")
    void itsBackupsRestoreWhatItsTargetHolds(Release release, String target) throws Exception {
        release.unpack(folder);
        List<Object> restore = new ArrayList<>(
                List.of("backup", "restore", "--from", target, "--type", "directory", "--path",
                        folder.resolve(target), "--data", folder.resolve("restored"), "--master-key",
                        folder.resolve("data/master.key"), "--yes"));
        if (release != Release.FORMAT_1) {
            restore.addAll(List.of("--recovery-key", folder.resolve("recovery-key"), "--trust-plain-backups"));
        }
        CommandProcess restored = CommandProcess.within(restore.toArray());
        // What was on the lost node's disks alone is reported as lost.
        assertThat(restored.code()).as("%s", restored).isEqualTo(4);

        // In another working directory, the node reaches only the target that it was restored from.
        try (var appliance = EmbeddedAppliance
                .start(ReleaseProgram.launch(folder, "restored").startedBy().with(KEEP_UPLOADS));
                S3Client s3 = client(appliance, "data")) {
            s3.deleteObject(request -> request.bucket(target).key("recalled"));
            assertThat(StoredObjects.of(s3, target)).isEqualTo(
                    recorded(release, target).stream().filter(line -> !line.contains("/recalled ")).toList());
            if (release.format >= 24) {
                assertLevel24State(appliance, "restored");
            }
            if (release.format >= 25) {
                assertEnteredPrices("restored");
                if (target.equals(ReleaseProgram.PLAIN)) {
                    assertProtectedBucket(release, appliance);
                    assertHistoryRollsBack(s3, "restored");
                }
            }
            if (release.format >= 26 && target.equals(ReleaseProgram.ENCRYPTED)) {
                assertOffloadedShare(release, appliance, "restored");
            }
        }
    }

    /** The states that a crash leaves: half built, then committed before and between the two renames. */
    @Test
    @Tag("faults")
    void theMigrationOfFormat1ResumesAfterACrashAtEachStep() throws Exception {
        Release.FORMAT_1.unpack(folder);
        Release.run(folder, "cp", "-a", "data/directory", "before");
        for (String crashed : List.of("mkdir directory.migrating; echo torn > directory.migrating/directory.db",
                "mv directory directory.migrating; mv directory.format-1 directory",
                "mv directory directory.migrating")) {
            Release.run(folder.resolve("data"), "sh", "-ec", crashed);
            try (ApplianceProcess appliance = serve("data")) {
                assertAllObjects(Release.FORMAT_1, appliance);
            }
            Release.run(folder, "diff", "-r", "before", "data/directory.format-1");
        }
    }

    @Test
    void aPolicyOfFormat1ArrivesPausedAndRunsOnceItIsResumed() throws Exception {
        Release.FORMAT_1.unpack(folder);
        try (ApplianceProcess appliance = serve("data"); S3Client s3 = client(appliance, "data")) {
            assertThat(ask("data", "policy", "list").at("/0/state").asText()).isEqualTo("paused");

            ask("data", "policy", "resume", "plain");
            ask("data", "policy", "run", "plain", "--wait");

            assertThat(s3.headObject(request -> request.bucket(ReleaseProgram.PLAIN).key("recalled"))
                    .storageClassAsString()).isNotNull();
        }
    }

    static Stream<Arguments> targets() {
        return Release.selected()
                .flatMap(release -> (release == Release.FORMAT_1 ? Stream.of("plain") : Stream.of("plain", "encrypted"))
                        .map(target -> Arguments.of(release, target)));
    }
}
