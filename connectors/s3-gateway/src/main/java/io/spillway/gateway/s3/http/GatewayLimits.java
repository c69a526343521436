package io.spillway.gateway.s3.http;

import java.time.Duration;

/**
 * The gateway's concurrency limits and timeouts. A running request holds at most about 1.25 MiB of direct memory for
 * body or response buffers. Any other connection holds at most about twice {@value #HEAD_BUFFER} bytes: a partial head,
 * and the start of a queued request's body.
 *
 * @param connections the maximum open connections; a further one evicts an idle one, see {@link OpenConnections}
 * @param requests the maximum concurrent requests, shared by {@link io.spillway.gateway.s3.fair.FairShares}, plus a
 *     quarter for accounts that have none; a further one waits briefly, then gets SlowDown. Reads from targets have a
 *     separate limit of the same size
 * @param minRate the minimum average transfer rate in bytes per second; see {@link Timeouts#stall}
 */
public record GatewayLimits(int connections, int requests, long minRate, Timeouts timeouts) {
    /** The maximum bytes of a request line, and of all headers together. S3 allows 8 KiB of headers. */
    static final int MAX_LINE_BYTES = 16 << 10;
    public static final int MAX_HEADER_BYTES = 16 << 10;
    /** The maximum bytes per socket read while no body is being read. */
    static final int HEAD_BUFFER = 16 << 10;

    /** A client must transfer 56 MiB an hour to keep its request slot. */
    private static final long MIN_BYTES_PER_SECOND = 16 << 10;

    public static final GatewayLimits DEFAULT = new GatewayLimits(1024, 64, MIN_BYTES_PER_SECOND, Timeouts.DEFAULT);

    /**
     * The client timeouts.
     *
     * @param head from the first byte of a request's head to its last
     * @param idle between requests on a connection
     * @param stall how far a client may fall behind the minimum rate in total, and so also its longest pause
     * @param transfer for the whole body of a request or response
     * @param close for running requests at shutdown
     */
    public record Timeouts(Duration head, Duration idle, Duration stall, Duration transfer, Duration close) {
        /** The transfer timeout allows the largest body, 5 GiB, at 124 KiB a second. */
        public static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(75),
                Duration.ofSeconds(30), Duration.ofHours(12), Duration.ofSeconds(10));

        public Timeouts {
            requirePositive("head-timeout", head);
            requirePositive("idle-timeout", idle);
            requirePositive("stall-timeout", stall);
            requirePositive("transfer-timeout", transfer);
            requirePositive("close-timeout", close);
        }

        private static void requirePositive(String key, Duration value) {
            if (!value.isPositive()) {
                throw new IllegalArgumentException(
                        "the gateway limit " + key + " must be more than zero, not " + value);
            }
        }
    }

    public GatewayLimits {
        if (connections < 1 || requests < 1 || minRate < 1) {
            throw new IllegalArgumentException(
                    "gateway limits: connections (" + connections + "), requests (" + requests
                            + ") and least-rate (" + minRate + ") must each be at least 1");
        }
    }

    public GatewayLimits withConcurrency(int maxConnections, int maxRequests) {
        return new GatewayLimits(maxConnections, maxRequests, minRate, timeouts);
    }
}
