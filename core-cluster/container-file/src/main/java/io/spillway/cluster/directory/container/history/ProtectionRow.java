package io.spillway.cluster.directory.container.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.directory.ClockFault;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.Header;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.sqlite.Database;
import org.jspecify.annotations.Nullable;

/**
 * A bucket's settings for history and protection, and its recovery point. Times are milliseconds.
 *
 * @param formerKeep a longer history, which stays in force until {@code formerUntil}
 * @param since from when on the history is complete
 * @param point the published recovery point
 * @param mark the last logged change that the recovery point includes, if it includes all up to there
 * @param seed the key from which on older versions have yet to be queued
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and the array never leaves this package
public record ProtectionRow(@Nullable String target, long keep, long formerKeep, long formerUntil, long since,
        @Nullable Long point, @Nullable Long mark, byte @Nullable [] seed) {
    public static final String SCHEMA = """
            CREATE TABLE protection (
              id INTEGER PRIMARY KEY CHECK (id = 1), target TEXT, keep INTEGER NOT NULL, former_keep INTEGER NOT NULL,
              former_until INTEGER NOT NULL, since INTEGER NOT NULL, point INTEGER, mark INTEGER, seed BLOB,
              crc INTEGER NOT NULL) STRICT""";
    /** The settings of a bucket that has no protection row. */
    static final ProtectionRow NONE = new ProtectionRow(null, 0, 0, 0, -1, null, null, null);
    /** A protected bucket always needs some history, because a restore falls back to overwritten versions. */
    private static final long MIN_PROTECTED_HISTORY_MILLIS = Duration.ofMinutes(10).toMillis();

    public static ProtectionRow load(Database file) {
        return file.queryFirst("SELECT * FROM protection", row -> {
            row.startChecksum();
            row.number(1);
            var read = new ProtectionRow(row.textOrNull(2), row.number(3), row.number(4), row.number(5), row.number(6),
                    row.numberOrNull(7), row.numberOrNull(8), row.bytesOrNull(9));
            row.verifyChecksum("protection", 10);
            return read;
        }).orElse(NONE);
    }

    /** Returns the row, which is cached in the header because every write needs it. */
    public static ProtectionRow of(Transaction tx) {
        ProtectionRow known = tx.header().protection;
        if (known == null) {
            known = load(tx.file());
            tx.header().protection = known;
        }
        return known;
    }

    public void store(Transaction tx) {
        tx.file().updateChecked("REPLACE INTO protection VALUES (?,?,?,?,?,?,?,?,?,?)", 1, target, keep, formerKeep,
                formerUntil, since, point, mark, seed);
        tx.header().protection = this;
    }

    public boolean exists() {
        return since >= 0;
    }

    /** Returns how long replaced versions are currently retained, or 0. */
    public long retentionAt(long passed) {
        return Math.max(historyLengthAt(passed), target == null ? 0 : MIN_PROTECTED_HISTORY_MILLIS);
    }

    /** The length of the history that a policy has asked for, which is what a secondary site keeps too. */
    public long historyLengthAt(long passed) {
        return Math.max(keep, passed < formerUntil ? formerKeep : 0);
    }

    /**
     * Adopts the primary's history length at a secondary. It lapses after promotion unless the site's own policy
     * confirms it.
     */
    public ProtectionRow withInheritedRetention(long length) {
        return new ProtectionRow(target, Math.min(keep, length), length, Long.MAX_VALUE, since, point, mark, seed);
    }

    public ProtectionRow inheritedUntil(long time) {
        return new ProtectionRow(target, keep, formerKeep, Math.min(formerUntil, time), since, point, mark, seed);
    }

    /** The recovery point is withdrawn, since its backup has the wrong times. */
    ProtectionRow withCorrectedTimes(ClockFault fault) {
        long start = since < fault.wrongFrom() ? since : fault.correctTime(since) - 1;
        return new ProtectionRow(target, keep, formerKeep, formerUntil, start, null, null, seed);
    }

    /** Returns whether this site logs history events itself. Replicated changes carry their own events. */
    static boolean isLoggingHistory(Transaction tx) {
        return tx.header().state == Header.State.OPEN && of(tx).retentionAt(tx.safeTime()) > 0;
    }

    public ProtectionRow withStart(long time) {
        return new ProtectionRow(target, keep, formerKeep, formerUntil, Math.max(since, time), point, mark, seed);
    }

    ProtectionRow withSeedPosition(byte @Nullable [] next) {
        return new ProtectionRow(target, keep, formerKeep, formerUntil, since, point, mark, next);
    }

    public ProtectionRow withRecoveryPoint(@Nullable Long time, @Nullable Long last) {
        return new ProtectionRow(target, keep, formerKeep, formerUntil, since, time, last, seed);
    }

    /** Withdraws the recovery point, when the last backup no longer supports one. */
    public static void withdrawPoint(Transaction tx) {
        if (of(tx).point != null) {
            of(tx).withRecoveryPoint(null, null).store(tx);
        }
    }

    public static Outcome configure(Transaction tx, HistoryCommand.ConfigureProtection command) {
        ProtectionRow old = of(tx);
        long keep = command.keep().toMillis();
        String target = command.target().orElse(null);
        long inForce = old.retentionAt(tx.safeTime());
        boolean shortens = keep < old.keep;
        var next = new ProtectionRow(target, keep, shortens ? inForce : old.formerKeep,
                shortens ? tx.safeTime() + History.SHORTENING_DELAY.toMillis() : old.formerUntil,
                inForce == 0 ? tx.commitTime() : old.since, old.point, old.mark, old.seed);
        if (!Objects.equals(target, old.target)) {
            UnprotectedTable.clear(tx);
            next = next.withRecoveryPoint(null, null).withSeedPosition(target == null ? null : new byte[0]);
        }
        next.store(tx);
        tx.recordSettings();
        return new Outcome.Done();
    }

    /** Begins the history again, after changes of another site that were not logged. */
    public static void restartHistory(Transaction tx) {
        if (of(tx).exists()) {
            of(tx).withStart(tx.commitTime()).store(tx);
        }
    }

    /** Queues all versions for protection copies again, since replicated versions were never queued. */
    public static void restartCopies(Transaction tx) {
        ProtectionRow row = of(tx);
        if (row.exists()) {
            UnprotectedTable.clear(tx);
            row.withRecoveryPoint(null, null).withSeedPosition(row.target == null ? null : new byte[0]).store(tx);
        }
    }

    /** Publishes a recovery point, unless it precedes the history's start, where the fallback versions are gone. */
    public static Outcome publishRecoveryPoint(Transaction tx, HistoryCommand.PublishRecoveryPoint command) {
        ProtectionRow row = of(tx);
        long point = command.point().toEpochMilli();
        if (row.target != null && row.seed == null && (command.mark().isPresent() || point + 1 >= row.since)) {
            row.withRecoveryPoint(point, command.mark().orElse(null)).store(tx);
        }
        return new Outcome.Done();
    }

    ProtectionQueue.Progress progress(Database file) {
        if (target == null) {
            return new ProtectionQueue.Progress(false, Optional.empty(), 0, Optional.empty());
        }
        Optional<Long> oldest = UnprotectedTable.oldestWaitingTime(file);
        Optional<Instant> recoveryPoint = Optional.empty();
        if (point != null && oldest.filter(time -> time == 0).isEmpty()) {
            // If the backup lacked nothing, it still lacks nothing up to the next change.
            long complete = mark == null || HistoryLog.isTrimmedAfter(file, mark)
                    ? point
                    : HistoryLog.timeOfEventAfter(file, mark).map(time -> time - 1).orElse(Long.MAX_VALUE);
            long safe = Math.min(complete, oldest.map(time -> time - 1).orElse(Long.MAX_VALUE));
            recoveryPoint = Optional.of(safe == Long.MAX_VALUE ? Instant.MAX : Instant.ofEpochMilli(safe));
        }
        return new ProtectionQueue.Progress(seed != null, oldest.map(Instant::ofEpochMilli),
                HistoryLog.lastSequence(file),
                recoveryPoint);
    }
}
