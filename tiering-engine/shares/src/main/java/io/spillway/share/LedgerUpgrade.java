package io.spillway.share;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.FreedSpace;
import io.spillway.share.free.LedgerMigration;
import io.spillway.transfer.job.TransferJobs;

/** Migrates each share that format 26 freed, once the cluster has level 27. An alarm lasts until that has succeeded. */
public record LedgerUpgrade(TransferJobs transfers, FreeJobs jobs, RegistryDirectory directory, BooleanSupplier leads,
        AlarmBook alarms) {
    public static final Duration INTERVAL = Duration.ofSeconds(15);

    public void migrateShares() throws ObjectStoreException {
        for (FreedSpace.Row share : jobs.freed().list()) {
            Optional<String> obstacle = isDue(share) ? migrate(share) : Optional.empty();
            obstacle.ifPresentOrElse(reason -> alarms.raise(AlarmKind.SHARE_LEDGER.of(share.folder()), reason),
                    () -> alarms.clear(AlarmKind.SHARE_LEDGER.of(share.folder())));
        }
    }

    private boolean isDue(FreedSpace.Row share) throws ObjectStoreException {
        return leads.getAsBoolean() && directory.levels().has(FormatFeature.SHARE_LEDGER)
                && directory.findContainer(share.bucket()).isPresent() && !LedgerMigration.isDone(jobs, share);
    }

    /** Returns why the share is still not migrated. */
    private Optional<String> migrate(FreedSpace.Row share) throws ObjectStoreException {
        try {
            for (RecordedShares.Origin origin : RecordedShares.of(share.bucket(), transfers, jobs).origins()) {
                if ((share.folder() + "/").startsWith(origin.folder() + "/")) {
                    LedgerMigration.migrate(jobs.openLedger(share.bucket(), origin.prefix(), origin.folder()),
                            LedgerMigration.Prefix.CONFIRMED, new Throttle(Ticker.SYSTEM));
                    break;
                }
            }
        } catch (IOException e) {
            return Optional.of("its notes cannot be read: " + FileErrors.reason(e));
        }
        return LedgerMigration.isDone(jobs, share) || share.freed().objects() == 0
                ? Optional.empty()
                : Optional.of(
                        "the prefix of its files in bucket " + share.bucket().localName() + " is no longer known; run"
                                + " the put-back command of one of its notes with --plan");
    }
}
