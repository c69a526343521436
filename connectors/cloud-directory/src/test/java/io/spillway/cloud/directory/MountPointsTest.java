package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class MountPointsTest {
    @Test
    void aConfiguredMountPointCountsUntilSomethingIsMountedOnIt(@TempDir Path temporary) throws IOException {
        Path root = temporary.toRealPath();
        Path units = Files.createDirectory(root.resolve("units"));
        Files.writeString(units.resolve("tape.mount"), "[Mount]\nWhere=" + root + "/tape\n");
        Path table = Files.writeString(root.resolve("fstab"), """
                # nas:/old %1$s/old nfs defaults 0 0
                /dev/sda2 none swap sw 0 0
                nas:/a %1$s/my\\040nas nfs defaults 0 0
                nas:/b %1$s/up nfs defaults 0 0
                """.formatted(root));
        Path mounted = Files.writeString(root.resolve("mounts"), """
                nas:/b %1$s/up nfs rw 0 0
                systemd-1 %1$s/tape autofs rw 0 0
                """.formatted(root));
        var points = new MountPoints(table, units, mounted);

        assertThat(points.findUnmounted(root.resolve("my nas/archive"))).contains(root.resolve("my nas"));
        assertThat(points.findUnmounted(root.resolve("tape"))).contains(root.resolve("tape"));
        assertThat(points.findUnmounted(root.resolve("up/archive"))).isEmpty();
        assertThat(points.findUnmounted(root.resolve("old"))).isEmpty();
    }
}
