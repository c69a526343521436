package io.spillway.notifications;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.event.ObjectEvent;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import io.spillway.policy.DurationText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events to one webhook, at least once and in order for each key. The buckets' change logs are the queue, so
 * delivery resumes after a restart.
 *
 * <p>Accounts are served round-robin, and so are the buckets of an account. All retries happen here: a rejected event
 * blocks only later events of its key, and a bucket whose events all fail backs off. An event is retried as long as
 * the log keeps it, unless it fails for long while the webhook accepts a test event. No HTTP status counts as
 * permanent, since it may come from a defect of the receiver.
 */
public final class WebhookDelivery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WebhookDelivery.class);
    private static final int BUCKETS = 64;
    /** The longest turn of a bucket, in changes and in time. */
    private static final int CHANGES = 200;
    private static final Duration TURN = Duration.ofSeconds(10);
    private static final int AT_ONCE = 8;
    /** So many events of a bucket may wait in memory; the others wait in its log. */
    private static final int MOST_OPEN = 5000;
    private static final Duration LOOK_EVERY = Duration.ofMillis(250);

    private final Webhook webhook;
    private final String region;
    private final ChangeLog log;
    private final DirectoryEngine directory;
    private final Listener listener;
    private final Timeouts timeouts;
    private final WebhookClient client;
    private final String follower;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final AtomicLong delivered = new AtomicLong();
    /** Buckets of which something was not taken; no more than there are with events. Only the thread below uses it. */
    private final Map<ContainerRef, Backlog> backlogs = new HashMap<>();
    /** When the oldest event happened that it has not taken; null if it has taken all. */
    private volatile @Nullable Instant waiting;
    private final Thread thread;

    /** Who hears how it goes. */
    public interface Listener {
        /** Some events will never arrive. */
        void missed(Webhook webhook, MissedEvent event);

        /** Of all that waits, nothing was taken. */
        void takesNothing(Webhook webhook, String reason);

        void takesEvents(Webhook webhook);

        /** How old the oldest event is that it has not taken; empty if it has taken all. */
        void waits(Webhook webhook, Optional<Instant> since);
    }

    /**
     * How long to go on with what is not taken, and with those who wait.
     *
     * @param first the pause after the first failure; each further one is twice as long
     * @param alone after which an event is given up while the webhook takes others
     * @param look after which a round looks again which buckets have events: in slow turns, new ones have come
     */
    public record Timeouts(Duration first, Duration longest, Duration alone, Duration look) {
        static final Timeouts USUAL = new Timeouts(Duration.ofSeconds(1), Duration.ofMinutes(1),
                Duration.ofMinutes(30), TURN);

        private Duration after(Duration pause) {
            Duration twice = pause.isZero() ? first : pause.multipliedBy(2);
            return twice.compareTo(longest) > 0 ? longest : twice;
        }
    }

    /** What has been read of a bucket and was not taken, beside the bucket's position in the log. */
    private static final class Backlog {
        /** By key, in order. If the first one fails, the others wait. */
        private final Map<ObjectKey, Deque<Change>> open = new LinkedHashMap<>();
        private final Map<ObjectKey, Failed> failed = new HashMap<>();
        /** The last change that was read, and the last one that the log knows to be done with. */
        private long read;
        private long done;
        private Instant until = Instant.MIN;
        private Duration pause = Duration.ZERO;

        int size() {
            return open.values().stream().mapToInt(Deque::size).sum();
        }

        /** The oldest one that waits; empty if none does. */
        Optional<Change> first() {
            return open.values().stream().map(Deque::getFirst).min(Comparator.comparingLong(Change::position));
        }

        boolean mayBeSent(ObjectKey key, Instant now) {
            Failed known = failed.get(key);
            return known == null || !now.isBefore(known.until);
        }
    }

    /**
     * How the first event of a key does.
     *
     * @param since the first try
     * @param until when it is tried again
     */
    private record Failed(Instant since, int tries, Instant until, Duration pause) {}

    private record Event(NotificationRule rule, ObjectEvent event, Change change, ChangeLog.Slot slot) {
        byte[] message(String region) {
            return EventMessage.of(region, rule, event, change, slot);
        }
    }

    public WebhookDelivery(Webhook webhook, String region, DirectoryEngine directory, Listener listener,
            Timeouts timeouts) {
        this.webhook = webhook;
        this.region = region;
        this.directory = directory;
        this.log = directory.led().changeLog();
        this.listener = listener;
        this.timeouts = timeouts;
        this.client = new WebhookClient(webhook, AT_ONCE, WebhookClient.ANSWER);
        this.follower = NotificationRule.follower(webhook.name());
        this.thread = Thread.ofVirtual().name("webhook " + webhook.name()).start(this::run);
    }

    Webhook webhook() {
        return webhook;
    }

    long delivered() {
        return delivered.get();
    }

    public Optional<Instant> waitingSince() {
        return Optional.ofNullable(waiting);
    }

    /** Only goes on, and knows no date: a clock that jumps shortens no timeouts and no pause. */
    private static Instant steady() {
        return Instant.ofEpochSecond(0, System.nanoTime());
    }

    private boolean stops() {
        return stop.getCount() == 0;
    }

    private void run() {
        Duration pause = LOOK_EVERY;
        try {
            while (!stop.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    pause = (directory.leads() || directory.groups().isSpread()) && new Round().serveAll()
                            ? Duration.ZERO
                            : LOOK_EVERY;
                } catch (ObjectStoreException | RuntimeException e) {
                    LOG.warn("delivery to webhook {} failed; retrying", webhook.name(), e);
                    pause = timeouts.longest;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** One turn for each bucket that has events. Until all have had theirs, those of accounts with fewer buckets have more. */
    private final class Round {
        private final long before = delivered.get();
        /** The one whose last turn is longest ago comes first. */
        private final LinkedHashSet<ContainerRef> served = new LinkedHashSet<>();
        /** When the oldest event happened that a bucket's last turn has left. */
        private final Map<ContainerRef, Instant> left = new HashMap<>();
        private boolean moved;
        private @Nullable String failure;

        /** Answers whether there may be more to send at once. */
        boolean serveAll() throws ObjectStoreException {
            List<Deque<ContainerRef>> accounts = accounts();
            Instant end = steady().plus(timeouts.look);
            while (accounts.stream().anyMatch(buckets -> !served.contains(buckets.getFirst()))) {
                for (Deque<ContainerRef> buckets : accounts) {
                    if (stops()) {
                        return false;
                    }
                    serve(buckets.removeFirst());
                    listener.waits(webhook, waitingSince());
                }
                accounts.removeIf(Deque::isEmpty);
                if (!accounts.isEmpty() && !steady().isBefore(end)) {
                    accounts = accounts();
                    end = steady().plus(timeouts.look);
                }
            }
            backlogs.keySet().retainAll(served);
            waiting = left.values().stream().min(Comparator.naturalOrder()).orElse(null);
            listener.waits(webhook, waitingSince());
            if (delivered.get() > before || backlogs.isEmpty()) {
                listener.takesEvents(webhook);
            } else if (failure != null) {
                listener.takesNothing(webhook, failure);
            }
            return moved;
        }

        /** The buckets that have events now, by account; first those that have had no turn yet. */
        private List<Deque<ContainerRef>> accounts() throws ObjectStoreException {
            Set<ContainerRef> pending = new LinkedHashSet<>();
            List<ContainerRef> page = log.pending(follower, Optional.empty(), BUCKETS);
            while (!page.isEmpty()) {
                pending.addAll(page);
                page = log.pending(follower, Optional.of(page.getLast()), BUCKETS);
            }
            Map<Optional<AccountName>, Deque<ContainerRef>> accounts = new LinkedHashMap<>();
            Stream.concat(pending.stream().filter(bucket -> !served.contains(bucket)),
                    served.stream().filter(pending::contains))
                    .forEach(bucket -> accounts.computeIfAbsent(accountOf(bucket), _ -> new ArrayDeque<>())
                            .add(bucket));
            return new ArrayList<>(accounts.values());
        }

        private Optional<AccountName> accountOf(ContainerRef bucket) {
            return webhook.account().or(() -> directory.findContainer(bucket).map(ContainerEntry::account));
        }

        private void serve(ContainerRef container) {
            served.addLast(container);
            left.remove(container);
            Backlog backlog = backlogs.computeIfAbsent(container, _ -> new Backlog());
            try {
                if (!steady().isBefore(backlog.until)) {
                    serve(container, backlog);
                }
            } catch (ObjectStoreException e) {
                // The others go on.
                LOG.warn("delivery to webhook {} failed for bucket {}: {}", webhook.name(), container, e.getMessage());
            }
            backlog.first().map(Change::time).ifPresent(since -> waits(container, since));
            if (backlog.open.isEmpty()) {
                backlogs.remove(container);
            }
        }

        private void waits(ContainerRef container, Instant since) {
            left.merge(container, since, (one, other) -> one.isBefore(other) ? one : other);
        }

        private void serve(ContainerRef container, Backlog backlog) throws ObjectStoreException {
            // While nothing of the bucket is taken, some events are enough to see whether that goes on.
            boolean reads = backlog.size() < (backlog.pause.isZero() ? MOST_OPEN : CHANGES);
            switch (log.read(follower, container, backlog.read, reads ? CHANGES : 1)) {
                case Feed.Changes(List<Change> changes) -> {
                    List<NotificationRule> rules = directory.notifications(container).stream()
                            .filter(rule -> rule.webhook().equals(webhook.name())).toList();
                    if (reads && !changes.isEmpty()) {
                        changes.forEach(change -> event(rules, change).ifPresent(event -> backlog.open
                                .computeIfAbsent(event.slot.key(), _ -> new ArrayDeque<>()).add(change)));
                        backlog.read = changes.getLast().position();
                    }
                    deliver(container, backlog, new Batch(rules));
                    if (reads && changes.size() == CHANGES) {
                        moved = true;
                        waits(container, changes.getLast().time());
                    }
                }
                case Feed.Dropped<Change>(long position) -> {
                    backlogs.remove(container);
                    beginAnew(container, position);
                }
                case Feed.Stranger<Change> _ -> {
                    // Its rule has just been removed.
                    backlog.open.clear();
                }
            }
        }

        private void deliver(ContainerRef container, Backlog backlog, Batch batch) throws ObjectStoreException {
            if (waiting == null) {
                waiting = backlog.first().map(Change::time).orElse(null);
            }
            Instant now = steady();
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                backlog.open.forEach((key, events) -> {
                    if (backlog.mayBeSent(key, now)) {
                        threads.execute(() -> batch.send(key, events));
                    }
                });
            }
            backlog.failed.keySet().removeAll(batch.taken);
            boolean away = batch.taken.isEmpty()
                    && (batch.failed.size() > 1 || !backlog.failed.keySet().containsAll(batch.failed.keySet()));
            if (!stops()) {
                batch.failed.forEach((key, reason) -> fail(backlog, batch.rules, key, reason));
            }
            backlog.open.values().removeIf(Deque::isEmpty);
            backlog.failed.keySet().retainAll(backlog.open.keySet());
            long done = backlog.first().map(change -> change.position() - 1).orElse(backlog.read);
            if (done > backlog.done) {
                log.acknowledge(follower, container, done);
                backlog.done = done;
            }
            if (!batch.taken.isEmpty()) {
                moved = true;
                backlog.pause = Duration.ZERO;
            } else if (away) {
                backlog.pause = timeouts.after(backlog.pause);
            }
            backlog.until = steady().plus(backlog.pause);
        }

        /** Has an event tried again after a while, or gives it up. */
        private void fail(Backlog backlog, List<NotificationRule> rules, ObjectKey key, String reason) {
            failure = reason;
            Instant now = steady();
            Failed before = backlog.failed.getOrDefault(key, new Failed(now, 0, now, Duration.ZERO));
            Duration pause = timeouts.after(before.pause);
            Failed failed = new Failed(before.since, before.tries + 1, now.plus(pause), pause);
            backlog.failed.put(key, failed);
            if (!now.isBefore(failed.since.plus(timeouts.alone)) && takes(EventMessage.test(Instant.now()))) {
                backlog.failed.remove(key);
                Change change = Objects.requireNonNull(backlog.open.get(key), "it was sent").removeFirst();
                // It may have come back between the two.
                if (event(rules, change).filter(event -> takes(event.message(region))).isPresent()) {
                    delivered.incrementAndGet();
                    return;
                }
                listener.missed(webhook, new MissedEvent(change.time(), change.container().value(),
                        change.event().map(ObjectEvent::title).orElse("") + " " + key,
                        "%s; tried %d times in %s, while it took others".formatted(reason,
                                failed.tries + 1, DurationText.written(Duration.between(failed.since, now)))));
            }
        }

        private boolean takes(byte[] message) {
            try {
                client.post(message);
                return true;
            } catch (IOException _) {
                return false;
            }
        }
    }

    private void beginAnew(ContainerRef container, long position) throws ObjectStoreException {
        log.follow(follower, container);
        String bucket = directory.findContainer(container).map(entry -> entry.name().value()).orElse(container.value());
        listener.missed(webhook, new MissedEvent(Instant.now(), bucket,
                "the events of " + (log.page(container, Optional.empty(), 1).position() - position) + " changes",
                "more than store.kept-changes waited for it, or the bucket was restored from a backup"));
    }

    /**
     * A webhook is told once of an event, by the first rule that is about it. A bucket that was restored may have rules from a
     * time when the webhook was another account's.
     */
    private Optional<Event> event(List<NotificationRule> rules, Change change) {
        return change.event().filter(_ -> webhook.account().map(change.account()::equals).orElse(true))
                .flatMap(event -> change.slot()
                        .flatMap(slot -> rules.stream().filter(rule -> rule.matches(event, slot.key())).findFirst()
                                .map(rule -> new Event(rule, event, change, slot))));
    }

    /** Events that are sent side by side, as far as their keys differ. */
    private final class Batch {
        private final List<NotificationRule> rules;
        private final Semaphore free = new Semaphore(AT_ONCE, true);
        private final Instant end = steady().plus(TURN);
        /** Keys of which it took events. */
        private final Set<ObjectKey> taken = ConcurrentHashMap.newKeySet();
        /** Why it did not take the first one that is left of a key. */
        private final Map<ObjectKey, String> failed = new ConcurrentHashMap<>();

        Batch(List<NotificationRule> rules) {
            this.rules = rules;
        }

        /** Sends events of one key, in order, until one fails. If many keys fail, the rest waits. */
        void send(ObjectKey key, Deque<Change> changes) {
            free.acquireUninterruptibly();
            try {
                while (!changes.isEmpty() && !stops() && failed.size() < AT_ONCE && steady().isBefore(end)) {
                    // The rule that it was read for may have gone meanwhile.
                    Optional<Event> event = event(rules, changes.getFirst());
                    if (event.isPresent()) {
                        client.post(event.get().message(region));
                        delivered.incrementAndGet();
                        taken.add(key);
                    }
                    changes.removeFirst();
                }
            } catch (IOException e) {
                failed.put(key, String.valueOf(e.getMessage()));
            } finally {
                free.release();
            }
        }
    }

    @Override
    public void close() {
        stop.countDown();
        client.close();
        try {
            boolean _ = thread.join(Duration.ofSeconds(30));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
