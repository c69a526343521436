package io.spillway.tier.target;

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
import io.spillway.line.pace.Backoff;
import io.spillway.tier.alarm.Alarm;
import io.spillway.tier.alarm.AlarmBook;

/**
 * Leaves a target alone that is at fault. It opens after {@value #PATIENCE} failures in a row, or at once when the
 * target denies or refuses, with one alarm; when the pause is over, one probe (no user data) closes it again or doubles the
 * pause. It reads the ownership marker, and where something was denied it also writes, since a key or a full disk may
 * allow the one and not the other. The object that was under way is never blamed.
 */
public final class TargetCircuitBreaker {
    /** A single time-out is everyday life; three in a row are not. */
    static final int PATIENCE = 3;
    static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    /** An operator who has mended a target does not want to wait longer. */
    static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

    /** Of a disk that is a target, one in so many bytes is kept for backups. */
    private static final int KEPT_PART = 20;
    private static final long MOST_KEPT = 1L << 30;

    private final Clock clock;
    private final AlarmBook alarms;
    private final Supplier<Optional<String>> place;
    private final Map<String, State> states = new ConcurrentHashMap<>();
    /** Targets whose disks are short of room, and the largest that did not fit, in bytes. */
    private final Map<String, Long> full = new ConcurrentHashMap<>();

    /**
     * How a target stands.
     *
     * @param pause how long it is left alone, now or the next time
     * @param denied whether it has denied or refused anything since objects last arrived there
     */
    private record State(int failures, Duration pause, boolean denied, Optional<Instant> pausedSince) {
        static final State GOOD = new State(0, FIRST_PAUSE, false, Optional.empty());

        /** A clock that was set back ends the pause too: nobody could say how long it would last. */
        boolean isOver(Instant now) {
            return pausedSince.filter(since -> !now.isBefore(since) && now.isBefore(since.plus(pause))).isEmpty();
        }
    }

    /** @param place of this node among others; what is wrong may be so there alone, such as a folder that is not mounted */
    public TargetCircuitBreaker(Clock clock, AlarmBook alarms, Supplier<Optional<String>> place) {
        this.clock = clock;
        this.alarms = alarms;
        this.place = place;
    }

    /**
     * Whether the target may be used now. When its pause is over, the caller's thread probes it first; others who ask
     * meanwhile are told no.
     */
    public boolean admits(Target target) {
        State state = states.getOrDefault(target.name(), State.GOOD);
        if (state.pausedSince().isEmpty()) {
            return true;
        }
        Instant now = clock.instant();
        if (!state.isOver(now)) {
            return false;
        }
        var probing = new State(state.failures(), new Backoff(state.pause(), LONGEST_PAUSE).after(2), state.denied(),
                Optional.of(now));
        return states.replace(target.name(), state, probing) && probe(target, probing);
    }

    /**
     * Whether objects of so many bytes may be sent to the target. A part of each disk stays free for backups: without a new
     * one, nothing that was deleted may leave the target, and a full one would stay full.
     */
    public boolean hasRoom(Target target, long bytes) {
        for (Target member : target.members()) {
            if (!admits(member)) {
                return false;
            }
            try {
                Optional<CloudStore.Room> room = member.store().room();
                if (room.isPresent() && !hasRoom(member, room.get(), bytes)) {
                    return false;
                }
            } catch (CloudException e) {
                failed(member, e);
                return false;
            }
        }
        return true;
    }

    private boolean hasRoom(Target target, CloudStore.Room room, long bytes) {
        long kept = Math.min(MOST_KEPT, room.total() / KEPT_PART);
        String subject = "room in target " + target.name();
        Long lacking = full.get(target.name());
        boolean fits = room.free() - bytes >= kept;
        if (!fits) {
            full.merge(target.name(), bytes, Math::max);
            if (lacking == null) {
                alarms.raise(subject,
                        ("is short: what is left of its disk (%d MiB) is reserved for backups. Objects wait"
                                + " here. Free some space there, or let their policy name another target")
                                .formatted(room.free() >> 20));
            }
            // A little more than what waits has to fit, or the alarm would come and go.
        } else if (lacking != null && room.free() - lacking >= kept + kept / 4) {
            full.remove(target.name());
            alarms.clear(subject);
        }
        return fits;
    }

    /** Counts what a call to the target ended with. */
    public void failed(Target target, CloudException fault) {
        switch (fault) {
            case CloudException.AccessDenied denied -> pause(target, denied, FIRST_PAUSE, true);
            // The object's own affair: others can be read and written.
            case CloudException.Archived _ -> {
            }
            case CloudException.Refused refused -> pause(target, refused, FIRST_PAUSE, true);
            case CloudException.Unavailable away -> count(target, away, away.retryAfter());
            case CloudException.OutcomeUnknown unknown -> count(target, unknown, FIRST_PAUSE);
            case CloudException.NotFound _,CloudException.PreconditionFailed _,CloudException.Corrupt _ -> {
            }
        }
    }

    /** Objects have arrived there. */
    public void worked(Target target) {
        State before = states.put(target.name(), State.GOOD);
        if (before != null && !before.equals(State.GOOD)) {
            alarms.clear(subject(target));
        }
    }

    /** It has answered a question, or removed something: so it is there, which does not mean that it takes objects in. */
    public void answered(Target target) {
        if (!states.getOrDefault(target.name(), State.GOOD).denied()) {
            worked(target);
        }
    }

    /** Whether it is left alone now. Asks the target nothing. */
    public boolean pauses(String name) {
        State state = states.getOrDefault(name, State.GOOD);
        return state.pausedSince().isPresent() && !state.isOver(clock.instant());
    }

    /** The alarm of a target that is out of service. A pair is out of service only if both of its targets are. */
    public Optional<String> outage(Targets targets, String name) {
        List<Optional<Alarm>> standing = targets.find(name).map(target -> target.members().stream().map(Target::name))
                .orElseGet(() -> Stream.of(name)).map(member -> alarms.find("target " + member)).toList();
        return standing.getFirst().filter(_ -> standing.stream().allMatch(Optional::isPresent))
                .map(alarm -> alarm.subject() + ": " + alarm.message());
    }

    /** Targets that were used since the start; pairs are among them, which nobody lists. */
    public Set<String> used() {
        return Set.copyOf(states.keySet());
    }

    /** There is no such target any more, nor a reason for an alarm. */
    void forget(String name) {
        if (full.remove(name) != null) {
            alarms.clear("room in target " + name);
        }
        if (states.remove(name) != null) {
            alarms.clear("target " + name);
        }
    }

    /** Ends a pause: somebody has mended the target. The next use of it is a probe. */
    public void retry(String name) {
        states.computeIfPresent(name, (_, state) -> state.pausedSince().isEmpty()
                ? state
                : new State(state.failures(), FIRST_PAUSE, state.denied(), Optional.of(Instant.EPOCH)));
    }

    private boolean probe(Target target, State probing) {
        try {
            target.ownership().prove();
            if (probing.denied()) {
                target.proveWritable();
            }
            // What was denied may have been something else: the next pause is longer, unless objects arrive.
            states.put(target.name(), probing.denied()
                    ? new State(0, probing.pause(), true, Optional.empty())
                    : State.GOOD);
            alarms.clear(subject(target));
            return true;
        } catch (CloudException e) {
            raiseAlarm(target, e);
            return false;
        }
    }

    private void count(Target target, CloudException fault, Duration retryAfter) {
        State state = states.merge(target.name(), new State(1, FIRST_PAUSE, false, Optional.empty()),
                (old, _) -> new State(old.failures() + 1, old.pause(), old.denied(), old.pausedSince()));
        if (state.failures() >= PATIENCE) {
            pause(target, fault, retryAfter, false);
        }
    }

    private void pause(Target target, CloudException why, Duration atLeast, boolean denied) {
        State _ = states.compute(target.name(),
                (_, old) -> paused(old == null ? State.GOOD : old, atLeast, denied));
        raiseAlarm(target, why);
    }

    private State paused(State old, Duration atLeast, boolean denied) {
        Duration pause = old.pause().compareTo(atLeast) < 0 ? atLeast : old.pause();
        return new State(old.failures() + 1, pause, denied || old.denied(), Optional.of(clock.instant()));
    }

    private static String subject(Target target) {
        return "target " + target.name();
    }

    /** For alarms, behind the verb; nothing if there is one node. */
    String here() {
        return place.get().map(" at node "::concat).orElse("");
    }

    private String message(CloudException why) {
        return "paused" + here() + ": " + why.getMessage() + "; retrying automatically; moves are queued";
    }

    private void raiseAlarm(Target target, CloudException failure) {
        if (isUnreachable(failure)) {
            alarms.raiseUnreachable(subject(target), message(failure));
        } else {
            alarms.raise(subject(target), message(failure));
        }
    }

    /** A target that sends an error response is reachable, and may still serve reads. */
    private static boolean isUnreachable(CloudException failure) {
        return (failure instanceof CloudException.Unavailable || failure instanceof CloudException.OutcomeUnknown)
                && (failure.getCause() == null || Stream.iterate(failure.getCause(), Objects::nonNull, Throwable::getCause)
                        .anyMatch(cause -> cause instanceof IOException || cause instanceof TimeoutException));
    }
}
