package io.spillway.tier.targets;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the remote objects that reads found missing. Each has an alarm until it returns or is no longer referenced.
 */
final class MissingObjects {
    private static final int PAGE_SIZE = 200;
    /** An alarm whose object cannot be identified expires after this time, unless a read fails again. */
    private static final Duration UNIDENTIFIED_ALARM_TTL = Duration.ofDays(1);
    private static final Logger LOG = LoggerFactory.getLogger(MissingObjects.class);

    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    private final AlarmBook alarms;
    private final TargetWatch.Directory directory;
    private final Clock clock;
    private final Map<MissingObject, FailedRead> missing = new ConcurrentHashMap<>();

    /** A remote object that a read did not find. */
    private record MissingObject(String target, CloudRef ref) {
        boolean matches(Held held) {
            return held.object().key().endsWith(ref.key().value());
        }
    }

    /** The user's object that depends on a missing remote object. */
    private record AffectedVersion(ContainerRef container, ContainerName name, Generation generation) {}

    /**
     * The details of a failed read.
     *
     * @param subject identified by the next check; it stays empty if a restore removed the move's row
     * @param pack the row of a shared pack, found through the subject and remembered after the subject has left it
     */
    private record FailedRead(Optional<AffectedVersion> subject, Optional<PackRow> pack, Instant read) {}

    private record PackRow(ContainerRef container, long id) {}

    MissingObjects(Targets targets, TargetCircuitBreaker breaker, AlarmBook alarms, TargetWatch.Directory directory,
            Clock clock) {
        this.targets = targets;
        this.breaker = breaker;
        this.alarms = alarms;
        this.directory = directory;
        this.clock = clock;
    }

    void add(String target, CloudRef ref) {
        if (missing.size() < TargetWatch.MAX_TRACKED_OBJECTS) {
            missing.merge(new MissingObject(target, ref),
                    new FailedRead(Optional.empty(), Optional.empty(), clock.instant()),
                    (old, now) -> new FailedRead(old.subject(), old.pack(), now.read()));
        }
    }

    void remove(String target, CloudKey key) {
        for (MissingObject missed : List.copyOf(missing.keySet())) {
            if (missed.target().equals(target) && missed.ref().key().equals(key)) {
                missing.remove(missed);
                alarms.clear(alarmSubject(missed));
            }
        }
    }

    List<String> targetNames() {
        return missing.keySet().stream().map(MissingObject::target).toList();
    }

    Map<String, Set<CloudKey>> keysByTarget() {
        return missing.keySet().stream().collect(Collectors.groupingBy(MissingObject::target,
                Collectors.mapping(missed -> missed.ref().key(), Collectors.toSet())));
    }

    void clearAlarmsOfDeletedVersions() throws ObjectStoreException {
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

    /** Looks for the missing objects of the named target again, and raises or clears their alarms. */
    void recheck(String name) {
        for (Map.Entry<MissingObject, FailedRead> each : missing.entrySet()) {
            if (each.getKey().target().equals(name)) {
                tryRecheckMissing(each.getKey(), each.getValue());
            }
        }
    }

    private void tryRecheckMissing(MissingObject missed, FailedRead known) {
        try {
            recheckMissing(missed, known);
        } catch (ObjectStoreException e) {
            LOG.warn("cannot check now whether {} is still missing: {}", alarmSubject(missed), e.getMessage());
        }
    }

    private void recheckMissing(MissingObject missed, FailedRead known) throws ObjectStoreException {
        Optional<AffectedVersion> subject = known.subject().isPresent() ? known.subject() : findAffectedVersion(missed);
        boolean pointed = subject.isPresent() && pointsTo(subject.get(), missed);
        Optional<PackRow> pack = pointed && isShared(missed)
                ? findPackRow(subject.orElseThrow(), missed).or(known::pack)
                : known.pack();
        if (!pointed && isShared(missed)) {
            // The object that the pack is named after has left it, but others may still need it.
            subject = Optional.empty();
        }
        boolean wanted = subject.isPresent()
                ? pointed
                : known.read().plus(UNIDENTIFIED_ALARM_TTL).isAfter(clock.instant())
                        && (pack.isEmpty() || hasVersions(pack.get(), missed));
        AlarmSubject alarm = alarmSubject(missed);
        Optional<Target> target = targets.find(missed.target()).or(() -> targets.findReadOnly(missed.target()));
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
            missing.put(missed, new FailedRead(subject, pack, known.read()));
            alarms.raise(alarm,
                    ("is missing or was replaced, so that reads of %s fail; put it back (%s), or try spillway target"
                            + " extract.")
                            .formatted(subject.map(found -> found.name() + "/" + found.generation().key())
                                    .map(name -> isShared(missed) ? name + " and the other objects in this pack" : name)
                                    .orElse("an object"), e.getMessage())
                            + " In a versioned bucket, it may hold only older versions."
                            + " Delete only objects or versions whose GET still fails"
                            + (pointed || pack.isPresent()
                                    ? ""
                                    : ": after they are replaced, this alarm can last another day")
                            + undeleteAdvice(target.get(), missed.ref().key()));
        } catch (CloudException e) {
            breaker.recordFailure(target.get(), e);
        }
    }

    private static AlarmSubject alarmSubject(MissingObject missed) {
        return AlarmKind.OBJECT.of(missed.ref().key() + " in target " + missed.target());
    }

    private static boolean isShared(MissingObject missed) {
        return PackName.of(missed.ref().key()).filter(PackName::isShared).isPresent();
    }

    private Optional<PackRow> findPackRow(AffectedVersion subject, MissingObject missed) throws ObjectStoreException {
        return directory.objects().findByVersion(subject.container(), subject.generation().version())
                .filter(missed::matches).map(held -> new PackRow(subject.container(), held.id()));
    }

    /** Returns whether versions still need the pack. Its key is compared because a deleted row's ID is reused. */
    private boolean hasVersions(PackRow pack, MissingObject missed) throws ObjectStoreException {
        return directory.candidates().container(pack.container()).isPresent() && directory.objects()
                .find(pack.container(), pack.id()).filter(held -> missed.matches(held) && held.versions() > 0)
                .isPresent();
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

    private String undeleteAdvice(Target target, CloudKey key) {
        try {
            return target.store().undeleteAdvice(key).map(advice -> ". The pack is not lost yet: " + advice).orElse("");
        } catch (CloudException e) {
            breaker.recordFailure(target, e);
            return "";
        }
    }
}
