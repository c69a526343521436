package io.spillway.cluster.api.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.restore.DirectoryRebuild.UnusableBackupException;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** Makes containers' files from their backups. Several threads may work on different containers. */
public interface ContainerRebuild {
    /** Merges an incremental backup into a full copy of its parent, before that is taken. */
    void merge(Path full, Path increment) throws UnusableBackupException, IOException;

    /**
     * Takes ownership of a container's backup file. At most one is accepted per container.
     *
     * @param backup its location in the target, which is recorded as the container's backup
     * @param createdAt when it was made; remote garbage that was due by then may since have been deleted
     * @throws UnusableBackupException if it is damaged or foreign; the caller may then try an older one
     */
    void addContainerBackup(ContainerRef container, Path copy, RemoteObject backup, Instant createdAt)
            throws UnusableBackupException, IOException;

    /**
     * Returns whether the container's backup omits the data of inline objects, which another backup may have. Ask about
     * the newest first.
     *
     * @param fingerprint that of the other backup's target
     * @param sequence the last change in the other backup
     */
    boolean mayFillInline(ContainerRef container, String fingerprint, long sequence, Instant createdAt);

    /** Fills in missing inline data from another backup of the container, where that has it. */
    void fillInline(ContainerRef container, Path copy) throws UnusableBackupException, IOException;
}
