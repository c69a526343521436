package io.spillway.dashboard;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

import jakarta.inject.Singleton;

/**
 * Throttles failed logins per client network: after three, each failure doubles the delay, up to a minute. Tokens are
 * too long to guess; the throttle keeps attempts cheap without locking colleagues out.
 */
@Singleton
final class LoginThrottle {
    private static final int FAILURES_WITHOUT_DELAY = 3;
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);
    /** Beyond this many networks, the one with the oldest failure is evicted. */
    private static final int MAX_NETWORKS = 1000;
    /** IPv6 clients are grouped by /64 prefix, because one client controls all of it. */
    private static final int NETWORK_BYTES = 8;

    private final Clock clock;
    private final Map<ByteBuffer, Failures> failures = new LinkedHashMap<>();

    LoginThrottle(Clock clock) {
        this.clock = clock;
    }

    private record Failures(int count, Instant until) {}

    /** How long this client has to wait before it may try again; zero if it need not. */
    synchronized Duration remainingDelay(InetAddress client) {
        Failures known = failures.get(networkPrefix(client));
        Duration left = known == null ? Duration.ZERO : Duration.between(clock.instant(), known.until());
        return left.isNegative() ? Duration.ZERO : left;
    }

    synchronized void recordFailure(InetAddress client) {
        ByteBuffer network = networkPrefix(client);
        Failures before = failures.remove(network);
        int count = before == null ? 1 : before.count() + 1;
        Duration wait = count <= FAILURES_WITHOUT_DELAY
                ? Duration.ZERO
                : Duration.ofSeconds(Math.min(MAX_DELAY.toSeconds(), 1L << Math.min(count - FAILURES_WITHOUT_DELAY,
                        10)));
        failures.put(network, new Failures(count, clock.instant().plus(wait)));
        if (failures.size() > MAX_NETWORKS) {
            failures.remove(failures.keySet().iterator().next());
        }
    }

    synchronized void recordSuccess(InetAddress client) {
        failures.remove(networkPrefix(client));
    }

    private static ByteBuffer networkPrefix(InetAddress client) {
        byte[] address = client.getAddress();
        return ByteBuffer.wrap(address, 0, Math.min(address.length, NETWORK_BYTES));
    }
}
