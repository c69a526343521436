package io.spillway.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;

import io.spillway.admin.BillAnswer;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.transfer.folder.FileStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

/** Tests how the tours copy a folder, price it, and compares it with its export. */
class SourceTreeTest {
    @TempDir
    private Path root;
    @TempDir
    private Path exported;

    @Test
    void aCopyOfNewFilesIsBackdatedAndLeavesTheOriginalsUnread() throws Exception {
        Path original = write("scan.tif", 10);
        Files.setAttribute(original, "lastAccessTime", FileTime.fromMillis(0));
        FileStatus before = FileStatus.of(original);

        ShareCopy copy = ShareCopy.create(SourceFiles.scanFolder(root, SourceFiles.Limits.DEFAULT).files(), exported);

        assertThat(FileStatus.of(original)).isEqualTo(before);
        Path file = exported.resolve("scan.tif");
        FileTime time = Files.getLastModifiedTime(file);
        assertThat(time.toInstant()).isBefore(Instant.now().minus(Duration.ofDays(365)));
        copy.requireIntact();
        Files.setLastModifiedTime(Files.writeString(file, "0123456789"), time);
        assertThatThrownBy(copy::requireIntact).hasMessageContaining("scan.tif");
    }

    @Test
    void aScaledEstimateKeepsTheMixOfFiles() throws Exception {
        write("notes.md", 100_000);
        write("scan.tif", 300_000);

        BillAnswer bill = new ScaledEstimate(DemoPolicy.BY_TYPE, "b2:us-west:standard", 0.01)
                .estimateBill(new SourceTree(root), new DataSize(100L << 40));

        assertThat(bill.moved().bytes()).isCloseTo(75L << 40, withinPercentage(0.01));
        assertThat(bill.comparison()).allMatch(offer -> offer.firstYear() > 100)
                .extracting(offer -> offer.place().replaceFirst(":.*", "")).contains("aws", "azure", "b2");
    }

    @Test
    void aFileThatTheExportLacksIsNamed() throws Exception {
        Files.copy(write("kept", 1), exported.resolve("kept"));
        write("lost", 1);

        assertThatThrownBy(() -> ArchiveCheck.requireEveryFile(new SourceTree(root), exported))
                .isInstanceOf(DemoException.class).hasMessageEndingWith("[lost]");
    }

    /** Root reads a folder whatever its mode, so this folder is unreadable because it is gone. */
    @Test
    void whatCannotBeReadIsNamedAsNotImported() {
        assertThatThrownBy(() -> ArchiveCheck.requireEveryFile(new SourceTree(root.resolve("gone")), exported))
                .isInstanceOf(DemoException.class).hasMessageContaining("were not imported");
    }

    @Test
    void aCopyWithOneOtherByteDiffers() throws Exception {
        Path original = write("scan.tif", 2);
        Files.setLastModifiedTime(original, FileTime.fromMillis(0));
        Path copy = Files.copy(original, exported.resolve("scan.tif"), StandardCopyOption.COPY_ATTRIBUTES);
        assertThat(ArchiveCheck.isSameFile(original, copy)).isTrue();

        Files.setLastModifiedTime(Files.write(copy, new byte[]{0, 1}), FileTime.fromMillis(0));
        assertThat(ArchiveCheck.isSameFile(original, copy)).isFalse();
    }

    private Path write(String name, int size) throws IOException {
        return Files.write(root.resolve(name), new byte[size]);
    }
}
