package io.spillway.cluster.directory.engine;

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
 * The time of the group's operations. It is the clock's, and never goes back, so that times are in order across all
 * containers. If the clock shows an earlier time, this one goes on at half the pace of the machine's own count until the two
 * agree: what is due after an hour is due after two at most, however far the clock was ahead. The clock itself cannot give
 * that pace, since it jumps when it is set right.
 *
 * <p>Beside it stands the time that has certainly passed, by which locks and the graces of garbage end: a clock that
 * was set ahead must free nothing. It goes on by the machine's own count. While it is behind the clock, since the node was off
 * or the clock was set, it goes a tenth faster until the two agree.
 */
final class GroupTime {
    /** Clocks that are set over the network go back by less. */
    private static final Duration TOLERATED = Duration.ofMinutes(1);
    private static final int TENTH = 10;
    private static final long MICROS = 1000;

    private final InstantSource clock;
    private final LongSupplier ticks;
    private final LongSupplier applied;
    /** The latest time that was told, and the machine's count then. */
    private long latest;
    private long latestTick;
    private long lastClock;
    /** When the clock last fell behind, by itself. */
    private long behindSince;
    private long lastTick;
    /** In microseconds. */
    private long passed;

    /**
     * @param ticks nanoseconds that pass, whatever the clock is set to
     * @param applied the latest time that an operation ever had, whoever proposed it
     * @param passed the latest that was noted of {@link #passed}; 0 if nothing was
     */
    GroupTime(InstantSource clock, LongSupplier ticks, LongSupplier applied, long passed) {
        this.clock = clock;
        this.ticks = ticks;
        this.passed = passed == 0 ? Long.MAX_VALUE : passed * MICROS;
        this.applied = applied;
        this.latest = applied.getAsLong();
        this.latestTick = ticks.getAsLong();
        this.lastTick = latestTick;
        this.lastClock = clock.millis();
        this.behindSince = lastClock;
    }

    synchronized long now() {
        long read = clock.millis();
        long tick = ticks.getAsLong();
        if (read < lastClock) {
            behindSince = read;
        }
        lastClock = read;
        long others = applied.getAsLong();
        if (others > latest) {
            latest = others;
            latestTick = tick;
        }
        if (read >= latest) {
            latest = read;
            latestTick = tick;
        } else {
            long half = TimeUnit.NANOSECONDS.toMillis(tick - latestTick) / 2;
            latest += half;
            latestTick += TimeUnit.MILLISECONDS.toNanos(2 * half);
        }
        return latest;
    }

    /** The time that has certainly passed, in milliseconds; never later than {@link #now}. */
    long passed() {
        return passed(now());
    }

    private synchronized long passed(long now) {
        long micros = (ticks.getAsLong() - lastTick) / MICROS;
        lastTick += micros * MICROS;
        if (passed >= now * MICROS) {
            passed = now * MICROS;
        } else {
            long madeUp = Math.min(passed + micros + micros / TENTH, lastClock * MICROS);
            passed = Math.min(now * MICROS, Math.max(passed + micros, madeUp));
        }
        return passed / MICROS;
    }

    /** The time that has certainly passed, unless the question is about a time that is still to come. */
    long passedOrLater(Instant asked) {
        long now = now();
        return asked.toEpochMilli() > now ? asked.toEpochMilli() : passed(now);
    }

    /** Returns the {@linkplain Operation#commitTime commit time} of an operation that is proposed now. */
    synchronized long commitTime() {
        long now = now();
        return Operation.commitTime(now, passed(now), lastClock);
    }

    /** A command as it is proposed now. */
    Operation operation(OperationId id, Origin origin, Command command) {
        long now = now();
        return new Operation(id, Instant.ofEpochMilli(now), command,
                Optional.of(Duration.ofMillis(now - passed(now))).filter(Duration::isPositive),
                Optional.of(Duration.ofMillis(now - clock.millis())).filter(Duration::isPositive),
                Optional.of(origin).filter(who -> !who.equals(Origin.APPLIANCE)));
    }

    /** Whether something is due is asked of the later of the two times. */
    long orLater(Instant asked) {
        return Math.max(now(), asked.toEpochMilli());
    }

    /** What a person has to know if this time and the clock are far apart. */
    synchronized Optional<Damage> apart() {
        long now = now();
        long certain = passed(now);
        if (now - lastClock <= TOLERATED.toMillis()) {
            return Optional.empty();
        }
        // The certain time is near the right one, and of the two others, the wrong one is further from it.
        String message = certain - lastClock > now - certain
                ? "the clock shows %s, but here it was %s already. Set it right, and let a time service keep it so. Until then"
                        .formatted(time(lastClock), time(certain))
                        + " S3 clients whose clocks are right are refused, and policies run by the wrong time. If it is"
                        + " right, it was ahead for long: then this ends by itself"
                : "the clock was ahead once, and the metadata store's time still is, at %s. New objects get the right date,"
                        .formatted(time(now))
                        + " but deleted bytes are freed up to twice as late, until the clock has caught up. If the clock"
                        + " is wrong now, set it right";
        return Optional.of(new Damage(message, Instant.ofEpochMilli(behindSince), 1));
    }

    private static Instant time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
    }
}
