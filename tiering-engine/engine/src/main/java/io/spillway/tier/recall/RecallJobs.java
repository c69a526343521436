package io.spillway.tier.recall;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.text.Plural;
import io.spillway.line.pace.Ticker;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.recall.RecallJob.Amount;
import io.spillway.tier.recall.RecallJob.Cursor;
import io.spillway.tier.recall.RecallWalk.Page;
import io.spillway.tier.recall.RecallWalk.Position;
import io.spillway.tier.recall.RecallWalk.TieredObject;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs bulk recalls. A job counts its objects and waits for approval. It then requests them, in repeated passes until
 * none remains. Recalls in progress finish during a pause.
 */
public final class RecallJobs extends JobRunner<RecallJob> {
    private static final int MAX_FINISHED_JOBS = 50;
    /** An object that is still remote after this many passes needs an operator. */
    private static final int MAX_PASSES = 3;
    /** A scan after each page would cut packs into several requests, and reread all running recalls. */
    private static final int OBJECTS_PER_SCAN = 8192;
    private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofMinutes(1);
    /** Counting the open recalls takes at most a twentieth of the time. */
    private static final int PAUSE_FACTOR = 20;
    private static final Logger LOG = LoggerFactory.getLogger(RecallJobs.class);

    private final RecallWalk walk;
    private final RequestedRecalls recalls;
    private final Function<String, PackLimits> packLimits;
    private final Function<String, Optional<String>> targetOutage;
    private final RandomGenerator random;
    private final AtomicLong batchesEnded = new AtomicLong();

    /**
     * @param packLimits the pack limits by target
     * @param targetOutage why a target is unavailable, if it is
     */
    public RecallJobs(RecallWalk walk, RequestedRecalls recalls, Function<String, PackLimits> packLimits,
            Function<String, Optional<String>> targetOutage, Host host,
            RandomGenerator random) {
        super("recall", RecallJobCodec.ROWS, MAX_FINISHED_JOBS, host);
        this.walk = walk;
        this.recalls = recalls;
        this.packLimits = packLimits;
        this.targetOutage = targetOutage;
        this.random = random;
    }

    /** Holds back this node's moves for jobs that are paused. Another node may have changed them. */
    public synchronized void holdPaused() {
        try {
            Set<String> held = new HashSet<>();
            // An unreadable job may be paused, so its moves wait too.
            for (RecallJob job : readAll((id, _) -> held.add(id))) {
                if (job.state() == JobState.PAUSED || job.state() == JobState.CANCELLING) {
                    held.add(job.id());
                }
            }
            recalls.setPausedJobs(held);
        } catch (RuntimeException e) {
            // A damaged row must not block other moves. The directory reports it.
            LOG.warn("stored recall jobs cannot be read, and are delayed: {}", e.toString());
        }
    }

    /** Wakes the jobs to recount, so that each ends promptly after its last object. */
    public void onBatchEnded() {
        batchesEnded.incrementAndGet();
    }

    /** Makes a job that counts its objects, and then waits to be resumed. */
    public RecallJob plan(RecallSelection selection, Instant stays, Speed speed)
            throws ObjectStoreException, JobRefusedException {
        Instant now = host().clock().instant();
        return add(new RecallJob(HexId.timeOrdered(now.toEpochMilli(), random), selection, stays, speed, now,
                JobState.PLANNING, Map.of(), 0, 0, Optional.empty(), Cursor.startOf(0)), MAX_OPEN_JOBS);
    }

    /** A job that has started must give up its moves before it is cancelled. */
    @Override
    public Optional<JobState> stateAfter(RecallJob job, JobAction action) {
        return action == JobAction.CANCEL && (job.state() == JobState.RUNNING || job.state() == JobState.PAUSED)
                ? Optional.of(JobState.CANCELLING)
                : super.stateAfter(job, action);
    }

    @Override
    public synchronized RecallJob control(String id, JobAction action)
            throws JobRefusedException, ObjectStoreException {
        long left = find(id).map(RecallJob::left).orElse(0L);
        RecallJob changed = super.control(id, action);
        holdPaused();
        // Objects have arrived since the last checkpoint.
        return changed.left() == left ? changed : update(id, job -> job.withRemaining(left));
    }

    /**
     * Cancels a job, and forgets it if it is a mere plan or has found nothing, so that dry runs do not fill the
     * history.
     */
    public synchronized RecallJob cancelAndRemove(String id) throws ObjectStoreException, JobRefusedException {
        RecallJob job = loadJob(id);
        RecallJob last = job.state() == JobState.DONE && job.isEmpty() ? job : control(id, JobAction.CANCEL);
        if (last.state().isOver()) {
            remove(id);
        }
        return last;
    }

    @Override
    protected Optional<String> waitingFor(JobRun<RecallJob> run) {
        return run.waitingFor()
                .or(() -> run.job().found().keySet().stream().filter(_ -> run.state() == JobState.RUNNING)
                        .map(targetOutage).flatMap(Optional::stream).findFirst());
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<RecallJob> run) {
        Ticker ticker = host().ticker();
        AtomicLong changed = new AtomicLong(ticker.nanos());
        return () -> {
            long begun = ticker.nanos();
            long batches = batchesEnded.get();
            RecallJob job = run.job();
            boolean madeProgress = switch (run.state()) {
                case PLANNING -> countNextPage(run, job);
                case CANCELLING -> recalls.abandonOpenIntents(job) == 0 && saveCheckpoint(run,
                        job.withState(JobState.CANCELLED));
                default -> job.cursor().at().isPresent() ? requestNextPage(run, job) : checkCompletion(run, job);
            };
            if (!run.job().equals(job)) {
                changed.set(begun);
            }
            if (!madeProgress) {
                run.clearWait(true);
                run.throttle()
                        .sleep(MIN_POLL_INTERVAL.plus(ticker.since(begun).multipliedBy((long) PAUSE_FACTOR * runs()
                                .size())));
                // A job may wait for an archive for days. Its count is late by an eighth of that wait at most.
                run.throttle().pauseUntil(Collections.min(List.of(ticker.since(changed.get()).dividedBy(8),
                        MAX_POLL_INTERVAL)),
                        () -> batchesEnded.get() != batches);
            }
        };
    }

    private boolean countNextPage(JobRun<RecallJob> run, RecallJob job) throws ObjectStoreException {
        Page page = walk.next(job, job.cursor().at().orElse(Position.START));
        Map<String, Amount> found = new HashMap<>(job.found());
        for (TieredObject object : page.objectsByBucket().stream().flatMap(entry -> entry.getValue().stream())
                .toList()) {
            long length = object.generation().length();
            found.merge(object.target(), object.object().local()
                    ? new Amount(1, length, 0, 1, length)
                    : new Amount(1, length, packFraction(length, packLimits.apply(object.target()))),
                    Amount::plus);
        }
        // While the job counts, its cursor adds up the objects that cannot be read.
        long unreadable = job.cursor().asked() + page.unreadable();
        RecallJob counted = job.withFound(found, job.staying() + page.staying().size());
        if (page.next().isPresent()) {
            // Planning progress is not saved, so a restart counts again.
            run.report(_ -> counted.withCursor(new Cursor(page.next(), 0, unreadable)));
            return true;
        }
        return saveCheckpoint(run, counted.withRemaining(counted.objects()).withCursor(Cursor.startOf(0))
                .withState(counted.isEmpty() && unreadable == 0 ? JobState.DONE : JobState.READY));
    }

    /** Returns the fraction of a remote object that an object of this length occupies. */
    private static double packFraction(long length, PackLimits pack) {
        return length >= pack.bytes() ? 1 : Math.max((double) length / pack.bytes(), 1.0 / pack.objects());
    }

    private boolean requestNextPage(JobRun<RecallJob> run, RecallJob job) throws ObjectStoreException {
        Cursor cursor = job.cursor();
        Page page = walk.next(job, cursor.at().orElseThrow());
        // Asking again would use up the rounds, and report objects as failed that are on their way.
        for (Map.Entry<ContainerRef, List<TieredObject>> wanted : page.objectsByBucket()) {
            if (cursor.round() > 0 && recalls.isAnyRecalledByOthers(job, wanted.getKey(), wanted.getValue())) {
                run.report(now -> now.withRemaining(cursor.asked() + wanted.getValue().size()));
                return false;
            }
        }
        if (!page.staying().isEmpty()) {
            recalls.applyStay(job, page.container().orElseThrow(), page.staying());
        }
        long coming = page.unreadable();
        long here = 0;
        for (Map.Entry<ContainerRef, List<TieredObject>> wanted : page.objectsByBucket()) {
            long planned = recalls.requestRecalls(job, wanted.getKey(), wanted.getValue());
            coming += planned;
            here += wanted.getValue().size() - planned;
        }
        if (page.next().isEmpty() || cursor.round() > 0
                || cursor.asked() % OBJECTS_PER_SCAN + coming >= OBJECTS_PER_SCAN) {
            recalls.wakeScheduler();
        }
        return saveCheckpoint(run, job.withRemaining(Math.max(0, job.left() - here))
                .withCursor(new Cursor(page.next(), cursor.round(), cursor.asked() + coming)));
    }

    private boolean checkCompletion(JobRun<RecallJob> run, RecallJob job) throws ObjectStoreException {
        long left = recalls.countOpenIntents(job);
        long asked = job.cursor().asked();
        if (left > 0) {
            run.report(now -> now.withRemaining(left));
            return false;
        }
        if (asked > 0 && job.cursor().round() + 1 < MAX_PASSES) {
            return saveCheckpoint(run, job.withRemaining(0).withCursor(Cursor.startOf(job.cursor().round() + 1)));
        }
        return saveCheckpoint(run, job.withRemaining(asked).withState(JobState.DONE, asked == 0
                ? Optional.empty()
                : Optional.of(Plural.count(asked, "object")
                        + " could not be brought back; spillway status and spillway object lost name them, and"
                        + " spillway object explain shows why")));
    }

    private static boolean saveCheckpoint(JobRun<RecallJob> run, RecallJob next) throws ObjectStoreException {
        run.checkpoint(_ -> next);
        return true;
    }
}
