package io.spillway.cluster.directory.container.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.history.History;
import io.spillway.cluster.directory.ClockFault;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.SectionHistory.Minute;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/** Counts overwrites and deletes by minute and access key, and remembers the wave of them that awaits an operator. */
public final class HistoryActivity {
    private static final long MINUTE_MILLIS = 60_000;
    private static final HistoryNotes<History.Waves> WAVES = new HistoryNotes<>("wave", History.Waves.class);

    private HistoryActivity() {}

    public static void recordChanges(Transaction tx, int overwrites, int deletes) {
        long time = tx.commitTime();
        add(tx, new Minute(time / MINUTE_MILLIS, tx.origin().by(), time, overwrites, deletes));
    }

    private static void add(Transaction tx, Minute row) {
        tx.file().update("""
                INSERT INTO history_activity VALUES (?,?,?,?,?) ON CONFLICT DO UPDATE
                SET overwrites=overwrites+excluded.overwrites, deletes=deletes+excluded.deletes""",
                row.minute(), row.origin(), row.first(), row.overwrites(), row.deletes());
    }

    static void deleteBefore(Transaction tx, long before) {
        tx.file().update("DELETE FROM history_activity WHERE minute<?", before / MINUTE_MILLIS);
    }

    /** Changes before and after the last settlement are summed separately, even within one period. */
    public static List<History.Activity> byPeriod(Database file, Instant from, Duration step) {
        return file.queryAll("""
                SELECT minute/?1*?1, substr(origin, 1, instr(origin || char(10), char(10)) - 1), min(first),
                  sum(overwrites), sum(deletes)
                FROM history_activity WHERE minute>=?2 GROUP BY 1, 2, first>?3 ORDER BY 1, 2, 3""",
                row -> new History.Activity(Instant.ofEpochMilli(row.number(1) * MINUTE_MILLIS), row.text(2),
                        Instant.ofEpochMilli(row.number(3)), row.number(4), row.number(5)),
                Math.max(1, step.toMinutes()), from.toEpochMilli() / MINUTE_MILLIS,
                loadChangeWaves(file).settled().toEpochMilli());
    }

    /** Returns the per-minute counts with the most overwrites and deletes in a range of epoch milliseconds. */
    public static List<Minute> busiestMinutes(Database file, long from, long to, int limit) {
        return file.queryAll("""
                SELECT * FROM history_activity WHERE minute BETWEEN ? AND ?
                ORDER BY overwrites+deletes DESC, minute, origin LIMIT ?""",
                row -> new Minute(row.number(1), row.text(2), row.number(3), row.number(4), row.number(5)),
                from / MINUTE_MILLIS, to / MINUTE_MILLIS, limit);
    }

    /** Replaces counts and the state of waves by those of the primary site. */
    public static void applyReplicated(Transaction tx, List<Minute> rows, History.Waves waves) {
        rows.stream().map(Minute::minute).distinct()
                .forEach(minute -> tx.file().update("DELETE FROM history_activity WHERE minute=?", minute));
        rows.forEach(row -> add(tx, row));
        if (!waves.equals(loadChangeWaves(tx.file()))) {
            WAVES.put(tx, 0, waves);
        }
    }

    static void correctTimes(Transaction tx, ClockFault fault) {
        List<Minute> rows = busiestMinutes(tx.file(), fault.wrongFrom(), Long.MAX_VALUE, Integer.MAX_VALUE);
        tx.file().update("DELETE FROM history_activity WHERE minute>=?", fault.wrongFrom() / MINUTE_MILLIS);
        rows.stream().sorted(Comparator.comparingLong(Minute::first)).forEach(row -> {
            long first = fault.correctTime(row.first());
            add(tx, new Minute(first / MINUTE_MILLIS, row.origin(), first, row.overwrites(), row.deletes()));
        });
        UnaryOperator<Instant> correct = time -> Instant.ofEpochMilli(fault.correctTime(time.toEpochMilli()));
        History.Waves waves = loadChangeWaves(tx.file());
        WAVES.put(tx, 0, new History.Waves(waves.open().map(wave -> new History.OpenWave(correct.apply(wave.start()),
                wave.by(), wave.overwrites(), wave.deletes())), correct.apply(waves.settled())));
    }

    public static History.Waves loadChangeWaves(Database file) {
        return WAVES.find(file, 0).orElse(History.Waves.NONE);
    }

    /** A wave that was settled while the leader was noting it stays settled. */
    public static Outcome noteWave(Transaction tx, History.OpenWave wave) {
        Instant settled = loadChangeWaves(tx.file()).settled();
        if (wave.start().isAfter(settled)) {
            WAVES.put(tx, 0, new History.Waves(Optional.of(wave), settled));
        }
        return new Outcome.Done();
    }

    public static void settleWave(Transaction tx) {
        long time = Math.max(tx.commitTime(), HistoryTable.lastTime(tx.file()));
        WAVES.put(tx, 0, new History.Waves(Optional.empty(), Instant.ofEpochMilli(time)));
        // A suffix closes this minute's rows, so that a continuing attack is counted in new rows.
        tx.file().update("""
                UPDATE OR IGNORE history_activity SET origin=origin || char(10) || first
                WHERE minute>=? AND instr(origin, char(10))=0""", time / MINUTE_MILLIS);

    }
}
