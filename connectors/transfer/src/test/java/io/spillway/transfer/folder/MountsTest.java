package io.spillway.transfer.folder;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.spillway.transfer.Excludes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class MountsTest {
    private static final List<String> TABLE = Mounts.parse("""
            # nas:/old /mnt/nas/old nfs defaults 0 0
            /dev/a / ext4 rw 0 0
            /dev/b /mnt ext4 rw 0 0
            nas:/ /mnt/nas/ nfs rw 0 0
            nas:/x /mnt/nas/two\\040words nfs rw 0 0
            nas:/t /mnt/nas/tmp nfs rw 0 0
            pool@1 /mnt/nas/.zfs/snapshot/1 zfs ro 0 0
            systemd-1 /mnt/nas/trigger autofs rw 0 0
            other:/ /mnt/nas2 nfs rw 0 0
            """);

    @Test
    void aShareDependsOnTheNearestMountAndOnThoseThatItsWalkEnters() {
        Excludes excludes = new Excludes(List.of("tmp"));

        assertThat(Mounts.select("/mnt/nas", excludes, TABLE)).containsExactly("/mnt/nas", "/mnt/nas/two words");
        assertThat(Mounts.select("/mnt/nas2/projects", excludes, TABLE)).containsExactly("/mnt/nas2");
    }

    @Test
    void aRememberedMountThatIsNowAPlainFolderIsAnError(@TempDir Path share) throws Exception {
        String below = Files.createDirectory(share.resolve("below")).toString();
        List<String> mounts = Mounts.of(share.toString(), new Excludes(List.of()), List.of(below));

        assertThatThrownBy(() -> Mounts.require(mounts)).hasMessageContaining("nothing is mounted at " + below);
    }
}
