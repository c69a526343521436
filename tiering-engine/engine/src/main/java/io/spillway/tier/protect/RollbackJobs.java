package io.spillway.tier.protect;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.history.History.Step;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.tier.evidence.Readability;

/**
 * Rollbacks. A job counts first what would change, and waits to be resumed. Each key then changes atomically; the
 * bucket does not.
 */
public final class RollbackJobs extends JobRunner<Rollback> {
    private static final int MAX_FINISHED_JOBS = 20;
    /** After a partial rollback, at most this many pages are searched for remaining changes of a wave. */
    private static final int WAVE_PAGES = 1000;
    private static final String UNKNOWN_STATE = "without a history, what the key held is not known: versioning was"
            + " off or suspended, a version was deleted for good, or the clock was wrong";
    private static final Duration CHECKPOINT_EVERY = Duration.ofSeconds(2);

    private final History history;
    private final Candidates candidates;
    private final Readability readability;
    private final Copier copier;
    private final CopyJobs copyJobs;
    private final RandomGenerator random;

    /** Writes a version again as the current one of its key. */
    public interface Copier {
        /** Returns false, and changes nothing, if a client has written the key meanwhile. */
        boolean copyOnTop(ContainerRef bucket, ObjectKey key, VersionId version, History.Recheck recheck)
                throws ObjectStoreException;
    }

    public RollbackJobs(History history, Candidates candidates, Readability readability, Copier copier,
            CopyJobs copyJobs, Host host, RandomGenerator random) {
        super("rollback", Rollback.ROWS, MAX_FINISHED_JOBS, host);
        this.history = history;
        this.candidates = candidates;
        this.readability = readability;
        this.copier = copier;
        this.copyJobs = copyJobs;
        this.random = random;
    }

    /** The latest deleted bucket of a name whose history reaches a moment. */
    public Optional<ContainerEntry> findDeletedBucket(ContainerName name, Instant moment) throws ObjectStoreException {
        for (ContainerEntry bucket : history.deletedBuckets()) {
            if (bucket.name().equals(name) && history.state(bucket.ref()).covers(moment)
                    && history.totals(bucket.ref()).kept().versions() > 0) {
                return Optional.of(bucket);
            }
        }
        return Optional.empty();
    }

    /** @throws JobRefusedException if neither the bucket's history nor its versions reach the moment */
    public void requireHistoryCovers(ContainerRef container, ContainerName bucket, Instant moment)
            throws JobRefusedException, ObjectStoreException {
        History.State state = history.state(container);
        if (!state.writing()) {
            throw new JobRefusedException(
                    "bucket " + bucket.localName() + " is a replica; roll it back at the primary site");
        }
        if (moment.isAfter(host().clock().instant())) {
            throw new JobRefusedException(moment + " is in the future; name an earlier time");
        }
        if (!state.covers(moment) && !state.versioned()) {
            throw new JobRefusedException(state.since()
                    .map(since -> "the history of bucket " + bucket.localName() + " begins at " + since + ", after "
                            + moment
                            + "; name that time or a later one")
                    .orElse("bucket " + bucket.localName() + " has neither a history nor versions; for the future, add"
                            + " \"protect: { history: 7d }\" to its policy")
                    + ". Tiered objects may still be in a backup: spillway backup restore --read-only --as-of TIME");
        }
    }

    public Rollback plan(Rollback.Selection selection) throws JobRefusedException, ObjectStoreException {
        history.correctTimes(selection.container());
        requireHistoryCovers(selection.container(), selection.bucket(), selection.moment());
        Instant now = host().clock().instant();
        return add(new Rollback(HexId.timeOrdered(now.toEpochMilli(), random), selection, now,
                history.state(selection.container()).position(), JobState.PLANNING, Optional.empty(), Optional.empty(),
                Optional.empty(), Rollback.Tally.NONE, Rollback.Tally.NONE, List.of()), MAX_OPEN_JOBS);
    }

    /** Returns a warning if a wrong clock makes the moment of a rollback ambiguous. */
    public Optional<String> clockWarning(Rollback.Selection selection) throws ObjectStoreException {
        return history.findUncertainPeriod(selection.container(), selection.moment())
                .map(period -> ("The clock was wrong"
                        + " between %s and %s, so this moment is ambiguous: the order of the changes is known, but"
                        + " their times"
                        + " are estimates. Roll back to the first of these times to undo all of them, or to the"
                        + " second to keep"
                        + " them.").formatted(period.before(), period.after()));
    }

    /** Ends a bucket's wave without a rollback. */
    public void dismissWave(ContainerEntry bucket) throws JobRefusedException, ObjectStoreException {
        History.State state = history.state(bucket.ref());
        if (!state.writing()) {
            throw new JobRefusedException(
                    "bucket " + bucket.name().localName() + " is a replica; dismiss its wave at the primary site");
        }
        if (Wave.find(history, bucket.ref(), state, host().clock().instant()).isPresent()) {
            history.dismissWave(bucket.ref());
        }
    }

    /** A wave ends when the whole bucket is as it was before the wave began. */
    private void settleWaveIfUndone(Rollback job) throws ObjectStoreException {
        Rollback.Selection selection = job.selection();
        ContainerRef bucket = selection.container();
        if (job.done().failures() == 0
                && Wave.find(history, bucket, history.state(bucket), host().clock().instant())
                        .filter(wave -> selection.moment().isBefore(wave.start())).isPresent()
                && (selection.prefix().isEmpty() || isUnchangedSince(bucket, selection.moment()))) {
            history.dismissWave(bucket);
        }
    }

    private boolean isUnchangedSince(ContainerRef bucket, Instant moment) throws ObjectStoreException {
        History.Steps page = history.differences(bucket, moment, "", Optional.empty());
        for (int pages = 1; pages < WAVE_PAGES && page.steps().isEmpty() && page.next().isPresent(); pages++) {
            page = history.differences(bucket, moment, "", page.next());
        }
        return page.steps().isEmpty() && page.next().isEmpty();
    }

    /** Cancels a job, and forgets it if it has changed nothing, so that plans do not fill the history. */
    public synchronized Rollback cancelOrDiscard(String id) throws JobRefusedException, ObjectStoreException {
        Rollback job = loadJob(id).state().isOver() ? loadJob(id) : control(id, JobAction.CANCEL);
        if (job.started().isEmpty()) {
            remove(id);
        }
        return job;
    }

    /** Two rollbacks of one bucket would undo each other's keys. */
    @Override
    protected boolean mayStart(Rollback job) {
        return job.state() == JobState.PLANNING || runs().stream().noneMatch(run -> run.state() == JobState.RUNNING
                && run.job().selection().container().equals(job.selection().container()));
    }

    @Override
    protected boolean shouldRetry(JobRun<Rollback> run, Exception failure) {
        return !(failure instanceof JobRefusedException);
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<Rollback> run) {
        var commits = new RollbackCommits(history, run);
        return () -> {
            Rollback.Selection selection = run.job().selection();
            if (run.state() == JobState.RUNNING && run.job().started().isEmpty()) {
                reopenDeletedBucket(selection);
                Instant before = host().clock().instant().truncatedTo(ChronoUnit.MILLIS).minusMillis(1);
                run.checkpoint(job -> job.startedAt(before));
            }
            History.Changed changed = history.changedBy(selection.container(), run.job().id(), run.job().position());
            run.report(job -> job.withCommittedChanges(changed));
            long saved = host().ticker().nanos();
            var pages = new Differences(history, selection, run.job().cursor());
            var check = new RollbackCheck(readability, selection);
            boolean more = true;
            while (more && !run.throttle().isStopped()
                    && host().ticker().since(saved).compareTo(CHECKPOINT_EVERY) < 0) {
                more = processPage(run, selection, pages, check, commits);
            }
            JobState end = run.state() == JobState.PLANNING ? JobState.READY : JobState.DONE;
            boolean ended = !more;
            if (ended && end == JobState.DONE) {
                copyJobs.repeatRefetch(selection.container());
                settleWaveIfUndone(run.job());
            }
            run.checkpoint(job -> ended ? job.withState(end) : job);
        };
    }

    private void reopenDeletedBucket(Rollback.Selection selection) throws JobRefusedException, ObjectStoreException {
        if (selection.deleted()) {
            if (candidates.container(selection.container()).isEmpty()) {
                throw new JobRefusedException(
                        "the history of the deleted bucket " + selection.bucket().localName() + " has ended");
            }
            history.reopen(selection.container());
        }
    }

    /** Returns whether another page follows. */
    private boolean processPage(JobRun<Rollback> run, Rollback.Selection selection, Differences pages,
            RollbackCheck check,
            RollbackCommits commits)
            throws ObjectStoreException, JobRefusedException, InterruptedException {
        ContainerRef bucket = selection.container();
        requireHistoryCovers(bucket, selection.bucket(), selection.moment());
        History.Steps page = pages.next();
        List<Step> selected = page.steps().stream().filter(step -> selection.includes(step.key())).toList();
        Map<ObjectKey, String> obstacles = new LinkedHashMap<>(check.findUnreadable(selected));
        List<Step> gone = selected.stream().filter(step -> step.action() == Action.GONE).toList();
        if (!gone.isEmpty() && !history.state(bucket).covers(selection.moment())) {
            gone.forEach(step -> obstacles.putIfAbsent(step.key(), UNKNOWN_STATE));
        }
        List<Step> steps = new ArrayList<>();
        List<ObjectKey> keys = new ArrayList<>();
        for (Step step : selected) {
            if (obstacles.containsKey(step.key())) {
                // Never replace a readable object with an unreadable version.
                steps.add(new Step(step.key(), Action.GONE, step.version()));
            } else if (run.state() == JobState.PLANNING) {
                steps.add(step);
            } else {
                keys.add(step.key());
            }
        }
        if (!keys.isEmpty()) {
            for (Step step : commits.commit(keys, check)) {
                steps.add(step.action() == Action.COPY ? copyVersionAsCurrent(run.job(), step) : step);
            }
        }
        Optional<ObjectKey> next = page.next().filter(_ -> !selection.exact());
        Set<String> reasons = new LinkedHashSet<>(obstacles.values());
        if (next.isEmpty()) {
            check.checkUnchangedManifests((manifest, why) -> {
                steps.add(new Step(manifest.key(), Action.GONE, Optional.of(manifest)));
                reasons.add(why);
            });
        }
        run.report(job -> job.withProgress(next, steps, reasons));
        return next.isPresent();
    }

    private Step copyVersionAsCurrent(Rollback job, Step step) throws ObjectStoreException {
        ContainerRef bucket = job.selection().container();
        return copier.copyOnTop(bucket, step.key(), step.version().orElseThrow().version(),
                () -> history.rollBack(bucket, job.selection().moment(), job.position(), List.of(step.key()), job.id())
                        .contains(step))
                                ? step
                                : new Step(step.key(), Action.SKIPPED, step.version());
    }
}
