package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import io.spillway.cluster.api.file.FileErrors;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces syncs of one folder. Callers that arrive during a sync share the next one, because the running sync may
 * miss their entry. Different folders sync concurrently, and can share a journal commit.
 *
 * <p>A failed sync is never retried: every later caller gets its error.
 */
final class FolderSync {
    private final Disk disk;
    private final Path folder;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    /** The error recorded if a sync throws an unchecked exception. It is preallocated because every sync needs it. */
    private final IOException abortedError = new IOException("the sync did not end");
    private long syncsStarted;
    private boolean running;
    private @Nullable IOException failure;

    FolderSync(Disk disk, Path folder) {
        this.disk = disk;
        this.folder = folder;
    }

    /**
     * Returns when every name that was in the folder at the call is durable. Not for a thread that may be interrupted,
     * because Java closes the channel of an interrupted thread and everyone's sync would fail by it.
     */
    void await() throws IOException {
        lock.lock();
        try {
            long mine = syncsStarted + 1;
            while (running && syncsStarted <= mine) {
                ended.awaitUninterruptibly();
            }
            if (syncsStarted < mine && failure == null) {
                run();
            }
            if (failure != null) {
                throw new IOException("sync of folder " + folder + " failed: " + FileErrors.reason(failure), failure);
            }
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        syncsStarted++;
        running = true;
        lock.unlock();
        IOException error = abortedError;
        try {
            disk.syncFolder(folder);
            error = null;
        } catch (IOException e) {
            error = e;
        } finally {
            lock.lock();
            running = false;
            failure = error;
            ended.signalAll();
        }
    }
}
