package io.spillway.cluster.directory.container.history;

import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Remembers when keys may have had versions of which no trace is left. A rollback that goes by versions would otherwise
 * take such a key for a new one, and remove it. Keys share a fixed number of slots, so a collision only keeps a key.
 */
public final class VersionGaps {
    private static final int SLOTS = 1 << 16;
    private static final long ALL_KEYS = -1;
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
    public static Predicate<ObjectKey> mayHaveHadMarker(Database file, long moment) {
        return MARKER_GAPS.find(file, ALL_KEYS).filter(unrecorded -> !unrecorded.contains(moment)).isEmpty()
                ? _ -> true
                : key -> MARKER_GAPS.find(file, hashSlotOf(key)).filter(gap -> gap.contains(moment)).isPresent();
    }

    /** Returns the time from which on the versions tell what every key had. */
    public static long endOfLastGap(Database file) {
        return GAPS.all(file).stream().mapToLong(Gap::to).max().orElse(0);
    }

    /** Returns whether a key may have had a version at a moment, of which no trace is left. */
    public static boolean hasGapAt(Database file, ObjectKey key, long moment) {
        return Stream.of(ALL_KEYS, hashSlotOf(key)).flatMap(slot -> GAPS.find(file, slot).stream())
                .anyMatch(gap -> gap.contains(moment));
    }

    private static long hashSlotOf(ObjectKey key) {
        return Math.floorMod(Arrays.hashCode(key.utf8()), SLOTS);
    }
}
