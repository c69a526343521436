package io.spillway.tier.engine;

import java.time.Duration;
import java.util.Optional;

import io.spillway.cluster.api.transition.Expiry;
import io.spillway.policy.forecast.Conditions;
import io.spillway.tier.audit.AuditSettings;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.collect.CollectSettings;
import io.spillway.tier.move.MoveSettings;
import io.spillway.tier.targets.TargetWatch;
import io.spillway.tier.timeline.Timeline;

/**
 * The settings of the tiering engine.
 *
 * @param parallelMoves {@code tier.parallel-moves}: the maximum concurrent moves per target, and recalls; each holds a
 *     few buffers
 * @param rateUnderClientLoad {@code tier.busy-rate-limit}: the bytes per second of small objects moved while clients
 *     are active
 * @param adaptive whether that rate then adapts to client latency
 * @param interval {@code tier.interval}: the pause between passes, unless woken
 */
public record EngineSettings(int parallelMoves, long rateUnderClientLoad, boolean adaptive, Duration interval,
        MoveSettings move,
        CollectSettings collect,
        AuditSettings audit) {
    public static final EngineSettings DEFAULT = new EngineSettings(64, 10 << 20, /* adaptive= */ true,
            Duration.ofSeconds(30),
            MoveSettings.DEFAULT,
            CollectSettings.DEFAULT, AuditSettings.DEFAULT);

    public EngineSettings {
        if (parallelMoves < 1 || parallelMoves > 256) {
            throw new IllegalArgumentException("tier.parallel-moves must be 1 to 256, it is " + parallelMoves);
        }
        if (rateUnderClientLoad < 0) {
            throw new IllegalArgumentException("tier.busy-rate-limit must not be negative; it is "
                    + rateUnderClientLoad);
        }
        if (!interval.isPositive()) {
            throw new IllegalArgumentException("tier.interval must be positive, it is " + interval);
        }
    }

    /** Returns the settings that a cost forecast needs. */
    public Conditions.Upkeep upkeep(Duration backupEvery, long inlineBytes, Optional<Duration> testEvery,
            long testBytes) {
        return new Conditions.Upkeep(move.releaseGrace(), Expiry.UNDELETE_PERIOD, collect.grace(),
                move.packs().compactionDelay(),
                backupEvery, TargetWatch.CHECK_INTERVAL,
                audit.every(), audit.requests(), audit.bytes(), inlineBytes, Optional.of(Timeline.HEARTBEAT_INTERVAL),
                BackupCheck.CHECK_INTERVAL, testEvery, testBytes);
    }
}
