package io.spillway.appliance.wiring;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.stream.Stream;

import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.node.StartException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and messages that the S3 and admin ports share. */
final class Listeners {
    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    private Listeners() {}

    static void requireFree(String key, HostPort address) throws StartException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address.host(), address.port()));
        } catch (IOException e) {
            throw explainBindFailure(key, address, e);
        }
    }

    static void warnOfPlainHttp(String port, HostPort address, boolean tls) {
        if (!tls && address.isRemote()) {
            LOG.warn("{}.address {} speaks plain HTTP to other machines, which can read all objects on the way; set"
                    + " s3.tls.certificate and s3.tls.key", port, address);
        }
    }

    /** Explains in one line why the address of the setting {@code key} cannot be bound. */
    static StartException explainBindFailure(String key, HostPort address, Exception failure) {
        String reason = rootMessage(failure);
        if (reason.contains("already in use")) {
            return new StartException("%s %s is taken by another process; stop that one, or choose another address"
                    .formatted(key, address), failure);
        }
        return new StartException("%s %s cannot be bound (%s); choose another address".formatted(key, address,
                reason), failure);
    }

    private static String rootMessage(Throwable failure) {
        Throwable root = Stream.iterate(failure, throwable -> throwable != null, Throwable::getCause)
                .reduce((_, deeper) -> deeper).orElse(failure);
        return String.valueOf(root.getMessage());
    }
}
