package io.spillway.bench.cloud;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

import io.spillway.bench.cloud.FakeBucket.Answer;
import io.spillway.bench.cloud.S3Request.Operation;

/**
 * An S3 service that is faster than those who send to it. It verifies lengths and checksums as S3 does, but no
 * signatures, and keeps nothing of large objects. It has one bucket, by whatever name, and counts what it is asked.
 */
public final class S3Fake implements AutoCloseable {
    private static final int BUFFER = 64 << 10;
    private static final Set<Operation> UPLOADS = EnumSet.of(Operation.PutObject, Operation.UploadPart);

    private final ServerSocket server;
    private final FakeBucket bucket = new FakeBucket();
    private Counters seen = new Counters();

    private S3Fake(ServerSocket server) {
        this.server = server;
    }

    private static final class Counters {
        private final CallCount calls = new CallCount();
        private long first;
        private long lastObject;
        private long bytes;
    }

    /** Listens on a free port of this machine. */
    public static S3Fake start() throws IOException {
        S3Fake fake = new S3Fake(new ServerSocket(0, 128, InetAddress.getLoopbackAddress()));
        Thread.ofPlatform().daemon().name("s3-fake").start(fake::accept);
        return fake;
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getLocalPort());
    }

    public synchronized void resetCounters() {
        seen = new Counters();
    }

    /** Returns the requests counted since {@link #resetCounters}. */
    public synchronized CallCount calls() {
        return seen.calls;
    }

    /** Bytes of objects since {@link #resetCounters}, without those of backups. */
    public synchronized long bytes() {
        return seen.bytes;
    }

    /**
     * Returns the time from the first request since {@link #resetCounters} to the last completed upload, excluding
     * backups.
     */
    public synchronized Duration time() {
        return Duration.ofNanos(seen.lastObject - seen.first);
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket client = server.accept();
                client.setTcpNoDelay(true);
                Thread.ofPlatform().daemon().name("s3-fake-connection").start(() -> serve(client));
            } catch (IOException _) {
                // Closed.
            }
        }
    }

    private void serve(Socket client) {
        try (client; InputStream in = new BufferedInputStream(client.getInputStream(), BUFFER)) {
            OutputStream out = client.getOutputStream();
            for (Optional<S3Request> next = S3Request.next(in); next.isPresent(); next = S3Request.next(in)) {
                S3Request request = next.get();
                recordStart();
                if (request.header("expect").isPresent()) {
                    out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                }
                Answer answer = bucket.answer(request);
                recordCompletion(request, answer);
                send(answer, out);
            }
        } catch (IOException _) {
            // The client has gone.
        }
    }

    private synchronized void recordStart() {
        seen.first = seen.first == 0 ? System.nanoTime() : seen.first;
    }

    private synchronized void recordCompletion(S3Request request, Answer answer) {
        Operation operation = request.operation();
        String about = request.key().isEmpty() ? request.query().getOrDefault("prefix", "") : request.key();
        seen.calls.add(operation.name(), UPLOADS.contains(operation), about, 1);
        if (CallCount.isBackup(about) || answer.status() != 200) {
            return;
        }
        if (UPLOADS.contains(operation)) {
            seen.bytes += Long.parseLong(request.header("x-amz-decoded-content-length")
                    .or(() -> request.header("content-length")).orElse("0"));
        }
        if (operation == Operation.PutObject || operation == Operation.CompleteMultipartUpload) {
            seen.lastObject = System.nanoTime();
        }
    }

    private static void send(Answer answer, OutputStream out) throws IOException {
        StringBuilder head = new StringBuilder(
                "HTTP/1.1 %d %s\r\nContent-Length: %d\r\n".formatted(answer.status(), "said", answer.length()));
        answer.headers().forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        byte[] first = head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
        byte[] whole = new byte[first.length + answer.body().length];
        System.arraycopy(first, 0, whole, 0, first.length);
        System.arraycopy(answer.body(), 0, whole, first.length, answer.body().length);
        out.write(whole);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
