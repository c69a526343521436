package io.spillway.cluster.directory.container.history;

import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.directory.container.Header;
import io.spillway.cluster.directory.container.ReplayRule;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.policy.ExpiredTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Remembers when keys may have had versions of which no trace is left. A rollback that goes by versions would otherwise
 * take such a key for a new one, and remove it. Keys share a fixed number of slots, so a collision only keeps a key.
 */
public final class VersionGaps {
    private static final int SLOTS = 1 << 16;
    private static final long ALL_KEYS = -1;
    /** The clocks of healthy nodes differ by less than this many milliseconds. */
    private static final long CLOCK_SKEW = 60_000;
    private static final HistoryNotes<Gap> GAPS = new HistoryNotes<>("gap", Gap.class);

    /** From format level 27. Without its delete marker, a deleted object seems to have existed all along. */
    private static final HistoryNotes<Gap> MARKER_GAPS = new HistoryNotes<>("marker-gap", Gap.class);

    record Gap(long from, long to) {
        boolean contains(long moment) {
            return from <= moment && moment < to;
        }
    }

    private VersionGaps() {}

    public static void noteDestroyed(Transaction tx, VersionRow version) {
        if (tx.header().versioning != Versioning.OFF
                && (version.isMarker() ? recordsMarkers(tx) : !tx.replays(ReplayRule.PLAIN_HISTORY))) {
            HistoryNotes<Gap> gaps = version.isMarker() ? MARKER_GAPS : GAPS;
            long slot = hashSlotOf(version.key());
            long from = version.version().writtenAt().toEpochMilli();
            long to = ExpiredTable.timeOfExpiry(tx.file(), version).orElse(tx.commitTime());
            Gap known = gaps.find(tx.file(), slot).orElse(new Gap(from, to));
            gaps.put(tx, slot, new Gap(Math.min(from, known.from), Math.max(to, known.to)));
        }
    }

    /** While versioning is suspended, an edit of a null version leaves no trace of its earlier metadata. */
    public static void noteEdited(Transaction tx, VersionRow version) {
        if (recordsMarkers(tx)) {
            noteDestroyed(tx, version);
        }
    }

    /** Must be called before versioning changes. While it was off, overwrites and deletes left no trace. */
    public static void noteVersioning(Transaction tx, Versioning next) {
        Header header = tx.header();
        beginRecordingMarkers(tx, next);
        if (header.versioning == Versioning.OFF && next != Versioning.OFF && header.lastChange > 0
                && !tx.replays(ReplayRule.PLAIN_HISTORY)) {
            GAPS.put(tx, ALL_KEYS, new Gap(0, tx.commitTime()));
        }
    }

    /** Notes from when on removed delete markers leave a gap, unless that is known. Earlier releases left none. */
    public static void beginRecordingMarkers(Transaction tx, Versioning versioning) {
        if (versioning != Versioning.OFF && recordsMarkers(tx) && MARKER_GAPS.find(tx.file(), ALL_KEYS).isEmpty()) {
            MARKER_GAPS.put(tx, ALL_KEYS, new Gap(0, tx.commitTime()));
        }
    }

    /** A secondary may never have seen a delete marker that the primary added and removed. */
    public static void notePromotion(Transaction tx) {
        if (tx.header().versioning != Versioning.OFF && recordsMarkers(tx)) {
            MARKER_GAPS.put(tx, ALL_KEYS, new Gap(0, tx.commitTime()));
        }
    }

    private static boolean recordsMarkers(Transaction tx) {
        return tx.header().level.has(FormatFeature.MARKER_GAPS);
    }

    /** Returns a test for the keys that a delete marker, of which no trace is left, may have hidden at a moment. */
    static Predicate<ObjectKey> mayHaveHadMarker(Database file, long moment) {
        return MARKER_GAPS.find(file, ALL_KEYS).filter(unrecorded -> !unrecorded.contains(moment)).isEmpty()
                ? _ -> true
                : key -> MARKER_GAPS.find(file, hashSlotOf(key)).filter(gap -> gap.contains(moment)).isPresent();
    }

    /** Returns the time from which on the versions tell what every key had. */
    static long endOfLastGap(Database file) {
        return GAPS.all(file).stream().mapToLong(Gap::to).max().orElse(0);
    }

    /** Turns the removal of a key into {@link Action#GONE}, unless its versions prove that it did not exist then. */
    static Action guardRemoval(Transaction tx, KeyAsOf state, Action action, long moment) {
        boolean unknown = action == Action.REMOVE && (Stream.of(ALL_KEYS, hashSlotOf(state.key()))
                .flatMap(slot -> GAPS.find(tx.file(), slot).stream())
                .anyMatch(gap -> gap.contains(moment))
                // A null version may have replaced another, and a date in the future proves nothing.
                || state.extra().stream().anyMatch(row -> KeyAsOf.writeTime(row) > (row.value().named()
                        ? tx.commitTime() + CLOCK_SKEW
                        : moment)));
        return unknown ? Action.GONE : action;
    }

    private static long hashSlotOf(ObjectKey key) {
        return Math.floorMod(Arrays.hashCode(key.utf8()), SLOTS);
    }
}
