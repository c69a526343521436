package io.spillway.cluster.directory.container.site;

import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Slot;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.DivergentChange.Kind;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.StreamCommand;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.object.Listings;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;

/** The metadata changes that a former primary rolled back when it rejoined.  */
public final class DivergentTable {
    private static final String SELECT_SQL = "SELECT id, unmerged, value, crc FROM divergent ";

    private record Subject(Kind kind, VersionId version) {}

    private DivergentTable() {}

    /** Keeps the net effect of the changes after a position. New versions are set aside whole, so they need no row. */
    static void saveChanges(Transaction tx, long position, List<Change> changes) {
        if (tx.replays(ReplayRule.NO_DIVERGENT_METADATA)) {
            return;
        }
        Set<VersionId> created = new HashSet<>();
        Map<ObjectKey, VersionId> overwritten = new HashMap<>();
        Map<Subject, Change> latest = new LinkedHashMap<>();
        for (Change change : changes) {
            VersionId version = change.slot().map(Slot::version).orElse(VersionId.NULL);
            Optional<Slot> unversioned = change.slot().filter(slot -> slot.publicId().isEmpty());
            unversioned.ifPresent(slot -> slot.former().filter(former -> !created.contains(former))
                    .ifPresent(former -> overwritten.put(slot.key(), former)));
            // To overwrite an object and then delete it deletes the version that the primary has.
            VersionId affected = unversioned.filter(_ -> change.kind() == Change.Kind.DELETE)
                    .map(slot -> overwritten.get(slot.key())).orElse(version);
            // Policies belong to each site, so their expiries are not replayed.
            if (!created.contains(affected) && change.origin().way() != Origin.Way.RULE) {
                kindOf(change).ifPresent(kind -> latest.put(new Subject(kind, affected), change));
            }
            if (change.kind() == Change.Kind.MARKER || change.kind() == Change.Kind.PUT
                    && rowOf(tx, change.slot().orElseThrow()).filter(row -> row.value().stamp() <= position)
                            .isEmpty()) {
                created.add(version);
            }
        }
        latest.forEach((subject, change) -> saveChanges(tx, position, subject, change));
        if (!tx.replays(ReplayRule.NO_REPLICATED_EXEMPTIONS)) {
            saveExemptions(tx, position, changes);
            if (position == 0 && !latest.containsKey(new Subject(Kind.SETTINGS, VersionId.NULL))) {
                // A bucket that was never replicated has no change log. Without objects, nothing else would list it.
                Section.Settings settings = SlotExporter.loadBucketSettings(tx.file(), tx.header());
                if (!settings.equals(DivergentChange.UNCONFIGURED) || changes.isEmpty()
                        && Listings.listVersionRows(tx.file(), new byte[0], KeyRange.afterAllKeys(), 1).isEmpty()) {
                    store(tx, DivergentChange.ofNewBucket(nextId(tx), tx.instant(), settings));
                }
            }
        }
    }

    /** An exemption is logged as {@code STORED}, and an undelete as the {@code PUT} of an old version. */
    private static void saveExemptions(Transaction tx, long position, List<Change> changes) {
        Set<VersionId> seen = new HashSet<>();
        for (Change change : changes) {
            if (change.kind() == Change.Kind.STORED || change.kind() == Change.Kind.PUT) {
                change.slot().filter(slot -> seen.add(slot.version())).flatMap(slot -> rowOf(tx, slot))
                        .ifPresent(row -> {
                            Long stays = row.exemptUntil();
                            if (stays != null && stays > tx.now() && row.value().stamp() <= position) {
                                store(tx, DivergentChange.ofExemption(nextId(tx), position, change.time(),
                                        row.version(), loadObjectHead(tx, row), Instant.ofEpochMilli(stays)));
                            }
                        });
            }
        }
    }

    private static Optional<Kind> kindOf(Change change) {
        return switch (change.kind()) {
            case LOCK -> Optional.of(Kind.LOCK);
            case TAGS, UNTAGGED -> Optional.of(Kind.TAGS);
            case ATTRIBUTES -> Optional.of(Kind.ATTRIBUTES);
            case ACL -> Optional.of(Kind.ACL);
            case MARKER -> Optional.of(Kind.MARKER);
            // A rename is rolled back whole. Replaying its delete alone would destroy the object.
            case DELETE -> ChangeTable.isRenameSource(change) ? Optional.empty() : Optional.of(Kind.DELETE);
            case SETTINGS -> Optional.of(Kind.SETTINGS);
            case PUT, MISSED, TIERED, RELEASED, RECALLED, RESTORING, RESTORED, STORED -> Optional.empty();
        };
    }

    private static Optional<VersionRow> rowOf(Transaction tx, Slot slot) {
        return VersionTable.findRow(tx.file(), slot.key(), slot.version());
    }

    private static void saveChanges(Transaction tx, long position, Subject subject, Change change) {
        Kind kind = subject.kind();
        if (kind == Kind.SETTINGS) {
            Section.Settings settings = SlotExporter.loadBucketSettings(tx.file(), tx.header());
            store(tx, new DivergentChange(nextId(tx), kind, position, change.time(), Optional.empty(), VersionId.NULL,
                    Optional.empty(), Optional.of(settings), settings.locking().isPresent()));
            return;
        }
        Slot slot = change.slot().orElseThrow();
        Optional<VersionRow> row = rowOf(tx, slot);
        boolean inEffect = switch (kind) {
            case DELETE -> VersionTable.findRow(tx.file(), slot.key(), slot.publicId().orElse(VersionId.NULL))
                    .isEmpty();
            case MARKER -> row.isPresent() && VersionTable.findRow(tx.file(), slot.key(), null).isEmpty();
            case ACL, LOCK, TAGS, ATTRIBUTES, SETTINGS -> row.isPresent();
        };
        if (inEffect) {
            store(tx, new DivergentChange(nextId(tx), kind, position, change.time(), Optional.of(slot.key()),
                    subject.version(), row.filter(found -> !found.isMarker()).map(found -> loadObjectHead(tx, found)),
                    Optional.empty(), kind == Kind.LOCK));
        }
    }

    /** Keeps the lock of a version that was set aside, if the primary turns out to have it with another lock. */
    static void saveDivergentLock(Transaction tx, VersionRow row, ObjectLock atPrimary) {
        VersionLock lock = row.value().lock();
        if (lock.isInForce(tx) && !lock.terms().equals(atPrimary) && !tx.replays(ReplayRule.NO_DIVERGENT_METADATA)) {
            store(tx, new DivergentChange(nextId(tx), Kind.LOCK, tx.header().lastChange, tx.instant(),
                    Optional.of(row.key()), row.version(), Optional.of(loadObjectHead(tx, row)), Optional.empty(),
                    /* unmerged= */ true));
        }
    }

    /**
     * Keeps the tags, ACL and metadata of a divergent version that the primary turns out to have with others. A clone of
     * this site may have changed them there.
     */
    static void saveDivergentMetadata(Transaction tx, VersionRow row, ObjectHead atPrimary) {
        if (tx.header().level.has(FormatFeature.COMPLETE_DIVERGENCE)
                && ExpiredTable.isDivergent(tx.file(), row)) {
            ObjectHead head = loadObjectHead(tx, row);
            for (Kind kind : List.of(Kind.TAGS, Kind.ATTRIBUTES, Kind.ACL)) {
                var change = new DivergentChange(nextId(tx), kind, DivergentChange.UNKNOWN_POSITION, tx.instant(),
                        Optional.of(row.key()), row.version(), Optional.of(head), Optional.empty(),
                        /* unmerged= */ false);
                if (!change.isInEffectAt(atPrimary)) {
                    store(tx, change);
                }
            }
        }
    }

    private static ObjectHead loadObjectHead(Transaction tx, VersionRow row) {
        return AttributeTable.loadVersion(tx.file(), row).head();
    }

    /**
     * Sets a version aside that the primary deleted before it learnt of its lock or exemption. Returns whether it did.
     */
    static boolean setAsideIfLocked(Transaction tx, VersionRow row) {
        List<DivergentChange> locks = tx.file().queryAll(SELECT_SQL + "WHERE unmerged=? ORDER BY id",
                DivergentTable::read, row.rawId());
        VersionLock lock = VersionLock.NONE;
        for (DivergentChange change : locks) {
            lock = lock.withStricterTerms(tx, change.head().orElseThrow().lock());
            delete(tx, change.id());
        }
        if (!lock.isInForce(tx) && locks.stream().allMatch(change -> change.stays().isEmpty())) {
            return false;
        }
        VersionRow locked = row.withValue(tx,
                row.value().withLock(row.value().lock().withStricterTerms(tx, lock.terms())));
        VersionRetirement.setAsideDivergent(tx, List.of(locked));
        return true;
    }

    public static Outcome settle(Transaction tx, StreamCommand.SettleDivergent command) {
        for (long id : command.ids()) {
            switch (command.scope()) {
                case ALL -> delete(tx, id);
                case LOCKS -> tx.file().queryFirst(SELECT_SQL + "WHERE id=?", DivergentTable::read, id)
                        .ifPresent(change -> {
                            if (change.stays().isPresent()) {
                                // A merged exemption needs no decision by an operator.
                                delete(tx, id);
                            } else {
                                store(tx, change.merged());
                            }
                        });
            }
        }
        return new Outcome.Done();
    }

    static List<DivergentChange> listAfter(Database file, long after, int limit) {
        return file.queryAll(SELECT_SQL + "WHERE id>? ORDER BY id LIMIT ?", DivergentTable::read, after, limit);
    }

    static DivergentChange.Count count(Database file) {
        return file.queryFirst("SELECT count(*), count(unmerged) FROM divergent",
                row -> new DivergentChange.Count(row.number(1), row.number(2))).orElseThrow();
    }

    /** Ids start at the time in microseconds, so that a delayed request cannot settle a change of a later failover. */
    private static long nextId(Transaction tx) {
        return Math.max(tx.now() * 1000,
                tx.file().queryFirst("SELECT coalesce(max(id), 0) + 1 FROM divergent", row -> row.number(1))
                        .orElseThrow());
    }

    private static void store(Transaction tx, DivergentChange change) {
        tx.file().updateChecked("REPLACE INTO divergent VALUES (?,?,?,?)", change.id(),
                change.unmerged() ? Ids.toBytes(change.version()) : null, Cbor.encode(change));
    }

    private static void delete(Transaction tx, long id) {
        tx.file().update("DELETE FROM divergent WHERE id=?", id);
    }

    private static DivergentChange read(Row row) throws SQLException {
        row.startChecksum();
        row.number(1);
        row.bytesOrNull(2);
        byte[] value = row.bytes(3);
        row.verifyChecksum("divergent", 4);
        return Cbor.decode(value, DivergentChange.class);
    }
}
