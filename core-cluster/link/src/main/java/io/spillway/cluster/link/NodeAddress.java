package io.spillway.cluster.link;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Optional;

/**
 * A node's cluster address. This port serves calls, and the next one the Raft log.
 *
 * @param host a name or an address; IPv6 without brackets
 */
public record NodeAddress(String host, int port) {
    private static final int DEFAULT_PORT = 9322;
    private static final int MAX_PORT = 65_534;

    public NodeAddress {
        if (host.isEmpty() || host.chars().anyMatch(sign -> sign <= ' ' || sign == '/') || port < 1
                || port > MAX_PORT) {
            throw new IllegalArgumentException(
                    "a node's address is HOST:PORT, such as 10.0.0.1:9322, and the next port is used too, not " + host
                            + ":" + port);
        }
    }

    public static NodeAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, Math.max(colon, 0));
        boolean brackets = host.startsWith("[") && host.endsWith("]");
        try {
            return new NodeAddress(brackets ? host.substring(1, host.length() - 1) : host,
                    Integer.parseInt(text.substring(colon + 1)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("a node's address is HOST:PORT, such as 10.0.0.1:9322, not " + text, e);
        }
    }

    /** Returns this machine's first routable IPv4 address, with the default port. */
    public static NodeAddress ofThisMachine() {
        try {
            for (NetworkInterface card : NetworkInterface.networkInterfaces().toList()) {
                Optional<InetAddress> found = card.inetAddresses()
                        .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress()
                                && address instanceof Inet4Address)
                        .findFirst();
                if (found.isPresent()) {
                    return new NodeAddress(found.get().getHostAddress(), DEFAULT_PORT);
                }
            }
        } catch (IOException _) {
            // The message below says what to do.
        }
        throw new IllegalArgumentException(
                "cannot find an address of this machine that other nodes can reach; set --address HOST:PORT or"
                        + " cluster.address");
    }

    /** Returns the address of the node's Raft log. */
    public NodeAddress raftAddress() {
        return new NodeAddress(host, port + 1);
    }

    InetSocketAddress socket() {
        return new InetSocketAddress(host, port);
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
