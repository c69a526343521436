package io.spillway.line;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import org.jspecify.annotations.Nullable;

/**
 * Sends the parts of one transfer concurrently, as a lane admits them. Parts run on platform threads, because they read
 * files and encrypt, which would hold up the carriers that serve clients. For one thread.
 *
 * @param <E> what a part throws besides {@link IOException}
 */
public final class Parts<E extends Exception> implements AutoCloseable {
    private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().name("part-", 0).factory();

    private final Lane lane;
    private final Class<E> failureType;
    private final ExecutorService threads = Executors.newCachedThreadPool(THREADS);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    @FunctionalInterface
    public interface Part<E extends Exception> {
        /** Makes the request, and calls {@link Lane.Slot#succeeded} if the bytes crossed the line. */
        void send(Lane.Slot slot) throws E, IOException;
    }

    public Parts(Lane lane, Class<E> failureType) {
        this.lane = lane;
        this.failureType = failureType;
    }

    /** Waits for a slot and starts the part. Throws the first failure of an earlier part instead, if there is one. */
    public void start(long bytes, Part<E> part) throws E, IOException {
        Lane.Slot slot = lane.take(bytes);
        if (failure.get() != null) {
            slot.close();
            rethrow();
        }
        threads.execute(() -> {
            try (var _ = Work.waitFor(Wait.LINE)) {
                part.send(slot);
            } catch (Exception | Error e) {
                failure.compareAndSet(null, e);
            } finally {
                slot.close();
            }
        });
    }

    /** Waits for all parts, and throws the first failure. */
    public void finish() throws E, IOException {
        close();
        rethrow();
    }

    private void rethrow() throws E, IOException {
        switch (failure.get()) {
            case null -> {
            }
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case Throwable e -> throw failureType.cast(e);
        }
    }

    /**
     * Returns when no part runs any more, so that the upload can be cancelled. An interrupt is passed on to the parts.
     */
    @Override
    public void close() {
        try (var _ = Work.waitFor(Wait.QUEUE)) {
            threads.close();
        }
    }
}
