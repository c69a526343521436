package io.spillway.cluster.tiered;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * What the cache holds, as a segmented LRU list. A segment is on probation until the same bytes are read again, and
 * those on probation are evicted first, so a scan displaces only other scans. Not thread-safe.
 */
final class CacheIndex {
    /** The unit of eviction: the extents of an object that begin within so many bytes share a file. */
    static final int SEGMENT_BYTES = 4 << 20;

    private static final int DISK_PAGE = 4096;
    /** Estimates of the heap that the index takes. */
    private static final int HEAP_OF_SEGMENT = 600;
    private static final int HEAP_OF_EXTENT = 80;
    private static final long MAX_HEAP = Math.min(Runtime.getRuntime().maxMemory() / 24, 32 << 20);

    private final Map<TieredObject, Map<Long, Segment>> objects = new HashMap<>();
    private final Lru probation = new Lru();
    private final Lru reread = new Lru();
    private long nextFileNumber;

    record Extent(long start, int length) {}

    static final class Segment {
        private final TieredObject object;
        private final long number;
        private final String file;
        private final Map<Extent, Integer> checksums = new HashMap<>(2);
        private long bytes;
        /** The bytes that clients have read lie within this range. */
        private long readFrom = Long.MAX_VALUE;
        private long readTo;

        private Segment(TieredObject object, long number, String file) {
            this.object = object;
            this.number = number;
            this.file = file;
        }

        /** Returns the segment's file name, which is never reused. */
        String file() {
            return file;
        }

        @Nullable
        Integer checksum(Extent extent) {
            return checksums.get(extent);
        }

        private long heapBytes() {
            return HEAP_OF_SEGMENT + object.key().value().length() + (long) HEAP_OF_EXTENT * checksums.size();
        }
    }

    private static final class Lru {
        private final LinkedHashSet<Segment> segments = new LinkedHashSet<>();
        private long bytes;
        private long heap;

        void add(Segment segment) {
            segments.add(segment);
            bytes += segment.bytes;
            heap += segment.heapBytes();
        }

        boolean remove(Segment segment) {
            boolean removed = segments.remove(segment);
            if (removed) {
                bytes -= segment.bytes;
                heap -= segment.heapBytes();
            }
            return removed;
        }
    }

    /** Returns the disk space in use. */
    long bytes() {
        return probation.bytes + reread.bytes;
    }

    Set<TieredObject> objects() {
        return Collections.unmodifiableSet(objects.keySet());
    }

    List<Segment> segments(TieredObject object) {
        return List.copyOf(objects.getOrDefault(object, Map.of()).values());
    }

    long bytes(TieredObject object) {
        return segments(object).stream().mapToLong(segment -> segment.bytes).sum();
    }

    @Nullable
    Segment find(TieredObject object, long start) {
        return objects.getOrDefault(object, Map.of()).get(start / SEGMENT_BYTES);
    }

    Segment create(TieredObject object, long start) {
        return objects.computeIfAbsent(object, _ -> new HashMap<>(2)).computeIfAbsent(start / SEGMENT_BYTES, number -> {
            Segment segment = new Segment(object, number, Long.toString(nextFileNumber++));
            probation.add(segment);
            return segment;
        });
    }

    /** Adds an extent, and returns false if its segment has been removed. */
    boolean add(Segment segment, Extent extent, int checksum) {
        Lru list = unlink(segment);
        if (list == null) {
            return false;
        }
        if (segment.checksums.put(extent, checksum) == null) {
            segment.bytes += (Math.ceilDiv(extent.start + extent.length, DISK_PAGE) - extent.start / DISK_PAGE)
                    * DISK_PAGE;
        }
        list.add(segment);
        return true;
    }

    /**
     * Records a read, and returns whether it repeats an earlier one. Sequential small reads within one block are not
     * repeats.
     */
    boolean recordRead(Segment segment, long from, long to, boolean cached) {
        boolean repeated = cached && from < segment.readTo && to > segment.readFrom;
        Lru list = unlink(segment);
        if (list != null) {
            (repeated ? reread : list).add(segment);
            segment.readFrom = Math.min(segment.readFrom, from);
            segment.readTo = Math.max(segment.readTo, to);
        }
        return repeated;
    }

    private @Nullable Lru unlink(Segment segment) {
        return probation.remove(segment) ? probation : reread.remove(segment) ? reread : null;
    }

    void remove(Segment segment) {
        if (unlink(segment) != null) {
            objects.computeIfPresent(segment.object, (_, segments) -> {
                segments.remove(segment.number);
                return segments.isEmpty() ? null : segments;
            });
        }
    }

    /** Removes and returns what exceeds the capacity. A quarter of it always stays open to new data. */
    List<Segment> evict(long capacity) {
        List<Segment> evicted = new ArrayList<>();
        while (!objects.isEmpty() && (capacity == 0 || bytes() > capacity || probation.heap + reread.heap > MAX_HEAP)) {
            boolean crowded = reread.bytes > capacity / 4 * 3 || reread.heap > MAX_HEAP / 4 * 3;
            evicted.add((crowded || probation.segments.isEmpty() ? reread : probation).segments.getFirst());
            remove(evicted.getLast());
        }
        return evicted;
    }
}
