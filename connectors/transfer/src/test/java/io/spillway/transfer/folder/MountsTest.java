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
    void aBareFolderThatSystemdHasBoundOntoItselfIsNotTheShareOfFstab() {
        String mountInfo = """
                20 1 8:1 /@ / ro shared:1 - btrfs /dev/a rw
                21 20 8:2 / /mnt ro master:2 - ext4 /dev/b rw
                22 21 8:2 /down\\040nas /mnt/down\\040nas rw master:2 - ext4 /dev/b rw
                23 20 8:1 /@/disk\\303\\251 /disk\\303\\251 rw - btrfs /dev/a rw
                24 21 0:50 / /mnt/up rw - nfs4 nas:/up rw
                25 24 0:50 / /mnt/up rw - nfs4 nas:/up rw
                26 21 8:2 /local /mnt/local rw - ext4 /dev/b rw
                27 21 8:2 /data /mnt/bound rw - ext4 /dev/b rw
                28 21 8:2 /self /mnt/self rw - ext4 /dev/b rw
                29 20 8:1 /@/home /home rw - btrfs /dev/a rw
                30 21 0:51 / /mnt/trigger rw - autofs systemd-1 rw
                """;
        String fstab = """
                nas:/down /mnt/down\\040nas nfs defaults
                /dev/c /disk\\303\\251 btrfs nofail
                nas:/up /mnt/up nfs defaults
                /mnt/data /mnt/bound none bind
                /mnt/self /mnt/self none bind
                /dev/a /home btrfs subvol=@/home
                """;

        assertThat(Mounts.findMounted(mountInfo, fstab)).containsExactlyInAnyOrder("/", "/mnt", "/mnt/up", "/mnt/local",
                "/mnt/bound", "/mnt/self", "/home");
    }

    @Test
    void aRememberedMountThatIsNowAPlainFolderIsAnError(@TempDir Path share) throws Exception {
        String below = Files.createDirectory(share.resolve("below")).toString();
        List<String> mounts = Mounts.of(share.toString(), new Excludes(List.of()), List.of(below));

        assertThatThrownBy(() -> Mounts.require(mounts)).hasMessageContaining("nothing is mounted at " + below);
    }
}
