package io.spillway.cluster.upkeep;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.store.LocalReplicas;
import io.spillway.cluster.store.OpenReads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the chunk files of due garbage notes and then settles the notes, so a crash in between only repeats the
 * deletes. It also purges long-expired versions. The tiering engine collects remote garbage.
 */
public final class LocalCollector {
    private static final int CONTAINER_PAGE_SIZE = 100;
    private static final int NOTE_PAGE_SIZE = 500;
    /** Notes are settled after this many files. A note can list 64, and writers wait for the commit. */
    private static final int FILES_PER_COMMIT = 1000;
    /** Notes for an offline volume are deferred by this long, since it may return. */
    private static final Duration RETRY_DELAY = Duration.ofMinutes(10);

    /**
     * While clients are active, a run stops deleting released pack files after this time, so that other garbage is not
     * delayed.
     */
    private static final Duration MAX_THROTTLED_RUN = Duration.ofSeconds(20);
    /**
     * The pause is this multiple of the deletion time, which still deletes files faster than throttled tiering releases
     * them.
     */
    private static final int PAUSE_FACTOR = 2;
    private static final Duration MAX_PAUSE = Duration.ofMillis(100);
    private static final Logger LOG = LoggerFactory.getLogger(LocalCollector.class);

    private final Garbage garbage;
    private final LocalReplicas replicas;
    private final Readers reads;
    private final BooleanSupplier hasActiveClients;
    private final InstantSource clock;
    private volatile Map<ContainerRef, Long> pinnedBytes = Map.of();

    /** Reports the chunk files that running reads need. */
    public interface Readers {
        /**
         * Returns {@link OpenReads#pinnedFiles} for all nodes.
         *
         * @throws IOException if they are unknown, in which case no file may be deleted
         */
        Map<ChunkReplica, Long> pinnedFiles() throws IOException;
    }

    /** @param hasActiveClients whether clients use the store now */
    public LocalCollector(Garbage garbage, LocalReplicas replicas, Readers reads, BooleanSupplier hasActiveClients,
            InstantSource clock) {
        this.hasActiveClients = hasActiveClients;
        this.garbage = garbage;
        this.replicas = replicas;
        this.reads = reads;
        this.clock = clock;
    }

    /**
     * Collects all due garbage that is not being read.
     *
     * @return the number of chunk files deleted
     */
    public int run() throws ObjectStoreException {
        Instant now = clock.instant();
        int removed = 0;
        Map<ContainerRef, Long> read = new HashMap<>();
        List<ContainerRef> page = garbage.containersWithGarbage(now, Optional.empty(), CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                try {
                    removed += collect(container, now, read);
                } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                    // Keep this container's notes, and continue with the others.
                    LOG.warn("garbage of bucket {} is not collected now: {}", container, e.getMessage());
                }
            }
            page = garbage.containersWithGarbage(now, Optional.of(page.getLast()), CONTAINER_PAGE_SIZE);
        }
        pinnedBytes = Map.copyOf(read);
        return removed;
    }

    /** Returns each container's garbage bytes that the last run kept for running reads. */
    public Map<ContainerRef, Long> pinnedBytes() {
        return pinnedBytes;
    }

    private int collect(ContainerRef container, Instant now, Map<ContainerRef, Long> read)
            throws ObjectStoreException {
        int removed = 0;
        List<GarbageNote> page = garbage.dueNotes(container, now, Optional.empty(), NOTE_PAGE_SIZE);
        while (!page.isEmpty()) {
            // List readers after the notes, so that no later reader can still find these files.
            Map<ChunkReplica, Long> files = pinnedFiles();
            List<GarbageNote.LocalChunks> free = new ArrayList<>();
            int freeFiles = 0;
            for (GarbageNote note : page) {
                if (note instanceof GarbageNote.LocalChunks chunks) {
                    long bytes = chunks.replicas().stream().mapToLong(file -> files.getOrDefault(file, 0L)).max()
                            .orElse(0);
                    if (bytes > 0) {
                        read.merge(container, bytes, Long::sum);
                    } else if (!shouldThrottle(chunks) || clock.instant().isBefore(now.plus(MAX_THROTTLED_RUN))) {
                        free.add(chunks);
                        freeFiles += chunks.replicas().size();
                    }
                } else if (note instanceof GarbageNote.ExpiredVersions) {
                    garbage.removeExpired(container, note.id());
                }
                if (freeFiles >= FILES_PER_COMMIT) {
                    removed += deleteAndSettle(container, free, now);
                    free.clear();
                    freeFiles = 0;
                }
            }
            removed += deleteAndSettle(container, free, now);
            page = garbage.dueNotes(container, now, Optional.of(page.getLast()), NOTE_PAGE_SIZE);
        }
        return removed;
    }

    private Map<ChunkReplica, Long> pinnedFiles() throws ObjectStoreException.Unavailable {
        try {
            return reads.pinnedFiles();
        } catch (IOException e) {
            throw new ObjectStoreException.Unavailable(String.valueOf(e.getMessage()), RETRY_DELAY, e);
        }
    }

    /** The release of a pack frees thousands of files at once, and clients' syncs would wait behind their removal. */
    private boolean shouldThrottle(GarbageNote.LocalChunks note) {
        return note.replicas().size() > ErasureCode.MAX_DATA + ErasureCode.MAX_PARITY
                && hasActiveClients.getAsBoolean();
    }

    /** Deletes the notes' files, and returns those that remain. */
    private Set<ChunkReplica> delete(List<GarbageNote.LocalChunks> notes) {
        Set<ChunkReplica> left = new HashSet<>();
        List<ChunkReplica> together = new ArrayList<>();
        for (GarbageNote.LocalChunks note : notes) {
            if (shouldThrottle(note)) {
                long begun = System.nanoTime();
                left.addAll(replicas.delete(note.replicas()));
                LockSupport.parkNanos(Math.min(PAUSE_FACTOR * (System.nanoTime() - begun), MAX_PAUSE.toNanos()));
            } else {
                together.addAll(note.replicas());
            }
        }
        left.addAll(replicas.delete(together));
        return left;
    }

    private int deleteAndSettle(ContainerRef container, List<GarbageNote.LocalChunks> notes, Instant now)
            throws ObjectStoreException {
        if (notes.isEmpty()) {
            return 0;
        }
        int removed = 0;
        Set<ChunkReplica> left = delete(notes);
        List<Long> done = new ArrayList<>();
        for (GarbageNote.LocalChunks note : notes) {
            if (Collections.disjoint(note.replicas(), left)) {
                done.add(note.id());
                removed += note.replicas().size();
            } else {
                garbage.defer(container, new GarbageNote.LocalChunks(note.id(), now.plus(RETRY_DELAY),
                        note.replicas()));
            }
        }
        garbage.removeNotes(container, done);
        return removed;
    }
}
