package io.spillway.tier.backup;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;

import io.spillway.cloud.api.CloudException;

/**
 * Requests to a target that run beside their caller, so that the round trips overlap. They never outlive it: closing
 * waits for them, and passes an interrupt on. The thread is a platform thread, since a hung folder would hold a
 * carrier.
 */
public final class BackgroundRequest<T> implements AutoCloseable {
    private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().name("overlapped-", 0).factory();

    private final ExecutorService thread = Executors.newThreadPerTaskExecutor(THREADS);
    private final Future<T> result;

    @FunctionalInterface
    public interface Requests<T> {
        T execute() throws CloudException, IOException;
    }

    public BackgroundRequest(Requests<T> requests) {
        result = thread.submit(requests::execute);
    }

    /** Waits for the result, or throws what the requests threw. */
    public T get() throws CloudException, IOException {
        close();
        if (result.state() == Future.State.SUCCESS) {
            return result.resultNow();
        }
        switch (result.exceptionNow()) {
            case CloudException e -> throw e;
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case Throwable e -> throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
