package io.spillway.tier.protect;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.history.ProtectionQueue.Progress;
import io.spillway.cluster.api.history.ProtectionQueue.Queued;
import io.spillway.cluster.api.history.ProtectionQueue.Standing;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.FileTimes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Protection;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.targets.Target;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one bucket's protection rounds. A round plans protection copies of queued writes, waits for them until the next
 * round, backs up the bucket, and only then publishes the recovery point read before the backup. Idle buckets share one
 * check for a second writer.
 */
public final class ProtectedBucket {
    private static final Logger LOG = LoggerFactory.getLogger(ProtectedBucket.class);
    private static final int PAGE_SIZE = 4096;
    /** Open intents are limited because they take space in the bucket's file, and each scan reads them. */
    static final int MAX_PLANNED = 16 * PAGE_SIZE;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** Held versions are reviewed periodically, because a hold may end by age or by a tag. */
    private static final Duration REVIEW_EVERY = Duration.ofHours(6);
    /** This many bytes fill their packs, so uploading them between rounds adds almost no requests. */
    private static final long MIN_UPLOAD_AHEAD_BYTES = 64 << 20;
    private static final int UPLOAD_CHECKS_PER_ROUND = 5;
    private static final Duration ALARM_CHECK_INTERVAL = Duration.ofSeconds(10);
    /** Newer writes would overtake copies that gave up their wait. A target that hangs ends the wait much sooner. */
    private static final Duration SLOT_TIMEOUT = Duration.ofMinutes(10);
    private static final Instant AFTER_SEED = Instant.EPOCH.plusMillis(1);

    private final ProtectionPorts ports;
    private final ProtectionQueue queue;
    private final CopyStarter copyStarter;
    private final NamespaceBackup namespace;
    private final ContainerEntry bucket;
    private final ProtectionAlarms alarms;
    private final HistoryRelease release;
    private final CopyMigration migration;
    private final AtomicBoolean running = new AtomicBoolean();
    /** Held while copies are planned and started, so that newer writes do not take the slots of older ones. */
    private final Semaphore copyStartLock = new Semaphore(1);
    private long nextUploadCheckNanos = System.nanoTime();
    private long nextAlarmCheckNanos = System.nanoTime();
    private volatile PolicyVersion policy;
    private volatile boolean frozen;
    private volatile boolean configured;
    private volatile boolean ended;
    private volatile Optional<String> failure = Optional.empty();
    private volatile Instant lastReviewedAt = Instant.EPOCH;
    /** The bucket's change mark when its recovery point last covered every write. */
    private volatile Optional<Long> idleMark = Optional.empty();
    private long backupNanos;
    /** Whether the last round ended with its copies unfinished but advancing. */
    private volatile boolean catchingUp;
    /** The oldest write that the last round left without a copy. */
    private Instant lastOldest = AFTER_SEED;
    private long nextRoundNanos = System.nanoTime();
    /** The last version planned for the bucket's initial copy. */
    private Optional<VersionId> initialCopyCursor = Optional.empty();
    private Optional<Intent> initialCopyIntent = Optional.empty();

    /** Starts planned copies. */
    public interface CopyStarter {
        void start(List<Intent> planned, Duration limit) throws InterruptedException;
    }

    interface NamespaceBackup {
        void backUpTo(Target target) throws ObjectStoreException, CloudException, IOException;
    }

    ProtectedBucket(ProtectionPorts ports, CopyStarter copyStarter, NamespaceBackup namespace, ContainerEntry bucket,
            PolicyVersion policy) {
        this.ports = ports;
        this.queue = ports.queue();
        this.copyStarter = copyStarter;
        this.namespace = namespace;
        this.bucket = bucket;
        this.policy = policy;
        this.release = new HistoryRelease(ports, bucket.ref());
        this.migration = new CopyMigration(ports, copyStarter, bucket);
        this.alarms = new ProtectionAlarms(ports, bucket);
    }

    ContainerRef ref() {
        return bucket.ref();
    }

    private Protection protectionSettings() {
        return policy.policy().protect();
    }

    void applyPolicy(PolicyVersion now, boolean isFrozen) throws ObjectStoreException {
        if (!configured || !now.policy().name().equals(policy.policy().name()) || now.number() != policy.number()) {
            policy = now;
            frozen = isFrozen;
            lastReviewedAt = Instant.EPOCH;
            configured = false;
            var _ = state();
            configured = true;
        }
    }

    /** The bucket's state, after it has been given its settings. A secondary gets them once it is promoted. */
    private History.State state() throws ObjectStoreException {
        History.State state = ports.history().state(ref());
        Protection wanted = protectionSettings();
        if (frozen || ended || !state.writing()
                || (state.keep().equals(wanted.history()) && state.target().equals(wanted.target()))) {
            return state;
        }
        ports.history().configure(ref(), wanted.history(), wanted.target());
        return ports.history().state(ref());
    }

    /** True once in each interval, and at once if the last round has outlasted it. */
    boolean isDue() {
        long now = System.nanoTime();
        boolean isDue = now - nextRoundNanos >= 0;
        if (isDue) {
            nextRoundNanos = running.get()
                    ? now + TimeUnit.SECONDS.toNanos(1)
                    : Math.max(nextRoundNanos
                            + intervalNanos(), now);
        }
        return isDue;
    }

    /**
     * Returns the round interval, halved while uploads lag because a recovery point is then already old when published.
     */
    private long intervalNanos() {
        return protectionSettings().every().toNanos() / (catchingUp ? 2 : 1);
    }

    /** Returns true often enough that a wave of changes reaches the channels within a minute, however rare rounds are. */
    boolean isAlarmCheckDue() {
        boolean isTime = System.nanoTime() - nextAlarmCheckNanos >= 0;
        if (isTime) {
            nextAlarmCheckNanos = System.nanoTime() + ALARM_CHECK_INTERVAL.toNanos();
        }
        return isTime;
    }

    /** Returns whether the bucket needs nothing before its next round, because it has not changed since it was current. */
    boolean isIdle() {
        return idleMark.isPresent() && idleMark.equals(ports.history().changeMark(ref()));
    }

    /** Returns true a few times per interval. */
    boolean isUploadAheadDue() {
        boolean isTime = System.nanoTime() - nextUploadCheckNanos >= 0;
        if (isTime) {
            nextUploadCheckNanos = System.nanoTime() + protectionSettings().every().toNanos() / UPLOAD_CHECKS_PER_ROUND;
        }
        return isTime && protectionSettings().target().isPresent();
    }

    /** Uploads between rounds and during their backups, so that each round has little left. */
    void uploadAhead() {
        try {
            History.State state = ports.history().state(ref());
            Optional<Target> target = target(state).filter(found -> state.progress().oldest().isPresent()
                    && !ports.breaker().isPaused(found.name()) && ports.targets().movePause(found.name()).isEmpty());
            if (target.isPresent()) {
                boolean _ = startCopies(target.get(), MIN_UPLOAD_AHEAD_BYTES);
            }
        } catch (ObjectStoreException e) {
            LOG.debug("The copies of bucket {} wait for its next round: {}", bucket.name(), e.getMessage());
        }
    }

    private Optional<Target> target(History.State state) {
        return state.target().flatMap(ports.targets()::find)
                .filter(found -> state.writing() && !ended && ports.targets().evacuation(found.name()).isEmpty());
    }

    /** Marks a round as running; returns false if one already is. */
    boolean tryBeginRound() {
        return running.compareAndSet(false, true);
    }

    /** Updates the alarms without calling a target, so it works even while a round hangs. */
    void updateAlarms() {
        try {
            Optional<Long> mark = ports.history().changeMark(ref());
            idleMark = Optional.empty();
            History.State state = ports.history().state(ref());
            alarms.update(state, protectionSettings().every(), failure);
            idleMark = mark.filter(_ -> !alarms.hasWave()
                    && (state.target().isEmpty() || state.progress().recoveryPoint().equals(Optional.of(Instant.MAX))));
        } catch (ObjectStoreException e) {
            alarms.reportUnknownState(String.valueOf(e.getMessage()));
        }
    }

    void stop() {
        ended = true;
        alarms.clear();
    }

    void runRound() {
        try {
            ports.history().correctTimes(ref());
            Optional<Target> target = target(state());
            if (target.isPresent()) {
                runRound(target.get());
            }
        } catch (ObjectStoreException | IOException e) {
            failure = Optional.of(String.valueOf(e.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("A round of protection of bucket {} failed with an internal error", bucket.name(), e);
            failure = Optional.of("internal error, see the appliance's log: " + e);
        } finally {
            running.set(false);
        }
    }

    private void runRound(Target target) throws ObjectStoreException, IOException, InterruptedException {
        requeueHeldAndLost();
        migration.advance(target, policy);
        Progress progress = progress();
        boolean idle = progress.recoveryPoint().equals(Optional.of(Instant.MAX)) && isBackedUp(target);
        if (idle) {
            catchingUp = false;
        }
        if (idle && !ports.breaker().isPaused(target.name()) && ports.targets().movePause(target.name()).isEmpty()) {
            try {
                target.ownership().checkForSecondWriter(protectionSettings().every());
            } catch (CloudException.Refused e) {
                ports.breaker().recordFailure(target, e);
            } catch (CloudException e) {
                LOG.debug("The health check of target {} reports an outage: {}", target.name(), e.getMessage());
            }
        }
        if (!idle && ports.breaker().admits(target)) {
            if (ports.targets().movePause(target.name()).isEmpty()) {
                copyQueuedVersions(target);
            }
            try {
                long begun = System.nanoTime();
                failure = backUp(target);
                backupNanos = System.nanoTime() - begun;
            } catch (CloudException e) {
                ports.breaker().recordFailure(target, e);
                failure = Optional.of(String.valueOf(e.getMessage()));
            }
        }
        release.plan(target, protectionSettings());
    }

    private Progress progress() throws ObjectStoreException {
        return ports.history().state(ref()).progress();
    }

    private void copyQueuedVersions(Target target) throws ObjectStoreException, InterruptedException {
        Instant begun = ports.clock().instant();
        // Leaves time for the backup, so that a bucket that is behind still publishes a point in every interval.
        long every = intervalNanos();
        long end = System.nanoTime() + every - Math.min(backupNanos, catchingUp ? every : every / 2);
        boolean started = startCopies(target, 0);
        boolean seeds = true;
        Set<Generation> examined = new HashSet<>();
        for (Progress now = progress(); !ended && end - System.nanoTime() > 0 && !ports.breaker()
                .isPaused(target.name())
                && (now.seeding()
                        || now.oldest().filter(oldest -> !oldest.isAfter(begun)).isPresent()); now = progress()) {
            started = started || startCopies(target, 0);
            if (now.seeding()) {
                queue.queueExistingVersions(ref());
            } else {
                seeds = seeds && planFirstCopy(target);
                Thread.sleep(POLL_INTERVAL);
                markUnreadable(examined);
            }
        }
        Instant oldest = progress().oldest().filter(time -> time.isAfter(AFTER_SEED) && !time.isAfter(begun))
                .orElse(AFTER_SEED);
        catchingUp = oldest.isAfter(lastOldest);
        lastOldest = oldest;
    }

    /** Stops waiting for the versions whose copy has failed because their own bytes are damaged. */
    private void markUnreadable(Set<Generation> examined) throws ObjectStoreException {
        List<Candidate> failed = new ArrayList<>();
        for (Generation version : ports.readability().suspectVersions(ref())) {
            if (examined.add(version)) {
                ports.candidates().findVersion(ref(), version.key(), version.version())
                        .filter(found -> found.target().isEmpty()).ifPresent(failed::add);
            }
        }
        queue.setStanding(ref(), List.copyOf(ports.readability().localFaults(ref(), failed).keySet()), Standing.LOST);
    }

    /**
     * Plans and starts protection copies of new writes, if a page has the minimum size. Returns false if another thread
     * is doing so.
     */
    private boolean startCopies(Target target, long minBytes) throws ObjectStoreException {
        if (!copyStartLock.tryAcquire()) {
            return false;
        }
        boolean handedOver = false;
        try {
            var cause = new Cause.ByRequest(Cause.ByRequest.PROTECT,
                    ports.clock().instant().truncatedTo(ChronoUnit.MILLIS));
            Optional<Queued> last = Optional.empty();
            List<Intent> planned = new ArrayList<>();
            for (int scanned = 0; scanned < MAX_PLANNED; scanned += PAGE_SIZE) {
                List<Queued> page = queue.listQueued(ref(), Standing.WAITING, last.map(Queued::time).orElse(AFTER_SEED),
                        last.map(ProtectedBucket::versionIdOf), PAGE_SIZE);
                if (page.stream().map(Queued::version).filter(version -> !version.intended())
                        .mapToLong(version -> version.generation().length()).sum() < minBytes) {
                    break;
                }
                planned.addAll(planProtectionCopies(page, target, cause));
                if (page.size() < PAGE_SIZE) {
                    break;
                }
                last = Optional.of(page.getLast());
            }
            if (!planned.isEmpty()) {
                Thread.ofVirtual().name("protect-start").start(() -> startAndUnlock(planned));
                handedOver = true;
            }
            return true;
        } finally {
            if (!handedOver) {
                copyStartLock.release();
            }
        }
    }

    /** Waiting for slots can take a whole interval, which must not delay the round's backup. */
    private void startAndUnlock(List<Intent> planned) {
        try {
            copyStarter.start(planned, SLOT_TIMEOUT);
        } catch (InterruptedException | RejectedExecutionException _) {
            // The engine is shutting down. The intents stay open, and its next start finds them.
        } finally {
            copyStartLock.release();
        }
    }

    /** Plans the next page of older versions once the last one has begun to move. Returns false at the end of them. */
    private boolean planFirstCopy(Target target) throws ObjectStoreException, InterruptedException {
        if (initialCopyIntent.isPresent() && ports.transitions().find(ref(), initialCopyIntent.get().id())
                .filter(intent -> intent.state() instanceof TransitionState.Planned).isPresent()) {
            return true;
        }
        List<Queued> page = queue.listQueued(ref(), Standing.WAITING, Instant.EPOCH, initialCopyCursor, PAGE_SIZE)
                .stream()
                .filter(queued -> queued.time().isBefore(AFTER_SEED)).toList();
        // One cause for an hour's pages, so that they share packs.
        List<Intent> planned = planProtectionCopies(page, target, new Cause.ByRequest(Cause.ByRequest.FIRST_COPY,
                ports.clock().instant().truncatedTo(ChronoUnit.HOURS)));
        // The engine starts those for which no slot is free now.
        copyStarter.start(planned, Duration.ZERO);
        initialCopyIntent = planned.stream().findFirst();
        initialCopyIntent.ifPresent(_ -> ports.wake().run());
        initialCopyCursor = page.size() < PAGE_SIZE ? Optional.empty() : Optional.of(versionIdOf(page.getLast()));
        return initialCopyCursor.isPresent();
    }

    private static VersionId versionIdOf(Queued queued) {
        return queued.version().generation().version();
    }

    private List<Intent> planProtectionCopies(List<Queued> page, Target target, Cause cause)
            throws ObjectStoreException {
        Map<Standing, List<Queued>> sorted = classify(page);
        for (Standing standing : List.of(Standing.HELD, Standing.LOST)) {
            saveStanding(sorted, standing);
        }
        Map<Generation, Map<String, String>> waiting = new LinkedHashMap<>();
        for (Queued queued : sorted.getOrDefault(Standing.WAITING, List.of())) {
            if (!queued.version().intended() || waitsForWindow(queued.version().generation())) {
                waiting.put(queued.version().generation(), queued.version().metadata());
            }
        }
        return waiting.isEmpty()
                ? List.of()
                : ports.journal().plan(ref(), List.copyOf(waiting.keySet()), cause,
                        Movement.Tier.protectionCopy(target.name(), target.fingerprint(), target.storageClass()),
                        version -> FileTimes.mtime(waiting.getOrDefault(version, Map.of())));
    }

    /**
     * Returns whether the version has a move waiting for its time window. A protection copy replaces such a move, which
     * would delay the recovery point.
     */
    private boolean waitsForWindow(Generation version) throws ObjectStoreException {
        return ports.journal().findOpenIntent(ref(), version)
                .filter(move -> move.state() instanceof TransitionState.Planned
                        && move.cause() instanceof Cause.ByRule rule && ports.policies().newest(rule.policy())
                                .filter(its -> !its.policy().window().isOpen(ports.clock().instant())).isPresent())
                .isPresent();
    }

    private Map<Standing, List<Queued>> classify(List<Queued> page) throws ObjectStoreException {
        Predicate<Candidate> isHeld = PolicyGate.isHeld(policy, bucket, ports.clock().instant());
        Set<VersionId> lost = ports.readability()
                .localFaults(ref(), page.stream().map(Queued::version).toList()).keySet();
        Map<Standing, List<Queued>> sorted = new EnumMap<>(Standing.class);
        for (Queued queued : page) {
            sorted.computeIfAbsent(lost.contains(versionIdOf(queued))
                    ? Standing.LOST
                    : isHeld.test(queued.version()) ? Standing.HELD : Standing.WAITING, _ -> new ArrayList<>())
                    .add(queued);
        }
        return sorted;
    }

    private void saveStanding(Map<Standing, List<Queued>> sorted, Standing standing) throws ObjectStoreException {
        queue.setStanding(ref(),
                sorted.getOrDefault(standing, List.of()).stream().map(ProtectedBucket::versionIdOf).toList(),
                standing);
    }

    /** Requeues versions whose hold has ended, or whose volumes have returned. */
    private void requeueHeldAndLost() throws ObjectStoreException {
        Instant now = ports.clock().instant();
        if (Duration.between(lastReviewedAt, now).abs().compareTo(REVIEW_EVERY) >= 0) {
            lastReviewedAt = now;
            for (Standing standing : List.of(Standing.HELD, Standing.LOST)) {
                for (List<Queued> page = queue.listQueued(ref(), standing, Instant.EPOCH, Optional.empty(),
                        PAGE_SIZE); !page
                                .isEmpty(); page = queue.listQueued(ref(), standing, page.getLast().time(),
                                        Optional.of(versionIdOf(page.getLast())), PAGE_SIZE)) {
                    saveStanding(classify(page), Standing.WAITING);
                }
            }
        }
    }

    private boolean isBackedUp(Target target) throws ObjectStoreException {
        return ports.backupRecords().latestBackups(ref()).stream()
                .anyMatch(backup -> backup.complete() && backup.object().fingerprint().equals(target.fingerprint()));
    }

    /** Backs up the bucket and publishes its recovery point. Returns the reason if that failed. */
    private Optional<String> backUp(Target target) throws ObjectStoreException, CloudException, IOException {
        Instant time = ports.clock().instant();
        History.State state = ports.history().state(ref());
        if (!state.target().equals(Optional.of(target.name()))) {
            return Optional.empty();
        }
        Progress before = state.progress();
        if (before.recoveryPoint().isEmpty()) {
            namespace.backUpTo(target);
        }
        if (!isBackedUp(target)) {
            var _ = ports.backups().renewBackup(ref(), target);
            ports.breaker().recordResponse(target);
        }
        try {
            ports.locks().lockRound(ref());
        } catch (CloudException.AccessDenied | CloudException.Refused e) {
            // The target still takes copies, so it is not paused.
            return Optional.of("its copies cannot be locked: " + e.getMessage());
        }
        if (before.recoveryPoint().isPresent() || migration.isDone()) {
            queue.publishRecoveryPoint(ref(), before, time);
        }
        return Optional.empty();
    }
}
