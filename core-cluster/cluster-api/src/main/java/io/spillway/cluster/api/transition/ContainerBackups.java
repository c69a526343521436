package io.spillway.cluster.api.transition;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** Backups of container files, without which no local byte is released. */
public interface ContainerBackups {
    /** Returns up to {@code limit} active containers after {@code after}, by reference, including damaged ones. */
    List<ContainerRef> containers(Optional<ContainerRef> after, int limit) throws ObjectStoreException;

    /**
     * Writes a consistent copy of the container's file to {@code file}, which must not exist, and reads it back, so
     * that no damaged copy ever replaces a good one. No object's bytes are in it.
     *
     * @return the container's last change sequence that the copy holds
     * @throws ObjectStoreException.InsufficientStorage if the disk has no room for the copy; then none was begun, or it
     *     ended before it took the room that deletes need
     * @throws ObjectStoreException.Damaged if the container's file is damaged, or the copy is
     */
    long copyTo(ContainerRef container, Path file) throws ObjectStoreException, IOException;

    /**
     * Writes a backup, with the guarantees and errors of {@link #copyTo(ContainerRef, DecisionNode)}. From its first
     * backup on, a large container keeps track of its changes.
     *
     * @param since a recorded mark; the copy then has only the changes since, if they are still known
     * @param target gets the backup; that of a large container leaves out the inline objects that have moved there
     */
    BackupFile copyTo(ContainerRef container, Path file, Optional<Long> since, InlineObjects inline, String target)
            throws ObjectStoreException, IOException;

    /** Estimates the size of a full backup of the container. */
    long estimateBackupBytes(ContainerRef container) throws ObjectStoreException;

    /** The date for a backup that begins now. Unlike the directory's time, it follows a clock that was corrected. */
    Instant backupTime();

    /** Which inline objects have their bytes in a backup. */
    sealed interface InlineObjects {
        record None() implements InlineObjects {}

        record All() implements InlineObjects {}

        /**
         * All but those that a policy holds, and parts of unfinished uploads.
         *
         * @param rules changes whenever the holds do
         * @param held asked with a version, and whether it is current
         * @param heldSince returns a time from which these rules have held a held version without a break
         */
        record Unheld(String rules, BiPredicate<Candidates.Candidate, Boolean> held,
                Function<Candidates.Candidate, Instant> heldSince) implements InlineObjects {}

        /** Returns the label that {@link Chain#inline} records for this selection. */
        default Optional<String> label() {
            return switch (this) {
                case None _ -> Optional.empty();
                case All _ -> Optional.of("all");
                case Unheld(String rules, var _, var _) -> Optional.of("unless held by " + rules);
            };
        }
    }

    /** The containers whose chunks this node has moved since their backups. Callers add and remove; thread-safe. */
    Set<ContainerRef> outdatedByMoves();

    /** Returns a lower bound of the inline bytes that a backup would hold now, but not after the planned moves. */
    long unpackedInlineBytes(ContainerRef container) throws ObjectStoreException;

    /**
    * A backup in a scratch file.
    *
    * @param mark lets a later backup build on this one; empty if changes are not tracked
    * @param compressible whether the format level lets a backup of its kind be compressed
    */
    record BackupFile(long sequence, Optional<Long> mark, boolean incremental, boolean compressible) {}

    /**
     * A full backup and the increments on top of it.
     *
     * @param marks of each, oldest first; none if the next backup has to be full
     * @param key identifies the encryption key that was in force; empty if encryption was off
     * @param inline which inline objects it holds; empty in a chain that format 24 recorded
     */
    record Chain(List<Long> marks, Optional<String> key, Optional<String> inline) {
        public Chain {
            marks = List.copyOf(marks);
        }
    }

    /**
     * Records that a copy with all changes up to {@code sequence} is safe in a target, in the place of what was
     * recorded of that target before.
     *
     * @throws ObjectStoreException.Unavailable if the container is gone or going; then the copy is of no use
     */
    void recordBackup(ContainerRef container, RemoteObject backup, long sequence, Optional<Chain> chain)
            throws ObjectStoreException;

    /** The newest backup in each target, as recorded. */
    List<Recorded> latestBackups(ContainerRef container) throws ObjectStoreException;

    /** The change that the last commit among these intents made; a backup without it does not release them. */
    long lastCommit(ContainerRef container, List<IntentId> committed) throws ObjectStoreException;

    /**
     * A backup in a target.
     *
     * @param sequence of the last change in it
     * @param complete whether the container has had no change since
     */
    record Recorded(RemoteObject object, long sequence, boolean complete, Optional<Chain> chain) {
        public List<Long> marks() {
            return chain.map(Chain::marks).orElse(List.of());
        }
    }
}
