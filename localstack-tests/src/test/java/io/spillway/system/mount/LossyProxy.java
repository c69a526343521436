package io.spillway.system.mount;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
/** A TCP proxy that counts uploaded bytes, and can corrupt or refuse a request, or lose a response after the server has acted. */
final class LossyProxy implements AutoCloseable {
    final AtomicLong uploaded = new AtomicLong();
    /** The response to the next request that contains this text is lost. Null again once that has happened. */
    final AtomicReference<String> lose = new AtomicReference<>();
    /** The next occurrence of this text gets a bit flipped. Null again once that has happened. */
    final AtomicReference<String> corrupt = new AtomicReference<>();
    /** The next request that contains this text gets a 412 without reaching the server. */
    final AtomicReference<String> refuse = new AtomicReference<>();
    /** The next request that contains this text is answered as an unknown extension is. */
    final AtomicReference<String> decline = new AtomicReference<>();
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    LossyProxy(URI server) throws IOException {
        var _ = threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket upstream = new Socket(server.getHost(), server.getPort());
                AtomicBoolean lost = new AtomicBoolean();
                relay(client, upstream, request -> {
                    uploaded.addAndGet(request.length());
                    String marker = lose.get();
                    if (marker != null && request.contains(marker)) {
                        lose.set(null);
                        lost.set(true);
                    }
                    return true;
                });
                relay(upstream, client, _ -> !lost.get());
            }
        });
    }

    private void relay(Socket from, Socket to, Predicate<String> passes) {
        var _ = threads.submit(() -> {
            try (from; to) {
                byte[] buffer = new byte[1 << 16];
                int count;
                while ((count = from.getInputStream().read(buffer)) > 0
                        && passes.test(new String(buffer, 0, count, ISO_8859_1))) {
                    String request = new String(buffer, 0, count, ISO_8859_1);
                    if (answers(from, request, refuse, 412, "PreconditionFailed")
                            || answers(from, request, decline, 501, "NotImplemented")) {
                        continue;
                    }
                    String marker = corrupt.get();
                    int at = marker == null ? -1 : new String(buffer, 0, count, ISO_8859_1).indexOf(marker);
                    if (at >= 0 && corrupt.compareAndSet(marker, null)) {
                        buffer[at] ^= 1;
                    }
                    to.getOutputStream().write(buffer, 0, count);
                }
                return count;
            }
        });
    }

    private static boolean answers(Socket client, String request, AtomicReference<String> trigger, int status,
            String code) throws IOException {
        String marker = trigger.get();
        if (marker == null || !request.contains(marker)) {
            return false;
        }
        trigger.set(null);
        String error = "<Error><Code>" + code + "</Code></Error>";
        client.getOutputStream().write("HTTP/1.1 %d %s\r\nContent-Type: text/xml\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(status, code, error.length(), error).getBytes(ISO_8859_1));
        return true;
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
