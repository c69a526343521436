package io.spillway.cluster.directory.raft;

import java.util.List;

import io.spillway.cluster.api.state.LogPosition;

/** Applies the log's entries to the directory's files. */
public interface BatchApplier {
    /**
     * Applies one entry. One thread calls it, in log order. At startup every entry after the durable index is replayed,
     * so an implementation must skip what a file already has. A retried operation may appear in two entries, and is
     * deduplicated by its ID.
     *
     * @return one outcome per operation, in order; a refusal is an outcome
     * @throws RuntimeException if the entry cannot be applied: the log stops until {@link #canResume}, then reopens and
     *     replays the entry
     */
    List<byte[]> apply(LogPosition position, List<byte[]> operations);

    /** Returns whether the cause of a failure in {@link #apply} has cleared. */
    default boolean canResume() {
        return false;
    }

    /** Whether the disk has space for entries that only other members need. */
    default boolean hasSpareSpace() {
        return true;
    }
}
