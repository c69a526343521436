package io.spillway.system.release;

import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Writes the fixtures of one release; {@code releases/record.sh} runs it. */
@Tag("releases")
@EnabledIfSystemProperty(named = "spillway.record", matches = "\\d+")
class ReleaseRecorderIT {
    @Test
    void record(@TempDir Path folder) throws Exception {
        Release release = Release.valueOf("FORMAT_" + System.getProperty("spillway.record"));
        ReleaseProgram program = new ReleaseProgram(release, release.lib(), folder);
        program.run();
        assertThat(program.objects()).hasSizeGreaterThan(10);

        Files.createDirectories(release.fixture(""));
        Files.write(release.fixture("objects.txt"), program.objects());
        if (release == Release.latest()) {
            Files.write(release.fixture("answers.txt"), program.transcript());
            Files.write(release.fixture("interface.txt"), PublicInterface.of(release.tree()));
        }
        Release.run(folder, "tar", "--xattrs", "--sparse", "--owner=0", "--group=0", "--numeric-owner",
                "--exclude=./copy",
                "--exclude=./restored", "--exclude=./err", "--exclude=./data/native",
                "--exclude=./data/directory/room-for-deletes", "--exclude=./data/logs",
                "--exclude=*-shm", "-czf", release.fixture("stored.tar.gz").toString(), ".");
    }
}
