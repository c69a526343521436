package io.spillway.tier.archive;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudArchive;
import io.spillway.cloud.api.CloudArchive.Readable;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Generation;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.archive.ArchiveRestore.Subject;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks archive restores in the replicated state store, so that all nodes report the same status. Each restore is
 * requested once. The leader then polls the target, backing off to every half hour.
 */
public final class ArchiveRestores {
    /** An archive of a hundred million small objects has 25,000 packs. */
    private static final int MAX_RESTORES = 200_000;
    private static final int HEAP_BYTES_PER_RESTORE = 1000;
    /**
     * The lifetime of restored copies that the appliance reads itself; it is long because very many may be needed
     * together. They use the cheapest speed, since an urgent caller has already requested a faster one.
     */
    private static final int INTERNAL_RESTORE_DAYS = 7;
    public static final Duration RESTORED_COPY_LIFETIME = Duration.ofDays(INTERNAL_RESTORE_DAYS);
    private static final Speed DEFAULT_SPEED = Speed.BULK;
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveRestores.class);
    private static final Duration MIN_POLL_INTERVAL = Duration.ofSeconds(5);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofMinutes(30);
    /** Restore requests pause after a refusal, because thousands of objects may be waiting for the same target. */
    private static final Duration REFUSAL_BACKOFF = Duration.ofMinutes(1);
    /** Each expiry pass costs a listing in targets that need it. */
    private static final Duration EXPIRE_EVERY = Duration.ofHours(6);
    private static final long MIN_HOURS_PER_RESTORE_DAY = 22;
    private static final int LOCK_STRIPES = 64;
    /** After reloading all restores, the cache waits this many times as long as the reload took. */
    private static final int RELOAD_PAUSE_FACTOR = 20;

    private final Targets targets;
    private final AlarmBook alarms;
    private final InstantSource clock;
    private final TypedTable<ArchiveRestore> rows;
    /** All restores as last loaded, plus this node's changes since. */
    private final Map<Subject, ArchiveRestore> cache = new ConcurrentHashMap<>();
    private volatile Instant nextExpiry = Instant.MIN;
    private long nextReloadNanos = System.nanoTime();
    /** When to poll each restore next. After a restart, all are due. */
    private final Map<Subject, Instant> nextPolls = new ConcurrentHashMap<>();
    /** When the backoff ends for each refused target and speed. S3 refuses expedited restores under high demand. */
    private final Map<TargetSpeed, Instant> backoffUntil = new ConcurrentHashMap<>();
    private final AtomicLong done = new AtomicLong();
    private final AtomicBoolean hasUnreportedCompletion = new AtomicBoolean();
    /** The cache uses at most an eighth of the heap. */
    private final int maxRestores = (int) Math.min(MAX_RESTORES,
            Runtime.getRuntime().maxMemory() / 8 / HEAP_BYTES_PER_RESTORE);
    private final Object[] locks = IntStream.range(0, LOCK_STRIPES).mapToObj(_ -> new Object()).toArray();

    private record TargetSpeed(String target, Speed speed) {}

    public ArchiveRestores(Targets targets, AlarmBook alarms, InstantSource clock, StateStore stateStore) {
        this.targets = targets;
        this.alarms = alarms;
        this.clock = clock;
        this.rows = ArchiveRestore.ROWS.in(stateStore);
    }

    /** Returns the recorded restore status of the remote object, without calling the target. */
    public Optional<Restoration> find(RemoteCopy copy) {
        return find(Subject.of(copy)).map(ArchiveRestores::toRestoration);
    }

    /**
     * Requests a restore for at least the given days, and returns the previous status. Clients may use half of the
     * restore slots, which leaves the rest for recalls.
     */
    public Optional<Restoration> requestRestore(RemoteCopy copy, int days, Speed speed) throws ObjectStoreException {
        requireFreeSlot(Subject.of(copy), maxRestores / 2);
        return requestRestore(Subject.of(copy), days, speed).map(ArchiveRestores::toRestoration);
    }

    /** Requests a restore for a recall, which may use all restore slots. */
    public void requestForRecall(RemoteCopy copy, Speed speed) throws ObjectStoreException {
        requestRestore(Subject.of(copy), INTERNAL_RESTORE_DAYS, speed);
    }

    /**
     * Requests a restore, if needed, for bytes that will be read later. It leaves slots free for recalls and clients.
     */
    public void requestInAdvance(RemoteCopy copy) throws ObjectStoreException {
        Subject subject = Subject.of(copy);
        if (find(subject).isEmpty() && isNeeded(copy)) {
            requireFreeSlot(subject, maxRestores / 2 - maxRestores / 8);
            requestRestore(subject, INTERNAL_RESTORE_DAYS, DEFAULT_SPEED);
        }
    }

    /** Requests a restore unless one exists, and returns whether the bytes are readable now. */
    public boolean ensureRestored(RemoteCopy copy) throws ObjectStoreException {
        return ensureRestored(Subject.of(copy));
    }

    public boolean ensureRestored(RemoteObject remote) throws ObjectStoreException {
        return ensureRestored(Subject.of(remote));
    }

    /**
     * Returns whether the bytes must be restored before a read. Only a test read can tell: a pair's online member may
     * be unavailable, or the target's storage class may have changed since the upload.
     */
    public boolean isNeeded(RemoteCopy copy) throws ObjectStoreException {
        Subject subject = Subject.of(copy);
        if (find(subject).isPresent()) {
            return true;
        }
        if (!hasArchiveClass(copy.target())) {
            return false;
        }
        LocatedObject held = locate(subject);
        try (CloudContent _ = held.store().open(held.ref().ref(), ReadRange.of(copy.offset(), 1))) {
            return false;
        } catch (CloudException.Archived _) {
            return true;
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt _) {
            // The actual read reports the error.
            return false;
        } catch (CloudException e) {
            throw new ObjectStoreException.Unavailable("target " + copy.target() + ": " + e.getMessage(),
                    REFUSAL_BACKOFF, e)
                    .inTarget(copy.target());
        }
    }

    /** Whether a target, or a member of a pair, stores new objects in a class that may need a restore. */
    public boolean hasArchiveClass(String target) {
        return TargetRecords.members(target).stream().flatMap(name -> targets.find(name).stream())
                .anyMatch(member -> ObjectStat.mayArchive(member.storageClass()));
    }

    private boolean ensureRestored(Subject subject) throws ObjectStoreException {
        if (find(subject).isEmpty()) {
            requestRestore(subject, INTERNAL_RESTORE_DAYS, DEFAULT_SPEED);
        }
        return find(subject).flatMap(ArchiveRestore::end).isPresent();
    }

    public long runningCount() {
        return cachedRestores().values().stream().filter(restore -> restore.end().isEmpty()).count();
    }

    /** Counts the running restores in a target, including those of its pairs. */
    public long runningCount(String target) {
        return cachedRestores().values().stream().filter(
                restore -> restore.end().isEmpty()
                        && TargetRecords.members(restore.subject().target()).contains(target))
                .count();
    }

    /** Returns the number of restores completed since startup. */
    public long completedCount() {
        return done.get();
    }

    public void recordCompletionOnOtherNode() {
        done.incrementAndGet();
    }

    /** Drops the restore record of a recalled object, unless other objects share its pack. */
    public void onRecalled(RemoteCopy copy) {
        boolean shared = targets.find(copy.target())
                .filter(target -> target.fingerprint().equals(copy.fingerprint()))
                .flatMap(target -> PackName.of(target.cloudKey(copy.key()))).filter(PackName::isShared).isPresent();
        if (!shared) {
            deleteRecord(Subject.of(copy));
        }
    }

    /** Deletes a restore record. Failure is harmless, because the record expires eventually. */
    private void deleteRecord(Subject subject) {
        cache.remove(subject);
        nextPolls.remove(subject);
        try {
            if (rows.contains(subject.name())) {
                rows.delete(subject.name());
            }
        } catch (ObjectStoreException e) {
            LOG.warn("could not delete the restore record of {}; will retry: {}", subject.key(), e.getMessage());
        }
    }

    /** Returns the cached restores, reloading them periodically because other nodes add some too. */
    private synchronized Map<Subject, ArchiveRestore> cachedRestores() {
        long begun = System.nanoTime();
        if (begun - nextReloadNanos >= 0) {
            Set<Subject> found = new HashSet<>();
            Map<Subject, ArchiveRestore> before = new HashMap<>(cache);
            rows.forEach((_, restore) -> {
                Subject subject = restore.subject();
                found.add(subject);
                updateCacheIfUnchanged(subject, before.get(subject), restore);
            });
            // Entries added during the reload are kept.
            before.keySet().removeAll(found);
            before.forEach(cache::remove);
            long now = System.nanoTime();
            nextReloadNanos = now + RELOAD_PAUSE_FACTOR * (now - begun);
        }
        return cache;
    }

    private static Restoration toRestoration(ArchiveRestore restore) {
        return restore.end().<Restoration>map(Restoration.Done::new).orElseGet(Restoration.InProgress::new);
    }

    private Optional<ArchiveRestore> find(Subject subject) {
        ArchiveRestore cached = cache.get(subject);
        Optional<ArchiveRestore> found = rows.find(subject.name())
                .filter(restore -> !restore.isExpired(clock.instant()));
        found.ifPresent(restore -> updateCacheIfUnchanged(subject, cached, restore));
        return found;
    }

    /** Caches a read, unless the entry has changed since the read began. */
    private void updateCacheIfUnchanged(Subject subject, @Nullable ArchiveRestore before, ArchiveRestore read) {
        cache.compute(subject, (_, now) -> Objects.equals(now, before) ? read : now);
    }

    private Optional<ArchiveRestore> requestRestore(Subject subject, int days, Speed speed)
            throws ObjectStoreException {
        synchronized (lockFor(subject)) {
            Optional<ArchiveRestore> before = find(subject);
            Instant now = clock.instant();
            if (before.isEmpty()) {
                requireFreeSlot(subject, maxRestores);
                request(subject, days, speed);
                save(new ArchiveRestore(subject, now, days, days, speed, Optional.empty()));
                pollAfterRequest(subject);
            } else if (before.get().end().isPresent()) {
                // Never shorten a restore that other objects in the pack may need, and do not extend one by only a few
                // hours.
                if (now.plus(Duration.ofHours(days * MIN_HOURS_PER_RESTORE_DAY)).isAfter(before.get().end().get())) {
                    request(subject, days, speed);
                    save(new ArchiveRestore(subject, now, days, days, speed, before.get().end()));
                    pollAfterRequest(subject);
                }
            } else if (speed.compareTo(before.get().speed()) > 0) {
                request(subject, Math.max(days, before.get().requestedDays()), speed);
                save(before.get().withDaysAndSpeed(days, speed));
            } else if (days > before.get().days()) {
                save(before.get().withDaysAndSpeed(days, before.get().speed()));
            }
            return before;
        }
    }

    private void requireFreeSlot(Subject subject, int room) throws ObjectStoreException {
        Map<Subject, ArchiveRestore> all = cachedRestores();
        if (all.size() < room || all.containsKey(subject)) {
            return;
        }
        if (runningCount() >= room) {
            throw new ObjectStoreException.Unavailable(room + " restores are under way; more can be asked for when"
                    + " some of them are done", MAX_POLL_INTERVAL);
        }
        if (all.size() >= maxRestores) {
            // A completed restore can be evicted, because its target still knows it.
            all.values().stream().filter(restore -> restore.end().isPresent()).findAny()
                    .ifPresent(restore -> deleteRecord(restore.subject()));
        }
    }

    /** Polls the restores that are due, and returns whether any has completed. */
    public boolean pollRestores() {
        Instant now = clock.instant();
        boolean done = hasUnreportedCompletion.getAndSet(false);
        for (ArchiveRestore restore : cachedRestores().values()) {
            Subject subject = restore.subject();
            if (restore.isExpired(now)) {
                synchronized (lockFor(subject)) {
                    if (find(subject).isEmpty()) {
                        deleteRecord(subject);
                    }
                }
            } else if (restore.end().isEmpty() && !nextPolls.getOrDefault(subject, Instant.EPOCH).isAfter(now)) {
                synchronized (lockFor(subject)) {
                    try {
                        done |= pollRestores(subject);
                    } catch (ObjectStoreException _) {
                        // The failure has raised an alarm, and the next poll retries.
                    }
                }
            }
        }
        return done;
    }

    /** Deletes expired restored copies from the targets, a few times a day. */
    public void expireCopies() {
        Instant now = clock.instant();
        if (now.isBefore(nextExpiry)) {
            return;
        }
        nextExpiry = now.plus(EXPIRE_EVERY);
        for (Target target : targets.names().stream().flatMap(name -> targets.find(name).stream()).toList()) {
            AlarmSubject alarm = AlarmKind.RESTORED_COPIES.of(target.name());
            try {
                target.store().expireRestores();
                alarms.clear(alarm);
            } catch (CloudException e) {
                nextExpiry = now.plus(MAX_POLL_INTERVAL);
                // An outage has an alarm of its own.
                if (!(e instanceof CloudException.Unavailable)) {
                    alarms.raise(alarm, "cannot be deleted, and stay on the bill: " + e.getMessage());
                }
            }
        }
    }

    /** Polls one restore, and leaves its completion for the next full poll to report. */
    private void pollAfterRequest(Subject subject) throws ObjectStoreException {
        if (pollRestores(subject)) {
            hasUnreportedCompletion.set(true);
        }
    }

    private boolean pollRestores(Subject subject) throws ObjectStoreException {
        Optional<ArchiveRestore> found = find(subject);
        if (found.isEmpty()) {
            return false;
        }
        ArchiveRestore restore = found.get();
        Instant now = clock.instant();
        Duration rest = Duration.between(restore.begun(), now).dividedBy(4);
        rest = rest.compareTo(MIN_POLL_INTERVAL) < 0 ? MIN_POLL_INTERVAL : rest;
        nextPolls.put(subject, now.plus(rest.compareTo(MAX_POLL_INTERVAL) > 0 ? MAX_POLL_INTERVAL : rest));
        return switch (callTarget(subject, held -> held.store().readable(held.ref()))) {
            case Readable.Always _ -> {
                done.incrementAndGet();
                save(restore.completedUntil(now.plus(Duration.ofDays(restore.days()))));
                yield true;
            }
            case Readable.Until(Instant end) when restore.days() > restore.requestedDays() -> {
                request(subject, restore.days(), restore.speed());
                save(new ArchiveRestore(subject, restore.begun(), restore.days(), restore.days(), restore.speed(),
                        Optional.of(end)));
                yield pollRestores(subject);
            }
            case Readable.Until(Instant end) -> {
                done.incrementAndGet();
                save(restore.completedUntil(end));
                yield true;
            }
            case Readable.Soon _ -> false;
            // The request was lost, or a former copy has ended meanwhile.
            case Readable.Archived _ -> {
                request(subject, restore.days(), restore.speed());
                yield false;
            }
        };
    }

    private void request(Subject subject, int days, Speed speed) throws ObjectStoreException {
        TargetSpeed targetSpeed = new TargetSpeed(subject.target(), speed);
        if (backoffUntil.getOrDefault(targetSpeed, Instant.MIN).isAfter(clock.instant())) {
            throw new ObjectStoreException.Unavailable("target " + subject.target() + " has just refused a restore",
                    REFUSAL_BACKOFF);
        }
        try {
            callTarget(subject, held -> {
                held.store().restore(held.ref(), days, CloudArchive.Speed.valueOf(speed.name()));
                return subject;
            });
            backoffUntil.remove(targetSpeed);
        } catch (ObjectStoreException.Unavailable e) {
            backoffUntil.put(targetSpeed, clock.instant().plus(REFUSAL_BACKOFF));
            throw e;
        }
    }

    /** A remote object and the store that holds it. */
    private record LocatedObject(CloudStore store, ExactRef ref) {}

    /** Locates the object. One member of a pair is enough, as after disaster recovery from that member. */
    private LocatedObject locate(Subject subject) throws ObjectStoreException {
        return Stream.concat(Stream.of(subject.target()), TargetRecords.members(subject.target()).stream())
                .flatMap(name -> targets.find(name).stream())
                .flatMap(target -> target.find(subject.target(), subject.fingerprint(), subject.key(),
                        Generation.Exact.of(subject.version(), subject.etag().orElse(""))).stream()
                        .map(ref -> new LocatedObject(target.store(), ref)))
                .findFirst().orElseThrow(() -> new ObjectStoreException.Unavailable("the bytes are in target "
                        + subject.target() + ", which this node does not have; add it", REFUSAL_BACKOFF));
    }

    private interface Call<T> {
        T execute(LocatedObject held) throws CloudException;
    }

    private <T> T callTarget(Subject subject, Call<T> call) throws ObjectStoreException {
        String name = subject.target();
        LocatedObject held = locate(subject);
        AlarmSubject alarm = AlarmKind.ARCHIVE_RESTORES.of(name);
        try {
            T answer = call.execute(held);
            alarms.clear(alarm);
            return answer;
        } catch (CloudException.NotFound | CloudException.PreconditionFailed e) {
            deleteRecord(subject);
            throw new ObjectStoreException.Damaged("target " + name + ": " + e.getMessage(), e).inTarget(name);
        } catch (CloudException e) {
            alarms.raise(alarm, "fail, and are tried again: " + e.getMessage());
            throw new ObjectStoreException.Unavailable("target " + name + ": " + e.getMessage(), REFUSAL_BACKOFF, e)
                    .inTarget(name);
        }
    }

    private void save(ArchiveRestore restore) throws ObjectStoreException {
        rows.put(restore.subject().name(), restore);
        cache.put(restore.subject(), restore);
    }

    private Object lockFor(Subject subject) {
        return locks[Math.floorMod(subject.hashCode(), LOCK_STRIPES)];
    }
}
