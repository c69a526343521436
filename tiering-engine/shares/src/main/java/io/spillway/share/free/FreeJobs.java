package io.spillway.share.free;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.format.FormatLevels;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.cluster.api.verdict.ShareClaims;
import io.spillway.share.free.FreeProgress.Phase;
import io.spillway.share.server.ShareAccess;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.MountTable;

/** Runs the jobs that free shares. Cancelling one moves its files from the quarantine back into place. */
public final class FreeJobs extends JobRunner<FreeJob> {
    private static final int HISTORY_SIZE = 20;

    final ObjectStore store;
    final BatchReads reads;
    final Ledger ledger;
    final NoteAdvice advice;
    final FormatLevels levels;
    final Function<ContainerName, OffsiteCopies> offsite;
    private final ShareAccess access;
    private final SafeLists lists;
    private final FreedSpace freed;
    private final RandomGenerator random;

    public FreeJobs(ObjectStore store, BatchReads reads, Ledger ledger, FormatLevels levels, NoteAdvice advice,
            Function<ContainerName, OffsiteCopies> offsite,
            ShareAccess access,
            SafeLists lists, FreedSpace freed, Host host, RandomGenerator random) {
        super("free-source job", FreeJobCodec.CODEC, HISTORY_SIZE, host);
        this.store = store;
        this.reads = reads;
        this.ledger = ledger;
        this.advice = advice;
        this.levels = levels;
        this.offsite = offsite;
        this.access = access;
        this.lists = lists;
        this.freed = freed;
        this.random = random;
    }

    public ShareLedger openLedger(ContainerName bucket, String prefix, String address) {
        return new ShareLedger(this, bucket, prefix, address, MountTable.read().findSmbAddress(address));
    }

    public ShareAccess access() {
        return access;
    }

    public StateStore stateStore() {
        return host().stateStore();
    }

    public SafeLists lists() {
        return lists;
    }

    public FreedSpace freed() {
        return freed;
    }

    /** Creates a job that makes its plan. If the same request is already moving files, it returns that job. */
    public synchronized FreeJob plan(FreeRequest request) throws JobRefusedException, ObjectStoreException {
        for (FreeJob job : list()) {
            if (job.state() == JobState.RUNNING && job.request().equals(request)
                    && job.progress().graceEnd().isEmpty()) {
                return job;
            }
        }
        for (FreeJob job : list()) {
            // Plans that nobody has started must not push finished jobs out of the history.
            if (job.progress().phase() == Phase.PLAN && (job.state().isOver()
                    || (job.state() == JobState.READY
                            && job.request().folder().path().equals(request.folder().path())))) {
                remove(job.id());
            }
        }
        Instant now = host().clock().instant();
        return add(new FreeJob(HexId.timeOrdered(now.toEpochMilli(), random), request, now, JobState.PLANNING,
                Optional.empty(), FreeProgress.NONE), MAX_OPEN_JOBS);
    }

    @Override
    public Optional<JobState> stateAfter(FreeJob job, JobAction action) {
        boolean mayHaveMoved = !job.request().listOnly()
                && (job.state() == JobState.RUNNING || job.state() == JobState.PAUSED);
        return action == JobAction.CANCEL && mayHaveMoved
                ? Optional.of(JobState.CANCELLING)
                : super.stateAfter(job, action);
    }

    @Override
    public synchronized FreeJob control(String id, JobAction action) throws JobRefusedException, ObjectStoreException {
        FreeJob job = loadJob(id);
        FreeRequest request = job.request();
        if (action == JobAction.RESUME && !request.listOnly() && !access.mayWrite(request.folder())) {
            throw new JobRefusedException(describeMissingGrant(request.folder()));
        }
        if (action == JobAction.RESUME && !request.listOnly() && job.state() == JobState.READY) {
            Assessment readiness = job.progress().doubts().assess(host().clock().instant());
            if (!readiness.holds()) {
                Check check = readiness.unmet().getFirst();
                throw new JobRefusedException(readiness.headline() + ": " + switch (readiness.result(check)) {
                    case Result.Failed(String reason) -> reason + "; to go on, accept the loss " + check.id();
                    case Result.Unknown(String reason) -> reason;
                    case Result.Passed _,Result.Accepted _ -> check.title();
                });
            }
        }
        return super.control(id, action);
    }

    /** Accepts losses that a ready plan has named. */
    public synchronized FreeJob accept(String id, List<String> losses)
            throws JobRefusedException, ObjectStoreException {
        List<String> known = ShareClaims.READY_TO_FREE.acceptableLosses();
        if (!known.containsAll(losses)) {
            throw new JobRefusedException("the losses that can be accepted here are " + String.join(", ", known));
        }
        if (loadJob(id).state() != JobState.READY) {
            throw refusal(loadJob(id), "changed");
        }
        return update(id, job -> job.with(job.progress().withDoubts(job.progress().doubts().accepting(losses))));
    }

    public static String describeMissingGrant(Folder folder) {
        return "the appliance may not remove files from this folder; allow it on each node with: spillway node folder"
                + " add --free " + Shell.quote(folder.path());
    }

    /** Returns whether files were or are being removed from a share because this bucket holds them. */
    public boolean dependsOn(ContainerName bucket) {
        return freed.list().stream().anyMatch(row -> row.bucket().equals(bucket));
    }

    /** A job whose row cannot be read counts as open, so that no other job touches its files. */
    boolean isOpen(String id) {
        return unreadable().containsKey(id) || find(id).filter(job -> !job.state().isOver()).isPresent();
    }

    boolean isLeader() {
        return host().leads().getAsBoolean();
    }

    /** Records files that a put-back has taken during a job's grace period. In its other phases, the job counts itself. */
    public void recordPutBack(String id, Amount taken) throws ObjectStoreException {
        try {
            FreeJob _ = update(id, job -> job.progress().phase() != FreeProgress.Phase.GRACE
                    ? job
                    : job.with(job.progress().plus(FreeProgress.Total.RETURNED, taken).with(
                            FreeProgress.Total.QUARANTINED,
                            FreeRun.minus(job.progress().get(FreeProgress.Total.QUARANTINED), taken))));
        } catch (JobRefusedException _) {
            // The job is no longer listed, so nothing shows its count.
        }
    }

    /** Records that an operator or a later job has moved out the files that an ended job left in the quarantine. */
    void recordEmptyQuarantine(String id) throws JobRefusedException, ObjectStoreException {
        FreeJob _ = update(id, job -> job.with(job.progress().with(FreeProgress.Total.QUARANTINED, Amount.NONE)));
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<FreeJob> run) {
        return () -> new FreeRun(run, this, host().clock()).advance();
    }

    /** A started job waits for its share and its target. A plan and a cancellation tell the waiting operator. */
    @Override
    protected boolean shouldRetry(JobRun<FreeJob> run, Exception failure) {
        return run.state() == JobState.RUNNING || failure instanceof ObjectStoreException.Unavailable
                || failure instanceof ObjectStoreException.OutcomeUnknown;
    }

    @Override
    protected Optional<String> waitingFor(JobRun<FreeJob> run) {
        return AllowedFolders.detectHang(run.job().request().folder()).or(run::waitingFor);
    }

    @Override
    protected void remove(String id) throws ObjectStoreException {
        lists.delete(id);
        super.remove(id);
    }
}
