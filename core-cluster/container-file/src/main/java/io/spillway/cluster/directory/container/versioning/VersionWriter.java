package io.spillway.cluster.directory.container.versioning;

import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.Pointer;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.HistoryTable;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.intent.SetAsideTotals;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.setting.BucketVersioning;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.Extras;
import io.spillway.cluster.directory.container.version.FileTimeTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionLock;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionRow.Value;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.RowWrite;

/**
 * Inserts, deletes and edits the rows of versions, and moves them between the tables. It keeps the container's usage,
 * the index of file times and the totals of set-aside versions in step with those rows.
 */
public final class VersionWriter {
    private static final RowWrite INSERT_CURRENT = RowWrite.insertInto("INSERT", "version", 9);
    private static final RowWrite INSERT_FORMER = RowWrite.insertInto("INSERT", "former", 11);
    private static final RowWrite INSERT_EXPIRED = RowWrite.insertInto("INSERT", "expired", 11);
    private static final byte[] NO_DIGEST = new byte[32];

    private VersionWriter() {}

    public static void insert(Transaction tx, VersionRow row) {
        insertRow(tx, row);
        if (row.isCurrent()) {
            FileTimeTable.insert(tx, row);
        }
    }

    /** Leaves the index of file times to the caller, who has the metadata at hand. */
    private static void insertRow(Transaction tx, VersionRow row) {
        adjustUsage(tx, row, 1);
        row.store(tx, switch (row.table()) {
            case RowTable.Current _ -> INSERT_CURRENT;
            case RowTable.Former _ -> INSERT_FORMER;
            case RowTable.Expired _ -> INSERT_EXPIRED;
        });
    }

    /** Deletes only the row. The version's metachunks, attributes and intents stay. */
    public static void delete(Transaction tx, VersionRow row) {
        adjustUsage(tx, row, -1);
        switch (row.table()) {
            case RowTable.Current _ -> {
                tx.file().update("DELETE FROM version WHERE key=? AND version=?", row.keyBytes(), row.rawId());
                FileTimeTable.delete(tx, row);
            }
            case RowTable.Former _ -> {
                tx.file().update("DELETE FROM former WHERE key=? AND stamp=?", row.keyBytes(), row.value().stamp());
                if (row.isMarker()) {
                    // Without its marker, an expired object is hidden no more.
                    tx.file().update("DELETE FROM expired WHERE version=? AND marked=1", row.rawId());
                }
            }
            case RowTable.Expired _ -> tx.file().update("DELETE FROM expired WHERE version=?", row.rawId());
        }
    }

    /** Adjusts the container's usage for an inserted or deleted row. Expired rows have sums of their own. */
    private static void adjustUsage(Transaction tx, VersionRow row, int rows) {
        if (row.table() instanceof RowTable.Expired expired) {
            if (!expired.representsMarker()) {
                SetAsideTotals.addVersion(tx, row.rawId(), rows);
            }
            return;
        }
        tx.header().objects += rows;
        tx.header().bytes += rows * row.size();
        if (row.isCurrent()) {
            tx.header().currentVersionCount += rows;
            tx.header().currentBytes += rows * row.size();
        }
    }

    /**
     * Inserts a new version as the current one of its key.
     *
     * @param tier the target of a version that has no local copy
     */
    public static VersionRow insertNew(Transaction tx, byte[] version, ObjectHead head, byte[] digest, int metachunks,
            Optional<Instant> lastRead, Optional<Movement.Tier> tier) {
        // Only a version that is written again, after a salvage or a failover, brings a ledger entry.
        if (head.lock().freed().isPresent()) {
            BucketVersioning.keepVersions(tx);
        }
        VersionLock lock = VersionLock.ofNew(tx, head.lock());
        int attributes = AttributeTable.storeExtras(tx, version,
                new Extras(head.attributes(), head.checksums(), head.partSizes()));
        long date = tx.date().toEpochMilli();
        // Policies find new versions by creation date, so a version with another date than log time must be marked as
        // touched.
        Long touched = head.tags().equals(Tags.NONE) && lock.terms().equals(ObjectLock.NONE) && date == tx.now()
                ? null
                : tx.now();
        VersionRow row = new VersionRow(head.key().utf8(), version, head.size(), date, null, null, touched,
                new Value(head.etag(), head.storagePolicy().value(), digest, metachunks, tx.nextStamp(),
                        tx.header().versioning == Versioning.ENABLED, date, attributes,
                        tier.isPresent() ? Placement.REMOTE : Placement.LOCAL,
                        tier.map(Movement.Tier::target).orElse(null),
                        tier.map(Movement.Tier::storageClass).orElse(null),
                        lock, head.tags()),
                RowTable.CURRENT);
        if (lastRead.isPresent()) {
            row = row.withLastRead(tx, Math.max(lastRead.get().toEpochMilli(), date));
        }
        insertRow(tx, row);
        FileTimeTable.insert(tx, row, head.attributes().metadata());
        return row;
    }

    /**
     * Stores a replicated version as noncurrent, or updates its existing row without moving its data. The caller
     * decides which version is current.
     */
    public static void storeReplicated(Transaction tx, Item.Version version, Optional<VersionRow> known) {
        if (known.isEmpty()) {
            storeReplicated(tx, version, RowTable.FORMER);
            return;
        }
        VersionRow row = known.get();
        if (!row.value().policy().equals(version.head().storagePolicy().value())) {
            MetachunkTable.setStoragePolicy(tx, row.rawId(), version.head().storagePolicy());
        }
        tx.file().update("DELETE FROM attributes WHERE version=?", row.rawId());
        row.withValue(tx,
                row.value()
                        .withModification(version.modified().toEpochMilli(),
                                AttributeTable.storeExtras(tx, row.rawId(), extrasOf(version)))
                        .withTags(version.head().tags()).withLock(VersionLock.ofReplicated(tx, version.head().lock()))
                        .withStoragePolicy(version.head().storagePolicy()))
                .update(tx);
        FileTimeTable.reindex(tx, row, version.head().attributes());
    }

    /** Inserts a replicated version that is new at this site. */
    public static void storeReplicated(Transaction tx, Item.Version version, RowTable shelf) {
        ObjectHead head = version.head();
        byte[] id = Ids.toBytes(version.version());
        VersionLock lock = VersionLock.ofReplicated(tx, head.lock());
        Long touched = head.tags().equals(Tags.NONE) && lock.terms().equals(ObjectLock.NONE) ? null : tx.now();
        insert(tx, new VersionRow(head.key().utf8(), id, head.size(), version.created().toEpochMilli(), null, null,
                touched,
                new Value(head.etag(), head.storagePolicy().value(), Ids.parseHexDigest(version.digest()),
                        version.metachunks(), version.stamp(), version.named(), version.modified().toEpochMilli(),
                        AttributeTable.storeExtras(tx, id, extrasOf(version)),
                        version.pointer().isPresent() ? Placement.REMOTE : Placement.LOCAL,
                        version.pointer().map(pointer -> pointer.object().target()).orElse(null),
                        version.pointer().map(Pointer::storageClass).orElse(null), lock, head.tags()),
                shelf));
    }

    private static Extras extrasOf(Item.Version version) {
        return new Extras(version.head().attributes(), version.head().checksums(), version.head().partSizes());
    }

    /**
     * Replaces a version's attributes.
     *
     * @param tags the new tags; empty to leave them unchanged
     */
    public static void replaceAttributes(Transaction tx, VersionRow row, ObjectVersion version,
            ObjectAttributes attributes, Optional<Tags> tags) {
        tx.file().update("DELETE FROM attributes WHERE version=?", row.rawId());
        int checksum = AttributeTable.storeExtras(tx, row.rawId(),
                new Extras(attributes, version.head().checksums(), version.head().partSizes()));
        row.withValue(tx,
                row.value().withTags(tags.orElse(row.value().tags())).withModification(tx.date().toEpochMilli(),
                        checksum))
                .update(tx);
        FileTimeTable.reindex(tx, row, attributes);
    }

    /** Edits a version's attributes without changing its modification time. */
    public static void editAttributes(Transaction tx, VersionRow row, UnaryOperator<ObjectAttributes> edit) {
        ObjectHead head = AttributeTable.loadVersion(tx.file(), row).head();
        tx.file().update("DELETE FROM attributes WHERE version=?", row.rawId());
        int checksum = AttributeTable.storeExtras(tx, row.rawId(),
                new Extras(edit.apply(head.attributes()), head.checksums(), head.partSizes()));
        row.withValue(tx, row.value().withModification(row.value().modifiedMillis(), checksum)).update(tx);
    }

    /** Restores a version's earlier metadata, tags and modification time. System attributes are unchanged. */
    public static void restoreAttributes(Transaction tx, VersionRow row, HistoryTable.Editable before) {
        HistoryLog.beforeEdit(tx, row);
        ObjectHead head = AttributeTable.loadVersion(tx.file(), row).head();
        ObjectAttributes attributes = head.attributes().withVisible(before.attributes());
        tx.file().update("DELETE FROM attributes WHERE version=?", row.rawId());
        int checksum = AttributeTable.storeExtras(tx, row.rawId(),
                new Extras(attributes, head.checksums(), head.partSizes()));
        row.withValue(tx, row.value().withTags(before.tags()).withModification(before.modified(), checksum)).update(tx);
        FileTimeTable.reindex(tx, row, attributes);
    }

    /** Makes a delete marker the latest of its key. */
    public static VersionRow addDeleteMarker(Transaction tx, ObjectKey key, VersionId marker) {
        return insertMarker(tx, new Item.Marker(key, marker, tx.header().versioning == Versioning.ENABLED,
                tx.nextStamp(),
                tx.date(), tx.origin().by()));
    }

    /** Stores a delete marker as another site has it. */
    public static VersionRow insertMarker(Transaction tx, Item.Marker marker) {
        long time = marker.modified().toEpochMilli();
        VersionRow row = new VersionRow(marker.key().utf8(), Ids.toBytes(marker.version()), 0, time, null, null, null,
                new Value("", marker.by(), NO_DIGEST, 0, marker.stamp(), marker.named(), time, 0, Placement.MARKER,
                        null, null,
                        VersionLock.NONE, Tags.NONE),
                RowTable.FORMER);
        insert(tx, row);
        return row;
    }

    /** Makes a key's newest remaining version current, unless it is a delete marker. */
    public static void promoteLatest(Transaction tx, ObjectKey key) {
        NoncurrentTable.findNewest(tx.file(), key).filter(latest -> !latest.isMarker())
                // Mark the version as touched, so that policies evaluate it again.
                .ifPresent(latest -> toggleCurrent(tx, latest.withTouchTime(tx)));
    }

    /** Makes a current version noncurrent, or a noncurrent version current. */
    public static void toggleCurrent(Transaction tx, VersionRow row) {
        delete(tx, row);
        insert(tx, row.inTable(row.isCurrent() ? RowTable.FORMER : RowTable.CURRENT));
    }

    /** Makes a key's newest version current, unless it is a delete marker. */
    public static void resolveCurrent(Transaction tx, ObjectKey key) {
        Optional<VersionRow> latest = NoncurrentTable.findNewest(tx.file(), key);
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), key, null);
        if (latest.isEmpty() || current.filter(row -> row.value().stamp() > latest.get().value().stamp()).isPresent()) {
            return;
        }
        current.ifPresent(row -> toggleCurrent(tx, row));
        if (!latest.get().isMarker()) {
            toggleCurrent(tx, latest.get());
        }
    }

    /** Stores a version under its new key. */
    public static void insertRenamed(Transaction tx, VersionRow renamed, ObjectKey origin) {
        insert(tx, renamed);
        RenameTable.saveKeys(tx, renamed.version(), new RenameTable.Keys(origin, renamed.key()));
        IntentTable.updateObjectKey(tx, renamed);
    }
}
