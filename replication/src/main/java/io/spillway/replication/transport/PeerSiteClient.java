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
import io.spillway.line.Lane;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.transport.PairKey.Call;
import io.spillway.replication.transport.PairKey.Place;
import io.spillway.replication.transport.PairKey.SealException;

/**
 * Calls the peer site at its S3 port. Each call is one short request, so that it passes proxies and firewalls. The
 * client stays with the endpoint that last responded, and moves to the next on failure.
 */
public final class PeerSiteClient implements AutoCloseable {
    private static final Pattern REASON = Pattern.compile("<Message>([^<]*)</Message>");
    /** The statuses with which an admin port or an unrelated server responds. */
    private static final Set<Integer> OTHER_PORT = Set.of(400, 401, 404, 405, 415);
    private static final Duration CONNECT = Duration.ofSeconds(5);

    /** Equals the S3 port's limit for a call, because a polling site receives requests as responses. */
    static final int MAX_ANSWER = 16 << 20;
    /** Bounds the memory of all concurrent responses, since a response is authenticated only once it is complete. */
    private static final int ALL_ANSWERS = MAX_ANSWER
            + Math.max(MAX_ANSWER, Message.Pieces.STREAMS * Message.Pieces.MAX_BYTES);
    /** The minimum heap cost of one part of a response. */
    private static final int LEAST_PART = 64;
    /** Only this much of an error response is searched for its message. */
    private static final int REFUSAL = 4 << 10;

    /** The first call after the peer restarts only learns its session, and another call may intervene. */
    private static final int TRIES = 3;
    /** The first byte of a response says whether the call was executed. */
    private static final byte NOT_NEW = 0;
    private static final byte DONE = 1;

    private final List<URI> endpoints;
    private final PairKey key;
    private final HttpClient http = ProxyLogin.httpClient().connectTimeout(CONNECT)
            .version(HttpClient.Version.HTTP_1_1).build();
    private final Semaphore room = new Semaphore(ALL_ANSWERS);
    private Place next = new Place(0, 0);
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
        for (int i = 0; i < TRIES; i++) {
            ByteBuffer answer = send(endpoint, path, message, timeout);
            if (answer.get() == DONE) {
                return answer;
            }
            Place there = new Place(answer.getLong(), answer.getLong());
            if (key.isOwn(there)) {
                throw new IOException("the other site's address " + endpoint
                        + " points to this appliance itself; correct it with: spillway site set-endpoint URL");
            }
            goOn(there);
        }
        throw new IOException(endpoint + " rejects this request as a replay; is there a second site that calls it?");
    }

    /** Builds the response to a call that was executed. */
    public static ByteBuffer[] done(ByteBuffer... message) {
        ByteBuffer[] answer = new ByteBuffer[message.length + 1];
        answer[0] = ByteBuffer.wrap(new byte[]{DONE});
        System.arraycopy(message, 0, answer, 1, message.length);
        return answer;
    }

    /** Builds the response to a replayed or stale call, with the sequence at which to continue. */
    public static ByteBuffer goOnAt(Place next) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES).put(NOT_NEW).putLong(next.session()).putLong(next.number())
                .flip();
    }

    private synchronized Place takePlace() {
        Place taken = next;
        next = new Place(taken.session(), taken.number() + 1);
        return taken;
    }

    /** Adopts the peer's sequence unless a concurrent call has already advanced past it. */
    private synchronized void goOn(Place there) {
        if (there.session() != next.session() || there.number() > next.number()) {
            next = there;
        }
    }

    private ByteBuffer send(URI endpoint, String path, ByteBuffer[] message, Duration timeout) throws IOException {
        Call call = key.seal(path, takePlace(), message);
        HttpRequest request = HttpRequest.newBuilder(endpoint.resolve(path)).timeout(timeout)
                .header("Authorization", PeerCall.SCHEME + call.ticket())
                .POST(new Sealed(call.sealed())).build();
        try (Body body = new Body()) {
            int status = statusOf(endpoint, request, body, timeout);
            Lane.answered(status);
            if (status != 200) {
                Matcher reason = REASON.matcher(body.begin());
                throw new IOException(endpoint + " answered with status " + status
                        + (status == 403
                                ? PeerCall.operation(path).equals(PeerCall.PAIR)
                                        ? ": the invitation is wrong, used, or older than an hour; make a new one there, in the same namespace,"
                                                + " with: spillway site invite"
                                        : ": it does not know this site"
                                : reason.find()
                                        ? ": " + reason.group(1)
                                        : OTHER_PORT.contains(status)
                                                ? ", so it is not a Spillway S3 port; check that it is not the admin port"
                                                : ""));
            }
            return key.openAnswer(call, body.whole());
        } catch (SealException e) {
            throw new IOException(endpoint + " is not the other site of this pair: " + e.getMessage(), e);
        }
    }

    /** The client's own publisher copies a body into buffers of 16 KiB, each of which takes a write and a change of threads. */
    private record Sealed(SealedBlocks.Sealing body) implements HttpRequest.BodyPublisher {
        private static final int PART = SealedBlocks.Sealing.PART;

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
    private int statusOf(URI endpoint, HttpRequest request, Body body, Duration timeout) throws IOException {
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
            throw new IOException(endpoint + " sent no valid response: " + (cause == null ? "" : cause.getMessage()), e);
        } finally {
            answer.cancel(true);
        }
    }

    /**
     * Collects a response. It reserves memory for the bytes received rather than those announced, and releases it on
     * close.
     */
    private final class Body implements Consumer<Optional<byte[]>>, AutoCloseable {
        private final List<byte[]> parts = new ArrayList<>();
        private int size;
        private int held;
        private boolean closed;

        @Override
        public synchronized void accept(Optional<byte[]> part) {
            int more = part.map(some -> some.length).orElse(0);
            if (closed || size + more > MAX_ANSWER || !room.tryAcquire(Math.max(more, LEAST_PART))) {
                throw new IllegalStateException(
                        "a response may have at most " + MAX_ANSWER + " bytes, and all concurrent responses at most " + ALL_ANSWERS);
            }
            part.ifPresent(parts::add);
            size += more;
            held += Math.max(more, LEAST_PART);
        }

        synchronized byte[] whole() {
            ByteBuffer whole = ByteBuffer.allocate(size);
            parts.forEach(whole::put);
            return whole.array();
        }

        synchronized String begin() {
            byte[] whole = whole();
            return new String(whole, 0, Math.min(whole.length, REFUSAL), StandardCharsets.UTF_8);
        }

        @Override
        public synchronized void close() {
            closed = true;
            parts.clear();
            room.release(held);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
