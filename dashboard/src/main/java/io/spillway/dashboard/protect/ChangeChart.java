package io.spillway.dashboard.protect;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.micronaut.http.HttpStatus;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;

/** A bucket's overwrites and deletes, as one bar for each period from {@code from} on. */
public record ChangeChart(String range, Instant from, Duration step, List<ProtectionAnswer.Activity> rows) {
    public static final int BARS = 60;
    public static final List<String> RANGES = List.of("hour", "day", "week");
    private static final List<Duration> BAR_DURATIONS = List.of(Duration.ofMinutes(1), Duration.ofMinutes(24),
            Duration.ofMinutes(168));
    /** The table under the chart is for one screen. */
    private static final int MAX_ROWS = 10;

    /** @param place from the left, beginning at 0 */
    public record Bar(long place, long overwrites, long deletes, String title) {}

    static ChangeChart of(Visit visit, ProtectionAnswer bucket, String range, Instant now)
            throws UnreachableException, RefusedException {
        if (!RANGES.contains(range)) {
            throw new RefusedException("there is no range \"" + range + "\"; choose hour, day or week",
                    HttpStatus.BAD_REQUEST.getCode());
        }
        Duration step = BAR_DURATIONS.get(RANGES.indexOf(range));
        Instant from = Instant.ofEpochSecond((now.getEpochSecond() / step.toSeconds() - BARS + 1) * step.toSeconds());
        return new ChangeChart(range, from, step, bucket.history() == null
                ? List.of()
                : List.of(visit.call(ProtectionCalls.activity(bucket.bucket(),
                        Map.of("from", from.toString(), "step", step.toMinutes() + "m")))));
    }

    public List<Bar> bars() {
        return rows.stream()
                .collect(Collectors.groupingBy(ProtectionAnswer.Activity::period, TreeMap::new, Collectors.toList()))
                .entrySet().stream().map(period -> {
                    long overwrites = period.getValue().stream().mapToLong(ProtectionAnswer.Activity::overwrites).sum();
                    long deletes = period.getValue().stream().mapToLong(ProtectionAnswer.Activity::deletes).sum();
                    return new Bar(place(period.getKey()), overwrites, deletes,
                            "From " + Words.formatTime(period.getKey()) + ": " + describeChanges(overwrites, deletes));
                }).toList();
    }

    /** The bar that holds a moment; negative if that is before the chart. */
    public long place(Instant at) {
        return Math.min(BARS - 1, Math.floorDiv(Duration.between(from, at).toMillis(), step.toMillis()));
    }

    public long peak() {
        return bars().stream().mapToLong(bar -> bar.overwrites() + bar.deletes()).max().orElse(1);
    }

    /** The rows with the most changes, the newest first. */
    public List<ProtectionAnswer.Activity> busiest() {
        return rows.stream().sorted(Comparator.comparingLong(row -> -row.overwrites() - row.deletes())).limit(MAX_ROWS)
                .sorted(Comparator.comparing(ProtectionAnswer.Activity::first).reversed()).toList();
    }

    public String summary() {
        return describeChanges(rows.stream().mapToLong(ProtectionAnswer.Activity::overwrites).sum(),
                rows.stream().mapToLong(ProtectionAnswer.Activity::deletes).sum()) + " in the last " + range + ".";
    }

    public static String describeChanges(long overwrites, long deletes) {
        return Words.count(overwrites, "overwrite") + " and " + Words.count(deletes, "delete");
    }
}
