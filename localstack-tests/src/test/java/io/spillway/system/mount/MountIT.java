package io.spillway.system.mount;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.List;

import io.spillway.system.command.CommandProcess;
import io.spillway.system.transfer.AttributeTree;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
class MountIT extends MountScenario {
    @Test
    void randomOperationsMatchALocalFileSystem() throws IOException {
        compareWithLocal(mount, 1, 150, 3 * MIB / 2);
    }

    @Test
    void aFileMayBeLargerThanTheCache() throws IOException {
        byte[] large = bytes(20 * MIB + 1);
        Files.write(folder.resolve("large"), large);
        mount.sh("cp ../large .; printf x | dd of=large bs=1 seek=5 conv=notrunc");
        large[5] = 'x';

        assertThat(bucket.read("large").orElseThrow()).isEqualTo(large);
        assertThat(mount.sh("du -m large")).startsWith("21");
        assertThat(mount.place("large")).isEqualTo("local");
    }

    @Test
    void aConflictingWriteIsReportedAndKept() throws IOException {
        loseConflict(100);
    }

    @Test
    void openSeesWhatAnotherClientStored() throws IOException {
        Path file = mount.path("implicit/file");
        assertThat(file).doesNotExist();
        for (int length : List.of(10, 9000, 3)) {
            bucket.put("implicit/file", bytes(length));
            assertThat(file).hasBinaryContent(bytes(length));
        }
        Files.delete(file);
        assertThat(bucket.keys()).contains("implicit/");
    }

    @Test
    void exportRestoresWhatTheMountStored() throws IOException {
        mount.sh("""
                mkdir -p tree/empty; cd tree
                echo text >$'latin\\xe9'; chmod 640 latin*; ln -s $'caf\\xc3\\xa9' link
                touch -h -d 2015-03-04T05:06:07.123456Z *
                """);
        CommandProcess export = CommandProcess.within("bucket", "export", BUCKET + "/tree", folder.resolve("exported"),
                "--wait",
                "--data", data());

        assertThat(export.code()).as(export.toString()).isZero();
        assertThat(bucket.keys()).contains("tree/latin\u201BE9");
        String describe = "; stat -c '%N %A %u %g %y' *";
        assertThat(mount.sh("cd tree" + describe)).isEqualTo(mount.sh("cd ../exported" + describe));
    }

    @Test
    void anImportedAclShowsAsANarrowerMode() throws Exception {
        Path share = AttributeTree.create(folder.resolve("share"));
        CommandProcess imported = CommandProcess.within("bucket", "import", share, BUCKET + "/imported", "--wait",
                "--data", data());

        assertThat(imported.code()).as(imported.toString()).isZero();
        assertThat(mount.sh("cd ../share; stat -c %a salaries team").lines()).containsExactly("770", "770");
        assertThat(mount.sh("cd imported; stat -c %a salaries team").lines()).containsExactly("700", "700");
    }

    @Test
    void extendedAttributesSurviveARewrite() throws IOException {
        Path file = Files.createFile(mount.path("labelled"));
        Files.setAttribute(file, "user:Label", bytes(30));
        Files.write(file, bytes(1));

        assertThat(file).hasBinaryContent(bytes(1));
        assertThat(Files.getAttribute(file, "user:Label")).isEqualTo(bytes(30));
        assertThatThrownBy(() -> Files.setAttribute(file, "user:large", bytes(3000))).hasMessageContaining("No space");
        var attributes = Files.getFileAttributeView(file, UserDefinedFileAttributeView.class);
        attributes.delete("Label");
        assertThat(file).hasBinaryContent(bytes(1));
        assertThat(attributes.list()).isEmpty();
    }

    @Test
    void refusalsHaveTheirErrno() throws IOException {
        assertThat(mount.sh("mkdir full; mkfifo full/pipe; touch full/file; stat -c %F full/pipe")).isEqualTo("fifo");
        assertThat(mount.sh("! rmdir full")).contains("not empty");
        assertThat(mount.sh("! ln full/file hard")).contains("not permitted");
        assertThat(mount.sh("! truncate -s 6T full/file")).contains("too large");
        assertThat(mount.sh("! touch " + "n".repeat(256))).contains("too long");
    }

    @Test
    void aSecondOpenDoesNotHideAConflict() throws IOException {
        bucket.put("replaced", bytes(10));
        try (FileChannel old = FileChannel.open(mount.path("replaced"), StandardOpenOption.WRITE)) {
            bucket.put("replaced", bytes(20));
            assertThat(mount.path("replaced")).hasBinaryContent(bytes(20));
            assertThatThrownBy(() -> old.write(ByteBuffer.allocate(1))).hasMessageContaining("Stale file handle");
        }
        assertThat(bucket.read("replaced").orElseThrow()).isEqualTo(bytes(20));
    }
}
