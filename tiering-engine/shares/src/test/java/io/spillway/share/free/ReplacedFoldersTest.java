package io.spillway.share.free;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

import io.spillway.share.Allocations;
import io.spillway.transfer.ShareNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class ReplacedFoldersTest {
    @TempDir
    private Path root;

    @Test
    void theFoldersAboveOneThatHasPassedAreNotExaminedAgain() throws Exception {
        assertThat(countAllocatedBytes(200)).isLessThan(20 * countAllocatedBytes(2));
    }

    /** The folders are older than the job and have a note, so the ledger is never asked. */
    private long countAllocatedBytes(int depth) throws Exception {
        String folder = "d/".repeat(depth);
        Files.createFile(Files.createDirectories(root.resolve(folder)).resolve(ShareNames.NOTE));
        var replaced = new ReplacedFolders(Shares.at(root.toRealPath()), null);
        return Allocations.countBytesOfRepeat(() -> assertThat(replaced.examine(folder, Instant.MAX)).isEmpty());
    }
}
