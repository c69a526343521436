package io.spillway.cluster.directory.container.version;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.Pointer;
import io.spillway.cluster.directory.TieringCommand.ChangeStoragePolicy;
import io.spillway.cluster.directory.TieringCommand.Judged;
import io.spillway.cluster.directory.TieringCommand.NoteReads;
import io.spillway.cluster.directory.TieringCommand.ReadNote;
import io.spillway.cluster.directory.TieringCommand.Stay;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.KeyRange;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.UnprotectedTable;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.move.IntentTable;
import io.spillway.cluster.directory.container.policy.ExpiredTable;
import io.spillway.cluster.directory.container.policy.ReadTable;
import io.spillway.cluster.directory.container.site.Exemptions;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionRow.Value;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;
import org.jspecify.annotations.Nullable;

/**
 * The current version of each key. Noncurrent versions and delete markers are in {@link NoncurrentTable}, and expired
 * versions in {@link ExpiredTable}.
 */
public final class VersionTable {
    public static final String COLUMNS = "v.key, v.version, v.size, v.created, v.last_read, v.stays, v.touched,"
            + " v.value, v.crc";
    private static final String SELECT_ROW = "SELECT " + COLUMNS + " FROM version v ";
    private static final String SELECT_WITH_ATTRIBUTES = "SELECT " + COLUMNS
            + ", a.value FROM version v LEFT JOIN attributes a ON a.version=v.version ";
    private static final RowWrite INSERT_ATTRIBUTES = RowWrite.insertInto("INSERT", "attributes", 2);
    /** The last read time has this granularity, so that most reads cause no write. */
    public static final Duration LAST_READ_GRANULARITY = Duration.ofHours(24);

    /** The parts of a version that are stored in the attributes table. */
    public record Extras(ObjectAttributes attributes, List<Checksum> checksums, List<Long> partSizes) {
        static final Extras NONE = new Extras(ObjectAttributes.NONE, List.of(), List.of());
    }

    private VersionTable() {}

    private static ObjectVersion read(Row row) throws SQLException {
        return loadVersion(VersionRow.read(row), row, 10);
    }

    /** Reads a version without its tags, which listings omit and which can take 11 kB. */
    private static ObjectVersion readForListing(Row row) throws SQLException {
        return loadVersion(VersionRow.readUntagged(row), row, 10);
    }

    /**
     * Combines a version's row with its attributes.
     *
     * @param column the index of the attributes column
     */
    public static ObjectVersion loadVersion(VersionRow versionRow, Row row, int column) throws SQLException {
        return of(versionRow, readExtras(versionRow, row, column));
    }

    public static Extras readExtras(VersionRow versionRow, Row row, int column) throws SQLException {
        Extras extras = Extras.NONE;
        if (versionRow.value().attributes() != 0) {
            row.startChecksum();
            byte[] value = row.bytes(column);
            row.verifyExpectedChecksum("attributes", versionRow.value().attributes());
            extras = ExtrasCodec.decode(value);
        }
        return extras;
    }

    static ObjectVersion of(VersionRow versionRow, Extras extras) {
        ObjectHead head = new ObjectHead(versionRow.key(), versionRow.size(), versionRow.value().etag(),
                extras.attributes,
                versionRow.value().tags(),
                extras.checksums, new StoragePolicyName(versionRow.value().policy()), extras.partSizes,
                versionRow.value().lock().terms());
        return new ObjectVersion(head, versionRow.version(),
                versionRow.value().named() ? Optional.of(versionRow.version()) : Optional.empty(),
                versionRow.modified(),
                versionRow.value().storageClass() == null ? ObjectStat.STANDARD : versionRow.value().storageClass(),
                versionRow.digest(),
                versionRow.value().metachunks(), Optional.ofNullable(versionRow.lastRead()).map(Instant::ofEpochMilli),
                Optional.ofNullable(versionRow.value().target())
                        .filter(_ -> versionRow.value().placement() == Placement.REMOTE));
    }

    /** Returns a random sample of current versions by creation time, or all of them if there are few. */
    public static List<ObjectVersion> sample(Database file, int count, RandomGenerator random) {
        List<ObjectVersion> all = file.queryAll(SELECT_WITH_ATTRIBUTES + "ORDER BY v.created, v.key, v.version LIMIT "
                + (count + 1),
                VersionTable::read);
        if (all.size() <= count) {
            return all;
        }
        long first = file.queryFirst("SELECT created FROM version ORDER BY created LIMIT 1", row -> row.number(1))
                .orElse(0L);
        long last = file.queryFirst("SELECT created FROM version ORDER BY created DESC LIMIT 1", row -> row.number(1))
                .orElse(-1L);
        Map<VersionId, ObjectVersion> sample = new LinkedHashMap<>();
        for (int i = 0; i < count && first <= last; i++) {
            file.queryFirst(SELECT_WITH_ATTRIBUTES + "WHERE v.created>=? ORDER BY v.created, v.key, v.version LIMIT 1",
                    VersionTable::read,
                    random.nextLong(first, last + 1)).ifPresent(found -> sample.put(found.version(), found));
        }
        return List.copyOf(sample.values());
    }

    public static Optional<ObjectVersion> findCurrent(Database file, ObjectKey key) {
        return verifyIfAbsent(file, key, file.queryFirst(SELECT_WITH_ATTRIBUTES + "WHERE v.key=?", VersionTable::read,
                key.utf8()));
    }

    public static Optional<ObjectVersion> findVersionById(Database file, ObjectKey key, VersionId version) {
        return findCurrent(file, key)
                .filter(found -> version.equals(VersionId.NULL)
                        ? found.publicId().isEmpty()
                        : found.version().equals(version))
                .or(() -> NoncurrentTable.findVersionById(file, key, version));
    }

    /** Finds a version even if it has expired or been renamed, so that reads and moves in progress can finish. */
    public static Optional<ObjectVersion> findVersionAnywhere(Database file, ObjectKey key, VersionId version) {
        return findVersionById(file, key, version).or(() -> ExpiredTable.findVersionById(file, key, version))
                .or(() -> Renames.findRenamedRow(file, version).map(row -> loadVersion(file, row)));
    }

    private static <T> Optional<T> verifyIfAbsent(Database file, ObjectKey key, Optional<T> row) {
        if (row.isEmpty()) {
            verifyAbsent(file, key.utf8());
        }
        return row;
    }

    /**
     * Verifies that a missing key is not hidden by damage. A search misled by a damaged row ends next to it, so both
     * neighbours are checked.
     */
    static void verifyAbsent(Database file, byte[] key) {
        file.queryFirst(SELECT_ROW + "WHERE v.key<? ORDER BY v.key DESC, v.version DESC LIMIT 1", VersionRow::read,
                key);
        verifyNextRow(file, key);
    }

    /** Checks the rows beside many absent keys, once for all keys that fall between the same two rows. */
    public static void verifyAbsent(Database file, List<ObjectKey> keys) {
        byte[] soundUntil = {};
        for (byte[] key : keys.stream().map(ObjectKey::utf8).sorted(Arrays::compareUnsigned).toList()) {
            if (Arrays.compareUnsigned(key, soundUntil) >= 0) {
                file.queryFirst(SELECT_ROW + "WHERE v.key<? ORDER BY v.key DESC, v.version DESC LIMIT 1",
                        VersionRow::read,
                        key);
                soundUntil = verifyNextRow(file, key).map(VersionRow::keyBytes).orElse(KeyRange.afterAllKeys());
            }
        }
    }

    private static Optional<VersionRow> verifyNextRow(Database file, byte[] key) {
        return file.queryFirst(SELECT_ROW + "WHERE v.key>=? ORDER BY v.key, v.version LIMIT 1", VersionRow::read, key);
    }

    /**
     * Lists versions from {@code low}, inclusive, to {@code high}, exclusive. It verifies the neighbouring rows, so
     * that damage cannot hide any.
     */
    public static List<ObjectVersion> listKeyRange(Database file, byte[] low, byte[] high, int limit) {
        return listKeyRange(file, low, high, limit, VersionTable::readForListing, ObjectVersion::key);
    }

    /** Lists the versions in a key range with their tags and locations. */
    static List<FileOperations.Details> listDetails(Database file, ContainerName container, byte[] low, byte[] high,
            int limit) {
        return listKeyRange(file, low, high, limit, row -> {
            VersionRow versionRow = VersionRow.read(row);
            return new FileOperations.Details(loadVersion(versionRow, row, 10).stat(container),
                    FileOperations.Residence.valueOf(versionRow.value().placement().name()));
        }, details -> details.stat().ref().key());
    }

    private static <T> List<T> listKeyRange(Database file, byte[] low, byte[] high, int limit, Row.Reader<T> reader,
            Function<T, ObjectKey> key) {
        file.queryFirst(SELECT_ROW + "WHERE v.key<? ORDER BY v.key DESC, v.version DESC LIMIT 1", VersionRow::read,
                low);
        List<T> found = file.queryAll(SELECT_WITH_ATTRIBUTES + "WHERE v.key>=? AND v.key<? ORDER BY v.key LIMIT ?",
                reader, low, high, limit);
        if (found.size() < limit) {
            verifyNextRow(file, found.isEmpty() ? low : Ids.successor(key.apply(found.getLast()).utf8()));
        }
        return found;
    }

    /**
     * Finds the row of the given current or noncurrent version, or of the current version if {@code version} is null.
     */
    public static Optional<VersionRow> findRow(Database file, ObjectKey key, @Nullable VersionId version) {
        Optional<VersionRow> current = file.queryFirst(SELECT_ROW + "WHERE v.key=?", VersionRow::read, key.utf8());
        return version == null
                ? current
                : current.filter(found -> found.hasId(version)).or(() -> NoncurrentTable.find(file, key, version));
    }

    /** Returns the current versions of those keys that have one. */
    public static List<VersionRow> findRows(Database file, List<ObjectKey> keys) {
        return file.allIn(SELECT_ROW + "WHERE v.key IN", VersionRow::read, keys.stream().map(ObjectKey::utf8).toList());
    }

    /** Finds a version's row even if it has expired or been renamed. */
    public static Optional<VersionRow> findRowAnywhere(Database file, ObjectKey key, VersionId version) {
        return findRowIncludingExpired(file, key, version).or(() -> Renames.findRenamedRow(file, version));
    }

    static Optional<VersionRow> findRowIncludingExpired(Database file, ObjectKey key, VersionId version) {
        return findRow(file, key, version).or(() -> ExpiredTable.find(file, key, version));
    }

    /** Lists current rows with keys from {@code low}, inclusive, to {@code high}, exclusive. */
    public static List<VersionRow> listRows(Database file, byte[] low, byte[] high, int limit) {
        return file.queryAll(SELECT_ROW + "WHERE v.key>=? AND v.key<? ORDER BY v.key LIMIT ?", VersionRow::read, low,
                high,
                limit);
    }

    /** Lists current rows after the given key and version, in key order. */
    public static List<VersionRow> listAfter(Database file, byte[] key, byte[] version, int limit) {
        return file.queryAll(SELECT_ROW + "WHERE (v.key, v.version)>(?,?) ORDER BY v.key, v.version LIMIT ?",
                VersionRow::read,
                key,
                version, limit);
    }

    public static VersionRow insert(Transaction tx, byte[] version, ObjectHead head, byte[] digest, int metachunks,
            Optional<Instant> lastRead) {
        return insert(tx, version, head, digest, metachunks, lastRead, Optional.empty());
    }

    /** @param tier the target of a version that has no local copy */
    public static VersionRow insert(Transaction tx, byte[] version, ObjectHead head, byte[] digest, int metachunks,
            Optional<Instant> lastRead, Optional<Movement.Tier> tier) {
        VersionLock lock = VersionLock.ofNew(tx, head.lock());
        int attributes = storeExtras(tx, version,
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
        row.insertNew(tx);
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
                                storeExtras(tx, row.rawId(), extrasOf(version)))
                        .withTags(version.head().tags()).withLock(VersionLock.ofReplicated(tx, version.head().lock()))
                        .withStoragePolicy(version.head().storagePolicy()))
                .update(tx);
        reindexFileTimes(tx, row, version.head().attributes());
    }

    /** Inserts a replicated version that is new at this site. */
    public static void storeReplicated(Transaction tx, Item.Version version, RowTable shelf) {
        ObjectHead head = version.head();
        byte[] id = Ids.toBytes(version.version());
        VersionLock lock = VersionLock.ofReplicated(tx, head.lock());
        Long touched = head.tags().equals(Tags.NONE) && lock.terms().equals(ObjectLock.NONE) ? null : tx.now();
        new VersionRow(head.key().utf8(), id, head.size(), version.created().toEpochMilli(), null, null, touched,
                new Value(head.etag(), head.storagePolicy().value(), Ids.parseHexDigest(version.digest()),
                        version.metachunks(), version.stamp(), version.named(), version.modified().toEpochMilli(),
                        storeExtras(tx, id, extrasOf(version)),
                        version.pointer().isPresent() ? Placement.REMOTE : Placement.LOCAL,
                        version.pointer().map(pointer -> pointer.object().target()).orElse(null),
                        version.pointer().map(Pointer::storageClass).orElse(null), lock, head.tags()),
                shelf).insert(tx);
    }

    private static Extras extrasOf(Item.Version version) {
        return new Extras(version.head().attributes(), version.head().checksums(), version.head().partSizes());
    }

    /** The version of a row, with all its attributes. */
    public static ObjectVersion loadVersion(Database file, VersionRow row) {
        return row.value().attributes() == 0
                ? of(row, Extras.NONE)
                : file.queryFirst("SELECT value FROM attributes WHERE version=?", value -> loadVersion(row, value, 1),
                        row.rawId())
                        .orElseThrow(() -> new DamagedRowException(
                                file.file() + " is damaged: the attributes of a version are missing"));
    }

    /** Keeps only the ACL and the checksums, so that a page of versions stays small. */
    static ObjectVersion loadForListing(Database file, VersionRow row) {
        try {
            ObjectHead head = loadVersion(file, row).head();
            return of(row, new Extras(ObjectAttributes.NONE.withSystem(Acl.NAME, head.attributes().system(Acl.NAME)),
                    head.checksums(), List.of()));
        } catch (DamagedRowException _) {
            // A client needs the listing to reach the other versions. Reading this one reports the damage.
            return of(row, Extras.NONE);
        }
    }

    static Map<String, String> loadUserMetadata(Database file, VersionRow row) {
        return row.value().attributes() == 0 ? Map.of() : loadVersion(file, row).head().attributes().metadata();
    }

    /** Stores a version's attributes, and returns their checksum for the version's row. */
    public static int storeExtras(Transaction tx, byte[] version, Extras extras) {
        if (extras.equals(Extras.NONE)) {
            return 0;
        }
        byte[] value = ExtrasCodec.encode(extras);
        tx.file().write(INSERT_ATTRIBUTES, version, value);
        return tx.file().checksumOf(value);
    }

    /**
     * Replaces a version's attributes.
     *
     * @param tags the new tags; empty to leave them unchanged
     */
    static void replaceAttributes(Transaction tx, VersionRow row, ObjectVersion version, ObjectAttributes attributes,
            Optional<Tags> tags) {
        tx.file().update("DELETE FROM attributes WHERE version=?", row.rawId());
        int checksum = storeExtras(tx, row.rawId(),
                new Extras(attributes, version.head().checksums(), version.head().partSizes()));
        row.withValue(tx,
                row.value().withTags(tags.orElse(row.value().tags())).withModification(tx.date().toEpochMilli(),
                        checksum))
                .update(tx);
        reindexFileTimes(tx, row, attributes);
    }

    /** Edits a version's attributes without changing its modification time. */
    static void editAttributes(Transaction tx, VersionRow row, UnaryOperator<ObjectAttributes> edit) {
        ObjectHead head = loadVersion(tx.file(), row).head();
        tx.file().update("DELETE FROM attributes WHERE version=?", row.rawId());
        int checksum = storeExtras(tx, row.rawId(),
                new Extras(edit.apply(head.attributes()), head.checksums(), head.partSizes()));
        row.withValue(tx, row.value().withModification(row.value().modifiedMillis(), checksum)).update(tx);
    }

    /** Restores a version's earlier metadata, tags and modification time. System attributes are unchanged. */
    public static void restoreAttributes(Transaction tx, VersionRow row, HistoryLog.Editable before) {
        HistoryLog.beforeEdit(tx, row);
        ObjectHead head = loadVersion(tx.file(), row).head();
        ObjectAttributes attributes = head.attributes().withVisible(before.attributes());
        tx.file().update("DELETE FROM attributes WHERE version=?", row.rawId());
        int checksum = storeExtras(tx, row.rawId(), new Extras(attributes, head.checksums(), head.partSizes()));
        row.withValue(tx, row.value().withTags(before.tags()).withModification(before.modified(), checksum)).update(tx);
        reindexFileTimes(tx, row, attributes);
    }

    static void reindexFileTimes(Transaction tx, VersionRow row, ObjectAttributes attributes) {
        if (row.isCurrent()) {
            FileTimeTable.delete(tx, row);
            FileTimeTable.insert(tx, row, attributes.metadata());
        }
    }

    /** Deletes a version and its dependent rows, and records its local and remote data as garbage. */
    public static void remove(Transaction tx, VersionRow version, Graces graces) {
        byte[] id = version.rawId();
        if (version.value().placement() == Placement.BOTH || version.value().placement() == Placement.REMOTE) {
            GarbageTable.noteShare(tx, id, Optional.empty(),
                    tx.timeAfter(graces.remote()));
        }
        MetachunkTable.dropAll(tx, id);
        IntentTable.versionRemoved(tx, id, graces);
        Renames.deleteKeys(tx, id);
        UnprotectedTable.remove(tx, id);
        ReadTable.remove(tx, version);
        VersionGaps.noteDestroyed(tx, version);
        tx.file().update("DELETE FROM attributes WHERE version=?", id);
        version.delete(tx);
    }

    public static void setPlacement(Transaction tx, VersionRow row, Placement placement, @Nullable String target,
            @Nullable String storageClass) {
        row.withValue(tx, row.value().withPlacement(placement, target, storageClass)).update(tx);
    }

    /** Marks an unchanged version for policies to evaluate again. */
    public static void touch(Transaction tx, Generation version) {
        findRowAnywhere(tx.file(), version.key(), version.version()).ifPresent(row -> row.withTouchTime(tx).update(tx));
    }

    public static Outcome noteReads(Transaction tx, NoteReads command) {
        for (ReadNote read : command.reads()) {
            findRow(tx.file(), read.key(), read.version()).ifPresent(row -> noteRead(tx, row, read.at()));
        }
        return new Outcome.Done();
    }

    /** Returns whether the row has changed. */
    public static boolean noteRead(Transaction tx, VersionRow row, Instant read) {
        long at = read.toEpochMilli();
        boolean due = row.lastRead() == null || row.lastRead() <= at - LAST_READ_GRANULARITY.toMillis();
        if (due) {
            // The reader's clock may have been set back since the version was written.
            Exemptions.update(tx, row.withLastRead(tx, Math.max(at, row.created())));
        }
        return due;
    }

    public static Outcome exemptFromRules(Transaction tx, Stay command) {
        var rows = BatchRows.ofVersions(tx, command.versions());
        for (Generation version : command.versions()) {
            rows.takeCurrent(version).or(() -> findRow(tx.file(), version.key(), version.version()))
                    .or(() -> Renames.findRenamedRow(tx.file(), version.version()))
                    .ifPresent(row -> Exemptions.update(tx, row.withExemption(tx, command.until())));
        }
        return new Outcome.Done();
    }

    public static Outcome changeStoragePolicy(Transaction tx, ChangeStoragePolicy command) {
        long changed = 0;
        for (Judged judged : command.versions()) {
            Optional<VersionRow> version = findRow(tx.file(), judged.key(), judged.version())
                    .filter(row -> !row.isMarker()
                            && Objects.equals(row.touched(), judged.touched().map(Instant::toEpochMilli).orElse(null))
                            && !row.value().policy().equals(command.storagePolicy().value()));
            if (version.isPresent()) {
                version.get().withStoragePolicy(command.storagePolicy()).update(tx);
                MetachunkTable.setStoragePolicy(tx, version.get().rawId(), command.storagePolicy());
                tx.recordChange(Change.Kind.STORED, version.get());
                changed++;
            }
        }
        return new Outcome.Moved(changed);
    }
}
