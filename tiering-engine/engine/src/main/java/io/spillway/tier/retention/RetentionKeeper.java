package io.spillway.tier.retention;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRetention.ObjectLockSupport;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.ContainerBackups.Recorded;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.Targets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks each pack in a target until the latest compliance retention of its versions, together with what a restore
 * needs. A release does so before the local bytes go. Walks over the buckets that have changed find the rest:
 * retentions that were set or extended later, rewritten packs, and what an earlier release or another leader has moved.
 * A target that refuses to lock raises an alarm, and holds nothing up.
 */
public final class RetentionKeeper {
    /** Once in this many passes, all buckets are checked for object lock. */
    private static final int DISCOVER_EVERY = 20;
    /** The pause after a bucket's scan is this many times its duration. */
    private static final int PAUSE_FACTOR = 20;
    private static final int CONTAINER_PAGE_SIZE = 100;
    /** A scan sees each pack many times, so it collects retentions for this many packs before setting any. */
    private static final int LOCK_BATCH_SIZE = 10_000;
    /** Locked backups pile up, so a release must free this many times the size of the backup that it needs. */
    private static final int LOCKED_BACKUP_WEIGHT = 16;
    /** This many refusals in a row point to the credentials, and further requests would only cost money. */
    private static final int MAX_CONSECUTIVE_REFUSALS = 20;
    private static final Logger LOG = LoggerFactory.getLogger(RetentionKeeper.class);

    private final Directory directory;
    private final Targets targets;
    private final BackupMaker backups;
    private final InstantSource clock;
    private final TargetCircuitBreaker breaker;
    private final AlarmBook alarms;
    private final TargetLocks locks;
    /** The buckets with object lock. */
    private final Map<ContainerRef, Bucket> buckets = new ConcurrentHashMap<>();
    private long passCount;

    /** The metadata that retention reads. */
    public record Directory(Candidates candidates, RemoteObjects objects, ContainerBackups backups,
            Peers peers) {}

    /** The change sequence, and each target's latest lock date, that the last complete scan covered. */
    private record ScanCoverage(long change, Map<String, Instant> targets) {}

    private final class Bucket {
        /** The restore sets, by target fingerprint. */
        private final Map<String, RestoreSet> restoreSets = new ConcurrentHashMap<>();
        /** The targets that have refused a lock since the last walk began, by name. */
        private final Set<String> refused = ConcurrentHashMap.newKeySet();
        private Optional<ScanCoverage> lastScan = Optional.empty();
        private long nextScanNanos = System.nanoTime();

        RestoreSet restoreSetFor(Target target) {
            return restoreSets.computeIfAbsent(target.fingerprint(), _ -> new RestoreSet(locks, backups, clock));
        }
    }

    public RetentionKeeper(Directory directory, Targets targets, BackupMaker backups, TargetCircuitBreaker breaker,
            AlarmBook alarms, InstantSource clock) {
        this.directory = directory;
        this.targets = targets;
        this.backups = backups;
        this.clock = clock;
        this.breaker = breaker;
        this.alarms = alarms;
        this.locks = new TargetLocks(clock);
    }

    /** Where retention is not carried into a target. */
    public RetentionGaps gaps() {
        return new RetentionGaps(directory.objects(), targets, locks, () -> bucketsWithObjectLock(_ -> true));
    }

    private List<Target> lockingMembers(ContainerRef container, Target target)
            throws CloudException, ObjectStoreException {
        List<Target> locking = new ArrayList<>();
        if (directory.objects().lastChangeIfLocking(container).isPresent()) {
            for (Target member : target.members()) {
                if (locks.support(member) == ObjectLockSupport.AVAILABLE) {
                    locking.add(member);
                }
            }
        }
        return locking;
    }

    /** What a further backup of the bucket in this target costs, as a multiple of its size. */
    public int backupWeight(ContainerRef container, Target target) throws CloudException, ObjectStoreException {
        return lockingMembers(container, target).isEmpty() ? 1 : LOCKED_BACKUP_WEIGHT;
    }

    /**
     * Locks what is about to be the only copy of these versions. The target has a backup that knows them.
     *
     * @param packs committed intents by their remote object
     * @throws CloudException if the target does not answer; then the local bytes have to stay
     */
    public void lockBeforeRelease(ContainerRef container, Target target, Map<RemoteObject, List<Intent>> packs)
            throws CloudException, ObjectStoreException, IOException {
        List<Target> members = lockingMembers(container, target);
        if (members.isEmpty()) {
            return;
        }
        Map<RemoteObject, Instant> retained = new HashMap<>();
        for (Map.Entry<RemoteObject, List<Intent>> pack : packs.entrySet()) {
            directory.objects().retainedUntil(container, pack.getValue().stream().map(Intent::generation).toList())
                    .ifPresent(until -> retained.put(pack.getKey(), until));
        }
        if (retained.isEmpty()) {
            return;
        }
        Bucket bucket = buckets.computeIfAbsent(container, _ -> new Bucket());
        for (Target member : members) {
            bucket.restoreSetFor(member).extendRetention(Collections.max(retained.values()));
            bucket.restoreSetFor(member).requireBackupCovering(0);
            lock(container, bucket, member, retained, 0);
        }
    }

    /** Walks the buckets with object lock that have changed. For one thread. */
    public void updateLocks() throws ObjectStoreException {
        if (passCount++ % DISCOVER_EVERY == 0) {
            discoverBuckets();
        }
        List<Target> lockable = buckets.isEmpty() ? List.of() : lockableTargets();
        if (lockable.isEmpty()) {
            return;
        }
        for (Map.Entry<ContainerRef, Bucket> bucket : buckets.entrySet()) {
            try {
                updateLocks(bucket.getKey(), bucket.getValue(), new ArrayList<>(lockable));
            } catch (ObjectStoreException e) {
                LOG.debug("retentions of bucket {} cannot be read now: {}", bucket.getKey(), e.getMessage());
            }
        }
    }

    private void discoverBuckets() throws ObjectStoreException {
        locks.evictExpired();
        List<ContainerRef> found = targets.names().stream().flatMap(name -> targets.find(name).stream())
                .allMatch(target -> target.store().identity().isFolder())
                        ? List.of()
                        : bucketsWithObjectLock(bucket -> !directory.peers().isLedElsewhere(bucket)).stream()
                                .map(ContainerEntry::ref)
                                .toList();
        buckets.keySet().retainAll(new HashSet<>(found));
        found.forEach(container -> buckets.computeIfAbsent(container, _ -> new Bucket()));
        for (Bucket bucket : buckets.values()) {
            bucket.restoreSets.values().forEach(RestoreSet::recheckKeys);
            if (!bucket.refused.isEmpty()) {
                bucket.lastScan = Optional.empty();
            }
        }
    }

    private List<ContainerEntry> bucketsWithObjectLock(Predicate<ContainerRef> wanted) throws ObjectStoreException {
        List<ContainerEntry> locking = new ArrayList<>();
        List<ContainerEntry> page = directory.candidates().containers(Optional.empty(), CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerEntry container : page.stream().filter(entry -> wanted.test(entry.ref())).toList()) {
                try {
                    directory.objects().lastChangeIfLocking(container.ref()).ifPresent(_ -> locking.add(container));
                } catch (ObjectStoreException e) {
                    LOG.debug("bucket {} cannot be read now: {}", container.name(), e.getMessage());
                }
            }
            page = directory.candidates().containers(Optional.of(page.getLast().name()), CONTAINER_PAGE_SIZE);
        }
        return locking;
    }

    private List<Target> lockableTargets() {
        List<Target> lockable = new ArrayList<>();
        for (Target target : targets.names().stream().flatMap(name -> targets.find(name).stream())
                .filter(target -> !target.store().identity().isFolder() && breaker.admits(target)).toList()) {
            try {
                if (locks.support(target) == ObjectLockSupport.AVAILABLE) {
                    lockable.add(target);
                }
            } catch (CloudException e) {
                breaker.recordFailure(target, e);
            }
        }
        return lockable;
    }

    /**
     * Updates one bucket's locks.
     *
     * @param lockable the targets to lock in; failed ones are removed from the list
     */
    private void updateLocks(ContainerRef container, Bucket bucket, List<Target> lockable) throws ObjectStoreException {
        long change = directory.objects().lastChangeIfLocking(container).orElse(0);
        long begun = System.nanoTime();
        if (!bucket.lastScan.equals(coverageOf(change, lockable)) && begun - bucket.nextScanNanos >= 0) {
            bucket.refused.clear();
            Map<RemoteObject, Instant> gathered = new HashMap<>();
            RemoteObjects.RetainedWalk walk = directory.objects().scanRetained(container);
            for (var page = walk.next(); page.isPresent()
                    && !Thread.currentThread().isInterrupted(); page = walk.next()) {
                page.get().forEach((pack, until) -> gathered.merge(pack, until, (a, b) -> a.isAfter(b) ? a : b));
                if (gathered.size() >= LOCK_BATCH_SIZE) {
                    lockInAll(container, bucket, lockable, gathered, change);
                    gathered.clear();
                }
            }
            lockInAll(container, bucket, lockable, gathered, change);
            directory.candidates().container(container).ifPresent(entry -> lockable.stream()
                    .filter(target -> !bucket.refused.contains(target.name()))
                    .forEach(target -> alarms.clear(alarmSubject(entry, target))));
            bucket.lastScan = coverageOf(change, lockable);
            bucket.nextScanNanos = System.nanoTime() + PAUSE_FACTOR * (System.nanoTime() - begun);
        } else {
            // No scan is due, but an awaited backup may now be ready to lock.
            lockInAll(container, bucket, lockable, Map.of(), change);
        }
    }

    private Optional<ScanCoverage> coverageOf(long change, List<Target> targets) {
        return Optional.of(new ScanCoverage(change,
                targets.stream().collect(Collectors.toMap(Target::fingerprint, locks::latestLockDate,
                        (one, _) -> one))));
    }

    private void lockInAll(ContainerRef container, Bucket bucket, List<Target> lockable,
            Map<RemoteObject, Instant> retained, long change) throws ObjectStoreException {
        for (Target target : List.copyOf(lockable)) {
            try {
                if (retained.keySet().stream().anyMatch(pack -> target.resolve(pack).isPresent())) {
                    // A lock cannot be taken back, so none is set in a target that was taken over.
                    target.ownership().verify();
                }
                lock(container, bucket, target, retained, change);
            } catch (IOException e) {
                LOG.warn("Backups in target {} are not locked yet; retrying: {}", target.name(), e.getMessage());
                lockable.remove(target);
            } catch (CloudException e) {
                breaker.recordFailure(target, e);
                lockable.remove(target);
            }
        }
    }

    /** A lock that the target refuses raises an alarm, and the others are still set. */
    private void lock(ContainerRef container, Bucket bucket, Target target, Map<RemoteObject, Instant> retained,
            long change) throws CloudException, ObjectStoreException, IOException {
        Optional<ContainerEntry> entry = directory.candidates().container(container);
        if (entry.isEmpty()) {
            return;
        }
        Consumer<CloudException> refused = reason -> {
            bucket.refused.add(target.name());
            alarms.raise(alarmSubject(entry.get(), target),
                    "cannot be set, so the target's credentials can destroy objects"
                            + " under compliance retention. docs/reference/targets.md lists the permissions"
                            + " that it needs: "
                            + reason.getMessage());
        };
        RestoreSet set = bucket.restoreSetFor(target);
        int refusals = 0;
        for (Map.Entry<RemoteObject, Instant> pack : retained.entrySet()) {
            Optional<RemoteObject> own = target.resolve(pack.getKey());
            if (own.isEmpty() || refusals == MAX_CONSECUTIVE_REFUSALS) {
                continue;
            }
            set.extendRetention(pack.getValue());
            try {
                if (locks.lock(target, target.exactRef(own.get()), pack.getValue()) == TargetLocks.Outcome.NEW) {
                    set.requireBackupCovering(change);
                }
                refusals = 0;
            } catch (CloudException.AccessDenied | CloudException.Refused e) {
                refusals++;
                refused.accept(e);
            }
        }
        try {
            if (!set.lock(target, entry.get().account(), newestBackup(container, target))) {
                throw new IOException("a backup was replaced before it could be locked");
            }
        } catch (CloudException.AccessDenied | CloudException.Refused e) {
            refused.accept(e);
        }
    }

    private static AlarmSubject alarmSubject(ContainerEntry bucket, Target target) {
        return AlarmKind.OBJECT_LOCK.of(bucket.name(), target.name());
    }

    private Optional<Recorded> newestBackup(ContainerRef container, Target target) throws ObjectStoreException {
        return directory.backups().latestBackups(container).stream()
                .filter(backup -> backup.object().fingerprint().equals(target.fingerprint())).findFirst();
    }
}
