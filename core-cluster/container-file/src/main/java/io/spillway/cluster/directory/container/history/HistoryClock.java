package io.spillway.cluster.directory.container.history;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.directory.ClockFault;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Keeps the times of a history in the order of its commits. When a fast clock is corrected, the events that it dated
 * lie in the future. They are then moved back by the clock's step, and a {@link ClockFault} records the period, since
 * the new times are estimates.
 *
 * <p>The step is measured against the time that has certainly passed, which no setting of the clock moves. How far
 * that time lags behind the events is noted whenever the lag changes.
 */
public final class HistoryClock {
    /** Synchronised clocks differ by less than this. After a smaller step back, events repeat the last timestamp. */
    private static final long TOLERANCE_MILLIS = 2000;
    /** A shrinking lag changes by this many milliseconds per second, so at most one note is written per second. */
    private static final long LAG_PRECISION = 100;
    /** The time that has certainly passed gains 10% on a fast clock, so a lag disappears after ten times its length. */
    private static final int CATCH_UP_FACTOR = 10;
    /** A clock that stays behind extends its fault by this much at a time, and not with each write. */
    private static final long FAULT_EXTENSION_MILLIS = 60_000;
    /** The list is bounded because every replication section carries all faults. */
    private static final int MAX_FAULTS = 32;
    private static final int PAGE_SIZE = 500;

    private static final HistoryNotes<Long> LAG_NOTES = new HistoryNotes<>("lag", Long.class);
    private static final HistoryNotes<ClockFault> FAULTS = new HistoryNotes<>("clock", ClockFault.class);

    private HistoryClock() {}

    /** Returns the time for the event with this number, after correcting earlier events if that is necessary. */
    static long timeOfNextEvent(Transaction tx, long seq) {
        long time = tx.commitTime();
        if (tx.replays(ReplayRule.PLAIN_HISTORY)) {
            return time;
        }
        long last = HistoryTable.lastTime(tx.file());
        if (Math.max(last, ProtectionRow.of(tx).since()) > time + TOLERANCE_MILLIS) {
            correctClockFault(tx);
            last = time;
        } else if (time > tx.clock() + TOLERANCE_MILLIS) {
            noteClockBehind(tx, time);
        }
        if (Math.abs(time - tx.safeTime() - lagAt(tx, seq)) > LAG_PRECISION) {
            LAG_NOTES.put(tx, seq, time - tx.safeTime());
        }
        return Math.max(last, time);
    }

    public static boolean isAhead(Database file, ProtectionRow protection, long time) {
        return protection.exists()
                && Math.max(HistoryTable.lastTime(file), protection.since()) > time + TOLERANCE_MILLIS;
    }

    private static long lagAt(Transaction tx, long seq) {
        return LAG_NOTES.findAtOrBefore(tx.file(), seq).orElse(0L);
    }

    public static void correctClockFault(Transaction tx) {
        long time = tx.commitTime();
        long since = ProtectionRow.of(tx).since();
        long wrongTo = Math.max(HistoryTable.lastTime(tx.file()), since);
        long lag = time - tx.safeTime();
        // Another leader may have had another lag, so the step is bounded by what the log's own time shows. That time
        // runs at half speed, and is still ahead by half of the step at least.
        long least = wrongTo - time + 1;
        long shift = Math.clamp(lagAt(tx, Long.MAX_VALUE) - lag, least, Math.max(least, 2 * (tx.now() - time)));

        long wrongFrom = since > time ? since : wrongTo;
        Optional<HistoryTable.Event> event = HistoryTable.lastEventBefore(tx.file(), Long.MAX_VALUE);
        while (event.filter(each -> each.time() >= time
                || (each.time() > time - CATCH_UP_FACTOR * shift && lagAt(tx, each.seq()) - lag >= shift / 2))
                .isPresent()) {
            wrongFrom = Math.min(wrongFrom, event.get().time());
            event = HistoryTable.lastEventBefore(tx.file(), event.get().seq());
        }
        long lastSound = Math.max(event.map(HistoryTable.Event::time).orElse(0L), since > time ? since - shift : since);
        var fault = new ClockFault(tx.nextStamp(), wrongFrom, wrongTo, shift, Math.min(lastSound + 1, time - 1),
                time - 1);
        correctTimes(tx, fault);
        saveFault(tx, fault);
    }

    private static void correctTimes(Transaction tx, ClockFault fault) {
        long sound = HistoryTable.lastBefore(tx.file(), fault.wrongFrom());
        List<HistoryTable.Event> page = HistoryTable.listAfter(tx.file(), sound, PAGE_SIZE);
        while (!page.isEmpty()) {
            page.forEach(event -> event.withTime(fault.correctTime(event.time())).store(tx));
            page = HistoryTable.listAfter(tx.file(), page.getLast().seq(), PAGE_SIZE);
        }
        LAG_NOTES.removeFrom(tx, sound + 1);
        ProtectionRow.of(tx).withCorrectedTimes(fault).store(tx);
        HistoryActivity.correctTimes(tx, fault);
        HistoryBatches.correctTimes(tx, fault);
        UnprotectedTable.correctTimes(tx, fault);
    }

    /**
     * Records that the wall clock is behind the history's timestamps. The clock may be slow now, or may have been fast
     * for a long time before, so no timestamp is corrected.
     */
    private static void noteClockBehind(Transaction tx, long time) {
        long earliest = tx.clock() - (time - tx.clock());
        ClockFault open = FAULTS.findAtOrBefore(tx.file(), Long.MAX_VALUE)
                .filter(last -> last.shift() == 0 && last.latest() >= earliest)
                .orElse(new ClockFault(tx.nextStamp(), time, time, 0, earliest, time));
        if (open.latest() <= time) {
            saveFault(tx, new ClockFault(open.position(), open.wrongFrom(), time, 0, open.earliest(),
                    time + FAULT_EXTENSION_MILLIS));
        }
    }

    private static void saveFault(Transaction tx, ClockFault fault) {
        FAULTS.put(tx, fault.position(), fault);
        FAULTS.trim(tx, Long.MAX_VALUE, MAX_FAULTS);
    }

    public static List<ClockFault> faults(Database file) {
        return FAULTS.all(file);
    }

    /** Repeats the primary's corrections on the events that it sent before it made them. */
    public static void applyReplicated(Transaction tx, List<ClockFault> faults) {
        for (ClockFault fault : faults) {
            if (!FAULTS.find(tx.file(), fault.position()).equals(Optional.of(fault))) {
                if (fault.shift() > 0 && fault.position() > tx.header().lastChange) {
                    correctTimes(tx, fault);
                }
                saveFault(tx, fault);
            }
        }
    }

    /** Deletes the recorded lags of the events before this sequence number. */
    static void trimLagNotes(Transaction tx, long seq) {
        LAG_NOTES.trim(tx, seq, 1);
    }
}
