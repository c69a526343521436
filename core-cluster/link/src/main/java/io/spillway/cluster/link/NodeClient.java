package io.spillway.cluster.link;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.link.Connection.Response;
import org.jspecify.annotations.Nullable;

/** A blocking, thread-safe client of one other node, with a connection pool. */
public final class NodeClient implements AutoCloseable {
    /** A burst of requests keeps its connections. An idle one holds no buffers. */
    private static final int MAX_IDLE_CONNECTIONS = 1024;
    /** This is well below the idle timeouts of peers and firewalls. */
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeAddress address;
    private final Optional<NodeId> expected;
    private final SslContext tls;
    private final Deque<Connection> idle = new ArrayDeque<>();
    /** All open connections, idle or in use. */
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong handshakes = new AtomicLong();
    private boolean closed;

    /** @param expected the node that must answer */
    public NodeClient(NodeAddress address, NodeId expected, NodeCertificates certificates) {
        this(address, Optional.of(expected), mutualTls(certificates));
    }

    /** Creates a client that accepts any node of the cluster at the address. */
    public NodeClient(NodeAddress address, NodeCertificates certificates) {
        this(address, Optional.empty(), mutualTls(certificates));
    }

    /**
     * Creates a client for a joining node, which has no certificate and pins the cluster's
     * {@link NodeCertificates#fingerprint}.
     */
    public static NodeClient forJoining(NodeAddress address, byte[] authority) {
        return new NodeClient(address, Optional.empty(),
                SslContextBuilder.forClient().trustManager(NodeCertificates.trustManagerFor(authority)));
    }

    /** Accepts any certificate, so the caller must encrypt and authenticate the messages itself. */
    public static NodeClient unverified(NodeAddress address) {
        return new NodeClient(address, Optional.empty(),
                SslContextBuilder.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE));
    }

    private static SslContextBuilder mutualTls(NodeCertificates certificates) {
        return SslContextBuilder.forClient().keyManager(certificates.keyManager())
                .trustManager(certificates.trustManager());
    }

    private NodeClient(NodeAddress address, Optional<NodeId> expected, SslContextBuilder tls) {
        this.address = address;
        this.expected = expected;
        try {
            this.tls = Transport.tls(tls);
        } catch (SSLException e) {
            throw new IllegalStateException("both TLS providers support TLS 1.3", e);
        }
    }

    /** The number of connections opened so far. */
    public long handshakes() {
        return handshakes.get();
    }

    public NodeAddress address() {
        return address;
    }

    /**
     * Sends a request and returns the whole response.
     *
     * @param timeout the timeout for each part of the response
     * @throws RefusedCall if the peer rejects it
     * @throws ConnectException if it never reached the peer
     * @throws IOException if the outcome is unknown
     */
    public byte[] call(String method, String path, byte[] body, Duration timeout) throws IOException {
        try (StreamedResponse answer = open(method, path, body, timeout)) {
            return answer.body().readAllBytes();
        }
    }

    /** Sends a non-idempotent request on a new connection, and never retries it. */
    public byte[] callAtMostOnce(String path, byte[] body, Duration timeout) throws IOException {
        try (StreamedResponse answer = runOn(connect(timeout), connection -> send(connection, "POST", path, body,
                timeout))) {
            return answer.body().readAllBytes();
        }
    }

    /** A streamed response. */
    public interface StreamedResponse extends AutoCloseable {
        InboundBody body();

        /** Returns the connection to the pool if the response was read completely. */
        @Override
        void close();
    }

    /** Sends a request like {@link #call}, but streams the response. */
    public StreamedResponse open(String method, String path, byte[] body, Duration timeout) throws IOException {
        return withPooledConnection(timeout, connection -> send(connection, method, path, body, timeout));
    }

    private StreamedResponse send(Connection connection, String method, String path, byte[] body, Duration timeout)
            throws IOException {
        connection.send(method, path, body, timeout);
        return toResponse(connection, connection.response());
    }

    /**
     * Starts an upload, and waits for "100 Continue".
     *
     * @throws RefusedCall if the peer rejects it
     */
    public Upload upload(String path, Duration timeout) throws IOException {
        return withPooledConnection(timeout, connection -> begin(connection, path, timeout));
    }

    /**
     * Starts an upload, skipping the "100 Continue" round trip if the connection has just completed another. A
     * rejection then aborts both the upload and the connection.
     */
    public Upload uploadNext(String path, Duration timeout) throws IOException {
        return withPooledConnection(timeout, connection -> {
            if (!connection.hasJustUploaded()) {
                return begin(connection, path, timeout);
            }
            connection.beginUpload(path, timeout);
            return new Upload(connection);
        });
    }

    private interface Call<T> {
        T runOn(Connection connection) throws IOException;
    }

    /** Runs a call on a pooled connection, or on a new one if there is none or it is stale. */
    private <T> T withPooledConnection(Duration timeout, Call<T> call) throws IOException {
        Connection pooled = takeIdle();
        if (pooled != null) {
            try {
                return runOn(pooled, call);
            } catch (RefusedCall | InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                if (pooled.hasResponded()) {
                    throw e;
                }
                // The other node was restarted meanwhile: it has closed the connection, and the call did not arrive.
            }
        }
        return runOn(connect(timeout), call);
    }

    private static <T> T runOn(Connection connection, Call<T> call) throws IOException {
        try {
            return call.runOn(connection);
        } catch (RefusedCall e) {
            throw e;
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    private Upload begin(Connection connection, String path, Duration timeout) throws IOException {
        connection.beginUploadExpectingContinue(path, timeout);
        Response head = connection.response();
        if (head.status() != Connection.CONTINUE) {
            // The request stays incomplete, so the connection cannot carry another.
            try {
                throw head.status() / 100 == 2
                        ? new IOException(address + " responded before the upload was sent")
                        : refusal(head);
            } finally {
                connection.close();
            }
        }
        return new Upload(connection);
    }

    /** A running upload. Not thread-safe. */
    public final class Upload implements AutoCloseable {
        private final Connection connection;
        private final OutboundBody body;

        private Upload(Connection connection) {
            this.connection = connection;
            this.body = connection.uploadBody();
        }

        /** @throws RefusedCall if the other node has refused the upload meanwhile */
        public void write(ByteBuffer bytes) throws IOException {
            try {
                body.write(bytes);
            } catch (IOException e) {
                Optional<Response> early = connection.earlyResponse().filter(head -> head.status() / 100 != 2);
                throw early.isPresent() ? refusal(early.get()) : e;
            }
        }

        /** Ends the body with a trailer, and waits for the response. */
        public void end(String trailer, String value) throws IOException {
            body.end(trailer, value);
            try (StreamedResponse answer = toResponse(connection, connection.response())) {
                int _ = answer.body().read();
                connection.markUploaded();
            } catch (RefusedCall e) {
                throw e;
            } catch (IOException e) {
                connection.close();
                throw e;
            }
        }

        /** Aborts the upload unless it has ended. */
        @Override
        public void close() {
            if (!body.isEnded()) {
                connection.close();
            }
        }
    }

    private RefusedCall refusal(Response head) throws IOException {
        String why = new String(head.body().readNBytes(4096), StandardCharsets.UTF_8);
        return new RefusedCall(head.status(), why.isEmpty() ? address + " refused the request" : why);
    }

    private StreamedResponse toResponse(Connection connection, Response head) throws IOException {
        InboundBody body = head.body();
        if (head.status() / 100 != 2) {
            RefusedCall refusal = refusal(head);
            returnToPool(connection, body);
            throw refusal;
        }
        return new StreamedResponse() {
            private boolean isClosed;

            @Override
            public InboundBody body() {
                return body;
            }

            @Override
            public void close() {
                if (!isClosed) {
                    isClosed = true;
                    returnToPool(connection, body);
                }
            }
        };
    }

    private @Nullable Connection takeIdle() {
        synchronized (idle) {
            while (!idle.isEmpty() && !idle.getFirst().isReusable(MAX_IDLE_NANOS)) {
                idle.removeFirst().close();
            }
            return idle.pollLast();
        }
    }

    private void returnToPool(Connection connection, InboundBody body) {
        synchronized (idle) {
            if (body.isConsumed() && connection.staysOpen() && !closed && idle.size() < MAX_IDLE_CONNECTIONS) {
                connection.markIdle();
                idle.addLast(connection);
                return;
            }
        }
        connection.close();
    }

    private Connection connect(Duration timeout) throws IOException {
        try {
            return runOn(Connection.open(address, tls, timeout), connection -> {
                if (expected.isPresent() && !connection.peer().equals(expected)) {
                    throw new IOException(address + " is not node " + expected.get()
                            + "; if that one has moved, have it join again");
                }
                handshakes.incrementAndGet();
                open.add(connection);
                connection.whenClosed(() -> open.remove(connection));
                return connection;
            });
        } catch (IOException e) {
            ConnectException unreachable = new ConnectException(address + " cannot be reached: " + e.getMessage());
            unreachable.initCause(e);
            throw unreachable;
        }
    }

    /** Aborts all running calls, which would otherwise wait many minutes for a dead machine. */
    public void abortCalls() {
        open.forEach(Connection::abort);
    }

    @Override
    public void close() {
        synchronized (idle) {
            closed = true;
            idle.forEach(Connection::close);
            idle.clear();
        }
    }
}
