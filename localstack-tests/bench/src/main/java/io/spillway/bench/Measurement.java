package io.spillway.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The result of a load.
 *
 * @param latencies the latencies of single operations; empty if only the total is known
 * @param server the server's resource usage and peak during this load
 */
record Measurement(String what, long operations, long bytes, double seconds, long errors, Latencies latencies,
        Optional<ProcessUsage> server) {
    double perSecond() {
        return operations / seconds;
    }

    double mebibytesPerSecond() {
        return bytes / seconds / (1 << 20);
    }

    /** Combines two measurements of the same load. */
    Measurement plus(Measurement other) {
        Latencies both = new Latencies();
        both.add(latencies);
        both.add(other.latencies);
        return new Measurement(what, operations + other.operations, bytes + other.bytes, seconds + other.seconds,
                errors + other.errors, both, server.flatMap(own -> other.server.map(own::plus)));
    }

    /** Returns all figures in the order of the report's columns. */
    List<Figure> figures() {
        List<Figure> figures = new ArrayList<>(List.of(new Figure(what, "operations/s", perSecond())));
        if (bytes > 0) {
            figures.add(new Figure(what, "MiB/s", mebibytesPerSecond()));
        }
        if (latencies.count() > 0) {
            figures.add(new Figure(what, "p50 ms", latencies.percentileMillis(0.50)));
            figures.add(new Figure(what, "p99 ms", latencies.percentileMillis(0.99)));
        }
        server.ifPresent(usage -> {
            figures.add(new Figure(what, "CPU s/1000", usage.cpuSeconds() * 1000 / Math.max(operations, 1)));
            if (bytes > 0) {
                figures.add(new Figure(what, "CPU s/GiB", usage.cpuSeconds() * (1 << 30) / bytes));
            }
            figures.add(new Figure(what, "RSS MiB", usage.residentBytes() / (double) (1 << 20)));
            figures.add(new Figure(what, "peak MiB", usage.peakBytes() / (double) (1 << 20)));
        });
        figures.add(new Figure(what, "errors", errors));
        return figures;
    }

    String describe() {
        StringBuilder words = new StringBuilder("%s: %,d in %.1f s".formatted(what, operations, seconds));
        figures().forEach(
                figure -> words.append(", ").append(Figure.format(figure.value())).append(' ').append(figure.unit()));
        return words.toString();
    }

    /** One number that was measured. */
    record Figure(String what, String unit, double value) {
        String describe() {
            return what + ": " + format(value) + " " + unit;
        }

        /** Formats a value with a precision that suits its magnitude. */
        static String format(double value) {
            int decimals = value == Math.rint(value) || value >= 100
                    ? 0
                    : value >= 10 ? 1 : Math.abs(value) < 0.02 ? 4 : 2;
            return String.format(Locale.ROOT, "%." + decimals + "f", value);
        }
    }
}
