package io.spillway.system.mount;

import java.io.IOException;
import java.nio.file.Path;

import io.spillway.system.cluster.Nodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
@Tag("programs")
class MountProgramsIT extends MountScenario {
    @ParameterizedTest
    @ValueSource(strings = {"rsync", "tar", "git", "sqlite3", "fio", "samba"})
    void aProgramReadsBackWhatItWrote(String program, @TempDir Path work) throws IOException {
        mount.sh("cd '%s'; '%s' %s '%s' %d".formatted(work, Path.of("programs/mount.sh").toAbsolutePath(), program,
                mount.path(""), Nodes.freePorts()));
    }
}
