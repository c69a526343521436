package io.spillway.replication.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message.Answered;
import io.spillway.replication.protocol.Message.Said;
import io.spillway.replication.protocol.MessageFormat.Numbered;

/**
 * Sends requests to a site that cannot be dialled, such as one behind a firewall. That site polls for requests, and
 * returns each response with its next poll.
 */
public final class LongPollLink implements Link, AutoCloseable {
    /** Longer than any answer takes while the other site is there. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** Proxies close connections on which nothing happens for a minute. */
    private static final Duration HOLD = Duration.ofSeconds(20);
    /** Whether this site is stopping is looked up so often. */
    private static final Duration LOOK = Duration.ofMillis(250);

    private final AtomicLong numbers;
    /** Each belongs to a thread that waits for the answer. */
    private final BlockingQueue<Numbered<Said>> spoken = new LinkedBlockingQueue<>();
    private final Map<Long, CompletableFuture<Answered>> unanswered = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /** @param first number; a random one, so that no answer from before a restart fits */
    public LongPollLink(long first) {
        numbers = new AtomicLong(first);
    }

    @Override
    public Answered say(Said message) throws IOException {
        long number = numbers.incrementAndGet();
        CompletableFuture<Answered> answer = new CompletableFuture<>();
        unanswered.put(number, answer);
        Numbered<Said> words = new Numbered<>(number, message);
        spoken.add(words);
        try {
            return answer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("the other site has not asked for " + TIMEOUT.toSeconds() + " seconds", e);
        } catch (ExecutionException e) {
            throw new IOException("the other site did not answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted, since the appliance stops", e);
        } finally {
            boolean _ = spoken.remove(words);
            unanswered.remove(number);
        }
    }

    /**
     * Waits for something to be said, but not long.
     *
     * @param last the answer to what the other site heard last
     */
    public Optional<Numbered<Said>> listen(Optional<Numbered<Answered>> last) throws IOException {
        last.ifPresent(reply -> {
            CompletableFuture<Answered> waiting = unanswered.get(reply.number());
            if (waiting != null) {
                waiting.complete(reply.message());
            }
        });
        try {
            long end = System.nanoTime() + HOLD.toNanos();
            Optional<Numbered<Said>> next = Optional.empty();
            while (next.isEmpty() && !closed && System.nanoTime() < end) {
                next = Optional.ofNullable(spoken.poll(LOOK.toMillis(), TimeUnit.MILLISECONDS));
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted, since the appliance stops", e);
        }
    }

    /** Nobody is held any longer. */
    @Override
    public void close() {
        closed = true;
    }
}
