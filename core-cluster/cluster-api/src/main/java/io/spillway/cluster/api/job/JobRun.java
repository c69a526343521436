package io.spillway.cluster.api.job;

import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.line.pace.Backoff;
import io.spillway.line.pace.Throttle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work on one job in one state, on a thread of its own. It stops when that state changes, or when this node stops
 * leading.
 */
public final class JobRun<J extends StoredJob<J>> {
    private static final Logger LOG = LoggerFactory.getLogger(JobRun.class);
    /** This many failures take about a minute of retries. */
    private static final int FAILURES_UNTIL_STUCK = 7;

    private final JobRunner<J> runner;
    private final JobState state;
    private final Throttle throttle;
    final AtomicReference<J> liveJob;
    final Thread thread;
    /**
     * The job's row as this node last wrote it. If the row differs, another leader has had the job. Guarded by the
     * runner.
     */
    String row;
    private volatile Optional<String> waitingFor = Optional.empty();
    private volatile boolean stuck;
    private final AtomicInteger failures = new AtomicInteger();

    public interface Change<J> {
        J apply(J job) throws ObjectStoreException;
    }

    JobRun(JobRunner<J> runner, J job, String row, String name) {
        this.runner = runner;
        this.state = job.state();
        this.throttle = new Throttle(runner.host().ticker());
        this.liveJob = new AtomicReference<>(job);
        this.row = row;
        // A read from a hung disk or share would block the carrier of a virtual thread.
        this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
    }

    /** The job, with the progress that was reported since its last checkpoint. */
    public J job() {
        return Objects.requireNonNull(liveJob.get());
    }

    /** The state for which the run was started. */
    public JobState state() {
        return state;
    }

    /** Returns the throttle with which long steps wait, and which tells them to stop. */
    public Throttle throttle() {
        return throttle;
    }

    /** Shows progress without storing it. */
    public void report(UnaryOperator<J> change) {
        liveJob.updateAndGet(change);
    }

    /**
     * Stores the changed job. A run that was stopped may still store its progress, but no change of state.
     *
     * @param change may write further rows of the job, which are fenced like the checkpoint
     * @throws CancellationException if the job was removed, or is another leader's
     */
    public void checkpoint(Change<J> change) throws ObjectStoreException {
        runner.checkpoint(this, change);
    }

    /** Shows why the job makes no progress, and whether that needs an operator. */
    public void reportWait(String reason, boolean isStuck) {
        waitingFor = Optional.of(reason);
        stuck = isStuck;
    }

    public Optional<String> waitingFor() {
        return waitingFor;
    }

    public boolean isStuck() {
        return stuck;
    }

    public int consecutiveFailures() {
        return failures.get();
    }

    /**
     * Ends a wait within a long step. The backoff starts again only if the step has {@code advanced} its checkpoint.
     */
    public void clearWait(boolean advanced) {
        waitingFor = Optional.empty();
        if (advanced) {
            failures.set(0);
        }
    }

    private void run() {
        try {
            PeriodicTask.Work step = runner.beginRun(this);
            while (!throttle.isStopped()) {
                try {
                    step.run();
                    clearWait(true);
                } catch (Throwable e) {
                    throttle.throwIfStopped();
                    handleFailure(e instanceof Exception known ? known : new IllegalStateException(e));
                }
            }
        } catch (CancellationException | ObjectStoreException e) {
            LOG.debug("{} continues from its last checkpoint, if it is still open: {}", thread.getName(),
                    e.getMessage());
        } finally {
            runner.onRunEnded(this);
        }
    }

    private void handleFailure(Exception e) throws ObjectStoreException {
        boolean internal = e instanceof RuntimeException && !(e instanceof UncheckedIOException);
        String cause = internal
                ? "internal error, see the appliance's log: " + e
                : Objects.requireNonNullElse(e.getMessage(), e.toString());
        boolean retries = runner.shouldRetry(this, e);
        LOG.atWarn().setCause(internal ? e : null).log("{} {}: {}", thread.getName(), retries ? "will retry" : "failed",
                cause);
        if (retries) {
            reportWait(cause, failures.incrementAndGet() >= FAILURES_UNTIL_STUCK);
            throttle.sleep(Backoff.STANDARD.after(failures.get()));
        } else {
            checkpoint(job -> job.withState(JobState.FAILED, Optional.of(cause)));
        }
    }
}
