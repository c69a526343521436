package io.spillway.tiering.targets.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.UnreadableRowException;
import io.spillway.line.pace.Ticker;
import io.spillway.tier.targets.Targets.Evacuation;
import io.spillway.tiering.TierException;

/**
 * Presents evacuations as jobs. The evacuation itself is a target setting, by which each metadata
 * group's leader moves its own buckets. The job's row adds progress, and outlives the setting.
 */
public final class EvacuationJobs extends JobRunner<EvacuationJobs.Progress> {
    static final RowCodec<Progress> ROWS = RowLayout.EVACUATION.ofFields(
            (id, row) -> new Progress(id, row.text("to"), JobState.valueOf(row.text("state")), row.time("begun"),
                    row.number("total"), row.number("left"), Optional.empty()),
            job -> List.of(job.state, job.begun, job.total, job.left, job.to));
    private static final Duration COUNT_EVERY = Duration.ofSeconds(1);
    /** Counting reads every bucket, and takes at most a tenth of the time. */
    private static final int PAUSE_FACTOR = 9;
    private static final Duration CHECKPOINT_EVERY = Duration.ofSeconds(30);
    private static final int JOB_HISTORY_SIZE = 20;

    private final Evacuations evacuations;

    /**
     * @param id the target that is evacuated
     * @param begun the epoch if the order is older than its row
     * @param total the most objects that were counted in the target
     */
    public record Progress(String id, String to, JobState state, Instant begun, long total, long left,
            Optional<String> problem) implements StoredJob<Progress> {
        @Override
        public Progress withState(JobState next, Optional<String> why) {
            return new Progress(id, to, next, begun, total, left, why);
        }

        Progress withStatus(Evacuations.EvacuationStatus status) {
            long now = status.left().objects() + status.arriving();
            return new Progress(id, to, status.isEmpty() ? JobState.DONE : state, begun, Math.max(total, now), now,
                    problem);
        }
    }

    public EvacuationJobs(Evacuations evacuations, Host host) {
        super("evacuation", ROWS, JOB_HISTORY_SIZE, host);
        this.evacuations = evacuations;
    }

    /** Begins, pauses or continues an evacuation. */
    public Evacuations.EvacuationStatus set(String target, Evacuation order)
            throws TierException, ObjectStoreException, JobRefusedException {
        Optional<Progress> open = find(target).filter(job -> !job.state.isOver() && job.to.equals(order.to()));
        Evacuations.EvacuationStatus status = evacuations.set(target, order);
        Progress job = open.orElse(
                new Progress(target, order.to(), JobState.RUNNING, host().clock().instant(), 0, 0, Optional.empty()));
        var _ = add(job.withState(order.paused() ? JobState.PAUSED : JobState.RUNNING).withStatus(status),
                Integer.MAX_VALUE);
        return status;
    }

    /** Cancels the evacuation. Objects that have not moved stay where they are. */
    public void stop(String target) throws TierException, ObjectStoreException {
        Optional<Progress> job = find(target);
        evacuations.stop(target);
        synchronized (this) {
            if (job.isPresent() && !job.get().state.isOver()) {
                String _ = store(job.get().withState(JobState.CANCELLED));
            }
            schedule();
        }
    }

    /** An evacuation that is done keeps its target closed to new objects until it is cancelled. */
    @Override
    public Optional<JobState> stateAfter(Progress job, JobAction action) {
        return action == JobAction.CANCEL && evacuations.targets().evacuation(job.id).isPresent()
                ? Optional.of(JobState.CANCELLED)
                : super.stateAfter(job, action);
    }

    @Override
    // Changing the evacuation calls the target, which may hang.
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public Progress control(String id, JobAction action) throws JobRefusedException, ObjectStoreException {
        Progress job = loadJob(id);
        try {
            switch (stateAfter(job, action).orElseThrow(() -> refusal(job, action))) {
                case CANCELLED -> stop(id);
                case JobState next -> set(id, new Evacuation(job.to, next == JobState.PAUSED));
            }
        } catch (TierException e) {
            throw new JobRefusedException(String.valueOf(e.getMessage()));
        }
        return loadJob(id);
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<Progress> run) {
        Ticker ticker = host().ticker();
        return () -> {
            long saved = ticker.nanos();
            while (!run.throttle().isStopped() && ticker.since(saved).compareTo(CHECKPOINT_EVERY) < 0) {
                long begun = ticker.nanos();
                Evacuations.EvacuationStatus status = evacuations.status(run.job().id, Optional.empty());
                if (status.evacuation().isPresent() && status.isEmpty()) {
                    run.checkpoint(job -> job.withStatus(status));
                    return;
                }
                run.report(job -> job.withStatus(status).withState(job.state));
                run.clearWait(true);
                if (!status.waits().isEmpty()) {
                    run.reportWait(String.join("; ", status.waits()), status.needsOperator());
                }
                run.throttle().sleep(COUNT_EVERY.plus(ticker.since(begun).multipliedBy(PAUSE_FACTOR)));
            }
            run.checkpoint(job -> job);
        };
    }

    @Override
    protected Map<String, String> rows() {
        Map<String, String> rows = new HashMap<>();
        Stream.concat(super.rows().keySet().stream(), evacuations.targets().evacuatingTargets().stream()).distinct()
                .forEach(id -> row(id).ifPresent(row -> rows.put(id, row)));
        return rows;
    }

    /** The target's setting overrides the row, which may be stale after a restore, failover or upgrade. */
    @Override
    protected Optional<String> row(String id) {
        Optional<String> text = super.row(id);
        Optional<Progress> stored;
        try {
            stored = text.map(row -> read(id, row));
        } catch (UnreadableRowException _) {
            // The runner reports the row when it fails to decode it too.
            return text;
        }
        return evacuations.targets().evacuation(id).map(order -> {
            Progress job = stored.filter(known -> known.to.equals(order.to()) && known.state != JobState.CANCELLED)
                    .orElse(new Progress(id, order.to(), JobState.RUNNING, Instant.EPOCH, 0, 0, Optional.empty()));
            return job.state == JobState.DONE
                    ? job
                    : job.withState(order.paused()
                            ? JobState.PAUSED
                            : JobState.RUNNING);
        }).or(() -> stored.map(job -> job.state.isOver() ? job : job.withState(JobState.CANCELLED))).map(this::write);
    }
}
