package io.spillway.policy;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * How much a policy may move out of this node in a day or a month. What does not fit waits for the next one.
 *
 * @param limits at most one for each period
 * @param zone in which days and months begin
 */
public record Budget(List<Limit> limits, ZoneId zone) {
    /** A policy without a budget moves all that is due. */
    public static final Budget NONE = new Budget(List.of(), ZoneOffset.UTC);

    public Budget {
        limits = List.copyOf(limits);
    }

    /** The period after which a limit resets. */
    public enum Period {
        DAY, MONTH
    }

    /**
     * The limit for one period.
     *
     * @param max bytes, or money if there is a currency
     * @param written the policy's text, such as {@code 200 USD}
     */
    public record Limit(Period period, double max, Optional<String> currency, String written) {
        /**
         * How many more moves of one amount fit. One that exceeds the whole limit goes as a period's first, or it would
         * never go.
         */
        public double remainingMoves(double used, double each) {
            return used + each > max
                    ? (used == 0 ? 1 : 0)
                    : each == 0 ? Double.POSITIVE_INFINITY : Math.max(1, Math.floor((max - used) / each));
        }

        @Override
        public String toString() {
            return written + (period == Period.DAY ? " a day" : " a month");
        }
    }

    /** The first day of the period that this instant is in. */
    public LocalDate periodStart(Limit limit, Instant instant) {
        LocalDate day = instant.atZone(zone).toLocalDate();
        return limit.period() == Period.DAY ? day : day.withDayOfMonth(1);
    }

    public Instant nextPeriodStart(Limit limit, Instant instant) {
        LocalDate begin = periodStart(limit, instant);
        return (limit.period() == Period.DAY ? begin.plusDays(1) : begin.plusMonths(1)).atStartOfDay(zone).toInstant();
    }
}
