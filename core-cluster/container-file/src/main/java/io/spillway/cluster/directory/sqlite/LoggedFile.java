package io.spillway.cluster.directory.sqlite;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.spillway.cluster.api.schedule.Hardware;
import org.jspecify.annotations.Nullable;

/**
 * An open SQLite file whose durability comes from the Raft log. It has one writer connection and a few readers, and
 * tracks the log entries that its WAL has not yet synced. The Raft log retains those until {@link #flush} completes.
 */
public final class LoggedFile implements AutoCloseable {
    /** Each reader costs memory and three file descriptors, and is opened only when all others are busy. */
    private static final int MAX_READERS = Hardware.detect().poolSize(2, 16, 128);
    /** Once the WAL has this many pages, a flush also checkpoints it. */
    private static final long CHECKPOINT_PAGES = 1024;
    /** A file may keep 4 MiB of free pages for new rows. */
    private static final long KEPT_FREE_PAGES = 1024;
    /** Vacuuming this many 4 KiB pages blocks writers for about ten milliseconds. */
    private static final int VACUUM_PAGES_PER_STEP = 256;
    private static final int MAX_VACUUM_STEPS = 16;
    private static final long NO_ENTRY = Long.MAX_VALUE;

    private final Path path;
    private final FileFormat format;
    private final Database writer;
    private final WriterTuning tuning = new WriterTuning();
    private final Prefetcher prefetcher;
    private final ReentrantLock writeLock = new ReentrantLock();
    private final Deque<Database> idleReaders = new ArrayDeque<>();
    private final Semaphore readerPermits = new Semaphore(MAX_READERS);
    private final AtomicInteger referenceCount = new AtomicInteger();

    private final ReentrantLock positionLock = new ReentrantLock();
    /** The first entry committed since the last flush began, and the first of those that a running flush covers. */
    private long firstUnflushed = NO_ENTRY;
    private long flushing = NO_ENTRY;
    /** The first commit after opening creates the WAL, whose directory entry must be synced once. */
    private boolean folderSynced;
    private volatile boolean shrinking;

    /** Steps of different long reads must not overlap, or the WAL would never be without a reader. */
    private final ReentrantLock stepLock = new ReentrantLock(true);
    /** A sync that failed once is not tried again: a second one may succeed although pages are lost. */
    private @Nullable VolumeFailedException failure;

    private LoggedFile(Path path, FileFormat format, Database writer) {
        this.path = path;
        this.format = format;
        this.writer = writer;
        this.prefetcher = new Prefetcher(() -> Database.openToRead(path, format));
    }

    public static LoggedFile open(Path path, FileFormat format) {
        Database writer = Database.openMigrated(path, format);
        // Otherwise SQLite spills the undo journal of a large command to a temporary file.
        writer.execute("PRAGMA temp_store=MEMORY");
        return new LoggedFile(path, format, writer);
    }

    public Path path() {
        return path;
    }

    /** Runs statements on the one connection that writes. */
    public <T> T write(Function<Database, T> work) {
        writeLock.lock();
        try {
            return work.apply(writer);
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Writes like {@link #write(Function)}. In a large, busy file, other threads meanwhile prefetch the pages that the
     * work will need.
     */
    public <T> T write(Supplier<List<Consumer<Database>>> prefetch, Function<Database, T> work) {
        return write(database -> tuning.isBoosted()
                ? prefetcher.prefetchDuring(prefetch.get(), () -> work.apply(database))
                : work.apply(database));
    }

    /** Runs queries on one committed state. */
    public <T> T read(Function<Database, T> work) {
        readerPermits.acquireUninterruptibly();
        try {
            Database reader = idleReader();
            boolean reusable = false;
            try {
                reader.update("BEGIN");
                T result = work.apply(reader);
                reader.update("COMMIT");
                reusable = true;
                return result;
            } finally {
                returnReader(reader, reusable);
            }
        } finally {
            readerPermits.release();
        }
    }

    private Database idleReader() {
        synchronized (idleReaders) {
            Database idle = idleReaders.poll();
            if (idle != null) {
                return idle;
            }
        }
        return Database.openToRead(path, format);
    }

    private void returnReader(Database reader, boolean reusable) {
        if (reusable) {
            synchronized (idleReaders) {
                idleReaders.push(reader);
            }
        } else {
            reader.close();
        }
    }

    /** Records that the log entry at this index has been committed to the file. Call it inside {@link #write}. */
    public void markCommitted(long index) {
        positionLock.lock();
        try {
            firstUnflushed = Math.min(firstUnflushed, index);
        } finally {
            positionLock.unlock();
        }
    }

    /** Returns the first log entry that is not yet synced, or empty if all are. */
    public OptionalLong firstUnflushed() {
        positionLock.lock();
        try {
            long first = Math.min(firstUnflushed, flushing);
            return first == NO_ENTRY ? OptionalLong.empty() : OptionalLong.of(first);
        } finally {
            positionLock.unlock();
        }
    }

    /**
     * Brings what was committed before this call to the disk. Called by one thread at a time.
     *
     * @throws VolumeFailedException if a sync fails; it is not tried again
     */
    public void flush() {
        positionLock.lock();
        try {
            flushing = Math.min(flushing, firstUnflushed);
            firstUnflushed = NO_ENTRY;
        } finally {
            positionLock.unlock();
        }
        syncWal();
        positionLock.lock();
        try {
            flushing = NO_ENTRY;
        } finally {
            positionLock.unlock();
        }
        boolean due = write(database -> {
            database.closeBatchStatements();
            long pages = checkpoint(database, "NOOP");
            boolean busy = pages >= CHECKPOINT_PAGES;
            tuning.adjust(database, busy, pages);
            if (!tuning.isBoosted()) {
                prefetcher.close();
            }
            return busy && !stepLock.isLocked();
        });
        if (due) {
            checkpoint();
        }
    }

    /**
     * Vacuums a file with many free pages, in short steps between which writers continue. Later calls finish the work.
     * It does nothing if the disk is full.
     */
    public void shrink() {
        for (int step = 0; step < MAX_VACUUM_STEPS; step++) {
            boolean wasShrinking = shrinking;
            shrinking = write(database -> vacuumStep(database, wasShrinking));
            if (!shrinking) {
                if (wasShrinking) {
                    // Only a checkpoint shortens the file, and an idle file would wait long for one.
                    checkpoint();
                }
                return;
            }
        }
    }

    /**
     * Vacuums some free pages, and returns whether any were released. Once begun, it continues until none is left. It
     * needs auto_vacuum.
     */
    private static boolean vacuumStep(Database database, boolean begun) {
        long free = freePages(database);
        long all = database.queryFirst("PRAGMA page_count", row -> row.number(1)).orElse(0L);
        if (free <= (begun ? 0 : Math.max(KEPT_FREE_PAGES, all / 8))) {
            return false;
        }
        try {
            database.execute("PRAGMA incremental_vacuum(" + VACUUM_PAGES_PER_STEP + ")");
            return freePages(database) < free;
        } catch (VolumeExhaustedException _) {
            return false;
        }
    }

    private static long freePages(Database database) {
        return database.queryFirst("PRAGMA freelist_count", row -> row.number(1)).orElse(0L);
    }

    /** Returns whether the file has unsynced entries, pages to vacuum, or an enlarged cache to release. */
    public boolean needsFlush() {
        return shrinking || tuning.isBoosted() || firstUnflushed().isPresent();
    }

    private void syncWal() {
        if (failure != null) {
            throw failure;
        }
        Path wal = Database.walOf(path);
        if (!Files.exists(wal)) {
            return;
        }
        try {
            // The kernel syncs the file, whichever descriptor wrote it; SQLite keeps no locks on this one.
            Database.sync(wal);
            if (!folderSynced) {
                Database.syncFolderOf(path);
                folderSynced = true;
            }
        } catch (VolumeFailedException e) {
            failure = e;
            throw e;
        }
    }

    /**
     * Checkpoints most of the WAL concurrently and the rest under the write lock, so that the next commit restarts the
     * WAL.
     */
    private void checkpoint() {
        try (Database beside = Database.open(path, format)) {
            long left = checkpoint(beside, "PASSIVE");
            if (left < Database.AUTOCHECKPOINT_PAGES) {
                long _ = write(database -> checkpoint(database, "PASSIVE"));
            }
        } catch (VolumeExhaustedException _) {
            // The data is safe in the WAL, which is checkpointed once there is free space.
        }
    }

    /** Returns the pages that are still only in the WAL. PASSIVE waits for nobody, and NOOP only counts. */
    private static long checkpoint(Database database, String mode) {
        return database.queryFirst("PRAGMA main.wal_checkpoint(" + mode + ")", row -> row.number(2) - row.number(3))
                .orElse(0L);
    }

    /** A further connection, for {@link #runReadStep}. The caller closes it. */
    public Database connect() {
        return Database.open(path, format);
    }

    /**
     * Runs one short transaction of a long read. No checkpoint passes an open reader, so the WAL is checkpointed
     * between the steps.
     *
     * @param atStart runs on the writer, in exactly the state that {@code work} then reads
     */
    public <S, T> T runReadStep(Database reader, Function<Database, S> atStart, Function<S, T> work) {
        stepLock.lock();
        try {
            boolean due = write(database -> checkpoint(database, "NOOP")) >= CHECKPOINT_PAGES;
            if (due) {
                long _ = checkpoint(reader, "PASSIVE");
            }
            T result = work.apply(write(database -> {
                if (due) {
                    // A reader that begins on a fully checkpointed WAL lets the next commit start at its front.
                    long _ = checkpoint(database, "PASSIVE");
                }
                reader.update("BEGIN");
                // The first read fixes the snapshot.
                reader.execute("SELECT 1 FROM main.sqlite_schema LIMIT 1");
                return atStart.apply(database);
            }));
            reader.update("COMMIT");
            return result;
        } finally {
            stepLock.unlock();
        }
    }

    /** Drops a temporary table of the writer, and the triggers whose names begin with its name and an underscore. */
    public void dropTemporary(String table) {
        boolean _ = write(database -> {
            database.queryAll("SELECT name FROM temp.sqlite_schema WHERE type='trigger' AND name GLOB ?",
                    row -> row.text(1),
                    table + "_*").forEach(trigger -> database.execute("DROP TRIGGER temp." + trigger));
            database.execute("DROP TABLE IF EXISTS temp." + table);
            return true;
        });
    }

    /** Writes a consistent copy, not synced. See {@link OnlineCopy#write}. */
    public void copyTo(Path copy, BooleanSupplier proceed) {
        OnlineCopy.write(this, copy, OnlineCopy.Content.ALL, Long.MAX_VALUE, proceed);
    }

    /** Pins the file, so that it is not closed while in use. */
    public void retain() {
        referenceCount.incrementAndGet();
    }

    public void release() {
        referenceCount.decrementAndGet();
    }

    public boolean isUsed() {
        return referenceCount.get() > 0;
    }

    /** Closes the connections; the last one moves the write-ahead log into the file and syncs it. */
    @Override
    public void close() {
        synchronized (idleReaders) {
            idleReaders.forEach(Database::close);
            idleReaders.clear();
        }
        prefetcher.close();
        tuning.close();
        writer.close();
    }
}
