package io.spillway.cluster.directory.engine.apply;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.sqlite.VolumeExhaustedException;

/** Works on the files of several buckets at once. The calling thread is one of the workers. */
public record FileWorkers(int threads) {
    static final FileWorkers SERIAL = new FileWorkers(1);
    /** Beyond this, decoding an entry takes longer than applying it. */
    private static final int MAX_THREADS = 16;
    /**
     * Platform threads, since SQLite blocks in native code. Each group has two callers: its applier and its flusher.
     */
    private static final Executor POOL = Executors
            .newCachedThreadPool(Thread.ofPlatform().name("directory-worker").daemon().factory());

    /** Leaves half of the cores, and most of the open files, to requests. */
    public static FileWorkers of(DirectorySettings settings) {
        return new FileWorkers(
                Math.clamp(Math.min(settings.log().cores() / 2, settings.openFiles() / 4), 1, MAX_THREADS));
    }

    /** Starts no more work after a failure, and never returns or throws while work still runs. */
    public <T> void forEach(Collection<T> files, Consumer<T> work) {
        int workers = Math.min(threads, files.size());
        if (workers <= 1) {
            files.forEach(work);
            return;
        }
        Queue<T> pending = new ConcurrentLinkedQueue<>(files);
        Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
        Runnable drain = () -> {
            try {
                for (T file = pending.poll(); file != null; file = pending.poll()) {
                    work.accept(file);
                }
            } catch (RuntimeException e) {
                failures.add(e);
            } finally {
                pending.clear();
            }
        };
        List<CompletableFuture<Void>> others = new ArrayList<>();
        try {
            while (others.size() < workers - 1) {
                others.add(CompletableFuture.runAsync(drain, POOL));
            }
            drain.run();
        } finally {
            CompletableFuture.allOf(others.toArray(CompletableFuture<?>[]::new)).join();
        }
        if (!failures.isEmpty()) {
            // A full disk is retried, so it must not hide a failed sync.
            throw failures.stream().filter(failure -> !(failure instanceof VolumeExhaustedException)).findFirst()
                    .orElseGet(failures::element);
        }
    }
}
