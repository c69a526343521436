package io.spillway.system.thrasher;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** The product did not respond, or asked the client to try again. It is a failure only if it lasts. */
final class Unavailable extends IOException {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY = Duration.ofMillis(200);

    Unavailable(String message) {
        super(message);
    }

    static <T> T retry(Callable<T> attempt) throws Exception {
        long begun = System.nanoTime();
        while (true) {
            try {
                return attempt.call();
            } catch (Unavailable e) {
                if (System.nanoTime() - begun > TIMEOUT.toNanos()) {
                    throw new AssertionError("still unavailable after " + TIMEOUT + ": " + e.getMessage(), e);
                }
                Thread.sleep(RETRY.plusNanos((System.nanoTime() - begun) / 10));
            }
        }
    }

    static <T> T await(String what, Callable<T> read, Predicate<T> done) throws Exception {
        return retry(() -> {
            T value = read.call();
            if (!done.test(value)) {
                throw new Unavailable(what + "; last seen: " + value);
            }
            return value;
        });
    }
}
