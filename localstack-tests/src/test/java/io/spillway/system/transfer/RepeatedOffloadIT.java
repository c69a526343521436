package io.spillway.system.transfer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.LiveFolder;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MetadataDirective;

import static io.spillway.system.transfer.Operator.bytes;
import static io.spillway.system.transfer.Operator.objects;
import static io.spillway.system.transfer.Operator.oldFile;
import static io.spillway.system.transfer.Operator.sh;
import static org.assertj.core.api.Assertions.assertThat;

/** A job that finds almost everything unchanged takes short cuts, and must still notice each change on either side. */
class RepeatedOffloadIT {
    private static final String OLD = "{ name: old, when: object.age > days(730), then: { tier: cold } }";
    /** Most of so many files are outside the sample that a job reads back. */
    private static final int FILES = 1000;
    private static final int SIZE = 100;

    @TempDir
    private static Path home;
    /** It is a process, because embedded nodes share their count of SQL statements. */
    private static ApplianceProcess appliance;
    private static Operator operator;
    private static S3Client s3;
    @TempDir
    private Path share;
    @TempDir
    private Path out;

    private enum Change {
        HIDDEN_REWRITE(1), ACL(1), MODE(1), NEW_FILE(1), DELETED_OBJECT(1), EDITED_METADATA(1), CHANGE_TIME_ALONE(0);

        private final int copies;

        Change(int copies) {
            this.copies = copies;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        Launch launch = Launch.on(home.resolve("data"));
        appliance = ApplianceProcess.start(launch);
        operator = new Operator(launch.data());
        s3 = Operator.s3(appliance.s3(), ApplianceCredentials.of(launch.data()));
        operator.ask("target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory", "--path",
                home.resolve("cold"));
    }

    @AfterAll
    static void stop() throws Exception {
        s3.close();
        appliance.close();
    }

    private List<String> fillShare(int files) throws IOException {
        List<String> names = IntStream.range(0, files).mapToObj(number -> "d" + number % 7 + "/f" + number).toList();
        for (String name : names) {
            oldFile(share, name, SIZE);
        }
        return new ArrayList<>(names);
    }

    private JsonNode run(String verb, String bucket) {
        return operator.ask("bucket", verb, share, bucket, "--wait", "--yes");
    }

    private void apply(Change change, String bucket, String name) throws Exception {
        Path file = share.resolve(name);
        switch (change) {
            case HIDDEN_REWRITE -> Files.setLastModifiedTime(Files.write(file, bytes(name + " again", SIZE)),
                    FileTime.from(Operator.OLD));
            case ACL -> AttributeTree.python(share, "acl('" + name + "', 1234)");
            case MODE -> Files.setAttribute(file, "unix:mode", 0600);
            case NEW_FILE -> {
                FileTime time = Files.getLastModifiedTime(file.getParent());
                oldFile(share, name + ".new", SIZE);
                Files.setLastModifiedTime(file.getParent(), time);
            }
            case DELETED_OBJECT -> s3.deleteObject(delete -> delete.bucket(bucket).key(name));
            case EDITED_METADATA -> s3.copyObject(copy -> copy.sourceBucket(bucket).sourceKey(name)
                    .destinationBucket(bucket).destinationKey(name).metadataDirective(MetadataDirective.REPLACE)
                    .metadata(Map.of("mtime", "1425445567.123456789", "mode", "100666")));
            case CHANGE_TIME_ALONE -> Files.setLastModifiedTime(file, FileTime.from(Operator.OLD));
        }
    }

    private void assertExportEqualsShare(Operator from, String bucket) throws Exception {
        from.ask("bucket", "export", bucket, out, "--wait");
        String describe = """
                import hashlib, pathlib
                for file in sorted(pathlib.Path(".").glob("*/*")):
                    print(file, file.stat().st_mode, os.listxattr(file), hashlib.md5(file.read_bytes()).hexdigest())
                """;
        assertThat(AttributeTree.python(out, describe).lines())
                .containsExactlyElementsOf(AttributeTree.python(share, describe).lines().toList());
    }

    @ParameterizedTest
    @CsvSource({"offload, 1", "import, 2"})
    void eachChangeOnEitherSideIsNoticed(String verb, long seed) throws Exception {
        var random = new Random(seed);
        List<String> untouched = fillShare(FILES);
        Collections.shuffle(untouched, random);
        operator.apply(verb, OLD);
        long total = objects(run(verb, verb), "/progress/copied");
        // Each change comes alone once, since any copy makes the comparison walk again.
        List<List<Change>> rounds = new ArrayList<>(Stream.of(Change.values()).map(List::of).toList());
        rounds.add(random.ints(20, 0, Change.values().length).mapToObj(index -> Change.values()[index]).toList());
        rounds.add(List.of());

        for (List<Change> round : rounds) {
            for (Change change : round) {
                apply(change, verb, untouched.removeLast());
            }
            total += Collections.frequency(round, Change.NEW_FILE);
            long copies = round.stream().mapToLong(change -> change.copies).sum();

            JsonNode job = run(verb, verb);

            assertThat(Stream.of("/progress/copied", "/progress/unchanged", "/report/identical", "/report/extra")
                    .map(count -> objects(job, count))).as("after %s", round)
                    .containsExactly(copies, total - copies, total, 0L);
        }
        assertExportEqualsShare(operator, verb);
    }

    @Test
    @Tag("faults")
    void aNewPolicyAndAPackThatIsKnownToBeLostAreNoticed() throws Exception {
        fillShare(FILES);
        operator.apply("lost", OLD.replace("object.age > days(730)", "'object.key.startsWith(\"d0/\")'"));
        run("offload", "lost");
        Set<Path> before = listPacks();
        operator.apply("lost", OLD);
        long later = objects(run("offload", "lost"), "/plan/moves");
        assertThat(later).isEqualTo(FILES - Math.ceilDiv(FILES, 7));

        for (Path pack : listPacks()) {
            if (!before.contains(pack)) {
                Files.delete(pack);
            }
        }
        operator.exits(4, "target", "audit", "cold");

        assertThat(objects(run("offload", "lost"), "/progress/copied")).isEqualTo(later);
        assertExportEqualsShare(operator, "lost");
    }

    @Test
    void aRestoredSiteCopiesWhatItsBackupLacks(@TempDir Path other) throws Exception {
        List<String> names = fillShare(FILES);
        Operator first = new Operator(other.resolve("first"));
        Object[] offload = {"bucket", "offload", share, "archive", "--wait"};
        try (RunningAppliance _ = EmbeddedAppliance.start(Launch.on(first.data()))) {
            first.ask("target", "add", "cold", "--encryption", "off", "--type", "directory", "--path",
                    other.resolve("cold"));
            first.apply("archive", OLD);
            first.ask(offload);
            first.ask("backup", "create", "--to", "cold");
        }
        apply(Change.HIDDEN_REWRITE, "archive", names.getFirst());
        Operator second = new Operator(other.resolve("second"));
        CommandProcess restore = CommandProcess.within("backup", "restore", "--from", "cold", "--type", "directory",
                "--path",
                other.resolve("cold"), "--yes", "--data", second.data());
        assertThat(restore.out()).as(restore.err()).contains("restored from target cold");

        try (RunningAppliance _ = EmbeddedAppliance.start(Launch.on(second.data()))) {
            second.run("policy", "resume", "archive");
            assertThat(objects(second.ask(offload), "/progress/copied")).isOne();
            assertExportEqualsShare(second, "archive");
        }
    }

    private static Set<Path> listPacks() throws IOException {
        try (Stream<Path> files = LiveFolder.walk(home.resolve("cold"))) {
            return files.filter(file -> file.toString().endsWith(".pack.object")).collect(Collectors.toSet());
        }
    }

    @Test
    void anAclThatIsSetWhileTheContentsAreComparedIsCopied() throws Exception {
        Path file = oldFile(share, "d/large", 2 << 20);
        run("import", "race");
        apply(Change.CHANGE_TIME_ALONE, "race", "d/large");
        JsonNode started = operator.ask("bucket", "import", share, "race", "--rate", "100KB");
        assertThat(started.at("/plan/notes").toString()).contains("1 unchanged file has a new change time");
        Poll.awaitThat("the read", Operator.SOON, () -> isOpenAtTheNode(file));

        apply(Change.ACL, "race", "d/large");
        operator.ask("job", "limit", Operator.id(started), "1GB");
        operator.run("job", "wait", Operator.id(started));
        run("import", "race");

        assertExportEqualsShare(operator, "race");
    }

    @Test
    void thePlanAnnouncesTheLockOfAHiddenRewrite() throws Exception {
        oldFile(share, "d/file", SIZE);
        s3.createBucket(bucket -> bucket.bucket("locked").objectLockEnabledForBucket(true));
        s3.putObjectLockConfiguration(put -> put.bucket("locked").objectLockConfiguration(lock -> lock
                .objectLockEnabled("Enabled")
                .rule(rule -> rule.defaultRetention(it -> it.mode("COMPLIANCE").days(1)))));
        run("import", "locked");

        apply(Change.HIDDEN_REWRITE, "locked", "d/file");

        assertThat(operator.refusal("bucket", "import", share, "locked", "--wait")).contains("Add --yes");
    }

    private static boolean isOpenAtTheNode(Path file) {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + appliance.pid() + "/fd"))) {
            return descriptors.anyMatch(descriptor -> {
                try {
                    return Files.isSameFile(descriptor, file);
                } catch (IOException _) {
                    // The descriptor was closed meanwhile.
                    return false;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aRunThatReadsEverythingBackAsksOnceForEachPartOfAPack() throws Exception {
        fillShare(FILES);
        operator.apply("checked", OLD);
        run("offload", "checked");
        double before = operator.metric(appliance, "spillway_target_calls_total");

        operator.ask("bucket", "offload", share, "checked", "--wait", "--checksum");

        assertThat(operator.metric(appliance, "spillway_target_calls_total") - before).isLessThan(FILES / 5.0);
    }

    @Test
    void changedFilesShareAPack() throws Exception {
        List<String> names = fillShare(FILES);
        operator.apply("packs", OLD);
        run("offload", "packs");
        Set<Path> before = listPacks();
        sh(share,
                "echo more | tee -a %1$s; touch -d 2016-01-01 %1$s".formatted(String.join(" ", names.subList(0, 50))));

        assertThat(objects(run("offload", "packs"), "/progress/copied")).isEqualTo(50);

        assertThat(listPacks()).hasSize(before.size() + 1);
        assertExportEqualsShare(operator, "packs");
    }

    @Test
    void aRunWithoutChangesListsEachFolderOnceAndOpensNoFile() throws Exception {
        // The backup and the sample take about 2,500 statements in any run.
        int files = 10_000;
        List<String> names = fillShare(files);
        operator.apply("once", OLD);
        run("offload", "once");
        apply(Change.CHANGE_TIME_ALONE, "once", names.getFirst());
        try (var opens = new FolderOpens(share.resolve("d0"))) {
            run("offload", "once");
            assertThat(opens.finish()).as("a new change time is checked once").containsExactly("", "f0");
        }

        try (var opens = new FolderOpens(share.resolve("d0"))) {
            operator.askWithin(appliance, files, 0.5, "bucket", "offload", share, "once", "--wait");
            assertThat(opens.finish()).containsExactly("");
        }
    }

    @Test
    void aFileThatChangesDuringALongCopyOfAnotherIsReported() throws Exception {
        List<String> names = fillShare(40);
        run("import", "busy");
        Path large = oldFile(share, "d0/large", 2 << 20);
        Instant asked = Instant.now();
        JsonNode started = operator.ask("bucket", "import", share, "busy", "--rate", "400KB");
        Poll.awaitThat("the read", Operator.SOON, () -> isOpenAtTheNode(large));
        operator.ask("job", "limit", Operator.id(started), "1KB");

        Files.writeString(share.resolve(names.get(1)), "another size");
        Instant changed = Instant.now();
        Duration plan = Duration.between(asked, changed);
        Poll.awaitThat("a copy that outlasts the walk", Operator.SOON, () -> Instant.now().isAfter(changed.plus(plan)));
        operator.ask("job", "limit", Operator.id(started), "1GB");

        operator.exits(4, "job", "wait", Operator.id(started));
        assertThat(operator.findings(started)).containsExactly("different " + names.get(1));
    }

    @Test
    void aRunWithoutChangesReplacesDeletedBackups() throws Exception {
        fillShare(10);
        operator.apply("backed-up", OLD);
        Set<Path> others = listBackups();
        run("offload", "backed-up");
        List<Path> own = listBackups().stream().map(Path::getParent)
                .filter(folder -> !folder.endsWith("namespace")
                        && others.stream().noneMatch(it -> it.startsWith(folder)))
                .toList();
        for (Path backup : listBackups()) {
            if (own.contains(backup.getParent())) {
                assertThat(Files.size(backup)).as("a small bucket's backup is compressed").isLessThan(32 << 10);
                Files.delete(backup);
            }
        }

        run("offload", "backed-up");

        assertThat(own).isNotEmpty().allMatch(listBackups().stream().map(Path::getParent).toList()::contains);
    }

    private static Set<Path> listBackups() throws IOException {
        try (Stream<Path> files = LiveFolder.walk(home.resolve("cold"))) {
            return files.filter(file -> file.toString().matches(".*/backups/.*\\.sqlite\\.object"))
                    .collect(Collectors.toSet());
        }
    }
}
