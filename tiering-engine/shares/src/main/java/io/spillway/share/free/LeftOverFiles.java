package io.spillway.share.free;

import java.io.IOException;
import java.util.List;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.Tally;
import io.spillway.transfer.folder.FileTree;

/** The files that ended or unknown jobs have left in a quarantine. After a restore, the ledger may lack their entries. */
public record LeftOverFiles(Quarantine quarantine, ShareLedger ledger, Throttle throttle) {
    private interface Visitor {
        /** Returns whether the walk should continue. */
        boolean visit(String job, CheckedFile file) throws IOException, ObjectStoreException;
    }

    /** @param path a file or folder relative to the root; empty for all */
    private boolean visit(String path, Visitor visitor) throws IOException, ObjectStoreException {
        for (String job : quarantine.listJobs().stream().filter(each -> !ledger.jobs().isOpen(each)).toList()) {
            try (ShareFolder folder = quarantine.openJob(job)) {
                FileWindows windows = FileWindows.ofQuarantine(folder, "", throttle);
                for (List<CheckedFile> files = windows.next(); !files.isEmpty(); files = windows.next()) {
                    for (CheckedFile file : files) {
                        if ((path.isEmpty() || ShareLedger.contains(path, file.name())) && !visitor.visit(job, file)) {
                            return false;
                        }
                    }
                }
            }
        }
        return true;
    }

    public boolean existBelow(String path) throws IOException, ObjectStoreException {
        return !visit(path, (_, _) -> false);
    }

    /** Moves each file whose place is free back into the folder that it left, and reports those that cannot return. */
    public void returnBelow(String path, Excludes excludes, FileTree share, Tally tally)
            throws IOException, ObjectStoreException {
        boolean _ = visit(path, (job, file) -> {
            if (excludes.matches(file.name()) || share.exists(file.name())) {
                return true;
            }
            tally.add(Tally.Count.TOTAL, file.status().size());
            try {
                quarantine.returnToItsFolder(job, file.name());
                ledger.closeReturned(job, List.of(file));
                tally.add(Tally.Count.IDENTICAL, file.status().size());
            } catch (IOException e) {
                tally.add(Tally.Count.DIFFERENT, file.status().size());
                if (tally.findings().size() < LedgerMigration.MAX_LISTED) {
                    tally.report(Kind.MISSING, file.name(), "it stays in the quarantine: " + FileErrors.reason(e));
                } else {
                    tally.add(Kind.MISSING, 1);
                }
            }
            return true;
        });
    }
}
