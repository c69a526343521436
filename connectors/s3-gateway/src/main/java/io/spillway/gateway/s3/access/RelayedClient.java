package io.spillway.gateway.s3.access;

import java.net.InetAddress;
import java.util.Optional;
import java.util.UUID;

import io.spillway.cluster.api.account.Secret;
import io.spillway.gateway.s3.request.Headers;
/**
 * The client for which this process sends a request to its own S3 port. Policy conditions on the source address and on
 * TLS must judge that client, not the loopback connection.
 *
 * @param secure whether the client used TLS
 */
public record RelayedClient(InetAddress address, boolean secure) {
    public static final String HEADER = "spillway-relayed-for";
    /** Known only to this process, so that no other sender can claim an address. */
    private static final Secret PROCESS_TOKEN = new Secret(UUID.randomUUID().toString());

    public String header() {
        return PROCESS_TOKEN.reveal() + " " + address.getHostAddress() + " " + secure;
    }

    /** Parses the relayed client from its header, or returns empty unless this process wrote the header. */
    public static Optional<RelayedClient> of(Headers headers) {
        return headers.get(HEADER).map(value -> value.split(" ", 3))
                .filter(parts -> parts.length == 3 && !parts[0].isEmpty() && PROCESS_TOKEN.equals(new Secret(parts[0])))
                .map(parts -> new RelayedClient(InetAddress.ofLiteral(parts[1]), Boolean.parseBoolean(parts[2])));
    }
}
