package io.spillway.notifications;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeFollower;
import io.spillway.cluster.api.change.ChangeFollower.Backlog;
import io.spillway.cluster.api.change.ChangeFollower.Verdict;
import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.port.EventDirectory;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import io.spillway.line.pace.Backoff;
import io.spillway.line.pace.Ticker;
import io.spillway.policy.DurationText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events to one webhook, at least once and in order for each key. The buckets' change logs are the queue, so
 * delivery resumes after a restart.
 *
 * <p>Accounts are served round-robin, and so are the buckets of an account. A rejected event
 * blocks only later events of its key, and a bucket whose events all fail backs off. An event is retried as long as
 * the log keeps it, unless it fails for long while the webhook accepts a test event. No HTTP status counts as
 * permanent, since it may come from a defect of the receiver.
 */
public final class WebhookDelivery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WebhookDelivery.class);
    private static final int BUCKET_PAGE_SIZE = 64;
    private static final Duration BUCKET_TIME_SLICE = Duration.ofSeconds(10);
    private static final int MAX_CONCURRENT_REQUESTS = 8;
    /** These constants bound the events in memory, in total and per bucket. Further events wait in the logs. */
    private static final int TOTAL_WINDOW = 65_536;
    private static final int MIN_WINDOW = 256;
    private static final int MAX_WINDOW = 5000;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final Webhook webhook;
    private final String region;
    private final ChangeLog log;
    private final EventDirectory directory;
    private final Listener listener;
    private final Timeouts timeouts;
    private final WebhookClient client;
    private final String follower;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final AtomicLong delivered = new AtomicLong();
    /** The followers of buckets with pending events. Only the delivery thread uses this map. */
    private final Map<ContainerRef, ChangeFollower<Event>> followers = new HashMap<>();
    /** Why the webhook last refused an event in this round. */
    private volatile @Nullable String failure;
    /** The time of the oldest undelivered event, or null if there is none. */
    private volatile @Nullable Instant oldestPending;
    private final Thread thread;

    /** Receives the status of a webhook's deliveries. */
    public interface Listener {
        /** Reports events that will never be delivered. */
        void onMissed(Webhook webhook, MissedEvent event);

        /** Reports a round in which the webhook accepted none of the pending events. */
        void onFailing(Webhook webhook, String reason);

        void onHealthy(Webhook webhook);

        /** Reports the time of the oldest undelivered event, or empty if there is none. */
        void onBacklog(Webhook webhook, Optional<Instant> since);
    }

    /**
     * The timing of retries and scans.
     *
     * @param giveUpAfter how long an event may fail, while the webhook accepts others, before it is dropped
     * @param rescanInterval how often a slow round scans again for buckets with events
     */
    public record Timeouts(Backoff retry, Duration giveUpAfter, Duration rescanInterval, Ticker ticker) {
        static final Timeouts DEFAULT = new Timeouts(Backoff.STANDARD, Duration.ofMinutes(30), BUCKET_TIME_SLICE,
                Ticker.SYSTEM);
    }

    private static final class Event {
        private final Change change;
        private int tries;
        private long firstTry;

        Event(Change change) {
            this.change = change;
        }
    }

    public WebhookDelivery(Webhook webhook, String region, EventDirectory directory, Listener listener,
            Timeouts timeouts) {
        this.webhook = webhook;
        this.region = region;
        this.directory = directory;
        this.log = directory.led().changeLog();
        this.listener = listener;
        this.timeouts = timeouts;
        this.client = new WebhookClient(webhook, MAX_CONCURRENT_REQUESTS, WebhookClient.RESPONSE_TIMEOUT);
        this.follower = NotificationRule.followerName(webhook.name());
        this.thread = Thread.ofVirtual().name("webhook " + webhook.name()).start(this::run);
    }

    Webhook webhook() {
        return webhook;
    }

    long delivered() {
        return delivered.get();
    }

    public Optional<Instant> waitingSince() {
        return Optional.ofNullable(oldestPending);
    }

    private boolean isStopping() {
        return stop.getCount() == 0;
    }

    private void run() {
        Duration pause = POLL_INTERVAL;
        try {
            while (!stop.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    pause = new Round().serveAll()
                            ? Duration.ZERO
                            : POLL_INTERVAL;
                } catch (ObjectStoreException | RuntimeException e) {
                    LOG.warn("delivery to webhook {} failed; retrying", webhook.name(), e);
                    pause = timeouts.retry.longest();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Gives each bucket with events a time slice. Until all are served, buckets of accounts with fewer buckets get
     * extra slices.
     */
    private final class Round {
        private final long before = delivered.get();
        /** The buckets served in this round, least recently served first. */
        private final LinkedHashSet<ContainerRef> served = new LinkedHashSet<>();
        private boolean moved;

        /** Returns whether more events may be ready to send immediately. */
        boolean serveAll() throws ObjectStoreException, InterruptedException {
            failure = null;
            List<Deque<ContainerRef>> accounts = pendingBucketsByAccount();
            long lastScan = timeouts.ticker.nanos();
            while (accounts.stream().anyMatch(buckets -> !served.contains(buckets.getFirst()))) {
                for (Deque<ContainerRef> buckets : accounts) {
                    if (isStopping()) {
                        return false;
                    }
                    serve(buckets.removeFirst());
                    listener.onBacklog(webhook, waitingSince());
                }
                accounts.removeIf(Deque::isEmpty);
                if (!accounts.isEmpty() && timeouts.ticker.since(lastScan).compareTo(timeouts.rescanInterval) >= 0) {
                    accounts = pendingBucketsByAccount();
                    lastScan = timeouts.ticker.nanos();
                }
            }
            followers.keySet().retainAll(served);
            oldestPending = oldest(
                    followers.values().stream().map(ChangeFollower::backlog).reduce(Backlog.NONE, Backlog::plus));
            listener.onBacklog(webhook, waitingSince());
            if (delivered.get() > before || oldestPending == null) {
                listener.onHealthy(webhook);
            } else if (failure != null) {
                listener.onFailing(webhook, failure);
            }
            return moved;
        }

        /** Returns the buckets with pending events by account, unserved buckets first. */
        private List<Deque<ContainerRef>> pendingBucketsByAccount() throws ObjectStoreException {
            if (directory.groups().ledTerms().isEmpty()) {
                return new ArrayList<>();
            }
            Set<ContainerRef> pending = new LinkedHashSet<>();
            List<ContainerRef> page = log.containersWithChanges(follower, Optional.empty(), BUCKET_PAGE_SIZE);
            while (!page.isEmpty()) {
                pending.addAll(page);
                page = log.containersWithChanges(follower, Optional.of(page.getLast()), BUCKET_PAGE_SIZE);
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

        private void serve(ContainerRef container) throws InterruptedException {
            served.addLast(container);
            ChangeFollower<Event> bucket = followers.computeIfAbsent(container, WebhookDelivery.this::follow);
            try {
                moved |= bucket.deliverPage(BUCKET_TIME_SLICE);
                if (bucket.finalFeed().isPresent()) {
                    followers.remove(container);
                    if (bucket.finalFeed().get() instanceof Feed.Dropped<Change>(long position)) {
                        resumeAfterGap(container, position);
                    }
                } else if (oldestPending == null) {
                    oldestPending = oldest(bucket.backlog());
                }
            } catch (ObjectStoreException e) {
                // Delivery continues for the other buckets.
                LOG.warn("delivery to webhook {} failed for bucket {}: {}", webhook.name(), container, e.getMessage());
            }
        }
    }

    private static @Nullable Instant oldest(Backlog backlog) {
        return backlog.equals(Backlog.NONE) ? null : backlog.oldest();
    }

    private ChangeFollower<Event> follow(ContainerRef bucket) {
        var limits = new ChangeFollower.Limits(MAX_CONCURRENT_REQUESTS,
                () -> Math.clamp(TOTAL_WINDOW / followers.size(), MIN_WINDOW, MAX_WINDOW), timeouts.retry,
                timeouts.retry);
        return new ChangeFollower<>(log, follower, bucket, new Sender(bucket), limits, timeouts.ticker);
    }

    private void resumeAfterGap(ContainerRef container, long position) throws ObjectStoreException {
        log.follow(follower, container);
        String bucket = directory.findContainer(container).map(entry -> entry.name().value()).orElse(container.value());
        listener.onMissed(webhook, new MissedEvent(Instant.now(), bucket,
                "the events of " + (log.listVersions(container, Optional.empty(), 1).position() - position)
                        + " changes",
                "the backlog exceeded store.max-change-backlog, or the bucket was restored from a backup"));
    }

    /** Sends the events of one bucket. */
    private final class Sender implements ChangeFollower.Receiver<Event> {
        private final ContainerRef bucket;
        private volatile List<NotificationRule> rules = List.of();

        Sender(ContainerRef bucket) {
            this.bucket = bucket;
        }

        @Override
        public void refresh() throws ObjectStoreException {
            rules = directory.notificationRules(bucket).stream().filter(rule -> rule.webhook().equals(webhook.name()))
                    .toList();
        }

        @Override
        public Optional<Event> select(Change change) {
            return rule(change).map(_ -> new Event(change));
        }

        /**
         * The first rule that matches. A restored bucket may have rules from a time when the webhook was another
         * account's.
         */
        private Optional<NotificationRule> rule(Change change) {
            return change.event().filter(_ -> webhook.account().map(change.account()::equals).orElse(true))
                    .flatMap(event -> change.slot().flatMap(
                            slot -> rules.stream().filter(rule -> rule.matches(event, slot.key())).findFirst()));
        }

        @Override
        public Verdict attempt(Event event, int failures) {
            Change change = event.change;
            // The rule that selected it may have been removed meanwhile.
            return rule(change)
                    .map(rule -> send(event,
                            EventMessage.of(region, rule, change.event().orElseThrow(), change,
                                    change.slot().orElseThrow())))
                    .orElse(Verdict.DONE);
        }
    }

    private Verdict send(Event event, byte[] message) {
        if (event.tries++ == 0) {
            event.firstTry = timeouts.ticker.nanos();
        }
        Optional<String> refusal = post(message);
        if (refusal.isPresent()) {
            failure = refusal.get();
            Duration failing = timeouts.ticker.since(event.firstTry);
            if (failing.compareTo(timeouts.giveUpAfter) < 0 || post(EventMessage.testEvent(Instant.now()))
                    .isPresent()) {
                return Verdict.DEFERRED;
            }
            // The webhook may have recovered between the failure and the test event.
            if (post(message).isPresent()) {
                return isStopping() ? Verdict.DEFERRED : giveUp(event, refusal.get(), failing);
            }
        }
        delivered.incrementAndGet();
        return Verdict.DONE;
    }

    private synchronized Verdict giveUp(Event event, String reason, Duration failing) {
        Change change = event.change;
        listener.onMissed(webhook, new MissedEvent(change.time(), change.container().value(),
                change.event().orElseThrow().eventName() + " " + change.slot().orElseThrow().key(),
                "%s; tried %d times in %s, while it accepted other events".formatted(reason, event.tries + 1,
                        DurationText.format(failing))));
        return Verdict.DEAD;
    }

    /** Posts a message, and returns the error if it was not accepted. */
    private Optional<String> post(byte[] message) {
        if (isStopping()) {
            return Optional.of("delivery has stopped");
        }
        try {
            client.post(message);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        stop.countDown();
        client.close();
        Waits.join(thread, Duration.ofSeconds(30));
    }
}
