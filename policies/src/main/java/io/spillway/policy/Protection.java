package io.spillway.policy;

import java.time.Duration;
import java.util.Optional;

import io.spillway.policy.scope.QualifiedName;

/**
 * What a policy's {@code protect} line asks for.
 *
 * @param target to which every write is copied while its local copy stays
 * @param every the time between two rounds of copies
 * @param history for how long overwritten and deleted versions are kept; zero if only {@code target} is set
 * @param keepLocal for how long those versions stay on the volumes once the target has them
 * @param lock whether data and backups are locked in the target for the time of the history
 */
public record Protection(Optional<String> target, Duration every, Duration history, Duration keepLocal, boolean lock) {
    public static final Duration MIN_EVERY = Duration.ofSeconds(10);
    public static final Protection NONE = new Protection(Optional.empty(), Duration.ofMinutes(1), Duration.ZERO,
            Duration.ofDays(1), false);

    public boolean isOn() {
        return target.isPresent() || history.isPositive();
    }

    /**
    * How often the locks on live data are extended. More often would cost requests, less often storage of deleted data.
    *
    * @param infrequentAccess whether the class bills a minimum duration; its requests are dear and its storage cheap
    */
    public Duration lockExtension(boolean infrequentAccess) {
        return Duration.ofDays(infrequentAccess ? 30 : Math.clamp(history.toDays() / 2, 1, 30));
    }

    Protection qualified(String prefix) {
        return new Protection(target.map(name -> QualifiedName.of(prefix, name)), every, history, keepLocal, lock);
    }
}
