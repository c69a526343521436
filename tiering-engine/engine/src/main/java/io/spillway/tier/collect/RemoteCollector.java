package io.spillway.tier.collect;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.Garbage.Worn;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.GarbageNote.DeadBytes;
import io.spillway.cluster.api.transition.GarbageNote.ExpiredVersions;
import io.spillway.cluster.api.transition.GarbageNote.LocalChunks;
import io.spillway.cluster.api.transition.GarbageNote.RemoteAttempt;
import io.spillway.cluster.api.transition.GarbageNote.RemoteBytes;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.retention.HistoryLocks;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the remote bytes of garbage notes that are due. A note is removed only once its bytes are gone; a failure is
 * recorded in it and retried indefinitely. Each target has its own thread, so one that hangs cannot delay the others.
 */
public final class RemoteCollector {
    /** Pairs and unconfigured targets share the thread with this name. */
    private static final String OTHER_TARGETS = "*";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final int CONTAINER_PAGE_SIZE = 100;
    private static final int NOTE_PAGE_SIZE = 500;

    /** Each try reads a whole pack from its target. */
    private static final Duration REWRITE_RETRY_DELAY = Duration.ofDays(1);

    /** How often to check whether another site has deleted its garbage. */
    private static final Duration OTHER_SITE_RECHECK_DELAY = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(RemoteCollector.class);

    private final Garbage garbage;
    private final BackupMaker backups;
    private final PackRewrites rewrites;
    private final HistoryLocks locks;
    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    private final CollectSettings settings;
    private final InstantSource time;
    private final Failpoints failpoints;
    private final AlarmBook alarms;
    private final Predicate<String> isUnresponsive;
    /** The collector threads, by target name. */
    private final Map<String, Thread> runningThreads = new ConcurrentHashMap<>();
    /** The backups in progress, so that threads do not duplicate one. */
    private final Map<Renewal, CompletableFuture<Optional<Instant>>> backupRenewals = new ConcurrentHashMap<>();

    private record Renewal(ContainerRef container, String target) {}

    /**
     * One collection pass.
     *
     * @param targetFilter selects the targets to collect
     * @param removals the deleter for each target's store
     */
    private record Pass(Instant now, Predicate<String> targetFilter, Map<CloudStore, RemoteRemoval> removals) {}

    /** The numbers of notes that a pass settled and deferred. */
    public record CollectionTotals(int settled, int deferred) {
        CollectionTotals plus(CollectionTotals other) {
            return new CollectionTotals(settled + other.settled, deferred + other.deferred);
        }
    }

    /** @param isUnresponsive whether a target is known not to answer */
    public RemoteCollector(Garbage garbage, BackupMaker backups, PackRewrites rewrites, HistoryLocks locks,
            Targets targets,
            TargetCircuitBreaker breaker, Predicate<String> isUnresponsive, CollectSettings settings,
            InstantSource time,
            Failpoints failpoints, AlarmBook alarms) {
        this.isUnresponsive = isUnresponsive;
        this.garbage = garbage;
        this.backups = backups;
        this.rewrites = rewrites;
        this.locks = locks;
        this.targets = targets;
        this.breaker = breaker;
        this.settings = settings;
        this.time = time;
        this.failpoints = failpoints;
        this.alarms = alarms;
    }

    /** Starts a background collection for each target that has none running. */
    public void startCollection() throws ObjectStoreException {
        if (garbage.containersWithGarbage(now(), Optional.empty(), 1).isEmpty()) {
            return;
        }
        Set<String> names = Set.copyOf(targets.names());
        names.forEach(name -> startCollection(name, name::equals));
        startCollection(OTHER_TARGETS, name -> !names.contains(name));
    }

    private void startCollection(String name, Predicate<String> targetFilter) {
        runningThreads.computeIfAbsent(name,
                _ -> Thread.ofPlatform().daemon().name("tiering-garbage-" + name).start(() -> {
                    try {
                        CollectionTotals _ = run(targetFilter);
                    } catch (ObjectStoreException e) {
                        LOG.warn("a collection of garbage in target {} ended early: {}", name, e.getMessage());
                    } catch (RuntimeException e) {
                        LOG.error("garbage collection in target {} failed because of an internal error", name, e);
                    } finally {
                        runningThreads.remove(name);
                    }
                }));
    }

    /** Interrupts the collections, and waits up to the limit. They resume after the next start. */
    public void stop(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        List<Thread> threads = List.copyOf(runningThreads.values());
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            boolean _ = thread.join(Duration.ofNanos(Math.max(1, end - System.nanoTime())));
        }
    }

    /** Collects the due garbage of all targets in this thread. */
    public CollectionTotals run() throws ObjectStoreException {
        return run(_ -> true);
    }

    private CollectionTotals run(Predicate<String> targetFilter) throws ObjectStoreException {
        Pass pass = new Pass(now(), targetFilter, new HashMap<>());
        var count = new CollectionTotals(0, 0);
        List<ContainerRef> page = garbage.containersWithGarbage(pass.now, Optional.empty(), CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                count = count.plus(collectOrWarn(container, pass));
            }
            page = garbage.containersWithGarbage(pass.now, Optional.of(page.getLast()), CONTAINER_PAGE_SIZE);
        }
        return count;
    }

    private CollectionTotals collectOrWarn(ContainerRef container, Pass pass) throws ObjectStoreException {
        try {
            return garbage.mayDeleteRemotely(container) ? collect(container, pass) : new CollectionTotals(0, 0);
        } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
            // This container's notes remain, and the pass continues with the others.
            LOG.warn("remote garbage of bucket {} is not collected now: {}", container, e.getMessage());
            return new CollectionTotals(0, 0);
        }
    }

    private CollectionTotals collect(ContainerRef container, Pass pass) throws ObjectStoreException {
        var count = new CollectionTotals(0, 0);
        Optional<Instant> backedUp = Optional.empty();
        Optional<GarbageNote> after = Optional.empty();
        List<GarbageNote> page = garbage.dueRemoteNotes(container, pass.now, after, NOTE_PAGE_SIZE);
        while (!page.isEmpty()) {
            boolean needsNewerBackup = false;
            List<GarbageNote> ready = new ArrayList<>();
            for (GarbageNote note : page) {
                // The cluster removes expired versions, and what that leaves in targets gets notes of its own.
                if (note instanceof ExpiredVersions || !pass.targetFilter.test(targetOf(note))) {
                    continue;
                }
                if (isPaused(note)) {
                    // Deferring each note of a paused target would delay the other targets.
                    continue;
                }
                if (isFirstRemoval(note)) {
                    if (backedUp.isEmpty()) {
                        backedUp = Optional.of(ensureBackupCoverage(container, pass.now));
                    }
                    if (note.due().isAfter(backedUp.get())) {
                        needsNewerBackup = true;
                        continue;
                    }
                }
                ready.add(note);
            }
            count = count.plus(processNotes(container, ready, pass));
            if (needsNewerBackup) {
                // The remaining notes are due even later, and may be very many.
                return count;
            }
            after = Optional.of(page.getLast());
            page = garbage.dueRemoteNotes(container, pass.now, after, NOTE_PAGE_SIZE);
        }
        return count;
    }

    private static String targetOf(GarbageNote note) {
        return switch (note) {
            case LocalChunks _,ExpiredVersions _ ->
                throw new IllegalArgumentException("local garbage is collected by the cluster");
            case RemoteBytes bytes -> bytes.remote().target();
            case DeadBytes dead -> dead.remote().target();
            case RemoteAttempt attempt -> attempt.target();
        };
    }

    private boolean isPaused(GarbageNote note) {
        return targets.find(targetOf(note)).filter(found -> !breaker.admits(found)
                || found.members().stream().anyMatch(member -> member.ownership().holdsDeletions())).isPresent();
    }

    /**
     * Returns whether a backup may still refer to the bytes. None refers to an attempt, and a refused note has passed
     * this check before.
     */
    private static boolean isFirstRemoval(GarbageNote note) {
        return note instanceof RemoteBytes bytes && bytes.refusal().isEmpty();
    }

    /**
     * Returns the time covered by the newest backups in all reachable targets, renewing old backups first. Garbage due
     * after that time is kept, because a restore would still refer to it. An unreachable target is ignored while
     * another has a backup: deleted data must be erased, and a restore would use the newer backup.
     */
    private Instant ensureBackupCoverage(ContainerRef container, Instant now) throws ObjectStoreException {
        Optional<Instant> reached = Optional.empty();
        Instant all = now;
        for (Map.Entry<RemoteObject, Instant> backup : backups.coveredTimes(container).entrySet()) {
            Optional<Target> target = targets.find(backup.getKey().target())
                    .filter(found -> found.fingerprint().equals(backup.getKey().fingerprint()));
            if (target.isPresent()) {
                Optional<Instant> made = backup.getValue().plus(settings.renewal()).isAfter(now)
                        ? Optional.of(backup.getValue())
                        : awaitRenewal(container, target.get(), backup.getValue());
                if (made.isPresent() && (reached.isEmpty() || made.get().isBefore(reached.get()))) {
                    reached = made;
                }
                all = backup.getValue().isBefore(all) ? backup.getValue() : all;
            }
        }
        return reached.orElse(all);
    }

    /** Renews a backup, and returns the time that it covers; empty if the target is unreachable. */
    private Optional<Instant> awaitRenewal(ContainerRef container, Target target, Instant former)
            throws ObjectStoreException {
        if (isUnresponsive.test(target.name())) {
            // Each backup to an unresponsive target would hold a thread.
            return Optional.empty();
        }
        Renewal renewal = new Renewal(container, target.name());
        CompletableFuture<Optional<Instant>> made = backupRenewals.computeIfAbsent(renewal, _ -> {
            CompletableFuture<Optional<Instant>> begun = new CompletableFuture<>();
            Thread.ofPlatform().daemon().name("tiering-garbage-backup").start(() -> {
                try {
                    Optional<Instant> renewed = renewBackup(container, target, former);
                    // Remove the entry before completing it, or the next pass could mistake this backup for a new one.
                    backupRenewals.remove(renewal, begun);
                    begun.complete(renewed);
                } catch (ObjectStoreException | RuntimeException | Error e) {
                    // Pass on even an Error, or the waiting threads would hang.
                    begun.completeExceptionally(e);
                } finally {
                    backupRenewals.remove(renewal, begun);
                }
            });
            return begun;
        });
        while (!isUnresponsive.test(target.name())) {
            try {
                return made.get(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) {
                // Keep waiting, because a large bucket's backup is slow.
            } catch (ExecutionException e) {
                switch (e.getCause()) {
                    case ObjectStoreException fault -> throw fault;
                    case Error worst -> throw worst;
                    case null, default -> throw new IllegalStateException("a backup failed with an internal error",
                            e.getCause());
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return Optional.of(former);
            }
        }
        return Optional.empty();
    }

    private Optional<Instant> renewBackup(ContainerRef container, Target target, Instant former)
            throws ObjectStoreException {
        if (!breaker.admits(target)) {
            return Optional.empty();
        }
        try {
            return Optional.of(backups.renewBackup(container, target));
        } catch (CloudException e) {
            breaker.recordFailure(target, e);
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("bucket {} could not be backed up to target {}, so its garbage stays: {}", container,
                    target.name(), e.getMessage());
            return Optional.of(former);
        }
    }

    /**
     * Processes due notes. A shared pack is deleted only with its last reference; earlier ones just drop their notes.
     */
    private CollectionTotals processNotes(ContainerRef container, List<GarbageNote> ready, Pass pass)
            throws ObjectStoreException {
        // Refused notes are included, because bytes that another site kept may be referenced here again.
        Set<Long> shares = ready.stream().filter(RemoteBytes.class::isInstance).map(GarbageNote::id)
                .collect(Collectors.toSet());
        Set<Long> last = shares.isEmpty()
                ? Set.of()
                : garbage.releasePackReferences(container, shares, rewrites.compactionDeadline());
        CollectionTotals count = new CollectionTotals(shares.size() - last.size(), 0);
        for (GarbageNote note : ready) {
            if (!shares.contains(note.id()) || last.contains(note.id())) {
                count = count.plus(processNotes(container, note, pass));
            }
        }
        for (RemoteObject pack : ready.stream().filter(note -> shares.contains(note.id()) && !last.contains(note.id()))
                .map(note -> ((RemoteBytes) note).remote()).distinct().toList()) {
            rewriteIfCheaper(container, pack);
        }
        return count;
    }

    /** Rewrites a pack early if that is cheaper. After a failure, it is still rewritten when its note is due. */
    private void rewriteIfCheaper(ContainerRef container, RemoteObject pack) throws ObjectStoreException {
        Optional<Target> target = targets.find(pack.target()).filter(_ -> targets.evacuation(pack.target()).isEmpty());
        Optional<Worn> worn = garbage.packUtilisation(container, pack);
        if (target.isPresent() && worn.isPresent() && rewrites.isEarlyRewriteCheaper(target.get(), worn.get(), now())
                && tryRemove(pack.target(), pack.fingerprint(),
                        found -> rewrites.rewrite(found, container, pack)) instanceof RemovalResult.Removed) {
            removeGarbageNote(container, worn.get().note());
        }
    }

    private CollectionTotals processNotes(ContainerRef container, GarbageNote note, Pass pass)
            throws ObjectStoreException {
        Optional<Target> others = targets.findReadOnly(targetOf(note));
        if (others.isPresent()) {
            return deferToOwningSite(container, note, others.get());
        }
        if (note instanceof RemoteBytes bytes) {
            Optional<Instant> locked = locks.lockedUntil(container, bytes.remote());
            if (locked.isPresent()) {
                garbage.defer(container, new RemoteBytes(note.id(), locked.get().truncatedTo(ChronoUnit.MILLIS),
                        bytes.remote(), bytes.refusal(), bytes.wayBack(), bytes.moreWaysBack()));
                return new CollectionTotals(0, 1);
            }
        }
        RemovalResult finding = switch (note) {
            case LocalChunks _,ExpiredVersions _ ->
                throw new IllegalArgumentException("local garbage is collected by the cluster");
            case RemoteBytes bytes -> tryRemove(bytes.remote().target(), bytes.remote().fingerprint(),
                    target -> newRemoteRemoval(target, pass).removeObject(container, bytes.remote()));
            case DeadBytes dead -> tryRemove(dead.remote().target(), dead.remote().fingerprint(),
                    target -> rewrites.rewrite(target, container, dead.remote()));
            case RemoteAttempt attempt -> tryRemove(attempt.target(), attempt.fingerprint(),
                    target -> newRemoteRemoval(target, pass).removeAttempt(attempt));
        };
        Instant now = now();
        Optional<GarbageNote> later = switch (note) {
            case LocalChunks _,ExpiredVersions _ -> Optional.empty();
            case RemoteBytes bytes -> rescheduleNote(bytes, finding, now);
            case DeadBytes dead -> rescheduleNote(dead, finding, now);
            case RemoteAttempt attempt -> rescheduleNote(attempt, finding, now);
        };
        if (later.isPresent()) {
            failpoints.before(Step.DEFER);
            garbage.defer(container, later.get());
            failpoints.after(Step.DEFER);
            return new CollectionTotals(0, 1);
        }
        removeGarbageNote(container, note);
        return new CollectionTotals(1, 0);
    }

    private void removeGarbageNote(ContainerRef container, GarbageNote note) throws ObjectStoreException {
        failpoints.before(Step.SETTLE);
        garbage.removeNotes(container, List.of(note.id()));
        failpoints.after(Step.SETTLE);
        if (note instanceof DeadBytes dead) {
            rewrites.clearAlarm(dead.remote());
        } else if (note instanceof RemoteBytes bytes) {
            rewrites.clearAlarm(bytes.remote());
        }
    }

    /**
     * Defers a note whose target belongs to another site, which deletes the bytes. The note stays until then, in case
     * that site is lost.
     */
    private CollectionTotals deferToOwningSite(ContainerRef container, GarbageNote note, Target others)
            throws ObjectStoreException {
        if (note instanceof RemoteBytes bytes && isGone(others, bytes.remote())) {
            garbage.removeNotes(container, List.of(note.id()));
            return new CollectionTotals(1, 0);
        }
        Instant later = now().plus(OTHER_SITE_RECHECK_DELAY);
        garbage.defer(container, switch (note) {
            case LocalChunks _,ExpiredVersions _ ->
                throw new IllegalArgumentException("local garbage is collected by the cluster");
            case RemoteBytes bytes ->
                new RemoteBytes(note.id(), later, bytes.remote(), Optional.empty(), bytes.wayBack(),
                        bytes.moreWaysBack());
            case DeadBytes dead -> new DeadBytes(note.id(), later, dead.remote(), Optional.empty());
            case RemoteAttempt attempt -> rescheduleNote(attempt, later, Optional.empty(), Optional.empty());
        });
        return new CollectionTotals(0, 1);
    }

    /** Returns whether the object is absent from a target whose owner marker is readable. */
    private static boolean isGone(Target target, RemoteObject remote) {
        try {
            StoredObject _ = target.store().recorded(target.exactRef(remote).ref());
            return false;
        } catch (CloudException.NotFound _) {
            try {
                return TargetOwnership.of(target.store()).owner().isPresent();
            } catch (CloudException _) {
                return false;
            }
        } catch (CloudException _) {
            return false;
        }
    }

    private RemoteRemoval newRemoteRemoval(Target target, Pass pass) {
        return pass.removals.computeIfAbsent(target.store(),
                _ -> new RemoteRemoval(target, failpoints, now().minus(settings.longestUpload())));
    }

    /** The result of deleting a note's bytes. */
    private sealed interface RemovalResult {
        /** The object was already absent. */
        record Absent() implements RemovalResult {}

        record Removed() implements RemovalResult {}

        record Failed(String reason) implements RemovalResult {}
    }

    @FunctionalInterface
    private interface RemovalAction {
        /** Returns whether anything was deleted. */
        boolean remove(Target target) throws CloudException, IOException;
    }

    private RemovalResult tryRemove(String name, String fingerprint, RemovalAction removing) {
        Optional<Target> target = targets.find(name);
        if (target.isEmpty()) {
            return new RemovalResult.Failed("target " + name
                    + " does not exist; add it again so that its garbage can be collected");
        }
        if (!target.get().fingerprint().equals(fingerprint)) {
            return new RemovalResult.Failed("target " + name
                    + " has another identity than the one that holds these bytes; add the former one under a name");
        }
        if (!breaker.admits(target.get())) {
            return new RemovalResult.Failed("target " + name + " is paused");
        }
        try {
            // Absence counts as deletion only after the target's identity is verified.
            target.get().ownership().verify();
            boolean found = removing.remove(target.get());
            breaker.recordResponse(target.get());
            alarms.clear(alarmSubject(name));
            return found ? new RemovalResult.Removed() : new RemovalResult.Absent();
        } catch (CloudException.Unavailable | CloudException.OutcomeUnknown e) {
            breaker.recordFailure(target.get(), e);
            return new RemovalResult.Failed(String.valueOf(e.getMessage()));
        } catch (CloudException e) {
            // A lock or a missing permission to remove concerns this note; moves to the target go on.
            alarms.raise(alarmSubject(name), "cannot be removed, and are paid for until they can: " + e.getMessage());
            return new RemovalResult.Failed(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return new RemovalResult.Failed(String.valueOf(e.getMessage()));
        }
    }

    private static AlarmSubject alarmSubject(String target) {
        return AlarmKind.DELETED_OBJECTS_IN_TARGET.of(target);
    }

    private Optional<GarbageNote> rescheduleNote(RemoteBytes note, RemovalResult finding, Instant now) {
        return switch (finding) {
            case RemovalResult.Absent _,RemovalResult.Removed _ -> Optional.empty();
            // Drop the rollback location, because the bytes may be gone.
            case RemovalResult.Failed(String reason) -> Optional
                    .of(new RemoteBytes(note.id(), now.plus(settings.retry()), note.remote(), Optional.of(reason),
                            Optional.empty()));
        };
    }

    private Optional<GarbageNote> rescheduleNote(DeadBytes note, RemovalResult finding, Instant now) {
        Optional<String> reason = switch (finding) {
            case RemovalResult.Removed _ -> Optional.empty();
            case RemovalResult.Absent _ -> Optional.of("not all of its live objects are in a new pack yet");
            case RemovalResult.Failed(String why) -> Optional.of(why);
        };
        if (finding instanceof RemovalResult.Failed(String why)) {
            rewrites.reportFailure(targets.find(note.remote().target()).filter(found -> found.resolve(note.remote())
                    .isPresent()),
                    note, why);
        }
        return reason.map(why -> new DeadBytes(note.id(), now.plus(REWRITE_RETRY_DELAY), note.remote(), reason));
    }

    private Optional<GarbageNote> rescheduleNote(RemoteAttempt note, RemovalResult finding, Instant now) {
        return switch (finding) {
            case RemovalResult.Absent _ when note.absentSince().isPresent()
                    && note.absentSince().get().plus(settings.longestUpload()).isBefore(now) ->
                Optional.empty();
            case RemovalResult.Absent _ -> {
                Instant since = note.absentSince().orElse(now);
                // Add a millisecond, because settling requires strictly more than the longest upload.
                yield Optional.of(rescheduleNote(note, since.plus(settings.longestUpload()).plusMillis(1),
                        Optional.of(since),
                        Optional.empty()));
            }
            case RemovalResult.Removed _ -> Optional.of(rescheduleNote(note, now.plus(settings.longestUpload())
                    .plusMillis(1),
                    Optional.of(now), Optional.empty()));
            case RemovalResult.Failed(String reason) ->
                Optional.of(rescheduleNote(note, now.plus(settings.retry()), note.absentSince(), Optional.of(reason)));
        };
    }

    private static RemoteAttempt rescheduleNote(RemoteAttempt note, Instant due, Optional<Instant> absentSince,
            Optional<String> refusal) {
        return new RemoteAttempt(note.id(), due, note.target(), note.fingerprint(), note.bucket(), note.remoteKey(),
                note.mark(), note.uploadId(), absentSince, refusal);
    }

    private Instant now() {
        return time.instant().truncatedTo(ChronoUnit.MILLIS);
    }
}
