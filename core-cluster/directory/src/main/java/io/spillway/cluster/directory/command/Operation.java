package io.spillway.cluster.directory.command;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.Directory.OperationId;

/**
 * A command as it was proposed.
 *
 * @param time never before that of an earlier one; a file's own last time is used where that is later
 * @param lag how much less time than that has certainly passed, if any: what the clock says beyond it ends no lock
 * @param ahead how much later that is than the proposer's clock, if any: the clock was ahead once
 * @param origin empty for {@link Origin#APPLIANCE}
 * @param level of the directory when it was proposed; a file is migrated by its first operation of a higher level
 */
public record Operation(OperationId id, Instant time, Command command, Optional<Duration> lag,
        Optional<Duration> ahead, Optional<Origin> origin, FormatLevel level) {
    /** One of the lowest level that its command allows. */
    public Operation(OperationId id, Instant time, Command command, Optional<Duration> lag, Optional<Duration> ahead,
            Optional<Origin> origin) {
        this(id, time, command, lag, ahead, origin, command.minimumLevel());
    }

    /** One of the appliance's own, by a clock that was never set. */
    public Operation(OperationId id, Instant time, Command command) {
        this(id, time, command, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public Operation at(FormatLevel other) {
        return new Operation(id, time, command, lag, ahead, origin, other);
    }

    /** The time by which locks end. */
    public Instant passed() {
        return time.minus(lag.orElse(Duration.ZERO));
    }

    /** By the proposer's clock, with which new dates are compared. */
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
