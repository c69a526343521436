package io.spillway.cluster.link;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.link.Connection.Head;
import org.jspecify.annotations.Nullable;

/** Calls one other node. Used by many threads, each of which blocks; connections are kept for the next call. */
public final class NodeClient implements AutoCloseable {
    private static final int KEPT = 16;
    /** Well below the time after which the other side, or a firewall, gives an idle connection up. */
    private static final long KEPT_FOR = TimeUnit.SECONDS.toNanos(30);
    private static final Duration CONNECT = Duration.ofSeconds(2);

    private final NodeAddress address;
    private final Optional<NodeId> expected;
    private final SSLContext tls;
    private final Deque<Connection> idle = new ArrayDeque<>();
    /** Under the connections, also of those in use. */
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private boolean closed;

    /** @param expected the node that must answer */
    public NodeClient(NodeAddress address, NodeId expected, NodeCertificates certificates) {
        this(address, Optional.of(expected), certificates.context());
    }

    /** For any node of the cluster that is at the address. */
    public NodeClient(NodeAddress address, NodeCertificates certificates) {
        this(address, Optional.empty(), certificates.context());
    }

    /** For a node that has no certificate yet: it knows the cluster by {@link NodeCertificates#fingerprint}. */
    public static NodeClient unknown(NodeAddress address, byte[] authority) {
        return new NodeClient(address, Optional.empty(), NodeCertificates.trusting(authority));
    }

    /** Accepts any certificate, so the caller must encrypt and authenticate the messages itself. */
    public static NodeClient unverified(NodeAddress address) {
        return new NodeClient(address, Optional.empty(),
                NodeCertificates.context(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0]));
    }

    NodeClient(NodeAddress address, Optional<NodeId> expected, SSLContext tls) {
        this.address = address;
        this.expected = expected;
        this.tls = tls;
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
        InputStream body();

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
        return answer(connection, connection.head());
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
            } catch (RefusedCall | SocketTimeoutException e) {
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
        Head head = connection.head();
        if (head.status() != Connection.CONTINUE) {
            try (Answer _ = answer(connection, head)) {
                throw new IOException(address + " answered before it was asked to");
            }
        }
        return new Upload(connection);
    }

    /** A body on its way. Used by one thread at a time. */
    public final class Upload implements AutoCloseable {
        private final Connection connection;
        private boolean isOver;

        private Upload(Connection connection) {
            this.connection = connection;
        }

        public void write(byte[] bytes, int from, int length) throws IOException {
            connection.sendPart(bytes, from, length);
        }

        /** Ends the body with a line behind it, and waits for the answer. */
        public void end(String trailer, String value) throws IOException {
            connection.sendEnd(trailer, value);
            isOver = true;
            try (Answer answer = answer(connection, connection.head())) {
                int _ = answer.body().readAllBytes().length;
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
            if (!isOver) {
                connection.close();
            }
        }
    }

    private Answer answer(Connection connection, Head head) throws IOException {
        InputStream body = connection.body(head);
        if (head.status() / 100 != 2) {
            String why = new String(body.readNBytes(4096), StandardCharsets.UTF_8);
            giveBack(connection);
            throw new RefusedCall(head.status(), why.isEmpty() ? address + " refuses it" : why);
        }
        return new Answer() {
            @Override
            public InputStream body() {
                return body;
            }

            @Override
            public void close() {
                giveBack(connection);
            }
        };
    }

    private @Nullable Connection takeIdle() {
        synchronized (idle) {
            while (true) {
                Connection last = idle.pollLast();
                if (last == null || System.nanoTime() - last.idleSince() < KEPT_FOR) {
                    return last;
                }
                last.close();
            }
        }
    }

    private void giveBack(Connection connection) {
        synchronized (idle) {
            if (connection.isReusable() && !closed && idle.size() < KEPT) {
                idle.addLast(connection);
                return;
            }
        }
        connection.close();
    }

    private Connection connect(Duration patience) throws IOException {
        Connection.Wire plain = new Connection.Wire();
        try {
            plain.setTcpNoDelay(true);
            plain.connect(address.socket(), Math.toIntExact(Math.min(CONNECT.toMillis(), patience.toMillis())));
            SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, address.host(), address.port(),
                    true);
            socket.setSoTimeout(Math.toIntExact(patience.toMillis()));
            socket.startHandshake();
            Optional<NodeId> there = NodeCertificates.nodeOf(socket.getSession().getPeerCertificates());
            if (expected.isPresent() && !there.equals(expected)) {
                throw new IOException(address + " is another node than " + expected.get()
                        + "; if that one has moved, have it join again");
            }
            open.add(plain);
            return new Connection(socket, plain, () -> open.remove(plain));
        } catch (IOException e) {
            plain.close();
            ConnectException unreachable = new ConnectException(address + " cannot be reached: " + e.getMessage());
            unreachable.initCause(e);
            throw unreachable;
        }
    }

    /** Ends all calls on their way. A machine that is gone never tells, and whoever sends to it would wait for many minutes. */
    public void hangUp() {
        for (Socket socket : open) {
            try {
                socket.close();
            } catch (IOException _) {
                // It has ended already.
            }
        }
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
