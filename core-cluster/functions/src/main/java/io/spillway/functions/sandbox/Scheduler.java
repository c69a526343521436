package io.spillway.functions.sandbox;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.spillway.cluster.api.name.AccountName;
/**
 * Runs guests on platform threads and preempts them at each tick, without interrupts. After its first tick, a guest
 * pays for its CPU time at a rate limiter that accounts share in turn.
 */
public final class Scheduler implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(10);
    /** Unused CPU time that may be made up for, so that a lone guest never waits. */
    private static final long BURST = 5 * TICK.toNanos();
    private static final Duration CPU_WAIT = Duration.ofMinutes(1);

    private final double cores = Runtime.getRuntime().availableProcessors() / 2.0;
    /** Bounded by the callers' slots. Idle threads end after a minute. */
    private final ExecutorService threads = Executors.newCachedThreadPool(GuestThread::new);
    private final Set<Execution> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final FairShare cpuLock = new FairShare(1, 1);
    /** Guarded by {@link #cpuLock}. */
    private long paidUntil = System.nanoTime() - BURST;

    /** The host's side of one invocation. A method may throw {@link Abort}. */
    public interface Host {
        /** Called on the guest's thread, like {@link #result}: both only return a field. */
        byte[] event();

        byte[] result();

        /** Called on the caller's thread, at least once in each tick. */
        int serve(HostCall call, long[] arguments) throws InterruptedException;

        /** The guest waited this long for CPU time. */
        void throttled(long nanos);
    }

    /** Returns the exit code or throws {@link Abort}. Either way, the guest has stopped. */
    public int run(AccountName account, Guest guest, Host host) throws InterruptedException {
        Execution execution = new Execution(guest, host);
        try {
            threads.execute(execution);
        } catch (RejectedExecutionException _) {
            throw Abort.stopping();
        }
        running.add(execution);
        try {
            scheduleTick();
            long charged = -1;
            while (execution.awaitCall()) {
                if (Thread.currentThread().isInterrupted() || threads.isShutdown()) {
                    throw Abort.stopping();
                }
                execution.serve();
                if (execution.preempted) {
                    long used = execution.threadCpuNanos();
                    if (charged < 0) {
                        charged = used;
                    } else if (used - charged > TICK.toNanos() / 2) {
                        host.throttled(chargeCpuTime(account, used - charged));
                        charged = used;
                    }
                    execution.preempted = false;
                }
                execution.resume();
            }
            return execution.exitCode();
        } finally {
            execution.kill();
            running.remove(execution);
        }
    }

    private long chargeCpuTime(AccountName account, long cpuNanos) throws InterruptedException {
        long begin = System.nanoTime();
        try (var _ = cpuLock.acquire(account, CPU_WAIT, "the node has no CPU time for functions; try again")) {
            long now = System.nanoTime();
            paidUntil = now + Math.max(paidUntil - now, -BURST) + (long) (cpuNanos / cores);
            TimeUnit.NANOSECONDS.sleep(paidUntil - now);
        }
        return System.nanoTime() - begin;
    }

    private void scheduleTick() {
        if (!running.isEmpty() && ticking.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(TICK.toNanos(), TimeUnit.NANOSECONDS, Runnable::run).execute(() -> {
                running.forEach(execution -> execution.preempted = true);
                ticking.set(false);
                scheduleTick();
            });
        }
    }

    /** Running guests end at their next tick. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
