package io.spillway.appliance.command;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.Call;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.FreeCalls;
import io.spillway.admin.call.TransferCalls;
import io.spillway.admin.free.FreeJobAnswer;
import io.spillway.admin.free.FreedSpaceAnswer;
import io.spillway.admin.free.LedgerAnswer;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.api.account.CredentialsFile;
import io.spillway.cluster.datadirectory.AdminToken;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.Xattrs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Frees real folders through the commands of one appliance, whose clock the tests advance. */
@Isolated
@TestInstance(TestInstance.Lifecycle.PER_CLASS)

class FreeSourceTest {
    private static final FileTime OLD = FileTime.from(Instant.parse("2015-01-01T00:00:00Z"));
    private static final String NOTE = ShareNames.NOTE;

    private Path folder;
    private Appliance appliance;
    private volatile Duration ahead = Duration.ZERO;
    private int serial;
    private String bucket;
    private Path share;
    private String receipt;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary.toRealPath();
        serve();
        saveRecoveryKey(succeed("target", "add", "cold", "--type", "directory", "--path", folder.resolve("cold"),
                "--encryption", "on"));
        succeed("node", "folder", "add", "--free", Files.createDirectory(folder.resolve("shares")));
        // The grant of a local command expires when a test advances the appliance's clock.
        succeed("node", "folder", "add", folder);
    }

    private void serve() throws Exception {
        InstantSource time = () -> Instant.now().plus(ahead);
        appliance = Appliance.start(new Configuration.Builder().dataDirectory(folder.resolve("data").toString())
                .s3("127.0.0.1:0").adminAddress("127.0.0.1:0").build(), "test", Map.of(), time.withZone(ZoneOffset.UTC),
                Optional.empty());
    }

    @AfterAll
    void stop() {
        appliance.close();
    }

    @BeforeEach
    void createShare() throws Exception {
        bucket = "share-" + ++serial;
        share = Files.createDirectory(folder.resolve("shares/" + bucket));
        applyPolicy("");
    }

    @Test
    void onlyFilesThatAreSafeAtBothChecksAreDeleted() throws Exception {
        write("a/gone", "a/-odd\n%name", "a/touched", "a/same-time", "a/chmod", "a/read", "a/open", "a/linked",
                "a/excluded",
                "a/written-later", "a/open-later", "a/expires", "a/expires-later", "renamed/file");
        Files.write(share.resolve("a/large"), new byte[5 << 20]);
        Files.setLastModifiedTime(share.resolve("a/large"), OLD);
        offload();
        write("a/new", ".snapshot/daily/gone");
        Files.writeString(share.resolve("a/touched"), "newer work");
        flipByteKeepingTime(share.resolve("a/same-time"));
        Files.setAttribute(share.resolve("a/chmod"), "unix:mode", 0400);
        ahead = ahead.plusHours(2);
        Files.setAttribute(share.resolve("a/read"), "lastAccessTime", FileTime.from(Instant.now().plus(ahead)));
        Files.createLink(folder.resolve("outside-name"), share.resolve("a/linked"));
        applyPolicy(expireSoon("a/expires"));

        FreeJobAnswer job;
        try (var _ = FileChannel.open(share.resolve("a/open"), StandardOpenOption.WRITE)) {
            job = free(ExitCode.DONE, "--grace", "2m", "--idle", "1h", "--exclude", "EXCLUDED");
        }
        assertThat(kept(job)).containsOnly(Map.entry("a/new", "not_offloaded"), Map.entry("a/touched", "changed"),
                Map.entry("a/same-time", "changed"), Map.entry("a/chmod", "changed"),
                Map.entry("a/read", "recently_read"),
                Map.entry("a/open", "in_use"), Map.entry("a/linked", "hard_link"), Map.entry("a/expires", "expiring"));
        assertThat(job.quarantined().files()).isEqualTo(7);
        assertThat(job.assessment().headline()).contains("their space is not free yet");
        assertThat(share.resolve("a/" + NOTE)).content()
                .contains("- gone\t(modified 2015-01-01T00:00:00Z, ", "- -odd%0A%25name\t",
                        "spillway bucket put-back " + bucket + " " + share + " a/\n")
                .doesNotContain("touched");

        byte[] changed = flipByteKeepingTime(quarantined(job, "a/written-later"));
        Files.move(share.resolve("renamed"), share.resolve("elsewhere"));
        applyPolicy(expireSoon("a/expires-later"));
        try (var _ = FileChannel.open(quarantined(job, "a/open-later"), StandardOpenOption.WRITE)) {
            job = endGrace(job);
        }
        assertThat(job.state()).isEqualTo(WorkState.DONE);
        assertThat(List.of(job.deleted().files(), job.returned().files(), job.quarantined().files()))
                .containsExactly(4L, 3L, 0L);
        assertThat(listFiles(share)).containsExactlyInAnyOrder("a/" + NOTE, "elsewhere/" + NOTE, ".snapshot/daily/gone",
                "a/new",
                "a/touched", "a/same-time", "a/chmod", "a/read", "a/open", "a/linked", "a/excluded", "a/written-later",
                "a/open-later", "a/expires", "a/expires-later");
        assertThat(share.resolve("a/written-later")).hasBinaryContent(changed);
        assertThat(call(FreeCalls.ledger(Map.of("bucket", bucket))).files())
                .extracting(LedgerAnswer.FreedFileEntry::key)
                .as("the files that have returned have no entries")
                .containsExactly("a/-odd\n%name", "a/gone", "a/large", "renamed/file");
        assertThat(call(FreeCalls.freedSpace()))
                .contains(new FreedSpaceAnswer(share.toString(), bucket, 4, job.deleted().bytes()));

        assertThat(run("bucket", "import", share.resolve("a"), bucket, "--yes").err()).as("an import of other files")
                .containsIgnoringWhitespaces("holds the files of " + share);
        succeed("bucket", "import", share.resolve("a"), bucket + "/a", "--plan");

        String id = Stream.of(call(TransferCalls.shares())).filter(one -> one.folder().equals(share.toString()))
                .findFirst().orElseThrow().share();
        assertThat(succeed("bucket", "source", "remove", id)).containsIgnoringWhitespaces("freed files");
    }

    @Test
    @Tag("slow")
    void filesArePutBackFromTheQuarantineWithoutTheTargetAndAreNotFreedAgain() throws Exception {
        write("early/one", "early/two", "single", "late/file");
        Object inode = Files.getAttribute(share.resolve("single"), "unix:ino");
        offload();
        FreeJobAnswer job = free(ExitCode.DONE, "--grace", "2m");
        List<Path> packs = findInTarget(".pack");
        for (Path pack : packs) {
            Files.move(pack, Path.of(pack + ".away"));
        }
        succeed("bucket", "put-back", bucket, share, "early", "--wait");
        succeed("bucket", "put-back", bucket, share, "single", "--wait");
        for (Path pack : packs) {
            Files.move(Path.of(pack + ".away"), pack);
        }
        assertThat(Files.getAttribute(share.resolve("single"), "unix:ino")).isEqualTo(inode);
        assertThat(endGrace(job).deleted().files()).isOne();

        Path unmounted = Files.move(share, folder.resolve("unmounted"));
        assertThat(run("bucket", "put-back", bucket, Files.createDirectory(share), "--yes", "--wait").err())
                .contains("is empty");
        Files.move(unmounted, share, StandardCopyOption.ATOMIC_MOVE);
        succeed("bucket", "put-back", bucket, share, "--wait");

        assertThat(listFiles(share)).containsExactlyInAnyOrder("early/one", "early/two", "single", "late/file");
        assertThat(call(FreeCalls.freedSpace())).noneMatch(freed -> freed.bucket().equals(bucket) && freed.bytes() > 0);
        offload();
        assertThat(kept(free(ExitCode.DONE, "--grace", "0s", "--idle", "30d")).values()).hasSize(4)
                .containsOnly("recently_read");
    }

    @Test
    void nothingMovesWithoutGrantAndConfirmation() throws Exception {
        share = Files.createDirectory(folder.resolve("not-granted"));
        write("file");
        offload();
        assertThat(run("bucket", "offload", folder.resolve("shares"), bucket, "--plan").err()).as("a second share")
                .contains("prefix");
        String former = receipt;
        assertThat(runFree("--yes").err())
                .containsIgnoringWhitespaces("node folder add --free");
        free(ExitCode.DONE, "--list", folder.resolve("list"));
        assertThat(folder.resolve("list")).hasContent(share.resolve("file") + "\0");
        succeed("node", "folder", "add", "--free", share);
        assertThat(runFree().err()).contains("DELETED", "--yes");

        saveRecoveryKey(succeed("key", "recovery", "rotate", "--yes"));

        assertThat(run("bucket", "free-source", share, bucket, "--yes", "--rehearsal", former).err())
                .contains("fits no target");
        assertThat(share.toFile().list()).containsExactly("file");
        assertThat(Files.getAttribute(share.resolve("file"), "lastAccessTime")).isEqualTo(OLD);
    }

    @Test
    @Tag("slow")
    void whatOnlyLooksColdStaysAndADoubtfulExcludeStopsTheJob() throws Exception {
        write("app/.git/objects/a", "app/main.c", "design/._logo.eps", "mail/2018.pst", "scan.tif", "#recycle/old.zip");
        assertThat(succeed("bucket", "offload", share, bucket, "--yes", "--wait")).contains("recycle bins");
        offload();

        assertThat(kept(free(ExitCode.DONE, "--grace", "0s", "--idle", "30d"))).containsOnly(
                Map.entry("app/.git/objects/a", "part_of_document"), Map.entry("app/main.c", "part_of_document"),
                Map.entry("design/._logo.eps", "part_of_document"), Map.entry("mail/2018.pst", "recently_arrived"),
                Map.entry("scan.tif", "recently_arrived"));
        assertThat(runFree("--yes", "--exclude", "*.{pst,accdb}", "--accept", "unmatched-excludes").err())
                .containsIgnoringWhitespaces("is not understood");
        CommandRun mistyped = runFree("--yes", "--exclude", "*.pts");
        assertThat(mistyped.code()).isEqualTo(ExitCode.FAILED);
        assertThat(mistyped.out() + mistyped.err()).contains("*.pts", "--accept unmatched-excludes");
        String plan = call(FreeCalls.plan(Map.of("folder", share.toString(), "bucket", bucket, "idle", "0s", "exclude",
                List.of("*.pts")))).id();
        DisasterScenario.await(() -> call(FreeCalls.show(plan)).state() == WorkState.READY);
        assertThat(run("job", "resume", plan).err()).containsIgnoringWhitespaces("accept the loss unmatched-excludes");
        assertThat(listFiles(share)).hasSize(6);

        assertThat(
                free(ExitCode.DONE, "--grace", "0s", "--exclude", "*.pts", "--accept", "unmatched-excludes").deleted()
                        .files())
                .isEqualTo(2);

        Path other = Files.createDirectories(folder.resolve("shares/marketing/logos")).getParent();
        for (Path wrong : List.of(other, share.resolve("mail"))) {
            assertThat(run("bucket", "put-back", bucket, wrong, "--yes", "--wait").err())
                    .containsIgnoringWhitespaces("were not freed from", share.toString(), "--elsewhere");
            assertThat(run("bucket", "put-back", bucket, wrong, "--all", "--yes", "--wait").err())
                    .containsIgnoringWhitespaces("is not known to come from", share.toString(), "--elsewhere");
        }
        succeed("bucket", "put-back", bucket + "/mail", share.resolve("mail"), "--wait");
        succeed("bucket", "put-back", bucket, other, "scan.tif", "--elsewhere", "--wait");
        assertThat(listFiles(other)).containsExactly("scan.tif");
    }

    @Test
    @Tag("slow")
    void damageInTheTargetKeepsFilesAlthoughTheApplianceHasGoodCopies() throws Exception {
        write("one", "two");
        List<Path> before = findInTarget(".pack");
        succeed("bucket", "import", share, bucket, "--yes", "--wait");
        succeed("policy", "run", bucket, "--wait");
        offload();
        Path pack = findInTarget(".pack").stream().filter(file -> !before.contains(file)).findFirst().orElseThrow();

        FreeJobAnswer job = free(ExitCode.DONE, "--grace", "2m");
        flipByteKeepingTime(pack);
        job = endGrace(job);
        assertThat(kept(job)).containsOnly(Map.entry("one", "damaged"), Map.entry("two", "damaged"));
        assertThat(listFiles(share)).containsExactlyInAnyOrder("one", "two");

        DisasterScenario.await(() -> run("status", "--json").out().contains("objects altered in target cold"));
        flipByteKeepingTime(pack);
        succeed("target", "audit", "cold");

        flipByteKeepingTime(pack);
        job = free(ExitCode.PARTLY, "--grace", "0s");
        assertThat(job.outcomes()).flatMap(FreeJobAnswer.FileOutcome::examples)
                .as("the read-back itself finds the damage")
                .noneMatch(file -> file.detail().isEmpty())
                .anyMatch(file -> !file.detail().contains("not that of the bytes"));
        assertThat(listFiles(share)).containsExactlyInAnyOrder("one", "two");
        flipByteKeepingTime(pack);
        succeed("target", "audit", "cold");
    }

    @Test
    @Tag("slow")
    void aBackupThatWasLostDuringTheGracePeriodIsReplacedBeforeTheDeletion() throws Exception {
        write("file");
        offload();
        FreeJobAnswer job = free(ExitCode.DONE, "--grace", "2m");
        appliance.close();
        serve();
        for (Path backup : findInTarget(".sqlite")) {
            Files.delete(backup);
        }
        assertThat(endGrace(job).deleted().files()).isOne();
        assertThat(rehearse().buckets())
                .anyMatch(restored -> restored.name().equals(bucket) && restored.objects() >= 1);
    }

    @Test
    @Tag("slow")
    void cancellingPutsFilesBackWithoutReplacingOrLeavingTheShare() throws Exception {
        write("a/back", "b/taken", "c/behind-link", "d/private");
        offload();
        FreeJobAnswer job = free(ExitCode.DONE, "--grace", "7d");
        Files.writeString(share.resolve("b/taken"), "newer work");
        Path outside = Files.move(share.resolve("c"), folder.resolve("outside"));
        Files.createSymbolicLink(share.resolve("c"), outside);
        Files.move(share.resolve("d"), share.resolve("renamed"));
        Files.createDirectory(share.resolve("d"));

        succeed("job", "cancel", job.id());
        job = awaitEnd(job);
        assertThat(job.state()).isEqualTo(WorkState.FAILED);
        assertThat(kept(job)).containsOnly(Map.entry("b/taken", "stranded"), Map.entry("c/behind-link", "stranded"),
                Map.entry("d/private", "stranded"));
        assertThat(share.resolve("a").toFile().list()).containsExactly("back");
        assertThat(share.resolve("b/taken")).hasContent("newer work");
        assertThat(outside.toFile().list()).containsExactly(NOTE);

        Files.delete(share.resolve("b/taken"));
        Files.delete(share.resolve("c"));
        Files.move(outside, share.resolve("c"));
        Files.move(share.resolve("renamed"), share.resolve("d"), StandardCopyOption.ATOMIC_MOVE);
        assertThat(free(ExitCode.DONE, "--grace", "0s", "--exclude", "b").deleted().files())
                .as("the next job takes over").isEqualTo(3);
        assertThat(share.resolve("b/taken")).hasBinaryContent(DisasterScenario.content("b/taken"));
    }

    @Test
    @Tag("slow")
    void aPutBackReturnsTheVersionsThatLeftWhateverClientsAndUsersDid() throws Exception {
        write("a/deleted", "a/replaced", "a/copied", "a/not-freed", "b/reused");
        offload();
        free(ExitCode.DONE, "--grace", "0s", "--exclude", "not-freed");
        Files.delete(share.resolve("a/not-freed"));
        Files.writeString(share.resolve("a/" + NOTE), "tidied up");
        Files.setLastModifiedTime(Files.writeString(share.resolve("b/reused"), "another file"),
                FileTime.from(OLD.toInstant().plusSeconds(60)));
        offload();
        try (S3Client s3 = openS3()) {
            s3.deleteObject(delete -> delete.bucket(bucket).key("a/deleted"));
            s3.putObject(put -> put.bucket(bucket).key("a/replaced")
                    .metadata(Map.of("mtime", Long.toString(OLD.toInstant().getEpochSecond()))),
                    RequestBody.fromString("another file"));
            s3.copyObject(copy -> copy.sourceBucket(bucket).sourceKey("a/copied").destinationBucket(bucket)
                    .destinationKey("a/copy"));
        }

        CommandRun nameTaken = run("bucket", "put-back", bucket, share, "--wait");
        assertThat(nameTaken.code()).isEqualTo(ExitCode.PARTLY);
        assertThat(nameTaken.out()).containsIgnoringWhitespaces("b/reused", "rename this one", "--accept name-taken");
        succeed("bucket", "put-back", bucket, share, "--wait", "--accept", "name-taken");

        assertThat(listFiles(share)).containsExactlyInAnyOrder("a/deleted", "a/replaced", "a/copied", "a/" + NOTE,
                "b/reused", "b/" + NOTE);
        for (String name : List.of("a/deleted", "a/replaced", "a/copied")) {
            assertThat(share.resolve(name)).hasBinaryContent(DisasterScenario.content(name));
        }
        assertThat(share.resolve("b/reused")).hasContent("another file");
        assertThat(succeed("bucket", "ledger", "list", bucket).lines()).singleElement().asString()
                .startsWith(share.resolve("b/reused").toString()).endsWith("version null");

        Files.delete(share.resolve("a/copied"));
        assertThat(succeed("bucket", "put-back", bucket, share, "a", "--wait")).contains("--all");
        assertThat(run("bucket", "put-back", bucket, share, "a/copied", "--wait").err()).contains("--all");
        assertThat(share.resolve("a/copied")).as("a file that its user deleted after its return").doesNotExist();
        succeed("bucket", "put-back", bucket, share, "a/not-freed", "--all", "--wait");
        assertThat(share.resolve("a/not-freed")).hasBinaryContent(DisasterScenario.content("a/not-freed"));
    }

    @Test
    void onlyAnOperatorLetsRulesAndClientsDestroyTheOnlyCopyOfAFreedFile() throws Exception {
        write("2015/by-client", "2015/by-rule", "2015-kept/file");
        offload();
        free(ExitCode.DONE, "--grace", "0s");
        applyPolicy("  - { name: delete, when: 'object.key != \"2015/by-client\"', then: { expire: {} } }\n"
                + "  - { name: versions, when: 'object.noncurrentAge >= days(0)', then: { expire: {} } }\n");
        try (S3Client s3 = openS3()) {
            Runnable destroy = () -> s3
                    .deleteObject(delete -> delete.bucket(bucket).key("2015/by-client").versionId("null")
                            .bypassGovernanceRetention(true));
            assertThatThrownBy(destroy::run).hasMessageContaining("only copy");
            assertThatThrownBy(() -> s3.putBucketVersioning(
                    put -> put.bucket(bucket).versioningConfiguration(state -> state.status("Suspended"))))
                    .hasMessageContaining("only copies");
            assertThat(s3.headObject(head -> head.bucket(bucket).key("2015/by-client")).objectLockLegalHoldStatus())
                    .isNull();
            succeed("policy", "run", bucket, "--wait");
            succeed("policy", "run", bucket, "--wait");
            assertThat(call(FreeCalls.ledger(Map.of("bucket", bucket))).files()).hasSize(3);

            assertThat(run("bucket", "ledger", "allow-deletion", bucket + "/2015").err())
                    .containsIgnoringWhitespaces("--accept freed-files");
            assertThat(run("bucket", "ledger", "allow-deletion", bucket + "/201", "--accept", "freed-files").code())
                    .isEqualTo(ExitCode.FAILED);
            assertThat(succeed("bucket", "ledger", "allow-deletion", bucket + "/2015", "--accept", "freed-files"))
                    .contains("2 freed files");
            destroy.run();
            succeed("policy", "run", bucket, "--wait");
            succeed("policy", "run", bucket, "--wait");
        }
        succeed("bucket", "put-back", bucket, share, "--wait");
        assertThat(listFiles(share)).filteredOn(name -> !name.endsWith(NOTE)).containsExactly("2015-kept/file");
    }

    @Test
    @Tag("slow")
    void aRefusedResumeLeavesTheJobWithTheSameEndsAlone() throws Exception {
        write("file");
        offload();
        String paused = startSlowImport();
        String source = call(TransferCalls.pause(paused)).source();
        succeed("node", "folder", "add", source);
        String plan = call(TransferCalls.planImport(Map.of("source", source, "bucket", bucket))).transfer();
        DisasterScenario.await(() -> call(TransferCalls.show(plan)).state() == WorkState.READY);
        free(ExitCode.DONE, "--grace", "0s");

        assertThat(run("job", "resume", plan).err()).containsIgnoringWhitespaces("holds the files of " + share);
        assertThat(call(TransferCalls.show(paused)).state()).isEqualTo(WorkState.PAUSED);
    }

    @Test
    @Tag("slow")
    void anExportOntoTheShareKeepsAnAclThatAFolderGotAfterItsOffload() throws Exception {
        write("team/file");
        offload();
        var team = new Xattrs(share.resolve("team"));
        // This is u::rwx,u:1000:---,g::r-x,m::r-x,o::r-x.
        team.set(FileAcls.POSIX, Base64.getEncoder().encodeToString(HexFormat.of().parseHex(
                "0200000001000700ffffffff02000000e803000004000500ffffffff10000500ffffffff20000500ffffffff")));
        succeed("node", "folder", "add", "--export", share);
        String report = succeed("bucket", "export", bucket, share, "--wait", "--accept", "acl");
        assertThat(team.readAll()).containsKey(FileAcls.POSIX);
        assertThat(report).contains("--overwrite");
    }

    @Test
    @Tag("slow")
    void anImportThatWasPausedBeforeTheShareWasFreedCannotResume() throws Exception {
        write("file");
        offload();
        String id = startSlowImport();
        call(TransferCalls.pause(id));
        free(ExitCode.DONE, "--grace", "0s");

        assertThat(run("job", "resume", id).err()).containsIgnoringWhitespaces("holds the files of " + share);
        succeed("job", "cancel", id);
    }

    @Test
    @Tag("slow")
    void anImportThatIsRunningFailsWhenTheShareIsFreed() throws Exception {
        write("file");
        offload();
        String id = startSlowImport();
        free(ExitCode.DONE, "--grace", "0s");

        DisasterScenario.await(() -> call(TransferCalls.show(id)).isOver());
        assertThat(call(TransferCalls.show(id)).problem()).contains("holds the files of " + share);
        succeed("bucket", "put-back", bucket, share, "--wait");
        assertThat(share.resolve("file")).hasBinaryContent(DisasterScenario.content("file"));
        succeed("job", "cancel", id);
    }

    @Test
    @Tag("slow")
    void withoutAReceiptFilesLeaveOnlyAfterARecoveryTestHasPassed() throws Exception {
        saveRecoveryKey(succeed("key", "recovery", "rotate", "--yes"));
        succeed("policy", "delete", bucket, "--yes");
        write("file");
        List<Path> before = findInTarget(".pack");
        CommandRun misspelt = run("bucket", "offload", share, "Not_A_Bucket", "--policy",
                folder.resolve("policy.yaml"), "--yes");
        assertThat(misspelt.err()).contains("is not legal");
        assertThat(run("policy", "show", bucket).code()).as("the policy of a refused offload").isNotZero();
        succeed("bucket", "offload", share, bucket, "--policy", folder.resolve("policy.yaml"), "--yes", "--wait");
        Path pack = findInTarget(".pack").stream().filter(file -> !before.contains(file)).findFirst().orElseThrow();
        Object[] free = {"bucket", "free-source", share, bucket, "--grace", "0s", "--idle", "0s", "--accept",
                "hidden-attributes", "--yes", "--wait"};

        flipByteKeepingTime(pack);
        CommandRun untested = run(free);
        assertThat(untested.code()).isEqualTo(ExitCode.PARTLY);
        assertThat(untested.out()).containsIgnoringWhitespaces("without proof that a restore works", "has failed");
        assertThat(listFiles(share)).containsExactly("file");

        flipByteKeepingTime(pack);
        DisasterScenario.await(() -> run("target", "audit", "cold").code() == ExitCode.DONE);
        assertThat(succeed(free)).contains("Deleted 1 file");
    }

    @Test
    @Tag("slow")
    void anEntryOutlastsAFileThatOnlyLooksTheSameAndACopyOfItsShare() throws Exception {
        write("a/file", "b/stays");
        offload();
        free(ExitCode.DONE, "--grace", "0s", "--exclude", "b");
        assertThat(run("bucket", "put-back", bucket + "/b", share, "--wait").code()).as("a wrong prefix")
                .isEqualTo(ExitCode.FAILED);

        write("a/file");
        flipByteKeepingTime(share.resolve("a/file"));
        assertThat(succeed("bucket", "put-back", bucket, share, "--wait", "--accept", "name-taken"))
                .contains("contents");
        assertThat(succeed("bucket", "ledger", "list", bucket)).contains("a/file");

        Path original = share;
        share = Files.createDirectory(folder.resolve("shares/replica"));
        write("a/file");
        assertThat(kept(free(ExitCode.PARTLY, "--grace", "0s"))).containsOnly(Map.entry("a/file", "failed"));
        assertThat(succeed("bucket", "ledger", "list", bucket)).contains(original.toString());
    }

    @Test
    @Tag("slow")
    void aPutBackThatStartsBelowTheRootDoesNotStrandTheFileInTheQuarantine() throws Exception {
        write("mail/file");
        offload();
        FreeJobAnswer job = free(ExitCode.DONE, "--grace", "2m");

        succeed("bucket", "put-back", bucket + "/mail", share.resolve("mail"), "--wait");

        assertThat(endGrace(job).state()).isEqualTo(WorkState.DONE);
        assertThat(share.resolve("mail/file")).hasBinaryContent(DisasterScenario.content("mail/file"));
    }

    /** Starts an import of another folder, which takes minutes to replace the object "file". */
    private String startSlowImport() throws Exception {
        Path other = Files.createDirectory(folder.resolve("other-" + bucket));
        Files.writeString(other.resolve("file"), "x".repeat(20 << 20));
        return AdminClient.read(succeed("bucket", "import", other, bucket, "--yes", "--rate", "100KB", "--json"),
                TransferAnswer.class).transfer();
    }

    @Test
    @Tag("slow")
    void holesDoNotCountAsFreedSpace() throws Exception {
        try (var file = new RandomAccessFile(share.resolve("sparse").toFile(), "rw")) {
            file.write(1);
            file.setLength(4 << 20);
        }
        Files.setLastModifiedTime(share.resolve("sparse"), OLD);
        Files.setLastModifiedTime(Files.writeString(share.resolve("dense"), "12345"), OLD);
        offload();
        assertThat(free(ExitCode.DONE, "--grace", "0s").deleted().bytes()).isEqualTo((4 << 20) + 5);
        assertThat(call(FreeCalls.freedSpace())).filteredOn(freed -> freed.bucket().equals(bucket)).singleElement()
                .matches(freed -> freed.files() == 2 && freed.bytes() > 5 && freed.bytes() < 3 << 20);

        succeed("bucket", "put-back", bucket, share, "sparse", "--wait");
        assertThat(call(FreeCalls.freedSpace())).filteredOn(freed -> freed.bucket().equals(bucket)).singleElement()
                .matches(freed -> freed.files() == 1 && freed.bytes() == 5);
    }

    private S3Client openS3() throws Exception {
        Map<String, String> key = CredentialsFile.read(appliance.data().resolve("credentials"));
        return S3Client.builder().endpointOverride(appliance.s3()).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(() -> AwsBasicCredentials.create(key.get("aws_access_key_id"),
                        key.get("aws_secret_access_key")))
                .build();
    }

    private CommandRun run(Object... words) {
        return CommandRun.of(Stream.concat(Stream.of(words), Stream.of("--data", folder.resolve("data"))).toArray());
    }

    private String succeed(Object... words) {
        CommandRun run = run(words);
        assertThat(run.code()).as(run.out() + run.err()).isZero();
        return run.out();
    }

    private <T> T call(Call<T> call) throws Exception {
        try (AdminClient client = AdminClient.at(appliance.admin(), AdminToken.read(appliance.data()),
                Optional.empty())) {
            return client.call(call);
        }
    }

    private void saveRecoveryKey(String output) throws Exception {
        Files.writeString(folder.resolve("recovery"), Pattern.compile("([A-Z2-7]{4}-){13}[A-Z2-7]{4}").matcher(output)
                .results().findFirst().orElseThrow().group());
        succeed("key", "recovery", "check", "--recovery-key", folder.resolve("recovery"));
        receipt = null;
    }

    private static String expireSoon(String key) {
        return "  - { name: delete, when: 'object.key == \"%s\" && object.age > days(%d)', then: { expire: {} } }\n"
                .formatted(key, Duration.between(OLD.toInstant(), Instant.now()).toDays() + 30);
    }

    @Test
    @Tag("slow")
    void aFileThatAnInterruptedPutBackHasWrittenIsNoFreedSpace() throws Exception {
        write("written", "missing");
        offload();
        free(ExitCode.DONE, "--grace", "0s");
        write("written");

        succeed("bucket", "put-back", bucket, share, "--wait");

        assertThat(call(FreeCalls.freedSpace())).contains(new FreedSpaceAnswer(share.toString(), bucket, 0, 0));
    }

    private void applyPolicy(String moreRules) throws IOException {
        succeed("policy", "apply", Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { account: default, containers: [%1$s] }
                rules:
                  - { name: old, when: 'object.age > days(365)', then: { tier: cold } }
                """.formatted(bucket) + moreRules), "--yes");
    }

    private void write(String... names) throws IOException {
        for (String name : names) {
            Files.createDirectories(share.resolve(name).getParent());
            Files.getFileAttributeView(Files.write(share.resolve(name), DisasterScenario.content(name)),
                    BasicFileAttributeView.class).setTimes(OLD, OLD, null);
        }
    }

    private static byte[] flipByteKeepingTime(Path file) throws IOException {
        var times = Files.readAttributes(file, BasicFileAttributes.class);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 4] ^= 1;
        Files.getFileAttributeView(Files.write(file, bytes), BasicFileAttributeView.class)
                .setTimes(times.lastModifiedTime(), times.lastAccessTime(), null);
        return bytes;
    }

    private void offload() throws Exception {
        succeed("bucket", "offload", share, bucket, "--yes", "--wait");
        receipt = receipt == null ? rehearse().receipt() : receipt;
    }

    private RestoreCommand.RestoreAnswer rehearse() throws Exception {
        return DisasterScenario.answer(
                CommandRun.of("backup", "restore", "--rehearse", "--from", "cold", "--type", "directory", "--path",
                        folder.resolve("cold"), "--recovery-key", folder.resolve("recovery"), "--data",
                        folder.resolve("rehearsal-" + ++serial), "--json"));
    }

    private FreeJobAnswer free(int exitCode, Object... options) throws Exception {
        CommandRun run = runFree(Stream.concat(Stream.of("--yes", "--wait", "--json"), Stream.of(options)).toArray());
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(exitCode);
        return AdminClient.read(run.out(), FreeJobAnswer.class);
    }

    /** The files of a test have only just arrived, and its user need not be root. */
    private CommandRun runFree(Object... options) {
        List<Object> words = new ArrayList<>(List.of("bucket", "free-source", share, bucket, "--rehearsal", receipt,
                "--accept", "hidden-attributes"));
        words.addAll(List.of(options));
        if (!words.contains("--idle")) {
            words.addAll(List.of("--idle", "0s"));
        }
        return run(words.toArray());
    }

    private FreeJobAnswer endGrace(FreeJobAnswer job) throws Exception {
        ahead = ahead.plusMinutes(2);
        return awaitEnd(job);
    }

    private FreeJobAnswer awaitEnd(FreeJobAnswer job) throws Exception {
        var _ = run("job", "wait", job.id());
        return call(FreeCalls.show(job.id()));
    }

    private Path quarantined(FreeJobAnswer job, String name) {
        return share.resolve(ShareNames.QUARANTINE).resolve(job.id()).resolve(name);
    }

    private static Map<String, String> kept(FreeJobAnswer job) {
        Map<String, String> reasons = new TreeMap<>();
        job.outcomes().stream().filter(kind -> !kind.outcome().equals("safe"))
                .forEach(kind -> kind.examples().forEach(file -> reasons.put(file.name(), kind.outcome())));
        return reasons;
    }

    private List<Path> findInTarget(String part) throws IOException {
        return listFiles(folder.resolve("cold")).stream().filter(name -> name.contains(part))
                .map(folder.resolve("cold")::resolve).toList();
    }

    private static List<String> listFiles(Path root) throws IOException {
        try (Stream<Path> all = ChangingTree.files(root)) {
            return all.filter(Files::isRegularFile).map(file -> root.relativize(file).toString()).toList();
        }
    }
}
