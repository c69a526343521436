package io.spillway.cluster.store;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.TieringCommand.ReadCount;
import io.spillway.cluster.directory.TieringCommand.ReadNote;

/**
 * Buffers objects' last-read times (to the day) and read counts, and writes them to the directory in batches. A crash
 * or a full buffer loses some, which affects only what policies consider cold. Scanner and internal reads do not count,
 * or moving an object would warm it.
 */
public final class ReadTracker {
    private static final Duration LAST_READ_RESOLUTION = Duration.ofDays(1);
    /** The limit applies separately to last-read times and counts, so that counts never displace the times. */
    private static final int MAX_BUFFERED_VERSIONS = 10_000;
    /** A batch of this size fits one log entry, even with the longest keys. */
    private static final int BATCH_SIZE = 100;

    private final InstantSource clock;
    private final ScannerKeys scanners;
    private final Map<VersionKey, ReadNote> lastReads = new ConcurrentHashMap<>();
    private final Map<VersionKey, ReadCount> counts = new ConcurrentHashMap<>();
    private final LongAdder uncounted = new LongAdder();

    private final AtomicBoolean flushesEarly = new AtomicBoolean();

    private record VersionKey(ContainerRef container, VersionId id) {}

    public ReadTracker(InstantSource clock, ScannerKeys scanners) {
        this.clock = clock;
        this.scanners = scanners;
    }

    public ScannerKeys scanners() {
        return scanners;
    }

    /**
     * Requests since the start that were not counted, because too many different versions were read between two
     * flushes.
     */
    public long uncountedReads() {
        return uncounted.sum();
    }

    void recordRead(RequestContext context, ContainerRef container, ObjectVersion version, StoredContent content) {
        if (!(context.principal() instanceof Principal.AccountPrincipal client)
                || scanners.contains(client.accessKeyId())) {
            return;
        }
        Instant now = clock.instant();
        VersionKey read = new VersionKey(container, version.version());
        if (version.lastRead().filter(now.minus(LAST_READ_RESOLUTION)::isBefore).isEmpty()
                && lastReads.size() < MAX_BUFFERED_VERSIONS) {
            lastReads.putIfAbsent(read, new ReadNote(version.key(), version.version(), now));
        }
        content.onFirstRead(
                offset -> count(read, new ReadCount(version.key(), version.version(), now, offset == 0 ? 1 : 0)));
    }

    private void count(VersionKey version, ReadCount read) {
        if (counts.size() < MAX_BUFFERED_VERSIONS || counts.containsKey(version)) {
            counts.merge(version, read, (before, next) -> new ReadCount(next.key(), next.version(), next.at(),
                    before.starts() + next.starts()));
        } else {
            uncounted.increment();
        }
    }

    /** Stores last reads ahead of time, so that a client that reads many objects does not leave some of them idle. */
    void flushIfFilling(Directory directory, Executor threads) {
        if (lastReads.size() >= MAX_BUFFERED_VERSIONS / 2 && flushesEarly.compareAndSet(false, true)) {
            threads.execute(() -> {
                try {
                    flushLastReads(directory);
                } finally {
                    flushesEarly.set(false);
                }
            });
        }
    }

    private synchronized void flushLastReads(Directory directory) {
        drain(lastReads, (container, notes) -> directory.propose(new TieringCommand.NoteReads(container, notes)));
    }

    /** Writes the buffered statistics, and drops any that the directory rejects. */
    public synchronized void flush(Directory directory) {
        flushLastReads(directory);
        drain(counts, (container, notes) -> directory.propose(new TieringCommand.CountReads(container, notes)));
    }

    private static <T> void drain(Map<VersionKey, T> notes, BiConsumer<ContainerRef, List<T>> write) {
        Map<ContainerRef, List<T>> taken = new HashMap<>();
        // In the order of their ids, a batch changes few pages.
        notes.keySet().stream().sorted(Comparator.comparing(version -> version.id().value())).toList()
                .forEach(version -> taken.computeIfAbsent(version.container(), _ -> new ArrayList<>())
                        .add(notes.remove(version)));
        taken.forEach((container, all) -> {
            for (int at = 0; at < all.size(); at += BATCH_SIZE) {
                write.accept(container, all.subList(at, Math.min(all.size(), at + BATCH_SIZE)));
            }
        });
    }
}
