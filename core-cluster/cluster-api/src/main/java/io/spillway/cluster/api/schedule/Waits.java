package io.spillway.cluster.api.schedule;

import java.time.Duration;
/** Waits that an interrupt ends without an exception. The thread stays interrupted. */
public final class Waits {
    private Waits() {}

    /** Returns false if the thread was interrupted. */
    public static boolean sleep(Duration time) {
        try {
            Thread.sleep(time);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    public static void join(Thread thread, Duration limit) {
        try {
            boolean _ = thread.join(limit);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
