package io.spillway.tier.node;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** The system's clock, moved ahead by what a test says. */
public final class TestClock extends Clock {
    private final InstantSource base;
    private volatile Duration ahead = Duration.ZERO;
    /** Of {@code ahead}, by how much the clock was only set. */
    private volatile Duration set = Duration.ZERO;

    public TestClock() {
        this.base = InstantSource.system();
    }

    /** A clock that stands still between the test's steps. */
    public TestClock(Instant start) {
        this.base = InstantSource.fixed(start);
    }

    /** Time passes; none ever comes back, so a negative one sets the clock. */
    public void advance(Duration by) {
        if (by.isNegative()) {
            set(by);
            return;
        }
        ahead = ahead.plus(by);
    }

    /** Sets the clock by so much, and no time passes. */
    public void set(Duration by) {
        set = set.plus(by);
        ahead = ahead.plus(by);
    }

    @Override
    public Instant instant() {
        return base.instant().plus(ahead);
    }

    /** What passes, whatever the clock is set to. */
    public long ticks() {
        return (millis() - set.toMillis()) * 1_000_000;
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        throw new UnsupportedOperationException("the engine works in UTC");
    }
}
