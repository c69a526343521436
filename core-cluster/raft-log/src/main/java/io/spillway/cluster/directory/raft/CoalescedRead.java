package io.spillway.cluster.directory.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Shares one request among concurrent callers. Each caller gets the response to a request sent after its call, never to
 * one that was already in flight.
 */
public final class CoalescedRead<T> {
    /** The longest that a request waits for the response to the previous one. */
    private static final long MAX_WAIT_MILLIS = 1000;
    /**
     * A follower's read waits for the commit index, which the leader sends in a heartbeat after each read. That
     * heartbeat carries none while an entry is unacknowledged, and the next regular one is 300 ms away. Asking again
     * triggers another.
     */
    private static final Duration REPEAT_AFTER = Duration.ofMillis(10);

    private final Duration repeatAfter;
    private final Duration maxWait;

    private final Supplier<CompletableFuture<T>> request;
    private CompletableFuture<T> readInFlight = CompletableFuture
            .failedFuture(new IllegalStateException("nothing was asked"));
    private @Nullable CompletableFuture<T> nextRead;

    CoalescedRead(Supplier<CompletableFuture<T>> request) {
        this(request, REPEAT_AFTER);
    }

    /** @param repeatAfter the delay before an unanswered request is resent; never if it is a second or more */
    public CoalescedRead(Supplier<CompletableFuture<T>> request, Duration repeatAfter) {
        this(request, repeatAfter, Duration.ofMillis(MAX_WAIT_MILLIS));
    }

    /** @param maxWait how long a request waits for the response to the previous one */
    CoalescedRead(Supplier<CompletableFuture<T>> request, Duration repeatAfter, Duration maxWait) {
        this.repeatAfter = repeatAfter;
        this.maxWait = maxWait;
        this.request = request;
    }

    public CompletableFuture<T> read() {
        CompletableFuture<T> response;
        CompletableFuture<T> before;
        synchronized (this) {
            if (nextRead != null) {
                return nextRead;
            }
            response = new CompletableFuture<>();
            nextRead = response;
            before = readInFlight;
        }
        if (before.isDone()) {
            send(response);
        } else {
            // The response may arrive on the applier thread, which must not wait for another one. The previous request
            // may never complete if its node has died.
            var _ = before.copy().orTimeout(maxWait.toMillis(), TimeUnit.MILLISECONDS)
                    .whenCompleteAsync((_, _) -> send(response), Thread::startVirtualThread);
        }
        return response;
    }

    private void send(CompletableFuture<T> response) {
        synchronized (this) {
            readInFlight = response;
            nextRead = null;
        }
        attempt(response, repeatAfter.toMillis());
    }

    /**
     * Repeats with exponential backoff. Every attempt is sent after the callers asked, so the first answer to any of
     * them is valid.
     */
    private void attempt(CompletableFuture<T> response, long repeatMillis) {
        var _ = request.get().whenComplete((found, problem) -> {
            if (problem == null) {
                response.complete(found);
            } else {
                response.completeExceptionally(problem);
            }
        });
        if (!response.isDone() && repeatMillis < MAX_WAIT_MILLIS) {
            var _ = response.copy().orTimeout(repeatMillis, TimeUnit.MILLISECONDS).whenComplete((_, _) -> {
                if (!response.isDone()) {
                    Thread.startVirtualThread(() -> attempt(response, 2 * repeatMillis));
                }
            });
        }
    }
}
