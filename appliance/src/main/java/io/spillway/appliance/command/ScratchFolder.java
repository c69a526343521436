package io.spillway.appliance.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.file.FileTrees;

/**
 * A private folder for one command, which holds metadata and keys. It is deleted when the command ends or is
 * interrupted. What a killed command has left is deleted by the next one.
 */
final class ScratchFolder implements AutoCloseable {
    private static final String PREFIX = "spillway-scratch-";
    private static final String LOCK = "lock";
    /** An interrupted command gets this long to stop its threads, which could otherwise create the folder again. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    /** Closing any channel of a file ends this process's lock on it, so its own folders must not be probed. */
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final FileChannel lock;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread onExit;

    private ScratchFolder(Path path) throws IOException {
        this.path = path;
        IN_USE.add(path);
        // The lock gets its name only once it is held.
        lock = FileChannel.open(path.resolve(LOCK + ".new"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        var _ = lock.lock();
        Files.move(path.resolve(LOCK + ".new"), path.resolve(LOCK));
        Thread command = Thread.currentThread();
        onExit = Thread.ofPlatform().name("scratch-cleanup").unstarted(() -> stopAndDelete(command));
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    static ScratchFolder createIn(Optional<Path> chosen) throws RefusedException {
        Path parent = chosen.orElseGet(() -> Path.of(Optional.ofNullable(System.getenv("TMPDIR"))
                .filter(name -> !name.isEmpty()).orElse(System.getProperty("java.io.tmpdir"))));
        try {
            var created = new ScratchFolder(Files.createTempDirectory(parent.toRealPath(), PREFIX));
            created.deleteAbandoned(parent.toRealPath());
            return created;
        } catch (IOException e) {
            throw new RefusedException("no scratch folder can be created in " + parent + " (" + FileErrors.reason(e)
                    + "); name a writable folder with --scratch");
        }
    }

    private void deleteAbandoned(Path parent) {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path other : others) {
                if (!IN_USE.contains(other) && isAbandoned(other)) {
                    FileTrees.delete(other);
                }
            }
        } catch (IOException | UncheckedIOException _) {
            // Another command is deleting the same folder.
        }
    }

    private boolean isAbandoned(Path other) throws IOException {
        if (!Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
                || !Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(path))) {
            return false;
        }
        try (FileChannel file = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
            return file.tryLock() != null;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    Path path() {
        return path;
    }

    private void stopAndDelete(Thread command) {
        command.interrupt();
        try {
            if (!closed.await(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                FileTrees.delete(path);
            }
        } catch (IOException | InterruptedException _) {
            // The next command deletes it.
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            FileTrees.delete(path);
        } finally {
            IN_USE.remove(path);
            closed.countDown();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException _) {
            // The process is exiting, and the hook has waited for this call.
        }
    }
}
