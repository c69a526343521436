package io.spillway.cli.tiering;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.cluster.api.text.TextFile;

/** Reads the file that {@code --recovery-key} names. */
public final class RecoveryKeyFile {
    private RecoveryKeyFile() {}

    /** Reads a key that is to count as the operator's stored copy. */
    public static String readStoredCopy(Path file) throws RefusedException {
        String key = read(file);
        requireStoredApart(file);
        return key;
    }

    /**
     * Refuses a file in a data directory, a volume or a folder target. Their own files tell them apart, so this also
     * finds those of other nodes, and those that a container mounts under another path.
     */
    public static void requireStoredApart(Path file) throws RefusedException {
        Path real;
        try {
            real = file.toRealPath();
        } catch (IOException _) {
            // A pipe has no path.
            return;
        }
        for (Path folder = real.getParent(); folder != null; folder = folder.getParent()) {
            Optional<String> place = describe(folder);
            if (place.isPresent()) {
                throw new RefusedException("the recovery key " + real + " is inside " + place.get()
                        + "; move it away from this site, and give that copy");
            }
        }
    }

    private static Optional<String> describe(Path folder) {
        if (Files.exists(folder.resolve("identity")) && Files.exists(folder.resolve("lock"))) {
            return Optional.of("the data directory " + folder + ", and would be lost with the node");
        }
        if (Files.exists(folder.resolve("spillway-volume"))) {
            return Optional.of("the volume " + folder + ", and would be lost with the node");
        }
        return Optional.of("the target " + folder + ", whose readers could decrypt it")
                .filter(_ -> Files.exists(folder.resolve(".spillway/identity")));
    }

    public static String read(Path file) throws RefusedException {
        if (!Files.isRegularFile(file)) {
            // The argument may be the key itself, so the message must not quote it.
            throw new RefusedException("--recovery-key must name a file; write the key into a file, and name that");
        }
        try {
            return TextFile.read(file, "recovery key file");
        } catch (IOException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
    }
}
