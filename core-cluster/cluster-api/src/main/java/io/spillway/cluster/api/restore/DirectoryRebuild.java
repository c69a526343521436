package io.spillway.cluster.api.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.SortedSet;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/**
 * Rebuilds a lost node's directory from metadata backups. Add the namespace's backup, if any, then the containers'
 * backups, then call {@link #assemble} and {@link #publish}. The node cannot start on an unpublished directory, and an
 * interrupted rebuild starts from scratch. Only the methods of {@link ContainerRebuild} may run concurrently.
 */
public interface DirectoryRebuild extends ContainerRebuild {
    /**
     * Takes ownership of a namespace backup file, replacing any added before.
     *
     * @throws UnusableBackupException if it is damaged or foreign; the caller may then try an older one
     */
    void addNamespaceBackup(Path copy) throws UnusableBackupException, IOException;

    /** Leaves all other buckets out of the directory and of the result, whichever backups are added. */
    void keepOnly(Set<ContainerName> buckets);

    /**
     * Returns the containers that may have one of these names: those that the namespace backups added so far list, and
     * those that their accounts would have created next.
     */
    Set<ContainerRef> findContainers(Set<ContainerName> buckets);

    /** Returns the names of all buckets that the backups added so far know. */
    SortedSet<ContainerName> bucketNames();

    /**
     * Returns the containers that the restored node could finish by itself, given the backups added so far.
     *
     * @param target the name by which the operator has called the target of this fingerprint
     */
    Set<ContainerRef> findDeferrable(String target, String fingerprint);

    /**
     * Leaves the scans of these containers to the restored node, in place of any named before. It also fetches those of
     * which no backup is added.
     */
    void defer(Set<ContainerRef> containers);

    /**
     * Begins on the backups of a cluster that owned a target before. Call it after all own copies, for the latest owner
     * first.
     */
    FormerOwner formerOwner(ClusterId cluster);

    /**
     * Takes those buckets of a former owner that the restored appliance never had. The namespace's copy comes first.
     */
    interface FormerOwner {
        void addNamespaceBackup(Path copy) throws UnusableBackupException, IOException;

        /**
         * Works like {@link DirectoryRebuild#addContainerBackup}, but skips a bucket that was deleted or has a
         * successor.
         */
        void offerContainer(ContainerRef container, Path copy, RemoteObject backup, Instant createdAt)
                throws UnusableBackupException, IOException;
    }

    /**
     * Reconciles the files: containers missing from the namespace backup, account usage, the work index, terms, and
     * work that ended with the node.
     *
     * @param newestTerm the highest term seen elsewhere; the node's next term exceeds it and every term in the files
     * @param lost notified of each version whose only data was on lost volumes, or inline
     */
    RebuildResult assemble(long newestTerm, LostObjectListener lost) throws IOException;

    /** Gives up before anything was published, and leaves nothing behind. */
    void discard() throws IOException;

    /** Installs the complete directory, so that the node can start. */
    void publish() throws IOException;

    /** Receives lost versions one at a time, by container and key, because there may be millions. */
    @FunctionalInterface
    interface LostObjectListener {
        void onLost(LostObject object) throws IOException;

        /** A version that is still listed, and whose bytes cannot be read any more. */
        record LostObject(ContainerName container, ObjectKey key, VersionId version, long size) {}
    }

    /** A backup file cannot be restored. The message says why. */
    final class UnusableBackupException extends Exception {
        public UnusableBackupException(String message) {
            super(message);
        }

        public UnusableBackupException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
