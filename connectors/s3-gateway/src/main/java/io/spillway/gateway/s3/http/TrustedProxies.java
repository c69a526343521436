package io.spillway.gateway.s3.http;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.netty.util.NetUtil;
import io.spillway.cluster.api.access.Client;

/**
 * The reverse proxies whose X-Forwarded-For and X-Forwarded-Proto are believed, on every port. No other header counts:
 * a proxy passes those that it does not set on from the client.
 */
public record TrustedProxies(List<Range> ranges) {
    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    /** Some load balancers add the client's port. */
    private static final Pattern WITH_PORT = Pattern.compile("([0-9.]+|\\[.+]):\\d{1,5}");

    public TrustedProxies {
        ranges = List.copyOf(ranges);
    }

    /** The addresses whose first {@code prefix} bits are those of {@code address}. */
    public record Range(InetAddress address, int prefix) {
        /** @throws IllegalArgumentException unless the text is an IP address, or a range in CIDR notation */
        public static Range parse(String text) {
            String[] parts = text.split("/", 2);
            InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
            if (address == null || parts.length == 2
                    && !(parts[1].matches("\\d{1,3}") && Integer.parseInt(parts[1]) <= bitsOf(address))) {
                throw new IllegalArgumentException("write an IP address or a range, such as 10.0.0.7 or 10.1.0.0/16");
            }
            return new Range(address, parts.length == 2 ? Integer.parseInt(parts[1]) : bitsOf(address));
        }

        private boolean contains(InetAddress other) {
            return bitsOf(other) == bitsOf(address) && new BigInteger(1, address.getAddress())
                    .xor(new BigInteger(1, other.getAddress())).bitLength() <= bitsOf(address) - prefix;
        }

        private static int bitsOf(InetAddress address) {
            return address.getAddress().length * Byte.SIZE;
        }
    }

    boolean contains(InetAddress address) {
        return !ranges.isEmpty() && ranges.stream().anyMatch(range -> range.contains(address));
    }

    /**
     * Returns the client of a request. Each proxy appends its own peer, so the client is the last address that is no
     * trusted proxy, and whatever stands before it may be forged. For the same reason only the last scheme counts.
     *
     * @param peer the other end of the connection
     * @param headers returns all lines of a request header
     */
    public Client resolve(Client peer, Function<String, List<String>> headers) {
        if (!contains(peer.address())) {
            return peer;
        }
        InetAddress address = peer.address();
        for (String hop : elementsOf(headers.apply("x-forwarded-for")).reversed()) {
            Optional<InetAddress> before = parseHop(hop);
            if (before.isEmpty() || !contains(address)) {
                break;
            }
            address = before.get();
        }
        List<String> schemes = elementsOf(headers.apply("x-forwarded-proto"));
        return new Client(address, schemes.isEmpty() ? peer.secure() : schemes.getLast().equalsIgnoreCase("https"));
    }

    private static List<String> elementsOf(List<String> lines) {
        return lines.stream().flatMap(line -> List.of(line.split(",", -1)).stream()).map(String::strip).toList();
    }

    /** Never asks the DNS. A zone means nothing on another machine. */
    private static Optional<InetAddress> parseHop(String hop) {
        Matcher withPort = WITH_PORT.matcher(hop);
        return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(
                (withPort.matches() ? withPort.group(1) : hop).replaceFirst("%[^]]*", "")));
    }
}
