package io.spillway.cluster.directory.container.transaction;

import java.time.Duration;

import io.spillway.cluster.directory.ClockFault;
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
    /** The settings of a bucket that has no protection row. */
    public static final ProtectionRow NONE = new ProtectionRow(null, 0, 0, 0, -1, null, null, null);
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
    public ProtectionRow withCorrectedTimes(ClockFault fault) {
        long start = since < fault.wrongFrom() ? since : fault.correctTime(since) - 1;
        return new ProtectionRow(target, keep, formerKeep, formerUntil, start, null, null, seed);
    }

    /** Returns whether this site logs history events itself. Replicated changes carry their own events. */
    public static boolean isLoggingHistory(Transaction tx) {
        return tx.header().state == Header.State.OPEN && of(tx).retentionAt(tx.safeTime()) > 0;
    }

    public ProtectionRow withStart(long time) {
        return new ProtectionRow(target, keep, formerKeep, formerUntil, Math.max(since, time), point, mark, seed);
    }

    public ProtectionRow withSeedPosition(byte @Nullable [] next) {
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

    /** Begins the history again, after changes of another site that were not logged. */
    public static void restartHistory(Transaction tx) {
        if (of(tx).exists()) {
            of(tx).withStart(tx.commitTime()).store(tx);
        }
    }
}
