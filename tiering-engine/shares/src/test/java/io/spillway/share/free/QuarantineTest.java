package io.spillway.share.free;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.transition.CopyProof;
import io.spillway.cluster.api.verdict.ShareClaims;
import io.spillway.share.server.Descriptor;
import io.spillway.share.server.Privileges;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareAccess;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Xattrs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Users change the share between the check of a file and its move or deletion. */
class QuarantineTest {
    private Path root;
    private Path outside;
    private Share share;
    private Format26Notes notes;
    private FreeJob job;
    private Quarantine quarantine;
    private CheckedFile file;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        root = folder.toRealPath().resolve("share");
        outside = Files.createDirectory(root.resolveSibling("outside"));
        file = new CheckedFile("a/file",
                FileStatus.of(Files.writeString(Files.createDirectories(root.resolve("a")).resolve("file"), "old")));
        share = Shares.at(root);
        notes = new Format26Notes(root);
        job = new FreeJob("job",
                new FreeRequest(new TransferRequest.Folder(root.toString(), AllowedFolders.inode(root), false),
                        AccountName.DEFAULT,
                        new ContainerName("archive"), "a b", List.of("*.tmp"), Duration.ofDays(7), Duration.ZERO,
                        false),
                Instant.EPOCH,
                JobState.RUNNING, Optional.empty(), FreeProgress.NONE);
        try (Descriptor opened = Descriptor.openRoot(root)) {
            quarantine = Quarantine.create(opened);
        }
    }

    @AfterEach
    void close() throws IOException {
        quarantine.close();
    }

    private List<FreedFile> findMissing() throws IOException {
        List<FreedFile> missing = new ArrayList<>();
        assertThat(notes.visitMissing("a/", missing::add)).isTrue();
        return missing.stream().distinct().toList();
    }

    private Path moveIn() throws IOException {
        quarantine.moveIn(job, "a/", List.of(file), share, Instant.EPOCH, "");
        return root.resolve(ShareNames.QUARANTINE + "/job/a/file");
    }

    @Test
    void aFolderThatBecameALinkIsNotEntered() throws IOException {
        Files.createSymbolicLink(root.resolve("a"), Files.move(root.resolve("a"), outside.resolve("a")));
        assertThatThrownBy(this::moveIn).isInstanceOf(IOException.class);
        assertThat(outside.resolve("a").toFile().list()).containsExactly("file");
    }

    @Test
    void aFileThatWasReplacedStaysAndLeavesNoNote() throws IOException {
        Path newer = Files.setLastModifiedTime(Files.writeString(root.resolve("saved"), "new"),
                FileTime.from(file.status().modified()));
        Files.move(newer, root.resolve("a/file"), StandardCopyOption.ATOMIC_MOVE);
        assertThat(moveIn()).doesNotExist();
        assertThat(file.result().outcome()).isEqualTo(Outcome.CHANGED);
        quarantine.removeOutdatedNote("a/", notes::listsMissingFile);
        assertThat(root.resolve("a").toFile().list()).containsExactly("file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"symbolic link", "hard link", "text"})
    void aForeignFileWithTheNameOfTheNoteIsNotWritten(String kind) throws IOException {
        Path other = Files.createFile(outside.resolve("other"));
        Path note = root.resolve("a/" + ShareNames.NOTE);
        switch (kind) {
            case "symbolic link" -> Files.createSymbolicLink(note, other);
            case "hard link" -> Files.createLink(note, other);
            default -> Files.writeString(note, "mine");
        }
        assertThatThrownBy(this::moveIn).isInstanceOf(IOException.class);
        assertThat(note).hasContent(kind.equals("text") ? "mine" : "");
        assertThat(root.resolve("a/file")).hasContent("old");
    }

    @Test
    void aFileThatIsOnlyMappedForWritingIsNotDeleted() throws IOException {
        Path moved = moveIn();
        try (Arena mapping = Arena.ofConfined(); ShareFolder own = quarantine.openJob("job")) {
            try (var channel = FileChannel.open(moved, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                channel.map(FileChannel.MapMode.READ_WRITE, 0, 3, mapping);
            }
            var again = new CheckedFile("a/file", FileStatus.of(moved));
            Quarantine.delete(own, "a/", List.of(new ProvenFile(again, new CopyProof() {
            })), share);
            assertThat(again.result().outcome()).isEqualTo(Outcome.IN_USE);
        }
        assertThat(moved).hasContent("old");
    }

    @Test
    void onlyTheJobsThatHaveAFolderAreSearchedForItsFiles() throws IOException {
        var _ = moveIn();
        quarantine.openJob("other").close();

        assertThat(quarantine.listJobsWith("a/")).containsExactly("job");
        assertThat(quarantine.listJobsWith("b/")).isEmpty();
    }

    @Test
    void takingBackReplacesNothingAndFinishesWhatACrashLeftLinked() throws IOException {
        Path moved = moveIn();
        Path place = Files.writeString(root.resolve("a/file"), "new");
        assertThatThrownBy(() -> takeBack("a/file")).isInstanceOf(FileAlreadyExistsException.class);
        assertThatThrownBy(() -> takeBack("../../a/file")).hasMessageContaining("not the name of a file");
        assertThat(place).hasContent("new");

        Files.delete(place);
        Files.createLink(place, moved);
        assertThat(takeBack("a/file")).isTrue();
        assertThat(moved).doesNotExist();
        assertThat(place).hasContent("old");

        quarantine.removeNotesAndEmptyFolders("job", notes::listsMissingFile);
        assertThat(root.resolve("a").toFile().list()).as("a later attempt removes the note").containsExactly("file");
    }

    @Test
    void theNoteIsPrivateIfAnAclLetsSomebodyEnterButNotList() throws IOException {
        // This is u::rwx,u:1000:--x,g::r-x,m::r-x,o::---.
        new Xattrs(root.resolve("a")).set(FileAcls.POSIX, Base64.getEncoder().encodeToString(HexFormat.of().parseHex(
                "0200000001000700ffffffff02000100e803000004000500ffffffff10000500ffffffff20000000ffffffff")));
        moveIn();
        assertThat(FileStatus.of(root.resolve("a/" + ShareNames.NOTE)).mode() & 0777).isEqualTo(0600);
    }

    @Test
    void aRemarkBesideALineOfTheNoteDoesNotHideItsFile() throws IOException {
        moveIn();
        Path note = root.resolve("a/" + ShareNames.NOTE);
        Files.writeString(note, Files.readString(note).replace("bytes)", "bytes) needed by Monday"));
        assertThat(findMissing()).extracting(FreedFile::name)
                .containsExactly("file");
    }

    /** Frees the file for good, ends the job and returns the note. */
    private Path free() throws IOException {
        Files.delete(moveIn());
        quarantine.removeNotesAndEmptyFolders("job", notes::listsMissingFile);
        quarantine.removeJob("job");
        return root.resolve("a/" + ShareNames.NOTE);
    }

    private static void cutBefore(String rest, Path note) throws IOException {
        String text = Files.readString(note);
        Files.writeString(note, text.substring(0, text.lastIndexOf(rest)));
    }

    @Test
    void aReindentedEntryStillCounts() throws IOException {
        Path note = free();
        Files.writeString(note, Files.readString(note).replace("  - ", "- "));
        quarantine.removeOutdatedNote("a/", notes::listsMissingFile);
        assertThat(findMissing()).extracting(FreedFile::name)
                .containsExactly("file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"The files", "listed below", "le\t", " bytes)"})
    void aNoteThatWasCutAfterItsFileLeftIsKeptAndReported(String rest) throws IOException {
        Path note = free();
        cutBefore(rest, note);
        quarantine.removeOutdatedNote("a/", notes::listsMissingFile);
        assertThat(note).exists();
        assertThatThrownBy(() -> findMissing()).hasMessageContaining("the note");
    }

    @ParameterizedTest
    @ValueSource(strings = {"The files", "listed below", "le\t", " bytes)"})
    void aNoteThatAKillCutHindersNeitherPutBackNorCancelNorResume(String rest) throws IOException {
        Path note = root.resolve("a/" + ShareNames.NOTE);
        killDuringAppend(rest, note);
        assertThat(findMissing()).isEmpty();
        quarantine.removeNotesAndEmptyFolders("job", notes::listsMissingFile);
        assertThat(note).doesNotExist();

        killDuringAppend(rest, note);
        free();
        assertThat(findMissing()).extracting(FreedFile::name)
                .containsExactly("file");
    }

    /** The entries after the cut are lost, even if the file of the cut entry is back. */
    @ParameterizedTest
    @ValueSource(strings = {"file\t", "le\t", " bytes)"})
    void aFileThatIsPutBackDoesNotExcuseItsCutEntry(String rest) throws IOException {
        Path note = free();
        cutBefore(rest, note);
        Files.setLastModifiedTime(note, FileTime.from(Instant.now().minusSeconds(60)));
        Files.writeString(root.resolve("a/file"), "old");

        quarantine.removeOutdatedNote("a/", notes::listsMissingFile);

        assertThat(note).exists();
        assertThatThrownBy(() -> findMissing()).hasMessageContaining("cut short");
    }

    private void killDuringAppend(String rest, Path note) throws IOException {
        Files.move(moveIn(), root.resolve("a/file"));
        file = new CheckedFile("a/file", FileStatus.of(root.resolve("a/file")));
        cutBefore(rest, note);
    }

    @Test
    void theAdviceForANoteWithOtherLineEndsIsToRepairIt() throws IOException {
        Path note = free();
        Files.writeString(note, Files.readString(note).replace("\n", "\r\n"));
        assertThatThrownBy(() -> findMissing())
                .hasMessageMatching(".*repair.*rename it only if.*");
    }

    @Test
    void aQuarantineThatOthersCanEnterIsRefused() throws IOException {
        Files.setAttribute(root.resolve(ShareNames.QUARANTINE), "unix:mode", 0755);
        assertThatThrownBy(() -> Quarantine.find(root)).hasMessageContaining("mode 700");
    }

    @Test
    void aServiceMustBeAbleToPutBackWhatItRemoves() {
        assertThat(new Privileges(100, 0).findUnrestorable(100, Set.of("user.note", FileAcls.POSIX))).isEmpty();
        assertThat(new Privileges(100, 0).findUnrestorable(101, Set.of())).get().asString().contains("CAP_CHOWN");
        assertThat(new Privileges(100, 1).findUnrestorable(101, Set.of("security.NTACL"))).get().asString()
                .contains("NTACL");
        assertThat(new Privileges(0, -1).findUnrestorable(101, Set.of("security.NTACL"))).isEmpty();
    }

    @Test
    void filesWithoutAnOpenJobHaveAnAlarmUntilTheyLeave() throws Exception {
        var state = new StateStore.InMemoryStateStore();
        var granted = new AllowedFolders("free.folders", () -> List.of(root), List::of);
        var jobs = new FreeJobs(null, null, null, null, null, null, new ShareAccess(granted, granted, granted, null),
                null,
                new FreedSpace(state),
                new JobRunner.Host(state, () -> true, Clock.systemUTC()), null);
        var alarms = new AlarmBook(Clock.systemUTC());
        var watch = new QuarantineWatch(jobs, alarms);
        moveIn();
        watch.check(List.of());
        assertThat(alarms.activeAlarms()).as("an unknown job").hasSize(1);

        FreeJobCodec.CODEC.in(state).put("job", job);
        watch.check(List.of());
        assertThat(alarms.activeAlarms()).as("a running job").isEmpty();

        FreeJob failed = job.with(FreeProgress.NONE.with(FreeProgress.Total.QUARANTINED, new Tally.Amount(1, 3)))
                .withState(JobState.FAILED);
        FreeJobCodec.CODEC.in(state).put("job", failed);
        watch.check(List.of());
        assertThat(alarms.activeAlarms()).as("a failed job").hasSize(1);
        assertThat(jobs.list()).containsExactly(failed);

        Path unmounted = Files.move(root, root.resolveSibling("unmounted"));
        Files.createDirectory(root);
        watch.check(List.of());
        assertThat(alarms.activeAlarms()).as("a bare mount point").hasSize(1);
        Files.delete(root);
        Files.move(unmounted, root);

        assertThat(takeBack("a/file")).isTrue();
        watch.check(List.of());
        assertThat(alarms.activeAlarms()).isEmpty();
        assertThat(jobs.list().getFirst().progress().get(FreeProgress.Total.QUARANTINED)).isEqualTo(Tally.Amount.NONE);
    }

    @Test
    void theAlarmEndsWhenTheShareIsEmptied() throws Exception {
        var state = new StateStore.InMemoryStateStore();
        var granted = new AllowedFolders("free.folders", () -> List.of(root), List::of);
        var jobs = new FreeJobs(null, null, null, null, null, null, new ShareAccess(granted, granted, granted, null),
                null,
                new FreedSpace(state),
                new JobRunner.Host(state, () -> true, Clock.systemUTC()), null);
        var alarms = new AlarmBook(Clock.systemUTC());
        var watch = new QuarantineWatch(jobs, alarms);
        moveIn();
        watch.check(List.of());
        assertThat(alarms.activeAlarms()).hasSize(1);

        Files.move(root.resolve("a"), outside.resolve("a"));
        Files.move(root.resolve(ShareNames.QUARANTINE), outside.resolve("rescued"));
        watch.check(List.of());
        assertThat(alarms.activeAlarms()).isEmpty();
    }

    @Test
    void aJobSurvivesItsRow() {
        FreeJob running = job.with(FreeProgress.NONE.begin(FreeProgress.Phase.GRACE).advanceTo("a\nb", List.of(file))
                .withGraceEnd(Instant.EPOCH).withNotices(List.of("50% + more"))
                .with(FreeProgress.Total.DELETED, new Tally.Amount(1, 2)));
        assertThat(FreeJobCodec.CODEC.decode("job", FreeJobCodec.CODEC.encode(running))).isEqualTo(running);
    }

    @Test
    void aLineOfAnyLengthInANoteIsRefusedWithoutReadingIt() throws IOException {
        moveIn();
        try (var note = new RandomAccessFile(root.resolve("a/" + ShareNames.NOTE).toFile(), "rw")) {
            note.setLength(8L << 30);
        }

        assertThatThrownBy(() -> findMissing()).hasMessageContaining("edited");
    }

    @Test
    void filesThatAreNotWantedDoNotUseUpTheLimitOfANote() throws IOException {
        var last = new CheckedFile("a/last", FileStatus.of(Files.writeString(root.resolve("a/last"), "old")));
        quarantine.moveIn(job, "a/", List.of(file, last), share, Instant.EPOCH, "");

        assertThat(findMissing().subList(findMissing().size() - 1, findMissing().size())).extracting(FreedFile::name)
                .containsExactly("last");
    }

    @Test
    void aProbeNamesWhatTheFileSystemRefusesAndLeavesNothing() throws IOException {
        var probe = new ShareProbe();
        probe.sample(file.name(), file.status(), Map.of());
        assertThat(probe.findLosses(quarantine.folder())).isEmpty();

        probe.sample(file.name(), file.status(),
                Map.of(FileAcls.NFS4, FileAcls.NFS4_OWNER_ONLY, "unknown.name", "AA=="));
        assertThat(probe.findLosses(quarantine.folder())).containsExactly("ACLs",
                "the extended attribute unknown.name");
        assertThat(root.resolve(ShareNames.QUARANTINE)).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cifs", "smb3"})
    void aKernelMountOfSmbIsNotFreed(String type) {
        assertThatThrownBy(
                () -> new ShareExamination(job.request(),
                        Shares.on(type, root), Instant.EPOCH))
                .hasMessageContainingAll("SMB mount", "spillway bucket free-source smb://");
    }

    @Test
    void aServerThatShowsNoReadsIsDoubtedIfThePolicyDependsOnThem() throws Exception {
        var examination = new ShareExamination(job.request(),
                Shares.on("nfs4", root), Instant.now());
        file.keepOnShare(Outcome.NOT_OFFLOADED, "");
        examination.add(List.of(file));

        var none = new Excludes(List.of());
        assertThat(examination.conclude(none, true).assess(Instant.now()).unmet()).contains(ShareClaims.READS_RECORDED);
        assertThat(examination.conclude(none, false).assess(Instant.now()).unmet()).as("there was no probe")
                .containsExactly(ShareClaims.ATTRIBUTES_RESTORABLE);
    }

    private boolean takeBack(String name) throws IOException {
        return quarantine.takeBack(name, quarantine.listJobsWith(CheckedFile.folderOf(name))).isPresent();
    }
}
