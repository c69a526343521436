package io.spillway.cluster.directory.engine.apply;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;

/** The root's latest changes of {@code directory.db}, for the nodes that cache that file. */
public final class RootFeed {
    /** Minutes of usage counts. A cache that is further behind fetches the file. */
    private static final long MAX_RETAINED_BYTES = 8 << 20;

    private final NavigableMap<Long, Entry> entries = new TreeMap<>();
    private long bytes;
    /** Every change after this index is kept. */
    private long retainedAfterIndex;

    /** Some operations of one log entry, encoded. */
    public record Entry(LogPosition position, List<byte[]> operations) {
        public List<Operation> decoded() {
            return operations.stream().map(CommandCodec::decodeOperation).toList();
        }

        public long size() {
            return operations.stream().mapToLong(operation -> operation.length).sum();
        }
    }

    /** @param entries empty if the caller is too far behind */
    public record Update(String leader, long term, int generation, long applied, long time, long passed,
            Optional<List<Entry>> entries) {}

    RootFeed(long retainedAfterIndex) {
        this.retainedAfterIndex = retainedAfterIndex;
    }

    /** @param wanted false while no node has a cache */
    synchronized void add(Entry entry, boolean wanted) {
        if (entry.position.index() > retainedAfterIndex && entries.putIfAbsent(entry.position.index(), entry) == null) {
            bytes += entry.size();
            while (bytes > (wanted ? MAX_RETAINED_BYTES : 0)) {
                retainedAfterIndex = entries.firstKey();
                bytes -= entries.pollFirstEntry().getValue().size();
            }
            notifyAll();
        }
    }

    public synchronized Optional<List<Entry>> entriesAfter(long index, Duration wait) throws InterruptedIOException {
        try {
            long deadline = System.nanoTime() + wait.toNanos();
            while (index >= retainedAfterIndex && entries.higherKey(index) == null
                    && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
        return index < retainedAfterIndex
                ? Optional.empty()
                : Optional.of(List.copyOf(entries.tailMap(index, false).values()));
    }
}
