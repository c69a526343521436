package io.spillway.notifications.alert;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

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

    /** The causes that were reported and not yet resolved, and the attempts, newest first. */
    record Entry(Set<String> reported, List<Delivery> deliveries) {}

    DeliveryLog(StateStore stateStore) {
        this.stateStore = stateStore;
    }

    Entry of(String channel) {
        return Optional.ofNullable(unsaved.get(channel))
                .or(() -> ROWS.in(stateStore).find(channel))
                .orElseGet(() -> new Entry(Set.of(), List.of()));
    }

    synchronized void add(String channel, Delivery delivery, List<String> raised, List<String> resolved) {
        Entry before = of(channel);
        Set<String> reported = new TreeSet<>(before.reported());
        reported.addAll(raised);
        resolved.forEach(reported::remove);
        unsaved.put(channel, new Entry(reported,
                Stream.concat(Stream.of(delivery), before.deliveries().stream()).limit(MAX_DELIVERIES).toList()));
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
