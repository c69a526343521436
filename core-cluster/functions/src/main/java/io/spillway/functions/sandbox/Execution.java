package io.spillway.functions.sandbox;

import java.lang.management.ManagementFactory;
import java.util.concurrent.locks.LockSupport;

import com.dylibso.chicory.wasm.ChicoryException;
import org.jspecify.annotations.Nullable;
/**
 * The handoff between a guest's thread and the caller's, which serves its host calls. Exactly one of them runs at a
 * time, so store code never runs on a stack that the guest has filled.
 */
final class Execution implements Runnable {
    /** The probe uses at least 10 KiB of stack once it is JIT-compiled. */
    private static final int PROBE_FRAMES = 192;

    /** Makes the guest yield at its next checkpoint. */
    volatile boolean preempted;

    private final Guest guest;
    private final Scheduler.Host host;
    private final Thread caller = Thread.currentThread();
    /** Publishes the fields below. */
    private volatile boolean guestRuns = true;
    private Thread thread = caller;
    private HostCall call = HostCall.SCHED_YIELD;
    private long[] arguments = {};
    private int result;
    private boolean ended;
    private boolean killed;
    private @Nullable Throwable failure;

    Execution(Guest guest, Scheduler.Host host) {
        this.guest = guest;
        this.host = host;
    }

    @Override
    public void run() {
        GuestThread current = (GuestThread) Thread.currentThread();
        thread = current;
        current.execution = this;
        try {
            result = guest.run();
        } catch (RuntimeException | Error e) {
            failure = e;
        } finally {
            current.execution = null;
            ended = true;
            guestRuns = false;
            LockSupport.unpark(caller);
        }
    }

    /** Makes a host call from the guest's thread, and waits for its result. */
    int call(HostCall wanted, long... given) {
        if (wanted == HostCall.GET_EVENT || wanted == HostCall.GET_RESULT) {
            byte[] bytes = wanted == HostCall.GET_EVENT ? host.event() : host.result();
            guest.span(given[0], given[1]).put(0, bytes, bytes.length);
            return bytes.length;
        }
        result = (int) probe(PROBE_FRAMES, result, 1, 2, 3, 4, 5);
        call = wanted;
        arguments = given;
        guestRuns = false;
        LockSupport.unpark(caller);
        while (!guestRuns) {
            LockSupport.park(this);
        }
        if (killed) {
            throw Abort.stopping();
        }
        return result;
    }

    /** Overflows a nearly full stack now. An overflow inside unpark could damage the scheduler of virtual threads. */
    private static long probe(int frames, long a, long b, long c, long d, long e, long f) {
        return frames == 0
                ? a
                : ((probe(frames - 1, b + 1, c + 1, d + 1, e + 1, f + 1, a + 1) * a + b) * c + d) * e + f;
    }

    /** Waits for the guest's next host call or yield. Returns false once it has ended. */
    boolean awaitCall() {
        boolean interrupted = false;
        while (guestRuns) {
            LockSupport.park(this);
            interrupted |= Thread.interrupted();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !ended;
    }

    void serve() throws InterruptedException {
        result = host.serve(call, arguments);
    }

    void resume() {
        guestRuns = true;
        LockSupport.unpark(thread);
    }

    /** Unwinds a guest that waits in a host call. */
    void kill() {
        killed = true;
        while (awaitCall()) {
            resume();
        }
    }

    long threadCpuNanos() {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
    }

    int exitCode() {
        if (failure == null) {
            return result;
        }
        if (failure instanceof Abort abort) {
            throw abort;
        }
        throw Abort.failed(failure instanceof StackOverflowError || failure.getCause() instanceof StackOverflowError
                ? "the function exhausted its call stack; reduce its recursion"
                : "the function trapped: "
                        + (failure instanceof ChicoryException ? failure.getMessage() : "invalid access"));
    }
}
