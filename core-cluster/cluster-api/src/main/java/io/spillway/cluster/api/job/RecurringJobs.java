package io.spillway.cluster.api.job;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.UnreadableRowException;
import io.spillway.line.pace.Throttle;

/**
 * Runs jobs that never end, one pass at a time. Between its passes a job has no thread. It can be paused, but not
 * cancelled.
 */
public abstract class RecurringJobs extends JobRunner<RecurringJobSettings> {
    /** When each job's last pass ended, by the ticker. */
    private final Map<String, Long> lastPassEndNanos = new ConcurrentHashMap<>();
    private final Set<String> wokenJobs = ConcurrentHashMap.newKeySet();

    protected RecurringJobs(String noun, Host host) {
        super(noun, RecurringJobSettings.ROWS, 0, host);
    }

    /** The jobs that exist now. */
    protected abstract Collection<String> jobIds();

    /** The time before a job's first pass, and between two passes. */
    protected abstract Duration interval(String id);

    /**
     * Does the work that is due. It must return soon after the throttle is stopped; the next pass continues from there.
     */
    protected abstract void runPass(String id, Throttle throttle) throws Exception;

    /** Lets a job's next pass begin without waiting for its interval. */
    public final void wake(String id) {
        wokenJobs.add(id);
        schedule();
    }

    /** Sets the pause and the rate limit. A running pass continues at the new rate within a second, on every node. */
    public final synchronized void configure(String id, boolean paused, long bytesPerSecond)
            throws ObjectStoreException {
        String _ = store(new RecurringJobSettings(id, paused, bytesPerSecond, Optional.empty()));
        wake(id);
    }

    @Override
    protected boolean mayStart(RecurringJobSettings job) {
        long last = lastPassEndNanos.computeIfAbsent(job.id(), _ -> host().ticker().nanos());
        return wokenJobs.contains(job.id()) || host().ticker().since(last).compareTo(interval(job.id())) >= 0;
    }

    @Override
    protected final Optional<String> queuedReason() {
        return Optional.empty();
    }

    @Override
    protected final PeriodicTask.Work createStep(JobRun<RecurringJobSettings> run) {
        String id = run.job().id();
        wokenJobs.remove(id);
        return () -> {
            runPass(id, run.throttle());
            if (run.throttle().isStopped()) {
                wokenJobs.add(id);
            }
            lastPassEndNanos.put(id, host().ticker().nanos());
            run.throttle().stop();
        };
    }

    @Override
    public final Optional<JobState> stateAfter(RecurringJobSettings job, JobAction action) {
        return super.stateAfter(job, action).filter(_ -> action != JobAction.CANCEL);
    }

    @Override
    protected final Map<String, String> rows() {
        return jobIds().stream().collect(Collectors.toMap(id -> id, this::rowOf));
    }

    @Override
    protected final Optional<String> row(String id) {
        return jobIds().contains(id) ? Optional.of(rowOf(id)) : Optional.empty();
    }

    private String rowOf(String id) {
        return super.row(id).orElse(RecurringJobSettings.DEFAULT_ROW);
    }

    /** Finds a job, and shows it as paused if its order is unreadable. */
    public final Optional<RecurringJobSettings> findOrder(String id) {
        try {
            return find(id);
        } catch (UnreadableRowException _) {
            return Optional.of(RecurringJobSettings.of(host().stateStore(), id));
        }
    }
}
