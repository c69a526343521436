package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** Maintains usage counts, garbage notes, chunk copies, backup records and indexes. */
public sealed interface UpkeepCommand extends ContainerCommand {
    /** Adjusts the container's usage by the difference that a recount found. */
    record CorrectUsage(ContainerRef container, Usage missing) implements UpkeepCommand {}

    /**
     * Records that the namespace's usage includes this container up to a change.
     *
     * @param read the command is ignored if the file has changed since
     */
    record NoteCount(ContainerRef container, long position, Optional<OpenUploads> uploads,
            Optional<Read> read) implements UpkeepCommand {
        /** The last log entry that the file had applied when it was counted, and its figures. */
        public record Read(long applied, Usage usage) {}
    }

    record SettleGarbage(ContainerRef container, List<Long> notes) implements UpkeepCommand {
        public SettleGarbage {
            notes = List.copyOf(notes);
        }
    }

    record DeferGarbage(ContainerRef container, GarbageNote note) implements UpkeepCommand {}

    /**
     * Records chunk files as garbage before they are written, until {@link TakeCopies} commits them. Returns the note's
     * ID as {@link Outcome.Drawn}.
     */
    record ExpectCopies(ContainerRef container, List<ChunkReplica> copies, Instant due) implements UpkeepCommand {
        public ExpectCopies {
            copies = List.copyOf(copies);
        }
    }

    /**
     * Replaces the replicas of metachunks that still have the expected old ones. Unused new replicas become garbage
     * immediately. Returns {@link Outcome.Moved} with the number updated.
     *
     * @param expected the ID of the new replicas' garbage note
     */
    record TakeCopies(ContainerRef container, List<Exchange> exchanges, long expected) implements UpkeepCommand {
        public TakeCopies {
            exchanges = List.copyOf(exchanges);
        }

        /** @param owner of the metachunk, as {@link ContainerRows.Copies} names it */
        public record Exchange(String owner, int index, List<ChunkReplica> former, List<ChunkReplica> now) {
            public Exchange {
                former = List.copyOf(former);
                now = List.copyOf(now);
            }
        }
    }

    /** Removes a page of expired operation outcomes from a container that gets too few writes to do so. */
    record TrimOperations(ContainerRef container) implements UpkeepCommand {}

    record RecordBackup(ContainerRef container, RemoteObject backup, long sequence,
            Optional<ContainerBackups.Chain> chain)
            implements
                UpkeepCommand {}

    /** Starts the journal of changed rows that incremental backups need. */
    record StartJournal(ContainerRef container) implements UpkeepCommand {}

    /** Indexes the file times of the next page of versions that were written before the index existed. */
    record IndexFileTimes(ContainerRef container) implements UpkeepCommand {}

    /**
     * Adds a page of older metachunks to the reverse directory. Answers {@link Outcome.Moved} with their number, 0 at
     * the end.
     */
    record IndexChunks(ContainerRef container) implements UpkeepCommand {}

    /** Adds a page of the cohorts and packs from before level 26 to the bucket's sums. */
    record FillTotals(ContainerRef container) implements UpkeepCommand {}
}
