package io.spillway.cluster.directory.sqlite;

import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.schedule.Hardware;

/**
 * Gives the writers of a few large, busy files a page cache for their B-trees' interior pages. They also get a longer
 * WAL, so that the flusher checkpoints beside them before SQLite does so within a commit.
 */
final class WriterTuning {
    /** A file counts as large from 256 MiB. */
    private static final long LARGE_PAGES = 65_536;
    private static final int CACHE_KIB = 16 << 10;
    /** 128 MiB: what random writes produce between two flushes. */
    private static final int WAL_PAGES = 32_768;
    /** Limits the number of tuned files, which bounds the process's memory. */
    private static final Semaphore TUNED_FILE_PERMITS = new Semaphore(Hardware.detect().poolSize(4, 32, 256));
    /** An idle file keeps its slot for this many flushes. */
    private static final int IDLE_FLUSHES_UNTIL_RELEASE = 15;

    private volatile int flushesLeft;

    boolean isBoosted() {
        return flushesLeft > 0;
    }

    /**
     * Called at each flush.
     *
     * @param pages written since the last checkpoint. The WAL keeps room for twice as many, so a burst does not leave
     *     it long.
     */
    synchronized void adjust(Database writer, boolean busy, long pages) {
        int kept = Math.clamp(2 * pages * 4096, Database.WAL_SIZE_LIMIT_BYTES, WAL_PAGES * 4096);
        int left = flushesLeft;
        if (left > 0) {
            flushesLeft = busy ? IDLE_FLUSHES_UNTIL_RELEASE : left - 1;
            if (!isBoosted()) {
                TUNED_FILE_PERMITS.release();
                applyPragmas(writer, Database.CACHE_KIB, Database.AUTOCHECKPOINT_PAGES, Database.WAL_SIZE_LIMIT_BYTES);
                writer.truncateWal();
            } else if (busy) {
                applyPragmas(writer, CACHE_KIB, WAL_PAGES, kept);
            }
        } else if (busy && writer.queryFirst("PRAGMA page_count", row -> row.number(1)).orElse(0L) >= LARGE_PAGES
                && TUNED_FILE_PERMITS.tryAcquire()) {
            flushesLeft = IDLE_FLUSHES_UNTIL_RELEASE;
            applyPragmas(writer, CACHE_KIB, WAL_PAGES, kept);
        }
    }

    private static void applyPragmas(Database writer, int cacheKib, int walPages, int walKeptBytes) {
        writer.execute("PRAGMA main.cache_size=-" + cacheKib);
        writer.execute("PRAGMA wal_autocheckpoint=" + walPages);
        writer.execute("PRAGMA main.journal_size_limit=" + walKeptBytes);
    }

    synchronized void close() {
        if (isBoosted()) {
            flushesLeft = 0;
            TUNED_FILE_PERMITS.release();
        }
    }
}
