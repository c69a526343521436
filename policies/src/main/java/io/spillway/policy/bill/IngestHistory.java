package io.spillway.policy.bill;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The bytes that were written in each of the last four weeks, and which of those weeks show a trend. A week that
 * brought far more than the usual one held a bulk import, and says nothing of the weeks to come.
 */
final class IngestHistory {

    static final int WEEKS = 4;

    private static final long SECONDS_PER_WEEK = Duration.ofDays(7).toSeconds();
    /** A week with more than this multiple of the usual ingest counts as a bulk import. Steady workloads vary less. */
    private static final int BULK_IMPORT_FACTOR = 4;

    private final Instant now;
    private final double[] bytes = new double[WEEKS];

    IngestHistory(Instant now) {
        this.now = now;
    }

    /** The week of an instant, 0 for the latest; {@link #WEEKS} for all before them. */
    int week(Instant written) {
        return Math.clamp((now.getEpochSecond() - written.getEpochSecond()) / SECONDS_PER_WEEK, 0, WEEKS);
    }

    void add(int week, double more) {
        if (week < WEEKS) {
            bytes[week] += more;
        }
    }

    void merge(IngestHistory other) {
        Arrays.setAll(bytes, week -> bytes[week] + other.bytes[week]);
    }

    /** The usual week is the second smallest: one import may reach into two weeks, and one week may be a holiday. */
    boolean isTrend(int week) {
        return bytes[week] <= BULK_IMPORT_FACTOR * Arrays.stream(bytes).sorted().toArray()[1];
    }

    long trendWeeks() {
        return IntStream.range(0, WEEKS).filter(this::isTrend).count();
    }

    /** Returns the bytes ingested in four weeks at the trend's rate. */
    long trendBytes() {
        return Math.round(IntStream.range(0, WEEKS).filter(this::isTrend).mapToDouble(week -> bytes[week]).sum() * WEEKS
                / trendWeeks());
    }
}
