package io.spillway.tier.retention;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.ContainerBackups.Recorded;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.policy.Protection;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.run.ProtectedBuckets;
import io.spillway.tier.run.ProtectedBuckets.Bucket;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code protect: { lock: true }}, which keeps a bucket's packs and restore files locked for the policy's
 * history period. All its locks end on one date, which advances in steps; each step extends the locks of live packs.
 * Only occasional backups are locked, because those cannot be pruned.
 */
public final class HistoryLocks {
    /** This bounds a bucket's locked backups, which each round must list. */
    private static final int BACKUPS_PER_HISTORY = 168;
    /** This margin lets an extension finish before any lock becomes shorter than the history period. */
    private static final Duration EXTENSION_MARGIN = Duration.ofHours(6);
    /** Older packs are left to the background, so that the first round after a start need not ask for every pack. */
    private static final Duration RECENT_PACK_AGE = Duration.ofHours(1);
    /** The online classes that bill at least 30 days. Azure's Cool and Cold have these names too. */
    private static final Set<String> INFREQUENT_ACCESS = Set.of("STANDARD_IA", "ONEZONE_IA", "GLACIER_IR");
    private static final Logger LOG = LoggerFactory.getLogger(HistoryLocks.class);

    private final ProtectedBuckets buckets;
    private final RemoteObjects objects;
    private final ContainerBackups backupRecords;
    private final BackupMaker backups;
    private final TargetCircuitBreaker breaker;
    private final AlarmBook alarms;
    private final InstantSource clock;
    private final TargetLocks locks;
    /** The locking progress of each bucket with protection locks. */
    private final Map<Key, Progress> progress = new ConcurrentHashMap<>();

    private record Key(ContainerRef container, String fingerprint, AlarmSubject subject) {
        Key(Bucket bucket) {
            this(bucket.entry().ref(), bucket.target().fingerprint(),
                    AlarmKind.HISTORY_LOCKS.of(bucket.entry().name(), bucket.target().name()));
        }
    }

    private record LockedBackup(RemoteObject object, Instant at, Instant lockExpiry) {}

    private final class Progress {
        private final RestoreSet set = new RestoreSet(locks, backups, clock);
        private final Instant recent = clock.instant().minus(RECENT_PACK_AGE);
        private Optional<Held> lastPack = Optional.empty();
        private Optional<LockedBackup> backup = Optional.empty();
        /** All live packs are locked until this time. */
        private volatile Instant lockedUntil = Instant.MIN;
    }

    public HistoryLocks(ProtectedBuckets buckets, RemoteObjects objects, ContainerBackups backupRecords,
            BackupMaker backups,
            TargetCircuitBreaker breaker, AlarmBook alarms, InstantSource clock) {
        this.buckets = buckets;
        this.objects = objects;
        this.backupRecords = backupRecords;
        this.backups = backups;
        this.breaker = breaker;
        this.alarms = alarms;
        this.clock = clock;
        this.locks = new TargetLocks(clock);
    }

    /**
     * Locks the packs that are new since the last call, and the newest backup if one is due. Call it after a round's
     * backup. It does nothing unless the bucket's policy locks.
     *
     * @throws CloudException if the target does not answer, or refuses a lock; a refusal also raises an alarm
     */
    public void lockRound(ContainerRef container) throws ObjectStoreException, CloudException, IOException {
        Optional<Bucket> bucket = buckets.find(container).filter(found -> found.protection().lock());
        if (bucket.isPresent()) {
            try {
                lockNew(bucket.get());
            } catch (CloudException.AccessDenied | CloudException.Refused e) {
                reportRefusal(bucket.get(), e);
                throw e;
            }
        }
    }

    /**
     * Extends the locks that are due, and locks what no round has: merged packs, and an idle bucket's last backup. For
     * one thread.
     */
    public synchronized void maintainLocks() throws ObjectStoreException {
        List<Bucket> locking = buckets.ledByThisNode(Protection::lock);
        Set<Key> keys = locking.stream().map(Key::new).collect(Collectors.toSet());
        progress.keySet().stream().filter(key -> !keys.contains(key)).forEach(key -> alarms.clear(key.subject()));
        progress.keySet().retainAll(keys);
        locks.evictExpired();
        for (Bucket bucket : locking) {
            try {
                if (breaker.admits(bucket.target())) {
                    extend(bucket);
                    lockNew(bucket);
                    alarms.clear(new Key(bucket).subject());
                }
            } catch (CloudException.AccessDenied | CloudException.Refused e) {
                reportRefusal(bucket, e);
            } catch (CloudException e) {
                breaker.recordFailure(bucket.target(), e);
            } catch (ObjectStoreException | IOException e) {
                LOG.warn("Bucket {} is not locked in its target yet; retrying: {}", bucket.entry().name(),
                        e.getMessage());
            }
        }
    }

    /** When the lock on a pack of a locking bucket ends. Empty if it has ended, or the target does not tell. */
    public Optional<Instant> lockedUntil(ContainerRef container, RemoteObject pack) throws ObjectStoreException {
        Optional<Target> target = buckets.find(container).filter(bucket -> bucket.protection().lock())
                .map(Bucket::target).filter(found -> found.resolve(pack).equals(Optional.of(pack)));
        try {
            return target.isEmpty()
                    ? Optional.empty()
                    : target.get().store().recorded(target.get().exactRef(pack).ref()).lockedUntil()
                            .filter(end -> end.isAfter(clock.instant()) && !end.equals(Instant.MAX));
        } catch (CloudException _) {
            // The removal meets the same fault, and reports it.
            return Optional.empty();
        }
    }

    private void reportRefusal(Bucket bucket, CloudException reason) {
        alarms.raise(new Key(bucket).subject(), "cannot be set, so the target's credentials can destroy its copy."
                + " docs/reference/targets.md lists the permissions that it needs: " + reason.getMessage());
    }

    private Instant lockExpiry(Bucket bucket) {
        Protection protection = bucket.protection();
        long step = protection.lockExtension(INFREQUENT_ACCESS.contains(bucket.target().storageClass())).toSeconds();
        return Instant.ofEpochSecond((clock.instant().getEpochSecond() / step + 1) * step).plus(protection.history())
                .plus(EXTENSION_MARGIN);
    }

    private Progress progress(Bucket bucket) {
        return progress.computeIfAbsent(new Key(bucket), _ -> new Progress());
    }

    private void extend(Bucket bucket) throws ObjectStoreException, CloudException {
        Progress known = progress(bucket);
        Instant until = lockExpiry(bucket);
        if (until.isAfter(known.lockedUntil)) {
            Optional<Held> _ = lockPacks(bucket, 0, pack -> pack.versions() > 0, until);
            known.lockedUntil = until;
        }
    }

    private void lockNew(Bucket bucket) throws ObjectStoreException, CloudException, IOException {
        ContainerRef container = bucket.entry().ref();
        Target target = bucket.target();
        Progress known = progress(bucket);
        synchronized (known) {
            Instant until = lockExpiry(bucket);
            // Read the backup record before the packs, so that every pack it refers to gets locked.
            Optional<Recorded> newest = backupRecords.latestBackups(container).stream()
                    .filter(backup -> backup.object().fingerprint().equals(target.fingerprint())).findFirst();
            // The id of the last pack is used again once that pack is gone.
            if (known.lastPack.isPresent() && !objects.find(container, known.lastPack.get().id()).map(Held::object)
                    .equals(known.lastPack.map(Held::object))) {
                known.lastPack = Optional.empty();
            }
            Optional<Held> last = known.lastPack;
            known.lastPack = lockPacks(bucket, last.map(Held::id).orElse(0L),
                    pack -> last.isPresent() || (pack.versions() > 0 && pack.first().at().isAfter(known.recent)), until)
                    .or(() -> last);
            if (newest.isPresent() && isDue(known.backup, newest.get().object(), bucket.protection(), until)) {
                target.ownership().verify();
                known.set.extendRetention(until);
                known.set.requireBackupCovering(0);
                if (!known.set.lock(target, bucket.entry().account(), newest)) {
                    throw new IOException("a backup was replaced before it could be locked");
                }
                known.backup = Optional.of(new LockedBackup(newest.get().object(), clock.instant(), until));
            }
        }
    }

    private boolean isDue(Optional<LockedBackup> last, RemoteObject newest, Protection protection, Instant until) {
        Duration interval = Duration.ofHours(Math.clamp(protection.history().toHours() / BACKUPS_PER_HISTORY, 1, 24));
        return last.isEmpty() || until.isAfter(last.get().lockExpiry())
                || (!last.get().object().equals(newest) && !last.get().at().plus(interval).isAfter(clock.instant()));
    }

    /** Locks the selected packs after an ID, and returns the last pack seen. */
    private Optional<Held> lockPacks(Bucket bucket, long after, Predicate<Held> wanted, Instant until)
            throws ObjectStoreException, CloudException {
        Target target = bucket.target();
        Optional<Held> last = Optional.empty();
        List<Held> page = objects.page(bucket.entry().ref(), after, RemoteObjects.PAGE_SIZE);
        while (!page.isEmpty()) {
            List<RemoteObject> packs = page.stream().filter(wanted).flatMap(pack -> target.resolve(pack.object())
                    .stream())
                    .toList();
            if (!packs.isEmpty()) {
                // A lock cannot be taken back, so none is set in a target that was taken over.
                target.ownership().verify();
            }
            for (RemoteObject pack : packs) {
                TargetLocks.Outcome _ = locks.lock(target, target.exactRef(pack), until);
            }
            last = Optional.of(page.getLast());
            page = objects.page(bucket.entry().ref(), page.getLast().id(), RemoteObjects.PAGE_SIZE);
        }
        return last;
    }
}
