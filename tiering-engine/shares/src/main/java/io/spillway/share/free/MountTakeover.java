package io.spillway.share.free;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.LedgerEntry;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.bucket.VersionScan;
import io.spillway.transfer.folder.MountTable;

/** Hands what was freed through a kernel SMB mount over to the {@code smb://} address of the same folder. */
public final class MountTakeover {
    private MountTakeover() {}

    /** Returns whether a folder of this machine is a mount of the address, or of a folder below it. */
    private static Optional<String> findAddress(String folder, String address) {
        return MountTable.read().findSmbAddress(folder)
                .filter(found -> (found + "/").regionMatches(true, 0, address + "/", 0, address.length() + 1))
                .map(found -> address + found.substring(address.length()));
    }

    public static boolean isMountOf(String folder, String address) {
        return findAddress(folder, address).equals(Optional.of(address));
    }

    /** Moves the entries of the ledger, and then the totals, whose row marks the work as undone. */
    public static void takeOver(ShareLedger direct, Throttle throttle) throws TransferException, ObjectStoreException {
        FreeJobs jobs = direct.jobs();
        for (FreedSpace.Row row : List.copyOf(jobs.freed().list())) {
            Optional<String> address = findAddress(row.folder(), direct.address())
                    .filter(_ -> row.bucket().equals(direct.bucket()));
            if (address.isEmpty()) {
                continue;
            }
            if (jobs.list().stream()
                    .anyMatch(job -> job.state().isActive() && job.request().folder().path().equals(row.folder()))) {
                throw new TransferException.Deferred("a free-source job is returning its files to " + row.folder(),
                        Duration.ofSeconds(1));
            }
            String prefix = LedgerMigration.prefixOf(address.get(), direct).orElseThrow();
            ShareLedger mounted = jobs.openLedger(direct.bucket(), prefix, row.folder());
            try {
                LedgerMigration.migrate(mounted, LedgerMigration.Prefix.AS_TYPED, throttle);
            } catch (IOException e) {
                throw new TransferException.Unreachable(
                        "the notes in " + row.folder() + " cannot be read: " + FileErrors.reason(e));
            }
            if (mounted.isRecorded()) {
                moveEntries(mounted, address.get(), throttle);
                jobs.ledger.addShare(direct.bucket(), new Ledger.Share(address.get(), prefix, 0));
                jobs.freed().move(row, address.get());
            }
        }
    }

    private static void moveEntries(ShareLedger mounted, String address, Throttle throttle)
            throws ObjectStoreException {
        VersionScan scan = mounted.scanBelow("", "", version -> mounted.isFromHere(version.stat()));
        while (scan.hasNext()) {
            throttle.throwIfStopped();
            List<Ledger.Change> changes = scan
                    .nextPage().stream().flatMap(List::stream).map(version -> Ledger.Change.of(
                            version.stat(), ShareLedger.entryOf(version.stat()).map(entry -> new LedgerEntry(address,
                                    mounted.prefix().length(), entry.job(), entry.doubtful(), entry.deletable()))))
                    .toList();
            long _ = mounted.jobs().ledger.update(mounted.bucket(), changes);
        }
    }
}
