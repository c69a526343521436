package io.spillway.share.free;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.api.text.Plural;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareFolder;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.ShareNames;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.TransferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all passes of a job over its share have in common: the checkpoint, the walk and the checks. */
abstract sealed class FreePass permits FreePlan, FreeRun {
    private static final Logger LOG = LoggerFactory.getLogger(FreePass.class);

    final JobRun<FreeJob> run;
    final FreeJobs jobs;
    final InstantSource clock;
    final String id;
    final FreeRequest request;
    final RequestContext owner;
    final ShareLedger ledger;

    FreePass(JobRun<FreeJob> run, FreeJobs jobs, InstantSource clock) {
        this.run = run;
        this.jobs = jobs;
        this.clock = clock;
        this.id = run.job().id();
        this.request = run.job().request();
        this.ledger = jobs.openLedger(request.bucket(), request.prefix(), request.folder().path());
        this.owner = new RequestContext(
                new AccountPrincipal(request.account(), ObjectImports.ACCESS_KEY, KeyRights.ALL), id, Instant.MAX);
    }

    final FreeProgress progress() {
        return run.job().progress();
    }

    final void save(FreeProgress progress) throws ObjectStoreException {
        run.checkpoint(job -> job.with(progress));
        run.clearWait(true);
    }

    /** Fails if the job was stopped, its grant was withdrawn or its share is not mounted. */
    final void requireReachable(Share share) throws TransferException {
        run.throttle().throwIfStopped();
        share.tree().requireReachable();
    }

    final Amount count(ShareFolder folder) throws IOException {
        return FileWindows.ofQuarantine(folder, "", run.throttle()).count();
    }

    /** A file that could not return is hidden from its owner, so the job fails, which raises an alarm. */
    final void finish(JobState state) throws ObjectStoreException {
        long stranded = progress().tally().get(Outcome.STRANDED).objects();
        if (stranded == 0 && !request.listOnly() && ledger.alias().isPresent()) {
            run.checkpoint(job -> job.withState(JobState.FAILED,
                    Optional.of("a share cannot be freed through an SMB mount,"
                            + " so its files have returned; offload and free " + ledger.alias().orElseThrow()
                            + " instead")));
            return;
        }
        run.checkpoint(job -> stranded == 0
                ? job.withState(state)
                : job.withState(JobState.FAILED, Optional.of(Plural.count(stranded, "file") + " could not return from "
                        + request.folder().path() + "/" + ShareNames.QUARANTINE + ", and must be moved out by hand")));
    }

    final SafetyCheck newCheck(Share share, ShareFolder tree) {
        return new SafetyCheck(run.job(), share, tree, jobs.reads, jobs.offsite.apply(request.bucket()), clock,
                run.throttle(), new Documents(share), new CaseTwins(share.tree()));
    }

    final Excludes excludes() {
        return new Excludes(request.excludes()).excludingSnapshotFolders().ignoringCase();
    }

    final FileWindows walk(Share share, Excludes excludes) throws IOException {
        return FileWindows.ofShare(share.tree(), progress().cursor(), excludes,
                run.throttle());
    }

    /** Returns the checkpoint behind a window. An unmounted share ends the attempt, instead of failing each file. */
    final FreeProgress progressAfter(Share share, List<CheckedFile> window, List<CheckedFile> counted)
            throws TransferException {
        requireReachable(share);
        counted.stream().map(CheckedFile::result)
                .filter(file -> Set.of(Outcome.DAMAGED, Outcome.FAILED, Outcome.STRANDED).contains(file.outcome()))
                .forEach(file -> LOG.warn("Job {} keeps {} ({}): {}", id, Shell.quote(file.name()), file.outcome(),
                        file.detail()));
        return progress().advanceTo(window.getLast().name(), counted);
    }

    final List<String> findAbandonedJobs(Quarantine quarantine) throws IOException {
        return quarantine.listJobs().stream().filter(job -> !jobs.isOpen(job)).toList();
    }
}
