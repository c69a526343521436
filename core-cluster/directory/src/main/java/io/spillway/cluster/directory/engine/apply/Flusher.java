package io.spillway.cluster.directory.engine.apply;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.storage.DirectoryDiskSpace;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import io.spillway.cluster.directory.sqlite.VolumeExhaustedException;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs the files to disk, oldest entries first, and reports their durable position so that the log can be purged. Also
 * closes cold files and deletes those of dropped containers.
 */
public final class Flusher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Flusher.class);
    /** Remaining files of dropped containers are deleted in the next round, or at once if space is low. */
    private static final int REMOVAL_BATCH_SIZE = 64;

    private final GroupFiles files;
    private final DirectoryDiskSpace diskSpace;
    private final GroupApplier applier;
    private final ReplicatedLog log;
    private final GroupTime time;
    private final Duration interval;
    private final FileWorkers workers;
    private final ReentrantLock flushLock = new ReentrantLock();
    private final Semaphore wakeUp = new Semaphore(0);
    /** When each lease on the log expires, by holder: one for each copy in progress. */
    private final Map<String, Long> logLeaseExpiries = new ConcurrentHashMap<>();
    private final Thread thread;
    private volatile boolean stopped;

    public Flusher(GroupFiles files, DirectoryDiskSpace diskSpace, GroupApplier applier, ReplicatedLog log,
            GroupTime time,
            DirectorySettings settings) {
        this.files = files;
        this.diskSpace = diskSpace;
        this.applier = applier;
        this.log = log;
        this.time = time;
        this.interval = settings.flushEvery();
        this.workers = FileWorkers.of(settings);
        this.thread = Thread.ofPlatform().name("directory-flusher").daemon(true).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        boolean behind = false;
        try {
            while (true) {
                boolean _ = wakeUp.tryAcquire(interval.toMillis(), TimeUnit.MILLISECONDS);
                if (stopped) {
                    return;
                }
                wakeUp.drainPermits();
                try {
                    flush();
                    behind = false;
                } catch (IOException | VolumeExhaustedException e) {
                    // No data is lost; the log only grows. Warn once rather than every round.
                    if (!behind) {
                        LOG.warn("the Raft log could not be purged; retrying: {}",
                                e.getMessage());
                    }
                    behind = true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            applier.stopWrites(e);
        }
    }

    /**
     * Leases the log from its current durable position, and retains the files of containers dropped from now on.
     *
     * @return a position that all files have reached
     */
    public LogPosition leaseLog(String holder, Duration lease) {
        // Before the lock: a caller that times out during a long flush may release the lease meanwhile.
        logLeaseExpiries.put(holder, System.nanoTime() + lease.toNanos());
        flushLock.lock();
        try {
            LogPosition applied = applier.applied();
            return applied.compareTo(log.durable()) > 0 ? applied : log.durable();
        } finally {
            flushLock.unlock();
        }
    }

    public void releaseLease(String holder) {
        logLeaseExpiries.remove(holder);
    }

    /** Leases are ignored if the log would fill the disk or heap, so a copy starts over but no write fails. */
    private boolean isLogLeased() throws IOException {
        logLeaseExpiries.values().removeIf(until -> until - System.nanoTime() < 0);
        return !logLeaseExpiries.isEmpty() && log.mayGrow();
    }

    /** Starts the next round now, because a caller waits for the space that it frees. */
    public void requestFlush() {
        wakeUp.release();
    }

    /**
     * Makes everything applied before this call durable in the files, and lets the log be purged up to there.
     *
     * @throws VolumeFailedException if a sync fails
     */
    public LogPosition flush() throws IOException {
        flushLock.lock();
        try {
            LogPosition applied = applier.applied();
            boolean held = isLogLeased();
            // These two steps come first, because they free space that the flush may need.
            if (!held) {
                removeDropped(log.durable().index());
            }
            files.containers().evictColdFiles(diskSpace.hasSpaceForInline());
            workers.forEach(files.containers().unflushed(), file -> {
                try {
                    files.containers().flush(file);
                } catch (DamagedFileException e) {
                    // Only this container is unusable. The log retains its unflushed entries.
                    LOG.error("a bucket's file cannot be flushed: {}", e.getMessage());
                }
            });
            files.index().saveTime(applier.time(), time.passed(), applied.index());
            ownFiles().filter(LoggedFile::needsFlush).forEach(file -> {
                file.flush();
                file.shrink();
            });
            if (held) {
                return log.durable();
            }
            LogPosition durable = durablePosition(applied);
            if (durable.index() > log.durable().index()) {
                log.markDurable(durable);
            }
            removeDropped(log.durable().index());
            return log.durable();
        } finally {
            flushLock.unlock();
        }
    }

    private Stream<LoggedFile> ownFiles() {
        return Stream.of(files.index().logged(), files.namespace().logged());
    }

    /** The smallest unflushed index less one; all that was applied, if nothing is unflushed. */
    private LogPosition durablePosition(LogPosition applied) {
        OptionalLong oldest = Stream
                .concat(files.containers().unflushed().stream().map(ContainerFile::logged), ownFiles())
                .map(LoggedFile::firstUnflushed).flatMapToLong(OptionalLong::stream).min();
        long index = Math.min(Math.min(applied.index(), applier.firstSkippedIndex() - 1),
                oldest.isPresent() ? oldest.getAsLong() - 1 : Long.MAX_VALUE);
        return applier.positionOf(index);
    }

    /** A drop that is durable is not replayed, so nothing will look for the file again. */
    private void removeDropped(long durable) throws IOException {
        boolean progressed;
        do {
            progressed = false;
            for (ContainerRef ref : files.index().droppedUpTo(durable, REMOVAL_BATCH_SIZE)) {
                progressed |= applier.removeDropped(ref, durable);
            }
        } while (progressed && !diskSpace.hasSpaceForInline());
    }

    @Override
    public void close() {
        stopped = true;
        wakeUp.release();
        Waits.join(thread, Duration.ofSeconds(30));
    }
}
