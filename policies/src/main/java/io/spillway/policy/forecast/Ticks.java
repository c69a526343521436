package io.spillway.policy.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

import io.spillway.policy.Policy;

/**
 * The instants at which the engine consults a policy: its runs, and the openings of its window after them. The first is
 * a run.
 */
public final class Ticks {
    /** More frequent runs count as hourly, which bounds a year to some thousand ticks. */
    private static final Duration MIN_RUN_SPACING = Duration.ofHours(1).minusNanos(1);

    private final Instant[] instants;
    private final BitSet runs = new BitSet();
    private final Instant end;

    public Ticks(Policy policy, Instant from, Instant end) {
        this.end = end;
        TreeMap<Instant, Boolean> all = new TreeMap<>(Map.of(from, true));
        for (Instant run = from; run
                .isBefore(end); run = policy.run().next(run.equals(from) ? run : run.plus(MIN_RUN_SPACING))) {
            all.put(run, true);
            Instant opens = policy.window().nextOpenTime(run);
            if (opens.isBefore(end)) {
                all.putIfAbsent(opens, false);
            }
        }
        instants = all.keySet().toArray(Instant[]::new);
        all.forEach((instant, isRun) -> runs.set(tickAtOrAfter(instant), isRun));
    }

    /** Returns the number of ticks, which also serves as the tick for "at or after the end". */
    int count() {
        return instants.length;
    }

    Instant end() {
        return end;
    }

    Instant at(int tick) {
        return instants[tick];
    }

    /** The first tick that is not before an instant. */
    int tickAtOrAfter(Instant instant) {
        if (!instant.isAfter(instants[0])) {
            return 0;
        }
        int found = instant.isAfter(end) ? count() : Arrays.binarySearch(instants, instant);
        return found < 0 ? -found - 1 : found;
    }

    /** The first run that is not before a tick. */
    int runAtOrAfter(int tick) {
        int run = runs.nextSetBit(tick);
        return run < 0 ? count() : run;
    }
}
