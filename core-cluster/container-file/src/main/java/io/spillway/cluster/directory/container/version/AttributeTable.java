package io.spillway.cluster.directory.container.version;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.cluster.directory.sqlite.RowWrite;

/** The attributes of versions. They are stored apart from the rows of versions, which keeps those rows narrow. */
public final class AttributeTable {
    private static final RowWrite INSERT_ATTRIBUTES = RowWrite.insertInto("INSERT", "attributes", 2);

    private AttributeTable() {}

    /**
     * Combines a version's row with its attributes.
     *
     * @param column the index of the attributes column
     */
    static ObjectVersion loadVersion(VersionRow versionRow, Row row, int column) throws SQLException {
        return of(versionRow, readExtras(versionRow, row, column));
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
                extras.attributes(),
                versionRow.value().tags(),
                extras.checksums(), new StoragePolicyName(versionRow.value().policy()), extras.partSizes(),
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

    /** Keeps only the ACL and the checksums, so that a page of versions stays small. */
    public static ObjectVersion loadForListing(Database file, VersionRow row) {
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
}
