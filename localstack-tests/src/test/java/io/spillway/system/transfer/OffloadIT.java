package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;
import software.amazon.awssdk.services.s3.model.Tag;

import static io.spillway.system.transfer.Operator.objects;
import static io.spillway.system.transfer.Operator.oldFile;
import static io.spillway.system.transfer.Operator.sh;
import static org.assertj.core.api.Assertions.assertThat;

class OffloadIT {
    private static final String OLD = "{ name: old, when: object.age > days(730), then: { tier: cold } }";

    @TempDir
    private static Path home;
    private static RunningAppliance appliance;
    private static Operator operator;
    private static S3Client s3;
    @TempDir
    private Path share;

    @BeforeAll
    static void start() throws Exception {
        Launch launch = Launch.on(home.resolve("data")).with("metachunk.size=320KiB");
        appliance = EmbeddedAppliance.start(launch);
        operator = new Operator(launch.data());
        s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(launch.data()));
        operator.ask("target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory", "--path",
                home.resolve("cold"), "--compression",
                "on", "--encryption", "on");
    }

    @AfterAll
    static void stop() throws Exception {
        s3.close();
        appliance.close();
    }

    private JsonNode offload(String bucket, Object... options) {
        return operator.ask(
                Stream.concat(Stream.of("bucket", "offload", share, bucket, "--wait"), Stream.of(options)).toArray());
    }

    private static List<String> keys(String bucket) {
        return s3.listObjectsV2(request -> request.bucket(bucket)).contents().stream().map(S3Object::key).toList();
    }

    private void assertOnlyInTarget(String bucket, String name) throws IOException {
        var read = s3.getObjectAsBytes(request -> request.bucket(bucket).key(name));
        assertThat(Arrays.mismatch(read.asByteArrayUnsafe(), Files.readAllBytes(share.resolve(name)))).isEqualTo(-1);
        assertThat(read.response().storageClassAsString()).isNotNull().isNotEqualTo("STANDARD");
    }

    @Test
    void onlyDueFilesAndTheirParentsAreCopiedAndALaterRunCopiesChanges() throws Exception {
        for (String name : List.of("a/b/cold", "a/freed", "a/.snapshot/x", ".spillway-quarantine/x", "junk.tmp",
                "late")) {
            oldFile(share, name, 300_000);
        }
        sh(share,
                "seq 200000 >> late; touch -d 2015-01-01 late; mkdir busy; echo x | tee a/warm >"
                        + " busy/warm; chmod 775 a/b");
        operator.apply("due", OLD + ", { name: junk, when: 'object.extension == \"tmp\"', then: { expire: {} } }");

        JsonNode job = offload("due");

        assertThat(keys("due")).containsExactly("a/", "a/b/", "a/b/cold", "a/freed", "late");
        assertThat(Stream.of("due", "notDue", "expiring").map(part -> objects(job, "/selection/" + part)))
                .containsExactly(3L, 2L, 1L);
        assertThat(operator.findings(job)).containsExactly("snapshot-folder a/.snapshot/");
        assertThat(s3.headObject(request -> request.bucket("due").key("a/b/")).metadata()).containsEntry("mode",
                "40775");
        assertOnlyInTarget("due", "late");

        sh(share, "rm a/freed; echo more >> a/b/cold; touch -d 2016-01-01 a/b/cold");
        JsonNode again = offload("due", "--checksum");

        assertThat(objects(again, "/plan/moves")).isOne();
        assertThat(objects(again, "/report/extra")).isOne();
        assertOnlyInTarget("due", "a/b/cold");
    }

    @Test
    void aLargeFileOfAnEncryptedBucketIsStreamedAndCanBeRecalled() throws Exception {
        oldFile(share, "film", (12 << 20) + 1);
        s3.createBucket(request -> request.bucket("large"));
        s3.putBucketEncryption(request -> request.bucket("large").serverSideEncryptionConfiguration(it -> it.rules(
                ServerSideEncryptionRule.builder()
                        .applyServerSideEncryptionByDefault(rule -> rule.sseAlgorithm("AES256")).build())));
        operator.apply("large", OLD.replace("cold", "cold, keep: { local: 7d }"));

        assertThat(offload("large", "--checksum").at("/plan/notes").toString()).contains("an offload makes none");

        assertOnlyInTarget("large", "film");
        operator.ask("object", "recall", "large", "--prefix=", "--wait", "--yes");
        assertThat(operator.findings(operator.exits(4, "bucket", "offload", share, "large", "--wait")))
                .containsExactly("not-in-target film");
    }

    @Test
    void objectsOfAnEarlierImportAreMovedBeforeTheOffloadIsDone() throws Exception {
        oldFile(share, "file", 1000);
        operator.apply("earlier", OLD);
        operator.ask("bucket", "import", share, "earlier", "--wait");
        assertThat(operator.run("object", "explain", "earlier/file").out()).doesNotContain(".pack");

        assertThat(objects(offload("earlier"), "/progress/unchanged")).isOne();

        assertThat(operator.run("object", "explain", "earlier/file").out()).contains(".pack");
    }

    @Test
    void anOffloadThatCannotWorkIsRefusedAtOnce() throws Exception {
        assertThat(operator.refusal("bucket", "offload", share, "refused")).contains("no policy governs");
        operator.apply("refused", OLD);
        assertThat(operator.refusal("bucket", "offload", share, "refused", "--yes"))
                .contains("is empty; mount the share");
        oldFile(share, "file", 1000);
        assertThat(operator.refusal("bucket", "offload", share, "refused", "--every", "0s")).contains("1m to 1y");
        operator.ask("policy", "pause", "refused");
        assertThat(operator.refusal("bucket", "offload", share, "refused")).contains("spillway policy resume refused");
        operator.apply("budget", OLD, "budget: { day: 1 GiB }");
        assertThat(operator.refusal("bucket", "offload", share, "budget")).contains("remove that budget");
        assertThat(operator.ask("bucket", "source", "list").findValuesAsText("bucket")).doesNotContain("refused");
    }

    @Test
    void aNestedPrefixIsOnlyForTheMatchingFolderOfTheSameShare(@TempDir Path other) throws Exception {
        oldFile(share, "team/file", 1000);
        oldFile(other, "file", 2000);
        operator.apply("nested", OLD);
        offload("nested/nas");

        for (String taken : List.of("nested", "nested/nas", "nested/nas/team")) {
            assertThat(operator.refusal("bucket", "offload", other, taken, "--plan")).contains("choose another prefix");
        }
        operator.ask("bucket", "offload", other, "nested/nas2", "--plan");
        operator.ask("bucket", "offload", share.resolve("team"), "nested/nas/team", "--plan");
    }

    @Test
    void aScheduleOutlastsAManualRunAndCanBeEnded() throws Exception {
        oldFile(share, "file", 1000);
        operator.apply("weekly", OLD);
        offload("weekly/nas", "--every", "7d");
        offload("weekly/nas", "--exclude", "*.bak");

        JsonNode listed = findShare(operator.ask("bucket", "source", "list")).orElseThrow();

        assertThat(Stream.of("/bucket", "/prefix", "/every", "/exclude/0", "/last/state")
                .map(field -> listed.at(field).asText()))
                .containsExactly("weekly", "nas/", "7 days", "*.bak", "done");
        String id = listed.get("share").asText();
        assertThat(findShare(operator.ask("bucket", "source", "unschedule", id)).orElseThrow().hasNonNull("nextRun"))
                .isFalse();
        assertThat(findShare(operator.ask("bucket", "source", "remove", id))).isEmpty();
        assertThat(keys("weekly")).containsExactly("nas/file");
    }

    @Test
    void folderRulesAreJudgedOnTheShareAsInTheSurvey() throws Exception {
        for (String name : List.of("done/a", "done/deep/b", "done/.zfs/c", "done/skip.bak", "read/a", "read/b",
                "written/a", "top")) {
            oldFile(share, name, 1000 + name.length());
        }
        sh(share,
                "touch -a read/b; echo x > written/new; ln -s a done/link; touch -d 2015-01-01"
                        + " done/empty; ln done/a done/twin");
        Path policy = operator.apply("projects",
                "{ name: idle, when: folder(1).idle > days(365), then: { tier: cold } }");
        CommandProcess survey = CommandProcess.within("policy", "survey", share, "--policy", policy, "--exclude",
                "*.bak", "--json");
        JsonNode surveyed = new ObjectMapper().readTree(survey.out()).requiredAt("/scenarios/0");

        JsonNode due = offload("projects", "--exclude", "*.bak").requiredAt("/selection/due");

        assertThat(keys("projects")).containsExactly("done/", "done/a", "done/deep/", "done/deep/b", "done/twin");
        assertThat(List.of(due.get("objects"), due.get("bytes"))).containsExactly(surveyed.get("files"),
                surveyed.get("bytes"));
    }

    @Test
    void theOffloadedPartOfABusyFolderIsNotTakenForAnIdleFolder() throws Exception {
        oldFile(share, "busy/cold", 1000);
        sh(share, "echo x > busy/warm; touch -d 2015-01-01 busy");
        operator.apply("partial", OLD + ", { name: over, when: folder(2).idle > days(730), then: { expire: {} } }",
                "brake: 100%");
        offload("partial/nas");
        operator.ask("bucket", "import", share, "partial/whole", "--exclude", "warm", "--wait", "--yes");

        operator.ask("policy", "run", "partial", "--wait");

        assertThat(keys("partial")).containsExactly("nas/busy/", "nas/busy/cold");
    }

    @Test
    void aChangedFileWhoseObjectIsHeldByItsTagIsNotUploaded() throws Exception {
        oldFile(share, "file", 1000);
        operator.apply("held", OLD + ", { name: legal, when: 'tag(\"case\") == \"7\"', then: { hold: {} } }");
        operator.ask("bucket", "import", share, "held", "--wait");
        s3.putObjectTagging(request -> request.bucket("held").key("file")
                .tagging(it -> it.tagSet(Tag.builder().key("case").value("7").build())));
        oldFile(share, "file", 2000);

        assertThat(operator.findings(operator.exits(4, "bucket", "offload", share, "held", "--wait", "--overwrite")))
                .contains("not-in-target file");
    }

    @Test
    void anImportNamesALinkThatHasBecomeAFolder() throws Exception {
        sh(share, "echo x > Drawings.txt; ln -s 2025 Drawings");
        operator.ask("bucket", "import", share, "clash", "--wait");
        sh(share, "rm Drawings; mkdir Drawings; echo x > Drawings/roof");

        assertThat(operator.findings(operator.exits(4, "bucket", "import", share, "clash", "--wait")))
                .containsExactly("different Drawings");
    }

    private Optional<JsonNode> findShare(JsonNode shares) {
        return shares.findParents("folder").stream().filter(it -> it.get("folder").asText().equals(share.toString()))
                .findAny();
    }
}
