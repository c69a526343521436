package io.spillway.cluster.directory.container.version;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.move.IntentTable;
import io.spillway.cluster.directory.sqlite.Database;
/**
 * Renames versions, and finds them afterwards. A version keeps its id, so its metachunks, attributes and open readers
 * are not affected. Pack indexes, garbage notes and moves in flight still name an earlier key; the table
 * {@code renamed} leads them to the present one. See ADR 0043.
 */
public final class Renames {
    /** A secondary holds one version under a key, nearly always the first that left it. */
    private static final int MAX_RENAMES_PER_KEY = 16;

    private Renames() {}

    /** @param origin the key that the version was written with */
    public record Keys(ObjectKey origin, ObjectKey present) {}

    public static Outcome apply(Transaction tx, ObjectCommand.RenameObjects command) {
        Optional<Outcome> repeated = command.token().flatMap(token -> TokenTable.findRecordedOutcome(tx, token));
        if (repeated.isPresent()) {
            return repeated.get();
        }
        if (tx.header().versioning != Versioning.OFF) {
            return new Outcome.Refused(new Refusal.VersionStays());
        }
        Transaction copying = tx.withOrigin(new Origin(tx.origin().by(), Origin.Way.COPY, tx.origin().request()));
        if (command.renames().isEmpty()
                || !command.renames().stream().allMatch(rename -> rename(copying, rename, command.graces()))) {
            return new Outcome.Refused(new Refusal.ConditionFailed());
        }
        command.token().ifPresent(token -> TokenTable.insert(tx, token));
        return new Outcome.Done();
    }

    private static boolean rename(Transaction tx, ObjectCommand.RenameObjects.Rename rename, Graces graces) {
        Optional<VersionRow> source = ObjectCommands.findCurrentRow(tx, rename.from())
                .filter(row -> row.hasId(rename.version()));
        Optional<VersionRow> replaced = VersionTable.findRow(tx.file(), rename.to(), null);
        VersionId found = replaced.map(VersionRow::version).orElse(VersionId.NULL);
        if (source.isEmpty() || !rename.replaces().orElse(found).equals(found)) {
            return false;
        }
        if (!rename.from().equals(rename.to())) {
            replaced.ifPresent(row -> HistoryBatches.retireOverwritten(tx, row, graces));
            source.get().delete(tx);
            tx.recordChange(Change.Kind.DELETE, source.get());
            VersionRow renamed = source.get().withKeyAndStamp(tx, rename.to(), tx.nextStamp());
            insert(tx, renamed, find(tx.file(), rename.version()).map(Keys::origin).orElse(rename.from()));
            tx.recordChange(Change.Kind.PUT, renamed, replaced);
        }
        return true;
    }

    /** A rename by copy. Both halves are ordinary writes, so version history and locks are untouched. */
    public static Outcome move(Transaction tx, ObjectCommand.MoveObject command) {
        Outcome committed = ObjectCommands.commit(tx, command.commit());
        // Not a departure: the source's version does not live on under the new key.
        Transaction deleting = tx.withOrigin(new Origin(tx.origin().by(), Origin.Way.DIRECT, tx.origin().request()));
        return committed instanceof Outcome.Written
                && ObjectCommands.delete(deleting, command.delete()) instanceof Outcome.Refused
                        ? new Outcome.Refused(new Refusal.ConditionFailed())
                        : committed;
    }

    /** Stores a version under its new key. */
    public static void insert(Transaction tx, VersionRow renamed, ObjectKey origin) {
        renamed.insert(tx);
        saveKeys(tx, renamed.version(), new Keys(origin, renamed.key()));
        IntentTable.updateObjectKey(tx, renamed);
    }

    public static void saveKeys(Transaction tx, VersionId version, Keys keys) {
        tx.file().updateChecked("REPLACE INTO renamed VALUES (?,?,?,?)", Ids.toBytes(version), keys.origin.utf8(),
                keys.present.utf8());
    }

    static void deleteKeys(Transaction tx, byte[] version) {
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

    /** The row of a version that was renamed. */
    public static Optional<VersionRow> findRenamedRow(Database file, VersionId version) {
        return hasRenames(file)
                ? find(file, version).flatMap(keys -> VersionTable.findRowIncludingExpired(file, keys.present, version))
                : Optional.empty();
    }

    /** Whether a change is the half of a rename that frees the old key. */
    public static boolean isRenameSource(Change change) {
        return change.kind() == Change.Kind.DELETE && change.origin().way() == Origin.Way.COPY;
    }

    /** The present keys of the first versions that left a key after a position of the change log. */
    public static List<Section.Renamed> renamesFrom(Database file, ObjectKey key, long position) {
        return file
                .queryAll("""
                        SELECT DISTINCT c.version FROM change c INDEXED BY change_renamed CROSS JOIN renamed r ON \
                        r.version=c.version
                        WHERE c.kind='DELETE' AND c.way='COPY' AND c.key=? AND c.position>? ORDER BY c.position LIMIT \
                        ?""",
                        row -> Ids.toVersionId(row.bytes(1)), key.utf8(), position, MAX_RENAMES_PER_KEY)
                .stream().flatMap(version -> {
                    Keys keys = find(file, version).orElseThrow();
                    return VersionTable.findRow(file, keys.present, version).stream()
                            .map(row -> new Section.Renamed(version, keys.origin, keys.present, row.value().stamp()));
                }).toList();
    }
}
