package io.spillway.cluster.tiered;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.tiered.CacheIndex.Extent;
import io.spillway.cluster.tiered.CacheIndex.Segment;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what clients have read from far targets on this node's disk, in the form that chunks have. Its index and
 * checksums are in memory only, so it is empty after a restart, and cannot miss a delete or a shred while the node is
 * down. No failure of the cache fails a read.
 */
public final class ReadCache implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReadCache.class);
    /** The cache takes a tenth of the free space above this, so it is gone before a write lacks space. */
    private static final long RESERVE_BYTES = 1L << 30;
    private static final int SHARE_OF_FREE_SPACE = 10;
    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);

    private final Path folder;
    private final long size;
    private final LongSupplier freeSpace;
    private final CacheSweep sweep;
    private final CacheIndex index = new CacheIndex();
    private final Map<String, HitStatistics> statistics = new ConcurrentHashMap<>();
    private long capacity;
    /** Grows when the cache is cleared, which shuts out the reads that were running. */
    private long generation;
    private volatile Runnable clearListener = () -> {};
    private boolean warned;
    private boolean closed;
    private @Nullable PeriodicTask upkeep;

    /**
     * Client reads from one target since the start.
     *
     * @param hits reads that got bytes from the cache
     * @param misses reads that got bytes from the target; one read can be both
     * @param savedBytes of egress: the hits as the target stores them
     */
    public record HitStatistics(long hits, long hitBytes, long misses, long missBytes, long savedBytes) {
        public HitStatistics plus(HitStatistics other) {
            return new HitStatistics(hits + other.hits, hitBytes + other.hitBytes, misses + other.misses,
                    missBytes + other.missBytes, savedBytes + other.savedBytes);
        }
    }

    /**
     * Removes what an earlier process has left in the folder.
     *
     * @param size in bytes at most
     * @param freeSpace of the folder's disk
     */
    public ReadCache(Path folder, long size, LongSupplier freeSpace, ContainerRows directory, ChangeLog changes) {
        this.folder = folder;
        this.size = size;
        this.freeSpace = freeSpace;
        sweep = new CacheSweep(directory, changes);
        if (Files.isDirectory(folder)) {
            try (Stream<Path> left = Files.list(folder)) {
                left.filter(file -> file.getFileName().toString().matches("\\d+")).forEach(this::delete);
            } catch (IOException | UncheckedIOException e) {
                warn(e);
            }
        }
    }

    public synchronized long bytes() {
        return index.bytes();
    }

    /** The configured size, or less while the disk is short of space. */
    public long capacity() {
        return Math.clamp((freeSpace.getAsLong() + bytes() - RESERVE_BYTES) / SHARE_OF_FREE_SPACE, 0, size);
    }

    /** Returns the hit and miss statistics by target. */
    public Map<String, HitStatistics> statistics() {
        return Map.copyOf(statistics);
    }

    public void clear() {
        List<Segment> all;
        synchronized (this) {
            generation++;
            all = index.evict(0);
        }
        remove(all);
        clearListener.run();
    }

    void onClear(Runnable listener) {
        clearListener = listener;
    }

    /** Yields space, and removes the data of deleted objects. Runs every second once the cache is in use. */
    public void maintain() {
        long fits = capacity();
        List<Segment> evicted;
        synchronized (this) {
            capacity = fits;
            evicted = index.evict(fits);
        }
        remove(evicted);
        sweep.step(this::objects, gone -> remove(segments(gone)));
    }

    private synchronized List<Segment> evictAll() {
        return index.evict(0);
    }

    private synchronized List<TieredObject> objects() {
        return List.copyOf(index.objects());
    }

    private synchronized List<Segment> segments(TieredObject object) {
        return index.segments(object);
    }

    synchronized boolean contains(TieredObject object, long start, int length) {
        Segment segment = index.find(object, start);
        return segment != null && segment.checksum(new Extent(start, length)) != null;
    }

    synchronized boolean containsAll(TieredObject object) {
        return index.bytes(object) >= object.size();
    }

    synchronized Access access(TieredObject object, String target) {
        if (upkeep == null && size > 0 && !closed) {
            capacity = capacity();
            upkeep = PeriodicTask.diskBound("maintain the read cache", MAINTENANCE_INTERVAL, this::maintain).start();
        }
        return new Access(object, target, generation);
    }

    /** The cache as one read uses it. A buffer holds an extent from 0 to its limit, and keeps its position. */
    final class Access {
        private final TieredObject object;
        private final String target;
        private final long startGeneration;
        private boolean hasHit;
        private boolean hasMissed;

        private Access(TieredObject object, String target, long startGeneration) {
            this.object = object;
            this.target = target;
            this.startGeneration = startGeneration;
        }

        /** Reads an extent. Returns false unless exactly this extent is cached and intact. */
        boolean read(long start, ByteBuffer buffer) {
            Segment segment;
            Integer checksum;
            synchronized (ReadCache.this) {
                segment = index.find(object, start);
                checksum = segment == null ? null : segment.checksum(new Extent(start, buffer.limit()));
            }
            if (segment == null || checksum == null) {
                return false;
            }
            ByteBuffer rest = buffer.duplicate();
            try (FileChannel file = FileChannel.open(folder.resolve(segment.file()))) {
                while (rest.hasRemaining() && file.read(rest, start % CacheIndex.SEGMENT_BYTES + rest.position()) > 0) {
                    // Keep reading until the extent is complete.
                }
                if (!rest.hasRemaining() && Digests.crc32c(buffer.duplicate()) == checksum) {
                    return true;
                }
            } catch (IOException _) {
                // The file was evicted or lost, and the target has the data.
            }
            remove(Files.isDirectory(folder) ? List.of(segment) : evictAll());
            return false;
        }

        /** Stores verified bytes. */
        void write(long start, ByteBuffer buffer) {
            Segment segment;
            synchronized (ReadCache.this) {
                if (closed || startGeneration != generation || capacity < buffer.limit()
                        || contains(object, start, buffer.limit())) {
                    return;
                }
                segment = index.create(object, start);
            }
            List<Segment> unwanted = List.of(segment);
            try (FileChannel file = create(folder.resolve(segment.file()))) {
                for (ByteBuffer rest = buffer.duplicate(); rest.hasRemaining();) {
                    file.write(rest, start % CacheIndex.SEGMENT_BYTES + rest.position());
                }
                int checksum = Digests.crc32c(buffer.duplicate());
                synchronized (ReadCache.this) {
                    if (index.add(segment, new Extent(start, buffer.limit()), checksum)) {
                        unwanted = index.evict(capacity);
                    }
                }
                sweep.recordAdded(object);
            } catch (IOException e) {
                warn(e);
            }
            remove(unwanted);
        }

        /**
        * Counts the bytes that the client gets of the extent at {@code start}.
        *
        * @param cached whether this read has not fetched them
        */
        void recordDelivery(RemoteCopy copy, long start, long from, long to, boolean cached) {
            boolean hit;
            synchronized (ReadCache.this) {
                Segment segment = index.find(object, start);
                hit = segment != null && index.recordRead(segment, from, to, cached);
            }
            statistics.merge(target,
                    hit
                            ? new HitStatistics(hasHit ? 0 : 1, to - from, 0, 0,
                                    (to - from) * copy.stored() / copy.length())
                            : new HitStatistics(0, 0, hasMissed ? 0 : 1, to - from, 0),
                    HitStatistics::plus);
            hasHit |= hit;
            hasMissed |= !hit;
        }
    }

    private FileChannel create(Path file) throws IOException {
        try {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (NoSuchFileException _) {
            Files.createDirectories(folder,
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        }
    }

    private void remove(List<Segment> segments) {
        synchronized (this) {
            segments.forEach(index::remove);
        }
        segments.forEach(segment -> delete(folder.resolve(segment.file())));
    }

    private void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            warn(e);
        }
    }

    private synchronized void warn(Exception e) {
        if (!warned) {
            warned = true;
            LOG.warn(
                    "The read cache cannot write to {}, so reads go to their targets; check the folder and"
                            + " its disk: {}",
                    folder,
                    e.toString());
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (upkeep != null) {
                upkeep.close();
            }
        }
        clear();
    }
}
