package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.api.text.Plural;
import io.spillway.share.free.FreeProgress.Phase;
import io.spillway.share.free.FreeProgress.Total;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.share.smb.SmbTree;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.TransferException.Unreachable;
import io.spillway.transfer.folder.Posix;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a job through one {@linkplain Phase phase}. Any part of a phase may be repeated after a crash. */
final class FreeRun {
    private static final Logger LOG = LoggerFactory.getLogger(FreeRun.class);
    /** Clients of a file server cache their writes, and an editor may hold a file open for a working day. */
    private static final Duration MIN_REMOTE_GRACE = Duration.ofDays(1);
    private static final Duration GRACE_POLL = Duration.ofSeconds(1);

    private final JobRun<FreeJob> run;
    private final FreeJobs jobs;
    private final InstantSource clock;
    private final String id;
    private final FreeRequest request;
    private final RequestContext owner;
    private final ShareLedger ledger;

    FreeRun(JobRun<FreeJob> run, FreeJobs jobs, InstantSource clock) {
        this.run = run;
        this.jobs = jobs;
        this.clock = clock;
        this.id = run.job().id();
        this.request = run.job().request();
        this.ledger = jobs.openLedger(request.bucket(), request.prefix(), request.folder().path());
        this.owner = new RequestContext(
                new AccountPrincipal(request.account(), ObjectImports.ACCESS_KEY, KeyRights.ALL), id, Instant.MAX);
    }

    private FreeProgress progress() {
        return run.job().progress();
    }

    private void save(FreeProgress progress) throws ObjectStoreException {
        run.checkpoint(job -> job.with(progress));
        run.clearWait(true);
    }

    private boolean onlyReads() {
        return run.state() == JobState.PLANNING || request.listOnly();
    }

    /** Fails if the job was stopped, its grant was withdrawn or its share is not mounted. */
    private void requireReachable(Share share) throws TransferException {
        run.throttle().throwIfStopped();
        share.tree().requireReachable();
    }

    private Share openShare() throws TransferException {
        return onlyReads()
                ? jobs.access().openForReading(request.bucket().namespace(), request.folder())
                : jobs.access().openForRemoving(request.bucket().namespace(), request.folder());
    }

    void advance() throws TransferException, ObjectStoreException, InterruptedException {
        if (run.state() == JobState.RUNNING && progress().phase() == Phase.GRACE
                && clock.instant().isBefore(progress().graceEnd().orElseThrow())) {
            run.throttle().sleep(GRACE_POLL);
            return;
        }
        run.throttle().throwIfStopped();
        try (Share share = openShare(); ShareFolder root = share.openRoot()) {
            advance(share, root);
        } catch (IOException e) {
            throw new Unreachable("the folder " + request.folder().path() + " cannot be used: " + Posix.reason(e));
        }
    }

    private void advance(Share share, ShareFolder root)
            throws IOException, TransferException, ObjectStoreException, InterruptedException {
        if (run.state() == JobState.PLANNING) {
            plan(share, root);
        } else if (request.listOnly()) {
            list(share, root);
        } else {
            if (progress().phase() != Phase.PLAN && run.state() == JobState.RUNNING) {
                // The job may have started before the upgrade.
                migrate();
            }
            try (Quarantine quarantine = Quarantine.create(root)) {
                advance(share, root, quarantine);
            }
        }
    }

    private void advance(Share share, ShareFolder root, Quarantine quarantine)
            throws IOException, TransferException, ObjectStoreException, InterruptedException {
        Phase phase = progress().phase();
        if (phase != Phase.PLAN && !quarantine.listJobs().contains(id)) {
            run.checkpoint(job -> job.withState(JobState.FAILED, Optional.of("its folder in " + ShareNames.QUARANTINE
                    + " was renamed or deleted; spillway bucket put-back gets the files from the bucket")));
            return;
        }
        try (ShareFolder own = quarantine.openJob(id)) {
            boolean cancelled = run.state() == JobState.CANCELLING;
            if (cancelled && phase.compareTo(Phase.DELETE) < 0) {
                save(progress().with(Total.QUARANTINED, count(own)).begin(Phase.RETURN));
                return;
            }
            switch (phase) {
                case PLAN -> prepare(share, quarantine);
                case VERIFY -> {
                    verifyAndMove(share, root, quarantine);
                    Amount moved = count(own);
                    save(progress().with(Total.QUARANTINED, moved).begin(Phase.GRACE)
                            .withGraceEnd(
                                    clock.instant().plus(moved.objects() == 0 ? Duration.ZERO : request.grace())));
                }
                case GRACE -> save(progress().with(Total.QUARANTINED, count(own)).begin(Phase.DELETE));
                case DELETE -> {
                    if (!cancelled) {
                        checkAndDelete(share, own);
                    }
                    recount(Total.DELETED, own);
                    jobs.freed().add(id, request.bucket(), request.folder().path(),
                            minus(progress().get(Total.DELETED), progress().get(Total.HOLES)));
                    save(progress().begin(Phase.RETURN));
                }
                case RETURN -> {
                    save(returnFiles(share, quarantine, id, progress()));
                    recount(Total.RETURNED, own);
                    finish(cancelled ? JobState.CANCELLED : JobState.DONE);
                    if (run.job().state().isOver()) {
                        quarantine.removeJob(id);
                    }
                }
            }
        }
    }

    private void migrate() throws IOException, ObjectStoreException {
        try {
            LedgerMigration.migrate(ledger, LedgerMigration.Prefix.CONFIRMED, run.throttle());
        } catch (ObjectStoreException.NoSuchContainer _) {
            // The bucket was deleted during the job, so every file stays or returns.
        }
    }

    private Amount count(ShareFolder folder) throws IOException {
        return FileWindows.ofQuarantine(folder, "", run.throttle()).count();
    }

    /** Attributes to a total what has left the quarantine uncounted, as happens between a checkpoint and a crash. */
    private void recount(Total total, ShareFolder own) throws IOException, ObjectStoreException {
        Amount left = count(own);
        save(progress().plus(total, minus(progress().get(Total.QUARANTINED), left)).with(Total.QUARANTINED, left));
    }

    private static Amount minus(Amount all, Amount part) {
        return all.objects() <= part.objects()
                ? Amount.NONE
                : new Amount(all.objects() - part.objects(), Math.max(0, all.bytes() - part.bytes()));
    }

    /** A file that could not return is hidden from its owner, so the job fails, which raises an alarm. */
    private void finish(JobState state) throws ObjectStoreException {
        long stranded = progress().tally().get(Outcome.STRANDED).objects();
        run.checkpoint(job -> stranded == 0
                ? job.withState(state)
                : job.withState(JobState.FAILED, Optional.of(Plural.count(stranded, "file") + " could not return from "
                        + request.folder().path() + "/" + ShareNames.QUARANTINE + ", and must be moved out by hand")));
    }

    private SafetyCheck newCheck(Share share, ShareFolder tree) {
        return new SafetyCheck(run.job(), share, tree, jobs.reads, jobs.offsite.apply(request.bucket()), clock,
                run.throttle(), new Documents(share), new CaseTwins(share.tree()));
    }

    private Excludes excludes() {
        return new Excludes(request.excludes()).excludingSnapshotFolders().ignoringCase();
    }

    private FileWindows walk(Share share, Excludes excludes) throws IOException {
        return FileWindows.ofShare(share.tree(), progress().cursor(), excludes,
                run.throttle());
    }

    /** Returns the checkpoint behind a window. An unmounted share ends the attempt, instead of failing each file. */
    private FreeProgress progressAfter(Share share, List<CheckedFile> window, List<CheckedFile> counted)
            throws TransferException {
        requireReachable(share);
        counted.stream().map(CheckedFile::result)
                .filter(file -> Set.of(Outcome.DAMAGED, Outcome.FAILED, Outcome.STRANDED).contains(file.outcome()))
                .forEach(file -> LOG.warn("Job {} keeps {} ({}): {}", id, Shell.quote(file.name()), file.outcome(),
                        file.detail()));
        return progress().advanceTo(window.getLast().name(), counted);
    }

    private void plan(Share share, ShareFolder root) throws IOException, TransferException, ObjectStoreException {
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
        run.checkpoint(job -> job.with(planned).withState(JobState.READY));
    }

    private List<String> describePlan(Share share) throws ObjectStoreException {
        List<String> notices = new ArrayList<>();
        if (share.isOnSmb()) {
            notices.add(
                    "Files that an SMB client has open stay. Programs on the server itself and NFS clients cannot be"
                            + " seen; a file that they write during the grace period returns to its folder. The server's"
                            + " snapshots and recycle bin hold the space until they expire.");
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

    private List<String> findAbandonedJobs(Quarantine quarantine) throws IOException {
        return quarantine.listJobs().stream().filter(job -> !jobs.isOpen(job)).toList();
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

    private void list(Share share, ShareFolder root)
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

    /** Nothing says why the files of an unknown job were safe, so they return, and are checked like all others. */
    private void prepare(Share share, Quarantine quarantine)
            throws IOException, TransferException, ObjectStoreException {
        enableVersioning();
        migrate();
        if (ledger.isKept() && ledger.listOverlappingShares().stream()
                .noneMatch(known -> known.address().equals(ledger.address()))) {
            jobs.ledger.addShare(request.bucket(), new Ledger.Share(ledger.address(), ledger.prefix(), 0));
        }
        jobs.freed().register(request.bucket(), request.folder().path());
        FreeProgress next = progress().begin(Phase.VERIFY);
        for (String job : findAbandonedJobs(quarantine)) {
            next = returnFiles(share, quarantine, job, next).advanceTo("", List.of());
            quarantine.removeJob(job);
        }
        save(next);
    }

    private void enableVersioning() throws ObjectStoreException {
        if (jobs.store.versioning(owner, request.bucket()) != Versioning.ENABLED) {
            jobs.store.setVersioning(owner, request.bucket(), Versioning.ENABLED);
        }
    }

    private void verifyAndMove(Share share, ShareFolder root, Quarantine quarantine)
            throws IOException, TransferException, ObjectStoreException, InterruptedException {
        SafetyCheck check = newCheck(share, root);
        FileWindows windows = walk(share, excludes());
        for (List<CheckedFile> files = windows.next(); !files.isEmpty(); files = windows.next()) {
            check.checkAll(files);
            ledger.record(id, CheckedFile.stillSafe(files));
            Map<String, List<CheckedFile>> leaving = CheckedFile.safeByFolder(files);
            Map<String, String> advice = new HashMap<>();
            for (String folder : leaving.keySet()) {
                advice.put(folder, jobs.advice.linesFor(ledger, folder));
            }
            forEachSafeFolder(share, files, (folder, members) -> quarantine.moveIn(run.job(), folder, members, share,
                    clock.instant(), advice.getOrDefault(folder, "")));
            // A file whose move went unanswered may be in the quarantine, and must keep its entry.
            requireReachable(share);
            ledger.closeUnmoved(id, files);
            leaving.values().removeIf(members -> members.stream().anyMatch(CheckedFile::isSafe));
            for (String folder : leaving.keySet()) {
                quarantine.removeOutdatedNote(folder, ledger.missingFiles(share.tree()), /* evenIfEmpty= */ true);
            }
            save(progressAfter(share, files, files).plus(Total.QUARANTINED,
                    FileWindows.sum(CheckedFile.stillSafe(files))));
        }
        requireReachable(share);
    }

    private void checkAndDelete(Share share, ShareFolder own)
            throws IOException, TransferException, ObjectStoreException, InterruptedException {
        SafetyCheck check = newCheck(share, own);
        FileWindows windows = FileWindows.ofQuarantine(own, progress().cursor(), run.throttle());
        for (List<CheckedFile> files = windows.next(); !files.isEmpty(); files = windows.next()) {
            List<ProvenFile> checked = check.checkAll(files);
            CheckedFile.stillSafe(files).stream().filter(file -> ledger.isKept() && !ledger.isFromHere(file.object()))
                    .forEach(file -> file.keepOnShare(Outcome.NOT_OFFLOADED, "the ledger has no entry for it"));
            Map<String, List<ProvenFile>> proven = checked.stream().filter(each -> each.file().isSafe())
                    .collect(Collectors.groupingBy(each -> CheckedFile.folderOf(each.file().name())));
            if (!proven.isEmpty()) {
                enableVersioning();
            }
            forEachSafeFolder(share, files,
                    (folder, _) -> Quarantine.delete(own, folder, proven.getOrDefault(folder, List.of()), share));
            Amount deleted = FileWindows.sum(CheckedFile.stillSafe(files));
            long holes = CheckedFile.stillSafe(files).stream().mapToLong(CheckedFile::holeBytes).sum();
            save(progressAfter(share, files, files.stream().filter(file -> !file.isSafe()).toList())
                    .plus(Total.DELETED, deleted).plus(Total.HOLES, new Amount(0, holes))
                    .with(Total.QUARANTINED, minus(progress().get(Total.QUARANTINED), deleted)));
        }
    }

    private interface FolderChange {
        void apply(String folder, List<CheckedFile> files) throws IOException;
    }

    private void forEachSafeFolder(Share share, List<CheckedFile> files, FolderChange change)
            throws TransferException, ObjectStoreException {
        // The checkpoint fails on a node that has lost the leadership during the checks.
        save(progress());
        requireReachable(share);
        CheckedFile.safeByFolder(files).forEach((folder, members) -> {
            run.throttle().throwIfStopped();
            try {
                change.apply(folder, members);
            } catch (IOException e) {
                members.forEach(file -> file.keepOnShare(e));
            }
        });
    }

    /** Moves a job's files behind the cursor back into place, and counts those that have to stay in the quarantine. */
    private FreeProgress returnFiles(Share share, Quarantine quarantine, String job, FreeProgress before)
            throws IOException, TransferException, ObjectStoreException {
        FreeProgress after = before;
        try (ShareFolder folder = quarantine.openJob(job)) {
            FileWindows windows = FileWindows.ofQuarantine(folder, before.cursor(), run.throttle());
            for (List<CheckedFile> files = windows.next(); !files.isEmpty(); files = windows.next()) {
                for (CheckedFile file : files) {
                    try {
                        quarantine.returnToItsFolder(job, file.name());
                    } catch (IOException e) {
                        file.keepOnShare(Outcome.STRANDED, Posix.reason(e));
                    }
                }
                ledger.closeReturned(job, CheckedFile.stillSafe(files));
                requireReachable(share);
                after = after.advanceTo(files.getLast().name(), files.stream().filter(file -> !file.isSafe()).toList());
            }
        }
        requireReachable(share);
        quarantine.removeNotesAndEmptyFolders(job, ledger.missingFiles(share.tree()));
        requireReachable(share);
        return after;
    }
}
