package io.spillway.mount.s3;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

import io.spillway.line.pace.Backoff;

/**
 * The nodes of a store. Requests go to one node until it fails, then to the next. This is where requests are retried,
 * so a request may take effect although its final response reports a failed condition.
 */
public final class Endpoints {
    private static final int MAX_IDLE = 16;
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(40), Duration.ofSeconds(1));
    private static final Set<Integer> TRANSIENT = Set.of(408, 429, 500, 502, 503, 504);
    private static final Set<String> TRANSIENT_CODES = Set.of("InternalError", "ServiceUnavailable", "SlowDown",
            "RequestTimeout", "ConditionalRequestConflict", "OperationAborted", "BadDigest");

    private final List<URI> nodes;
    private final Signer signer;
    private final Optional<SSLContext> tls;
    private final Duration timeout;
    private final BlockingDeque<Connection> idle = new LinkedBlockingDeque<>(MAX_IDLE);
    private volatile URI current;
    /** Until a node has answered, a failure is most likely a wrong address, and is reported at once. */
    private volatile boolean reached;

    /** @param timeout how long a failing request is retried */
    public Endpoints(List<URI> nodes, Signer signer, Optional<SSLContext> tls, Duration timeout) {
        this.nodes = nodes.stream().distinct().toList();
        this.signer = signer;
        this.tls = tls;
        this.timeout = timeout;
        current = nodes.getFirst();
    }

    /** Reads a successful response. An I/O error in it repeats the request. */
    interface Handler<T> {
        T read(Connection response) throws IOException;
    }

    Xml document(Request request) throws IOException {
        return call(request, response -> {
            Xml document = Xml.parse(response.body);
            // A long copy or completion reports its failure after the status 200.
            if (document.name().equals("Error")) {
                throw failure(request, switch (document.text("Code")) {
                    case "PreconditionFailed" -> 412;
                    case "NoSuchKey" -> 404;
                    default -> 400;
                }, document);
            }
            return document;
        });
    }

    /** Returns the ETag of the response, or an empty string. */
    String send(Request request) throws IOException {
        return call(request, response -> response.header("etag"));
    }

    <T> T call(Request request, Handler<T> handler) throws IOException {
        return open(request, response -> {
            T result = handler.read(response);
            release(response);
            return result;
        });
    }

    /** The handler takes over the connection, and must release or close it. */
    <T> T open(Request request, Handler<T> handler) throws IOException {
        long start = System.nanoTime();
        for (int attempt = 0;; attempt++) {
            URI node = current;
            try {
                return attempt(node, request, handler);
            } catch (ErrnoException e) {
                throw e;
            } catch (IOException e) {
                if (attempt >= nodes.size() && (!reached || System.nanoTime() - start > timeout.toNanos())) {
                    throw e;
                }
                current = nodes.get((nodes.indexOf(node) + 1) % nodes.size());
                for (Connection stale = idle.poll(); stale != null; stale = idle.poll()) {
                    stale.close();
                }
                LockSupport.parkNanos(BACKOFF.after(attempt).toNanos());
            }
        }
    }

    private <T> T attempt(URI node, Request request, Handler<T> handler) throws IOException {
        Connection pooled = idle.pollFirst();
        Connection connection = pooled == null ? new Connection(node, tls) : pooled;
        IOException refusal;
        try {
            connection.exchange(signer.sign(request, connection.endpoint.getRawAuthority()), request.body);
            if (!reached && !TRANSIENT.contains(connection.status) && connection.header("x-amz-request-id").isEmpty()
                    && !connection.header("content-type").contains("xml")) {
                throw new IOException(connection.endpoint + " answered " + connection.status
                        + ", but not as S3 does; check that --endpoint names the S3 port");
            }
            reached = true;
            if (connection.status < 300) {
                return handler.read(connection);
            }
            boolean explained = !request.method.equals("HEAD") && connection.header("content-type").contains("xml");
            refusal = failure(request, connection.status, explained ? Xml.parse(connection.body) : Xml.EMPTY);
            release(connection);
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
        throw refusal;
    }

    private static IOException failure(Request request, int status, Xml error) {
        ErrnoException refusal = ErrnoException.of(status, error, request.object);
        return TRANSIENT.contains(status) || TRANSIENT_CODES.contains(error.text("Code"))
                ? new IOException(refusal.getMessage())
                : refusal;
    }

    void release(Connection connection) throws IOException {
        connection.body.close();
        if (connection.header("connection").equalsIgnoreCase("close") || !connection.endpoint.equals(current)
                || !idle.offerFirst(connection)) {
            connection.close();
        }
    }
}
