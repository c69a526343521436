package io.spillway.notifications.alert;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.AlarmNotice;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;

/** What each channel has been sent. An entry that the directory refuses, as with a full disk, waits in memory. */
public final class DeliveryLog {
    private static final RowCodec<Entry> ROWS = RowLayout.ALERT_LOG.of((_, text) -> AlertJson.read(text, Entry.class),
            AlertJson::write);
    private static final int MAX_DELIVERIES = 20;

    private final StateStore stateStore;
    private final Map<String, Entry> unsaved = new ConcurrentHashMap<>();

    /** One attempt. The error is empty after a success. */
    public record Delivery(long epochMillis, String subject, String error) {}

    /**
     * What a channel has been sent.
     *
     * @param reported the causes that were reported and not yet resolved
     * @param critical those of them that were reported as critical, and still are; earlier releases store none
     * @param deliveries the attempts, newest first
     */
    record Entry(Set<String> reported, Set<String> critical, List<Delivery> deliveries) {
        Entry {
            critical = Objects.requireNonNullElse(critical, Set.of());
        }
    }

    DeliveryLog(StateStore stateStore) {
        this.stateStore = stateStore;
    }

    Entry of(String channel) {
        return Optional.ofNullable(unsaved.get(channel))
                .or(() -> ROWS.in(stateStore).find(channel))
                .orElseGet(() -> new Entry(Set.of(), Set.of(), List.of()));
    }

    synchronized void add(String channel, Delivery delivery, List<AlarmNotice> raised, List<String> resolved) {
        Entry before = of(channel);
        Set<String> reported = new TreeSet<>(before.reported());
        Set<String> critical = new TreeSet<>(before.critical());
        for (AlarmNotice notice : raised) {
            reported.add(Causes.causeNameOf(notice));
            if (notice.severity() == AlarmNotice.Severity.CRITICAL) {
                critical.add(Causes.causeNameOf(notice));
            }
        }
        resolved.forEach(reported::remove);
        critical.retainAll(reported);
        unsaved.put(channel, new Entry(reported, critical,
                Stream.concat(Stream.of(delivery), before.deliveries().stream()).limit(MAX_DELIVERIES).toList()));
    }

    /** Records that these causes are only warnings now, so that their next rise is sent. */
    synchronized void markEased(String channel, Predicate<String> isEased) {
        Entry before = of(channel);
        Set<String> critical = new TreeSet<>(before.critical());
        if (critical.removeIf(isEased)) {
            unsaved.put(channel, new Entry(before.reported(), critical, before.deliveries()));
        }
    }

    synchronized void flush() {
        try {
            for (var entry : Map.copyOf(unsaved).entrySet()) {
                ROWS.in(stateStore).put(entry.getKey(), entry.getValue());
                unsaved.remove(entry.getKey());
            }
        } catch (ObjectStoreException _) {
            // The directory raises its own alarm, and the next check flushes again.
        }
    }

    /** Drops entries that would overwrite those of another leader. */
    void discardUnsaved() {
        unsaved.clear();
    }

    synchronized void remove(String channel) throws ObjectStoreException {
        unsaved.remove(channel);
        ROWS.in(stateStore).delete(channel);
    }
}
