package io.spillway.gateway.s3.http;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

import io.netty.channel.Channel;

/**
 * Limits open connections by evicting idle ones: unauthenticated connections first, and the longest idle among them.
 * Idle connections therefore cannot lock other clients out. Clients reconnect automatically after an eviction.
 */
final class OpenConnections {
    /** Unauthenticated connections from one address may use a quarter of the limit, unless it is a trusted proxy. */
    private static final int UNAUTHENTICATED_DIVISOR = 4;
    /** An IPv6 client controls a whole /64 network. */
    private static final int IPV6_NETWORK_BYTES = 8;

    private final TrustedProxies proxies;
    private final int maxConnections;
    private final int maxUnauthenticatedPerSource;
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();

    /** The state of a connection, shared by its event loop and request threads. */
    static final class Connection {
        private final Channel channel;
        private final InetSocketAddress client;
        /** Whether a request is executing. A connection whose request waits for a slot can still be evicted. */
        private volatile boolean busy;
        /** When it was opened, or its last request ended. */
        private volatile long idleSince = System.nanoTime();
        private volatile boolean unauthenticated = true;

        Connection(Channel channel) {
            this.channel = channel;
            this.client = (InetSocketAddress) channel.remoteAddress();
        }

        InetSocketAddress client() {
            return client;
        }

        void markBusy() {
            busy = true;
        }

        void markIdle() {
            idleSince = System.nanoTime();
            busy = false;
        }

        /** Records that a request on this connection had a valid signature. */
        void markAuthenticated() {
            unauthenticated = false;
        }

        private boolean isUnauthenticated() {
            return unauthenticated;
        }

        private boolean hasSameSource(Connection other) {
            InetAddress address = client.getAddress();
            return address.equals(other.client.getAddress())
                    || (address instanceof Inet6Address && other.client.getAddress() instanceof Inet6Address
                            && Arrays.equals(address.getAddress(), 0, IPV6_NETWORK_BYTES,
                                    other.client.getAddress().getAddress(), 0, IPV6_NETWORK_BYTES));
        }
    }

    OpenConnections(int maxConnections, TrustedProxies proxies) {
        this.proxies = proxies;
        this.maxConnections = maxConnections;
        this.maxUnauthenticatedPerSource = Math.max(1, maxConnections / UNAUTHENTICATED_DIVISOR);
    }

    /**
     * Admits a connection, evicting another if necessary; returns empty if all others are busy. It is synchronized so
     * that concurrent admissions cannot exceed the limits.
     */
    synchronized Optional<Connection> admit(Channel channel) {
        Connection added = new Connection(channel);
        int now = count.incrementAndGet();
        var _ = channel.closeFuture().addListener(_ -> {
            open.remove(added);
            count.decrementAndGet();
        });
        if (now > maxConnections && !evictLongestIdle(Connection::isUnauthenticated) && !evictLongestIdle(_ -> true)) {
            return Optional.empty();
        }
        if (now > maxUnauthenticatedPerSource && !proxies.contains(added.client.getAddress())) {
            Predicate<Connection> near = each -> each.isUnauthenticated() && each.hasSameSource(added);
            if (open.stream().filter(near).count() >= maxUnauthenticatedPerSource) {
                evictLongestIdle(near);
            }
        }
        open.add(added);
        return Optional.of(added);
    }

    /** Closes the matching connection that has been idle longest. */
    private boolean evictLongestIdle(Predicate<Connection> which) {
        long now = System.nanoTime();
        Optional<Connection> longest = open.stream().filter(each -> !each.busy && which.test(each))
                .max(Comparator.comparingLong(each -> now - each.idleSince));
        longest.ifPresent(one -> {
            open.remove(one);
            var _ = one.channel.close();
        });
        return longest.isPresent();
    }
}
