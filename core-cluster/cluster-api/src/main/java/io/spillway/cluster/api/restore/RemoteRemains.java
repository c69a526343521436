package io.spillway.cluster.api.restore;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** What the targets hold of one bucket whose metadata is lost. */
public interface RemoteRemains {
    /** Opens the remains of a bucket. */
    interface Finder {
        RemoteRemains of(Bucket bucket, Problems problems);
    }

    /** Packs name only account and bucket, so the creation time tells them from those of an earlier namesake. */
    record Bucket(ContainerRef ref, AccountName account, ContainerName name, Instant created) {}

    /** Receives reports of what a salvage has to skip. */
    interface Problems {
        /** Reports that a whole target or volume is unusable. Throws unless the work may continue without it. */
        void unreachable(String reason) throws IOException;

        void skipped(String reason);
    }

    /** Knows the format of backups. */
    interface BackupFiles {
        /** Merges an incremental backup into a full one, as {@link DirectoryRebuild#merge} does. */
        void merge(Path full, Path increment) throws UnusableBackupException, IOException;

        /** Verifies a backup and takes ownership of its file, replacing any accepted before. */
        void acceptBackup(Path full) throws UnusableBackupException, IOException;

        /** Whether the backup that was taken leaves out the bytes of inline objects. */
        boolean lacksInline();

        /** Fills in missing inline data from an older backup, where that has it. */
        void fillInline(Path full) throws UnusableBackupException;
    }

    /** Hands over backups, the newest usable one of all targets last. Returns when that was made. */
    Optional<Instant> fetchBackup(Path scratch, BackupFiles files) throws IOException;

    /**
     * A metachunk in a pack.
     *
     * @param digest SHA-256 of its block checksums
     */
    record Packed(ObjectKey key, VersionId version, int index, long length, String digest, RemoteObject pack,
            long offset, long stored) {}

    /** Reports the contents of the bucket's packs that were written since a time, and perhaps of older ones. */
    void scanPacks(Instant since, Consumer<Packed> found) throws IOException;

    /**
     * Writes the verified bytes of a metachunk. Thread-safe.
     *
     * @throws ObjectStoreException.Damaged if a retry cannot help
     */
    void read(Packed metachunk, OutputStream out) throws ObjectStoreException, IOException;

    /** Deletes remote objects that the backup names. What is locked is skipped. */
    void remove(List<RemoteObject> objects) throws IOException;

    /** Deletes the bucket's remaining packs, and then its backups. */
    void removePacksAndBackups() throws IOException;
}
