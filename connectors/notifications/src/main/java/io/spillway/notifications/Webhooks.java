package io.spillway.notifications;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.port.EventDirectory;
import io.spillway.cluster.registry.SealedWebhooks;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import io.spillway.notifications.WebhookClient.CheckingResolver;
import io.spillway.notifications.WebhookDelivery.Timeouts;

/** Manages the configured webhooks, their deliveries and their alarms. */
public final class Webhooks implements AutoCloseable {
    /** A receiver's restart takes a few seconds, and should not raise an alarm. */
    private static final int FAILURES_BEFORE_ALARM = 4;
    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);
    /** Events normally arrive within seconds, so this much delay indicates a problem. */
    private static final Duration LAG_ALARM_THRESHOLD = Duration.ofMinutes(15);
    /** Missed events this recent raise their alarm again after a restart, since nobody may have seen it. */
    private static final Duration MISSED_ALARM_WINDOW = Duration.ofDays(7);

    private final SealedWebhooks records;
    private final EventDirectory directory;
    private final AlarmBook alarms;
    private final String region;
    private final Clock clock;
    private final Peers.Service<WebhookCalls> others;
    private final Map<String, WebhookDelivery> deliveries = new HashMap<>();
    /** Each webhook's failures since it last accepted an event. */
    private final Map<String, Failures> failures = new ConcurrentHashMap<>();
    private final Set<String> late = ConcurrentHashMap.newKeySet();

    /** Polls for webhooks that another node has changed. */
    private final PeriodicTask watch;

    private record Failures(int count, String reason) {}

    record Progress(long delivered, long waitingSeconds, Optional<String> problem) {}

    interface WebhookCalls {
        Map<String, Progress> progress();

        boolean clearAlarms(String webhook);
    }

    /**
     * A webhook's delivery status.
     *
     * @param delivered the events delivered since startup
     * @param waitingSeconds the age of the oldest undelivered event, or 0
     * @param problem why deliveries are failing
     */
    public record WebhookStatus(Webhook webhook, long delivered, long waitingSeconds, Optional<String> problem) {}

    /** Starts delivery to all webhooks. */
    public Webhooks(SealedWebhooks records, EventDirectory directory, AlarmBook alarms, String region, Peers peers,
            Clock clock) {
        this.records = records;
        this.directory = directory;
        this.alarms = alarms;
        this.region = region;
        this.clock = clock;
        for (Webhook webhook : records.list()) {
            records.missedEvents(webhook.name()).stream().findFirst()
                    .filter(event -> event.time().isAfter(clock.instant().minus(MISSED_ALARM_WINDOW)))
                    .ifPresent(event -> new AlarmListener().raise(webhook, event));
            startDelivery(webhook);
        }
        this.others = peers.register(WebhookCalls.class, new WebhookCalls() {
            @Override
            public Map<String, Progress> progress() {
                return list().stream().collect(Collectors.toMap(own -> own.webhook.name(),
                        own -> new Progress(own.delivered, own.waitingSeconds, own.problem)));
            }

            @Override
            public boolean clearAlarms(String webhook) {
                new AlarmListener().clear(webhook);
                return true;
            }
        });
        this.watch = PeriodicTask.of("webhook-reload", RELOAD_INTERVAL, this::reload).start();
    }

    /** Applies webhook changes made on another node, in case this node becomes the leader. */
    private synchronized void reload() {
        for (Webhook webhook : records.list()) {
            WebhookDelivery known = deliveries.get(webhook.name());
            if (known == null || !known.webhook().equals(webhook)) {
                stopDelivery(webhook.name());
                startDelivery(webhook);
            }
        }
        List.copyOf(deliveries.keySet()).stream().filter(name -> records.find(name).isEmpty())
                .forEach(this::stopDelivery);
    }

    private void startDelivery(Webhook webhook) {
        deliveries.put(webhook.name(), new WebhookDelivery(webhook,
                directory.namespaces().region(NamespaceName.of(webhook.name()), region), directory, new AlarmListener(),
                Timeouts.DEFAULT));
    }

    private synchronized void stopDelivery(String name) {
        WebhookDelivery delivery = deliveries.remove(name);
        if (delivery != null) {
            delivery.close();
        }
        new AlarmListener().clear(name);
    }

    /** Returns the status of all webhooks, sorted by name. */
    public synchronized List<WebhookStatus> list() {
        return records.list().stream().map(this::statusOf).toList();
    }

    /** As {@link #list}, with the deliveries of all nodes that answer. */
    public List<WebhookStatus> listInCluster() {
        List<WebhookStatus> all = new ArrayList<>(list());
        for (Map<String, Progress> node : others.atOthers(WebhookCalls::progress)) {
            all.replaceAll(sum -> Optional.ofNullable(node.get(sum.webhook.name()))
                    .map(more -> new WebhookStatus(sum.webhook, sum.delivered + more.delivered,
                            Math.max(sum.waitingSeconds, more.waitingSeconds), sum.problem.or(more::problem)))
                    .orElse(sum));
        }
        return all;
    }

    private WebhookStatus statusOf(Webhook webhook) {
        Optional<WebhookDelivery> delivery = Optional.ofNullable(deliveries.get(webhook.name()));
        return new WebhookStatus(webhook, delivery.map(WebhookDelivery::delivered).orElse(0L),
                delivery.flatMap(WebhookDelivery::waitingSince)
                        .map(since -> Math.max(0, clock.instant().getEpochSecond() - since.getEpochSecond()))
                        .orElse(0L),
                Optional.ofNullable(failures.get(webhook.name())).map(Failures::reason));
    }

    /**
     * Adds a webhook, or gives a known one another address or token.
     *
     * @throws IllegalArgumentException if there is no such account, the webhook belongs to another one, or its address
     *     is inside the network and that is not permitted
     */
    public WebhookStatus put(Webhook webhook) {
        // Validate outside the lock, because a slow DNS lookup would block listings.
        validate(webhook);
        return save(webhook);
    }

    /** Refuses an address that webhooks may not have. */
    public static void validate(Webhook webhook) {
        new CheckingResolver(webhook.inside()).requirePermitted(webhook.url().getHost());
    }

    private synchronized WebhookStatus save(Webhook webhook) {
        webhook.account().filter(account -> !account.equals(AccountName.DEFAULT)
                && !directory.accounts().contains(account)).ifPresent(account -> {
                    throw new IllegalArgumentException("there is no account " + account
                            + "; create it with spillway key create");
                });
        records.find(webhook.name()).filter(known -> !known.account().equals(webhook.account())).ifPresent(known -> {
            String owner = known.account().map(AccountName::value).orElse("*");
            throw new IllegalArgumentException("webhook " + webhook.name() + " belongs to account " + owner
                    + "; change it with --account '" + owner + "', or choose another name");
        });
        records.put(webhook);
        stopDelivery(webhook.name());
        startDelivery(webhook);
        return statusOf(webhook);
    }

    /** Removes a webhook, unless a bucket's rules name it. */
    public synchronized void remove(String name) throws WebhookException, ObjectStoreException {
        require(name);
        List<String> buckets = new ArrayList<>();
        for (AccountName account : directory.accounts()) {
            for (ContainerEntry bucket : directory.containersOf(account)) {
                if (directory.notificationRules(bucket.ref()).stream().anyMatch(rule -> rule.webhook().equals(name))) {
                    buckets.add(bucket.name().value());
                }
            }
        }
        if (!buckets.isEmpty()) {
            throw new WebhookException("buckets send events to webhook " + name + ": " + String.join(", ", buckets)
                    + "; remove it from their notification configurations first");
        }
        stopDelivery(name);
        records.remove(name);
        // Deleted buckets may still hold events for this webhook.
        ChangeLog log = directory.changeLog();
        String follower = NotificationRule.followerName(name);
        for (ContainerRef bucket : log.containersWithChanges(follower, Optional.empty(), Integer.MAX_VALUE)) {
            log.unfollow(follower, bucket);
        }
    }

    /** Sends a test event, and clears the webhook's alarms if it is accepted. */
    public void test(String name) throws WebhookException {
        try (WebhookClient client = new WebhookClient(require(name), 1, WebhookClient.RESPONSE_TIMEOUT)) {
            client.post(EventMessage.testEvent(clock.instant()));
            new AlarmListener().clear(name);
            List<Boolean> _ = others.atOthers(node -> node.clearAlarms(name));
        } catch (IOException e) {
            throw new WebhookException("webhook " + name + " does not accept events: " + e.getMessage());
        }
    }

    /** Returns the events that a webhook will never receive, newest first. */
    public List<MissedEvent> missed(String name) throws WebhookException {
        return records.missedEvents(require(name).name());
    }

    private Webhook require(String name) throws WebhookException {
        return records.find(name).orElseThrow(
                () -> new WebhookException("there is no webhook " + name + "; see: spillway webhook list"));
    }

    @Override
    public synchronized void close() {
        watch.close();
        deliveries.values().forEach(WebhookDelivery::close);
        deliveries.clear();
    }

    /** Turns delivery failures into alarms and records of missed events. */
    private final class AlarmListener implements WebhookDelivery.Listener {
        @Override
        public void onMissed(Webhook webhook, MissedEvent event) {
            records.recordMissedEvent(webhook.name(), event);
            raise(webhook, event);
        }

        private void raise(Webhook webhook, MissedEvent event) {
            alarms.raise(AlarmKind.WEBHOOK_MISSED_EVENTS.of(webhook.name()), "has missed events of bucket "
                    + event.bucket() + " (" + event.reason() + "); see spillway webhook failures " + webhook.name()
                    + ". This alarm ends with: spillway webhook test " + webhook.name());
        }

        @Override
        public void onFailing(Webhook webhook, String reason) {
            Failures now = failures.merge(webhook.name(), new Failures(1, reason),
                    (before, _) -> new Failures(before.count + 1, reason));
            if (now.count >= FAILURES_BEFORE_ALARM) {
                alarms.raise(AlarmKind.WEBHOOK.of(webhook.name()), "accepts no events: " + reason
                        + ". Events are queued until it recovers; try: spillway webhook test " + webhook.name());
            }
        }

        @Override
        public void onHealthy(Webhook webhook) {
            if (failures.remove(webhook.name()) != null) {
                alarms.clear(AlarmKind.WEBHOOK.of(webhook.name()));
            }
        }

        @Override
        public void onBacklog(Webhook webhook, Optional<Instant> since) {
            AlarmSubject subject = AlarmKind.WEBHOOK_LATE_EVENTS.of(webhook.name());
            if (since.filter(clock.instant().minus(LAG_ALARM_THRESHOLD)::isAfter).isEmpty()) {
                if (late.remove(webhook.name())) {
                    alarms.clear(subject);
                }
            } else if (late.add(webhook.name())) {
                alarms.raise(subject, "events have waited for more than " + LAG_ALARM_THRESHOLD.toMinutes()
                        + " minutes: the webhook is unreachable, slow, or rejects the events of some buckets; see"
                        + " spillway webhook list");
            }
        }

        void clear(String name) {
            failures.remove(name);
            late.remove(name);
            alarms.clear(AlarmKind.WEBHOOK_LATE_EVENTS.of(name));
            alarms.clear(AlarmKind.WEBHOOK.of(name));
            alarms.clear(AlarmKind.WEBHOOK_MISSED_EVENTS.of(name));
        }
    }
}
