package io.spillway.tier.pace;

/** The latency of one kind of request while nothing moves, from its latest few thousand. Not thread-safe. */
final class BaselineLatency {

    /** Each bucket is 4 % wider than the one before, from a microsecond to an hour. */
    private static final int BUCKETS_PER_DOUBLING = 16;
    private static final int HISTOGRAM_BUCKETS = 32 * BUCKETS_PER_DOUBLING;
    /** At this many samples all counts are halved, so that the figure follows a load that changes. */
    private static final int MAX_SAMPLES = 4_096;

    private final float[] counts = new float[HISTOGRAM_BUCKETS];
    private double samples;

    void add(long nanos) {
        counts[Math.clamp((long) (BUCKETS_PER_DOUBLING * Math.log(Math.max(1, nanos / 1e3)) / Math.log(2)), 0,
                HISTOGRAM_BUCKETS - 1)]++;
        if (++samples >= MAX_SAMPLES) {
            for (int bucket = 0; bucket < HISTOGRAM_BUCKETS; bucket++) {
                counts[bucket] /= 2;
            }
            samples /= 2;
        }
    }

    double samples() {
        return samples;
    }

    /** Returns the p99 in nanoseconds, or the maximum if there are fewer than a hundred samples. */
    long p99() {
        double above = 0;
        int bucket = HISTOGRAM_BUCKETS - 1;
        while (bucket > 0 && above + counts[bucket] <= samples / 100) {
            above += counts[bucket--];
        }
        return (long) (1e3 * Math.pow(2, (bucket + 0.5) / BUCKETS_PER_DOUBLING));
    }
}
