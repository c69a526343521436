package io.spillway.line;

/**
 * How far downloads run ahead of one reader. It grows only while the reader has to wait, as the prefetcher of
 * mountpoint-s3 does, so a slow reader holds little memory and one that stops early wastes little. Thread-safe.
 */
public final class ReadAheadWindow {
    /** Larger ranges need more memory for the same rate, and smaller ones more requests. */
    public static final int MAX_RANGE = 4 << 20;

    private static final int MIN_RANGE = 1 << 20;
    /** Ranges grow once the window holds this many of them. */
    private static final int RANGES_PER_WINDOW = 12;

    private long bytes = MAX_RANGE;
    private long requestedSinceResize;

    public synchronized long bytes() {
        return bytes;
    }

    /** The size of each request that fills a window of this size. */
    public static int range(long window) {
        return Integer.highestOneBit(Math.clamp(window / RANGES_PER_WINDOW, MIN_RANGE, MAX_RANGE));
    }

    /**
     * Counts a request and returns its size. A reader that has long not waited needs no more streams, so it gets large
     * ranges.
     */
    public synchronized int nextRange() {
        int range = range(Math.max(bytes, requestedSinceResize));
        requestedSinceResize += range;
        // One range is on its way while another is read.
        bytes = Math.max(bytes, 2L * range);
        return range;
    }

    /** The largest useful window. One reader leaves a third of the memory to others. */
    public static long max(Lane lane, TransferMemory memory) {
        return Math.min(memory.capacity() * 2 / 3, 2L * lane.limit() * MAX_RANGE);
    }

    /** Grows the window after the reader had to wait for a range of this size. */
    public synchronized void grow(int range, long max) {
        bytes = Math.max(MAX_RANGE, Math.min(max, bytes + 2L * range));
        requestedSinceResize = 0;
    }

    /** Memory is short. Large windows give up the most, so readers converge on equal shares. */
    public synchronized void shrink() {
        bytes = Math.max(MAX_RANGE, bytes - bytes / 8);
        requestedSinceResize = 0;
    }
}
