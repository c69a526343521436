package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.spillway.policy.Rule.Action;

/**
 * Predicts when the local disks fill up at the ingest rate of the last 28 days.
 *
 * @param weekly the bytes ingested per week
 * @param staying the date without further moves; empty if more than a year away
 * @param moving the date with the bill's moves; empty if beyond the bill's weeks
 */
public record Room(long weekly, Optional<Instant> staying, Optional<Instant> moving) {
    private static final double SECONDS_IN_WEEK = Duration.ofDays(7).toSeconds();
    private static final double WEEKS_IN_YEAR = 52;

    /**
     * Computes the forecast from a bill's weekly moves.
     *
     * @param from the start of the bill
     * @param free the free bytes at that time
     */
    public static Room of(Bill bill, Instant from, long free) {
        double weekly = bill.lately() * 7.0 / Simulation.DAYS_LATELY;
        double left = free;
        for (int week = 0; week <= Line.WEEKS; week++) {
            // Moves that are due immediately free space before new data arrives.
            double before = left;
            left += leaving(bill, week) - (week == 0 ? 0 : weekly);
            if (left < 0) {
                double part = week == 0 ? 0 : week - 1 + before / (before - left);
                return new Room(Math.round(weekly), full(from, free, weekly), Optional.of(after(from, part)));
            }
        }
        return new Room(Math.round(weekly), full(from, free, weekly), Optional.empty());
    }

    private static Optional<Instant> full(Instant from, long free, double weekly) {
        return free > weekly * WEEKS_IN_YEAR ? Optional.empty() : Optional.of(after(from, free / weekly));
    }

    private static Instant after(Instant from, double weeks) {
        return from.plusSeconds(Math.round(weeks * SECONDS_IN_WEEK));
    }

    /**
     * Returns the bytes freed in a week. Data that a rule keeps locally for a time, or that can still be undeleted, is
     * freed later.
     */
    private static double leaving(Bill bill, int number) {
        return bill.weeks().stream().filter(week -> !(week.action() instanceof Action.Expire)
                || week.target().equals(Line.HERE)).filter(week -> week.week() + switch (week.action()) {
                    case Action.Tier tier -> Math.ceilDiv((int) tier.keepLocal().toDays(), 7);
                    case Action.Expire _ -> 1;
                    case Action.Store _,Action.Recall _,Action.Hold _,Action.Leave _,Action.Retain _ -> 0;
                } == number)
                .mapToDouble(
                        week -> (week.bytes() + week.expected()) * (week.action() instanceof Action.Recall ? -1.0 : 1))
                .sum();
    }
}
