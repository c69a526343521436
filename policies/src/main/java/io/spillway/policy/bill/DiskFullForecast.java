package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.spillway.policy.Rule.Action;

/**
 * Predicts when the local disks fill up at the ingest rate of the last 28 days.
 *
 * @param weeklyIngestBytes the bytes ingested per week
 * @param fullWithoutMoves the date without further moves; empty if more than a year away
 * @param fullWithMoves the date with the bill's moves; empty if beyond the bill's weeks
 */
public record DiskFullForecast(long weeklyIngestBytes, Optional<Instant> fullWithoutMoves,
        Optional<Instant> fullWithMoves) {
    private static final double SECONDS_IN_WEEK = Duration.ofDays(7).toSeconds();
    private static final double WEEKS_IN_YEAR = 52;

    /**
     * Computes the forecast from a bill's weekly moves.
     *
     * @param from the start of the bill
     * @param free the free bytes at that time
     */
    public static DiskFullForecast of(Bill bill, Instant from, long free) {
        double weeklyIngestBytes = bill.recentIngestBytes() * 7.0 / Simulation.TREND_DAYS;
        double left = free;
        for (int week = 0; week <= LineItem.WEEKS; week++) {
            // Moves that are due immediately free space before new data arrives.
            double before = left;
            left += bytesFreed(bill, week) - (week == 0 ? 0 : weeklyIngestBytes);
            if (left < 0) {
                double part = week == 0 ? 0 : week - 1 + before / (before - left);
                return new DiskFullForecast(Math.round(weeklyIngestBytes), fullAt(from, free, weeklyIngestBytes),
                        Optional.of(after(from, part)));
            }
        }
        return new DiskFullForecast(Math.round(weeklyIngestBytes), fullAt(from, free, weeklyIngestBytes),
                Optional.empty());
    }

    private static Optional<Instant> fullAt(Instant from, long free, double weeklyIngestBytes) {
        return free > weeklyIngestBytes * WEEKS_IN_YEAR
                ? Optional.empty()
                : Optional.of(after(from,
                        free / weeklyIngestBytes));
    }

    private static Instant after(Instant from, double weeks) {
        return from.plusSeconds(Math.round(weeks * SECONDS_IN_WEEK));
    }

    /**
     * Returns the bytes freed in a week. Data that a rule keeps locally for a time, or that can still be undeleted, is
     * freed later.
     */
    private static double bytesFreed(Bill bill, int number) {
        return bill.weeks().stream().filter(week -> !(week.action() instanceof Action.Expire)
                || week.target().equals(LineItem.LOCAL)).filter(week -> week.week() + switch (week.action()) {
                    case Action.Tier tier -> Math.ceilDiv((int) tier.keepLocal().toDays(), 7);
                    case Action.Expire _ -> 1;
                    case Action.Store _,Action.Recall _,Action.Hold _,Action.Leave _,Action.Retain _ -> 0;
                } == number)
                .mapToDouble(
                        week -> (week.bytes() + week.expected()) * (week.action() instanceof Action.Recall ? -1.0 : 1))
                .sum();
    }
}
