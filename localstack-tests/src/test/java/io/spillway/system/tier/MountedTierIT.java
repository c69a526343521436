package io.spillway.system.tier;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.mount.MountProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("faults")
class MountedTierIT extends TierScenario {
    @Override
    List<String> place() throws IOException {
        return List.of("--type", "directory", "--path", Files.createDirectories(folder.resolve("target")).toString());
    }

    @Override
    List<String> inTarget() throws IOException {
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("target"))) {
            return files.map(Path::toString).toList();
        }
    }

    @Test
    void onlyReadingATieredFileNeedsItsTarget() throws Exception {
        put("2026/film.mov", random(3 * MIB, 1));
        try (MountProcess mount = new MountProcess(BUCKET, folder.resolve("mount"), data, appliance.s3())) {
            mount.sh("ln -s film.mov 2026/link");
            addTarget();
            tierAll();

            Files.move(folder.resolve("target"), folder.resolve("away"));
            assertThat(
                    mount.sh("ls -lR; find .; du; chmod 600 2026/film.mov; mv 2026 old; mv old/film.mov old/cut.mov"))
                    .contains("link -> film.mov");
            Files.move(folder.resolve("away"), folder.resolve("target"));

            assertThat(mount.path("old/cut.mov")).hasBinaryContent(random(3 * MIB, 1));
            assertThat(mount.place("old/cut.mov")).isEqualTo("remote");
        }
    }
}
