package io.spillway.cluster.directory.engine.apply;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.ContainerFiles.Damage;

/**
 * The time of the group's operations. It follows the wall clock but never goes back, so timestamps are ordered across
 * containers. While the wall clock is behind, it advances at half the rate of the monotonic clock: work due in an hour
 * is due in two at most, however far the clock was ahead.
 *
 * <p>This class also tracks the time that has certainly passed, which ends locks and garbage grace periods, so that
 * setting the clock forward frees nothing. That time follows the monotonic clock, and runs 10% faster while it is
 * behind the wall clock after downtime or a clock change.
 */
public final class GroupTime {
    /** NTP corrections are smaller than this. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);
    private static final int CATCH_UP_DIVISOR = 10;
    private static final long MICROS_PER_MILLI = 1000;

    private final InstantSource clock;
    private final LongSupplier monotonicClock;
    private final LongSupplier applied;
    /** The latest time returned, and the monotonic clock's reading at that moment. */
    private long latestReturned;
    private long latestTick;
    private long lastClock;
    /** The wall clock's reading when it last jumped back. */
    private long behindSince;
    private long lastTick;
    /** The time that has certainly passed, in microseconds. */
    private long safeTime;

    /**
     * @param monotonicClock a monotonic clock, in nanoseconds
     * @param applied the latest time of any applied operation
     * @param safeTime the last stored value of {@link #advanceSafeTime}, or 0
     */
    public GroupTime(InstantSource clock, LongSupplier monotonicClock, LongSupplier applied, long safeTime) {
        this.clock = clock;
        this.monotonicClock = monotonicClock;
        this.safeTime = safeTime == 0 ? Long.MAX_VALUE : safeTime * MICROS_PER_MILLI;
        this.applied = applied;
        this.latestReturned = applied.getAsLong();
        this.latestTick = monotonicClock.getAsLong();
        this.lastTick = latestTick;
        this.lastClock = clock.millis();
        this.behindSince = lastClock;
    }

    public synchronized long now() {
        long read = clock.millis();
        long tick = monotonicClock.getAsLong();
        if (read < lastClock) {
            behindSince = read;
        }
        lastClock = read;
        long others = applied.getAsLong();
        if (others > latestReturned) {
            latestReturned = others;
            latestTick = tick;
        }
        if (read >= latestReturned) {
            latestReturned = read;
            latestTick = tick;
        } else {
            long half = TimeUnit.NANOSECONDS.toMillis(tick - latestTick) / 2;
            latestReturned += half;
            latestTick += TimeUnit.MILLISECONDS.toNanos(2 * half);
        }
        return latestReturned;
    }

    /** The time that has certainly passed, in milliseconds; never later than {@link #now}. */
    public long passed() {
        return advanceSafeTime(now());
    }

    private synchronized long advanceSafeTime(long now) {
        long micros = (monotonicClock.getAsLong() - lastTick) / MICROS_PER_MILLI;
        lastTick += micros * MICROS_PER_MILLI;
        if (safeTime >= now * MICROS_PER_MILLI) {
            safeTime = now * MICROS_PER_MILLI;
        } else {
            long madeUp = Math.min(safeTime + micros + micros / CATCH_UP_DIVISOR, lastClock * MICROS_PER_MILLI);
            safeTime = Math.min(now * MICROS_PER_MILLI, Math.max(safeTime + micros, madeUp));
        }
        return safeTime / MICROS_PER_MILLI;
    }

    /** Returns the given time if it is in the future, and otherwise the time that has certainly passed. */
    public long passedOrLater(Instant asked) {
        long now = now();
        return asked.toEpochMilli() > now ? asked.toEpochMilli() : advanceSafeTime(now);
    }

    /** Returns the {@linkplain Operation#commitTime commit time} of an operation that is proposed now. */
    public synchronized long commitTime() {
        long now = now();
        return Operation.commitTime(now, advanceSafeTime(now), lastClock);
    }

    /** Stamps a command with the current time for proposal. */
    public Operation newTimestampedOperation(OperationId id, Origin origin, Command command) {
        long now = now();
        return new Operation(id, Instant.ofEpochMilli(now), command,
                Optional.of(Duration.ofMillis(now - advanceSafeTime(now))).filter(Duration::isPositive),
                Optional.of(Duration.ofMillis(now - clock.millis())).filter(Duration::isPositive),
                Optional.of(origin).filter(who -> !who.equals(Origin.APPLIANCE)));
    }

    /** Returns the later of the given time and the group's time, for deciding what is due. */
    public long nowOrLater(Instant asked) {
        return Math.max(now(), asked.toEpochMilli());
    }

    /** Returns a warning for the operator if the group's time is far ahead of the wall clock. */
    public synchronized Optional<Damage> clockSkewWarning() {
        long now = now();
        long certain = advanceSafeTime(now);
        if (now - lastClock <= MAX_CLOCK_SKEW.toMillis()) {
            return Optional.empty();
        }
        // The certainly passed time is close to the true time, so whichever clock is further from it is wrong.
        String message = certain - lastClock > now - certain
                ? "the clock shows %s, but this node has already seen %s. Correct the clock and enable NTP. Until then"
                        .formatted(toWholeSeconds(lastClock), toWholeSeconds(certain))
                        + " S3 clients with correct clocks are refused, and policies run at the wrong time. If the"
                        + " clock is correct and was ahead for a long time, this alarm clears by itself"
                : ("the clock was ahead once, and the metadata store's time still is, at %s. New objects get the"
                        + " right date,")
                        .formatted(toWholeSeconds(now))
                        + " but deleted bytes are freed up to twice as late, until the clock has caught up."
                        + " If the clock"
                        + " is wrong now, set it right";
        return Optional.of(new Damage(message, Instant.ofEpochMilli(behindSince), 1));
    }

    private static Instant toWholeSeconds(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
    }
}
