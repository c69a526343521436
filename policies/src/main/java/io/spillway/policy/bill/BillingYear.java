package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.stream.IntStream;

/** The twelve months from an instant on; each ends at the same time of the same day of the month. */
public final class BillingYear {
    public static final int COUNT = 12;

    private final long[] begins;
    private final Instant begin;
    private final Instant end;

    public BillingYear(Instant from) {
        ZonedDateTime first = from.atZone(ZoneOffset.UTC);
        begins = IntStream.rangeClosed(0, COUNT).mapToLong(month -> first.plusMonths(month).toInstant().toEpochMilli())
                .toArray();
        begin = Instant.ofEpochMilli(begins[0]);
        end = Instant.ofEpochMilli(begins[COUNT]);
    }

    /** Returns the end of the twelfth month. */
    Instant end() {
        return end;
    }

    /** How many days have passed when a month begins; {@link #COUNT} stands for the end. */
    public int firstDay(int month) {
        return (int) Duration.ofMillis(begins[month] - begins[0]).toDays();
    }

    Duration length(int month) {
        return Duration.ofMillis(begins[month + 1] - begins[month]);
    }

    /** Returns the fractional number of months elapsed at the instant, from 0 to {@link #COUNT}. */
    public double elapsedMonths(Instant instant) {
        // Instant.MIN and Instant.MAX would overflow as milliseconds.
        if (!instant.isBefore(end)) {
            return COUNT;
        }
        if (instant.isBefore(begin)) {
            return 0;
        }
        long millis = instant.toEpochMilli();
        int month = 0;
        while (begins[month + 1] <= millis) {
            month++;
        }
        return month + (double) (millis - begins[month]) / (begins[month + 1] - begins[month]);
    }
}
