package io.spillway.gateway.s3.http;

import java.util.function.LongSupplier;

/**
 * Enforces the minimum transfer rate on one request or response body. Time spent waiting for the client is a debt,
 * which transferred bytes repay at the minimum rate, never below zero. The client times out when the debt reaches the
 * stall timeout, so n bytes take at most that timeout plus n divided by the rate. Time in the store does not count.
 * Only the request's thread uses it.
 */
final class ClientStallDetector {
    private static final double NANOS_PER_SECOND = 1e9;

    private final double nanosPerByte;
    private final long stall;
    private final long end;
    private final LongSupplier nanoTime;
    private double debt;

    ClientStallDetector(GatewayLimits limits, LongSupplier nanoTime) {
        this.nanosPerByte = NANOS_PER_SECOND / limits.minRate();
        this.stall = limits.timeouts().stall().toNanos();
        this.nanoTime = nanoTime;
        this.end = nanoTime.getAsLong() + limits.timeouts().transfer().toNanos();
    }

    static ClientStallDetector begin(GatewayLimits limits) {
        return new ClientStallDetector(limits, System::nanoTime);
    }

    /** Returns how much longer to wait for the client; zero or less if it is too slow. */
    long remainingNanos() {
        return Math.min(stall - (long) debt, end - nanoTime.getAsLong());
    }

    long now() {
        return nanoTime.getAsLong();
    }

    void recordWaitSince(long start) {
        debt += nanoTime.getAsLong() - start;
    }

    void recordBytes(int bytes) {
        debt = Math.max(0, debt - bytes * nanosPerByte);
    }

    /** Returns S3's message for RequestTimeout. */
    static String timeoutMessage() {
        return "Your socket connection to the server was not read from or written to within the timeout period. Idle"
                + " connections will be closed.";
    }
}
