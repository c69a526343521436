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
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.alarm.AlarmBook;
import io.spillway.tier.archive.ArchiveRestore.Subject;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.target.Target;
import io.spillway.tier.target.Targets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The restores of remote objects, each in a text that all nodes have: whichever of them a client asks, all tell the same. Each is
 * asked for once, and then the node that works asks the target whether it is done, at first often and later every half an hour.
 */
public final class ArchiveRestores {
    /** An archive of a hundred million small objects has 25,000 packs. */
    private static final int MOST = 200_000;
    private static final int BYTES = 1000;
    /**
     * For so long copies are asked for that the appliance reads itself: those that are wanted together may be very many. A
     * slower restore costs less, and whoever is in a hurry has asked for a faster one before.
     */
    private static final int DAYS = 7;
    /** How long such a copy stays. */
    public static final Duration KEPT = Duration.ofDays(DAYS);
    private static final Speed SPEED = Speed.BULK;
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveRestores.class);
    private static final Duration FIRST_LOOK = Duration.ofSeconds(5);
    private static final Duration LONGEST_REST = Duration.ofMinutes(30);
    /** After a refusal nothing more is asked of the target for a while: thousands of objects may wait for the same. */
    private static final Duration REFUSED = Duration.ofMinutes(1);
    /** Each time costs a listing in a target that needs it. */
    private static final Duration EXPIRE_EVERY = Duration.ofHours(6);
    private static final long NEARLY_A_DAY = 22;
    private static final int LOCKS = 64;
    /** To read all of them again takes so much of the time at most. */
    private static final int PART_READING = 20;

    private final Targets targets;
    private final AlarmBook alarms;
    private final InstantSource clock;
    private final TypedTable<ArchiveRestore> rows;
    /** All of them, as they were when they were last read here, with what this node has changed since. */
    private final Map<Subject, ArchiveRestore> known = new ConcurrentHashMap<>();
    private volatile Instant nextExpiry = Instant.MIN;
    private long readAgain = System.nanoTime();
    /** When the target is to be asked again whether a restore is done; at once after a start. */
    private final Map<Subject, Instant> looks = new ConcurrentHashMap<>();
    /** Until when nothing is asked of a target at a speed that it refused; S3 refuses the quickest one when many want it. */
    private final Map<Quickness, Instant> refused = new ConcurrentHashMap<>();
    private final AtomicLong done = new AtomicLong();
    private final AtomicBoolean doneAside = new AtomicBoolean();
    /** Those that are known take an eighth of the memory at most. */
    private final int most = (int) Math.min(MOST, Runtime.getRuntime().maxMemory() / 8 / BYTES);
    private final Object[] locks = IntStream.range(0, LOCKS).mapToObj(_ -> new Object()).toArray();

    private record Quickness(String target, Speed speed) {}

    public ArchiveRestores(Targets targets, AlarmBook alarms, InstantSource clock, KeptTexts texts) {
        this.targets = targets;
        this.alarms = alarms;
        this.clock = clock;
        this.rows = ArchiveRestore.ROWS.in(texts);
    }

    /** What is known of the remote object that this copy is in; nobody is asked. */
    public Optional<Restoration> find(RemoteCopy copy) {
        return find(Subject.of(copy)).map(ArchiveRestores::told);
    }

    /**
     * Has it made readable for so many days at least, as a client wishes. Answers what there was before. Clients have half of
     * the room, so that recalls find some.
     */
    public Optional<Restoration> ask(RemoteCopy copy, int days, Speed speed) throws ObjectStoreException {
        requireRoom(Subject.of(copy), most / 2);
        return ask(Subject.of(copy), days, speed).map(ArchiveRestores::told);
    }

    /** The same for a recall, which has all of the room. */
    public void hurry(RemoteCopy copy, Speed speed) throws ObjectStoreException {
        ask(Subject.of(copy), DAYS, speed);
    }

    /** The same for bytes that are read only later, if they need it. Recalls and clients find room beside these. */
    public void ahead(RemoteCopy copy) throws ObjectStoreException {
        Subject subject = Subject.of(copy);
        if (find(subject).isEmpty() && isNeeded(copy)) {
            requireRoom(subject, most / 2 - most / 8);
            ask(subject, DAYS, SPEED);
        }
    }

    /** Whether it can be read now; if nobody has asked for that yet, this does. */
    public boolean prepare(RemoteCopy copy) throws ObjectStoreException {
        return prepare(Subject.of(copy));
    }

    /** The same of a whole remote object. */
    public boolean prepare(RemoteObject remote) throws ObjectStoreException {
        return prepare(Subject.of(remote));
    }

    /**
     * Whether bytes have to be restored before they are read. Of two targets, the one that reads at once may be lost or away, and
     * a target may have got its class after the bytes came. So that is known only once somebody reads.
     */
    public boolean isNeeded(RemoteCopy copy) throws ObjectStoreException {
        Subject subject = Subject.of(copy);
        if (find(subject).isPresent()) {
            return true;
        }
        if (!hasArchiveClass(copy.target())) {
            return false;
        }
        Held held = held(subject);
        try (CloudContent _ = held.store().open(held.ref().ref(), ReadRange.of(copy.offset(), 1))) {
            return false;
        } catch (CloudException.Archived _) {
            return true;
        } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt _) {
            // Whoever reads it is told what is wrong.
            return false;
        } catch (CloudException e) {
            throw new ObjectStoreException.Unavailable("target " + copy.target() + ": " + e.getMessage(), REFUSED, e)
                    .inTarget(copy.target());
        }
    }

    /** Whether a target, or a member of a pair, stores new objects in a class that may need a restore. */
    public boolean hasArchiveClass(String target) {
        return TargetRecords.members(target).stream().flatMap(name -> targets.find(name).stream())
                .anyMatch(member -> ObjectStat.mayArchive(member.storageClass()));
    }

    private boolean prepare(Subject subject) throws ObjectStoreException {
        if (find(subject).isEmpty()) {
            ask(subject, DAYS, SPEED);
        }
        return find(subject).flatMap(ArchiveRestore::end).isPresent();
    }

    /** How many the targets are at. */
    public long underWay() {
        return known().values().stream().filter(restore -> restore.end().isEmpty()).count();
    }

    /** How many this target is at, alone or as one of a pair. */
    public long underWay(String target) {
        return known().values().stream().filter(
                restore -> restore.end().isEmpty()
                        && TargetRecords.members(restore.subject().target()).contains(target))
                .count();
    }

    /** How many have been done since the start. */
    public long done() {
        return done.get();
    }

    /** Another node has found that some are done. */
    public void doneElsewhere() {
        done.incrementAndGet();
    }

    /** The object's bytes are here again, so that nobody needs what was restored for it alone. */
    public void recalled(RemoteCopy copy) {
        boolean shared = targets.find(copy.target())
                .filter(target -> target.fingerprint().equals(copy.fingerprint()))
                .flatMap(target -> PackName.of(target.cloudKey(copy.key()))).filter(PackName::isShared).isPresent();
        if (!shared) {
            forget(Subject.of(copy));
        }
    }

    /** One that stays by mistake is over some day. */
    private void forget(Subject subject) {
        known.remove(subject);
        looks.remove(subject);
        try {
            if (rows.contains(subject.name())) {
                rows.delete(subject.name());
            }
        } catch (ObjectStoreException e) {
            LOG.warn("the restore of {} is forgotten later: {}", subject.key(), e.getMessage());
        }
    }

    /** Other nodes add some too. */
    private synchronized Map<Subject, ArchiveRestore> known() {
        long begun = System.nanoTime();
        if (begun - readAgain >= 0) {
            Set<Subject> found = new HashSet<>();
            Map<Subject, ArchiveRestore> before = new HashMap<>(known);
            rows.forEach((_, restore) -> {
                Subject subject = restore.subject();
                found.add(subject);
                refresh(subject, before.get(subject), restore);
            });
            // What was added meanwhile is not old.
            before.keySet().removeAll(found);
            before.forEach(known::remove);
            long now = System.nanoTime();
            readAgain = now + PART_READING * (now - begun);
        }
        return known;
    }

    private static Restoration told(ArchiveRestore restore) {
        return restore.end().<Restoration>map(Restoration.Done::new).orElseGet(Restoration.UnderWay::new);
    }

    private Optional<ArchiveRestore> find(Subject subject) {
        ArchiveRestore cached = known.get(subject);
        Optional<ArchiveRestore> found = rows.find(subject.name()).filter(restore -> !restore.isOver(clock.instant()));
        found.ifPresent(restore -> refresh(subject, cached, restore));
        return found;
    }

    /** Caches a read, unless the entry has changed since the read began. */
    private void refresh(Subject subject, @Nullable ArchiveRestore before, ArchiveRestore read) {
        known.compute(subject, (_, now) -> Objects.equals(now, before) ? read : now);
    }

    private Optional<ArchiveRestore> ask(Subject subject, int days, Speed speed) throws ObjectStoreException {
        synchronized (lock(subject)) {
            Optional<ArchiveRestore> before = find(subject);
            Instant now = clock.instant();
            if (before.isEmpty()) {
                requireRoom(subject, most);
                request(subject, days, speed);
                keep(new ArchiveRestore(subject, now, days, days, speed, Optional.empty()));
                lookAside(subject);
            } else if (before.get().end().isPresent()) {
                // Others in the same pack may want it for longer than this one does. Who asks for one after the other does not
                // mean a few hours more.
                if (now.plus(Duration.ofHours(days * NEARLY_A_DAY)).isAfter(before.get().end().get())) {
                    request(subject, days, speed);
                    keep(new ArchiveRestore(subject, now, days, days, speed, before.get().end()));
                    lookAside(subject);
                }
            } else if (speed.compareTo(before.get().speed()) > 0) {
                request(subject, Math.max(days, before.get().asked()), speed);
                keep(before.get().wanted(days, speed));
            } else if (days > before.get().days()) {
                keep(before.get().wanted(days, before.get().speed()));
            }
            return before;
        }
    }

    private void requireRoom(Subject subject, int room) throws ObjectStoreException {
        Map<Subject, ArchiveRestore> all = known();
        if (all.size() < room || all.containsKey(subject)) {
            return;
        }
        if (underWay() >= room) {
            throw new ObjectStoreException.Unavailable(room + " restores are under way; more can be asked for when"
                    + " some of them are done", LONGEST_REST);
        }
        if (all.size() >= most) {
            // The targets know those that are done as well.
            all.values().stream().filter(restore -> restore.end().isPresent()).findAny()
                    .ifPresent(restore -> forget(restore.subject()));
        }
    }

    /** Asks the targets whether they are done, where it is time to. Answers whether some are. */
    public boolean look() {
        Instant now = clock.instant();
        boolean done = doneAside.getAndSet(false);
        for (ArchiveRestore restore : known().values()) {
            Subject subject = restore.subject();
            if (restore.isOver(now)) {
                synchronized (lock(subject)) {
                    if (find(subject).isEmpty()) {
                        forget(subject);
                    }
                }
            } else if (restore.end().isEmpty() && !looks.getOrDefault(subject, Instant.EPOCH).isAfter(now)) {
                synchronized (lock(subject)) {
                    try {
                        done |= look(subject);
                    } catch (ObjectStoreException _) {
                        // It has become an alarm, and is looked at again.
                    }
                }
            }
        }
        return done;
    }

    /** Has the targets remove restored copies whose time is over, a few times a day. */
    public void expireCopies() {
        Instant now = clock.instant();
        if (now.isBefore(nextExpiry)) {
            return;
        }
        nextExpiry = now.plus(EXPIRE_EVERY);
        for (Target target : targets.names().stream().flatMap(name -> targets.find(name).stream()).toList()) {
            String alarm = "restored copies in target " + target.name();
            try {
                target.store().expireRestores();
                alarms.clear(alarm);
            } catch (CloudException e) {
                nextExpiry = now.plus(LONGEST_REST);
                // An outage has an alarm of its own.
                if (!(e instanceof CloudException.Unavailable)) {
                    alarms.raise(alarm, "cannot be deleted, and stay on the bill: " + e.getMessage());
                }
            }
        }
    }

    /** Whoever asked does not wait for it, and the next look at all tells that it is done. */
    private void lookAside(Subject subject) throws ObjectStoreException {
        if (look(subject)) {
            doneAside.set(true);
        }
    }

    private boolean look(Subject subject) throws ObjectStoreException {
        Optional<ArchiveRestore> found = find(subject);
        if (found.isEmpty()) {
            return false;
        }
        ArchiveRestore restore = found.get();
        Instant now = clock.instant();
        Duration rest = Duration.between(restore.begun(), now).dividedBy(4);
        rest = rest.compareTo(FIRST_LOOK) < 0 ? FIRST_LOOK : rest;
        looks.put(subject, now.plus(rest.compareTo(LONGEST_REST) > 0 ? LONGEST_REST : rest));
        return switch (call(subject, held -> held.store().readable(held.ref()))) {
            case Readable.Always _ -> {
                done.incrementAndGet();
                keep(restore.done(now.plus(Duration.ofDays(restore.days()))));
                yield true;
            }
            case Readable.Until(Instant end) when restore.days() > restore.asked() -> {
                request(subject, restore.days(), restore.speed());
                keep(new ArchiveRestore(subject, restore.begun(), restore.days(), restore.days(), restore.speed(),
                        Optional.of(end)));
                yield look(subject);
            }
            case Readable.Until(Instant end) -> {
                done.incrementAndGet();
                keep(restore.done(end));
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
        Quickness quickness = new Quickness(subject.target(), speed);
        if (refused.getOrDefault(quickness, Instant.MIN).isAfter(clock.instant())) {
            throw new ObjectStoreException.Unavailable("target " + subject.target() + " has just refused a restore",
                    REFUSED);
        }
        try {
            call(subject, held -> {
                held.store().restore(held.ref(), days, CloudArchive.Speed.valueOf(speed.name()));
                return subject;
            });
            refused.remove(quickness);
        } catch (ObjectStoreException.Unavailable e) {
            refused.put(quickness, clock.instant().plus(REFUSED));
            throw e;
        }
    }

    /** A remote object where it stands. */
    private record Held(CloudStore store, ExactRef ref) {}

    /** Of two targets one is enough, such as after a restore of the node from that one. */
    private Held held(Subject subject) throws ObjectStoreException {
        return Stream.concat(Stream.of(subject.target()), TargetRecords.members(subject.target()).stream())
                .flatMap(name -> targets.find(name).stream())
                .flatMap(target -> target.find(subject.target(), subject.fingerprint(), subject.key(),
                        Generation.Exact.of(subject.version(), subject.etag().orElse(""))).stream()
                        .map(ref -> new Held(target.store(), ref)))
                .findFirst().orElseThrow(() -> new ObjectStoreException.Unavailable("the bytes are in target "
                        + subject.target() + ", which this node does not have; add it", REFUSED));
    }

    private interface Call<T> {
        T make(Held held) throws CloudException;
    }

    private <T> T call(Subject subject, Call<T> call) throws ObjectStoreException {
        String name = subject.target();
        Held held = held(subject);
        String alarm = "restores in target " + name;
        try {
            T answer = call.make(held);
            alarms.clear(alarm);
            return answer;
        } catch (CloudException.NotFound | CloudException.PreconditionFailed e) {
            forget(subject);
            throw new ObjectStoreException.Damaged("target " + name + ": " + e.getMessage(), e).inTarget(name);
        } catch (CloudException e) {
            alarms.raise(alarm, "fail, and are tried again: " + e.getMessage());
            throw new ObjectStoreException.Unavailable("target " + name + ": " + e.getMessage(), REFUSED, e)
                    .inTarget(name);
        }
    }

    private void keep(ArchiveRestore restore) throws ObjectStoreException {
        rows.put(restore.subject().name(), restore);
        known.put(restore.subject(), restore);
    }

    private Object lock(Subject subject) {
        return locks[Math.floorMod(subject.hashCode(), LOCKS)];
    }
}
