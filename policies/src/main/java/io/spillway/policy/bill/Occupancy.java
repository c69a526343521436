package io.spillway.policy.bill;

import java.util.Arrays;
import java.util.List;

import io.spillway.policy.price.Tariff.StoredUsage;

/**
 * The average storage used in one location in each month. Times are in the units of {@link BillingYear#elapsedMonths}.
 */
final class Occupancy {
    private static final int REMOTE = 0;
    private static final int BYTES = 1;
    private static final int SMALL = 2;
    private static final int SMALL_BYTES = 3;
    private static final int OBJECTS = 4;
    private static final int HOME_SMALL = 5;
    private static final int HOME_SMALL_BYTES = 6;
    /** The first of the stages that {@link io.spillway.policy.price.Tariff.AutoTiering} knows. */
    private static final int UNREAD = 7;
    private static final int QUANTITIES = UNREAD + 2;

    /** Each month's changes, prorated for the rest of that month. */
    private final double[][] proratedDeltas = new double[BillingYear.COUNT + 1][QUANTITIES];
    /** The changes that apply in full from the start of each month on. */
    private final double[][] fullMonthDeltas = new double[BillingYear.COUNT + 2][QUANTITIES];

    void add(BillableUnits lot, double from, double until) {
        if (until > from) {
            change(lot, from, 1);
            change(lot, until, -1);
        }
    }

    private void change(BillableUnits lot, double at, int sign) {
        int month = (int) at;
        double rest = month + 1 - at;
        add(proratedDeltas[month], lot, sign * rest);
        add(fullMonthDeltas[month + 1], lot, sign);
    }

    private static void add(double[] sums, BillableUnits lot, double factor) {
        sums[REMOTE] += lot.remote() * factor;
        sums[BYTES] += lot.bytes() * factor;
        sums[SMALL] += lot.small() * factor;
        sums[SMALL_BYTES] += lot.smallBytes() * factor;
        sums[OBJECTS] += lot.objects() * factor;
        sums[HOME_SMALL] += lot.homeSmall() * factor;
        sums[HOME_SMALL_BYTES] += lot.homeSmallBytes() * factor;
    }

    /** The bytes of a lot that nobody has read for a stage, and that are large enough to be watched. */
    void addUnread(int stage, BillableUnits lot, double from, double until) {
        if (until > from) {
            double bytes = lot.bytes() - lot.smallBytes();
            proratedDeltas[(int) from][UNREAD + stage] += bytes * ((int) from + 1 - from);
            fullMonthDeltas[(int) from + 1][UNREAD + stage] += bytes;
            proratedDeltas[(int) until][UNREAD + stage] -= bytes * ((int) until + 1 - until);
            fullMonthDeltas[(int) until + 1][UNREAD + stage] -= bytes;
        }
    }

    void merge(Occupancy other) {
        for (int month = 0; month < proratedDeltas.length; month++) {
            plus(proratedDeltas[month], other.proratedDeltas[month]);
        }
        for (int month = 0; month < fullMonthDeltas.length; month++) {
            plus(fullMonthDeltas[month], other.fullMonthDeltas[month]);
        }
    }

    private static void plus(double[] sums, double[] more) {
        Arrays.setAll(sums, i -> sums[i] + more[i]);
    }

    private double[] sums(int month) {
        double[] sums = proratedDeltas[month].clone();
        for (int earlier = 0; earlier <= month; earlier++) {
            plus(sums, fullMonthDeltas[earlier]);
        }
        return sums;
    }

    /** Returns the month's average storage as the objects' source would bill it. */
    StoredUsage averageAtSource(int month) {
        double[] sums = sums(month);
        return new StoredUsage(sums[OBJECTS], sums[BYTES], sums[HOME_SMALL], sums[HOME_SMALL_BYTES], List.of(0.0, 0.0));
    }

    StoredUsage average(int month) {
        double[] sums = sums(month);
        return new StoredUsage(sums[REMOTE], sums[BYTES], sums[SMALL], sums[SMALL_BYTES], List.of(sums[UNREAD],
                sums[UNREAD + 1]));
    }
}
