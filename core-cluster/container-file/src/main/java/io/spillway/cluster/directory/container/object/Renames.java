package io.spillway.cluster.directory.container.object;

import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.container.versioning.VersionWriter;

/**
 * Renames versions. A version keeps its id, so its metachunks, attributes and open readers are not affected. See ADR
 * 0043.
 */
public final class Renames {
    private Renames() {}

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
            replaced.ifPresent(row -> VersionRetirement.retireOverwritten(tx, row, graces));
            VersionWriter.delete(tx, source.get());
            ChangeTable.recordChange(tx, Change.Kind.DELETE, source.get());
            VersionRow renamed = source.get().withKeyAndStamp(tx, rename.to(), tx.nextStamp());
            VersionWriter.insertRenamed(tx, renamed,
                    RenameTable.find(tx.file(), rename.version()).map(RenameTable.Keys::origin).orElse(rename.from()));
            ChangeTable.recordChange(tx, Change.Kind.PUT, renamed, replaced);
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
}
