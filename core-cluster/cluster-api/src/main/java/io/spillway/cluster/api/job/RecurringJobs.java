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

/** Runs jobs that never end, one pass at a time. Between its passes a job has no thread. It can be paused, but not cancelled. */
public abstract class RecurringJobs extends JobRunner<JobOrder> {
    /** When each job's last pass ended, by the ticker. */
    private final Map<String, Long> rested = new ConcurrentHashMap<>();
    private final Set<String> woken = ConcurrentHashMap.newKeySet();

    protected RecurringJobs(String noun, Host host) {
        super(noun, JobOrder.ROWS, 0, host);
    }

    /** The jobs that exist now. */
    protected abstract Collection<String> ids();

    /** The time before a job's first pass, and between two passes. */
    protected abstract Duration interval(String id);

    /**
     * Does the work that is due. It must return soon after the throttle is stopped; the next pass continues from there.
     */
    protected abstract void pass(String id, Throttle throttle) throws Exception;

    /** Lets a job's next pass begin without waiting for its interval. */
    public final void wake(String id) {
        woken.add(id);
        schedule();
    }

    /** Sets the pause and the rate limit. A running pass continues at the new rate within a second, on every node. */
    public final synchronized void order(String id, boolean paused, long bytesPerSecond) throws ObjectStoreException {
        String _ = store(new JobOrder(id, paused, bytesPerSecond, Optional.empty()));
        wake(id);
    }

    @Override
    protected boolean admits(JobOrder job) {
        long last = rested.computeIfAbsent(job.id(), _ -> host().ticker().nanos());
        return woken.contains(job.id()) || host().ticker().since(last).compareTo(interval(job.id())) >= 0;
    }

    @Override
    protected final Optional<String> queued() {
        return Optional.empty();
    }

    @Override
    protected final PeriodicTask.Work steps(JobRun<JobOrder> run) {
        String id = run.job().id();
        woken.remove(id);
        return () -> {
            pass(id, run.throttle());
            if (run.throttle().isStopped()) {
                woken.add(id);
            }
            rested.put(id, host().ticker().nanos());
            run.throttle().stop();
        };
    }

    @Override
    public final Optional<JobState> outcome(JobOrder job, JobAction action) {
        return super.outcome(job, action).filter(_ -> action != JobAction.CANCEL);
    }

    @Override
    protected final Map<String, String> rows() {
        return ids().stream().collect(Collectors.toMap(id -> id, this::rowOf));
    }

    @Override
    protected final Optional<String> row(String id) {
        return ids().contains(id) ? Optional.of(rowOf(id)) : Optional.empty();
    }

    private String rowOf(String id) {
        return super.row(id).orElse(JobOrder.UNCHANGED);
    }

    /** Finds a job, and shows it as paused if its order is unreadable. */
    public final Optional<JobOrder> findOrder(String id) {
        try {
            return find(id);
        } catch (UnreadableRowException _) {
            return Optional.of(JobOrder.of(host().texts(), id));
        }
    }
}
