package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.bench.LineObjects.Read;
import io.spillway.bench.LineOptions.Row;
import io.spillway.bench.LineOptions.Workload;
import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.cloud.LongLine;

/**
 * Measures the transfers of one workload. The simulated WAN is slow only during a measurement, so setup and
 * verification are fast.
 */
final class LineMeter {
    static final List<String> COLUMNS = List.of("MiB/s", "% of line", "x rclone", "x local", "s", "first byte ms",
            "requests", "new connections", "MiB moved", "MiB up", "MiB down", "CPU s", "peak MiB", "% machine busy");
    private static final double MIB = 1 << 20;

    private final LongLine line;
    private final LongLine.Shape shape;
    private final LineObjects objects;
    private final Report report;
    private final Optional<Path> profiler;
    private final Map<Row, Double> rates = new EnumMap<>(Row.class);

    interface Work<T> {
        T run() throws IOException, InterruptedException;
    }

    private record Outcome(Read read, ProcessUsage usage) {}

    LineMeter(LongLine line, LongLine.Shape shape, LineObjects objects, Report report, Optional<Path> profiler) {
        this.line = line;
        this.shape = shape;
        this.objects = objects;
        this.report = report;
        this.profiler = profiler;
    }

    /** A program that moves the whole load, and returns what it used. */
    void measureProgram(Row row, Work<ProcessUsage> work) throws IOException, InterruptedException {
        measure(row, () -> new Outcome(whole(), work.run()));
    }

    /** A command by which the nodes move the whole load. */
    void measureCommand(Row row, List<Appliance> nodes, Work<?> work) throws IOException, InterruptedException {
        measureReads(row, nodes, () -> {
            var _ = work.run();
            return whole();
        });
    }

    void measureReads(Row row, List<Appliance> nodes, Work<Read> work) throws IOException, InterruptedException {
        Servers servers = Servers.of("Spillway", nodes);
        profile("start", nodes.getFirst(), row);
        measure(row, () -> {
            for (Appliance node : nodes) {
                ProcessUsage.resetPeak(node.pid());
            }
            ProcessUsage before = servers.usage();
            return new Outcome(work.run(), servers.usage().since(before));
        });
        profile("stop", nodes.getFirst(), row);
    }

    private void profile(String verb, Appliance node, Row row) throws IOException, InterruptedException {
        if (profiler.isPresent()) {
            Programs.run(profiler.get(), verb, node.pid(), row + "-" + objects.kind());
        }
    }

    <T> T acrossTheLine(Work<T> work) throws IOException, InterruptedException {
        line.shape(shape);
        try {
            return work.run();
        } finally {
            line.shape(LongLine.Shape.NONE);
        }
    }

    private Read whole() {
        return new Read(objects.bytes(), new Latencies());
    }

    private void measure(Row row, Work<Outcome> work) throws IOException, InterruptedException {
        LongLine.Traffic before = line.traffic();
        Ticks ticks = Ticks.now();
        long begun = System.nanoTime();
        Outcome outcome = acrossTheLine(work);
        double seconds = (System.nanoTime() - begun) / 1e9;
        LongLine.Traffic traffic = line.traffic().since(before);
        long bytes = outcome.read().bytes();
        double rate = bytes / seconds;
        boolean far = row.reference() != Row.LOCAL;

        String what = row.title + ", " + objects.title();
        List<Figure> figures = new ArrayList<>(List.of(new Figure(what, "MiB/s", rate / MIB)));
        if (far && Double.isFinite(shape.totalRate())) {
            figures.add(new Figure(what, "% of line", 100 * rate / shape.totalRate()));
        }
        Double reference = rates.get(row.reference());
        if (reference != null) {
            figures.add(new Figure(what, far ? "x rclone" : "x local", rate / reference));
        }
        rates.put(row, rate);
        figures.add(new Figure(what, "s", seconds));
        if (outcome.read().firstBytes().count() > 0) {
            figures.add(new Figure(what, "first byte ms", outcome.read().firstBytes().percentileMillis(0.5)));
        }
        figures.addAll(List.of(new Figure(what, "requests", (double) traffic.requests()),
                new Figure(what, "new connections", (double) traffic.connections()),
                new Figure(what, "MiB moved", bytes / MIB), new Figure(what, "MiB up", traffic.up() / MIB),
                new Figure(what, "MiB down", traffic.down() / MIB),
                new Figure(what, "CPU s", outcome.usage().cpuSeconds()),
                new Figure(what, "peak MiB", outcome.usage().peakBytes() / MIB),
                new Figure(what, "% machine busy", Ticks.now().busyPercentSince(ticks))));

        long crossed = Math.max(traffic.up(), traffic.down());
        if (far && crossed < bytes * (objects.kind() == Workload.COMPRESSIBLE ? 0.15 : 0.98)) {
            throw new IOException("%s: only %,d of %,d bytes crossed the line, so the row was not cold or not complete"
                    .formatted(what, crossed, bytes));
        }
        report.addTransfer(figures);
    }

    /** The time of all cores, from the first line of {@code /proc/stat}. */
    private record Ticks(long all, long idle) {
        static Ticks now() throws IOException {
            long[] fields = Stream.of(Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1)).skip(1)
                    .limit(8).mapToLong(Long::parseLong).toArray();
            return new Ticks(Arrays.stream(fields).sum(), fields[3] + fields[4]);
        }

        double busyPercentSince(Ticks before) {
            return Math.rint(100 - 100.0 * (idle - before.idle) / Math.max(1, all - before.all));
        }
    }
}
