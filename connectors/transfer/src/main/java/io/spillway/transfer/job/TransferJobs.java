package io.spillway.transfer.job;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.KeptWalk;
import io.spillway.transfer.job.TransferJob.Phase;
import io.spillway.transfer.job.TransferJob.Progress;

/**
 * Imports and exports. A pause gives up the objects that are being copied; they begin again when the job is resumed.
 */
public final class TransferJobs extends JobRunner<TransferJob> {
    private static final int HISTORY_SIZE = 20;
    /** The limit applies separately to planning and copying jobs. More would only share the same disks. */
    private static final int MAX_RUNNING = 2;
    /** This limit includes hung jobs. Each may hold a quarter of the store's buffers, leaving a quarter for clients. */
    private static final int MAX_COPYING = 3;
    private static final Duration SLOT_POLL = Duration.ofSeconds(1);

    private final JobStore store;
    private final Transfers transfers;
    private final BiConsumer<AlarmSubject, Optional<String>> alarms;
    private final RandomGenerator random;
    private final OffloadedShares shares;
    /** The runs that are between attempts. They hold no buffers, so they give up their slots. */
    private final Set<JobRun<TransferJob>> idle = ConcurrentHashMap.newKeySet();
    /** The totals copied, by the kind of job. */
    private final Map<String, Amount> copied = new ConcurrentHashMap<>();

    /** The walks of the latest plans, by job. */
    private final Map<String, KeptWalk> walks = new ConcurrentHashMap<>();

    /** @param alarms raises the alarm of a subject, or clears it if there is no message */
    public TransferJobs(JobStore store, Transfers transfers, Host host,
            BiConsumer<AlarmSubject, Optional<String>> alarms,
            RandomGenerator random) {
        super("transfer", RowLayout.TRANSFER.of(JobText::read, JobText::write), HISTORY_SIZE, host);
        this.store = store;
        this.transfers = transfers;
        this.alarms = alarms;
        this.random = random;
        this.shares = new OffloadedShares(this, transfers, host, alarms);
    }

    public OffloadedShares shares() {
        return shares;
    }

    /** Returns the requests of the offloaded shares and of the open jobs. */
    public Stream<TransferRequest> listRequestsInUse() {
        return Stream.concat(shares.list().stream().map(OffloadedShare::last),
                list().stream().filter(job -> !job.state().isOver())).map(TransferJob::request);
    }

    /** Returns the plan's findings until the job starts copying, then those of the copy and the comparison. */
    public List<Finding> findings(String id) throws JobRefusedException {
        TransferJob job = loadJob(id);
        return job.reportedPhases().stream().flatMap(phase -> store.findings(job, phase).stream()).toList();
    }

    /** Returns the amount imported or offloaded on this node since it started. */
    public Amount imported() {
        return copied("import").plus(copied("offload"));
    }

    /** Returns the amount that jobs of one kind have copied on this node since it started. */
    public Amount copied(String kind) {
        return copied.getOrDefault(kind, Amount.NONE);
    }

    /**
     * Creates a job that makes its plan, and then waits to be resumed. If the same request is running already, returns
     * that job, so that repeating a command is harmless.
     *
     * @param credentials of an S3 source; empty for a folder
     */
    public synchronized TransferJob plan(TransferRequest request, Map<String, String> credentials, long rate)
            throws JobRefusedException, ObjectStoreException {
        shares.requireNoConflict(request);
        Optional<TransferJob> same = list().stream().filter(job -> job.state() == JobState.RUNNING
                && job.request().isRepeatedBy(request)
                && store.credentials(job.id()).equals(credentials)).findAny();
        if (same.isPresent()) {
            return rate == 0 ? same.get() : setRateLimit(same.get().id(), rate);
        }
        Instant now = transfers.clock().instant();
        TransferJob job = add(new TransferJob(HexId.timeOrdered(now.toEpochMilli(), random), request, now,
                JobState.PLANNING, rate, Progress.NONE, Optional.empty(), Optional.empty()), MAX_OPEN_JOBS);
        if (!credentials.isEmpty()) {
            store.saveCredentials(job.id(), credentials);
        }
        return job;
    }

    /** Pausing and resuming may be repeated. Cancelling a failed job ends its alarm. */
    @Override
    public Optional<JobState> stateAfter(TransferJob job, JobAction action) {
        return job.state() == (action == JobAction.CANCEL ? JobState.FAILED : action.targetState())
                ? Optional.of(action.targetState())
                : super.stateAfter(job, action);
    }

    /** Starts a job for a caller that has not paused since its plan, so that it may use the plan's walk. */
    public synchronized TransferJob startAtOnce(String id) throws JobRefusedException, ObjectStoreException {
        return apply(id, JobAction.RESUME);
    }

    @Override
    public synchronized TransferJob control(String id, JobAction action)
            throws JobRefusedException, ObjectStoreException {
        walks.remove(id);
        return apply(id, action);
    }

    /** A job that is resumed replaces any other between the same two places. */
    private TransferJob apply(String id, JobAction action) throws JobRefusedException, ObjectStoreException {
        TransferJob job = loadJob(id);
        boolean resumes = action == JobAction.RESUME && stateAfter(job, action).isPresent();
        if (resumes && job.progress().phase() != Phase.COMPARE) {
            // A share may have been offloaded or freed since the plan. A refusal must leave the other jobs alone.
            shares.requireNoConflict(job.request());
        }
        for (TransferJob other : list()) {
            if (resumes && !other.id().equals(id) && other.request().hasSameEnds(job.request())) {
                alarm(other.id(), Optional.empty());
                if (other.state() == JobState.RUNNING || other.state() == JobState.PAUSED) {
                    var _ = update(other.id(), old -> old.withState(JobState.CANCELLED, Optional.of("replaced by "
                            + id)));
                }
            }
        }
        if (action == JobAction.CANCEL) {
            alarm(id, Optional.empty());
        }
        if (resumes && job.state() == JobState.READY && job.request().offload().isPresent()) {
            shares.record(job, /* starts= */ true);
        }
        return super.control(id, action);
    }

    /** Cancels a job, and forgets it if it has not started, so that dry runs do not fill the history. */
    public synchronized TransferJob withdraw(String id) throws JobRefusedException, ObjectStoreException {
        boolean plan = loadJob(id).reportedPhases().contains(Phase.PLAN);
        TransferJob cancelled = control(id, JobAction.CANCEL);
        if (plan) {
            remove(id);
        }
        return cancelled;
    }

    /** Changes the rate limit, in bytes a second; 0 removes it. */
    public synchronized TransferJob setRateLimit(String id, long rate) throws JobRefusedException,
            ObjectStoreException {
        if (loadJob(id).state().isOver()) {
            throw refusal(loadJob(id), "limited");
        }
        return update(id, job -> job.withRateLimit(rate));
    }

    /** Accepts losses by name, before or after the job's end. Later runs of a scheduled offload accept them too. */
    public synchronized TransferJob accept(String id, List<String> losses)
            throws JobRefusedException, ObjectStoreException {
        TransferRequest request = loadJob(id).request();
        List<String> known = JobClaims.of(request.kind()).acceptableLosses();
        if (losses.isEmpty() || !known.containsAll(losses)) {
            throw new JobRefusedException("name the losses to accept; the names are " + String.join(", ", known));
        }
        Set<String> all = new HashSet<>(request.acceptedLosses());
        all.addAll(losses);
        return update(id, job -> job.with(request.withAcceptedLosses(all)));
    }

    @Override
    protected String store(TransferJob job) throws ObjectStoreException {
        String row = super.store(
                job.state().isOver() && job.ended().isEmpty() ? job.endedAt(transfers.clock().instant()) : job);
        if (job.state().isOver()) {
            store.removeCredentials(job.id());
            if (job.request().offload().isPresent()) {
                shares.record(read(job.id(), row), /* starts= */ false);
            }
        }
        return row;
    }

    /** The job's row is deleted last, so that a crash leaves no orphaned rows. */
    @Override
    protected void remove(String id) throws ObjectStoreException {
        store.remove(id);
        super.remove(id);
        alarm(id, Optional.empty());
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<TransferJob> run) {
        var transfer = new TransferRun(run, store, transfers, shares, host().ticker(), walkOf(run),
                amount -> copied.merge(run.job().request().kind(), amount, Amount::plus));
        return () -> {
            while (!tryAcquireSlot(run)) {
                run.reportWait("it is queued behind other transfers", false);
                run.throttle().sleep(SLOT_POLL);
            }
            try {
                transfer.attempt(() -> idle.add(run));
            } finally {
                idle.add(run);
            }
        };
    }

    private KeptWalk walkOf(JobRun<TransferJob> run) {
        var walk = new KeptWalk(transfers.clock());
        if (run.state() == JobState.PLANNING) {
            walks.put(run.job().id(), walk);
            return walk;
        }
        return Objects.requireNonNullElse(walks.remove(run.job().id()), walk);
    }

    private synchronized boolean tryAcquireSlot(JobRun<TransferJob> run) {
        return !idle.contains(run) || (mayStart(run.job()) && idle.remove(run));
    }

    @Override
    protected boolean shouldRetry(JobRun<TransferJob> run, Exception failure) {
        // An operator is waiting for a plan, and wants to hear of a wrong endpoint at once.
        return (failure instanceof TransferException.Unreachable && run.state() != JobState.PLANNING)
                || failure instanceof ObjectStoreException.Unavailable
                || failure instanceof ObjectStoreException.OutcomeUnknown
                || failure instanceof ObjectStoreException.InsufficientStorage
                || failure instanceof ObjectStoreException.QuotaExceeded;
    }

    /** A run in a hung folder cannot end, even when it is cancelled, so another may take its place. */
    @Override
    protected boolean mayStart(TransferJob job) {
        List<JobRun<TransferJob>> alike = runs().stream()
                .filter(run -> run.state() == job.state() && !idle.contains(run)).toList();
        return alike.stream().filter(run -> !run.throttle().isStopped() && detectHang(run).isEmpty())
                .count() < MAX_RUNNING
                && alike.size() < (job.state() == JobState.PLANNING ? MAX_OPEN_JOBS : MAX_COPYING);
    }

    private static Optional<String> detectHang(JobRun<TransferJob> run) {
        return switch (run.job().request().route()) {
            case TransferRequest.Route.FromFolder from -> AllowedFolders.detectHang(from.folder());
            case TransferRequest.Route.ToFolder to -> AllowedFolders.detectHang(to.folder());
            case TransferRequest.Route.FromS3 _ -> Optional.empty();
        };
    }

    @Override
    protected Optional<String> waitingFor(JobRun<TransferJob> run) {
        return detectHang(run).or(run::waitingFor);
    }

    @Override
    protected void monitorRun(JobRun<TransferJob> run) {
        TransferJob job = run.job();
        run.throttle().setRate(job.rate());
        if (!run.throttle().isStopped()) {
            alarm(job.id(), detectHang(run).or(() -> run.waitingFor().filter(_ -> run.isStuck())));
            return;
        }
        idle.retainAll(runs());
        if (walks.containsKey(job.id())) {
            // Nobody may ever start this plan.
            CompletableFuture.delayedExecutor(KeptWalk.MAX_AGE.toSeconds(), TimeUnit.SECONDS)
                    .execute(() -> walks.remove(job.id()));
        }
        // A failed plan has been reported to its operator. A copy that fails days later needs an alarm.
        alarm(job.id(), job.problem().filter(_ -> job.state() == JobState.FAILED && run.state() == JobState.RUNNING)
                .map(why -> "failed: " + why));
        if (job.progress().phase() == Phase.COPY) {
            TransferRun.meter(job).setRemainingBytes(0);
        }
    }

    void alarm(String id, Optional<String> message) {
        alarms.accept(AlarmKind.TRANSFER.of(id), message);
    }
}
