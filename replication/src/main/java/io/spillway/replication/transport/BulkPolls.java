package io.spillway.replication.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Response;
import io.spillway.replication.protocol.Message.SiteRequest;
import io.spillway.replication.protocol.MessageFormat;
import io.spillway.replication.protocol.MessageFormat.Numbered;

/**
 * Sends object data to a site that cannot be dialled, through its {@link BulkPollers}. Heartbeats and sections keep the
 * pollers of the {@link LongPollLink} to themselves. Each poller has a number, so its next poll tells at once whether a
 * request was lost.
 */
public final class BulkPolls implements Link, AutoCloseable {
    /** Pollers stop when idle or failing, so the peer is asked to start them at this interval while requests wait. */
    private static final Duration POLLER_REQUEST_INTERVAL = Duration.ofSeconds(1);

    private final Link control;
    private final Executor threads;
    private final AtomicLong numbers;
    private final AtomicBoolean reminding = new AtomicBoolean();
    /** The queue is bounded, because each request has a thread waiting for its response. */
    private final Deque<Request> queued = new ArrayDeque<>();
    /** The newest idle poll is used first, because its connection has the widest congestion window. */
    private final SequencedMap<Byte, CompletableFuture<Optional<Request>>> idle = new LinkedHashMap<>();
    private final Map<Byte, Request> delivered = new HashMap<>();
    private boolean closed;

    private record Request(long number, SiteRequest message, CompletableFuture<Response> handlePoll) {}

    /** @param first the first request number; random, so that no response from before a restart matches */
    public BulkPolls(Link control, Executor threads, long first) {
        this.control = control;
        this.threads = threads;
        this.numbers = new AtomicLong(first);
    }

    @Override
    public Response send(SiteRequest message) throws IOException {
        if (!(message instanceof Message.Pieces)) {
            return control.send(message);
        }
        Request request = new Request(numbers.incrementAndGet(), message, new CompletableFuture<>());
        try {
            synchronized (this) {
                queued.add(request);
                assignRequests();
            }
            for (long left = LongPollLink.TIMEOUT.dividedBy(POLLER_REQUEST_INTERVAL);; left--) {
                requestPollers();
                try {
                    return request.handlePoll.get(POLLER_REQUEST_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    if (left == 1) {
                        throw new IOException(
                                "the other site has not answered for " + LongPollLink.TIMEOUT.toSeconds() + " seconds",
                                e);
                    }
                }
            }
        } catch (ExecutionException e) {
            throw new IOException("the connection to the other site broke", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the request was cancelled", e);
        } finally {
            synchronized (this) {
                queued.removeIf(other -> other.number == request.number);
                delivered.values().removeIf(other -> other.number == request.number);
            }
        }
    }

    private void requestPollers() {
        if (reminding.compareAndSet(false, true)) {
            threads.execute(() -> {
                try {
                    var _ = control.send(new Message.StartFetching());
                    Thread.sleep(POLLER_REQUEST_INTERVAL);
                } catch (IOException | InterruptedException _) {
                    // A request that still waits asks for pollers again, or reports its timeout.
                } finally {
                    reminding.set(false);
                }
            });
        }
    }

    private void assignRequests() {
        while (!queued.isEmpty() && !idle.isEmpty()) {
            var poll = idle.pollLastEntry();
            if (poll.getValue().complete(Optional.of(queued.getFirst()))) {
                delivered.put(poll.getKey(), queued.removeFirst());
            }
        }
    }

    /** Accepts a poller's response to its last request, and holds the poll briefly for the next request. */
    public ByteBuffer[] handlePoll(ByteBuffer call) throws IOException {
        byte poller = call.get();
        CompletableFuture<Optional<Request>> next = register(poller,
                MessageFormat.decodeNumbered(call, Response.class));
        try {
            return MessageFormat.encode(next.get().map(request -> new Numbered<>(request.number, request.message)));
        } catch (InterruptedException | ExecutionException e) {
            next.complete(Optional.empty());
            throw new IOException("interrupted because the appliance is shutting down", e);
        }
    }

    private synchronized CompletableFuture<Optional<Request>> register(byte poller,
            Optional<Numbered<Response>> reply) {
        Request last = delivered.remove(poller);
        if (last != null) {
            reply.filter(answer -> answer.number() == last.number).ifPresentOrElse(
                    answer -> last.handlePoll.complete(answer.message()),
                    () -> last.handlePoll.completeExceptionally(new IOException("the request was lost")));
        }
        Optional.ofNullable(idle.remove(poller)).ifPresent(stale -> stale.complete(Optional.empty()));
        CompletableFuture<Optional<Request>> next = new CompletableFuture<>();
        idle.put(poller, next);
        assignRequests();
        return next.completeOnTimeout(Optional.empty(), closed ? 0 : LongPollLink.MAX_POLL_HOLD.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    @Override
    public synchronized void close() {
        closed = true;
        idle.values().forEach(poll -> poll.complete(Optional.empty()));
    }
}
