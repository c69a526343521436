package io.spillway.cluster.directory.container.history;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/** The events of the history, in the order of their commits. A key's state at an earlier time follows from them. */
public final class HistoryTable {
    /** An upper bound on the events between the two halves of a rename, which one command logs. */
    private static final long MAX_RENAME_EVENT_GAP = 10_000;

    private HistoryTable() {}

    /** The kind of an event, stored by ordinal. */
    public enum Kind {
        ADDED, REMOVED, EDITED
    }

    /** @param position of the bucket's change; negated if a rollback made it, and below level 26 then 0 */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and the arrays never leave this package
    public record Event(long seq, long time, byte[] key, byte[] version, Kind kind, long position,
            byte @Nullable [] before) {
        static Event read(Row row) throws SQLException {
            row.startChecksum();
            var event = new Event(row.number(1), row.number(2), row.bytes(3), row.bytes(4),
                    Kind.values()[row.integer(5)],
                    row.number(6), row.bytesOrNull(7));
            row.verifyChecksum("history", 8);
            return event;
        }

        Event withTime(long corrected) {
            return new Event(seq, corrected, key, version, kind, position, before);
        }

        public long change() {
            return Math.abs(position);
        }

        public void store(Transaction tx) {
            tx.file().updateChecked("REPLACE INTO history VALUES (?,?,?,?,?,?,?,?)", seq, time, key, version,
                    kind.ordinal(), position, before);
        }
    }

    /** What clients can edit of a version in place, apart from its ACL and lock. */
    public record Editable(ObjectAttributes attributes, Tags tags, long modified) {
        public static Editable of(Database file, VersionRow row) {
            return new Editable(AttributeTable.loadVersion(file, row).head().attributes().visible(), row.value().tags(),
                    row.value().modifiedMillis());
        }
    }

    public static void replaceVersion(Transaction tx, List<byte[]> keys, VersionRow old, VersionId next) {
        for (byte[] key : keys) {
            tx.file().queryAll("SELECT * FROM history WHERE key=? AND version=?", Event::read, key, old.rawId())
                    .forEach(event -> new Event(event.seq, event.time, event.key, Ids.toBytes(next), event.kind,
                            event.position, event.before).store(tx));
        }
    }

    /** The events of a key after a time, oldest first. */
    public static List<Event> eventsOfKeyAfter(Database file, byte[] key, long time) {
        return file.queryAll("SELECT * FROM history WHERE key=? AND time>? ORDER BY seq", Event::read, key, time);
    }

    public static boolean hasEventsUnder(Database file, byte[] prefix, long after) {
        return file.queryFirst("SELECT 1 FROM history WHERE key>=? AND key<? AND time>? LIMIT 1", _ -> true, prefix,
                Ids.prefixEnd(prefix).orElse(KeyRange.afterAllKeys()), after).isPresent();
    }

    /** Returns the first keys from {@code low} on and before {@code high} that have an event after a time. */
    public static List<byte[]> keysChangedAfter(Database file, long time, byte[] low, byte[] high, int limit) {
        return file.queryAll("SELECT DISTINCT key FROM history WHERE key>=? AND key<? AND time>? ORDER BY key LIMIT ?",
                row -> row.bytes(1), low, high, time, limit);
    }

    /** The keys that have changed at a time or later. */
    public static List<ObjectKey> keysSince(Database file, long time) {
        return file.queryAll("""
                SELECT DISTINCT key FROM history NOT INDEXED
                WHERE seq>coalesce((SELECT seq FROM history WHERE time<? ORDER BY seq DESC LIMIT 1), 0)""",
                row -> Ids.toObjectKey(row.bytes(1)), time);
    }

    /** The other key that a renamed version had at a time. Empty if it did not exist then. */
    public static Optional<ObjectKey> keyAt(Database file, VersionRow row, long time) {
        for (byte[] key = row.keyBytes();;) {
            Optional<Event> first = file.queryFirst(
                    "SELECT * FROM history WHERE key=? AND version=? AND kind<>2 AND time>? ORDER BY seq LIMIT 1",
                    Event::read, key, row.rawId(), time);
            if (first.filter(event -> event.kind == Kind.REMOVED).isPresent()) {
                return Optional.of(Ids.toObjectKey(key));
            }
            Optional<Event> left = first.flatMap(added -> file.queryFirst(
                    "SELECT * FROM history WHERE seq<?1 AND seq>?1-?2 AND version=?3 AND kind=1 AND time>?4 ORDER BY"
                            + " seq DESC LIMIT 1",
                    Event::read, added.seq, MAX_RENAME_EVENT_GAP, row.rawId(), time));
            if (left.isEmpty()) {
                return Optional.empty();
            }
            key = left.get().key;
        }
    }

    /** What a version's metadata was at a time, if it has been edited since, under any key. */
    public static Optional<Editable> editableAt(Database file, byte[] version, long time) {
        return file.queryFirst(
                "SELECT * FROM history WHERE version=? AND before IS NOT NULL AND time>? ORDER BY seq LIMIT 1",
                Event::read, version, time)
                .map(event -> Cbor.decode(Objects.requireNonNull(event.before), Editable.class));
    }

    public static long lastSequence(Database file) {
        return file.queryFirst("SELECT max(seq) FROM history", row -> row.number(1)).orElseThrow();
    }

    public static long lastTime(Database file) {
        return lastTimeUpTo(file, Long.MAX_VALUE).orElse(0L);
    }

    static Optional<Event> lastEventBefore(Database file, long seq) {
        return file.queryFirst("SELECT * FROM history WHERE seq<? ORDER BY seq DESC LIMIT 1", Event::read, seq);
    }

    public static List<Event> listAfter(Database file, long after, int limit) {
        return file.queryAll("SELECT * FROM history WHERE seq>? ORDER BY seq LIMIT ?", Event::read, after, limit);
    }

    /** Returns the number of the last event before a time, or 0. */
    static long lastBefore(Database file, long time) {
        return file
                .queryFirst("SELECT seq FROM history WHERE time<? ORDER BY seq DESC LIMIT 1", row -> row.number(1),
                        time)
                .orElse(0L);
    }

    /**
     * Finds the number of the last event up to a change by binary search. Events before {@code since} count as earlier,
     * because their positions may have been given again.
     */
    public static long lastUpToChange(Database file, long position, long since) {
        long low = Math.max(0, firstSequence(file) - 1);
        for (long high = lastSequence(file); low < high;) {
            long middle = (low + high + 1) >>> 1;
            if (lastEventBefore(file, middle + 1).filter(event -> event.change() > position && event.time >= since)
                    .isEmpty()) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    public static void removeAfter(Transaction tx, long seq) {
        tx.file().update("DELETE FROM history WHERE seq>?", seq);
    }

    static long firstSequence(Database file) {
        return file.queryFirst("SELECT min(seq) FROM history", row -> row.number(1)).orElseThrow();
    }

    static boolean isTrimmedAfter(Database file, long seq) {
        return firstSequence(file) > seq + 1;
    }

    public static Optional<Long> lastTimeUpTo(Database file, long time) {
        return file.queryFirst("SELECT time FROM history WHERE time<=? ORDER BY seq DESC LIMIT 1", row -> row.number(1),
                time);
    }

    static Optional<Long> timeOfEventAfter(Database file, long seq) {
        return file.queryFirst("SELECT * FROM history WHERE seq>? ORDER BY seq LIMIT 1", Event::read, seq)
                .map(Event::time);
    }
}
