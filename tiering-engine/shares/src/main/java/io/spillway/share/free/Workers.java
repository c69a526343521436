package io.spillway.share.free;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.spillway.line.Parallel;
import io.spillway.share.server.Share;

/**
 * Works on the files of a window concurrently, because most steps wait for a server or a disk. Each method returns or
 * throws only after all its threads have stopped, so no file changes behind a checkpoint.
 */
final class Workers {
    /** This bounds one call. Folders and their files nest, so a job uses at most its square. */
    static final int THREADS = 8;
    /** These are platform threads, because a hung share would block the carriers of virtual ones. */
    private static final Executor POOL = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("free-source-", 0).factory());

    private Workers() {}

    /** Gives each folder of the files that are still safe to one thread. */
    static void forEachFolder(List<CheckedFile> files, BiConsumer<String, List<CheckedFile>> action) {
        forEach(List.copyOf(CheckedFile.safeByFolder(files).entrySet()), RuntimeException.class,
                folder -> action.accept(folder.getKey(), folder.getValue()));
    }

    /** The files of a local folder take turns, since threads would only contend for the kernel's lock on it. */
    static <T> void forEachFile(Share share, List<T> files, Consumer<T> action) {
        if (share.isLocal()) {
            files.forEach(action);
        } else {
            forEach(files, RuntimeException.class, action::accept);
        }
    }

    /** Starts the items in order, and none after the first failure, which it throws. */
    static <T, E extends Exception> void forEach(List<T> items, Class<E> failureType, Parallel.Task<T, E> task)
            throws E {
        Parallel.runUntilFailure(items, THREADS, POOL, failureType, task);
    }
}
