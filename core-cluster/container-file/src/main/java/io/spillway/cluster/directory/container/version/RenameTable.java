package io.spillway.cluster.directory.container.version;

import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * The original and present keys of renamed versions. Pack indexes, garbage notes and moves in flight still name an
 * earlier key, and this table leads them to the present one.
 */
public final class RenameTable {
    private RenameTable() {}

    /** @param origin the key that the version was written with */
    public record Keys(ObjectKey origin, ObjectKey present) {}

    public static void saveKeys(Transaction tx, VersionId version, Keys keys) {
        tx.file().updateChecked("REPLACE INTO renamed VALUES (?,?,?,?)", Ids.toBytes(version), keys.origin.utf8(),
                keys.present.utf8());
    }

    public static void deleteKeys(Transaction tx, byte[] version) {
        tx.file().update("DELETE FROM renamed WHERE version=?", version);
    }

    public static boolean hasRenames(Database file) {
        return file.queryFirst("SELECT 1 FROM renamed LIMIT 1", _ -> true).isPresent();
    }

    /** Returns the original and current keys of a renamed version.  */
    public static Optional<Keys> find(Database file, VersionId version) {
        return file.queryFirst("SELECT version, origin, key, crc FROM renamed WHERE version=?", row -> {
            row.startChecksum();
            row.bytes(1);
            byte[] origin = row.bytes(2);
            byte[] present = row.bytes(3);
            row.verifyChecksum("renamed", 4);
            return new Keys(Ids.toObjectKey(origin), Ids.toObjectKey(present));
        }, Ids.toBytes(version));
    }
}
