package io.spillway.cluster.directory.command;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.Directory.OperationId;

/**
 * A proposed command with its ID and times.
 *
 * @param time the log time, which never decreases; a file uses its own last time if that is later
 * @param lag how far the time that has certainly passed is behind {@code time}; no lock expires within this gap
 * @param ahead how far {@code time} is ahead of the proposer's clock, because a clock was once fast
 * @param origin empty for {@link Origin#APPLIANCE}
 * @param level the directory's format level at proposal; a file is migrated by its first operation of a higher level
 */
public record Operation(OperationId id, Instant time, Command command, Optional<Duration> lag,
        Optional<Duration> ahead, Optional<Origin> origin, FormatLevel level) {
    /** Creates an operation at the lowest format level that its command allows. */
    public Operation(OperationId id, Instant time, Command command, Optional<Duration> lag, Optional<Duration> ahead,
            Optional<Origin> origin) {
        this(id, time, command, lag, ahead, origin,
                command.requiredFeature().map(FormatFeature::level).orElse(FormatLevel.OLDEST_RUNNING));
    }

    /** Creates an internal operation without clock corrections. */
    public Operation(OperationId id, Instant time, Command command) {
        this(id, time, command, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public Operation withLevel(FormatLevel other) {
        return new Operation(id, time, command, lag, ahead, origin, other);
    }

    /** Returns the time that has certainly passed, by which locks expire. */
    public Instant safeTime() {
        return time.minus(lag.orElse(Duration.ZERO));
    }

    /** Returns the time on the proposer's clock, with which new dates are compared. */
    public Instant clock() {
        return time.minus(ahead.orElse(Duration.ZERO));
    }

    /**
     * Estimates the true time, in milliseconds. Where the log's time is ahead of the clock, one of the two is wrong:
     * the one that is further from the time that has certainly passed.
     */
    public static long commitTime(long logTime, long passed, long clock) {
        return Math.min(logTime, passed - clock > logTime - passed ? passed : clock);
    }
}
