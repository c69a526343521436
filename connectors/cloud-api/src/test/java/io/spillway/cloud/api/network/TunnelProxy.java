package io.spillway.cloud.api.network;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import static java.nio.charset.StandardCharsets.UTF_8;

/** An HTTP proxy that wants a login, and leads every CONNECT to one port of 127.0.0.1, whatever host it names. */
public final class TunnelProxy implements AutoCloseable {
    public static final String USER = "proxy-user";
    public static final String PASSWORD = "proxy-password";

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<String> tunnels = ConcurrentHashMap.newKeySet();
    private final int port;

    public TunnelProxy(int port) throws IOException {
        this.port = port;
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    Socket client = server.accept();
                    Thread.ofVirtual().start(() -> serve(client));
                }
            } catch (IOException _) {
                // Closed.
            }
        });
    }

    public String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** The hosts and ports that were asked for. */
    public Set<String> tunnels() {
        return tunnels;
    }

    private void serve(Socket client) {
        try (client) {
            StringBuilder head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                int next = client.getInputStream().read();
                if (next < 0) {
                    return;
                }
                head.append((char) next);
            }
            if (head.indexOf(Base64.getEncoder().encodeToString((USER + ":" + PASSWORD).getBytes(UTF_8))) < 0) {
                client.getOutputStream().write(("HTTP/1.1 407 Login\r\nProxy-Authenticate: Basic realm=\"test\"\r\n"
                        + "Connection: close\r\nContent-Length: 0\r\n\r\n").getBytes(UTF_8));
                return;
            }
            tunnels.add(head.toString().split(" ", 3)[1]);
            try (Socket service = new Socket(InetAddress.getLoopbackAddress(), port)) {
                client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
                Thread.ofVirtual().start(() -> copy(service, client));
                copy(client, service);
            }
        } catch (IOException _) {
            // The client sees its connection end.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has closed.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
