package io.spillway.system.thrasher;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** A TCP connection path on loopback that can be cut or slowed. */
final class Relay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    volatile boolean cut;
    volatile Duration latency = Duration.ZERO;

    Relay(Supplier<URI> server) throws IOException {
        var _ = threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                var _ = threads.submit(() -> {
                    try (client; Socket upstream = new Socket(server.get().getHost(), server.get().getPort())) {
                        var _ = threads.submit(() -> copy(upstream, client));
                        return copy(client, upstream);
                    }
                });
            }
        });
    }

    private Void copy(Socket from, Socket to) throws IOException, InterruptedException {
        try (from; to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[1 << 18];
            int count;
            while ((count = from.getInputStream().read(buffer)) > 0 && !cut) {
                Thread.sleep(latency);
                to.getOutputStream().write(buffer, 0, count);
            }
            return null;
        }
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + listener.getLocalPort());
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
