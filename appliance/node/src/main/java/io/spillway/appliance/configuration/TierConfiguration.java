package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.tier.audit.AuditSettings;
import io.spillway.tier.collect.CollectSettings;
import io.spillway.tier.engine.EngineSettings;
import io.spillway.tier.move.MoveSettings;
import io.spillway.tier.move.PackLimits;

/** The settings of tiering, garbage collection and custom prices. */
public record TierConfiguration(Duration releaseGrace, Duration garbageGrace, Duration longestUpload,
        Duration eraseWithin, int parallelMoves, DataSize cacheSize, Optional<DataSize> besideClients,
        Duration interval,
        Duration backupInterval, AuditSettings audit, RecoveryTestConfiguration recoveryTests,
        Optional<Path> contract,
        Optional<String> disks) {
    /** With a shorter delay, every deletion would rewrite a whole pack. */
    private static final Duration MIN_COMPACTION_DELAY = Duration.ofDays(7);
    private static final DataSize MIN_THROTTLED_RATE = new DataSize(1 << 20);
    /** The slowest restore from an archive class takes two days, and a pack is tried once a day. */
    private static final Duration MAX_ARCHIVE_RESTORE_TIME = Duration.ofDays(3);

    public TierConfiguration {
        Duration least = totalGrace(garbageGrace, backupInterval).plus(MIN_COMPACTION_DELAY);
        if (eraseWithin.compareTo(least) < 0) {
            throw new IllegalArgumentException(
                    ("%s is %d hours; choose at least %d, which is a week and twice the sum of %s and %s, or"
                            + " shorten these")
                            .formatted(
                                    Keys.ERASE_WITHIN.name(), eraseWithin.toHours(), least.toHours(),
                                    Keys.GARBAGE_GRACE.name(), Keys.BACKUP_INTERVAL.name()));
        }
        if (!longestUpload.isPositive()) {
            throw new IllegalArgumentException(
                    Keys.LONGEST_UPLOAD.name() + " is zero; give uploads time, such as 1d");
        }
        if (besideClients.filter(rate -> rate.bytes() > 0 && rate.bytes() < MIN_THROTTLED_RATE.bytes()).isPresent()) {
            throw new IllegalArgumentException(
                    ("%s is %s, so that a pack would wait for long; write %s or more, or 0B to have all moves wait"
                            + " for clients")
                            .formatted(Keys.BESIDE_CLIENTS.name(), besideClients.orElseThrow(), MIN_THROTTLED_RATE));
        }
        if (!interval.isPositive()) {
            throw new IllegalArgumentException(Keys.TIER_INTERVAL.name() + " is zero; write a duration such as 30s");
        }
        if (!backupInterval.isPositive()) {
            throw new IllegalArgumentException(
                    Keys.BACKUP_INTERVAL.name() + " is zero; write a duration such as 1d");
        }
    }

    /** Returns the combined grace periods of a deleted object and then its pack. */
    private static Duration totalGrace(Duration garbageGrace, Duration backupInterval) {
        return garbageGrace.plus(backupInterval).multipliedBy(2);
    }

    static TierConfiguration from(Settings settings) throws ConfigurationException {
        return new TierConfiguration(settings.get(Keys.RELEASE_GRACE), settings.get(Keys.GARBAGE_GRACE),
                settings.get(Keys.LONGEST_UPLOAD),
                settings.get(Keys.ERASE_WITHIN),
                settings.get(Keys.PARALLEL_MOVES), settings.get(Keys.CACHE_SIZE),
                settings.get(Keys.BESIDE_CLIENTS),
                settings.get(Keys.TIER_INTERVAL), settings.get(Keys.BACKUP_INTERVAL),
                new AuditSettings(settings.get(Keys.AUDIT_EVERY), settings.get(Keys.AUDIT_REQUESTS),
                        settings.get(Keys.AUDIT_BYTES).bytes(), settings.get(Keys.ERASE_WITHIN)),
                RecoveryTestConfiguration.from(settings), settings.get(Keys.PRICES_CONTRACT),
                settings.get(Keys.PRICES_DISKS));
    }

    /**
     * Where the adaptive rate begins. Moves then take a few hundredths of the processors. Beyond ten cores the disks
     * are the limit.
     */
    private static DataSize initialThrottledRate() {
        return new DataSize(Math.min(Runtime.getRuntime().availableProcessors(), 10) * MIN_THROTTLED_RATE.bytes());
    }

    /** Converts these settings for the tiering engine. */
    public EngineSettings engine() {
        return new EngineSettings(parallelMoves,
                besideClients.orElseGet(TierConfiguration::initialThrottledRate).bytes(), besideClients.isEmpty(),
                interval,
                new MoveSettings(releaseGrace, longestUpload, MoveSettings.DEFAULT.maxAttempts(), packs()),
                new CollectSettings(longestUpload, capAtGarbageGrace(CollectSettings.DEFAULT.retry()),
                        capAtGarbageGrace(backupInterval), garbageGrace),
                audit);
    }

    /**
     * Returns the default pack limits. Dead bytes may stay in a pack for the erase deadline minus the grace periods of
     * the object and the pack, each of which also waits for a backup, and minus the archive restore time.
     */
    private PackLimits packs() {
        return new PackLimits(PackLimits.DEFAULT.bytes(), PackLimits.DEFAULT.objects(),
                eraseWithin.minus(totalGrace(garbageGrace, backupInterval)).minus(MAX_ARCHIVE_RESTORE_TIME));
    }

    /** Caps an interval at the garbage grace period, so that a short grace also shortens related waits. */
    private Duration capAtGarbageGrace(Duration usual) {
        return garbageGrace.isPositive() && garbageGrace.compareTo(usual) < 0 ? garbageGrace : usual;
    }
}
