package io.spillway.share.free;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.ShareClaims;
import io.spillway.share.free.FreeProgress.Phase;
import io.spillway.share.free.FreeProgress.Total;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Unreachable;
import io.spillway.transfer.bucket.VersionScan;
import io.spillway.transfer.folder.AllowedFolders;

/** Takes a job through one {@linkplain Phase phase}. Any part of a phase may be repeated after a crash. */
final class FreeRun extends FreePass {
    private static final Duration GRACE_POLL = Duration.ofSeconds(1);

    FreeRun(JobRun<FreeJob> run, FreeJobs jobs, InstantSource clock) {
        super(run, jobs, clock);
    }

    private boolean onlyReads() {
        return run.state() == JobState.PLANNING || request.listOnly();
    }

    private Share openShare() throws TransferException {
        return onlyReads()
                ? jobs.access().openForReading(request.bucket().namespace(), request.folder())
                : jobs.access().openForRemoving(request.bucket().namespace(),
                        AllowedFolders.recognize(request.folder(), id));
    }

    void advance() throws TransferException, ObjectStoreException, InterruptedException {
        if (run.state() == JobState.RUNNING && !request.listOnly() && ledger.alias().isPresent()) {
            // An earlier release has started this job.
            run.checkpoint(job -> job.withState(JobState.CANCELLING));
            return;
        }
        if (run.state() == JobState.CANCELLING && progress().phase() == Phase.PLAN) {
            // Nothing is in the quarantine, which the share may have refused.
            recordFreed();
            if (mayDeleteAtOnce()) {
                try (Share share = openShare(); ShareFolder root = share.openRoot()) {
                    noteEarlyDeletions(share, root);
                } catch (IOException e) {
                    throw new Unreachable("the files that were deleted at once have no note (" + FileErrors.reason(e)
                            + "); spillway bucket ledger list names them");
                }
            }
            finish(JobState.CANCELLED);
            return;
        }
        if (run.state() == JobState.RUNNING && progress().phase() == Phase.GRACE
                && clock.instant().isBefore(progress().graceEnd().orElseThrow())) {
            run.throttle().sleep(GRACE_POLL);
            return;
        }
        run.throttle().throwIfStopped();
        try (Share share = openShare(); ShareFolder root = share.openRoot()) {
            advance(share, root);
        } catch (IOException e) {
            throw new Unreachable("the folder " + request.folder().path() + " cannot be used: " + FileErrors.reason(e));
        }
    }

    private void advance(Share share, ShareFolder root)
            throws IOException, TransferException, ObjectStoreException, InterruptedException {
        if (run.state() == JobState.PLANNING) {
            new FreePlan(run, jobs, clock).plan(share, root);
        } else if (request.listOnly()) {
            new FreePlan(run, jobs, clock).list(share, root);
        } else {
            if (progress().phase() == Phase.PLAN) {
                recordShare();
                if (mayDeleteAtOnce()) {
                    makeRoom(share, root);
                }
            } else if (run.state() == JobState.RUNNING) {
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
                    save(progress().begin(Phase.RETURN));
                }
                case RETURN -> {
                    recordFreed();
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

    private void recordFreed() throws ObjectStoreException {
        jobs.freed().add(id, request.bucket(), request.folder().path(),
                minus(progress().get(Total.DELETED), progress().get(Total.HOLES)));
    }

    private void migrate() throws IOException, ObjectStoreException {
        try {
            LedgerMigration.migrate(ledger, LedgerMigration.Prefix.CONFIRMED, run.throttle());
        } catch (ObjectStoreException.NoSuchContainer _) {
            // The bucket was deleted during the job, so every file stays or returns.
        }
    }

    /** Attributes to a total what has left the quarantine uncounted, as happens between a checkpoint and a crash. */
    private void recount(Total total, ShareFolder own) throws IOException, ObjectStoreException {
        Amount left = count(own);
        save(progress().plus(total, minus(progress().get(Total.QUARANTINED), left)).with(Total.QUARANTINED, left));
    }

    static Amount minus(Amount all, Amount part) {
        return all.objects() <= part.objects()
                ? Amount.NONE
                : new Amount(all.objects() - part.objects(), Math.max(0, all.bytes() - part.bytes()));
    }

    private void recordShare() throws IOException, ObjectStoreException {
        enableVersioning();
        migrate();
        if (ledger.isKept() && ledger.listOverlappingShares().stream()
                .noneMatch(known -> known.address().equals(ledger.address()))) {
            jobs.ledger.addShare(request.bucket(), new Ledger.Share(ledger.address(), ledger.prefix(), 0));
        }
        jobs.freed().register(request.bucket(), request.folder().path());
    }

    private boolean mayDeleteAtOnce() {
        return progress().get(Total.ROOM).bytes() > 0 && progress().doubts().accepted().contains(ShareClaims.ROOM.id());
    }

    /** Deletes verified files without a grace period until the notes and the quarantine fit. */
    private void makeRoom(Share share, ShareFolder root)
            throws IOException, TransferException, ObjectStoreException, InterruptedException {
        long needed = progress().get(Total.ROOM).bytes();
        SafetyCheck check = newCheck(share, root);
        FileWindows windows = FileWindows.ofShare(share.tree(), "", excludes(), run.throttle());
        for (List<CheckedFile> files = windows.next(); !files.isEmpty(); files = windows.next()) {
            // Snapshots may hold the space of deleted files, so the free space alone cannot end this.
            long lacking = needed - Math.max(share.readFreeBytes(), progress().get(Total.DELETED).bytes());
            if (lacking <= 0) {
                break;
            }
            check.checkMetadata(files);
            List<CheckedFile> chosen = Room.choose(CheckedFile.stillSafe(files), lacking);
            List<ProvenFile> proven = check.checkAll(chosen);
            ledger.record(id, CheckedFile.stillSafe(chosen));
            Amount gone = delete(share, root, chosen, proven);
            save(progress().plus(Total.DELETED, gone));
            requireReachable(share);
            // A file whose deletion has failed may be gone all the same.
            ledger.closeUnmoved(id, chosen.stream().filter(file -> share.tree().exists(file.name())).toList());
        }
        noteEarlyDeletions(share, root);
    }

    /** The notes had no room before the deletions, so they are written from the ledger, which outlasts an interruption. */
    private void noteEarlyDeletions(Share share, ShareFolder root) throws IOException, ObjectStoreException {
        try (Quarantine quarantine = Quarantine.create(root)) {
            VersionScan scan = ledger.scanBelow("", "", version -> ShareLedger.entryOf(version.stat())
                    .filter(entry -> entry.job().equals(id)).isPresent());
            while (scan.hasNext()) {
                List<CheckedFile> gone = ledger.load(scan.nextPage().stream().map(List::getFirst).toList()).stream()
                        .map(version -> CheckedFile.of(ledger.nameOf(version), version))
                        .filter(file -> !share.tree().exists(file.name())).toList();
                for (Map.Entry<String, List<CheckedFile>> folder : CheckedFile.safeByFolder(gone).entrySet()) {
                    quarantine.addToNote(request, folder.getKey(), folder.getValue(), clock.instant(),
                            jobs.advice.linesFor(ledger, folder.getKey()));
                }
            }
        }
    }

    /** Deletes those of the files that have a proof and are still safe, and returns their sum. */
    private Amount delete(Share share, ShareFolder top, List<CheckedFile> files, List<ProvenFile> proofs)
            throws TransferException, ObjectStoreException {
        Map<String, List<ProvenFile>> proven = proofs.stream().filter(each -> each.file().isSafe())
                .collect(Collectors.groupingBy(each -> CheckedFile.folderOf(each.file().name())));
        if (!proven.isEmpty()) {
            enableVersioning();
        }
        forEachSafeFolder(share, files,
                (folder, _) -> Quarantine.delete(top, folder, proven.getOrDefault(folder, List.of()), share));
        return FileWindows.sum(CheckedFile.stillSafe(files));
    }

    /** Nothing says why the files of an unknown job were safe, so they return, and are checked like all others. */
    private void prepare(Share share, Quarantine quarantine)
            throws IOException, TransferException, ObjectStoreException {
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
            Amount deleted = delete(share, own, files, checked);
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
        Workers.forEachFolder(files, (folder, members) -> {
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
                        if (ledger.alias().isPresent() && !ledger.hasObjectFor(file.name())) {
                            throw new IOException("it was never offloaded, so a user may have put it there");
                        }
                        quarantine.returnToItsFolder(job, file.name());
                    } catch (IOException e) {
                        file.keepOnShare(Outcome.STRANDED, FileErrors.reason(e));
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
