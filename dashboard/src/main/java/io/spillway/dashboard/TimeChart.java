package io.spillway.dashboard;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;

import io.spillway.admin.StatisticsAnswer;
import io.spillway.admin.StatisticsAnswer.Point;
import org.jspecify.annotations.Nullable;

/**
 * A chart of the cluster's history, which charts.js draws.
 *
 * @param unit {@code /s}, {@code B}, {@code B/s}, {@code s}, or a currency
 */
public record TimeChart(StatisticsAnswer history, String title, String unit, List<Line> lines) {
    /** @param colour the name of a CSS variable */
    public record Line(String label, String colour, Function<Point, @Nullable Number> value) {}

    static List<TimeChart> allCharts(StatisticsAnswer history, Places places) {
        List<TimeChart> charts = new ArrayList<>(List.of(
                new TimeChart(history, "Requests", "/s", List.of(new Line("Reads", "series-1", Point::reads),
                        new Line("Writes", "series-2", Point::writes))),
                new TimeChart(history, "Throughput", "B/s", List.of(new Line("Out", "series-1", Point::sentBytes),
                        new Line("In", "series-2", Point::receivedBytes))),
                new TimeChart(history, "Latency", "s", List.of(new Line("Median", "series-1", Point::p50Seconds),
                        new Line("p99", "series-2", Point::p99Seconds))),
                new TimeChart(history, "Errors", "/s", List.of(new Line("Client (4xx)", "place-0", Point::clientErrors),
                        new Line("Server (5xx)", "alarm", Point::serverErrors))),
                new TimeChart(history, "Import and tiering", "B/s",
                        List.of(new Line("Imported", "series-2", Point::importedBytes),
                                new Line("Tiered", "series-1", Point::tieredBytes))),
                storedBytesChart(history, places)));
        if (history.cost() != null && (history.cost().complete() || history.cost().monthly() > 0)) {
            charts.add(new TimeChart(history, "Storage cost per month", history.cost().currency(),
                    List.of(new Line(history.cost().complete() ? "All targets" : "Targets with prices", "series-1",
                            Point::monthlyCost))));
        }
        if (history.paired()) {
            charts.add(replicationLagChart(history));
        }
        return charts;
    }

    private static TimeChart storedBytesChart(StatisticsAnswer history, Places places) {
        List<Line> lines = new ArrayList<>(List.of(new Line("Local", "place-0", Point::localBytes)));
        history.points().stream().flatMap(point -> point.targetBytes().keySet().stream()).distinct().sorted()
                .forEach(target -> lines.add(new Line(target, places.colourClass(target),
                        point -> point.localBytes() == null ? null : point.targetBytes().getOrDefault(target, 0L))));
        return new TimeChart(history, "Stored data", "B", lines);
    }

    public static TimeChart replicationLagChart(StatisticsAnswer history) {
        return new TimeChart(history, "Replication lag", "s", List.of(new Line("Lag", "series-1", Point::lagSeconds),
                new Line("RPO", "limit", _ -> history.rpoSeconds())));
    }

    /** A JSON array of seconds since 1970. */
    public String times() {
        return history.points().stream().map(point -> point.at().getEpochSecond()).toList().toString();
    }

    /** Returns the values of a series as a JSON array. */
    public String valuesAsJson(Line line) {
        StringJoiner values = new StringJoiner(",", "[", "]");
        for (Point point : history.points()) {
            Number value = line.value().apply(point);
            values.add(value == null ? "null" : Float.toString(value.floatValue()));
        }
        return values.toString();
    }
}
