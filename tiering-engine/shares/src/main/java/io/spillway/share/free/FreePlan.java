package io.spillway.share.free;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.share.free.FreeProgress.Phase;
import io.spillway.share.free.FreeProgress.Total;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;

/** The passes that remove nothing: the plan of a job, and the list of safe files. */
final class FreePlan extends FreePass {
    /** Clients of a file server cache their writes, and an editor may hold a file open for a working day. */
    private static final Duration MIN_REMOTE_GRACE = Duration.ofDays(1);

    FreePlan(JobRun<FreeJob> run, FreeJobs jobs, InstantSource clock) {
        super(run, jobs, clock);
    }

    void plan(Share share, ShareFolder root) throws IOException, TransferException, ObjectStoreException {
        if (root.tree().isEmpty("")) {
            throw new Refused(request.folder().path() + " is empty; "
                    + (share.isOnSmb() ? "check the address" : "mount the share"));
        }
        if (!share.showsOpenFiles() && !request.listOnly() && request.grace().compareTo(MIN_REMOTE_GRACE) < 0) {
            throw new Refused("files on " + share.fileSystem()
                    + " may be open on other machines, so --grace must be at least 1d");
        }
        // The findings need the whole walk, so an interrupted plan starts again.
        save(FreeProgress.NONE);
        var examination = new ShareExamination(request, share, clock.instant());
        Excludes excludes = excludes();
        SafetyCheck check = newCheck(share, root);
        FileWindows windows = walk(share, excludes);
        for (List<CheckedFile> files = windows.next(); !files.isEmpty(); files = windows.next()) {
            check.checkMetadata(files);
            examination.add(files);
            save(progressAfter(share, files, files));
        }
        requireReachable(share);
        Doubts doubts = examination.conclude(excludes, jobs.offsite.apply(request.bucket()).selectsByReads());
        List<String> notices = describePlan(share);
        if (request.listOnly()) {
            doubts.findings().values().stream().filter(finding -> !finding.isEmpty())
                    .forEach(finding -> notices
                            .add("Before you delete files, note that " + finding.replaceFirst("\\.?$", ".")));
        } else if (jobs.access().mayWrite(request.folder())) {
            doubts = examination.probe(doubts, root);
        }
        FreeProgress planned = progress().with(Total.PLANNED, progress().tally().get(Outcome.SAFE))
                .with(Total.LEFT_OVER, request.listOnly() ? Amount.NONE : countLeftovers(root)).withNotices(notices)
                .withDoubts(doubts);
        // A node of format level 26 does not know this total, and without a ledger the note must come first.
        FreeProgress ready = ledger.isKept()
                ? planned.with(Total.ROOM, new Amount(0, examination.neededBytes()))
                : planned;
        run.checkpoint(job -> job.with(ready).withState(JobState.READY));
    }

    private List<String> describePlan(Share share) throws ObjectStoreException {
        List<String> notices = new ArrayList<>();
        if (share.isOnSmb()) {
            notices.add(
                    "Files that an SMB client has open stay. Programs on the server itself and NFS clients cannot be"
                            + " seen; a file that they write during the grace period returns to its folder. The server's"
                            + " snapshots hold the space until they expire.");
        } else if (!share.isLocal()) {
            notices.add("On " + share.fileSystem() + ", open files cannot be seen. A file that is written during the"
                    + " grace period returns to its folder. The server's snapshots hold the space until they expire.");
        }
        if (ledger.isKept()) {
            notices.add(
                    "Without a receipt, or a recovery test of this bucket within a week, the job first runs that test.");
        }
        if (jobs.store.versioning(owner, request.bucket()) != Versioning.ENABLED) {
            notices.add((request.listOnly()
                    ? "Before you delete files, turn on versioning"
                    : "Versioning will be turned on") + " in bucket " + request.bucket().localName()
                    + ", so that a new file"
                    + " of the same name cannot replace the only copy of a freed one. Deleted and expired objects then"
                    + " stay as old versions, and are billed, until a rule expires those too."
                    + (ledger.isKept() ? " It cannot be suspended again." : ""));
        }
        jobs.offsite.apply(request.bucket()).listExpiryRules().stream().findFirst().ifPresent(rule -> notices.add(
                "Rules such as " + rule + " delete objects. Files that are due within "
                        + SafetyCheck.EXPIRY_HORIZON.toDays()
                        + " days stay on the share; later, " + (ledger.isKept()
                                ? "no rule deletes the only copy of a freed file until you run spillway bucket ledger allow-deletion."
                                : "a rule may delete the only copy of a freed file.")));
        return notices;
    }

    private Amount countLeftovers(ShareFolder root) throws IOException {
        Amount all = Amount.NONE;
        try (Quarantine quarantine = Quarantine.find(root).orElse(null)) {
            if (quarantine != null) {
                for (String job : findAbandonedJobs(quarantine)) {
                    try (ShareFolder folder = quarantine.openJob(job)) {
                        all = all.plus(count(folder));
                    }
                }
            }
        }
        return all;
    }

    void list(Share share, ShareFolder root)
            throws IOException, TransferException, ObjectStoreException, InterruptedException {
        // A new leader lacks the list of the former one, and starts again.
        if (progress().phase() == Phase.PLAN || !jobs.lists().has(id, progress().get(Total.LISTED).bytes())) {
            save(progress().begin(Phase.VERIFY).with(Total.LISTED, Amount.NONE));
        }
        SafetyCheck check = newCheck(share, root);
        FileWindows windows = walk(share, excludes());
        for (List<CheckedFile> files = windows.next(); !files.isEmpty(); files = windows.next()) {
            check.checkAll(files);
            save(progressAfter(share, files, files).plus(Total.LISTED,
                    jobs.lists().write(id, progress().get(Total.LISTED).bytes(), CheckedFile.stillSafe(files))));
        }
        requireReachable(share);
        finish(JobState.DONE);
    }
}
