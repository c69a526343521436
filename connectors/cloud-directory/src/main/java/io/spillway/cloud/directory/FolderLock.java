package io.spillway.cloud.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/** Serialises renames, links and deletes in a target folder, across threads and processes. */
@FunctionalInterface
interface FolderLock {
    /** Waits until nobody else holds the lock of this file, which is made if it is not there. */
    Held acquire(Path file) throws IOException;

    /** The lock, until it is closed. */
    interface Held extends AutoCloseable {
        @Override
        void close() throws IOException;
    }

    /** Takes an in-process lock and then a file lock, because file locks do not exclude threads of one process. */
    final class OfFiles implements FolderLock {
        /** One lock per target ID opened since startup. Targets that shared a lock would hang together. */
        private static final Map<String, ReentrantLock> THREAD_LOCKS = new ConcurrentHashMap<>();

        private final ReentrantLock threadLock;

        /** Locks by target ID, because one folder may have several paths. */
        OfFiles(String id) {
            this.threadLock = THREAD_LOCKS.computeIfAbsent(id, _ -> new ReentrantLock());
        }

        @Override
        public Held acquire(Path file) throws IOException {
            threadLock.lock();
            try {
                FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                return held(channel, lock(channel));
            } catch (IOException | RuntimeException e) {
                threadLock.unlock();
                throw e;
            }
        }

        private static FileLock lock(FileChannel channel) throws IOException {
            try {
                return channel.lock();
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        }

        private Held held(FileChannel channel, FileLock lock) {
            return () -> {
                try (channel; lock) {
                    // Both are only to be closed, the lock first.
                } finally {
                    threadLock.unlock();
                }
            };
        }
    }
}
