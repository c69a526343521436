package io.spillway.cluster.api.alarm;

import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The active alarms. Each is logged once, when first raised. They are kept in memory: their causes persist in the
 * journal or a target, and raise them again after a restart. {@link StoredAlarms} keeps those for which that takes long.
 */
public final class AlarmBook {
    /** An operator reads no more than this. Evicting an alarm is safe, because a lasting fault raises it again. */
    static final int MAX_ALARMS = 1000;
    /** The log names at most this many objects with the same fault, such as those of one pack. */
    private static final int MAX_LOGGED_OBJECTS = 10;
    private static final Logger LOG = LoggerFactory.getLogger(AlarmBook.class);

    private final Clock clock;
    private final Map<AlarmSubject, Alarm> active = new LinkedHashMap<>();
    /** The object versions that have alarms, by alarm subject. */
    private final Map<AlarmSubject, Version> versions = new HashMap<>();
    /** The alarm subjects of versions whose remote bytes failed their checksums. */
    private final Set<AlarmSubject> corruptInTarget = new HashSet<>();
    /** Records when each subject was first seen, for {@link #sinceFirstSeen}. */
    private final Map<AlarmSubject, Instant> firstSeen = new HashMap<>();

    /** The subjects of stored kinds that were raised or cleared since they were last stored. */
    private final Set<AlarmSubject> unstored = new HashSet<>();

    /** A version of an object that has an alarm. */
    public record Version(ContainerRef container, Generation generation) {
        private AlarmSubject subject() {
            return AlarmKind.OBJECT.of(generation.key() + " version " + generation.version());
        }
    }

    public AlarmBook(Clock clock) {
        this.clock = clock;
    }

    public synchronized void raise(AlarmSubject subject, String message) {
        if (putAlarm(subject, message)) {
            LOG.warn("{}: {}", subject, message);
        }
    }

    /** Raises the alarm of a target that does not respond. */
    public synchronized void raiseUnreachable(AlarmSubject subject, String message) {
        raise(subject, message);
        active.computeIfPresent(subject,
                (_, alarm) -> new Alarm(subject, message, alarm.since(), alarm.times(), true, null));
    }

    /**
     * Takes all alarms that the caller derives again at each check, and keeps the start time of each while it lasts.
     */
    public synchronized List<Alarm> sinceFirstSeen(List<Alarm> derived) {
        firstSeen.keySet().retainAll(derived.stream().map(Alarm::about).toList());
        return derived.stream().map(alarm -> new Alarm(alarm.about(), alarm.message(),
                firstSeen.computeIfAbsent(alarm.about(), _ -> alarm.since()), alarm.times())).toList();
    }

    /** Adds or updates an alarm, and returns whether it is new. */
    private boolean putAlarm(AlarmSubject subject, String message) {
        noteChange(subject);
        Alarm known = active.get(subject);
        active.put(subject, known == null
                ? new Alarm(subject, message, clock.instant(), 1)
                : new Alarm(subject, message, known.since(), known.times() + 1));
        if (active.size() > MAX_ALARMS) {
            AlarmSubject next = chooseSubjectToEvict();
            active.remove(next);
            versions.remove(next);
            corruptInTarget.remove(next);
        }
        return known == null;
    }

    /**
     * Returns the oldest subject of the largest group of similar alarms, so that one fault in thousands of objects
     * cannot hide another.
     */
    private AlarmSubject chooseSubjectToEvict() {
        Map<String, List<AlarmSubject>> alike = new LinkedHashMap<>();
        active.forEach(
                (subject, alarm) -> alike.computeIfAbsent(groupingKey(alarm), _ -> new ArrayList<>()).add(subject));
        return alike.values().stream().max(Comparator.comparingInt(List::size)).orElseThrow().getFirst();
    }

    private String groupingKey(Alarm alarm) {
        return versions.containsKey(alarm.about()) ? alarm.message() : alarm.subject();
    }

    /** Raises an alarm about the version that an intent is to move. */
    public void raise(Intent move, String message) {
        raise(new Version(move.container(), move.generation()), message);
    }

    /** Raises an alarm about a version. The alarm ends when the version is deleted. */
    public synchronized void raise(Version version, String message) {
        long alike = versions.keySet().stream().map(active::get)
                .filter(other -> other != null && other.message().equals(message)).count();
        versions.put(version.subject(), version);
        if (putAlarm(version.subject(), message) && alike < MAX_LOGGED_OBJECTS) {
            LOG.warn("{}: {}", version.subject(), message);
        }
    }

    /** Raises an alarm about a move whose data is damaged, on the local volumes or in the given target. */
    public synchronized void raiseDamagedSource(Intent move, Optional<String> target, String message) {
        var version = new Version(move.container(), move.generation());
        raise(version, message);
        active.computeIfPresent(version.subject(), (subject, alarm) -> new Alarm(subject, message, alarm.since(),
                alarm.times(), false, target.orElse(null)));
    }

    /** Raises an alarm about a version whose remote copy a read has found corrupt. */
    public synchronized void raiseCorruptInTarget(Version version, String message) {
        corruptInTarget.add(version.subject());
        raise(version, message);
    }

    /** Returns when the version's remote copy was found corrupt, while that alarm stands. */
    public synchronized Optional<Instant> corruptInTargetSince(Version version) {
        return corruptInTarget.contains(version.subject())
                ? find(version.subject()).map(Alarm::since)
                : Optional.empty();
    }

    public void clear(Intent move) {
        clear(new Version(move.container(), move.generation()));
    }

    public void clear(Version version) {
        clear(version.subject());
    }

    public synchronized Optional<Alarm> find(AlarmSubject subject) {
        return Optional.ofNullable(active.get(subject));
    }

    public synchronized List<Version> versionsWithAlarms() {
        return List.copyOf(versions.values());
    }

    private void noteChange(AlarmSubject subject) {
        if (subject.kind().isStored()) {
            unstored.add(subject);
        }
    }

    /** Returns the alarms of stored kinds that have changed since they were stored; a cleared one is empty. */
    synchronized Map<AlarmSubject, Optional<Alarm>> unstoredChanges() {
        return unstored.stream().collect(Collectors.toMap(subject -> subject, this::find));
    }

    synchronized void markStored(AlarmSubject subject, Optional<Alarm> stored) {
        if (find(subject).equals(stored)) {
            unstored.remove(subject);
        }
    }

    /** Makes the alarms of stored kinds equal to these, except for those that have changed since they were stored. */
    synchronized void adopt(Map<AlarmSubject, Alarm> stored) {
        active.keySet().removeIf(
                subject -> subject.kind().isStored() && !stored.containsKey(subject) && !unstored.contains(subject));
        stored.forEach((subject, alarm) -> {
            if (!unstored.contains(subject)) {
                active.putIfAbsent(subject, alarm);
            }
        });
    }

    public synchronized void clear(AlarmSubject subject) {
        noteChange(subject);
        versions.remove(subject);
        corruptInTarget.remove(subject);
        if (active.remove(subject) != null) {
            LOG.info("{}: alarm cleared", subject);
        }
    }

    /** Returns the active alarms, oldest first. Objects with the same fault are merged into one alarm. */
    public synchronized List<Alarm> activeAlarms() {
        Map<String, List<Alarm>> alike = new LinkedHashMap<>();
        for (Alarm alarm : active.values()) {
            alike.computeIfAbsent(groupingKey(alarm), _ -> new ArrayList<>()).add(alarm);
        }
        return alike.values().stream().map(AlarmBook::mergeAlarms).toList();
    }

    private static Alarm mergeAlarms(List<Alarm> alike) {
        Alarm first = alike.getFirst();
        String others = alike.size() == 1 ? "" : " and " + (alike.size() - 1) + " more";
        List<String> names = first.about().names().stream().map(name -> toSingleLine(name) + others).toList();
        return new Alarm(new AlarmSubject(first.kind(), names, first.about().namespace()),
                toSingleLine(first.message()), first.since(), alike.stream().mapToLong(Alarm::times).sum(),
                first.unreachable(), first.damagedSource());
    }

    /** Replaces line breaks, because an alarm is one row of a list and contains names that clients chose. */
    private static String toSingleLine(String text) {
        return text.replaceAll("\\R", "?");
    }
}
