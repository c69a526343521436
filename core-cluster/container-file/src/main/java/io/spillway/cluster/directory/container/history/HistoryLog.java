package io.spillway.cluster.directory.container.history;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.KeyRange;
import io.spillway.cluster.directory.container.ReplayRule;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.version.Renames;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import org.jspecify.annotations.Nullable;

/** The log of each key's changes, from which {@link KeyAsOf} reconstructs the key's state at a point in time. */
public final class HistoryLog {
    public static final List<String> SCHEMA = List.of(
            """
                    CREATE TABLE history (
                      seq INTEGER PRIMARY KEY, time INTEGER NOT NULL, key BLOB NOT NULL, version BLOB NOT NULL, kind \
                    INTEGER NOT NULL,
                      position INTEGER NOT NULL, before BLOB, crc INTEGER NOT NULL) STRICT""",
            """
                    CREATE INDEX history_key ON history (key)""", """
                    CREATE INDEX history_edit ON history (version) WHERE before IS NOT NULL""",
            """
                    CREATE TABLE history_activity (
                      minute INTEGER NOT NULL, origin TEXT NOT NULL, first INTEGER NOT NULL, overwrites INTEGER NOT \
                    NULL,
                      deletes INTEGER NOT NULL, PRIMARY KEY (minute, origin)) STRICT, WITHOUT ROWID""");
    /**
     * The origin of a rollback's changes. They are logged even while history is off, so that the rollback can be
     * undone.
     */
    public static final Origin ROLLBACK = new Origin(History.ROLLBACK, Origin.Way.RULE);

    /** This exceeds the number of events that a second of writes adds. */
    private static final long TRIM_BATCH_SIZE = 20_000;
    /** An upper bound on the events between the two halves of a rename, which one command logs. */
    private static final long MAX_RENAME_EVENT_GAP = 10_000;
    /**
     * Wave detection compares with the preceding days, so activity is retained this long even if the history is
     * shorter.
     */
    private static final long MIN_ACTIVITY_RETENTION = Duration.ofDays(8).toMillis();

    private HistoryLog() {}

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
        static Editable of(Database file, VersionRow row) {
            return new Editable(VersionTable.loadVersion(file, row).head().attributes().visible(), row.value().tags(),
                    row.value().modifiedMillis());
        }
    }

    private static boolean isRollback(Transaction tx) {
        return tx.origin().by().equals(ROLLBACK.by()) && tx.origin().way() != Origin.Way.DIRECT;
    }

    static boolean isEnabled(Transaction tx) {
        return ProtectionRow.isLoggingHistory(tx) || isRollback(tx);
    }

    /** Logs a change of a version, and counts it for wave detection. */
    public static void logChange(Transaction tx, Change.Kind kind, VersionRow row, boolean replaces) {
        if (!isEnabled(tx)) {
            return;
        }
        switch (kind) {
            case PUT -> {
                append(tx, row, Kind.ADDED, null);
                // A rename or a rollback may bring an old version behind the seed's position.
                boolean mayBeOld = ProtectionRow.of(tx).seed() != null && tx.origin().way() != Origin.Way.DIRECT
                        && tx.origin().way() != Origin.Way.FORM;
                UnprotectedTable.add(tx, row, mayBeOld ? 0 : tx.commitTime());
                recordActivity(tx, replaces ? 1 : 0, 0);
            }
            case MARKER -> {
                append(tx, row, Kind.ADDED, null);
                recordActivity(tx, 0, replaces ? 1 : 0);
            }
            case DELETE -> {
                append(tx, row, Kind.REMOVED, null);
                // A rename counts as an overwrite, because ransomware also renames files.
                boolean renames = tx.origin().way() == Origin.Way.COPY;
                recordActivity(tx, renames ? 1 : 0, renames || row.isMarker() ? 0 : 1);
            }
            case ATTRIBUTES -> recordActivity(tx, 1, 0);
            // No rollback undoes these, but the recovery point has to know of them.
            case ACL, LOCK -> append(tx, row, Kind.EDITED, null);
            default -> {
                // Edits are logged before they are made, and moves change no content.
            }
        }
    }

    /** Logs the removal of an overwritten version, which has no change of its own. */
    public static void logOverwrite(Transaction tx, VersionRow row) {
        if (isEnabled(tx)) {
            append(tx, row, Kind.REMOVED, null);
        }
    }

    public static void beforeEdit(Transaction tx, VersionRow row) {
        if (isEnabled(tx)) {
            append(tx, row, Kind.EDITED, Cbor.encode(Editable.of(tx.file(), row)));
        }
    }

    private static void append(Transaction tx, VersionRow row, Kind kind, byte @Nullable [] before) {
        long seq = lastSequence(tx.file()) + 1;
        long ofRollback = tx.replays(ReplayRule.PLAIN_HISTORY) ? 0 : -tx.nextStamp();
        new Event(seq, HistoryClock.timeOfNextEvent(tx, seq), row.keyBytes(), row.rawId(), kind,
                isRollback(tx) ? ofRollback : tx.nextStamp(), before).store(tx);
    }

    private static void recordActivity(Transaction tx, int overwrites, int deletes) {
        if (overwrites + deletes > 0 && tx.origin().way() != Origin.Way.RULE && !isRollback(tx)) {
            HistoryActivity.recordChanges(tx, overwrites, deletes);
        }
    }

    /**
     * Encrypting an object gives it another id, but is no change of its content, and its plaintext must not be kept.
     */
    public static Outcome rewriteVersion(Transaction tx, VersionRow old, VersionId next, Supplier<Outcome> commit) {
        ProtectionRow protection = ProtectionRow.of(tx);
        if (!protection.exists()) {
            return commit.get();
        }
        List<byte[]> keys = keysOf(tx, old);
        UnprotectedTable.remove(tx, old.rawId());
        tx.header().protection = ProtectionRow.NONE;
        Outcome outcome;
        try {
            outcome = commit.get();
        } finally {
            tx.header().protection = protection;
        }
        replaceVersion(tx, keys, old, next);
        VersionTable.findRow(tx.file(), old.key(), next).ifPresent(row -> UnprotectedTable.add(tx, row, 0));
        return outcome;
    }

    /** Returns the present key of a version, and the key that it was written with. */
    public static List<byte[]> keysOf(Transaction tx, VersionRow row) {
        return List.of(row.keyBytes(),
                Renames.find(tx.file(), row.version()).map(keys -> keys.origin().utf8()).orElse(row.keyBytes()));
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

    static boolean hasEventsUnder(Database file, byte[] prefix, long after) {
        return file.queryFirst("SELECT 1 FROM history WHERE key>=? AND key<? AND time>? LIMIT 1", _ -> true, prefix,
                Ids.prefixEnd(prefix).orElse(KeyRange.afterAllKeys()), after).isPresent();
    }

    /** Returns the first keys from {@code low} on and before {@code high} that have an event after a time. */
    static List<byte[]> keysChangedAfter(Database file, long time, byte[] low, byte[] high, int limit) {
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
    static Optional<ObjectKey> keyAt(Database file, VersionRow row, long time) {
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
    static Optional<Editable> editableAt(Database file, byte[] version, long time) {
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

    private static long firstSequence(Database file) {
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

    /**
     * Removes events that are older than the history, unless a batch or the recovery point needs them. Returns how
     * many.
     */
    public static long trim(Transaction tx) {
        ProtectionRow protection = ProtectionRow.of(tx);
        if (!protection.exists()) {
            return 0;
        }
        Database file = tx.file();
        long keep = protection.retentionAt(tx.safeTime());
        long over = tx.safeTime() - (keep > 0 ? keep : Expiry.UNDELETE_PERIOD.toMillis());
        long needed = Math.min(HistoryBatches.oldestOpenTime(file).orElse(over),
                UnprotectedTable.oldestWaitingTime(file)
                        .map(time -> Math.max(time, over - HistoryBatches.MAX_DELAY)).orElse(over));
        long before = Math.max(Math.min(over, needed), keep > 0 ? protection.since() : 0);
        long first = firstSequence(file);
        // The last event stays, so that no number is given twice.
        long bound = Math.min(first + TRIM_BATCH_SIZE, lastSequence(file));
        long end = file
                .queryFirst("SELECT seq FROM history WHERE seq<? AND time>=? ORDER BY seq LIMIT 1",
                        row -> row.number(1),
                        bound, before)
                .orElse(bound);
        if (end > first) {
            protection.withStart(file.queryFirst("SELECT max(time) FROM history WHERE seq<?", row -> row.number(1), end)
                    .orElseThrow()).store(tx);
            file.update("DELETE FROM history WHERE seq<?", end);
            HistoryActivity.deleteBefore(tx, Math.min(over, tx.safeTime() - MIN_ACTIVITY_RETENTION));
            HistoryClock.trimLagNotes(tx, end);
        }
        return end - first;
    }
}
