package io.spillway.cluster.datadirectory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;

/** Keeps a second process out of a data directory; the system drops it when this process ends, however it ends. */
final class DirectoryLock implements AutoCloseable {
    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    static DirectoryLock acquire(Path file) throws DataDirectoryException, IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean taken = false;
        try {
            taken = lock(channel);
            if (!taken) {
                throw new DataDirectoryException("the data directory " + file.getParent() + " is in use by process "
                        + Files.readString(file).strip() + "; stop that one first, or name another with --data");
            }
            channel.truncate(0);
            channel.write(ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.UTF_8)));
            return new DirectoryLock(channel);
        } finally {
            if (!taken) {
                channel.close();
            }
        }
    }

    /**
     * Returns the live process named in the lock file, without trying the lock, which could make a startup fail. A
     * process younger than the file has merely reused the ID.
     */
    static Optional<Long> lastHolder(Path file) {
        try {
            Instant written = Files.getLastModifiedTime(file).toInstant();
            return ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
                    .filter(process -> !process.equals(ProcessHandle.current()))
                    .filter(process -> process.info().startInstant().filter(written::isAfter).isPresent())
                    .map(ProcessHandle::pid);
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    private static boolean lock(FileChannel channel) throws IOException {
        try {
            FileLock lock = channel.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException _) {
            // Another appliance in this very process.
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
