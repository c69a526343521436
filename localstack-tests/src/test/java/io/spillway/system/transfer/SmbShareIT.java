package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.share.smb.SmbShares;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.transfer.Samba.Kind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

import static io.spillway.system.transfer.Operator.objects;
import static io.spillway.system.transfer.Operator.oldFile;
import static io.spillway.system.transfer.Operator.sh;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Shares on a real Samba server. The judges are the server's own disk and smbclient. */
class SmbShareIT {
    private static final String OLD = "{ name: old, when: object.idle > days(730), then: { tier: cold } }";
    private static final String LARGE = "film é 日本.mov";
    private static final String NOTE = "ARCHIVED-BY-SPILLWAY.txt";
    private static final Map<Kind, Samba> SERVERS = new EnumMap<>(Kind.class);

    @TempDir
    private static Path home;
    private static RunningAppliance appliance;
    private static Operator operator;
    private static S3Client s3;

    private Samba samba;
    /** The name of this test's bucket, and of its folder on the server. */
    private String name;
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        for (Kind kind : Kind.values()) {
            SERVERS.put(kind, new Samba(kind));
        }
        Launch launch = Launch.on(home.resolve("data")).with("metachunk.size=320KiB");
        appliance = EmbeddedAppliance.start(launch);
        operator = new Operator(launch.data());
        s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(launch.data()));
        operator.ask("target", "add", "cold", "--type", "directory", "--path", home.resolve("cold"), "--encryption",
                "off");
    }

    @AfterAll
    static void stop() throws Exception {
        try (var _ = s3; var _ = appliance) {
            for (Samba server : SERVERS.values()) {
                server.close();
            }
        }
    }

    private void useShare(Kind kind, String purpose) throws IOException {
        samba = SERVERS.get(kind);
        name = purpose + "-" + kind.name().toLowerCase(Locale.ROOT);
        folder = Files.createDirectory(samba.files().resolve(name));
        operator.apply(name, OLD);
    }

    /** Fills the share as its users would. Only the file {@code warm} is not cold. */
    private void createMessyShare(Kind kind, String purpose, int largeBytes) throws Exception {
        useShare(kind, purpose);
        for (String file : List.of("home/diary", "team/contract", "team/photo", "team/first", "#recycle/old")) {
            oldFile(folder, file, 3000);
        }
        oldFile(folder, LARGE, largeBytes);
        sh(folder, """
                echo new > warm; ln team/first team/second; ln -s warm near; ln -s "$PWD/team/photo" absolute
                ln -s team shortcut; chown -hR 61001:61001 .; chmod 700 home; chmod 775 . team; chmod 640 team/contract
                """);
        AttributeTree.python(folder, "os.setxattr('team/photo', 'user.camera', b'Leica')");
        if (kind == Kind.WINDOWS) {
            assertThat(samba.client("alice", "cd " + name + "/team; put group photo:AFP_Resource")).contains("putting");
            Samba.setAcl(folder.resolve("team/contract"),
                    "O:S-1-22-1-61001G:S-1-22-2-61001D:PAI(D;;0x1;;;S-1-22-1-61002)(A;ID;0x1200a9;;;S-1-22-2-61001)");
        }
        assertThat(samba.client("spillway", "cd " + name + "/team; setmode contract +r; setmode photo +hs;"
                + " utimes photo 2011:02:03-04:05:06 -1 -1 -1")).doesNotContain("NT_STATUS");
        sh(folder, "touch -d '2015-03-04 05:06:07.1234567' team/*; touch -a -d 2016-01-01 team/photo");
    }

    private Object[] command(String verb, Object... options) {
        return Stream.concat(Stream.of("bucket", verb, samba.address(name), name), Stream.of(options)).toArray();
    }

    private void offload() {
        succeed("offload", "--wait", "--credentials", samba.credentials("spillway"));
    }

    private void succeed(String verb, Object... options) {
        CommandProcess run = operator.run(command(verb, options));
        assertThat(run.code()).as(run.out() + run.err()).isZero();
    }

    private List<String> keys() {
        return s3.listObjectsV2(request -> request.bucket(name)).contents().stream().map(S3Object::key).toList();
    }

    /** The protocol has times to 100 ns. */
    private String listFilesOnServer() throws Exception {
        return sh(folder, "find . -type f -printf '%p %s %U:%G %m %A@ %T@\\n' | sort")
                .replaceAll("(\\.\\d{7})\\d{3}", "$1");
    }

    @ParameterizedTest
    @EnumSource(names = {"UNIX", "WINDOWS"})
    void aShareIsSurveyedAndOffloadedWithoutATrace(Kind kind, @TempDir Path copy) throws Exception {
        createMessyShare(kind, "messy", (12 << 20) + 1);
        String before = listFilesOnServer();

        CommandProcess survey = CommandProcess.within("policy", "survey", samba.address(name), "--credentials",
                samba.credentials("spillway"), "--json");
        assertThat(survey.code()).as(survey.err()).isZero();
        assertThat(new ObjectMapper().readTree(survey.out()).get("files").asInt()).isEqualTo(7);
        assertThat(survey.out()).contains("Symbolic links and special files were left out: 3.", "hard links");
        offload();
        JsonNode again = operator.ask(command("offload", "--wait", "--checksum"));

        assertThat(objects(again, "/progress/copied")).isZero();
        assertThat(operator.ask(command("offload", "--wait")).toString()).contains("no reliable change times");
        assertThat(keys()).containsExactly(LARGE, "home/", "home/diary", "team/", "team/contract", "team/first",
                "team/photo", "team/second");
        assertThat(listFilesOnServer()).isEqualTo(before);
        operator.ask("bucket", "export", name, copy, "--wait", "--accept", "acl");
        for (String file : List.of(LARGE, "home/diary", "team/contract", "team/photo")) {
            assertThat(Files.mismatch(copy.resolve(file), folder.resolve(file))).as(file).isEqualTo(-1);
        }
        assertThat(sh(copy, "stat -c '%a %h' team/first")).isEqualTo("600 2\n");
        String attributes = "print([(key, os.getxattr('team/photo', key)) for key in sorted(os.listxattr('team/photo'))"
                + " if 'Stream' in key or 'camera' in key])";
        assertThat(AttributeTree.python(copy, attributes)).isEqualTo(AttributeTree.python(folder, attributes))
                .contains(kind == Kind.WINDOWS ? "AFP_Resource" : "Leica");
    }

    private JsonNode free(String grace, Object... options) {
        return operator.ask(command("free-source", Stream
                .concat(Stream.of("--grace", grace, "--idle", "0s", "--wait", "--yes", "--accept", "access-times"),
                        Stream.of(options))
                .toArray()));
    }

    private Object[] putBack(Object... more) {
        return Stream.concat(Stream.of("bucket", "put-back", name, samba.address(name), "--wait"), Stream.of(more))
                .toArray();
    }

    private static List<String> outcomes(JsonNode job) {
        List<String> all = new ArrayList<>();
        job.get("outcomes").forEach(outcome -> outcome.path("examples")
                .forEach(file -> all.add(outcome.get("outcome").asText() + " " + file.get("name").asText())));
        return all;
    }

    private boolean mayRead(String user, String file) throws Exception {
        String answer = samba.client(user, "get \"" + name + "/" + file + "\" /dev/null");
        assertThat(answer).containsAnyOf("getting file", "NT_STATUS_ACCESS_DENIED");
        return answer.contains("getting file");
    }

    /** Describes files as the server stores them and as a client sees them, apart from their access times. */
    private String describe(String... files) throws Exception {
        String stored = AttributeTree.python(folder, """
                import hashlib
                for name in '%s'.split(':'):
                    file = os.open(name, os.O_RDONLY | os.O_NOATIME)
                    status = os.stat(file)
                    print(status.st_uid, status.st_gid, status.st_mtime_ns // 100,
                          hashlib.md5(os.read(file, status.st_size)).hexdigest(),
                          [(key, os.getxattr(file, key)) for key in sorted(os.listxattr(file))
                           if key.startswith('user.') and key != 'user.DOSATTRIB'])"""
                .formatted(String.join(":", files)));
        String seen = samba.client("spillway", Stream.of(files)
                .map(file -> "; allinfo \"%1$s/%2$s\"; ls \"%1$s/%2$s\"".formatted(name, file))
                .collect(Collectors.joining("", "showacls", "")))
                .replaceAll("(?m)^(access_time|.*blocks available|.*Num ACEs).*\n", "");
        // Samba repeats the entries of a POSIX ACL.
        return Stream.of(seen.split("altname")).flatMap(file -> Stream.of(file.split("\tACE\n")).distinct())
                .collect(Collectors.joining("", stored, ""));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNIX", "WINDOWS"})
    void freedFilesComeBackAsTheyWere(Kind kind) throws Exception {
        createMessyShare(kind, "freed", (1 << 20) + 1);
        String[] cold = {LARGE, "home/diary", "team/contract", "team/photo"};
        String before = describe(cold);
        assertThat(before).contains("attributes: R", "attributes: HS", "2011", "Owner SID");
        offload();

        JsonNode job = free("0s");
        assertThat(outcomes(job)).contains("hard_link team/first", "hard_link team/second");
        // A job removes its folder after it has ended.
        Poll.awaitThat("the removal of the job's folder", Operator.SOON,
                () -> !Files.exists(folder.resolve(".spillway-quarantine/" + job.get("id").asText())));

        assertThat(cold).allSatisfy(file -> assertThat(folder.resolve(file)).doesNotExist());
        assertThat(sh(folder, "find . -type l | sort; find .spillway-quarantine -mindepth 1"))
                .isEqualTo("./absolute\n./near\n./shortcut\n");
        assertThat(mayRead("alice", "home/" + NOTE)).isTrue();
        assertThat(mayRead("bob", "home/" + NOTE)).isFalse();
        assertThat(mayRead("bob", "team/" + NOTE)).isTrue();
        assertThat(samba.client("bob", "put group " + name + "/team/" + NOTE)).contains("NT_STATUS_ACCESS_DENIED");
        assertThat(folder.resolve("team/" + NOTE)).content().contains(samba.address(name), "contract");
        sh(folder, "rm -r home");

        assertThat(operator.findings(operator.ask(putBack()))).isEmpty();

        assertThat(describe(cold)).isEqualTo(before);
        assertThat(mayRead("alice", "home/diary")).isTrue();
        assertThat(mayRead("bob", "home/diary")).isFalse();
        assertThat(mayRead("bob", "team/contract")).isEqualTo(kind == Kind.UNIX);
        assertThat(sh(folder, "find . -name 'ARCHIVED*' -o -name '*draft*'")).isEmpty();
        assertThat(operator.ask("bucket", "ledger", "list", name).toString()).doesNotContain("contract");
    }

    @ParameterizedTest
    @EnumSource(names = {"UNIX", "WINDOWS"})
    void theQuarantineIsPrivateAndFilesLeaveItUnchanged(Kind kind) throws Exception {
        createMessyShare(kind, "private", 100);
        String[] small = {"home/diary", "team/contract", "team/photo"};
        String before = describe(small);
        offload();
        JsonNode job;
        try (var _ = samba.holdOpen("alice", "\"" + name + "/" + LARGE + "\"")) {
            job = free("1d");
        }
        assertThat(outcomes(job)).contains("in_use " + LARGE);

        String hidden = ".spillway-quarantine/" + job.get("id").asText();
        assertThat(folder.resolve(hidden + "/home/diary")).exists();
        assertThat(mayRead("bob", hidden + "/home/diary")).isFalse();
        assertThat(samba.client("bob", "ls %1$s/.spillway-quarantine/*; put group %1$s/%2$s/home/planted"
                .formatted(name, hidden)).lines()).hasSize(2).allMatch(line -> line.contains("ACCESS_DENIED"));

        long inode = (long) Files.getAttribute(folder.resolve(hidden + "/team/photo"), "unix:ino");
        operator.ask(putBack("team/photo"));
        assertThat(Files.getAttribute(folder.resolve("team/photo"), "unix:ino")).isEqualTo(inode);
        operator.ask("job", "cancel", job.get("id").asText());
        Poll.awaitThat("the end of the job", Operator.SOON, () -> !Files.exists(folder.resolve(hidden)));
        assertThat(describe(small)).isEqualTo(before);
        assertThat(sh(folder, "find . -name 'ARCHIVED*'")).isEmpty();
    }

    @Test
    void namesThatTheServerConfusesOrInventsStay() throws Exception {
        useShare(Kind.UNIX, "names");
        for (String file : List.of("Read.me", "read.me", "Twin/a", "twin/b", "what?", " plain & 100%")) {
            oldFile(folder, file, 100);
        }
        assertThat(operator.findings(
                operator.exits(4, command("offload", "--wait", "--credentials", samba.credentials("spillway")))))
                .singleElement().asString().startsWith("unreadable W");
        Files.delete(folder.resolve("what?"));

        assertThat(outcomes(free("0s"))).contains("ambiguous_name Read.me", "ambiguous_name read.me",
                "ambiguous_name Twin/a", "ambiguous_name twin/b");
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("Read.me", "read.me", "Twin", "twin", NOTE,
                ".spillway-quarantine");
    }

    @Test
    void whatCouldNotComeBackIsNotFreed() throws Exception {
        useShare(Kind.WINDOWS, "doubts");
        oldFile(folder, "plain", 100);
        sh(folder, "chown -R 61001:61001 .; chmod -R g+w .");

        assertThat(operator.run(command("offload", "--wait", "--credentials", samba.credentials("bob"))).code())
                .isZero();

        CommandProcess refused = operator
                .run(command("free-source", "--idle", "0s", "--yes", "--accept", "access-times"));
        assertThat(refused.code()).isOne();
        assertThat((refused.out() + refused.err()).replaceAll("\\s+", " ")).contains("could not restore owners");
        assertThat(folder.toFile().list()).containsExactly("plain");

        assertThat(samba.client("bob", "mkdir " + name + "/.spillway-quarantine")).isEmpty();
        assertThat(operator.refusal(command("free-source", "--plan", "--credentials", samba.credentials("spillway"))))
                .contains("must belong to the account of the service");
    }

    @Test
    void aSecondPutBackGivesAFileTheOwnerThatTheFirstCouldNot() throws Exception {
        useShare(Kind.WINDOWS, "repair");
        Path file = oldFile(folder, "plain", 100);
        sh(folder, "chown -R 61001:61001 .; chmod -R g+w .");
        offload();
        free("0s");
        // The file is back as an account without privileges would have left it.
        assertThat(samba.client("spillway", "put " + oldFile(home, "plain", 100) + " " + name + "/plain"))
                .contains("putting");
        Files.setLastModifiedTime(file, FileTime.from(Operator.OLD));

        assertThat(operator.findings(operator.ask(putBack()))).isEmpty();

        assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(Samba.ALICE);
        assertThat(operator.ask("bucket", "ledger", "list", name).toString()).doesNotContain("plain");
    }

    @Test
    void neitherANewFolderOfTheSameNameNorAnOldNoteAdmitsAStranger() throws Exception {
        useShare(Kind.UNIX, "strangers");
        oldFile(folder, "hr/pay", 100);
        oldFile(folder, "team/first", 100);
        sh(folder, "chown -R 61001:61001 .; chmod 700 hr");
        offload();
        free("0s");
        assertThat(mayRead("bob", "team/" + NOTE)).isTrue();

        oldFile(folder, "team/second", 100);
        sh(folder, "chmod 711 team; mv hr hr-2019; mkdir hr; chown 61002 hr");
        offload();
        free("0s");

        assertThat(mayRead("bob", "team/" + NOTE)).isFalse();
        assertThat(operator.findings(operator.exits(4, putBack()))).containsExactly("other-share hr/pay");
        assertThat(folder.resolve("hr")).isEmptyDirectory();
    }

    @ParameterizedTest
    @EnumSource(names = {"UNIX", "WINDOWS"})
    void aProgramThatMayBeSetuidStopsThePlan(Kind kind) throws Exception {
        useShare(kind, "setuid");
        oldFile(folder, "plain", 100);
        oldFile(folder, "tool", 100);
        sh(folder, "chown -R 61001:61001 .; chmod 4750 tool");
        Samba.setAcl(folder, "O:S-1-22-1-61001G:S-1-22-2-61001D:PAI(A;OICI;0x1f01ff;;;WD)");
        assertThat(samba.client("alice", "put group " + name + "/saved")).contains("putting");
        sh(folder, "touch -d 2015-01-01 saved");
        offload();

        CommandProcess refused = operator
                .run(command("free-source", "--idle", "0s", "--yes", "--accept", "access-times"));

        assertThat(refused.code()).isOne();
        assertThat(refused.out() + refused.err()).containsIgnoringWhitespaces("such as tool, may be setuid")
                .containsIgnoringWhitespaces("--accept hidden-attributes");
        free("0s", "--exclude", "tool");
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("tool", NOTE, ".spillway-quarantine");
    }

    @Test
    void aFileThatHasJustArrivedWithItsOldTimesStays() throws Exception {
        useShare(Kind.UNIX, "arrived");
        for (String file : List.of("top", "settled/old", "inbox/unpacked")) {
            oldFile(folder, file, 100);
        }
        sh(folder, "touch -d 2015-01-01 . settled");
        offload();
        Object[] free = command("free-source", "--wait", "--yes", "--accept", "access-times");

        // Neither a plan nor a job that returns its files makes the files of a folder look new.
        for (int round = 0; round < 2; round++) {
            JsonNode job = operator.ask(free);
            assertThat(outcomes(job)).filteredOn(outcome -> outcome.startsWith("recently_"))
                    .containsExactly("recently_arrived inbox/unpacked");
            assertThat(sh(folder, "ls top settled/old inbox/unpacked 2>/dev/null || true"))
                    .isEqualTo("inbox/unpacked\n");
            operator.ask("job", "cancel", job.get("id").asText());
            Poll.awaitThat("the end of the job", Operator.SOON,
                    () -> !Files.exists(folder.resolve(".spillway-quarantine/" + job.get("id").asText())));
        }
    }

    @Test
    void aRecycleBinStopsThePlan() throws Exception {
        useShare(Kind.RECYCLING, "recycled");
        oldFile(folder, "plain", 100);
        offload();

        CommandProcess refused = operator
                .run(command("free-source", "--idle", "0s", "--yes", "--accept", "access-times"));

        assertThat(refused.code()).isOne();
        assertThat(refused.out() + refused.err()).containsIgnoringWhitespaces("moves deleted files to .recycle/")
                .containsIgnoringWhitespaces("--accept recycle-bin");
    }

    @Test
    void aNoteNamesNoFileThatTheServerHasHiddenFromOneOfItsReaders() throws Exception {
        useShare(Kind.RECYCLING, "hidden");
        for (String file : List.of("team/minutes", "team/dismissal", "home/diary")) {
            oldFile(folder, file, 100);
        }
        sh(folder, "chown -R 61001:61001 .; chmod 700 home; chmod 600 team/dismissal home/diary");
        assertThat(samba.client("bob", "ls " + name + "/team/*")).contains("minutes").doesNotContain("dismissal");
        offload();

        free("1d", "--accept", "recycle-bin");

        assertThat(folder.resolve("team/" + NOTE)).content().contains("minutes", "not named")
                .doesNotContain("dismissal");
        assertThat(folder.resolve("home/" + NOTE)).content().contains("diary");
    }

    @Test
    void theOwnerOfTheShareDoesNotInheritTheQuarantine() throws Exception {
        useShare(Kind.INHERITING, "inherited");
        oldFile(folder, "home/diary", 100);
        sh(folder, "chown 61001:61001 .; chown -R 61002:61001 home; chmod 700 home");
        offload();

        String hidden = ".spillway-quarantine/" + free("1d").get("id").asText() + "/home/diary";

        assertThat(folder.resolve(hidden)).exists();
        assertThat(mayRead("alice", hidden)).isFalse();
    }

    @Test
    void aFileWhoseStreamsDoNotFitItsObjectIsReportedAndStays() throws Exception {
        useShare(Kind.DEPOT, "fork");
        oldFile(folder, "plain", 100);
        oldFile(folder, "forked", 100);
        Path fork = oldFile(home, "fork", 40_000);
        assertThat(samba.client("spillway", "put " + fork + " " + name + "/forked:AFP_Resource")).contains("putting");
        sh(folder, "touch -d 2015-01-01 forked");

        assertThat(operator.findings(
                operator.exits(4, command("offload", "--wait", "--credentials", samba.credentials("spillway")))))
                .containsExactly("extended-attributes forked");
        assertThat(outcomes(free("0s"))).contains("changed forked");
        assertThat(folder.resolve("plain")).doesNotExist();
        assertThat(samba.client("spillway", "allinfo " + name + "/forked")).contains("AFP_Resource:$DATA], 40000");
    }

    @Test
    void aFileThatIsOpenForWritingIsReportedAndNotCopied() throws Exception {
        useShare(Kind.WINDOWS, "open");
        oldFile(folder, "closed", 100);
        Files.setAttribute(oldFile(folder, "edited", 100), "unix:uid", Samba.ALICE);
        try (var _ = samba.holdOpen("alice", name + "/edited")) {
            assertThat(operator.findings(
                    operator.exits(4, command("offload", "--wait", "--credentials", samba.credentials("spillway")))))
                    .contains("unstable edited");
        }
        assertThat(keys()).containsExactly("closed");
    }

    @Test
    void anOffloadContinuesAfterTheServerRestarts() throws Exception {
        useShare(Kind.UNIX, "restart");
        oldFile(folder, "large", 4 << 20);
        String id = Operator.id(
                operator.ask(command("offload", "--rate", "100KB", "--credentials", samba.credentials("spillway"))));
        // The file's access time shows that the job is in the middle of it.
        sh(folder, "timeout 120 sh -c 'until find large -atime -1 | grep -q .; do sleep 0.05; done'");
        samba.stop();
        sh(folder, "touch -a -d 2015-01-01 large");
        operator.ask("job", "limit", id, "default");
        operator.await(id, job -> job.toString().contains("check the"));
        samba.start();

        assertThat(operator.findings(operator.await(id, job -> job.get("state").asText().equals("done")))).isEmpty();
        assertThat(s3.getObjectAsBytes(request -> request.bucket(name).key("large")).asByteArray())
                .isEqualTo(Operator.bytes("large", 4 << 20));
    }

    @Test
    void storedCredentialsServeOneNamespaceArePausedOnceRefusedAndExpireUnused() throws Exception {
        useShare(Kind.UNIX, "stored");
        var now = new AtomicReference<>(Instant.now());
        var shares = new SmbShares(new StateStore.InMemoryStateStore(), () -> FormatLevel.V27, now::get);
        NamespaceName own = NamespaceName.DEFAULT;
        String below = samba.address(name);
        shares.admit(own, samba.address(""), Map.of("username", "bob", "password", Samba.PASSWORD));
        assertThatThrownBy(() -> shares.open(new NamespaceName("lab"), below)).hasMessageContaining("no credentials");

        samba.setPassword("bob", "another");
        try {
            assertThatThrownBy(() -> shares.open(own, below)).hasMessageContaining("refuses the login");
        } finally {
            samba.setPassword("bob", Samba.PASSWORD);
        }
        assertThatThrownBy(() -> shares.open(own, below)).hasMessageContaining("refuses the login");

        now.updateAndGet(time -> time.plus(Duration.ofHours(2)));
        shares.deleteUnused(() -> Stream.of(new SmbShares.Use(own, below)));
        shares.open(own, below).close();
        shares.deleteUnused(Stream::empty);
        assertThatThrownBy(() -> shares.open(own, below)).hasMessageContaining("no credentials");
    }

    @Test
    void mistakesAreExplainedAndNoPasswordIsShownOrStoredInTheClear(@TempDir Path other) throws Exception {
        useShare(Kind.UNIX, "mistakes");
        oldFile(folder, "file", 100);
        Path wrong = Files.writeString(other.resolve("wrong"), "username=spillway\npassword=sesame\n");
        Path right = samba.credentials("spillway");

        assertThat(operator.refusal(command("offload"))).contains("has no credentials", "--credentials");
        assertThat(operator.refusal(command("offload", "--credentials", wrong))).contains("refuses the login")
                .doesNotContain("sesame");
        assertThat(operator.refusal("bucket", "offload", samba.address(name).replace("//", "//bob:sesame@"), name))
                .contains("belong in the file").doesNotContain("sesame");
        assertThat(operator.refusal("bucket", "offload", samba.address(name).replace("files", "typo"), name,
                "--credentials", right)).contains("no share of this name");
        assertThat(operator.refusal("bucket", "offload", samba.address("typo"), name, "--credentials", right))
                .contains("No such file");
        assertThat(operator.refusal("bucket", "offload", folder, name, "--credentials", right))
                .contains("leave it out for a folder");
        assertThat(operator.refusal("bucket", "import", samba.address(name), name)).contains("take an smb:// address");

        offload();
        assertThat(operator.refusal("bucket", "offload", samba.address(""), name + "/all", "--plan"))
                .contains("has no credentials");
        assertThat(sh(operator.data(), "grep -rla sesame . || true")).isEmpty();
    }
}
