package io.spillway.cluster.directory.engine.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * The folders in which files wait before they replace a replica's own: the staging folder beside the replica for a whole
 * copy, and the scratch folder inside it for single files. A staged copy is installed completely or not at all, even
 * across a crash.
 */
public final class Staging {
    public static final String COMPLETE_MARKER = "copied";
    /** Records how far an unfinished copy has come. */
    public static final String CHECKPOINT = "checkpoint";
    /** A folder in the directory, emptied at each start. */
    public static final String SCRATCH_FOLDER = "copying";
    private static final String RAFT = "raft";

    private Staging() {}

    /** A path that no other transfer uses. */
    public static Path newScratchFile(Path directory) throws IOException {
        return Files.createDirectories(directory.resolve(SCRATCH_FOLDER)).resolve(UUID.randomUUID().toString());
    }

    public static Path stagingFolder(Path folder) {
        return folder.resolveSibling(folder.getFileName() + "-copy");
    }

    /** Replaces the directory by the staged files. The member's last vote stays. */
    public static void install(Path folder, LogPosition base) throws IOException {
        Path staging = stagingFolder(folder);
        FileTrees.delete(staging.resolve(RAFT));
        if (Files.exists(folder.resolve(RAFT))) {
            copyTree(folder.resolve(RAFT), staging.resolve(RAFT));
        }
        ReplicatedLog.resetAfter(staging.resolve(RAFT), base);
        FileTrees.walk(staging).forEach(Database::sync);
        Files.deleteIfExists(staging.resolve(CHECKPOINT));
        // The marker is written last, so after a power cut it proves that everything else is on disk.
        Files.writeString(staging.resolve(COMPLETE_MARKER), "");
        Database.syncFolderOf(staging.resolve(COMPLETE_MARKER));
        finishInstall(folder);
    }

    /** Moves a complete staged copy into place, including one left by a crash. */
    public static void finishInstall(Path folder) throws IOException {
        Path fresh = stagingFolder(folder);
        Path former = folder.resolveSibling(folder.getFileName() + "-former");
        if (Files.exists(fresh.resolve(COMPLETE_MARKER))) {
            if (Files.exists(folder)) {
                FileTrees.delete(former);
                Files.move(folder, former, StandardCopyOption.ATOMIC_MOVE);
            }
            Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
            Database.syncFolderOf(folder);
            Files.delete(folder.resolve(COMPLETE_MARKER));
        }
        FileTrees.delete(folder.resolve(SCRATCH_FOLDER));
        FileTrees.delete(former);
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                // The old log segments are no longer needed.
                if (!path.getFileName().toString().startsWith("log_")) {
                    Files.copy(path, to.resolve(from.relativize(path)));
                }
            }
        }
    }
}
