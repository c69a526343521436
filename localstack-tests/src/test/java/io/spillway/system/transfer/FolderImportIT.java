package io.spillway.system.transfer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

import static io.spillway.system.transfer.Operator.OLD;
import static io.spillway.system.transfer.Operator.bytes;
import static io.spillway.system.transfer.Operator.id;
import static io.spillway.system.transfer.Operator.objects;
import static io.spillway.system.transfer.Operator.oldFile;
import static io.spillway.system.transfer.Operator.sh;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Folders in and out of one appliance, which runs in the C locale as it does under systemd. */
@Order(1)
class FolderImportIT {
    private static final String LISTING = "find . -mindepth 1 ! -type p -printf '%p %y %m %U %G %T@ %l\\n' | LC_ALL=C sort";

    @TempDir
    private static Path home;
    private static Launch launch;
    private static ApplianceProcess appliance;
    private static Operator operator;
    private static S3Client s3;

    @TempDir
    private Path share;
    @TempDir
    private Path out;

    @BeforeAll
    static void start() throws Exception {
        launch = Launch.on(home.resolve("data")).startedBy("env", "LC_ALL=C").with("tier.release-grace=0s",
                "tier.interval=500ms", "import.folders=" + home.resolve("allowed"),
                "export.folders=" + home.resolve("restored"));
        operator = new Operator(launch.data());
        connect();
        operator.ask("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                home.resolve("cold"));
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

    @Test
    @Tag("journey")
    void filesKeepTheirAgeAndWhatThePlanPromisesMoves() throws Exception {
        for (int i = 0; i < 22; i++) {
            oldFile(share, "2015/" + i + ".jpg", 20_000);
        }
        Files.write(share.resolve("today.txt"), bytes("today", 100));
        operator.apply("aged", "{ name: old, when: object.age > days(730), then: { tier: cold } }");

        JsonNode plan = operator.ask("bucket", "import", share, "aged/share", "--plan");
        assertThat(objects(plan, "/plan/added")).isEqualTo(23);
        assertThat(objects(plan, "/plan/moves")).isEqualTo(22);
        assertThat(s3.listBuckets().buckets()).extracting(Bucket::name).doesNotContain("aged");

        assertThat(objects(operator.ask("bucket", "import", share, "aged/share", "--wait"), "/report/identical"))
                .isEqualTo(23);
        var head = s3.headObject(request -> request.bucket("aged").key("share/2015/7.jpg"));
        assertThat(head.lastModified()).isEqualTo(OLD.truncatedTo(ChronoUnit.SECONDS));
        assertThat(head.contentType()).isEqualTo("image/jpeg");
        assertThat(head.metadata()).containsEntry("mtime", "1425445567.123456789")
                .containsEntry("file-mtime", "1425445567123456789ns")
                .containsEntry("uid", Files.getAttribute(share, "unix:uid").toString())
                .containsKeys("gid", "mode", "atime", "file-owner", "file-group", "file-permissions", "file-atime");
        assertThat(Files.getAttribute(share.resolve("2015/7.jpg"), "lastAccessTime")).isEqualTo(FileTime.from(OLD));

        operator.ask("policy", "run", "aged", "--wait");
        assertThat(s3.listObjectsV2(request -> request.bucket("aged")).contents())
                .filteredOn(object -> !object.storageClassAsString().equals("STANDARD")).hasSize(22);
        operator.ask("bucket", "export", "aged/share", out, "--wait", "--checksum");
        assertThat(out.resolve("2015/7.jpg")).hasBinaryContent(bytes("2015/7.jpg", 20_000));
        assertThat(objects(operator.ask("bucket", "import", share, "aged/share", "--wait"), "/progress/copied"))
                .isZero();
    }

    @Test
    @Tag("journey")
    void anOddTreeComesBackAsItWas() throws Exception {
        oldFile(share, "a/b/large", 9 << 20);
        sh(share,
                """
                        mkdir empty private; echo 1 > private/x; chmod 750 private; chmod 400 private/x; mkfifo pipe
                        echo 2 > "$(printf 'caf\\351')"; echo 3 > "$(printf 'caf\\303\\251 %%41\\nb')"
                        echo 4 > "$(printf 'caf\\342\\200\\233E9')"
                        ln -s ../nowhere//x/ dangling; ln -s a linked
                        : > before-1970; touch -d '1960-01-02 03:04:05.5' before-1970; echo 5 > future; touch -d 2099-01-01 future
                        """);

        JsonNode job = operator.ask("bucket", "import", share, "odd", "--all-folders", "--wait");

        assertThat(operator.findings(job)).containsExactlyInAnyOrder("empty-folder empty/", "special-file pipe",
                "symbolic-link dangling", "symbolic-link linked", "escaped-name caf\u201BE9",
                "escaped-name caf\u201BE2\u201B80\u201B9BE9");
        assertThat(s3.getObjectAsBytes(request -> request.bucket("odd").key("caf\u00e9 %41\nb")).asUtf8String())
                .isEqualTo("3\n");
        assertThat(s3.headObject(request -> request.bucket("odd").key("linked")).metadata())
                .containsEntry("link-target", "YQ==");
        assertThat(
                objects(operator.ask("bucket", "import", share, "odd", "--all-folders", "--wait"), "/progress/copied"))
                .isZero();
        operator.ask("bucket", "export", "odd", out, "--wait", "--checksum");
        assertThat(sh(out, LISTING)).isEqualTo(sh(share, LISTING));
        sh(share, "diff -r --no-dereference -x pipe . '" + out + "'");
        assertThat(objects(operator.ask("bucket", "export", "odd", out, "--wait"), "/progress/copied")).isZero();
    }

    @Test
    void aSecondRunCopiesOnlyChangesAndKeepsWhatClientsWrote() throws Exception {
        for (String name : new String[]{"same", "edited", "chmod", "deleted", "client", "rotten", "x.tmp"}) {
            oldFile(share, name, 100);
        }
        operator.ask("bucket", "import", share, "again", "--exclude", "*.tmp", "--wait");
        var keep = software.amazon.awssdk.services.s3.model.Tag.builder().key("keep").value("yes").build();
        s3.putObjectTagging(request -> request.bucket("again").key("chmod").tagging(tags -> tags.tagSet(keep)));
        sh(share, "echo more >> edited; chmod 700 chmod; rm deleted; echo new > new");
        Files.setLastModifiedTime(Files.write(share.resolve("rotten"), bytes("other", 100)), FileTime.from(OLD));
        s3.putObject(request -> request.bucket("again").key("client"), RequestBody.fromString("newer"));

        JsonNode job = operator.exits(4, "bucket", "import", share, "again", "--exclude", "*.tmp", "--wait");

        assertThat(objects(job, "/progress/copied")).isEqualTo(4);
        assertThat(objects(job, "/progress/unchanged")).isOne();
        assertThat(objects(job, "/report/different")).isOne();
        assertThat(objects(job, "/report/extra")).isOne();
        assertThat(operator.findings(job)).containsExactly("newer client", "different client");
        assertThat(s3.getObjectTagging(request -> request.bucket("again").key("chmod")).tagSet()).containsExactly(keep);
        assertThat(s3.getObjectAsBytes(request -> request.bucket("again").key("client")).asUtf8String())
                .isEqualTo("newer");
        assertThat(objects(
                operator.ask("bucket", "import", share, "again", "--exclude", "*.tmp", "--overwrite", "--checksum",
                        "--wait"),
                "/progress/copied")).as("client").isOne();
    }

    @Test
    void anOlderSnapshotDoesNotReplaceANewerImport() throws Exception {
        Files.writeString(share.resolve("report"), "today");
        oldFile(out, "report", 100);
        operator.ask("bucket", "import", share, "snapshots", "--wait");

        assertThat(operator.findings(operator.exits(4, "bucket", "import", out, "snapshots", "--wait")))
                .contains("newer report");
        assertThat(s3.getObjectAsBytes(request -> request.bucket("snapshots").key("report")).asUtf8String())
                .isEqualTo("today");
    }

    @Test
    void thePlanCountsVersionsThatExpireBecauseTheyAreReplaced() throws Exception {
        s3.createBucket(request -> request.bucket("displaced"));
        s3.putBucketVersioning(
                request -> request.bucket("displaced").versioningConfiguration(it -> it.status("Enabled")));
        LifecycleRule rule = LifecycleRule.builder().status("Enabled").filter(all -> all.prefix(""))
                .noncurrentVersionExpiration(after -> after.noncurrentDays(30)).build();
        s3.putBucketLifecycleConfiguration(
                request -> request.bucket("displaced").lifecycleConfiguration(it -> it.rules(rule)));
        Path file = oldFile(share, "report", 100);
        operator.ask("bucket", "import", share, "displaced", "--wait");
        Files.setLastModifiedTime(file, FileTime.from(OLD.plusSeconds(60)));

        assertThat(objects(operator.ask("bucket", "import", share, "displaced", "--plan"), "/plan/expires")).isOne();
    }

    @Test
    void aclsAttributesHardLinksAndHolesComeBackFromATarget() throws Exception {
        AttributeTree.create(share);
        operator.apply("whole", "{ name: old, when: object.age > days(730), then: { tier: cold } }");
        operator.ask("bucket", "import", share, "whole", "--all-folders", "--wait");
        operator.ask("policy", "run", "whole", "--wait");
        AttributeTree.python(out, "acl('.', 999, 'default')");

        JsonNode export = operator.ask("bucket", "export", "whole", out, "--wait");

        AttributeTree.assertSame(share, out);
        assertThat(operator.findings(export)).allMatch(finding -> finding.startsWith("symbolic-link"));
        assertThat(objects(operator.ask("bucket", "export", "whole", out, "--wait"), "/progress/copied")).isZero();

        AttributeTree.python(share, "acl('salaries', 1); os.removexattr('z', 'user.empty'); os.link('third', 'a')");
        assertThat(objects(operator.ask("bucket", "import", share, "whole", "--wait"), "/progress/copied"))
                .isEqualTo(3);
        AttributeTree.python(out, "os.removexattr('z', 'user.empty')");
        operator.ask("bucket", "export", "whole", out, "--wait");
        AttributeTree.assertSame(share, out);
    }

    @Test
    void aFolderIsExportedAsItWasBesideTheOriginal() throws Exception {
        AttributeTree.create(share);
        s3.createBucket(request -> request.bucket("earlier"));
        s3.putBucketEncryption(request -> request.bucket("earlier")
                .serverSideEncryptionConfiguration(all -> all.rules(ServerSideEncryptionRule.builder()
                        .applyServerSideEncryptionByDefault(keys -> keys.sseAlgorithm("AES256")).build())));
        assertThat(operator.refusal("bucket", "export", "earlier", out, "--as-of", "now"))
                .contains("neither a history");
        operator.ask("policy", "apply", "--yes", Files.writeString(home.resolve("earlier.yaml"), """
                apiVersion: spillway/v1
                policy: earlier
                applies: { account: default, containers: [earlier] }
                protect: { history: 7d }
                """));
        Poll.awaitThat("the history", Duration.ofMinutes(1),
                () -> operator.exits(4, "bucket", "protection", "earlier").toString().contains("\"since\":\""));
        operator.ask("bucket", "import", share, "earlier/share", "--all-folders", "--wait");
        // An account with encrypted objects needs a confirmed key before the other tests can release local copies.
        operator.ask("key", "recovery", "check", "--recovery-key", Files.writeString(home.resolve("recovery-key"),
                operator.ask("key", "recovery", "rotate", "--yes").get("recoveryKey").asText()));
        Instant moment = Instant.now();
        assertThat(operator.refusal("bucket", "export", "earlier", out, "--as-of", "yesterday"))
                .contains("begins at 2");
        assertThat(operator.refusal("bucket", "export", "earlier", out, "--as-of", "+1h")).contains("in the future");
        s3.deleteObject(request -> request.bucket("earlier").key("share/team/plain/note"));
        s3.putObject(request -> request.bucket("earlier").key("share/salaries"), RequestBody.fromString("ransom"));
        s3.putObject(request -> request.bucket("earlier").key("share/later"), RequestBody.fromString("new"));
        s3.copyObject(request -> request.sourceBucket("earlier").sourceKey("share/tool").destinationBucket("earlier")
                .destinationKey("share/tool").metadataDirective("REPLACE"));
        var today = s3.listObjectsV2(request -> request.bucket("earlier")).contents();

        operator.ask("bucket", "export", "earlier/share", out, "--as-of", moment, "--checksum", "--wait");

        AttributeTree.assertSame(share, out);
        assertThat(out.resolve("later")).doesNotExist();
        assertThat(s3.listObjectsV2(request -> request.bucket("earlier")).contents()).isEqualTo(today);
    }

    @Test
    void clientsSeeANarrowModeAndCannotRedirectAnAclOrAPrivilege() throws Exception {
        operator.ask("bucket", "import", AttributeTree.create(share), "guarded", "--wait");
        Map<String, String> shown = s3.headObject(request -> request.bucket("guarded").key("salaries")).metadata();
        assertThat(shown).containsEntry("mode", "100700").containsEntry("file-permissions", "100700");
        copyInGuarded("salaries", "salaries", Map.of("colour", "red"));
        copyInGuarded("salaries", "changed", Map.of("file-permissions", "100400"));
        copyInGuarded("tool", "copied", Map.of());
        copyInGuarded("tool", "tool", Map.of("file-owner", "4444"));
        assertThatThrownBy(() -> s3.putObject(
                request -> request.bucket("guarded").key("forged")
                        .overrideConfiguration(it -> it.putHeader("x-spillway-system-file", "mode=104770")),
                RequestBody.empty())).hasMessageContaining("not implemented");
        // An earlier release wrote the same metadata, and no system attribute.
        s3.putObject(
                request -> request.bucket("guarded").key("earlier")
                        .metadata(Map.of("mode", "104770", "file-permissions", "104770")),
                RequestBody.empty());

        assertThat(operator.findings(operator.exits(4, "bucket", "export", "guarded", out, "--wait")))
                .filteredOn(finding -> finding.startsWith("acl"))
                .containsExactlyInAnyOrder("acl changed", "acl-unknown earlier");
        assertThat(AttributeTree.python(out, """
                for name in "salaries", "changed", "copied", "tool", "earlier", "team", "team/plain":
                    print("%o" % (os.stat(name).st_mode & 0o7777), len(set(os.listxattr(name)) - {"security.selinux"}))
                """).lines()).containsExactly("770 1", "400 0", "755 0", "755 0", "770 0", "770 2", "700 0");
    }

    private static void copyInGuarded(String from, String to, Map<String, String> changes) {
        var metadata = new HashMap<>(s3.headObject(request -> request.bucket("guarded").key(from)).metadata());
        metadata.putAll(changes);
        s3.copyObject(request -> request.sourceBucket("guarded").sourceKey(from).destinationBucket("guarded")
                .destinationKey(to).metadataDirective("REPLACE").metadata(metadata));
    }

    @Test
    void aPutBackRestoresOnlyWhatIsMissingBelowItsPath() throws Exception {
        oldFile(share, "team-b/other", 1);
        operator.ask("bucket", "import", AttributeTree.create(share), "back/share", "--all-folders", "--wait");
        sh(share, "rsync -aHAXS ./ " + out + "; rm -r team team-b tool");
        Instant begun = Instant.now().minusSeconds(1);

        assertThat(operator.refusal("bucket", "put-back", "back/share", share, "tea")).contains("neither a file nor");
        assertThat(operator.refusal("bucket", "put-back", "back/share", share, "../x")).contains("must be relative");
        assertThat(operator.refusal("bucket", "put-back", "back/share", share, "tool")).contains("--all");
        operator.ask("bucket", "put-back", "back/share", share, "./team/plain/", "--all", "--wait");
        operator.ask("bucket", "put-back", "back/share", share, "tool", "--all", "--wait");
        assertThat(sh(share, "find team* tool -type f; stat -c %a team").lines()).containsExactly("team/plain/note",
                "tool", "770");
        assertThat(((FileTime) Files.getAttribute(share.resolve("tool"), "lastAccessTime")).toInstant()).isAfter(begun);

        for (Path tree : List.of(share, out)) {
            sh(tree, "echo older > unrelated; touch -d 2001-01-01 unrelated; chmod 711 z");
        }
        sh(share, "rm -r team");
        JsonNode all = operator.ask("bucket", "put-back", "back/share", share, "--all", "--wait");
        assertThat(operator.findings(all)).containsExactly("kept unrelated");
        AttributeTree.assertSame(out, share);
    }

    @Test
    void aPrivateFolderStaysPrivate() throws Exception {
        sh(share, "mkdir -m 755 open; mkdir -m 700 private; echo 1 | tee open/a private/b; chmod 755 . " + out);
        assertThat(objects(operator.ask("bucket", "import", share, "modes", "--wait"), "/progress/copied"))
                .isEqualTo(3);

        operator.ask("bucket", "export", "modes", out, "--wait");

        assertThat(sh(out, "stat -c %a open private").lines()).containsExactly("755", "700");
    }

    /** Lists the files below a folder that a user without privileges can read, whatever lies above that folder. */
    private static List<String> readableByOthers(Path folder) throws Exception {
        return sh(folder, """
                if [ "$(id -u)" = 0 ]; then
                    find . -type f | setpriv --reuid 65534 --regid 65534 --clear-groups xargs grep -sl '' || true
                else
                    find . -type d ! -perm -001 -prune -o -type f -perm -004 -print
                fi""").lines().sorted().toList();
    }

    @Test
    void whatOnlyTheTopFolderOrAnAncestorProtectedStaysProtected() throws Exception {
        sh(share, """
                umask 022; mkdir -p alice/docs open/secret/deep; chmod 700 alice open/secret
                echo 1 | tee alice/a alice/docs/b open/c open/secret/deep/d""");
        sh(out, "umask 022; mkdir top below all deep used; echo 1 > used/theirs");
        operator.ask("bucket", "import", share.resolve("alice"), "tops/alice", "--wait");
        operator.ask("bucket", "import", share.resolve("open"), "tops/open", "--wait");

        Map<String, String> exports = Map.of("top", "/alice", "below", "/alice/docs", "all", "", "deep",
                "/open/secret/deep", "new", "/open");
        for (var export : exports.entrySet()) {
            operator.ask("bucket", "export", "tops" + export.getValue(), out.resolve(export.getKey()), "--wait");
        }

        sh(out, "chmod 755 .");
        assertThat(
                operator.findings(operator.exits(4, "bucket", "export", "tops/alice", out.resolve("used"), "--wait")))
                .contains("unwritable a", "unwritable docs/b");
        assertThat(readableByOthers(out)).containsExactly("./all/open/c", "./new/c", "./used/theirs");
        operator.ask("bucket", "export", "tops/alice", out.resolve("used"), "--wait", "--keep-folder-mode");
        assertThat(readableByOthers(out.resolve("used"))).contains("./a");

        sh(share, "chmod 700 open");
        operator.ask("bucket", "import", share.resolve("open"), "tops/open", "--wait");
        operator.ask("bucket", "export", "tops/open", out.resolve("closed"), "--wait");
        assertThat(readableByOthers(out.resolve("closed"))).isEmpty();
    }

    @Test
    void aTopFolderAclThatIsTooLargeIsALoss() throws Exception {
        oldFile(share, "a", 1);
        AttributeTree.python(share,
                """
                        entries = [(1, 7, -1), *((2, 7, user) for user in range(5000, 5250)), (4, 0, -1), (16, 7, -1), (32, 0, -1)]
                        os.setxattr(".", "system.posix_acl_access",
                                    struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries))""");

        assertThat(operator.findings(operator.exits(4, "bucket", "import", share, "crowded", "--wait")))
                .containsExactly("acl .");
        operator.ask("bucket", "import", share, "crowded", "--wait", "--accept", "acl");
    }

    @Test
    void anExportByVersionsNamesTheKeysThatARemovedDeleteMarkerMayHaveHidden() throws Exception {
        s3.createBucket(request -> request.bucket("marked"));
        s3.putBucketVersioning(
                request -> request.bucket("marked").versioningConfiguration(state -> state.status("Enabled")));
        for (String key : List.of("hidden", "kept")) {
            s3.putObject(request -> request.bucket("marked").key(key), RequestBody.fromString(key));
        }
        String marker = s3.deleteObject(request -> request.bucket("marked").key("hidden")).versionId();
        Instant moment = Instant.now();
        operator.ask("bucket", "export", "marked", out, "--as-of", moment, "--wait");
        assertThat(out.resolve("hidden")).doesNotExist();

        s3.deleteObject(request -> request.bucket("marked").key("hidden").versionId(marker));

        assertThat(operator.findings(operator.exits(4, "bucket", "export", "marked", out, "--as-of", moment, "--wait")))
                .containsExactly("maybe-deleted hidden");
        operator.ask("bucket", "export", "marked", out, "--as-of", moment, "--wait", "--accept", "maybe-deleted");
        operator.ask("bucket", "export", "marked", out, "--as-of", Instant.now(), "--wait");
    }

    @Test
    void aMistypedPrefixOrPatternIsNamed() throws Exception {
        assertThat(operator.refusal("bucket", "import", share, "typos", "--wait")).contains("Is the share mounted?");
        oldFile(share, "cache/a", 1);
        oldFile(share, "b", 1);

        JsonNode job = operator.ask("bucket", "import", share, "typos/share", "--exclude", "**/cache/**", "--exclude",
                "[b]",
                "--wait");

        assertThat(objects(job, "/progress/copied")).isOne();
        assertThat(job.at("/plan/notes").toString()).containsOnlyOnce("matches nothing").contains("[b]");
        assertThat(operator.refusal("bucket", "export", "typos/shrae", out, "--wait")).contains("has no objects");
    }

    @Test
    @Tag("faults")
    void anImportBringsBackWhatARestoreHasLost() throws Exception {
        oldFile(share, "small", 10_000);
        oldFile(share, "chunked", 100_000);
        operator.ask("bucket", "import", share, "burnt", "--wait");
        Launch first = Launch.on(out.resolve("first"));
        Object[] fromS3 = {"bucket", "import", "s3://burnt", "from-s3", "--endpoint", appliance.s3(), "--credentials",
                launch.data().resolve("credentials"), "--wait"};
        try (RunningAppliance _ = EmbeddedAppliance.start(first)) {
            Operator before = new Operator(first.data());
            before.ask("target", "add", "safe", "--encryption", "off", "--type", "directory", "--path",
                    out.resolve("safe"));
            before.ask("bucket", "import", share, "from-share", "--wait");
            before.ask(fromS3);
            before.ask("backup", "create", "--to", "safe");
        }
        Operator after = new Operator(out.resolve("second"));
        CommandProcess restore = CommandProcess.within("backup", "restore", "--from", "safe", "--type", "directory",
                "--path",
                out.resolve("safe"), "--yes", "--data", after.data());
        assertThat(restore.code()).as(restore.err()).isEqualTo(4);

        try (RunningAppliance _ = EmbeddedAppliance.start(Launch.on(after.data()))) {
            assertThat(objects(after.ask("bucket", "import", share, "from-share", "--wait"), "/progress/copied"))
                    .isEqualTo(2);
            assertThat(objects(after.ask(fromS3), "/progress/copied")).isEqualTo(2);
            assertThat(after.run("object", "lost").out()).contains("no object is lost");
        }
    }

    @Test
    void whatRcloneUploadedGetsItsAge() throws Exception {
        oldFile(share, "photo", 100);
        s3.createBucket(request -> request.bucket("uploaded"));
        s3.putObject(
                request -> request.bucket("uploaded").key("photo").metadata(Map.of("mtime", "1425445567.123456789")),
                RequestBody.fromBytes(bytes("photo", 100)));

        operator.ask("bucket", "import", share, "uploaded", "--wait");

        assertThat(s3.listObjectsV2(request -> request.bucket("uploaded")).contents().getFirst().lastModified())
                .isEqualTo(OLD.truncatedTo(ChronoUnit.MILLIS));
    }

    @Test
    void anImportThatWouldExpireNeedsConsent() throws Exception {
        oldFile(share, "old.log", 100);
        s3.createBucket(request -> request.bucket("expiring"));
        s3.putBucketLifecycleConfiguration(request -> request.bucket("expiring").lifecycleConfiguration(
                rules -> rules
                        .rules(LifecycleRule.builder().id("year").status("Enabled").filter(filter -> filter.prefix(""))
                                .expiration(expiration -> expiration.days(365)).build())));

        assertThat(operator.refusal("bucket", "import", share, "expiring", "--wait")).contains("would DELETE 1 object",
                "--yes");
        assertThat(s3.listObjectsV2(request -> request.bucket("expiring")).contents()).isEmpty();
        assertThat(objects(operator.ask("bucket", "import", share, "expiring", "--wait", "--yes"), "/plan/expires"))
                .isOne();
    }

    @Test
    void aLimitedJobPausesAndSurvivesAKillWithoutDuplicates() throws Exception {
        for (int i = 0; i < 200; i++) {
            oldFile(share, "%d/%d".formatted(i % 7, i), 10_000);
        }
        s3.createBucket(request -> request.bucket("killed"));
        s3.putBucketVersioning(request -> request.bucket("killed").versioningConfiguration(it -> it.status("Enabled")));
        String id = id(operator.ask("bucket", "import", share, "killed", "--rate", "50KB"));
        operator.await(id, job -> objects(job, "/progress/copied") > 0);
        assertThat(id(operator.ask("bucket", "import", share, "killed"))).as("the same command again").isEqualTo(id);
        assertThat(operator.ask("job", "pause", id).get("state").asText()).isEqualTo("paused");
        operator.ask("job", "resume", id);
        long paused = objects(operator.transfer(id), "/progress/copied");
        assertThat(objects(operator.await(id, job -> objects(job, "/progress/copied") > paused), "/progress/copied"))
                .isLessThan(200);

        appliance.kill();
        stop();
        connect();
        operator.ask("job", "limit", id, "default");

        JsonNode job = operator.awaitExit(0, id);
        assertThat(objects(job, "/progress/copied")).isEqualTo(200);
        assertThat(objects(job, "/report/identical")).isEqualTo(200);
        assertThat(s3.listObjectVersions(request -> request.bucket("killed")).versions()).hasSize(200);
    }

    @Test
    void aShareThatGoesAwayIsWaitedFor() throws Exception {
        Path mount = share.resolve("mount");
        for (int i = 0; i < 100; i++) {
            oldFile(mount, "f" + i, 10_000);
        }
        String id = id(operator.ask("bucket", "import", mount, "unmounted", "--rate", "20KB"));
        sh(share, "mv mount away; mkdir mount");
        operator.ask("job", "limit", id, "default");
        operator.await(id, job -> job.get("problem").asText().contains("mount it again"));

        sh(share, "rmdir mount; mv away mount");

        JsonNode job = operator.awaitExit(0, id);
        assertThat(objects(job, "/report/identical")).isEqualTo(100);
        assertThat(operator.findings(job)).isEmpty();
    }

    @Test
    void aFileThatKeepsChangingIsListedAndNotStoredTorn() throws Exception {
        Path busy = oldFile(share, "busy", 100_000);
        AtomicBoolean done = new AtomicBoolean();
        Thread writer = Thread.ofPlatform().start(() -> {
            while (!done.get()) {
                try {
                    Files.write(busy, bytes(Instant.now().toString(), 10), StandardOpenOption.WRITE);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        });
        try {
            assertThat(operator
                    .findings(operator.exits(4, "bucket", "import", share, "busy", "--rate", "200KB", "--wait")))
                    .containsExactly("unstable busy", "missing busy");
        } finally {
            done.set(true);
            writer.join();
        }
        assertThat(s3.listObjectsV2(request -> request.bucket("busy")).contents()).isEmpty();
    }

    @Test
    void theApiReachesOnlyAllowedFoldersAndOnlyForOperators() throws Exception {
        Path allowed = oldFile(home, "allowed/share/file", 10).getParent();
        oldFile(share, "secret", 10);
        Path link = Files.createSymbolicLink(home.resolve("allowed/link"), share);
        String token = Files.readString(launch.data().resolve("admin-token")).strip();
        String author = operator.ask("key", "admin", "create", "anna", "--role", "author").get("token").asText();

        assertThat(remote(author, "bucket", "import", allowed, "remote").err()).contains("operator");
        for (Object outside : new Object[]{share, link, allowed + "/../..", home.resolve("allowed-too")}) {
            assertThat(remote(token, "bucket", "import", outside, "remote").err()).contains("import.folders");
        }
        assertThat(remote(token, "bucket", "import", allowed, "remote", "--wait").code()).isZero();
        assertThat(remote(token, "bucket", "export", "remote", allowed).err()).contains("export.folders");
        assertThat(remote(token, "bucket", "export", "remote", home.resolve("restored/new"), "--wait").code()).isZero();
        assertThat(home.resolve("restored/new/file")).hasSize(10);
        assertThat(operator.refusal("bucket", "import", launch.data(), "remote")).contains("data directory");
        assertThat(operator.findings(operator.ask("bucket", "import", home, "home", "--wait"))).contains(
                "own-folder data/",
                "own-folder cold/");
        assertThat(s3.listObjectsV2(request -> request.bucket("home")).contents()).extracting(S3Object::key)
                .contains("allowed/share/file").noneMatch(key -> key.contains("master.key"));
    }

    @Test
    void theDashboardPlansStartsAndReportsAnImport() throws Exception {
        Path allowed = oldFile(home, "allowed/pages/file", 10).getParent();
        Files.createSymbolicLink(allowed.resolve("<img src=x>"), Path.of("file"));
        try (HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build()) {
            Poll.awaitThat("the link to the dashboard", Operator.SOON, () -> !loginLink().isEmpty());
            page(browser, loginLink());
            String proof = page(browser, "/transfers").replaceAll("(?s).*\"X-Spillway-Proof\":\"([^\"]+)\".*", "$1");

            String job = post(browser, proof, "/transfers/import",
                    "bucket=pages&prefix=&rate=1MB&checksum=yes&exclude=*.tmp,+typo&source=" + allowed)
                    .headers()
                    .firstValue("HX-Redirect").orElseThrow();
            Poll.awaitThat("the plan", Operator.SOON, () -> page(browser, job).contains(">Start<"));
            assertThat(post(browser, proof, job + "/resume", "").statusCode()).isEqualTo(204);
            Poll.awaitThat("the report", Operator.SOON,
                    () -> page(browser, job).contains("The copy matches the source."));

            assertThat(page(browser, job)).contains("&lt;img src=x&gt;", "typo", "matches nothing")
                    .doesNotContain("<img src=x");
            assertThat(page(browser, "/transfers")).contains(job);
            assertThat(post(browser, proof, "/transfers/export", "bucket=pages&folder=" + out).body())
                    .contains("export.folders");
            assertThat(page(browser, "/metrics"))
                    .containsPattern("spillway_transfer_copied_objects_total\\{kind=\"import\"} [1-9]");
        }
    }

    private static String loginLink() {
        try {
            return appliance.output().lines().filter(line -> line.startsWith("pages "))
                    .map(line -> line.split(" ", -1)[1])
                    .findFirst().orElse("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String page(HttpClient browser, String path) {
        return browser
                .sendAsync(HttpRequest.newBuilder(appliance.admin().resolve(path)).build(), BodyHandlers.ofString())
                .join().body();
    }

    private static HttpResponse<String> post(HttpClient browser, String proof, String path, String form)
            throws Exception {
        return browser.send(HttpRequest.newBuilder(appliance.admin().resolve(path)).header("X-Spillway-Proof", proof)
                .header("Content-Type", "application/x-www-form-urlencoded").POST(BodyPublishers.ofString(form))
                .build(),
                BodyHandlers.ofString());
    }

    private static CommandProcess remote(String token, Object... words) {
        return CommandProcess.within(
                Stream.concat(Stream.of(words), Stream.of("--admin", appliance.admin(), "--token", token)).toArray());
    }

    @Test
    void anExportStaysInsideItsFolderAndKeepsNewerFiles() throws Exception {
        s3.createBucket(request -> request.bucket("keys"));
        Path folder = Files.createDirectory(out.resolve("export"));
        s3.putObject(request -> request.bucket("keys").key("link").metadata(Map.of("file-permissions", "120777")),
                RequestBody.fromString(share.toString()));
        Files.createSymbolicLink(folder.resolve("there"), share);
        for (String key : new String[]{"../up", "there/in", "a//b", "x".repeat(300), "edited", "tool"}) {
            s3.putObject(request -> request.bucket("keys").key(key).metadata(Map.of("mode", "104755", "mtime", "1000")),
                    RequestBody.fromString("text"));
        }
        Files.writeString(folder.resolve("edited"), "newer");

        JsonNode job = operator.exits(4, "bucket", "export", "keys", folder, "--wait");

        assertThat(operator.findings(job)).contains("bad-name ../up", "bad-name a//b", "bad-name " + "x".repeat(300),
                "unwritable there/in", "newer edited");
        assertThat(share).isEmptyDirectory();
        assertThat(sh(out, "ls -A . export; stat -c '%a %Y' export/tool").split("\\s+")).containsExactly(".:", "export",
                "export:", "edited", "link", "there", "tool", "755", "1000");
        assertThat(folder.resolve("edited")).hasContent("newer");
    }

    @Test
    void theAccessTimeBecomesTheLastReadAlsoInALaterRun() throws Exception {
        for (String name : List.of("busy", "later", "idle")) {
            oldFile(share, name, 10);
        }
        sh(share, "touch -a busy");
        operator.ask("bucket", "import", share, "read", "--wait");
        sh(share, "touch -a later");
        operator.ask("bucket", "import", share, "read", "--wait");
        operator.apply("read", "{ name: unread, when: object.idle > days(90), then: { tier: cold } }");

        operator.ask("policy", "run", "read", "--wait");

        assertThat(s3.listObjectsV2(request -> request.bucket("read")).contents())
                .filteredOn(object -> !object.storageClassAsString().equals("STANDARD")).extracting(S3Object::key)
                .containsExactly("idle");
        assertThat(objects(operator.ask("bucket", "import", share, "read/again", "--plan"), "/plan/moves")).isOne();
    }

    @Test
    void thePlanNamesLocks() throws Exception {
        Files.createLink(share.resolve("twin"), oldFile(share, "2015/invoice", 10));
        assertThat(operator.refusal("bucket", "import", share, "records", "--retain-from-mtime"))
                .contains("needs a default retention");
        s3.createBucket(request -> request.bucket("records").objectLockEnabledForBucket(true));
        s3.putObjectLockConfiguration(
                request -> request.bucket("records").objectLockConfiguration(lock -> lock.objectLockEnabled("Enabled")
                        .rule(rule -> rule.defaultRetention(retention -> retention.mode("COMPLIANCE").years(50)))));

        assertThat(operator.refusal("bucket", "import", share, "records/today", "--wait")).contains("compliance mode",
                "--yes");
        JsonNode script = operator.ask("bucket", "import", share, "records/today", "--wait", "--yes");
        assertThat(script.at("/plan/locks").asText()).contains("LOCK 2 objects in compliance mode",
                "--retain-from-mtime");
        assertThat(operator.findings(script)).isEmpty();

        assertThat(operator.refusal("bucket", "import", share, "records", "--retain-from-mtime")).contains(
                "until 2065-03-04",
                "--yes");
        operator.ask("bucket", "import", share, "records", "--retain-from-mtime", "--yes", "--wait");
        assertThat(s3.headObject(request -> request.bucket("records").key("twin")).objectLockRetainUntilDate())
                .isEqualTo("2065-03-04T05:06:07.123Z");

        operator.apply("records",
                "{ name: keep, when: object.size > 0, then: { retain: { mode: compliance, until: object.created + years(60) } } }");
        assertThat(operator.refusal("bucket", "import", share, "records/ruled")).contains(
                "rules in force will LOCK 2 objects",
                "2075-03-04");
    }

    @Test
    void exportUnderstandsTheFoldersLinksAndAttributesOfOtherTools() throws Exception {
        s3.createBucket(request -> request.bucket("foreign"));
        ForeignTree.store(s3, "foreign", "");

        operator.ask("bucket", "export", "foreign", out, "--wait", "--checksum");

        ForeignTree.verify(out);
    }

    @Test
    void smallFilesShareLogCommandsStatementsAndRequests() throws Exception {
        int files = 2500;
        for (int i = 0; i < files; i++) {
            oldFile(share, "%d/%d".formatted(i % 3, i), i % 50 == 0 ? 20_000 : 100);
        }
        sh(share, "find . -type f -exec touch -a -d 2020-01-01 {} +");

        assertThat(objects(operator.askWithin(appliance, files, 5, "bucket", "import", share, "batches", "--wait"),
                "/progress/copied"))
                .isEqualTo(files);
        assertThat(objects(operator.askWithin(appliance, files, 5, "bucket", "import", share, "batches", "--wait"),
                "/report/identical"))
                .isEqualTo(files);

        operator.apply("batches", "{ name: old, when: object.age > days(730), then: { tier: cold } }");
        operator.askWithin(appliance, files, 5, "policy", "run", "batches", "--wait");
        assertThat(localObjects("batches")).isZero();
        operator.askWithin(appliance, files, 5, "bucket", "export", "batches", out, "--wait");
        sh(share, "diff -r . '" + out + "'");
        operator.askWithin(appliance, files, 12, "object", "recall", "batches", "--prefix=", "--wait", "--yes");
        assertThat(localObjects("batches")).isEqualTo(files);
    }

    private static long localObjects(String bucket) {
        return s3.listObjectsV2Paginator(request -> request.bucket(bucket)).contents().stream()
                .filter(object -> object.storageClassAsString().equals("STANDARD")).count();
    }

    @Test
    @Tag("faults") // It writes more than a GiB.
    void aLargeImportRunsItsPolicyWithoutBeingAsked() throws Exception {
        sh(share, "truncate -s 220M 1 2 3 4 5; echo rest > 6; touch -d 2015-01-01 *");
        operator.apply("flowing", "{ name: old, when: object.age > days(730), then: { tier: cold } }");

        operator.ask("bucket", "import", share, "flowing", "--wait");

        Poll.awaitThat("all objects in the target", Operator.SOON,
                () -> s3.listObjectsV2(request -> request.bucket("flowing")).contents().stream()
                        .filter(object -> !object.storageClassAsString().equals("STANDARD")).count() == 6);
    }
}
