package io.spillway.cluster.api;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for servers that must know their address before they start, or keep it over a restart. A port that the kernel chose may go to
 * any other socket once it is closed, so these lie below the ephemeral range.
 */
public final class FreePorts {
    private static final int FIRST = 20_000;
    /** Where Linux's ephemeral range begins. */
    private static final int END = 32_768;
    /** Two ports for the caller, and one that stays bound, so that other test processes skip the block. */
    private static final int BLOCK = 3;
    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();
    private static int next = FIRST;

    private FreePorts() {}

    /** Reserves a free port and the one after it until this process ends. */
    public static synchronized int reserve() throws IOException {
        while (next + BLOCK <= END) {
            int port = next;
            next += BLOCK;
            try {
                RESERVATIONS.add(new ServerSocket(port + BLOCK - 1, 1, InetAddress.getLoopbackAddress()));
                new ServerSocket(port).close();
                new ServerSocket(port + 1).close();
                return port;
            } catch (BindException _) {
                // Another process uses this block.
            }
        }
        throw new IOException(
                "no port from " + FIRST + " to " + END + " is free; this process holds " + RESERVATIONS.size()
                        + " blocks");
    }
}
