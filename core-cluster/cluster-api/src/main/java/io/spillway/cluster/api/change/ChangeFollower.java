package io.spillway.cluster.api.change;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Backoff;
import io.spillway.line.pace.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the events of one bucket to one webhook or function, at least once and in order for each key. The change log
 * is the queue: a window of it is in memory, and the acknowledged position stays before the oldest unfinished event.
 * One thread owns all state; attempts run on others and report back.
 */
public final class ChangeFollower<E> {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeFollower.class);
    private static final int PAGE_SIZE = 256;
    /** After this many deferrals in a row, one attempt at a time probes whether their cause has ended. */
    private static final int MAX_DEFERRALS = 8;
    private static final long MAX_POLL_NANOS = Duration.ofMillis(200).toNanos();
    private static final long MIN_POLL_NANOS = Duration.ofMillis(10).toNanos();

    private final ChangeLog log;
    private final String follower;
    private final ContainerRef bucket;
    private final Receiver<E> receiver;
    private final Limits limits;
    private final Ticker ticker;
    private final long started;
    private final Map<String, KeyQueue> queuesByKey = new HashMap<>();
    /** The keys that have events but no running attempt. */
    private final Queue<KeyQueue> waiting = new PriorityQueue<>(Comparator.comparingLong(queue -> queue.due));
    private final BlockingQueue<Runnable> completions = new LinkedBlockingQueue<>();
    private long readPosition;
    private long acknowledgedPosition;
    private long nextRead;
    private long nextProbe;
    private long pollNanos = MIN_POLL_NANOS;
    private int queuedEvents;
    private int runningAttempts;
    private int deferrals;
    private int probes;
    private String lastDeferred = "";
    private Optional<Feed<Change>> end = Optional.empty();
    private volatile Backlog backlog = Backlog.NONE;

    /**
     * {@code DEAD} gives an event up, {@code RETRY} blames the event, and {@code DEFERRED} blames what may affect all
     * events.
     */
    public enum Verdict {
        DONE, DEAD, RETRY, DEFERRED
    }

    public interface Receiver<E> {
        /**
         * Reloads the rules. It follows each read, so that no change is judged by rules that were replaced before it.
         */
        void refresh() throws ObjectStoreException;

        /** The event of an object's change, if the receiver wants it. */
        Optional<E> select(Change change) throws ObjectStoreException;

        /** Called concurrently for different keys, with the event's number of {@code RETRY} verdicts so far. */
        Verdict attempt(E event, int failures) throws InterruptedException;
    }

    /**
     * @param window how many events may wait in memory
     * @param deferral between the attempts of a deferred event
     * @param probe between any attempts while all are deferred
     */
    public record Limits(int inFlight, IntSupplier window, Backoff deferral, Backoff probe) {}

    /** @param changes includes unread ones that may match no rule */
    public record Backlog(long changes, Instant oldest) {
        public static final Backlog NONE = new Backlog(0, Instant.MAX);

        public Backlog plus(Backlog other) {
            return new Backlog(changes + other.changes, oldest.isBefore(other.oldest) ? oldest : other.oldest);
        }
    }

    private record Queued<E>(long position, E event) {}

    /** The unfinished events of one key. */
    private final class KeyQueue {
        final String key;
        final Deque<Queued<E>> events = new ArrayDeque<>(1);
        long due;
        int failures;
        int deferred;
        boolean failing;
        /** The key's events after this position were evicted from the window, and must be read again. */
        OptionalLong evictedAfter = OptionalLong.empty();

        KeyQueue(String key) {
            this.key = key;
        }

        long finishedThrough() {
            return events.isEmpty() ? evictedAfter.orElseThrow() : events.getFirst().position - 1;
        }
    }

    public ChangeFollower(ChangeLog log, String follower, ContainerRef bucket, Receiver<E> receiver, Limits limits,
            Ticker ticker) {
        this.log = log;
        this.follower = follower;
        this.bucket = bucket;
        this.receiver = receiver;
        this.limits = limits;
        this.ticker = ticker;
        this.started = ticker.nanos();
    }

    public Backlog backlog() {
        return backlog;
    }

    /** Returns the change log's last reply if it has dropped this follower or does not know it. */
    public Optional<Feed<Change>> finalFeed() {
        return end;
    }

    /**
     * Reads one page and delivers what is due, for a thread that serves many buckets. Returns whether it has read or
     * finished anything.
     */
    public boolean deliverPage(Duration longest) throws ObjectStoreException, InterruptedException {
        if (!mayAttempt()) {
            return false;
        }
        long deadline = now() + longest.toNanos();
        long before = readPosition + acknowledgedPosition;
        readAhead();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            startDue(threads);
            while (runningAttempts > 0) {
                completions.take().run();
                if (now() < deadline) {
                    startDue(threads);
                }
            }
        }
        checkpoint();
        return readPosition + acknowledgedPosition > before;
    }

    /** Delivers events until the change log drops this follower. No attempt outlives the call. */
    public void run() throws ObjectStoreException, InterruptedException {
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            long nextCheckpoint = 0;
            while (end.isEmpty()) {
                if (now() >= nextRead) {
                    readAhead();
                }
                startDue(threads);
                if (now() >= nextCheckpoint) {
                    checkpoint();
                    nextCheckpoint = now() + MAX_POLL_NANOS;
                }
                for (Runnable done = completions.poll(pollNanos, TimeUnit.NANOSECONDS); done != null; done = completions
                        .poll()) {
                    done.run();
                }
            }
        } finally {
            threads.shutdownNow();
            threads.close();
        }
    }

    private long now() {
        return ticker.nanos() - started;
    }

    private int pageSize() {
        return Math.min(PAGE_SIZE, limits.window.getAsInt() / 2);
    }

    private void readAhead() throws ObjectStoreException {
        int limit = pageSize();
        if (queuedEvents + limit > limits.window.getAsInt()) {
            pollNanos = MAX_POLL_NANOS;
            return;
        }
        List<Change> changes = read(readPosition, limit);
        for (Change change : changes) {
            receiver.select(change).ifPresent(event -> enqueue(change.slot().orElseThrow().key().value(),
                    new Queued<>(change.position(), event)));
            readPosition = change.position();
        }
        pollNanos = changes.size() == limit
                ? 0
                : changes.isEmpty()
                        ? Math.clamp(pollNanos * 2, MIN_POLL_NANOS,
                                MAX_POLL_NANOS)
                        : MIN_POLL_NANOS;
        nextRead = now() + pollNanos;
    }

    private List<Change> read(long after, int limit) throws ObjectStoreException {
        Feed<Change> feed = log.read(follower, bucket, after, limit);
        if (feed instanceof Feed.Changes(List<Change> changes)) {
            receiver.refresh();
            return changes;
        }
        end = Optional.of(feed);
        return List.of();
    }

    private void enqueue(String key, Queued<E> next) {
        KeyQueue queue = queuesByKey.get(key);
        if (queue == null) {
            queue = new KeyQueue(key);
            queuesByKey.put(queue.key, queue);
            // A new key is probed first: the cause, such as a target that is down, may not affect it.
            schedule(queue, deferrals < MAX_DEFERRALS ? Duration.ZERO : Duration.ofDays(-1));
        }
        if (queue.evictedAfter.isEmpty()) {
            queue.events.add(next);
            queuedEvents++;
            evict(queue);
        }
    }

    private void schedule(KeyQueue queue, Duration delay) {
        if (queue.events.isEmpty() && queue.evictedAfter.orElse(-1) >= readPosition) {
            queuesByKey.remove(queue.key);
        } else {
            queue.due = now() + delay.toNanos();
            waiting.add(queue);
        }
    }

    private boolean mayAttempt() {
        return end.isEmpty() && (deferrals < MAX_DEFERRALS || now() >= nextProbe);
    }

    private void startDue(ExecutorService threads) throws ObjectStoreException {
        while (mayAttempt() && runningAttempts < limits.inFlight && !waiting.isEmpty()
                && waiting.element().due <= now()) {
            if (waiting.element().events.isEmpty()) {
                reload(waiting.element());
                schedule(waiting.remove(), Duration.ZERO);
                continue;
            }
            KeyQueue queue = waiting.remove();
            E event = queue.events.getFirst().event;
            int failures = queue.failures;
            runningAttempts++;
            probes = deferrals < MAX_DEFERRALS ? 1 : probes + 1;
            nextProbe = now() + limits.probe.after(probes).toNanos();
            threads.execute(() -> {
                Verdict verdict = attempt(event, failures);
                completions.add(() -> complete(queue, verdict));
            });
        }
    }

    private Verdict attempt(E event, int failures) {
        try {
            return receiver.attempt(event, failures);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            LOG.error("An event of {} failed because of an internal error; retrying", follower, e);
        }
        return Verdict.DEFERRED;
    }

    private void complete(KeyQueue queue, Verdict verdict) {
        runningAttempts--;
        if (verdict != Verdict.DEFERRED) {
            deferrals = 0;
        } else if (!queue.key.equals(lastDeferred)) {
            // One key that keeps failing is no sign of an outage.
            deferrals = Math.min(deferrals + 1, MAX_DEFERRALS);
            lastDeferred = queue.key;
        }
        if (verdict == Verdict.RETRY || verdict == Verdict.DEFERRED) {
            schedule(queue,
                    verdict == Verdict.RETRY
                            ? Backoff.STANDARD.after(++queue.failures)
                            : limits.deferral.after(++queue.deferred));
        } else {
            queue.events.removeFirst();
            queue.failures = 0;
            queue.deferred = 0;
            queuedEvents--;
            if (queue.events.isEmpty() && queue.evictedAfter.isEmpty()) {
                queuesByKey.remove(queue.key);
            } else {
                schedule(queue, Duration.ZERO);
            }
        }
        queue.failing = verdict != Verdict.DONE;
        evict(queue);
    }

    /** Keeps a failing key from filling the window. */
    private void evict(KeyQueue queue) {
        while (queue.failing && queue.events.size() > 1 && queuedEvents > limits.window.getAsInt() / 4) {
            queue.evictedAfter = OptionalLong.of(queue.events.removeLast().position - 1);
            queuedEvents--;
        }
    }

    private void reload(KeyQueue queue) throws ObjectStoreException {
        List<Change> changes = read(queue.evictedAfter.orElseThrow(), pageSize());
        List<Queued<E>> events = new ArrayList<>();
        for (Change change : changes) {
            if (change.position() <= readPosition
                    && change.slot().filter(slot -> slot.key().value().equals(queue.key)).isPresent()) {
                receiver.select(change).ifPresent(event -> events.add(new Queued<>(change.position(), event)));
            }
        }
        queue.events.addAll(events);
        queuedEvents += events.size();
        queue.evictedAfter = OptionalLong.of(changes.isEmpty()
                ? readPosition
                : Math.min(readPosition,
                        changes.getLast().position()));
    }

    private void checkpoint() throws ObjectStoreException {
        long finished = queuesByKey.values().stream().mapToLong(KeyQueue::finishedThrough).min().orElse(readPosition);
        if (finished > acknowledgedPosition && end.isEmpty()) {
            log.acknowledge(follower, bucket, finished);
            acknowledgedPosition = finished;
        }
        // This read also notices a dropped follower while the window is full.
        List<Change> oldest = queuesByKey.isEmpty() && pollNanos > 0 ? List.of() : read(finished, 1);
        backlog = oldest.isEmpty()
                ? Backlog.NONE
                : new Backlog(queuedEvents + log.listVersions(bucket, Optional.empty(), 1).position() - readPosition,
                        oldest.getFirst().time());
    }
}
