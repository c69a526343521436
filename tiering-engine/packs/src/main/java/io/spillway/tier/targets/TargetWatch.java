package io.spillway.tier.targets;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.ForwardingCloudReader;
import io.spillway.cloud.api.pair.PairedReader;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.Transitions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks each target's availability and ownership periodically with one small read, so that operators learn of faults
 * before users. Each check also rechecks the target's {@link MissingObjects}.
 */
public final class TargetWatch {
    /** This costs a few hundred small reads per target and day. */
    public static final Duration CHECK_INTERVAL = Duration.ofMinutes(5);
    /** Failed reads trigger checks no more often than this. */
    private static final Duration MIN_CHECK_INTERVAL = Duration.ofSeconds(5);
    /** The check interval while moves are stalled or a target is unresponsive. */
    private static final Duration STALLED_CHECK_INTERVAL = Duration.ofSeconds(30);
    /** Even a distant target returns its small marker within this time. */
    private static final Duration UNRESPONSIVE_AFTER = Duration.ofSeconds(10);
    private static final Duration ALARM_AFTER = Duration.ofMinutes(1);
    /** An operator would not read more alarms than this one by one. */
    static final int MAX_TRACKED_OBJECTS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(TargetWatch.class);

    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    private final AlarmBook alarms;
    private volatile Consumer<AlarmSubject> mirrorsRepaired = _ -> {};
    private final Clock clock;
    private final LongSupplier nanoClock;
    /** The running checks, at most one per target. */
    private final Map<String, RunningCheck> runningChecks = new ConcurrentHashMap<>();
    private final MissingObjects missingObjects;
    private final Semaphore checkRequests = new Semaphore(0);
    /** The mirrors that reads found missing or damaged, by target. */
    private final Map<String, Set<CloudKey>> badMirrors = new ConcurrentHashMap<>();
    /** The reads that got no response since the last check, by target. */
    private final Map<String, Integer> unansweredCounts = new ConcurrentHashMap<>();

    private record RunningCheck(Thread thread, Instant since, long begun) {}

    /** The metadata used to identify the object whose bytes are missing. */
    public record Directory(Candidates candidates, Transitions transitions, Metachunks metachunks,
            RemoteObjects objects) {}

    /** @param nanoClock a monotonic clock */
    public TargetWatch(Targets targets, TargetCircuitBreaker breaker, AlarmBook alarms, Directory directory,
            Clock clock,
            LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.targets = targets;
        this.breaker = breaker;
        this.alarms = alarms;
        this.missingObjects = new MissingObjects(targets, breaker, alarms, directory, clock);
        this.clock = clock;
    }

    /**
     * Waits until the next check is due, or a read has failed.
     *
     * @param isStalled whether moves have stalled, which brings the check forward
     */
    public void awaitNextCheck(BooleanSupplier isStalled) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(MIN_CHECK_INTERVAL.toMillis());
        for (Duration waited = MIN_CHECK_INTERVAL; waited.compareTo(CHECK_INTERVAL) < 0; waited = waited
                .plus(MIN_CHECK_INTERVAL)) {
            if (checkRequests.tryAcquire(MIN_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                checkRequests.drainPermits();
                return;
            }
            if (waited.compareTo(STALLED_CHECK_INTERVAL) >= 0 && (isStalled.getAsBoolean()
                    || !runningChecks.isEmpty())) {
                return;
            }
        }
    }

    public void requestCheck() {
        checkRequests.release();
    }

    /**
     * Checks every target, rechecks missing objects, and clears the alarms of deleted ones. The check of an
     * unresponsive target continues in the background, and eventually raises an alarm.
     */
    public void checkAll() throws ObjectStoreException {
        Set<String> names = new TreeSet<>(targets.names());
        names.addAll(breaker.usedTargets());
        names.addAll(missingObjects.targetNames());
        try {
            // Let running checks finish first, because they may have begun before a repair.
            awaitRunningChecks();
            names.forEach(name -> runningChecks.computeIfAbsent(name, this::startCheck));
            awaitRunningChecks();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return;
        }
        // Raise inside the map operation, so that a check that ends now clears the alarm afterwards.
        names.forEach(name -> runningChecks.computeIfPresent(name, (_, check) -> {
            if (nanoClock.getAsLong() - check.begun >= ALARM_AFTER.toNanos()) {
                alarms.raiseUnreachable(AlarmKind.TARGET.of(name),
                        "does not answer" + breaker.nodeSuffix() + " since "
                                + check.since.truncatedTo(ChronoUnit.SECONDS)
                                + "; moves to and from it and reads of objects that are only there wait");
            }
            return check;
        }));
        missingObjects.clearAlarmsOfDeletedVersions();
    }

    private void awaitRunningChecks() throws InterruptedException {
        for (RunningCheck check : runningChecks.values()) {
            Duration left = UNRESPONSIVE_AFTER.minusNanos(nanoClock.getAsLong() - check.begun);
            if (left.isPositive()) {
                boolean _ = check.thread.join(left);
            }
        }
    }

    /** Starts a check on its own thread, so that a target that hangs cannot delay the others. */
    private RunningCheck startCheck(String name) {
        long begun = nanoClock.getAsLong();
        Thread thread = Thread.ofPlatform().daemon().name("tiering-watch-" + name).unstarted(() -> {
            try {
                targets.find(name).ifPresentOrElse(this::checkTarget, () -> breaker.remove(name));
                missingObjects.recheck(name);
            } catch (RuntimeException e) {
                LOG.error("a check of target {} failed because of an internal error", name, e);
            } finally {
                runningChecks.remove(name);
                if (nanoClock.getAsLong() - begun >= ALARM_AFTER.toNanos() && !breaker.isPaused(name)) {
                    alarms.clear(AlarmKind.TARGET.of(name));
                }
            }
        });
        thread.start();
        return new RunningCheck(thread, clock.instant(), begun);
    }

    /** Returns when an overdue health check of the target began; empty if none is overdue. */
    public Optional<Instant> unresponsiveSince(String target) {
        return Optional.ofNullable(runningChecks.get(target))
                .filter(check -> nanoClock.getAsLong() - check.begun >= UNRESPONSIVE_AFTER.toNanos())
                .map(RunningCheck::since);
    }

    /**
     * Checks a target; the breaker probes paused ones itself. On failure, earlier unanswered reads count too, because
     * each call to a hung target takes minutes.
     */
    private void checkTarget(Target target) {
        int reads = Objects.requireNonNullElse(unansweredCounts.remove(target.name()), 0);
        for (int tried = 0; tried < TargetCircuitBreaker.FAILURE_THRESHOLD && breaker.admits(target); tried++) {
            try {
                target.ownership().verify();
                breaker.recordResponse(target);
                // This clears the free-space alarm even when no upload is waiting.
                boolean _ = breaker.hasFreeSpace(target, 0);
                return;
            } catch (CloudException e) {
                breaker.recordFailure(target, e);
                for (; reads > 0 && tried < TargetCircuitBreaker.FAILURE_THRESHOLD - 1; reads--, tried++) {
                    breaker.recordFailure(target, e);
                }
            }
        }
    }

    /** Wraps a reader so that its failures are reported here, including those that a pair's other mirror hides. */
    public CloudReader monitorReads(String target, CloudReader given) {
        CloudReader reader = given instanceof PairedReader pair
                ? pair.withDamageListener((member, key) -> recordBadMirror(TargetRecords.members(target).get(member),
                        key))
                : given;
        return new ForwardingCloudReader(reader) {
            @Override
            public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
                try {
                    return reader.open(ref, range);
                } catch (CloudException e) {
                    recordFailedRead(target, ref, e);
                    throw e;
                }
            }
        };
    }

    private void recordBadMirror(String target, CloudKey key) {
        Set<CloudKey> missed = badMirrors.computeIfAbsent(target, _ -> ConcurrentHashMap.newKeySet());
        if (missed.size() < MAX_TRACKED_OBJECTS) {
            missed.add(key);
        }
        alarms.raise(mirrorAlarmSubject(target),
                "reads did not find %s there, or found other bytes, and went on with the copy in the"
                        .formatted(key)
                        + " other target of its pair. To repair such copies, run: spillway target audit "
                        + target);
    }

    /**
     * Returns whether a read found this mirror missing or corrupt since the last audit. The audit then reads it in
     * full, because its digest may still match.
     */
    public boolean isBadMirror(String target, CloudKey key) {
        return badMirrors.getOrDefault(target, Set.of()).contains(key);
    }

    /** The objects that reads have found missing or replaced, by target. */
    public Map<String, Set<CloudKey>> failedReads() {
        return missingObjects.keysByTarget();
    }

    /** Clears an object's failed reads after an audit has verified it. */
    public void onVerified(String target, CloudKey key) {
        missingObjects.remove(target, key);
    }

    /** Clears a target's bad mirrors after an audit, which reports any that remain. */
    public void onAudited(String target) {
        badMirrors.remove(target);
        alarms.clear(mirrorAlarmSubject(target));
        mirrorsRepaired.accept(mirrorAlarmSubject(target));
    }

    /** Sets who is told the alarm that an audit has ended, since reads on other nodes raise it too. */
    public void onMirrorsRepaired(Consumer<AlarmSubject> listener) {
        mirrorsRepaired = listener;
    }

    private static AlarmSubject mirrorAlarmSubject(String target) {
        return AlarmKind.MIRROR_COPIES.of(target);
    }

    private void recordFailedRead(String target, CloudRef ref, CloudException why) {
        switch (why) {
            case CloudException.NotFound _,CloudException.PreconditionFailed _,CloudException.Corrupt _ -> {
                missingObjects.add(target, ref);
            }
            case CloudException.Archived _ -> {
                return;
            }
            case CloudException.Unavailable _ -> unansweredCounts.merge(target, 1, Integer::sum);
            case CloudException.AccessDenied _,CloudException.Refused _,CloudException.OutcomeUnknown _ -> {
                // The health check diagnoses these failures.
            }
        }
        checkRequests.release();
    }
}
