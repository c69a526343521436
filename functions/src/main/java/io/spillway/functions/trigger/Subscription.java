package io.spillway.functions.trigger;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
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

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.trigger.Delivery.Verdict;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/**
 * Delivers the events of one bucket to one function, at least once and in order for each key. The change log is the
 * queue: a window of it is in memory, and the acknowledged position stays before the oldest unfinished event. One thread
 * owns all state; invocations run on others and report back.
 */
final class Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);
    /** Concurrent invocations share the syncs of the metadata log. */
    private static final int IN_FLIGHT = 32;
    private static final int PAGE = 256;
    /** After so many deferrals in a row, one invocation per interval probes whether their cause has ended. */
    private static final int MAX_DEFERRALS = 8;
    private static final long INTERVAL = Duration.ofMillis(200).toNanos();
    private static final long MIN_POLL = Duration.ofMillis(10).toNanos();

    private final ChangeLog log;
    private final String follower;
    private final Candidates.ContainerEntry bucket;
    private final Delivery delivery;
    private final IntSupplier window;
    private final long started = System.nanoTime();
    private final Map<String, Lane> lanes = new HashMap<>();
    /** The lanes without a running invocation. */
    private final Queue<Lane> waiting = new PriorityQueue<>(Comparator.comparingLong(lane -> lane.due));
    private final BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();
    private EventSelector selector;
    private long read;
    private long acknowledged;
    private long nextRead;
    private long nextProbe;
    private long poll = MIN_POLL;
    private int queued;
    private int running;
    private int deferrals;
    private boolean dropped;
    private volatile Backlog backlog = Backlog.NONE;

    /** @param changes includes unread ones that may match no trigger */
    record Backlog(long changes, Instant oldest) {
        static final Backlog NONE = new Backlog(0, Instant.MAX);

        Backlog plus(Backlog other) {
            return new Backlog(changes + other.changes, oldest.isBefore(other.oldest) ? oldest : other.oldest);
        }
    }

    private record Queued(long position, FunctionEvent event) {}

    private record Completion(Lane lane, Verdict verdict) {}

    /** The unfinished events of one key. */
    private static final class Lane {
        final String key;
        final Deque<Queued> events = new ArrayDeque<>(1);
        long due;
        int failures;
        boolean failing;
        /** The key's events after this position were evicted from the window, and must be read again. */
        OptionalLong evictedAfter = OptionalLong.empty();

        Lane(String key) {
            this.key = key;
        }

        long finishedThrough() {
            return events.isEmpty() ? evictedAfter.orElseThrow() : events.getFirst().position - 1;
        }
    }

    /** @param window how many events may wait in memory */
    Subscription(ChangeLog log, String follower, Candidates.ContainerEntry bucket, Delivery delivery,
            IntSupplier window) throws FunctionException {
        this.log = log;
        this.follower = follower;
        this.bucket = bucket;
        this.delivery = delivery;
        this.window = window;
        selector = new EventSelector(delivery, bucket.name());
    }

    Backlog backlog() {
        return backlog;
    }

    /** Returns when the log has dropped this follower. No invocation outlives the call. */
    void run() throws ObjectStoreException, FunctionException, InterruptedException {
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            long nextCheckpoint = 0;
            while (!dropped) {
                readAhead();
                startDue(threads);
                if (now() >= nextCheckpoint) {
                    checkpoint();
                    nextCheckpoint = now() + INTERVAL;
                }
                for (Completion done = completions.poll(poll, TimeUnit.NANOSECONDS); done != null; done = completions
                        .poll()) {
                    complete(done.lane, done.verdict);
                }
            }
        } finally {
            threads.shutdownNow();
            threads.close();
        }
    }

    private long now() {
        return System.nanoTime() - started;
    }

    private int pageSize() {
        return Math.min(PAGE, window.getAsInt() / 2);
    }

    private void readAhead() throws ObjectStoreException, FunctionException {
        int limit = pageSize();
        if (now() < nextRead) {
            return;
        }
        if (queued + limit > window.getAsInt()) {
            poll = INTERVAL;
            return;
        }
        List<Change> changes = read(read, limit);
        for (Change change : changes) {
            selector.select(change).ifPresent(event -> enqueue(new Queued(change.position(), event)));
            read = change.position();
        }
        poll = changes.size() == limit ? 0 : changes.isEmpty() ? Math.clamp(poll * 2, MIN_POLL, INTERVAL) : MIN_POLL;
        nextRead = now() + poll;
    }

    private List<Change> read(long after, int limit) throws ObjectStoreException, FunctionException {
        Feed<Change> feed = log.read(follower, bucket.ref(), after, limit);
        // Checked after the read, so that no change is judged by a version that was replaced before it.
        if (!selector.isCurrent()) {
            selector = new EventSelector(delivery, bucket.name());
        }
        if (feed instanceof Feed.Changes(List<Change> changes)) {
            return changes;
        }
        dropped = true;
        return List.of();
    }

    private void enqueue(Queued next) {
        Lane lane = lanes.get(next.event.key());
        if (lane == null) {
            lane = new Lane(next.event.key());
            lanes.put(lane.key, lane);
            // A new key is probed first: the cause, such as a target that is down, may not affect it.
            schedule(lane, deferrals < MAX_DEFERRALS ? Duration.ZERO : Duration.ofDays(-1));
        }
        if (lane.evictedAfter.isEmpty()) {
            lane.events.add(next);
            queued++;
            evict(lane);
        }
    }

    private void schedule(Lane lane, Duration delay) {
        if (lane.events.isEmpty() && lane.evictedAfter.orElse(-1) >= read) {
            lanes.remove(lane.key);
        } else {
            lane.due = now() + delay.toNanos();
            waiting.add(lane);
        }
    }

    private void startDue(ExecutorService threads) throws ObjectStoreException, FunctionException {
        while (!dropped && running < IN_FLIGHT && !waiting.isEmpty() && waiting.element().due <= now()
                && (deferrals < MAX_DEFERRALS || now() >= nextProbe)) {
            Lane lane = waiting.remove();
            if (lane.events.isEmpty()) {
                reload(lane);
                continue;
            }
            FunctionEvent event = lane.events.getFirst().event;
            int failures = lane.failures;
            running++;
            nextProbe = now() + INTERVAL;
            threads.execute(() -> completions.add(new Completion(lane, attempt(event, failures))));
        }
    }

    private Verdict attempt(FunctionEvent event, int failures) {
        try {
            return delivery.attempt(event, failures);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("An event of {} failed because of an internal error; retrying", follower, e);
        }
        return Verdict.DEFERRED;
    }

    private void complete(Lane lane, Verdict verdict) {
        running--;
        deferrals = verdict == Verdict.DEFERRED ? Math.min(deferrals + 1, MAX_DEFERRALS) : 0;
        if (verdict == Verdict.RETRY || verdict == Verdict.DEFERRED) {
            schedule(lane, verdict == Verdict.RETRY ? Delivery.backoff(++lane.failures) : Delivery.DEFERRAL);
        } else {
            lane.events.removeFirst();
            lane.failures = 0;
            queued--;
            if (lane.events.isEmpty() && lane.evictedAfter.isEmpty()) {
                lanes.remove(lane.key);
            } else {
                schedule(lane, Duration.ZERO);
            }
        }
        lane.failing = verdict != Verdict.DONE;
        evict(lane);
    }

    /** Keeps a failing key from filling the window. */
    private void evict(Lane lane) {
        while (lane.failing && lane.events.size() > 1 && queued > window.getAsInt() / 4) {
            lane.evictedAfter = OptionalLong.of(lane.events.removeLast().position - 1);
            queued--;
        }
    }

    private void reload(Lane lane) throws ObjectStoreException, FunctionException {
        List<Change> changes = read(lane.evictedAfter.orElseThrow(), pageSize());
        for (Change change : changes) {
            if (change.position() <= read
                    && change.slot().filter(slot -> slot.key().value().equals(lane.key)).isPresent()) {
                selector.select(change).ifPresent(event -> lane.events.add(new Queued(change.position(), event)));
            }
        }
        queued += lane.events.size();
        lane.evictedAfter = OptionalLong.of(changes.isEmpty() ? read : Math.min(read, changes.getLast().position()));
        schedule(lane, Duration.ZERO);
    }

    private void checkpoint() throws ObjectStoreException, FunctionException {
        long finished = lanes.values().stream().mapToLong(Lane::finishedThrough).min().orElse(read);
        if (finished > acknowledged) {
            log.acknowledge(follower, bucket.ref(), finished);
            acknowledged = finished;
        }
        // This read also notices a dropped follower while the window is full.
        List<Change> oldest = lanes.isEmpty() && poll > 0 ? List.of() : read(finished, 1);
        backlog = oldest.isEmpty()
                ? Backlog.NONE
                : new Backlog(queued + log.page(bucket.ref(), Optional.empty(), 1).position() - read,
                        oldest.getFirst().time());
    }
}
