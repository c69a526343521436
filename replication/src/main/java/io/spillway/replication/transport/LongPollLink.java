package io.spillway.replication.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message.Response;
import io.spillway.replication.protocol.Message.SiteRequest;
import io.spillway.replication.protocol.MessageFormat.Numbered;

/**
 * Sends requests to a site that cannot be dialled, such as one behind a firewall. That site polls for requests, and
 * returns each response with its next poll.
 */
public final class LongPollLink implements Link, AutoCloseable {
    /** Longer than any response takes while the peer is up. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** Proxies close connections on which nothing happens for a minute. */
    static final Duration MAX_POLL_HOLD = Duration.ofSeconds(20);
    /** How often a waiting poll checks for shutdown. */
    private static final Duration CLOSE_CHECK_INTERVAL = Duration.ofMillis(250);

    /** The other site runs this many pollers in every release. Each one either polls or works on a request. */
    public static final int POLLERS = 4;

    private final AtomicLong numbers;
    /** The serial numbers of the waiting polls. */
    private final NavigableSet<Long> polls = new ConcurrentSkipListSet<>();
    private final AtomicLong lastPoll = new AtomicLong();
    /** For each unanswered request that a poll has taken, the last poll that had arrived by then. */
    private final Map<Long, Long> delivered = new ConcurrentHashMap<>();
    /** The queue is bounded, because each request has a thread waiting for its response. */
    private final BlockingQueue<Numbered<SiteRequest>> queued = new LinkedBlockingQueue<>();
    private final Map<Long, CompletableFuture<Response>> unanswered = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /** @param first the first request number; random, so that no response from before a restart matches */
    public LongPollLink(long first) {
        numbers = new AtomicLong(first);
    }

    @Override
    public Response send(SiteRequest message) throws IOException {
        long number = numbers.incrementAndGet();
        CompletableFuture<Response> answer = new CompletableFuture<>();
        unanswered.put(number, answer);
        Numbered<SiteRequest> outgoing = new Numbered<>(number, message);
        queued.add(outgoing);
        try {
            return answer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("the other site has not polled for " + TIMEOUT.toSeconds() + " seconds", e);
        } catch (ExecutionException e) {
            throw new IOException("the other site did not answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted because the appliance is shutting down", e);
        } finally {
            boolean _ = queued.remove(outgoing);
            unanswered.remove(number);
            delivered.remove(number);
        }
    }

    /**
     * Holds a poll briefly until there is a request to deliver.
     *
     * @param last the peer's response to its previous request
     */
    public Optional<Numbered<SiteRequest>> handlePoll(Optional<Numbered<Response>> last) throws IOException {
        last.ifPresent(reply -> {
            CompletableFuture<Response> waiting = unanswered.get(reply.number());
            if (waiting != null) {
                waiting.complete(reply.message());
            }
        });
        long poll = register();
        try {
            long end = System.nanoTime() + MAX_POLL_HOLD.toNanos();
            Optional<Numbered<SiteRequest>> next = Optional.empty();
            while (next.isEmpty() && !closed && polls.contains(poll) && System.nanoTime() < end) {
                next = Optional.ofNullable(queued.poll(CLOSE_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
            }
            next.ifPresent(request -> delivered.put(request.number(), lastPoll.get()));
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted because the appliance is shutting down", e);
        } finally {
            polls.remove(poll);
        }
    }

    /**
     * Polls outlive a site that restarts. This retires them, and fails the requests that they took instead of awaiting
     * the timeout.
     */
    private synchronized long register() {
        long poll = lastPoll.incrementAndGet();
        polls.add(poll);
        if (polls.size() > POLLERS) {
            var _ = polls.pollFirst();
        }
        delivered.forEach((number, before) -> {
            if (polls.tailSet(before, false).size() == POLLERS) {
                delivered.remove(number);
                Optional.ofNullable(unanswered.get(number))
                        .ifPresent(answer -> answer.completeExceptionally(new IOException("the request was lost")));
            }
        });
        return poll;
    }

    /** Releases the waiting polls. */
    @Override
    public void close() {
        closed = true;
    }
}
