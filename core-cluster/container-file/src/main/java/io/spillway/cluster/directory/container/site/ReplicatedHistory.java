package io.spillway.cluster.directory.container.site;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.SectionHistory;
import io.spillway.cluster.directory.container.history.HistoryActivity;
import io.spillway.cluster.directory.container.history.HistoryClock;
import io.spillway.cluster.directory.container.history.HistoryNotes;
import io.spillway.cluster.directory.container.history.HistoryTable;
import io.spillway.cluster.directory.container.history.UnprotectedTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ProtectionRow;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Gives a secondary site the primary's history. The primary sends the events of each section's changes, and the
 * secondary sets aside the versions that sections replace. A version that was replaced before it was sent is known by
 * its events alone, so a rollback reports it as gone.
 */
public final class ReplicatedHistory {
    /** The size of an encoded event, without its key and earlier attributes. */
    private static final int EVENT_BYTES = 96;
    /** This many rows cover the access keys behind a wave of changes, and take a few KiB. */
    private static final int MAX_ACTIVITY_ROWS = 64;
    private static final int PAGE_SIZE = 256;
    private static final HistoryNotes<Replica> REPLICA = new HistoryNotes<>("replica", Replica.class);
    private static final HistoryNotes<Purge> PURGE = new HistoryNotes<>("purge", Purge.class);

    /** Exists while a secondary keeps a history, which has the events of all changes up to the position. */
    record Replica(long position, boolean caughtUp) {}

    record Purge(long position, long before) {}

    private ReplicatedHistory() {}

    /** Collects the history of one section at the primary. */
    static final class Outgoing {
        private final Database file;
        private final Header header;
        private final ProtectionRow protection;
        private final long keep;
        private final long from;
        private final List<SectionHistory.Event> events = new ArrayList<>();
        private final Deque<HistoryTable.Event> ahead = new ArrayDeque<>();
        private long cursor = -1;
        private boolean complete = true;

        Outgoing(Database file, Header header, long from) {
            this.file = file;
            this.header = header;
            this.from = from;
            this.protection = ProtectionRow.load(file);
            this.keep = protection.historyLengthAt(header.lastOperationMillis);
        }

        /** Adds the events of the next change, and returns the bytes that they take. */
        int add(Change change) {
            if (keep == 0) {
                return 0;
            }
            complete &= change.time().toEpochMilli() > protection.since();
            int bytes = 0;
            while (hasNext() && ahead.element().change() <= change.position()) {
                HistoryTable.Event event = ahead.remove();
                Optional<byte[]> before = Optional.ofNullable(event.before());
                events.add(new SectionHistory.Event(event.time(), event.key(), event.version(), event.kind().ordinal(),
                        event.position(), before));
                bytes += EVENT_BYTES + event.key().length + before.map(value -> value.length).orElse(0);
            }
            return bytes;
        }

        private boolean hasNext() {
            if (ahead.isEmpty()) {
                cursor = cursor < 0 ? HistoryTable.lastUpToChange(file, from, protection.since()) : cursor;
                ahead.addAll(HistoryTable.listAfter(file, cursor, PAGE_SIZE));
                cursor = ahead.isEmpty() ? cursor : ahead.getLast().seq();
            }
            return !ahead.isEmpty();
        }

        Optional<SectionHistory> upTo(long to) {
            if (keep == 0) {
                return Optional.empty();
            }
            List<SectionHistory.Minute> activity = events.isEmpty()
                    ? List.of()
                    : HistoryActivity.busiestMinutes(file, events.getFirst().time(), events.getLast().time(),
                            MAX_ACTIVITY_ROWS);
            return Optional.of(new SectionHistory(keep, complete, to == header.lastChange, HistoryTable.lastTime(file),
                    List.copyOf(events), activity, HistoryClock.faults(file), HistoryActivity.loadChangeWaves(file),
                    PURGE.find(file, 0).filter(purge -> purge.position > from && purge.position <= to)
                            .map(Purge::before)));
        }
    }

    /** Lets the change that is recorded next carry a purge to the secondary. */
    public static void notePurge(Transaction tx, long before) {
        PURGE.put(tx, 0, new Purge(tx.nextStamp(), before));
    }

    /**
     * Applies the history of a section, before its items.
     *
     * @param isFullListing whether the section belongs to a full listing, which omits changes
     * @return whether replaced versions must be moved into the history
     */
    static boolean applySection(Transaction tx, Section section, boolean isFullListing) {
        if (tx.replays(ReplayRule.PLAIN_HISTORY)) {
            return false;
        }
        if (section.history().isEmpty()) {
            if (ProtectionRow.of(tx).exists() && (isFullListing || section.to() != section.from())) {
                REPLICA.removeFrom(tx, 0);
                ProtectionRow.of(tx).inheritedUntil(0).store(tx);
            }
            return false;
        }
        SectionHistory sent = section.history().get();
        ProtectionRow.of(tx).withInheritedRetention(sent.keep()).store(tx);
        HistoryClock.applyReplicated(tx, sent.clockFaults());
        if (isFullListing || !sent.complete()
                || REPLICA.find(tx.file(), 0).filter(replica -> replica.position == section.from()).isEmpty()) {
            ProtectionRow.of(tx).withStart(Math.max(tx.commitTime(), sent.latest())).store(tx);
        }
        long seq = HistoryTable.lastSequence(tx.file());
        for (SectionHistory.Event event : sent.events()) {
            new HistoryTable.Event(++seq, event.time(), event.key(), event.version(),
                    HistoryTable.Kind.values()[event.kind()], event.position(), event.before().orElse(null)).store(tx);
        }
        HistoryActivity.applyReplicated(tx, sent.activity(), sent.waves());
        REPLICA.put(tx, 0, new Replica(section.to(), sent.caughtUp()));
        return true;
    }

    static void demote(Transaction tx) {
        if (!tx.replays(ReplayRule.PLAIN_HISTORY) && ProtectionRow.of(tx).historyLengthAt(tx.safeTime()) > 0) {
            REPLICA.put(tx, 0, new Replica(tx.header().lastChange, true));
        } else {
            ProtectionRow.restartHistory(tx);
        }
        UnprotectedTable.restartCopies(tx);
    }

    /** Forgets the events of divergent changes, whose positions will be given again. The history then starts again. */
    static void rewind(Transaction tx, long position) {
        if (!tx.replays(ReplayRule.PLAIN_HISTORY) && position < tx.header().lastChange) {
            HistoryTable.removeAfter(tx, HistoryTable.lastUpToChange(tx.file(), position, 0));
            REPLICA.removeFrom(tx, 0);
            PURGE.removeFrom(tx, 0);
        }
    }

    /** Continues the history if it has all changes that this site has. The site's own policy takes over in a day. */
    public static void promote(Transaction tx) {
        if (!REPLICA.find(tx.file(), 0).equals(Optional.of(new Replica(tx.header().lastChange, true)))) {
            ProtectionRow.restartHistory(tx);
        }
        if (!tx.replays(ReplayRule.PLAIN_HISTORY) && ProtectionRow.of(tx).exists()) {
            REPLICA.removeFrom(tx, 0);
            ProtectionRow.of(tx).inheritedUntil(tx.timeAfter(History.SHORTENING_DELAY)).store(tx);
        }
        UnprotectedTable.restartCopies(tx);
    }
}
