package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;

import io.spillway.share.smb.SmbAddress;
import io.spillway.share.smb.SmbCredentials;
import io.spillway.share.smb.SmbTree;
import io.spillway.share.smb.SmbWriter;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.FileTree;
import io.spillway.transfer.folder.SourceFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The requests that are combined or sent ahead, on a real Samba server that encrypts. */
class SmbTreeIT {
    private static final int BLOCK = 512 << 10;
    private static final FileTime OLD = FileTime.from(Instant.parse("2019-06-01T00:00:00Z"));

    private static Samba samba;
    private static SmbTree tree;

    @BeforeAll
    static void start() throws Exception {
        samba = new Samba(Samba.Kind.WINDOWS);
        tree = SmbTree.connect(SmbAddress.parse(samba.address("")), new SmbCredentials("spillway", Samba.PASSWORD, ""));
    }

    @AfterAll
    static void stop() throws Exception {
        try (var _ = samba) {
            tree.close();
        }
    }

    private static byte[] writeOldFile(String name, int size) throws IOException {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        Files.setAttribute(Files.write(samba.files().resolve(name), bytes), "lastAccessTime", OLD);
        return bytes;
    }

    private static void readToEnd(SourceFile file, ByteBuffer into) throws IOException {
        while (file.read(into) >= 0) {
            assertThat(into.hasRemaining()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {BLOCK, BLOCK + 1, 7 * BLOCK, 7 * BLOCK + 9})
    void moreReadersThanMayReadAheadGetTheirBytesAndLeaveTheAccessTime(int size) throws IOException {
        String name = "read-" + size;
        byte[] bytes = writeOldFile(name, size);
        List<SourceFile> abandoned = new ArrayList<>();
        for (int others = 0; others < 6; others++) {
            ByteBuffer read = ByteBuffer.allocate(size + 1);
            try (SourceFile file = tree.open(name, tree.stat(name))) {
                readToEnd(file, read);
            }
            assertThat(read.flip().mismatch(ByteBuffer.wrap(bytes))).isEqualTo(-1);
            abandoned.add(tree.open(name, tree.stat(name)));
            assertThat(abandoned.getLast().read(ByteBuffer.allocate(1))).isOne();
        }
        for (SourceFile file : abandoned) {
            file.close();
        }
        assertThat(Files.getAttribute(samba.files().resolve(name), "lastAccessTime")).isEqualTo(OLD);
    }

    @Test
    void aFileThatShrinksBehindTheBlocksAheadHasChanged() throws Exception {
        byte[] _ = writeOldFile("shrinking", 12 * BLOCK);
        try (SourceFile file = tree.open("shrinking", tree.stat("shrinking"))) {
            assertThat(file.read(ByteBuffer.allocate(1))).isOne();
            Operator.sh(samba.files(), "truncate -s " + (6 * BLOCK + 5) + " shrinking");
            assertThatThrownBy(() -> readToEnd(file, ByteBuffer.allocate(13 * BLOCK)))
                    .isInstanceOf(SourceFile.Changed.class);
        }
    }

    @Test
    void oneOpenGivesTheStatusAndTheAttributesAndStillSeesLinks() throws Exception {
        Operator.sh(samba.files(), "echo a > plain; echo b > photo; ln -s plain link; head -c 2500 /dev/zero > ../big");
        assertThat(samba.client("spillway", "put group plain:small; put big photo:large")).contains("putting");

        FileTree.Stat plain = tree.statWithAttributes("plain", _ -> true);
        assertThat(plain.status()).isEqualTo(tree.stat("plain"));
        assertThat(plain.attributes()).contains(tree.readAttributes("plain", plain.status()));
        assertThat(tree.statWithAttributes("plain", _ -> false).attributes()).isEmpty();
        assertThat(tree.statWithAttributes("photo", _ -> true).attributes()).as("too large to hold").isEmpty();
        assertThat(tree.statWithAttributes("link", _ -> true).status().type()).isEqualTo(FileStatus.LINK);
    }

    @Test
    void aDraftReplacesWhatACrashLeftButNotThatOfAnotherJob() throws IOException {
        Path leftover = Files.writeString(
                samba.files().resolve(ShareNames.DRAFT_PREFIX + UUID.nameUUIDFromBytes("back".getBytes(UTF_8))), "old");
        try (SmbWriter.Draft draft = tree.writer().begin("back")) {
            assertThatThrownBy(() -> tree.writer().begin("back")).isInstanceOf(FileTree.InUseException.class);
            draft.append(new byte[]{'n'}, 1);
            draft.publish(Map.of(), OLD.toInstant(), OLD.toInstant());
        }
        assertThat(samba.files().resolve("back")).hasContent("n");
        assertThat(leftover).doesNotExist();
    }
}
