package io.spillway.system.cluster;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.spillway.system.crash.Rounds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Seeded faults on six nodes with many groups. Porcupine judges what the clients saw; it needs Go. */
@Tag("faults")
class GroupFaultsIT {
    @TempDir
    Path folder;

    @Test
    void historiesAreLinearizableThroughKillsPartitionsAndPowerCuts() throws Exception {
        assertThat(check(Files.writeString(folder.resolve("stale"), "k write 1 0 1\nk read - 2 3\n")))
                .contains("Illegal");
        OneWayCutIT.runIsolated(GroupFaults.class, folder, Rounds.of("groups", 1),
                Long.toString(Rounds.seed("groups")));
        assertThat(check(folder.resolve("nodes").resolve("history"))).containsPattern("linearizable keys: \\d{2,}");
    }

    private static String check(Path history) throws Exception {
        Process checker = new ProcessBuilder("go", "run", ".").directory(new File("src/test/go/linearizable"))
                .redirectInput(history.toFile()).redirectErrorStream(true).start();
        return new String(checker.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
