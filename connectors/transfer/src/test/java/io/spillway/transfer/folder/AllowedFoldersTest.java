package io.spillway.transfer.folder;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.spillway.transfer.ShareNames;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest.Folder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class AllowedFoldersTest {
    private Path share;
    private AllowedFolders allowed;
    /** The share as it was planned, under an inode number that it no longer has. */
    private Folder planned;

    @BeforeEach
    void remountShare(@TempDir Path temporary) throws Exception {
        share = temporary.toRealPath();
        allowed = new AllowedFolders("free.folders", () -> List.of(share), List::of);
        planned = new Folder(share.toString(), AllowedFolders.inode(share) + 1, /* granted= */ false);
        Files.createDirectories(share.resolve(ShareNames.QUARANTINE).resolve("mine"));
    }

    @Test
    void aJobRecognizesItsShareByItsFolderInTheQuarantine() throws Exception {
        assertThat(allowed.open(AllowedFolders.recognize(planned, "mine"))).isEqualTo(share);
    }

    @Test
    void theQuarantineOfAnotherJobDoesNotIdentifyAShare() {
        assertThatThrownBy(() -> allowed.open(AllowedFolders.recognize(planned, "other")))
                .hasMessageContaining("not the folder that was planned");
    }

    @Test
    void theQuarantineDoesNotReplaceAWithdrawnGrant() {
        var withdrawn = new AllowedFolders("free.folders", List::of, List::of);

        assertThatThrownBy(() -> withdrawn.open(AllowedFolders.recognize(planned, "mine")))
                .isInstanceOf(TransferException.Refused.class);
    }
}
