package io.spillway.notifications.alert;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.AlarmNotice;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import io.spillway.notifications.WebhookClient;
import io.spillway.notifications.alert.DeliveryLog.Delivery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each channel the difference between the current alarms and those it has been sent. There is no queue: a failed
 * message is composed again a minute later.
 */
public final class Alerts {
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(Alerts.class);
    /** An alarm that just misses one message still goes out within a minute. */
    private static final Duration MIN_GAP = Duration.ofSeconds(30);
    private static final Duration RETRY_AFTER = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final String UNREADABLE = "the master key does not open this channel; add it again";

    private final ChannelStore channels;
    private final Source source;
    private final InstantSource clock;
    private final Feed alarms;
    private final Feed quorum;

    /** This node's view of the cluster. */
    public interface Source {
        /** Returns the current alarms, or empty unless this node is the leader. */
        Optional<List<AlarmNotice>> alarms() throws ObjectStoreException;

        /** Present if the quorum is lost and this node is the one to report it. */
        Optional<AlarmNotice> lostQuorum();

        /** Returns this node's display name. */
        String origin();

        /** Returns the dashboard's base URL, without a trailing slash. */
        URI dashboard();

        /** Whether a channel is the primary's, and waits here for a promotion. */
        default boolean isIdle(String channel) {
            return false;
        }
    }

    /** A channel without its secrets. The problem is empty if the last attempt succeeded. */
    public record ChannelStatus(String name, String type, String destination, String problem,
            List<Delivery> deliveries) {}

    /** @param ofThisNode keeps what was sent about the quorum, since the cluster can store nothing without one */
    public Alerts(ChannelStore channels, StateStore stateStore, StateStore ofThisNode, Source source,
            InstantSource clock) {
        this.channels = channels;
        this.source = source;
        this.clock = clock;
        this.alarms = new Feed(stateStore);
        this.quorum = new Feed(ofThisNode);
    }

    public List<ChannelStatus> list() {
        return channels.names().stream().map(this::status).toList();
    }

    private ChannelStatus status(String name) {
        List<Delivery> deliveries = Stream.of(alarms, quorum).flatMap(feed -> feed.log.of(name).deliveries().stream())
                .sorted(Comparator.comparingLong(Delivery::epochMillis).reversed()).toList();
        return channels.find(name)
                .map(channel -> new ChannelStatus(name, channel.isMail() ? "email" : "webhook", channel.destination(),
                        deliveries.isEmpty() ? "" : deliveries.getFirst().error(), deliveries))
                .orElseGet(() -> new ChannelStatus(name, "unknown", "unknown", UNREADABLE, deliveries));
    }

    /** Adds or replaces a channel, or throws {@link IllegalArgumentException} if it is invalid. */
    public void put(AlertChannel channel) throws ObjectStoreException {
        channel.validate();
        boolean changed = channels.find(channel.name()).filter(channel::equals).isEmpty();
        channels.put(channel);
        if (changed) {
            // The deliveries say nothing about the new destination, which has heard of no alarm yet.
            alarms.log.remove(channel.name());
            quorum.log.remove(channel.name());
        }
    }

    public void remove(String name) throws ObjectStoreException {
        channels.remove(name);
        alarms.log.remove(name);
        quorum.log.remove(name);
    }

    /** Sends a test message, and returns the error if there is one. */
    public Optional<String> test(String name) {
        var message = new AlertMessage("[Spillway] Test message",
                "Channel " + name + " receives alerts from " + source.origin() + ": " + source.dashboard() + "/alerts");
        String error = channels.find(name).map(channel -> alarms.deliver(channel, message, List.of(), List.of()))
                .orElse(UNREADABLE);
        alarms.log.flush();
        return Optional.of(error).filter(text -> !text.isEmpty());
    }

    /** Sends what is due. Calls must not overlap. */
    public void check() throws ObjectStoreException {
        List<AlertChannel> open = channels.names().stream().filter(name -> !source.isIdle(name))
                .flatMap(name -> channels.find(name).stream()).toList();
        if (open.isEmpty()) {
            alarms.causes.reset();
            return;
        }
        quorum.update(open, source.lostQuorum().stream().toList());
        source.alarms().ifPresentOrElse(current -> alarms.update(open, current), () -> {
            alarms.causes.reset();
            alarms.log.discardUnsaved();
        });
    }

    private static Optional<String> send(AlertChannel channel, AlertMessage message) throws IOException {
        if (channel.isMail()) {
            return MailSender.send(channel, message);
        }
        var webhook = new Webhook(channel.name(), Optional.empty(), channel.uri(), channel.inside(), Optional.empty());
        try (var client = new WebhookClient(webhook, 1, TIMEOUT)) {
            client.post(AlertJson.write(message.forSlack()).getBytes(StandardCharsets.UTF_8));
            return Optional.empty();
        }
    }

    /** One source of alarms, and what the channels have been sent of it. */
    private final class Feed {
        private final Causes causes = new Causes();
        private final DeliveryLog log;

        Feed(StateStore stateStore) {
            log = new DeliveryLog(stateStore);
        }

        void update(List<AlertChannel> open, List<AlarmNotice> current) {
            causes.observe(current, open.stream().flatMap(channel -> log.of(channel.name()).reported().stream())
                    .collect(Collectors.toSet()), clock.instant());
            try (var senders = Executors.newVirtualThreadPerTaskExecutor()) {
                open.forEach(channel -> senders.execute(() -> sendChanges(channel)));
            }
            log.flush();
        }

        private void sendChanges(AlertChannel channel) {
            log.markEased(channel.name(), causes::isEased);
            DeliveryLog.Entry sent = log.of(channel.name());
            List<AlarmNotice> raised = causes.raised(sent);
            List<String> resolved = causes.resolved(sent.reported());
            if (raised.isEmpty() && resolved.isEmpty() || sent.deliveries().stream()
                    .anyMatch(last -> Math.abs(clock.millis()
                            - last.epochMillis()) < (last.error().isEmpty() ? MIN_GAP : RETRY_AFTER).toMillis())) {
                return;
            }
            String error = deliver(channel, AlertMessage.of(source.origin(), source.dashboard(), raised, resolved),
                    raised, resolved);
            if (!error.isEmpty()) {
                LOG.warn("Delivery to {} failed: {}", channel, error);
            }
        }

        String deliver(AlertChannel channel, AlertMessage message, List<AlarmNotice> raised, List<String> resolved) {
            String error;
            boolean accepted = false;
            try {
                error = send(channel, message).orElse("");
                accepted = true;
            } catch (IOException e) {
                error = Objects.requireNonNullElse(e.getMessage(), e.toString());
            }
            var delivery = new Delivery(clock.millis(), message.subject(),
                    AlertMessage.line(channel.redact(error), 300));
            log.add(channel.name(), delivery, accepted ? raised : List.of(), accepted ? resolved : List.of());
            return delivery.error();
        }
    }
}
