package io.spillway.cluster.api.job;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.UnreadableRowException;
import io.spillway.line.pace.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores and controls the jobs of one kind, and runs them while this node is the leader. Each job is one row, which
 * operators and its {@link JobRun} change under this object's lock. The rows' kind of state must be one that only the
 * leader writes.
 */
public abstract class JobRunner<J extends StoredJob<J>> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
    /** More open jobs than this suggest a runaway script. */
    protected static final int MAX_OPEN_JOBS = 20;
    private static final Duration PLAN_RETENTION = Duration.ofDays(1);
    /** How soon a new leader resumes the jobs. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /**
     * The number of polls that an idle leader skips. It still reads occasionally, in case it has missed a change of
     * leader.
     */
    private static final int IDLE_POLLS_SKIPPED = 30;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(4);

    private final String jobNoun;
    private final String prefix;
    private final RowCodec<J> codec;
    private final int maxFinishedJobs;
    private final Host host;
    private final Map<String, JobRun<J>> runs = new ConcurrentHashMap<>();
    private volatile Optional<PeriodicTask> timer = Optional.empty();
    private int pollsToSkip;

    /** The node that a runner is on. */
    public record Host(StateStore stateStore, BooleanSupplier leads, InstantSource clock, Ticker ticker) {
        public Host(StateStore stateStore, BooleanSupplier leads, InstantSource clock) {
            this(stateStore, leads, clock, Ticker.SYSTEM);
        }
    }

    /**
     * A job's row is named by the prefix and its ID. The {@code maxFinishedJobs} is the number of finished jobs to
     * keep.
     */
    protected JobRunner(String jobNoun, RowCodec<J> codec, int maxFinishedJobs, Host host) {
        this.jobNoun = jobNoun;
        this.prefix = codec.prefix();
        this.codec = codec;
        this.maxFinishedJobs = maxFinishedJobs;
        this.host = host;
    }

    protected final J read(String id, String row) {
        return codec.decode(id, row);
    }

    protected final String write(J job) {
        return codec.encode(job);
    }

    /** The step that a run repeats until it stops. Whatever a step does after a checkpoint may be done again. */
    protected abstract PeriodicTask.Work createStep(JobRun<J> run);

    /** Whether a failed step is repeated with backoff. Otherwise the job fails. */
    protected boolean shouldRetry(JobRun<J> run, Exception failure) {
        return true;
    }

    /** Whether a job may start beside the current {@link #runs}. */
    protected boolean mayStart(J job) {
        return true;
    }

    /** Whether a run that is stopped now is also interrupted. */
    protected boolean interruptsOnStop() {
        return false;
    }

    /** Called for each run every second, after each change by an operator, and at its end. */
    protected void monitorRun(JobRun<J> run) {}

    protected Optional<String> waitingFor(JobRun<J> run) {
        return run.waitingFor();
    }

    /** The state to which an action leads; empty if the job does not accept it. */
    public Optional<JobState> stateAfter(J job, JobAction action) {
        return Optional.of(action.targetState()).filter(_ -> action.appliesTo(job.state()));
    }

    /** Why an active job that is not {@linkplain #mayStart admitted} has no run. */
    protected Optional<String> queuedReason() {
        return Optional.of("it is queued behind other " + jobNoun + "s");
    }

    /** How long {@link #close} waits for the runs. */
    protected Duration closeTimeout() {
        return CLOSE_TIMEOUT;
    }

    /** All rows, by ID. A kind overrides this and {@link #row} if its jobs can exist without a stored row. */
    protected Map<String, String> rows() {
        return host.stateStore.list(prefix).entrySet().stream()
                .collect(Collectors.toMap(row -> row.getKey().substring(prefix.length()), Map.Entry::getValue));
    }

    protected Optional<String> row(String id) {
        return host.stateStore.find(prefix + id);
    }

    protected final Host host() {
        return host;
    }

    protected final Collection<JobRun<J>> runs() {
        return runs.values();
    }

    protected final boolean isStarted() {
        return timer.isPresent();
    }

    /** Returns the jobs, newest first, except those that are {@link #unreadable}. */
    public final List<J> list() {
        return readAll((_, _) -> {}).stream().map(this::withLiveProgress)
                .sorted(Comparator.<J, Instant>comparing(StoredJob::begun).thenComparing(StoredJob::id).reversed())
                .toList();
    }

    /** Returns the errors of the rows that cannot be decoded, by job ID. Such a job is neither run nor pruned. */
    public final Map<String, UnreadableRowException> unreadable() {
        Map<String, UnreadableRowException> errors = new TreeMap<>();
        var _ = readAll(errors::put);
        return errors;
    }

    /** Returns the readable jobs as stored, and passes the ID and error of each other job to the consumer. */
    protected final List<J> readAll(BiConsumer<String, UnreadableRowException> onUnreadable) {
        List<J> jobs = new ArrayList<>();
        rows().forEach((id, row) -> {
            try {
                jobs.add(read(id, row));
            } catch (UnreadableRowException e) {
                onUnreadable.accept(id, e);
            }
        });
        return jobs;
    }

    /** Deletes an unreadable job at an operator's request. */
    public final synchronized void deleteUnreadable(String id) throws JobRefusedException, ObjectStoreException {
        if (!unreadable().containsKey(id)) {
            throw new JobRefusedException(jobNoun + " " + id + " has no unreadable row; see: spillway job list");
        }
        remove(id);
        schedule();
    }

    /** @throws UnreadableRowException if the job exists, but its row cannot be decoded */
    public final Optional<J> find(String id) {
        return row(id).map(row -> withLiveProgress(read(id, row)));
    }

    /** Waits until the job leaves its state, for at most the timeout. It returns at once if this node does not run the job. */
    public final void awaitRun(String id, Duration timeout) throws InterruptedException {
        JobRun<J> run = runs.get(id);
        if (run != null) {
            run.thread.join(timeout.toMillis());
        }
    }

    /** Returns whether a job's steps keep failing, or the job needs an operator to continue. */
    public final boolean isBlocked(String id) {
        JobRun<J> run = runs.get(id);
        return run != null && run.waitingFor().isPresent() && (run.isStuck() || run.consecutiveFailures() > 0);
    }

    private J withLiveProgress(J job) {
        JobRun<J> run = runs.get(job.id());
        if (run != null && !run.throttle().isStopped() && run.state() == job.state()) {
            return run.job().withState(job.state(), waitingFor(run));
        }
        return run == null && job.state().isActive() && !mayStart(job)
                ? job.withState(job.state(), queuedReason())
                : job;
    }

    /** The job as of its last checkpoint. */
    protected final J loadJob(String id) throws JobRefusedException {
        String row = row(id).orElseThrow(
                () -> new JobRefusedException("there is no " + jobNoun + " " + id + "; spillway job list shows them"));
        try {
            return read(id, row);
        } catch (UnreadableRowException e) {
            throw new JobRefusedException(e);
        }
    }

    public synchronized J control(String id, JobAction action) throws JobRefusedException, ObjectStoreException {
        J before = loadJob(id);
        JobState next = stateAfter(before, action)
                .orElseThrow(() -> refusal(before, action));
        return update(id, job -> job.withState(next, before.problem().filter(_ -> before.state() == JobState.FAILED)));
    }

    protected final JobRefusedException refusal(J job, JobAction action) {
        return refusal(job, action == JobAction.RESUME ? "resumed" : action.targetState().label());
    }

    protected final JobRefusedException refusal(J job, String verb) {
        return new JobRefusedException(jobNoun + " " + job.id() + " cannot be " + verb + ": it is " + job.state()
                .label());
    }

    /**
     * Stores a new job, unless {@code maxOpen} jobs are unfinished. It also removes the oldest finished jobs and
     * outdated plans.
     */
    protected final synchronized J add(J job, int maxOpen) throws JobRefusedException, ObjectStoreException {
        UnreadableRowException occupied = unreadable().get(job.id());
        if (occupied != null) {
            throw new JobRefusedException(occupied);
        }
        int over = 0;
        int plans = 0;
        for (J old : list()) {
            if ((old.state().isOver() && ++over >= maxFinishedJobs) || (old.state() == JobState.READY
                    && (++plans > MAX_OPEN_JOBS || old.begun().plus(PLAN_RETENTION).isBefore(host.clock.instant())))) {
                remove(old.id());
            }
        }
        if (list().stream().filter(old -> !old.state().isOver()).count() >= maxOpen) {
            throw new JobRefusedException(maxOpen + " " + jobNoun + "s are not finished; cancel some, or wait");
        }
        String _ = store(job);
        schedule();
        return job;
    }

    /** Changes a job from outside its run. */
    protected final synchronized J update(String id, UnaryOperator<J> change)
            throws JobRefusedException, ObjectStoreException {
        Optional<JobRun<J>> own = Optional.ofNullable(runs.get(id)).filter(this::ownsRun);
        String row = store(change.apply(loadJob(id)));
        own.ifPresent(run -> {
            run.row = row;
            run.report(change);
        });
        schedule();
        return withLiveProgress(read(id, row));
    }

    /** Stores a job, and returns its encoded row. */
    protected String store(J job) throws ObjectStoreException {
        // Even a write that fails may have been applied.
        pollsToSkip = 0;
        String row = write(job);
        host.stateStore.save(prefix + job.id(), row);
        return row;
    }

    protected void remove(String id) throws ObjectStoreException {
        host.stateStore.delete(prefix + id);
    }

    private boolean ownsRun(JobRun<J> run) {
        return host.leads.getAsBoolean() && row(run.job().id()).equals(Optional.of(run.row));
    }

    final synchronized void checkpoint(JobRun<J> run, JobRun.Change<J> change) throws ObjectStoreException {
        if (!ownsRun(run)) {
            run.throttle().stop();
            throw new CancellationException("the job no longer runs on this node");
        }
        J before = read(run.job().id(), run.row);
        J next = change.apply(run.job().withState(run.state()));
        if (run.throttle().isStopped() || before.state() != run.state()) {
            // Progress that belongs to the next state would mislead the run that continues in this one.
            next = next.state() == run.state() ? next.withState(before.state(), before.problem()) : before;
        }
        run.row = store(next);
        run.liveJob.set(next);
        if (next.state() != run.state()) {
            run.throttle().stop();
        }
    }

    /** Starts running jobs. It may be called again, also after {@link #close}. */
    public synchronized void start() {
        if (timer.isEmpty()) {
            pollsToSkip = 0;
            timer = Optional.of(PeriodicTask.of(jobNoun + " jobs", POLL_INTERVAL, this::poll).startNow());
        }
    }

    private synchronized void poll() {
        if (pollsToSkip-- <= 0 || !host.leads.getAsBoolean()) {
            // A damaged row is then reported every half minute.
            pollsToSkip = IDLE_POLLS_SKIPPED;
            schedule();
        }
    }

    /** Stops the runs that should not run, and starts those that should, oldest first. */
    protected final synchronized void schedule() {
        boolean leads = isStarted() && host.leads.getAsBoolean();
        for (JobRun<J> run : runs.values()) {
            if (!leads || !ownsRun(run) || read(run.job().id(), run.row).state() != run.state()) {
                run.throttle().stop();
            }
            // The interrupt is repeated at each poll, because a call to the store may consume it.
            if (run.throttle().isStopped() && interruptsOnStop()) {
                run.thread.interrupt();
            }
            monitorRun(run);
        }
        List<J> active = leads ? list().reversed().stream().filter(job -> job.state().isActive()).toList() : List.of();
        pollsToSkip = leads && active.isEmpty() && runs.isEmpty() ? IDLE_POLLS_SKIPPED : 0;
        for (J job : active) {
            if (!runs.containsKey(job.id()) && mayStart(job)) {
                row(job.id()).filter(row -> read(job.id(), row).state().isActive())
                        .ifPresent(row -> {
                            var run = new JobRun<>(this, read(job.id(), row), row, jobNoun + " " + job.id());
                            runs.put(job.id(), run);
                            monitorRun(run);
                            run.thread.start();
                        });
            }
        }
    }

    /** The lock lets the method that has added the job store its other rows first. */
    final synchronized PeriodicTask.Work beginRun(JobRun<J> run) {
        return createStep(run);
    }

    final synchronized void onRunEnded(JobRun<J> run) {
        boolean orderly = run.throttle().isStopped();
        boolean _ = Thread.interrupted();
        run.throttle().stop();
        runs.remove(run.job().id());
        notifyAll();
        monitorRun(run);
        // Any other run starts again at the next poll, so that it cannot spin.
        if (orderly) {
            schedule();
        }
    }

    /** Stops the runs and waits briefly for them. Their jobs continue after the next start, on any node. */
    @Override
    public synchronized void close() {
        timer.ifPresent(PeriodicTask::close);
        timer = Optional.empty();
        schedule();
        long end = System.nanoTime() + closeTimeout().toNanos();
        try {
            while (!runs.isEmpty() && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        runs.keySet().forEach(id -> LOG.info("{} {} was interrupted, and will continue from its last checkpoint",
                jobNoun, id));
    }
}
