package io.spillway.cluster.api.state;

/**
 * A position in the Raft log.
 *
 * @param term the term of the leader that wrote the entry
 * @param index the entry's index; Raft's internal entries leave gaps
 */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
    /** This position precedes the first log entry. */
    public static final LogPosition START = new LogPosition(0, -1);

    @Override
    public int compareTo(LogPosition other) {
        return Long.compare(index, other.index);
    }
}
