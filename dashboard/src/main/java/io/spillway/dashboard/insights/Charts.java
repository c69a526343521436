package io.spillway.dashboard.insights;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient;
import io.spillway.admin.InsightsAnswer;
import io.spillway.admin.InsightsAnswer.InsightBar;
import io.spillway.admin.InsightsAnswer.InsightChart;
import io.spillway.admin.InsightsAnswer.InsightShare;
import io.spillway.dashboard.Places;
import io.spillway.dashboard.Words;
import org.jspecify.annotations.Nullable;
/**
 * Lays out insights as horizontal bars, stacked by place.
 *
 * @param bucket empty for all buckets
 * @param byObjects whether lengths show objects instead of bytes
 */
public record Charts(InsightsAnswer answer, String bucket, boolean byObjects, Places places) {

    /** This minimum width, in percent, keeps a small segment visible. */
    private static final double MIN_WIDTH_PERCENT = 0.8;

    public record Segment(@Nullable String target, String x, String width) {}

    public static String title(InsightChart chart) {
        return switch (chart.dimension()) {
            case "idle" -> "Idle time";
            case "prefix" -> "Top prefixes";
            default -> Words.capitalize(chart.dimension());
        };
    }

    public static String caption(InsightChart chart) {
        return switch (chart.dimension()) {
            case "age" -> "since written";
            case "idle" -> "since last read or written";
            case "size" -> "of each object";
            default -> "largest by bytes";
        };
    }

    /** Identifies a bar across scans. Its condition can be too long for a URL. */
    public static String id(InsightBar bar) {
        return UUID.nameUUIDFromBytes((bar.bucket() + "/" + bar.condition()).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    public String query() {
        return bucket.isEmpty() ? "" : "&bucket=" + AdminClient.encode(bucket);
    }

    public String measure() {
        return byObjects ? "objects" : "bytes";
    }

    public List<Segment> segments(InsightChart chart, InsightBar bar) {
        long longest = chart.bars().stream().mapToLong(one -> byObjects ? one.objects() : one.bytes()).max().orElse(0);
        List<Segment> segments = new ArrayList<>();
        double x = 0;
        for (InsightShare share : bar.places()) {
            double width = Math.max(MIN_WIDTH_PERCENT,
                    100.0 * (byObjects ? share.objects() : share.bytes()) / Math.max(1, longest));
            segments.add(new Segment(share.target(), formatPercent(Math.min(x, 100 - width)), formatPercent(width)));
            x += width;
        }
        return segments;
    }

    private static String formatPercent(double value) {
        return String.format(Locale.ROOT, "%.1f%%", value);
    }

    public static String name(InsightShare share) {
        return Objects.requireNonNullElse(share.target(), "Local");
    }

    public static String describeByLocation(InsightBar bar) {
        return bar.places().stream().map(share -> name(share) + ": " + Words.size(share.bytes()) + " in "
                + Words.count(share.objects(), "object")).collect(Collectors.joining("; "));
    }

    /** The total of each place, local first. */
    public List<InsightShare> totals() {
        Map<String, InsightShare> totals = new TreeMap<>();
        answer.charts().getFirst().bars().stream().flatMap(bar -> bar.places().stream())
                .forEach(share -> totals.merge(name(share), share, (sum, more) -> new InsightShare(sum.target(),
                        sum.objects() + more.objects(), sum.bytes() + more.bytes())));
        return List.copyOf(totals.values());
    }
}
