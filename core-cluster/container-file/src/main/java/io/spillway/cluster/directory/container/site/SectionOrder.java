package io.spillway.cluster.directory.container.site;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.Rewrites;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.EpochTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Finds the position at which the changes of a section amount to a state that the bucket once had. The file holds only
 * the latest state of each slot, so a slot that changes again cannot be sent as it was. It is sent with its last change,
 * and everything since its first change has to become visible together with that.
 */
final class SectionOrder {
    private static final String SLOT = "key, iif(slot=" + ChangeTable.NAMED_SLOT + ", version, x'')";
    private static final String CLIENT_POSITION = ChangeTable.MAINTENANCE_KINDS.stream().sorted()
            .map(kind -> "'" + kind + "'").collect(Collectors.joining(",", "iif(kind IN (", "), 0, position)"));
    /**
     * Finds the last write to the slots of a range, leaving out slots that have only one change. It reads all later
     * changes, because an index would cost every write of a followed bucket.
     */
    private static final String SELECT_LAST_WRITES = """
            SELECT %1$s, max(%2$s) FROM change
            WHERE position>?3 AND key IN (SELECT key FROM change WHERE position>?1 AND position<=?2)
              AND (%1$s) IN (SELECT %1$s FROM change WHERE position>?1 AND position<=?2)
            GROUP BY 1, 2 HAVING count(*)>1 OR min(position)>?2""".formatted(SLOT, CLIENT_POSITION);

    private static final String SELECT_BUSY_SLOTS = """
            SELECT %s FROM change WHERE position>? AND length(key)>0 AND %s>0
            GROUP BY 1, 2 HAVING count(*)>1 ORDER BY count(*) DESC, max(position) DESC LIMIT ?""".formatted(SLOT,
            CLIENT_POSITION);
    private static final String SELECT_RECENT_SMALL_SLOTS = """
            SELECT %s FROM change WHERE position>? AND kind='PUT' AND size<=? ORDER BY position DESC LIMIT ?"""
            .formatted(SLOT);
    /** A checkpoint captures at most this many slots of each sort, which about fill one section. */
    private static final int MAX_CAPTURED_SLOTS = 200;
    /** Lock files are no larger than this. */
    private static final int LOCK_FILE_BYTES = 4096;

    /** Maps the position of each rewritten change to the position of its slot's last write. */
    private final Map<Long, Long> lastWrites = new HashMap<>();
    private final Map<SlotKey, Long> postponed = new LinkedHashMap<>();
    private final Set<SlotKey> captured;
    private final long checkpointPosition;
    private long showAt;

    /** @param changes the changes that the section may cover; empty if the bucket is unordered */
    SectionOrder(Database file, List<Change> changes, Optional<Rewrites> known,
            Optional<Section.Checkpoint> checkpoint) {
        captured = checkpoint.stream().flatMap(each -> each.slots().stream())
                .map(slot -> new SlotKey(slot.key(), slot.slot())).collect(Collectors.toSet());
        checkpointPosition = checkpoint.map(Section.Checkpoint::position).orElse(Long.MAX_VALUE);
        if (!changes.isEmpty()) {
            long from = changes.getFirst().position() - 1;
            long to = changes.getLast().position();
            Optional<Rewrites> valid = known.filter(
                    found -> found.covers(from, to) && found.epoch().equals(EpochTable.allEpochs(file).getLast()));
            valid.ifPresent(found -> lastWrites.putAll(found.lastWrites()));
            addRewrites(changes, findLastWrites(file, from, to, valid.map(Rewrites::asOf).orElse(from)), lastWrites);
        }
    }

    /** Searches the backlog for later writes to the slots that have changed between two positions. */
    static Rewrites findRewrites(Database file, long from, long until) {
        long last = Header.load(file).lastChange;
        long to = Math.min(until, last);
        var bySlot = findLastWrites(file, from, to, from);
        Map<Long, Long> found = new HashMap<>();
        for (long at = from; at < to && !bySlot.isEmpty();) {
            List<Change> page = ChangeTable.listAfter(file, at, Section.MAX_CHANGES);
            addRewrites(page, bySlot, found);
            at = page.isEmpty() ? to : page.getLast().position();
        }
        return new Rewrites(EpochTable.allEpochs(file).getLast(), from, to, last, found);
    }

    /** Returns the slots that clients have rewritten most often since a position, such as status files. */
    static List<SlotKey> findBusySlots(Database file, long after) {
        return file.queryAll(SELECT_BUSY_SLOTS, row -> toSlot(row.bytes(1), row.bytes(2)).orElseThrow(), after,
                MAX_CAPTURED_SLOTS);
    }

    /** Returns the slots of the newest small objects, which include the lock files that are about to be deleted. */
    static List<SlotKey> findRecentSmallSlots(Database file, long after) {
        return file.queryAll(SELECT_RECENT_SMALL_SLOTS, row -> toSlot(row.bytes(1), row.bytes(2)).orElseThrow(), after,
                LOCK_FILE_BYTES, MAX_CAPTURED_SLOTS);
    }

    /** Returns the position of each slot's last write. The empty key of the map stands for the bucket's settings. */
    private static Map<Optional<SlotKey>, Long> findLastWrites(Database file, long from, long to, long after) {
        return file.queryAll(SELECT_LAST_WRITES, row -> Map.entry(toSlot(row.bytes(1), row.bytes(2)), row.number(3)),
                from, to, after).stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static void addRewrites(List<Change> changes, Map<Optional<SlotKey>, Long> bySlot, Map<Long, Long> found) {
        for (Change change : changes) {
            long last = bySlot.getOrDefault(change.slot().map(SlotKey::of), 0L);
            if (last > change.position()) {
                found.put(change.position(), last);
            }
        }
    }

    private static Optional<SlotKey> toSlot(byte[] key, byte[] version) {
        return key.length == 0
                ? Optional.empty()
                : Optional.of(new SlotKey(Ids.toObjectKey(key),
                        version.length == 0 ? VersionId.NULL : Ids.toVersionId(version)));
    }

    /** Returns whether the change is left out, because another section carries the state of its slot. */
    boolean postpone(Change change) {
        Long last = lastWrites.get(change.position());
        if (last == null) {
            return false;
        }
        // The secondary already has the state that a captured slot had at the checkpoint.
        boolean isCaptured = last > checkpointPosition
                && change.slot().map(SlotKey::of).filter(captured::contains).isPresent();
        waitFor(isCaptured ? checkpointPosition : last);
        change.slot().ifPresent(slot -> postponed.put(SlotKey.of(slot), last));
        return true;
    }

    /** Keeps a section from being shown in the middle of a rename, which takes two changes for each object. */
    void endAfter(Change last, Optional<Change> next) {
        if (ChangeTable.isRenameSource(last) || last.origin().way() == Origin.Way.COPY && next
                .map(following -> ChangeTable.isRenameSource(following) && following.time().equals(last.time()))
                .orElse(true)) {
            waitFor(last.position() + 1);
        }
    }

    void waitFor(long position) {
        showAt = Math.max(showAt, position);
    }

    /** Returns the position that a section which ends here has to wait for. */
    Optional<Long> showAt(long to) {
        return Optional.of(showAt).filter(position -> position > to);
    }

    /** Returns the slots whose last change comes after a position. */
    List<SlotKey> postponedBeyond(long to) {
        return postponed.entrySet().stream().filter(slot -> slot.getValue() > to).map(Map.Entry::getKey).toList();
    }
}
