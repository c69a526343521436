package io.spillway.cluster.api.alarm;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;

/**
 * Keeps the alarms that only a backup or an audit finds. A restart or a new leader would otherwise show them as resolved
 * until that job runs again, which can take a week.
 *
 * @param isInUse whether a target still exists, without which no job would clear its alarms
 */
public record StoredAlarms(AlarmBook book, StateStore rows, Predicate<String> isInUse) {
    public static final Duration INTERVAL = Duration.ofSeconds(1);
    /** A row is named {@code alarm/KIND/TARGET}, and holds the alarm's start, a space and its message. */
    private static final String PREFIX = "alarm/";

    /** Stores what has changed, and takes over what an earlier leader has stored. For the root's leader. */
    public void synchronise() throws ObjectStoreException {
        for (Map.Entry<AlarmSubject, Optional<Alarm>> change : book.unstoredChanges().entrySet()) {
            String row = PREFIX + change.getKey().kind() + "/" + change.getKey().names().getFirst();
            Optional<String> text = change.getValue().map(alarm -> alarm.since() + " " + alarm.message());
            if (!text.equals(rows.find(row))) {
                rows.put(row, text);
            }
            book.markStored(change.getKey(), change.getValue());
        }
        Map<AlarmSubject, Alarm> stored = new HashMap<>();
        for (Map.Entry<String, String> row : rows.list(PREFIX).entrySet()) {
            String[] name = row.getKey().split("/", 3);
            String[] text = row.getValue().split(" ", 2);
            if (isInUse.test(name[2])) {
                // A later release may have stored a kind that this one lacks.
                Stream.of(AlarmKind.values()).filter(kind -> kind.isStored() && kind.name().equals(name[1]))
                        .map(kind -> kind.of(name[2]))
                        .forEach(
                                subject -> stored.put(subject, new Alarm(subject, text[1], Instant.parse(text[0]), 1)));
            } else {
                rows.delete(row.getKey());
            }
        }
        book.adopt(stored);
    }

    /** Discards a follower's unstored clears, which could later delete an alarm that the leader has raised since. */
    public void discardPendingClears() {
        book.unstoredChanges().entrySet().stream().filter(change -> change.getValue().isEmpty())
                .forEach(change -> book.markStored(change.getKey(), change.getValue()));
    }
}
