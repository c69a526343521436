package io.spillway.tier.targets;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.line.pace.Backoff;

/**
 * Pauses a failing target. It opens, with one alarm, after {@value #FAILURE_THRESHOLD} consecutive failures, or at once
 * on a denial or refusal. After the pause, one probe without user data closes it or doubles the pause. The probe reads
 * the owner marker, and after a denial also writes, since credentials or a full disk may allow only reads. A failure
 * never counts against the object being moved.
 */
public final class TargetCircuitBreaker {
    /** A single timeout is normal; three in a row are not. */
    static final int FAILURE_THRESHOLD = 3;
    static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    /** This bounds how long an operator waits after repairing a target. */
    static final Duration MAX_PAUSE = Duration.ofMinutes(5);

    private final Clock clock;
    private final AlarmBook alarms;
    private final Supplier<Optional<String>> nodeLabel;
    private final Map<String, State> states = new ConcurrentHashMap<>();
    private final FreeSpaceReserve reserve;

    /**
     * A target's breaker state.
     *
     * @param pause the current or next pause
     * @param denied whether it has denied or refused a request since its last successful upload
     */
    private record State(int failures, Duration pause, boolean denied, Optional<Instant> pausedSince) {
        static final State HEALTHY = new State(0, FIRST_PAUSE, false, Optional.empty());

        /**
         * Returns whether the pause has ended. A clock that was set back also ends it, or it could last indefinitely.
         */
        boolean isPauseOver(Instant now) {
            return pausedSince.filter(since -> !now.isBefore(since) && now.isBefore(since.plus(pause))).isEmpty();
        }
    }

    /**
     * @param nodeLabel this node's name for alarms, since a fault such as an unmounted folder may affect only this node
     */
    public TargetCircuitBreaker(Clock clock, AlarmBook alarms, Supplier<Optional<String>> nodeLabel) {
        this.clock = clock;
        this.alarms = alarms;
        this.reserve = new FreeSpaceReserve(alarms);
        this.nodeLabel = nodeLabel;
    }

    /**
     * Returns whether the target may be used. After a pause, the first caller probes it, and concurrent callers get
     * false.
     */
    public boolean admits(Target target) {
        State state = states.getOrDefault(target.name(), State.HEALTHY);
        if (state.pausedSince().isEmpty()) {
            return true;
        }
        Instant now = clock.instant();
        if (!state.isPauseOver(now)) {
            return false;
        }
        var probing = new State(state.failures(), new Backoff(state.pause(), MAX_PAUSE).after(2), state.denied(),
                Optional.of(now));
        return states.replace(target.name(), state, probing) && probe(target, probing);
    }

    /**
     * Returns whether the target has space for these bytes. Some space is reserved for backups: garbage is deleted only
     * after a new backup, so a full target would otherwise stay full.
     */
    public boolean hasFreeSpace(Target target, long bytes) {
        for (Target member : target.members()) {
            if (!admits(member)) {
                return false;
            }
            try {
                Optional<CloudStore.Room> room = member.store().room();
                if (room.isPresent() && !reserve.hasFreeSpace(member, room.get(), bytes)) {
                    return false;
                }
            } catch (CloudException e) {
                recordFailure(member, e);
                return false;
            }
        }
        return true;
    }

    public void recordFailure(Target target, CloudException fault) {
        switch (fault) {
            case CloudException.AccessDenied denied -> pause(target, denied, FIRST_PAUSE, true);
            // An archived object says nothing about the target's health.
            case CloudException.Archived _ -> {
            }
            case CloudException.Refused refused -> pause(target, refused, FIRST_PAUSE, true);
            case CloudException.Unavailable away -> countFailure(target, away, away.retryAfter());
            case CloudException.OutcomeUnknown unknown -> countFailure(target, unknown, FIRST_PAUSE);
            case CloudException.NotFound _,CloudException.PreconditionFailed _,CloudException.Corrupt _ -> {
            }
        }
    }

    /** Records a successful upload, which closes the breaker. */
    public void recordUpload(Target target) {
        State before = states.put(target.name(), State.HEALTHY);
        if (before != null && !before.equals(State.HEALTHY)) {
            alarms.clear(alarmSubject(target));
        }
    }

    /**
     * Records a successful read or deletion. It does not clear a denial, because the target may still refuse uploads.
     */
    public void recordResponse(Target target) {
        if (!states.getOrDefault(target.name(), State.HEALTHY).denied()) {
            recordUpload(target);
        }
    }

    /** Returns whether the target is paused, without calling it. */
    public boolean isPaused(String name) {
        State state = states.getOrDefault(name, State.HEALTHY);
        return state.pausedSince().isPresent() && !state.isPauseOver(clock.instant());
    }

    /** The alarm of a target that is out of service. A pair is out of service only if both of its targets are. */
    public Optional<String> describeOutage(Targets targets, String name) {
        List<Optional<Alarm>> standing = targets.find(name).map(target -> target.members().stream().map(Target::name))
                .orElseGet(() -> Stream.of(name)).map(member -> alarms.find(AlarmKind.TARGET.of(member))).toList();
        return standing.getFirst().filter(_ -> standing.stream().allMatch(Optional::isPresent))
                .map(alarm -> alarm.subject() + ": " + alarm.message());
    }

    /** Returns the targets used since startup, including pairs, which no configuration lists. */
    public Set<String> usedTargets() {
        return Set.copyOf(states.keySet());
    }

    /** Drops the state and alarms of a removed target. */
    void remove(String name) {
        reserve.remove(name);
        if (states.remove(name) != null) {
            alarms.clear(AlarmKind.TARGET.of(name));
        }
    }

    /** Ends a pause after an operator's repair. The next use probes the target. */
    public void retry(String name) {
        states.computeIfPresent(name, (_, state) -> state.pausedSince().isEmpty()
                ? state
                : new State(state.failures(), FIRST_PAUSE, state.denied(), Optional.of(Instant.EPOCH)));
    }

    private boolean probe(Target target, State probing) {
        try {
            target.ownership().verify();
            if (probing.denied()) {
                target.verifyWritable();
            }
            // The denial may concern another operation, so keep the longer pause until an upload succeeds.
            states.put(target.name(), probing.denied()
                    ? new State(0, probing.pause(), true, Optional.empty())
                    : State.HEALTHY);
            alarms.clear(alarmSubject(target));
            return true;
        } catch (CloudException e) {
            raiseAlarm(target, e);
            return false;
        }
    }

    private void countFailure(Target target, CloudException fault, Duration retryAfter) {
        State state = states.merge(target.name(), new State(1, FIRST_PAUSE, false, Optional.empty()),
                (old, _) -> new State(old.failures() + 1, old.pause(), old.denied(), old.pausedSince()));
        if (state.failures() >= FAILURE_THRESHOLD) {
            pause(target, fault, retryAfter, false);
        }
    }

    private void pause(Target target, CloudException why, Duration atLeast, boolean denied) {
        State _ = states.compute(target.name(),
                (_, old) -> toPausedState(old == null ? State.HEALTHY : old, atLeast, denied));
        raiseAlarm(target, why);
    }

    private State toPausedState(State old, Duration atLeast, boolean denied) {
        Duration pause = old.pause().compareTo(atLeast) < 0 ? atLeast : old.pause();
        return new State(old.failures() + 1, pause, denied || old.denied(), Optional.of(clock.instant()));
    }

    private static AlarmSubject alarmSubject(Target target) {
        return AlarmKind.TARGET.of(target.name());
    }

    /** Returns " at node NAME" for alarms, or an empty string on a single node. */
    String nodeSuffix() {
        return nodeLabel.get().map(" at node "::concat).orElse("");
    }

    private String alarmMessage(CloudException why) {
        return "paused" + nodeSuffix() + ": " + why.getMessage() + "; retrying automatically; moves are queued";
    }

    private void raiseAlarm(Target target, CloudException failure) {
        if (isUnreachable(failure)) {
            alarms.raiseUnreachable(alarmSubject(target), alarmMessage(failure));
        } else {
            alarms.raise(alarmSubject(target), alarmMessage(failure));
        }
    }

    /** A target that sends an error response is reachable, and may still serve reads. */
    private static boolean isUnreachable(CloudException failure) {
        return (failure instanceof CloudException.Unavailable || failure instanceof CloudException.OutcomeUnknown)
                && (failure.getCause() == null || Stream.iterate(failure.getCause(), Objects::nonNull,
                        Throwable::getCause)
                        .anyMatch(cause -> cause instanceof IOException || cause instanceof TimeoutException));
    }
}
