package io.spillway.cluster.directory.container.setting;

import java.util.Optional;

import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.directory.FileCommand.LockContainer;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.transaction.Transaction;

/**
 * Changes a bucket's versioning and its Object Lock configuration. Object Lock and the ledger of freed files both keep
 * versioning enabled.
 */
public final class BucketVersioning {
    /** The kind of the document that a bucket has from its first ledger entry on. */
    public static final String LEDGER_DOCUMENT = "freed-files";

    private BucketVersioning() {}

    public static Outcome setVersioning(Transaction tx, Versioning versioning) {
        if (tx.header().locking != null && versioning != Versioning.ENABLED) {
            return new Outcome.Refused(new Refusal.WrongVersioning("An Object Lock configuration is present on this"
                    + " bucket, so the versioning state cannot be changed."));
        }
        if (versioning != Versioning.ENABLED && mustKeepVersions(tx)) {
            return new Outcome.Refused(new Refusal.WrongVersioning("Files were freed from a share into this bucket, and"
                    + " an overwrite would destroy their only copies, so the versioning state cannot be changed."));
        }
        VersionGaps.noteVersioning(tx, versioning);
        ChangeTable.recordSettings(tx);
        tx.header().versioning = versioning;
        return new Outcome.Done();
    }

    public static Outcome configureBucketLock(Transaction tx, LockContainer command) {
        if (tx.header().versioning != Versioning.ENABLED) {
            return new Outcome.Refused(new Refusal.WrongVersioning(
                    "Versioning must be 'Enabled' on the bucket to apply a Object Lock configuration"));
        }
        tx.header().locking = command.settings();
        ChangeTable.recordSettings(tx);
        return new Outcome.Done();
    }

    /** Without versioning, an overwrite would destroy the version of a freed file, whatever its lock says. */
    public static void keepVersions(Transaction tx) {
        if (!mustKeepVersions(tx) || tx.header().versioning != Versioning.ENABLED) {
            SettingTable.put(tx, LEDGER_DOCUMENT, Optional.of("true"));
            VersionGaps.noteVersioning(tx, Versioning.ENABLED);
            tx.header().versioning = Versioning.ENABLED;
            ChangeTable.recordSettings(tx);
        }
    }

    public static boolean mustKeepVersions(Transaction tx) {
        return SettingTable.load(tx.file()).containsKey(LEDGER_DOCUMENT);
    }
}
