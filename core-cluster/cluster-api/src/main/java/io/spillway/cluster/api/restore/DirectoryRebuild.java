package io.spillway.cluster.api.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/**
 * Makes the directory of a lost node anew from copies of its files, where there is none. The order is: the namespace's
 * copy, if there is one, and those of containers; {@link #assemble}; {@link #publish}. Until the last the node does not
 * start on it, and a rebuild that was cut short is begun again from nothing. For one thread.
 */
public interface DirectoryRebuild {
    /**
     * Takes the copy of the namespace's file, and the file itself with it, in the place of any that was taken before.
     *
     * @throws UnusableCopyException if it is damaged or foreign; the next older one may be offered then
     */
    void takeNamespace(Path copy) throws UnusableCopyException, IOException;

    /**
     * Takes a copy of a container's file, and the file itself with it. At most one of each container is taken.
     *
     * @param backup where the copy stands in its target; recorded as the container's backup
     * @param made when; remote garbage that was due by then may have been removed since
     * @throws UnusableCopyException if it is damaged or another's; the next older one may be offered then
     */
    void takeContainer(ContainerRef container, Path copy, RemoteObject backup, Instant made)
            throws UnusableCopyException, IOException;

    /** Whether a container's copy was taken, and leaves out the bytes of inline objects. */
    boolean lacksInline(ContainerRef container);

    /** Takes those bytes from another copy of the container, as far as it has them. */
    void fillInline(ContainerRef container, Path copy) throws UnusableCopyException, IOException;

    /** Begins on the backups of a cluster that owned a target before. Call it after all own copies, for the latest owner first. */
    FormerOwner formerOwner(ClusterId cluster);

    /** Takes those buckets of a former owner that the restored appliance never had. The namespace's copy comes first. */
    interface FormerOwner {
        void takeNamespace(Path copy) throws UnusableCopyException, IOException;

        /** As {@link DirectoryRebuild#takeContainer}, but leaves a bucket that was deleted, or that has a successor. */
        void offerContainer(ContainerRef container, Path copy, RemoteObject backup, Instant made)
                throws UnusableCopyException, IOException;
    }

    /** Merges an incremental backup into a full copy of its parent, before that is taken. */
    void merge(Path full, Path increment) throws UnusableCopyException, IOException;

    /**
     * Puts the files in order with each other: rows of containers that the namespace's copy does not know, what
     * accounts hold, the index of open work, terms, and what ended with the node.
     *
     * @param newestTerm the highest term that was seen elsewhere; the node's next is higher than it and any in the files
     * @param lost told of every object version whose bytes were on volumes that are gone, or inline, and nowhere else
     */
    Rebuilt assemble(long newestTerm, LostObjects lost) throws IOException;

    /** Gives up before anything was published, and leaves nothing behind. */
    void discard() throws IOException;

    /** Puts the directory in its place, whole, so that the node may start. */
    void publish() throws IOException;

    /** Told one by one, container by container and in key order, since there may be millions. */
    @FunctionalInterface
    interface LostObjects {
        void lost(LostObject object) throws IOException;

        /** A version that is still listed, and whose bytes cannot be read any more. */
        record LostObject(ContainerName container, ObjectKey key, VersionId version, long size) {}
    }

    /** A copy of a file from which nothing can be restored; the message says why. */
    final class UnusableCopyException extends Exception {
        public UnusableCopyException(String message) {
            super(message);
        }

        public UnusableCopyException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
