package io.spillway.tier.target;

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
import io.spillway.tier.alarm.AlarmBook;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at each target from time to time, so that an operator hears of a fault before users do: one small read proves
 * that it is there and ours. What reads have missed in a target is an alarm until it is back, or nothing points to it.
 */
public final class TargetWatch {
    /** Some hundred small reads a day for each target. */
    public static final Duration EVERY = Duration.ofMinutes(5);
    /** Between two looks that failed reads have asked for. */
    private static final Duration LEAST = Duration.ofSeconds(5);
    /** While moves stand still, or a target does not answer. */
    private static final Duration SOON = Duration.ofSeconds(30);
    /** The small file comes sooner, also from far away. */
    private static final Duration SILENT = Duration.ofSeconds(10);
    private static final Duration ALARMING = Duration.ofMinutes(1);
    /** An operator who has lost more will not read them one by one. */
    private static final int REMEMBERED = 200;
    private static final int PAGE = 200;
    /** An alarm of which nobody can tell whether its object still exists goes then, unless a read fails again. */
    private static final Duration UNNAMED = Duration.ofDays(1);
    private static final Logger LOG = LoggerFactory.getLogger(TargetWatch.class);

    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    private final AlarmBook alarms;
    private final Directory directory;
    private final Clock clock;
    private final LongSupplier nanos;
    /** Those under way, at most one of each target. */
    private final Map<String, Look> looks = new ConcurrentHashMap<>();
    private final Map<Missed, Known> missing = new ConcurrentHashMap<>();
    private final Semaphore asked = new Semaphore(0);
    /** Copies in targets of pairs that reads have missed. */
    private final Map<String, Set<CloudKey>> copies = new ConcurrentHashMap<>();
    /** Reads that got no answer since the last look, of each target. */
    private final Map<String, Integer> unanswered = new ConcurrentHashMap<>();

    private record Look(Thread thread, Instant since, long begun) {}

    /** Where it is looked up which object's bytes are missing. */
    public record Directory(Candidates candidates, Transitions transitions, Metachunks metachunks) {}

    /** What a read did not find. */
    private record Missed(String target, CloudRef ref) {}

    /** The object that it was read for. */
    private record Subject(ContainerRef container, ContainerName name, Generation generation) {}

    /**
     * What is known of it.
     *
     * @param subject found at the next look; empty for ever after a restore that took the move's row away
     */
    private record Known(Optional<Subject> subject, Instant read) {}

    /** @param nanos the clock that only goes on */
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
     * Until the next look is due, or a read has failed.
     *
     * @param standStill whether moves make no headway: then a target may not answer, and is asked soon
     */
    public void rest(BooleanSupplier standStill) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(LEAST.toMillis());
        for (Duration rested = LEAST; rested.compareTo(EVERY) < 0; rested = rested.plus(LEAST)) {
            if (asked.tryAcquire(LEAST.toMillis(), TimeUnit.MILLISECONDS)) {
                asked.drainPermits();
                return;
            }
            if (rested.compareTo(SOON) >= 0 && (standStill.getAsBoolean() || !looks.isEmpty())) {
                return;
            }
        }
    }

    /** Has the next look come soon. */
    public void ask() {
        asked.release();
    }

    /**
     * Looks at every target, again for what was missing, and whether the objects that have alarms are still there. It waits for no
     * target that does not answer: that look goes on by itself, and becomes an alarm.
     */
    public void look() throws ObjectStoreException {
        Set<String> names = new TreeSet<>(targets.names());
        names.addAll(breaker.used());
        missing.keySet().forEach(missed -> names.add(missed.target()));
        try {
            // One that is under way may have begun before its target was mended.
            await();
            names.forEach(name -> looks.computeIfAbsent(name, this::begin));
            await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return;
        }
        // One that ends now clears its alarm behind this.
        names.forEach(name -> looks.computeIfPresent(name, (_, look) -> {
            if (nanos.getAsLong() - look.begun >= ALARMING.toNanos()) {
                alarms.raiseUnreachable("target " + name,
                        "does not answer" + breaker.here() + " since " + look.since.truncatedTo(ChronoUnit.SECONDS)
                                + "; moves to and from it and reads of objects that are only there wait");
            }
            return look;
        }));
        for (AlarmBook.Version version : alarms.versions()) {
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

    private void await() throws InterruptedException {
        for (Look look : looks.values()) {
            Duration left = SILENT.minusNanos(nanos.getAsLong() - look.begun);
            if (left.isPositive()) {
                boolean _ = look.thread.join(left);
            }
        }
    }

    /** Each target has a thread of its own, since one that hangs must not keep the others from being looked at. */
    private Look begin(String name) {
        long begun = nanos.getAsLong();
        Thread thread = Thread.ofPlatform().daemon().name("tiering-watch-" + name).unstarted(() -> {
            try {
                targets.find(name).ifPresentOrElse(this::look, () -> breaker.forget(name));
                for (Map.Entry<Missed, Known> each : missing.entrySet()) {
                    if (each.getKey().target().equals(name)) {
                        lookAgainIfPossible(each.getKey(), each.getValue());
                    }
                }
            } catch (RuntimeException e) {
                LOG.error("a check of target {} failed because of an internal error", name, e);
            } finally {
                looks.remove(name);
                if (nanos.getAsLong() - begun >= ALARMING.toNanos() && !breaker.pauses(name)) {
                    alarms.clear("target " + name);
                }
            }
        });
        thread.start();
        return new Look(thread, clock.instant(), begun);
    }

    private void lookAgainIfPossible(Missed missed, Known known) {
        try {
            lookAgain(missed, known);
        } catch (ObjectStoreException e) {
            LOG.warn("whether {} is still missed cannot be determined now: {}", alarm(missed), e.getMessage());
        }
    }

    /** Since when a target owes an answer; empty if it gives them in time, or was not asked. */
    public Optional<Instant> silentSince(String target) {
        return Optional.ofNullable(looks.get(target))
                .filter(look -> nanos.getAsLong() - look.begun >= SILENT.toNanos()).map(Look::since);
    }

    /**
     * A paused target is asked by the breaker, when its pause is over. Where a look fails, the reads before it count too: each call
     * to a target that hangs takes minutes.
     */
    private void look(Target target) {
        int reads = Objects.requireNonNullElse(unanswered.remove(target.name()), 0);
        for (int tried = 0; tried < TargetCircuitBreaker.PATIENCE && breaker.admits(target); tried++) {
            try {
                target.ownership().prove();
                breaker.answered(target);
                // Its alarm goes also when nothing waits to be sent there any more.
                boolean _ = breaker.hasRoom(target, 0);
                return;
            } catch (CloudException e) {
                breaker.failed(target, e);
                for (; reads > 0 && tried < TargetCircuitBreaker.PATIENCE - 1; reads--, tried++) {
                    breaker.failed(target, e);
                }
            }
        }
    }

    private void lookAgain(Missed missed, Known known) throws ObjectStoreException {
        Optional<Subject> subject = known.subject().isPresent() ? known.subject() : subjectOf(missed);
        boolean pointed = subject.isPresent() && pointsTo(subject.get(), missed);
        if (!pointed && isShared(missed)) {
            // Named after one object, and still needed by others.
            subject = Optional.empty();
        }
        boolean wanted = subject.isPresent() ? pointed : known.read().plus(UNNAMED).isAfter(clock.instant());
        String alarm = alarm(missed);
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
            missing.put(missed, new Known(subject, known.read()));
            alarms.raise(alarm,
                    "is missing or was replaced, so that reads of %s fail; put it back (%s), try spillway target extract, or delete that"
                            .formatted(subject.map(found -> found.name() + "/" + found.generation().key())
                                    .map(name -> isShared(missed) ? name + " and the other objects in this pack" : name)
                                    .orElse("an object"), e.getMessage())
                            + " object if you do not need it. Spillway keeps the pointer"
                            + undeleteAdvice(target.get(), missed.ref().key()));
        } catch (CloudException e) {
            breaker.failed(target.get(), e);
        }
    }

    private static String alarm(Missed missed) {
        return "object " + missed.ref().key() + " in target " + missed.target();
    }

    private static boolean isShared(Missed missed) {
        return PackName.of(missed.ref().key()).filter(PackName::isShared).isPresent();
    }

    private Optional<Subject> subjectOf(Missed missed) throws ObjectStoreException {
        List<ContainerEntry> page = directory.candidates().containers(Optional.empty(), PAGE);
        while (!page.isEmpty()) {
            for (ContainerEntry container : page) {
                try {
                    Optional<Generation> version = versionOf(missed.ref().key(), container);
                    if (version.isPresent()) {
                        return Optional.of(new Subject(container.ref(), container.name(), version.get()));
                    }
                } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                    LOG.warn("bucket {} cannot be searched for a missing object: {}", container.name(),
                            e.getMessage());
                }
            }
            page = directory.candidates().containers(Optional.of(page.getLast().name()), PAGE);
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

    private boolean pointsTo(Subject subject, Missed missed) throws ObjectStoreException {
        return metachunks(subject.container(), subject.generation()).orElse(List.of()).stream()
                .map(Metachunks.Metachunk::location)
                .anyMatch(location -> location instanceof Location.Remote(var copy)
                        && copy.key().endsWith(missed.ref().key().value())
                        && missed.ref().generation()
                                .equals(io.spillway.cloud.api.Generation.Exact.of(copy.version(),
                                        copy.etag().orElse(""))));
    }

    /** Empty if the version is gone, also with its bucket. */
    private Optional<List<Metachunks.Metachunk>> metachunks(ContainerRef container, Generation version)
            throws ObjectStoreException {
        return directory.candidates().container(container).isPresent()
                ? directory.metachunks().of(container, version)
                : Optional.empty();
    }

    /** The same reader, whose failures are heard of here; of a pair also those that the other copy makes good. */
    public CloudReader watched(String target, CloudReader given) {
        CloudReader reader = given instanceof PairedReader pair
                ? pair.telling((member, key) -> damaged(TargetRecords.members(target).get(member), key))
                : given;
        return new ForwardingCloudReader(reader) {
            @Override
            public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
                try {
                    return reader.open(ref, range);
                } catch (CloudException e) {
                    failed(new Missed(target, ref), e);
                    throw e;
                }
            }
        };
    }

    private String undeleteAdvice(Target target, CloudKey key) {
        try {
            return target.store().undeleteAdvice(key).map(advice -> ". The pack is not lost yet: " + advice).orElse("");
        } catch (CloudException e) {
            breaker.failed(target, e);
            return "";
        }
    }

    private void damaged(String target, CloudKey key) {
        Set<CloudKey> missed = copies.computeIfAbsent(target, _ -> ConcurrentHashMap.newKeySet());
        if (missed.size() < REMEMBERED) {
            missed.add(key);
        }
        alarms.raise(copies(target),
                "reads did not find %s there, or found other bytes, and went on with the copy in the"
                        .formatted(key)
                        + " other target of its pair. To repair such copies, run: spillway target audit "
                        + target);
    }

    /**
     * Whether a read has missed a copy in a target of a pair, or found other bytes there, since an audit was through. Then the audit
     * reads all of it: the digest may be in order.
     */
    public boolean hasMissed(String target, CloudKey key) {
        return copies.getOrDefault(target, Set.of()).contains(key);
    }

    /** The objects that reads have found missing or replaced, by target. */
    public Map<String, Set<CloudKey>> failedReads() {
        return missing.keySet().stream().collect(Collectors.groupingBy(Missed::target,
                Collectors.mapping(missed -> missed.ref().key(), Collectors.toSet())));
    }

    /** An audit has read the object, so earlier reads say nothing about it any more. */
    public void verified(String target, CloudKey key) {
        for (Missed missed : List.copyOf(missing.keySet())) {
            if (missed.target().equals(target) && missed.ref().key().equals(key)) {
                missing.remove(missed);
                alarms.clear(alarm(missed));
            }
        }
    }

    /** An audit has proven the copies in a target, or tells itself what is wrong with them. */
    public void audited(String target) {
        copies.remove(target);
        alarms.clear(copies(target));
    }

    /** The subject of the alarm about copies that reads have missed in a target of a pair. An audit clears it. */
    private static String copies(String target) {
        return "copies in target " + target;
    }

    private void failed(Missed missed, CloudException why) {
        switch (why) {
            case CloudException.NotFound _,CloudException.PreconditionFailed _,CloudException.Corrupt _ -> {
                if (missing.size() < REMEMBERED) {
                    missing.merge(missed, new Known(Optional.empty(), clock.instant()),
                            (old, now) -> new Known(old.subject(), now.read()));
                }
            }
            case CloudException.Archived _ -> {
                return;
            }
            case CloudException.Unavailable _ -> unanswered.merge(missed.target(), 1, Integer::sum);
            case CloudException.AccessDenied _,CloudException.Refused _,CloudException.OutcomeUnknown _ -> {
                // A look at the target tells what it is.
            }
        }
        asked.release();
    }
}
