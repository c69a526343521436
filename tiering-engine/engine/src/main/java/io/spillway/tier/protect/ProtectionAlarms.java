package io.spillway.tier.protect;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.tier.targets.Targets;

/** The alarms of a bucket: its recovery point is behind, it had a wave of changes, or writes are set aside. */
public final class ProtectionAlarms {
    /** Beyond two rounds: one upload and one backup may take this long without a fault. */
    private static final Duration LAG_TOLERANCE = Duration.ofMinutes(1);

    private final ProtectionPorts ports;
    private final ContainerEntry bucket;
    /** The bucket's position when its waves were last looked for. */
    private long lastCheckedPosition = -1;
    private Optional<Wave> wave = Optional.empty();

    ProtectionAlarms(ProtectionPorts ports, ContainerEntry bucket) {
        this.ports = ports;
        this.bucket = bucket;
    }

    public static AlarmSubject lagSubject(ContainerName bucket) {
        return AlarmKind.PROTECTION_BEHIND.of(bucket);
    }

    /** Returns the greatest age that a policy promises for a recovery point. An older one raises the alarm. */
    public static Duration promisedAge(Duration every) {
        return every.multipliedBy(2).plus(LAG_TOLERANCE);
    }

    private AlarmSubject waveSubject() {
        return AlarmKind.CHANGE_WAVE.of(bucket.name());
    }

    synchronized void update(History.State state, Duration every, Optional<String> failure)
            throws ObjectStoreException {
        Instant now = ports.clock().instant();
        if (!state.writing()) {
            wave = Optional.empty();
            lastCheckedPosition = -1;
        } else if (state.position() != lastCheckedPosition) {
            wave = Wave.find(ports.history(), bucket.ref(), state, now);
            if (wave.isPresent()) {
                wave.get().save(ports.history(), bucket.ref());
            }
            lastCheckedPosition = state.position();
        }
        wave.ifPresentOrElse(
                found -> ports.alarms().raise(waveSubject(), found.describe(bucket.name())),
                () -> ports.alarms().clear(waveSubject()));
        long later = ports.queue().laterWrites().count(bucket.ref());
        if (later > 0) {
            ports.alarms().raise(AlarmKind.LATER_WRITES.of(bucket.name()), ("are set aside, because they came after the"
                    + " recovery point of a restore (%,d); see: spillway bucket later-writes list %s")
                    .formatted(later, bucket.name().localName()));
        } else {
            ports.alarms().clear(AlarmKind.LATER_WRITES.of(bucket.name()));
        }
        Optional<String> lag = state.writing() && state.target().isPresent()
                ? describeLag(state.target().get(), state.progress(), now.minus(promisedAge(every)), failure)
                : Optional.empty();
        lag.ifPresentOrElse(why -> ports.alarms().raise(lagSubject(bucket.name()), why),
                () -> ports.alarms().clear(lagSubject(bucket.name())));
    }

    /** A first copy that makes progress is no fault. */
    private Optional<String> describeLag(String target, ProtectionQueue.Progress progress, Instant limit,
            Optional<String> failure)
            throws ObjectStoreException {
        Optional<String> cause = describeTargetProblem(target).or(() -> failure);
        if (progress.recoveryPoint().isEmpty()) {
            return cause.map(why -> "has no recovery point: " + why);
        }
        Instant point = progress.recoveryPoint().get();
        // No round runs during an evacuation, so waiting would not help.
        if (point.equals(Instant.MAX) || (point.isAfter(limit) && ports.targets().evacuation(target).isEmpty())) {
            return Optional.empty();
        }
        String oldest = ports.queue()
                .listQueued(bucket.ref(), ProtectionQueue.Standing.WAITING, Instant.EPOCH, Optional.empty(), 1)
                .stream().findFirst().map(queued -> queued.version().generation())
                .map(version -> ("%s (%,d bytes) has not reached target %s; the line or its bandwidth limit may"
                        + " be too slow")
                        .formatted(Shell.quote(version.key().value()), version.length(), target))
                .orElse("the backup to target " + target + " has not finished");
        return Optional.of("is at " + point.truncatedTo(ChronoUnit.SECONDS) + ": " + cause.orElse(oldest));
    }

    private Optional<String> describeTargetProblem(String target) {
        if (ports.targets().evacuation(target).isPresent()) {
            return Optional.of("target " + target + " is being evacuated; name another one in the policy");
        }
        return ports.targets().find(target).isEmpty()
                ? Optional.of("target " + target + " cannot be written to")
                : ports.breaker().describeOutage(ports.targets(), target)
                        .or(() -> ports.targets().movePause(target).map(Targets.MovePause::reason));
    }

    synchronized boolean hasWave() {
        return wave.isPresent();
    }

    void reportUnknownState(String why) {
        ports.alarms().raise(lagSubject(bucket.name()), "is not known: " + why);
    }

    void clear() {
        ports.alarms().clear(lagSubject(bucket.name()));
        ports.alarms().clear(waveSubject());
        ports.alarms().clear(AlarmKind.LATER_WRITES.of(bucket.name()));
    }
}
