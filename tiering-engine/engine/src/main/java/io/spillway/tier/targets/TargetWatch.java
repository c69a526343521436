package io.spillway.tier.targets;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.ForwardingCloudReader;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.pair.PairedReader;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks each target's availability and ownership periodically with one small read, so that operators learn of faults
 * before users. An object that a read found missing has an alarm until it returns or is no longer referenced.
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
    private static final int MAX_TRACKED_OBJECTS = 200;
    private static final int PAGE_SIZE = 200;
    /** An alarm whose object cannot be identified expires after this time, unless a read fails again. */
    private static final Duration UNIDENTIFIED_ALARM_TTL = Duration.ofDays(1);
    private static final Logger LOG = LoggerFactory.getLogger(TargetWatch.class);

    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    private final AlarmBook alarms;
    private final Directory directory;
    private final Clock clock;
    private final LongSupplier nanos;
    /** The running checks, at most one per target. */
    private final Map<String, RunningCheck> runningChecks = new ConcurrentHashMap<>();
    private final Map<MissingObject, FailedRead> missing = new ConcurrentHashMap<>();
    private final Semaphore checkRequests = new Semaphore(0);
    /** The mirrors that reads found missing or damaged, by target. */
    private final Map<String, Set<CloudKey>> badMirrors = new ConcurrentHashMap<>();
    /** The reads that got no response since the last check, by target. */
    private final Map<String, Integer> unanswered = new ConcurrentHashMap<>();

    private record RunningCheck(Thread thread, Instant since, long begun) {}

    /** The metadata used to identify the object whose bytes are missing. */
    public record Directory(Candidates candidates, Transitions transitions, Metachunks metachunks) {}

    /** A remote object that a read did not find. */
    private record MissingObject(String target, CloudRef ref) {}

    /** The user's object that depends on a missing remote object. */
    private record AffectedVersion(ContainerRef container, ContainerName name, Generation generation) {}

    /**
     * The details of a failed read.
     *
     * @param subject identified by the next check; it stays empty if a restore removed the move's row
     */
    private record FailedRead(Optional<AffectedVersion> subject, Instant read) {}

    /** @param nanos a monotonic clock */
    public TargetWatch(Targets targets, TargetCircuitBreaker breaker, AlarmBook alarms, Directory directory,
            Clock clock,
            LongSupplier nanos) {
        this.nanos = nanos;
        this.targets = targets;
        this.breaker = breaker;
        this.alarms = alarms;
        this.directory = directory;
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
        missing.keySet().forEach(missed -> names.add(missed.target()));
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
            if (nanos.getAsLong() - check.begun >= ALARM_AFTER.toNanos()) {
                alarms.raiseUnreachable("target " + name,
                        "does not answer" + breaker.nodeSuffix() + " since "
                                + check.since.truncatedTo(ChronoUnit.SECONDS)
                                + "; moves to and from it and reads of objects that are only there wait");
            }
            return check;
        }));
        for (AlarmBook.Version version : alarms.versionsWithAlarms()) {
            try {
                if (metachunks(version.container(), version.generation()).isEmpty()) {
                    alarms.clear(version);
                }
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                LOG.warn("whether {} still exists cannot be determined now: {}", version.generation().key(),
                        e.getMessage());
            }
        }
    }

    private void awaitRunningChecks() throws InterruptedException {
        for (RunningCheck check : runningChecks.values()) {
            Duration left = UNRESPONSIVE_AFTER.minusNanos(nanos.getAsLong() - check.begun);
            if (left.isPositive()) {
                boolean _ = check.thread.join(left);
            }
        }
    }

    /** Starts a check on its own thread, so that a target that hangs cannot delay the others. */
    private RunningCheck startCheck(String name) {
        long begun = nanos.getAsLong();
        Thread thread = Thread.ofPlatform().daemon().name("tiering-watch-" + name).unstarted(() -> {
            try {
                targets.find(name).ifPresentOrElse(this::checkTarget, () -> breaker.remove(name));
                for (Map.Entry<MissingObject, FailedRead> each : missing.entrySet()) {
                    if (each.getKey().target().equals(name)) {
                        tryRecheckMissing(each.getKey(), each.getValue());
                    }
                }
            } catch (RuntimeException e) {
                LOG.error("a check of target {} failed because of an internal error", name, e);
            } finally {
                runningChecks.remove(name);
                if (nanos.getAsLong() - begun >= ALARM_AFTER.toNanos() && !breaker.isPaused(name)) {
                    alarms.clear("target " + name);
                }
            }
        });
        thread.start();
        return new RunningCheck(thread, clock.instant(), begun);
    }

    private void tryRecheckMissing(MissingObject missed, FailedRead known) {
        try {
            recheckMissing(missed, known);
        } catch (ObjectStoreException e) {
            LOG.warn("cannot check now whether {} is still missing: {}", alarmSubject(missed), e.getMessage());
        }
    }

    /** Returns when an overdue health check of the target began; empty if none is overdue. */
    public Optional<Instant> unresponsiveSince(String target) {
        return Optional.ofNullable(runningChecks.get(target))
                .filter(check -> nanos.getAsLong() - check.begun >= UNRESPONSIVE_AFTER.toNanos())
                .map(RunningCheck::since);
    }

    /**
     * Checks a target; the breaker probes paused ones itself. On failure, earlier unanswered reads count too, because
     * each call to a hung target takes minutes.
     */
    private void checkTarget(Target target) {
        int reads = Objects.requireNonNullElse(unanswered.remove(target.name()), 0);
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

    private void recheckMissing(MissingObject missed, FailedRead known) throws ObjectStoreException {
        Optional<AffectedVersion> subject = known.subject().isPresent() ? known.subject() : findAffectedVersion(missed);
        boolean pointed = subject.isPresent() && pointsTo(subject.get(), missed);
        if (!pointed && isShared(missed)) {
            // The object that the pack is named after has left it, but others may still need it.
            subject = Optional.empty();
        }
        boolean wanted = subject.isPresent()
                ? pointed
                : known.read().plus(UNIDENTIFIED_ALARM_TTL)
                        .isAfter(clock.instant());
        String alarm = alarmSubject(missed);
        Optional<Target> target = targets.find(missed.target());
        if (target.isEmpty() || !wanted) {
            missing.remove(missed);
            alarms.clear(alarm);
            return;
        }
        if (!breaker.admits(target.get())) {
            return;
        }
        try {
            StoredObject _ = target.get().store().stat(missed.ref());
            missing.remove(missed);
            alarms.clear(alarm);
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt e) {
            missing.put(missed, new FailedRead(subject, known.read()));
            alarms.raise(alarm,
                    ("is missing or was replaced, so that reads of %s fail; put it back (%s), try spillway target"
                            + " extract, or delete that")
                            .formatted(subject.map(found -> found.name() + "/" + found.generation().key())
                                    .map(name -> isShared(missed) ? name + " and the other objects in this pack" : name)
                                    .orElse("an object"), e.getMessage())
                            + " object if you do not need it. Spillway keeps the pointer"
                            + undeleteAdvice(target.get(), missed.ref().key()));
        } catch (CloudException e) {
            breaker.recordFailure(target.get(), e);
        }
    }

    private static String alarmSubject(MissingObject missed) {
        return "object " + missed.ref().key() + " in target " + missed.target();
    }

    private static boolean isShared(MissingObject missed) {
        return PackName.of(missed.ref().key()).filter(PackName::isShared).isPresent();
    }

    private Optional<AffectedVersion> findAffectedVersion(MissingObject missed) throws ObjectStoreException {
        List<ContainerEntry> page = directory.candidates().containers(Optional.empty(), PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerEntry container : page) {
                try {
                    Optional<Generation> version = versionOf(missed.ref().key(), container);
                    if (version.isPresent()) {
                        return Optional.of(new AffectedVersion(container.ref(), container.name(), version.get()));
                    }
                } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                    LOG.warn("bucket {} cannot be searched for a missing object: {}", container.name(),
                            e.getMessage());
                }
            }
            page = directory.candidates().containers(Optional.of(page.getLast().name()), PAGE_SIZE);
        }
        return Optional.empty();
    }

    /** A pack is named after the intent that moved it, whose row stays with the object. */
    private Optional<Generation> versionOf(CloudKey key, ContainerEntry container) throws ObjectStoreException {
        Optional<PackName> pack = PackName.of(key);
        if (pack.isPresent()) {
            return directory.transitions().find(container.ref(), new IntentId(pack.get().intent()))
                    .map(Intent::generation);
        }
        Optional<NativeName> own = NativeName.of(key).filter(name -> name.bucket().equals(container.name()));
        return own.isPresent()
                ? directory.candidates().current(container.ref(), own.get().key()).map(Candidate::generation)
                : Optional.empty();
    }

    private boolean pointsTo(AffectedVersion subject, MissingObject missed) throws ObjectStoreException {
        return metachunks(subject.container(), subject.generation()).orElse(List.of()).stream()
                .map(Metachunks.Metachunk::location)
                .anyMatch(location -> location instanceof Location.Remote(var copy)
                        && copy.key().endsWith(missed.ref().key().value())
                        && missed.ref().generation()
                                .equals(io.spillway.cloud.api.Generation.Exact.of(copy.version(),
                                        copy.etag().orElse(""))));
    }

    /** Returns a version's metachunks; empty if it or its bucket is gone. */
    private Optional<List<Metachunks.Metachunk>> metachunks(ContainerRef container, Generation version)
            throws ObjectStoreException {
        return directory.candidates().container(container).isPresent()
                ? directory.metachunks().of(container, version)
                : Optional.empty();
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
                    recordFailedRead(new MissingObject(target, ref), e);
                    throw e;
                }
            }
        };
    }

    private String undeleteAdvice(Target target, CloudKey key) {
        try {
            return target.store().undeleteAdvice(key).map(advice -> ". The pack is not lost yet: " + advice).orElse("");
        } catch (CloudException e) {
            breaker.recordFailure(target, e);
            return "";
        }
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
        return missing.keySet().stream().collect(Collectors.groupingBy(MissingObject::target,
                Collectors.mapping(missed -> missed.ref().key(), Collectors.toSet())));
    }

    /** Clears an object's failed reads after an audit has verified it. */
    public void onVerified(String target, CloudKey key) {
        for (MissingObject missed : List.copyOf(missing.keySet())) {
            if (missed.target().equals(target) && missed.ref().key().equals(key)) {
                missing.remove(missed);
                alarms.clear(alarmSubject(missed));
            }
        }
    }

    /** Clears a target's bad mirrors after an audit, which reports any that remain. */
    public void onAudited(String target) {
        badMirrors.remove(target);
        alarms.clear(mirrorAlarmSubject(target));
    }

    private static String mirrorAlarmSubject(String target) {
        return "copies in target " + target;
    }

    private void recordFailedRead(MissingObject missed, CloudException why) {
        switch (why) {
            case CloudException.NotFound _,CloudException.PreconditionFailed _,CloudException.Corrupt _ -> {
                if (missing.size() < MAX_TRACKED_OBJECTS) {
                    missing.merge(missed, new FailedRead(Optional.empty(), clock.instant()),
                            (old, now) -> new FailedRead(old.subject(), now.read()));
                }
            }
            case CloudException.Archived _ -> {
                return;
            }
            case CloudException.Unavailable _ -> unanswered.merge(missed.target(), 1, Integer::sum);
            case CloudException.AccessDenied _,CloudException.Refused _,CloudException.OutcomeUnknown _ -> {
                // The health check diagnoses these failures.
            }
        }
        checkRequests.release();
    }
}
