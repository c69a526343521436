package io.spillway.tier.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

import io.spillway.cloud.api.CloudSource;

/**
 * Orders the backups to one target. Backups of one file run one after the other, since each prunes and continues the
 * last. Each has its own scratch file, so backups of different files wait for each other only to save disk space.
 */
final class BackupLocks {
    private final Path directory;
    private final String prefix;
    private final ReentrantLock largeBackupLock = new ReentrantLock(true);
    /** The folders whose backups are under way; one for each thread at most. */
    private final Set<String> lockedFolders = new HashSet<>();
    /** The scratch files in use; one for each busy folder at most. */
    private final Set<Path> scratchFilesInUse = new HashSet<>();
    private long filesCreated;

    BackupLocks(Path directory, String target) {
        this.directory = directory;
        this.prefix = "backup-" + target;
    }

    /** Waits until no other backup writes to this folder of the target. */
    synchronized FolderLock acquire(String folder) throws InterruptedIOException {
        await(() -> lockedFolders.add(folder));
        return new FolderLock(folder);
    }

    /** Waits for the other large backups first. The folder stays free meanwhile, for the bucket's protection rounds. */
    FolderLock acquireForLargeBackup(String folder) throws InterruptedIOException {
        largeBackupLock.lock();
        try {
            return acquire(folder);
        } catch (InterruptedIOException e) {
            largeBackupLock.unlock();
            throw e;
        }
    }

    private synchronized void await(BooleanSupplier condition) throws InterruptedIOException {
        try {
            while (!condition.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the backup was stopped");
        }
    }

    private synchronized Path reserveFile() throws IOException {
        Files.createDirectories(directory);
        if (filesCreated == 0) {
            // A crash may have left files behind, and earlier releases gave theirs no number.
            try (var leftovers = Files.newDirectoryStream(directory, prefix + "{@*,.sqlite}")) {
                for (Path leftover : leftovers) {
                    Files.deleteIfExists(leftover);
                }
            }
        }
        Path file = directory.resolve(prefix + "@" + ++filesCreated + ".sqlite");
        scratchFilesInUse.add(file);
        return file;
    }

    /** A lock on one backup folder, held by one thread. */
    final class FolderLock implements AutoCloseable {
        private final String folder;
        private Optional<Path> file = Optional.empty();

        private FolderLock(String folder) {
            this.folder = folder;
        }

        /** Returns the path of a new scratch file, and deletes this lock's previous one. */
        Path newScratchFile() throws IOException {
            deleteFile();
            file = Optional.of(reserveFile());
            return file.orElseThrow();
        }

        /** Returns what was written to {@link #newScratchFile}. */
        CloudSource scratchSource() throws IOException {
            return FileSource.of(file.orElseThrow());
        }

        /** Waits until the backups that use scratch space now have freed it. Returns false if there are none. */
        boolean awaitScratchSpace() throws IOException {
            deleteFile();
            synchronized (BackupLocks.this) {
                Set<Path> others = Set.copyOf(scratchFilesInUse);
                await(() -> Collections.disjoint(scratchFilesInUse, others));
                return !others.isEmpty();
            }
        }

        private void deleteFile() throws IOException {
            try {
                if (file.isPresent()) {
                    Files.deleteIfExists(file.get());
                }
            } finally {
                synchronized (BackupLocks.this) {
                    file.ifPresent(scratchFilesInUse::remove);
                    BackupLocks.this.notifyAll();
                }
            }
        }

        @Override
        public void close() throws IOException {
            try {
                deleteFile();
            } finally {
                synchronized (BackupLocks.this) {
                    lockedFolders.remove(folder);
                    BackupLocks.this.notifyAll();
                }
                if (largeBackupLock.isHeldByCurrentThread()) {
                    largeBackupLock.unlock();
                }
            }
        }
    }
}
