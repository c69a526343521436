package io.spillway.cluster.directory.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A relay to a loopback port. Its connections can go silent without closing, as when a host returns at another address. */
final class VanishingRoute implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> silent = ConcurrentHashMap.newKeySet();

    VanishingRoute(int target) throws IOException {
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                try {
                    Socket client = listener.accept();
                    Thread.startVirtualThread(() -> relay(client, target));
                } catch (IOException _) {
                    // Closed.
                }
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    /** New connections still work. */
    void silence() {
        silent.addAll(sockets);
    }

    private void relay(Socket client, int target) {
        try (client; Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
            sockets.addAll(Set.of(client, server));
            Thread.startVirtualThread(() -> copy(server, client));
            copy(client, server);
        } catch (IOException _) {
            // The target is down, and the client sees its connection close.
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[16 << 10];
        try (Socket _ = to) {
            to.setTcpNoDelay(true);
            for (int count; (count = from.getInputStream().read(buffer)) >= 0;) {
                if (!silent.contains(from)) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        } catch (IOException _) {
            // One end has closed.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
