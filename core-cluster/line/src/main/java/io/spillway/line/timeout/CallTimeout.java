package io.spillway.line.timeout;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.line.Lane;
import io.spillway.line.meter.Work;

/**
 * Runs calls on platform threads, and stops waiting for those that take too long. On a virtual thread, a file call that
 * hangs would keep a carrier from all other requests. A call that was given up is left behind and may still take
 * effect. It is not interrupted: that would close its file channel, which waits for the call too.
 */
public class CallTimeout {
    /** Limits concurrent calls, including abandoned ones, to four times the gateway's concurrent reads from targets. */
    private static final int MAX_CALLS = 256;
    /** Limits concurrent calls across all instances. */
    private static final int MAX_THREADS = 2048;
    private static final long POLL_MILLIS = 100;
    private static final AtomicInteger ALL_CALLS = new AtomicInteger();
    private static final Executor THREADS = Executors.newCachedThreadPool(CallThread::new);

    private final Duration limit;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger abandonedCalls = new AtomicInteger();

    @FunctionalInterface
    public interface Call<T, E extends Exception> {
        T invoke() throws E;
    }

    private static final class CallThread extends Thread {
        CallThread(Runnable work) {
            super(null, work, "timed-call", 0, false);
            setDaemon(true);
        }
    }

    public CallTimeout(Duration limit) {
        this.limit = limit;
    }

    /** Whether this thread runs a call under a timeout already. */
    public static boolean isTimed() {
        return Thread.currentThread() instanceof CallThread;
    }

    /** Starts a call that nobody waits for, such as a close. The caller bounds their number. */
    public static void detach(Runnable call) {
        THREADS.execute(call);
    }

    /** Whether a call that timed out is still running. */
    public final boolean hasAbandonedCalls() {
        return abandonedCalls.get() > 0;
    }

    /** @throws TimeoutException if the call is not even started */
    public final <T> CompletableFuture<T> begin(Call<T, ?> call) throws TimeoutException {
        admit();
        if (calls.get() >= MAX_CALLS || ALL_CALLS.get() >= MAX_THREADS) {
            throw new TimeoutException("too many earlier calls are still waiting for an answer");
        }
        Optional<Lane.Slot> slot = Lane.currentSlot();
        Callable<T> carried = Work
                .propagate(() -> slot.isPresent() ? slot.get().<T, Exception>call(call::invoke) : call.invoke());
        CompletableFuture<T> answer = new CompletableFuture<>();
        count(1);
        THREADS.execute(() -> {
            try {
                answer.complete(carried.call());
            } catch (Exception | Error e) {
                answer.completeExceptionally(e);
            } finally {
                count(-1);
            }
        });
        return answer;
    }

    private void count(int change) {
        calls.addAndGet(change);
        ALL_CALLS.addAndGet(change);
    }

    /**
     * Waits for a call that was begun.
     *
     * @param failure what the call throws
     * @throws TimeoutException also if this thread is interrupted, which it then stays
     */
    public final <T, E extends Exception> T await(CompletableFuture<T> answer, Class<E> failure)
            throws E, TimeoutException {
        long begun = System.nanoTime();
        try {
            while (true) {
                try {
                    return answer.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException _) {
                    checkDeadline(Duration.ofNanos(System.nanoTime() - begun));
                }
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case RuntimeException defect -> throw defect;
                case Error defect -> throw defect;
                case null, default -> throw failure.cast(e.getCause());
            }
        } catch (TimeoutException e) {
            abandonedCalls.incrementAndGet();
            var _ = answer.whenComplete((_, _) -> abandonedCalls.decrementAndGet());
            throw e;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new TimeoutException("the call was interrupted");
        }
    }

    public final <T, E extends Exception> T call(Call<T, E> call, Class<E> failure) throws E, TimeoutException {
        return await(begin(call), failure);
    }

    /** Throws if new calls are to fail at once. */
    protected void admit() throws TimeoutException {}

    /** Throws if a call is to be given up after this time. */
    protected void checkDeadline(Duration waited) throws TimeoutException {
        if (waited.compareTo(limit) >= 0) {
            throw new TimeoutException("no answer came within " + limit.toSeconds() + " seconds");
        }
    }
}
