package io.spillway.cluster.directory.engine.copy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.spillway.cluster.directory.engine.storage.Staging;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
class FileTransferTest {
    @TempDir
    Path folder;

    @Test
    void aGarbledOrTruncatedStreamLeavesTheOldFile() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        FileTransfer.send("name", (copy, _) -> Files.writeString(copy, "new content"), folder, out);
        byte[] sent = out.toByteArray();
        Path file = Files.writeString(folder.resolve("file"), "old");

        for (int at = 0; at < sent.length; at++) {
            byte[] garbled = sent.clone();
            garbled[at] ^= 0x10;
            for (byte[] bad : List.of(garbled, Arrays.copyOf(sent, at))) {
                assertThatThrownBy(() -> receive("name", bad, file)).isInstanceOf(IOException.class);
            }
        }
        assertThatThrownBy(() -> receive("other", sent, file)).hasMessageContaining("checksum");
        assertThat(file).hasContent("old");
        receive("name", sent, file);
        assertThat(file).hasContent("new content");
    }

    private static void receive(String name, byte[] stream, Path file) throws IOException {
        FileTransfer.receive(name, new ByteArrayInputStream(stream), file, () -> {});
    }

    @Test
    @Timeout(60)
    void aLongSnapshotSendsKeepalivesAndEndsWhenTheReceiverIsGone() throws Exception {
        OutputStream gone = OutputStream.nullOutputStream();
        gone.close();

        assertThatThrownBy(() -> FileTransfer.send("name", (copy, wanted) -> {
            Files.createFile(copy);
            while (wanted.getAsBoolean()) {
                LockSupport.parkNanos(1_000_000);
            }
        }, folder, gone)).isInstanceOf(IOException.class);
        assertThat(folder.resolve(Staging.SCRATCH_FOLDER)).isEmptyDirectory();
    }
}
