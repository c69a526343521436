package io.spillway.system.appliance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** Snapshots of a stopped or frozen machine's folders, with the extended attributes of chunk files. */
public final class Snapshots {
    private Snapshots() {}

    public static Path copy(Path from, Path to) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("cp", "-a", from.toString(), to.toString()).start().waitFor())
                .as("cp %s %s", from, to).isZero();
        return to;
    }

    /** Puts a snapshot in a folder's place, and returns where the folder's last state is kept. */
    public static Path revert(Path folder, Path snapshot) throws IOException {
        Path replaced = Files.move(folder, folder.resolveSibling("replaced-" + UUID.randomUUID()));
        Files.move(snapshot, folder);
        return replaced;
    }
}
