package io.spillway.replication.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.access.ProxyLogin;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.line.Lane;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.MessageFormat;
import io.spillway.replication.transport.PairKey.Call;
import io.spillway.replication.transport.PairKey.CallSequence;
import io.spillway.replication.transport.PairKey.SealException;

/**
 * Calls the peer site at its S3 port. Each call is one short request, so that it passes proxies and firewalls. The
 * client stays with the endpoint that last responded, and moves to the next on failure.
 */
public final class PeerSiteClient implements AutoCloseable {
    private static final Pattern REASON = Pattern.compile("<Message>([^<]*)</Message>");
    /** The statuses with which an admin port or an unrelated server responds. */
    private static final Set<Integer> WRONG_PORT_STATUSES = Set.of(400, 401, 404, 405, 415);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** Equals the S3 port's limit for a call, because a polling site receives requests as responses. */
    static final int MAX_RESPONSE_BYTES = 16 << 20;
    /** Bounds the memory of all concurrent responses, since a response is authenticated only once it is complete. */
    private static final int MAX_TOTAL_RESPONSE_BYTES = MAX_RESPONSE_BYTES
            + Math.max(MAX_RESPONSE_BYTES, Message.Pieces.STREAMS * Message.Pieces.MAX_BYTES);
    /** The minimum heap cost of one part of a response. */
    private static final int MIN_PART_BYTES = 64;
    /** Only this much of an error response is searched for its message. */
    private static final int MAX_ERROR_BYTES = 4 << 10;

    /** The first call after the peer restarts only learns its session, and another call may intervene. */
    private static final int MAX_ATTEMPTS = 3;
    /** The first byte of a response says whether the call was executed. */
    private static final byte NOT_NEW = 0;
    private static final byte DONE = 1;

    private final List<URI> endpoints;
    private final PairKey key;
    private final HttpClient http = ProxyLogin.httpClient().connectTimeout(CONNECT_TIMEOUT)
            .version(HttpClient.Version.HTTP_1_1).build();
    private final Semaphore responseMemory = new Semaphore(MAX_TOTAL_RESPONSE_BYTES);
    private CallSequence next = new CallSequence(0, 0);
    private volatile URI endpoint;

    /** @param endpoints at least one */
    public PeerSiteClient(List<URI> endpoints, PairKey key) {
        this.endpoints = endpoints;
        this.endpoint = endpoints.getFirst();
        this.key = key;
    }

    /** The connection failed, so the call was not delivered. */
    private static final class Unreachable extends IOException {
        Unreachable(URI endpoint, Throwable cause) {
            super(endpoint + " cannot be reached", cause);
        }
    }

    /** Sends a request, and fails as {@link #call} does. */
    public Message.Response request(NamespaceName namespace, Duration timeout, Message.SiteRequest request)
            throws IOException {
        return MessageFormat.decode(
                call(PeerCall.path(PeerCall.REQUEST, namespace), timeout, MessageFormat.encode(request)),
                Message.Response.class);
    }

    /** @throws IOException if no answer came; the call may have been carried out */
    public ByteBuffer call(String path, Duration timeout, ByteBuffer... message) throws IOException {
        for (int tried = 1;; tried++) {
            URI called = endpoint;
            try {
                return call(called, path, timeout, message);
            } catch (IOException e) {
                endpoint = endpoints.get((endpoints.indexOf(called) + 1) % endpoints.size());
                if (!(e instanceof Unreachable) || tried == endpoints.size()) {
                    throw e;
                }
            }
        }
    }

    private ByteBuffer call(URI endpoint, String path, Duration timeout, ByteBuffer... message) throws IOException {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            ByteBuffer answer = send(endpoint, path, message, timeout);
            if (answer.get() == DONE) {
                return answer;
            }
            CallSequence there = new CallSequence(answer.getLong(), answer.getLong());
            if (key.isOwnSession(there)) {
                throw new IOException("the other site's address " + endpoint
                        + " points to this appliance itself; correct it with: spillway site set-endpoint URL");
            }
            resynchronize(there);
        }
        throw new IOException(endpoint + " rejects this request as a replay; is there a second site that calls it?");
    }

    /** Builds the response to a call that was executed. */
    public static ByteBuffer[] successResponse(ByteBuffer... message) {
        ByteBuffer[] answer = new ByteBuffer[message.length + 1];
        answer[0] = ByteBuffer.wrap(new byte[]{DONE});
        System.arraycopy(message, 0, answer, 1, message.length);
        return answer;
    }

    /** Builds the response to a replayed or stale call, with the sequence at which to continue. */
    public static ByteBuffer resyncResponse(CallSequence next) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES).put(NOT_NEW).putLong(next.session()).putLong(next.number())
                .flip();
    }

    private synchronized CallSequence nextSequence() {
        CallSequence taken = next;
        next = new CallSequence(taken.session(), taken.number() + 1);
        return taken;
    }

    /** Adopts the peer's sequence unless a concurrent call has already advanced past it. */
    private synchronized void resynchronize(CallSequence there) {
        if (there.session() != next.session() || there.number() > next.number()) {
            next = there;
        }
    }

    private ByteBuffer send(URI endpoint, String path, ByteBuffer[] message, Duration timeout) throws IOException {
        Call call = key.seal(path, nextSequence(), message);
        HttpRequest request = HttpRequest.newBuilder(endpoint.resolve(path)).timeout(timeout)
                .header("Authorization", PeerCall.SCHEME + call.ticket())
                .POST(new SealedPublisher(call.sealed())).build();
        try (ResponseBody body = new ResponseBody(responseMemory)) {
            int status = sendAndAwait(endpoint, request, body, timeout);
            Lane.answered(status);
            if (status != 200) {
                Matcher reason = REASON.matcher(body.errorText());
                throw new IOException(endpoint + " answered with status " + status
                        + (status == 403
                                ? PeerCall.operation(path).equals(PeerCall.PAIR)
                                        ? ": the invitation is wrong, used, or older than an hour; make a new one"
                                                + " there, in the same namespace,"
                                                + " with: spillway site invite"
                                        : ": it does not know this site"
                                : reason.find()
                                        ? ": " + reason.group(1)
                                        : WRONG_PORT_STATUSES.contains(status)
                                                ? ", so it is not a Spillway S3 port; check that it is not"
                                                        + " the admin port"
                                                : ""));
            }
            return key.openAnswer(call, body.toBytes());
        } catch (SealException e) {
            throw new IOException(endpoint + " is not the other site of this pair: " + e.getMessage(), e);
        }
    }

    /**
     * The client's own publisher copies a body into buffers of 16 KiB, each of which takes a write and a change of
     * threads.
     */
    private record SealedPublisher(SealedBlocks.Sealing body) implements HttpRequest.BodyPublisher {
        private static final int PART = SealedBlocks.Sealing.PART_BYTES;

        @Override
        public long contentLength() {
            return body.length();
        }

        @Override
        public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
            subscriber.onSubscribe(new Flow.Subscription() {
                private final AtomicInteger next = new AtomicInteger();

                // The client asks for one part after the other.
                @Override
                public void request(long parts) {
                    for (long i = 0; i < parts; i++) {
                        int at = next.getAndAdd(PART);
                        if (at < 0 || at >= body.length()) {
                            return;
                        }
                        subscriber.onNext(body.part(at));
                        if (at + PART >= body.length()) {
                            subscriber.onComplete();
                        }
                    }
                }

                @Override
                public void cancel() {
                    next.set(body.length());
                }
            });
        }
    }

    /** Waits for the whole response. The HTTP client's timeout covers only the headers, and a body may never end. */
    private int sendAndAwait(URI endpoint, HttpRequest request, ResponseBody body, Duration timeout)
            throws IOException {
        CompletableFuture<HttpResponse<Void>> answer = http.sendAsync(request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(body));
        try {
            // Allow twice the timeout: a long poll may use one for the headers, and a slow link another for the body.
            return answer.get(2 * timeout.toMillis(), TimeUnit.MILLISECONDS).statusCode();
        } catch (TimeoutException e) {
            throw new IOException(endpoint + " timed out while sending its response", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted because the appliance is shutting down", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException) {
                throw new Unreachable(endpoint, e);
            }
            throw new IOException(endpoint + " sent no valid response: " + (cause == null ? "" : cause.getMessage()),
                    e);
        } finally {
            answer.cancel(true);
        }
    }

    /**
     * Collects a response. It reserves memory for the bytes received rather than those announced, and releases it on
     * close. It must not refer to the enclosing client: the JDK's cleaner keeps an HTTP client's last exchanges for as
     * long as that HTTP client is reachable, so such a reference would keep both in memory for ever.
     */
    private static final class ResponseBody implements Consumer<Optional<byte[]>>, AutoCloseable {
        private final Semaphore responseMemory;
        private final List<byte[]> parts = new ArrayList<>();
        private int size;
        private int held;
        private boolean closed;

        ResponseBody(Semaphore responseMemory) {
            this.responseMemory = responseMemory;
        }

        @Override
        public synchronized void accept(Optional<byte[]> part) {
            int more = part.map(some -> some.length).orElse(0);
            if (closed || size + more > MAX_RESPONSE_BYTES || !responseMemory.tryAcquire(Math.max(more,
                    MIN_PART_BYTES))) {
                throw new IllegalStateException(
                        "a response may have at most " + MAX_RESPONSE_BYTES
                                + " bytes, and all concurrent responses at most " + MAX_TOTAL_RESPONSE_BYTES);
            }
            part.ifPresent(parts::add);
            size += more;
            held += Math.max(more, MIN_PART_BYTES);
        }

        synchronized byte[] toBytes() {
            ByteBuffer whole = ByteBuffer.allocate(size);
            parts.forEach(whole::put);
            return whole.array();
        }

        synchronized String errorText() {
            byte[] whole = toBytes();
            return new String(whole, 0, Math.min(whole.length, MAX_ERROR_BYTES), StandardCharsets.UTF_8);
        }

        @Override
        public synchronized void close() {
            closed = true;
            parts.clear();
            responseMemory.release(held);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
