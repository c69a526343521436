package io.spillway.functions.sandbox;

import java.util.Objects;

import org.jspecify.annotations.Nullable;
/** A platform thread for guest code. The public methods are called by generated classes. */
public final class GuestThread extends Thread {
    /** The stack holds a few thousand guest frames. */
    private static final long STACK_BYTES = 512 * 1024;

    @Nullable
    Execution execution;

    GuestThread(Runnable work) {
        super(null, work, "function-guest", STACK_BYTES, false);
        setDaemon(true);
    }

    /** Runs at every call, backward branch and bulk instruction. */
    public static void checkpoint() {
        Execution current = ((GuestThread) currentThread()).execution;
        if (current != null && current.preempted) {
            current.call(HostCall.SCHED_YIELD);
        }
    }

    public static int grow(int pages) {
        return call(HostCall.GROW, pages);
    }

    static int call(HostCall call, long... arguments) {
        return Objects.requireNonNull(((GuestThread) currentThread()).execution).call(call, arguments);
    }
}
