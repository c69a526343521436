package io.spillway.cluster.directory.container.site;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.Rewrites;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.container.Header;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.site.SectionBuilder.SlotKey;
import io.spillway.cluster.directory.container.version.Renames;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Finds the position at which the changes of a section amount to a state that the bucket once had. The file holds only
 * the latest state of each slot, so a slot that changes again cannot be sent as it was. It is sent with its last change,
 * and everything since its first change has to become visible together with that.
 */
public final class SectionOrder {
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

    /** As in {@link Rewrites}. */
    private final Map<Long, Long> lastWrites = new HashMap<>();
    private final Map<SlotKey, Long> postponed = new LinkedHashMap<>();
    private long showAt;

    /** @param changes those that the section may cover; none if the bucket is unordered */
    SectionOrder(Database file, List<Change> changes, Optional<Rewrites> known) {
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
    public static Rewrites findRewrites(Database file, long from, long until) {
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

    /** The bucket's settings count as the empty slot. */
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

    /** Returns whether a later change of the same slot will carry its state. */
    boolean postpone(Change change) {
        Long last = lastWrites.get(change.position());
        if (last == null) {
            return false;
        }
        waitFor(last);
        change.slot().ifPresent(slot -> postponed.put(SlotKey.of(slot), last));
        return true;
    }

    /** Keeps a section from being shown in the middle of a rename, which takes two changes for each object. */
    void endAfter(Change last, Optional<Change> next) {
        if (Renames.isRenameSource(last) || last.origin().way() == Origin.Way.COPY && next
                .map(following -> Renames.isRenameSource(following) && following.time().equals(last.time()))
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
