package io.spillway.share.free;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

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

    interface Task<T, E extends Exception> {
        void apply(T item) throws E;
    }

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
    static <T, E extends Exception> void forEach(List<T> items, Class<E> failureType, Task<T, E> task) throws E {
        var next = new AtomicInteger();
        var failures = new ConcurrentLinkedQueue<Exception>();
        Runnable worker = () -> {
            try {
                for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
                    task.apply(items.get(i));
                }
            } catch (Exception e) {
                failures.add(e);
            } finally {
                next.set(items.size());
            }
        };
        CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(worker, POOL))
                .limit(Math.min(THREADS, items.size())).toArray(CompletableFuture<?>[]::new)).join();
        Exception first = failures.peek();
        if (first instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        if (first != null) {
            throw failureType.cast(first);
        }
    }
}
