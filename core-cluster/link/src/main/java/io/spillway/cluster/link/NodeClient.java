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

/** Calls one other node. Used by many threads, each of which blocks; connections are kept for the next call. */
public final class NodeClient implements AutoCloseable {
    /** A burst of requests keeps its connections. An idle one holds no buffers. */
    private static final int KEPT = 1024;
    /** Well below the time after which the other side, or a firewall, gives an idle connection up. */
    private static final long KEPT_FOR = TimeUnit.SECONDS.toNanos(30);

    private final NodeAddress address;
    private final Optional<NodeId> expected;
    private final SslContext tls;
    private final Deque<Connection> idle = new ArrayDeque<>();
    /** Idle or in use. */
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong handshakes = new AtomicLong();
    private boolean closed;

    /** @param expected the node that must answer */
    public NodeClient(NodeAddress address, NodeId expected, NodeCertificates certificates) {
        this(address, Optional.of(expected), mutual(certificates));
    }

    /** For any node of the cluster that is at the address. */
    public NodeClient(NodeAddress address, NodeCertificates certificates) {
        this(address, Optional.empty(), mutual(certificates));
    }

    /** For a node that has no certificate yet: it knows the cluster by {@link NodeCertificates#fingerprint}. */
    public static NodeClient unknown(NodeAddress address, byte[] authority) {
        return new NodeClient(address, Optional.empty(),
                SslContextBuilder.forClient().trustManager(NodeCertificates.trusting(authority)));
    }

    /** Accepts any certificate, so the caller must encrypt and authenticate the messages itself. */
    public static NodeClient unverified(NodeAddress address) {
        return new NodeClient(address, Optional.empty(),
                SslContextBuilder.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE));
    }

    private static SslContextBuilder mutual(NodeCertificates certificates) {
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
     * Calls and waits for the whole answer.
     *
     * @param patience for each part of the answer
     * @throws RefusedCall if the other node does not do it
     * @throws ConnectException if the call has not reached it
     * @throws IOException if no answer came; then it may have been done
     */
    public byte[] call(String method, String path, byte[] body, Duration patience) throws IOException {
        try (Answer answer = open(method, path, body, patience)) {
            return answer.body().readAllBytes();
        }
    }

    /** As {@link #call}, for what must not be done twice: it is never sent again, and not over a connection that may have ended. */
    public byte[] once(String path, byte[] body, Duration patience) throws IOException {
        try (Answer answer = over(connect(patience), connection -> send(connection, "POST", path, body, patience))) {
            return answer.body().readAllBytes();
        }
    }

    /** An answer that is read as it comes. */
    public interface Answer extends AutoCloseable {
        InboundBody body();

        /** Gives the connection back if the answer was read to its end. */
        @Override
        void close();
    }

    /** As {@link #call}, for large answers. */
    public Answer open(String method, String path, byte[] body, Duration patience) throws IOException {
        return first(patience, connection -> send(connection, method, path, body, patience));
    }

    private Answer send(Connection connection, String method, String path, byte[] body, Duration patience)
            throws IOException {
        connection.send(method, path, body, patience);
        return answer(connection, connection.response());
    }

    /**
     * Begins to send something large; returns when the other node wants it.
     *
     * @throws RefusedCall if it does not
     */
    public Upload upload(String path, Duration patience) throws IOException {
        return first(patience, connection -> begin(connection, path, patience));
    }

    /**
     * As {@link #upload}, for one of many in a row. It does not ask first where the other node has just taken one, which saves a
     * round trip. If that node refuses it then, the upload breaks off, and so does the connection.
     */
    public Upload uploadNext(String path, Duration patience) throws IOException {
        return first(patience, connection -> {
            if (!connection.hasJustUploaded()) {
                return begin(connection, path, patience);
            }
            connection.announce(path, patience);
            return new Upload(connection);
        });
    }

    private interface Call<T> {
        T over(Connection connection) throws IOException;
    }

    /** Over a connection that was kept, if there is one. */
    private <T> T first(Duration patience, Call<T> call) throws IOException {
        Connection kept = takeIdle();
        if (kept != null) {
            try {
                return over(kept, call);
            } catch (RefusedCall | InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                if (kept.hasHeard()) {
                    throw e;
                }
                // The other node was restarted meanwhile: it has closed the connection, and the call did not arrive.
            }
        }
        return over(connect(patience), call);
    }

    private static <T> T over(Connection connection, Call<T> call) throws IOException {
        try {
            return call.over(connection);
        } catch (RefusedCall e) {
            throw e;
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    private Upload begin(Connection connection, String path, Duration patience) throws IOException {
        connection.ask(path, patience);
        Response head = connection.response();
        if (head.status() != Connection.CONTINUE) {
            // The request stays incomplete, so the connection cannot carry another.
            try {
                throw head.status() / 100 == 2
                        ? new IOException(address + " answered before it was asked to")
                        : refusal(head);
            } finally {
                connection.close();
            }
        }
        return new Upload(connection);
    }

    /** A body on its way. Used by one thread at a time. */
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

        /** Ends the body with a line behind it, and waits for the answer. */
        public void end(String trailer, String value) throws IOException {
            body.end(trailer, value);
            try (Answer answer = answer(connection, connection.response())) {
                int _ = answer.body().read();
                connection.uploaded();
            } catch (RefusedCall e) {
                throw e;
            } catch (IOException e) {
                connection.close();
                throw e;
            }
        }

        /** Breaks it off, unless it was ended. */
        @Override
        public void close() {
            if (!body.isEnded()) {
                connection.close();
            }
        }
    }

    private RefusedCall refusal(Response head) throws IOException {
        String why = new String(head.body().readNBytes(4096), StandardCharsets.UTF_8);
        return new RefusedCall(head.status(), why.isEmpty() ? address + " refuses it" : why);
    }

    private Answer answer(Connection connection, Response head) throws IOException {
        InboundBody body = head.body();
        if (head.status() / 100 != 2) {
            RefusedCall refusal = refusal(head);
            giveBack(connection, body);
            throw refusal;
        }
        return new Answer() {
            private boolean isClosed;

            @Override
            public InboundBody body() {
                return body;
            }

            @Override
            public void close() {
                if (!isClosed) {
                    isClosed = true;
                    giveBack(connection, body);
                }
            }
        };
    }

    private @Nullable Connection takeIdle() {
        synchronized (idle) {
            while (!idle.isEmpty() && !idle.getFirst().isReusable(KEPT_FOR)) {
                idle.removeFirst().close();
            }
            return idle.pollLast();
        }
    }

    private void giveBack(Connection connection, InboundBody body) {
        synchronized (idle) {
            if (body.isConsumed() && connection.staysOpen() && !closed && idle.size() < KEPT) {
                connection.markIdle();
                idle.addLast(connection);
                return;
            }
        }
        connection.close();
    }

    private Connection connect(Duration patience) throws IOException {
        try {
            return over(Connection.open(address, tls, patience), connection -> {
                if (expected.isPresent() && !connection.peer().equals(expected)) {
                    throw new IOException(address + " is another node than " + expected.get()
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

    /** Ends all calls on their way. A machine that is gone never tells, and whoever sends to it would wait for many minutes. */
    public void hangUp() {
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
