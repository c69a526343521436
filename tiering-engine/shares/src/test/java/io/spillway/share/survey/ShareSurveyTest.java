package io.spillway.share.survey;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.share.survey.FolderReader.Entry;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Libc;
import io.spillway.transfer.folder.MountTable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ShareSurveyTest {
    @Test
    void aFolderInAKernelMountHasItsSmbAddress() {
        String mounts = "/dev/a / ext4 rw 0 0\n//nas/our\\040files/x /mnt/our\\040nas cifs rw,port=4450,vers=3 0 0\n";
        assertThat(new MountTable(mounts).findSmbAddress("/mnt/our nas/2019"))
                .hasValue("smb://nas:4450/our files/x/2019");
    }

    private static final Instant NOW = Instant.parse("2025-06-01T00:00:00Z");
    private static final int BLOCK = 4096;
    private static final int ONE_YEAR = 1;

    @TempDir
    private Path root;

    private Path file(String name, int size, int writtenDaysAgo, int readDaysAgo) throws IOException {
        Path file = FileNames.path(root + "/" + name);
        Files.createDirectories(file.getParent());
        return setTimes(Files.write(file, new byte[size]), writtenDaysAgo, readDaysAgo);
    }

    private static Path setTimes(Path path, int writtenDaysAgo, int readDaysAgo) throws IOException {
        Files.getFileAttributeView(path, BasicFileAttributeView.class).setTimes(
                FileTime.from(NOW.minus(Duration.ofDays(writtenDaysAgo))),
                FileTime.from(NOW.minus(Duration.ofDays(readDaysAgo))), null);
        return path;
    }

    private ShareSurvey survey(String fileSystem, String mountOption) throws Exception {
        var share = new SurveyedTree(root, List.of("*.tmp"), Set.of(root.resolve("own/data")), fileSystem,
                List.of(mountOption));
        var survey = new ShareSurvey(share, Optional.empty(), ElapsedFact.IDLE, NOW);
        survey.run(_ -> {});
        return survey;
    }

    private ShareSurvey survey() throws Exception {
        return survey("ext4", "relatime");
    }

    private static List<String> describe(List<FileSum> groups) {
        return groups.stream().map(group -> group.name() + " " + group.bytes() + " " + group.dueBytes(ONE_YEAR))
                .toList();
    }

    @Test
    void filesAreGroupedAndOnlyTheOutermostColdFoldersAreListed() throws Exception {
        file("a/old/x.MOV", 1000, 2000, 2000);
        file("a/old/deep/y.mov", 200, 2000, 400);
        file("a/old/empty", 0, 1, 1);
        file("a/read.pdf", 30, 2000, 100);
        file("b\u201BE9/z.pdf", 4, 1200, 1300);
        file("top", 5, -10, -10);

        ShareSurvey survey = survey();

        assertThat(survey.byIdleTime()).extracting(FileSum::bytes).containsExactly(5L, 0L, 30L, 200L, 4L, 1000L);
        assertThat(describe(survey.byTopFolder())).containsExactly("a/ 1230 1200", "b\u201BE9/ 4 4",
                "(all others) 5 0");
        assertThat(describe(survey.byType())).containsExactly(".mov 1200 1200", ".pdf 34 4", "(no extension) 5 0");
        assertThat(survey.byOwner().getFirst().name()).endsWith(Files.getOwner(root).getName());
        assertThat(survey.coldFolders(0)).extracting(FileSum::name).containsExactly("a/", "b\u201BE9/");
        assertThat(survey.coldFolders(ONE_YEAR)).extracting(FileSum::name).containsExactly("a/old/", "b\u201BE9/");
    }

    @Test
    void noAccessTimeChanges() throws Exception {
        List<Path> paths = List.of(file("a/x", 1, 9, 9), setTimes(root.resolve("a"), 9, 9), setTimes(root, 9, 9));

        assertThat(survey().total().files()).isOne();

        for (Path path : paths) {
            assertThat(FileStatus.of(path).accessed()).isEqualTo(NOW.minus(Duration.ofDays(9)));
        }
    }

    @Test
    void snapshotsLinksAndSpillwaysOwnFilesAreLeftOut() throws Exception {
        for (String name : List.of("a/x", "a/.snapshot/hourly/x", ".zfs/x", "a/x.tmp", "own/data/x", ShareNames.NOTE,
                ShareNames.QUARANTINE + "/x", "d/".repeat(520) + "x")) {
            file(name, 1, 400, 400);
        }
        Files.createSymbolicLink(root.resolve("loop"), root);

        ShareSurvey survey = survey();

        assertThat(survey.total().files()).isOne();
        assertThat(survey.notes()).containsExactly("Snapshot folders and recycle bins were left out: 2.",
                "Excluded files and folders were left out: 2.", "Symbolic links and special files were left out: 1.",
                "Files and folders with paths too long for a key were left out: 1.");
    }

    @Test
    void spaceIsFreedOnceForHardLinksAndNotForHoles(@TempDir Path outside) throws Exception {
        Files.createLink(root.resolve("second"), file("first", BLOCK, 400, 400));
        Files.createLink(outside.resolve("kept"), file("shared", 2 * BLOCK, 400, 400));
        try (var sparse = new RandomAccessFile(root.resolve("sparse").toFile(), "rw")) {
            sparse.setLength(100 * BLOCK);
        }
        setTimes(root.resolve("sparse"), 400, 400);

        ShareSurvey survey = survey();

        assertThat(survey.total().dueBytes(ONE_YEAR)).isEqualTo(104 * BLOCK);
        assertThat(survey.freedBytes(ONE_YEAR)).isEqualTo(BLOCK);
        assertThat(survey.usedBytes()).isEqualTo(3 * BLOCK);
    }

    @Test
    void aLinkThatStaysKeepsTheSpaceAndLinksBeyondTheBoundShareIt() {
        var space = new AllocatedSpace(1);
        LongFunction<Entry> link = inode -> new Entry("",
                new FileStatus(FileStatus.FILE, 0, 0, 1, NOW, NOW, NOW, 2, 0, inode), inode * BLOCK);

        space.add(link.apply(1), 0);
        space.add(link.apply(2), 1);
        space.add(link.apply(1), 1);
        space.add(link.apply(2), 1);

        assertThat(space.freedBytes(0)).isEqualTo(2 * BLOCK);
        assertThat(space.usedBytes()).isEqualTo(3 * BLOCK);
        assertThat(space.notes()).asString().contains("Up to 8", "upper bound");
    }

    @Test
    void aTreeWiderThanTheQueueIsCountedOnceAndLeavesNoFolderOpen() throws Exception {
        for (int i = 0; i < 1500; i++) {
            file(i % 3 == 0 ? "folder-" + i + "/sub/x" : "file-" + i, 1, 400, 400);
        }

        assertThat(survey("nfs4", "rw").total().bytes()).isEqualTo(1500);

        for (File descriptor : new File("/proc/self/fd").listFiles()) {
            assertThat(descriptor.getCanonicalPath()).doesNotStartWith(root.toString());
        }
    }

    @Test
    void aLinkInPlaceOfAFolderIsNotOpened(@TempDir Path outside) throws Exception {
        Path link = Files.createSymbolicLink(root.resolve("link"), outside);

        var reader = new FolderReader(root);
        assertThatThrownBy(() -> reader.open(FolderReader.NO_PARENT, FileNames.bytes(link)))
                .isInstanceOf(Libc.ErrnoException.class);
        reader.close(reader.open(FolderReader.NO_PARENT, FileNames.bytes(outside)));
    }

    @Test
    void accessTimesAreDoubtedWithoutReadsUnderNoatimeAndAfterAScan() throws Exception {
        file("never read", 1, 400, 400);
        assertThat(survey().findAccessTimeProblem().orElseThrow()).startsWith("no file was read");
        Files.setAttribute(file("copied just now, with its modification time", 1, 400, 0), "lastAccessTime",
                FileTime.from(Instant.now()));
        assertThat(survey().findAccessTimeProblem().orElseThrow()).startsWith("no file was read");

        for (int i = 0; i < 30; i++) {
            file("f" + i, 1, 400, 10 * i);
        }
        assertThat(survey().findAccessTimeProblem()).isEmpty();
        assertThat(survey("nfs4", "noatime").findAccessTimeProblem()).isEmpty();
        assertThat(survey("ext4", "noatime").findAccessTimeProblem().orElseThrow()).contains("noatime");

        for (int i = 0; i < 30; i++) {
            file("f" + i, 1, 400, 20 + i % 3);
        }
        assertThat(survey().findAccessTimeProblem().orElseThrow()).startsWith("93% of the files");
    }

    @Test
    void theInnermostAndLatestMountCounts() {
        String mounts = """
                /dev/a / ext4 rw 0 0
                auto /mnt/my\\040share autofs rw 0 0
                nas:/x /mnt/my\\040share nfs4 ro 0 0
                """;

        assertThat(new MountTable(mounts).findMount("/mnt/my share")).contains("nfs4");
        assertThat(new MountTable(mounts).findMount("/mnt/my shares/a")).contains("ext4");
    }
}
