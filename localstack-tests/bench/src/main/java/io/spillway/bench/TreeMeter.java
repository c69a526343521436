package io.spillway.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.cloud.LongLine;

/** Measures whole commands with a final {@code sync}. The line is long only meanwhile. */
record TreeMeter(LongLine line, LongLine.Shape shape, TlsMinio cloud, TreeOptions options) {
    static final List<String> COLUMNS = Stream.concat(Stream.of(Counter.values()).map(counter -> counter.column),
            Stream.of("CPU ms/object", "x restic", "x rclone's time")).toList();
    private static final double MIB = 1 << 20;

    enum Counter {
        /** The elapsed time. */
        SECONDS("s"),
        /** The CPU time of the other program, or of the node and its commands. */
        CPU("CPU s"),
        /** The share of that which the node took. */
        NODE_CPU("node CPU s"),
        /** The peak resident memory of the other program or the node. */
        PEAK("peak MiB"),
        UP("MiB up"),
        DOWN("MiB down"),
        /** The requests that MinIO answered. */
        REQUESTS("requests/object"),
        COMMANDS("log commands/object"),
        STATEMENTS("SQL statements/object"),
        /** The system calls of the other program or the node. */
        SYSTEM_CALLS("system calls/object");

        private final String column;

        Counter(String column) {
            this.column = column;
        }
    }

    /** What a row took. Counters that were not measured are absent. */
    record Cost(Map<Counter, Double> counters) {
        double of(Counter counter) {
            return counters.getOrDefault(counter, 0.0);
        }

        Cost plus(Cost other) {
            Map<Counter, Double> sum = new EnumMap<>(counters);
            other.counters.forEach(
                    (counter, value) -> sum.merge(counter, value, counter == Counter.PEAK ? Math::max : Double::sum));
            return new Cost(sum);
        }

        List<Figure> figures(String what, long objects) {
            List<Figure> figures = new ArrayList<>();
            counters.forEach((counter, value) -> figures.add(
                    new Figure(what, counter.column, counter.column.endsWith("/object") ? value / objects : value)));
            figures.add(new Figure(what, "CPU ms/object", of(Counter.CPU) * 1000 / objects));
            return figures;
        }
    }

    Cost program(ProcessBuilder command) throws IOException, InterruptedException {
        Map<Counter, Double> counters = new EnumMap<>(Counter.class);
        Programs.run("sync");
        return measure(() -> {
            Process process = Programs.start(command);
            ProcessUsage usage = countSystemCalls(process.pid(), counters, () -> ProcessUsage.untilExit(process));
            if (process.exitValue() != 0) {
                throw new IOException(command.command() + " failed; its messages are above");
            }
            counters.put(Counter.PEAK, usage.peakBytes() / MIB);
            return usage;
        }).plus(new Cost(counters));
    }

    Cost command(String row, Appliance node, LineMeter.Work<?> command) throws IOException, InterruptedException {
        Programs.run("sync");
        profile("start", node, row);
        Map<Counter, Double> counters = directoryCounters(node);
        counters.replaceAll((_, before) -> -before);
        ProcessUsage.resetPeak(node.pid());
        ProcessUsage before = ProcessUsage.of(node.pid());
        Cost cost = countSystemCalls(node.pid(), counters, () -> measure(command));
        ProcessUsage usage = ProcessUsage.of(node.pid()).since(before);
        counters.putAll(Map.of(Counter.CPU, usage.cpuSeconds(), Counter.NODE_CPU, usage.cpuSeconds(), Counter.PEAK,
                usage.peakBytes() / MIB));
        Cost total = cost.plus(new Cost(counters)).plus(new Cost(directoryCounters(node)));
        profile("stop", node, row);
        return total;
    }

    private static Map<Counter, Double> directoryCounters(Appliance node) throws IOException {
        String metrics = node.get("/metrics");
        Map<Counter, Double> counters = new EnumMap<>(Counter.class);
        counters.put(Counter.COMMANDS, Appliance.sum(metrics, "spillway_directory_commands_total"));
        counters.put(Counter.STATEMENTS, Appliance.sum(metrics, "spillway_directory_statements_total"));
        // Earlier builds do not have these metrics.
        counters.values().removeIf(count -> count == 0);
        return counters;
    }

    private Cost measure(LineMeter.Work<?> work) throws IOException, InterruptedException {
        double requests = cloud.requests();
        double cpu = ProcessUsage.cpuSecondsOfEndedChildren();
        LongLine.Traffic before = line.traffic();
        line.shape(shape);
        long begun = System.nanoTime();
        var _ = work.run();
        Programs.run("sync");
        double seconds = (System.nanoTime() - begun) / 1e9;
        line.shape(LongLine.Shape.NONE);
        LongLine.Traffic traffic = line.traffic().since(before);
        return new Cost(Map.of(Counter.SECONDS, seconds, Counter.CPU, ProcessUsage.cpuSecondsOfEndedChildren() - cpu,
                Counter.UP, traffic.up() / MIB, Counter.DOWN, traffic.down() / MIB, Counter.REQUESTS,
                cloud.requests() - requests));
    }

    private <T> T countSystemCalls(long pid, Map<Counter, Double> counters, LineMeter.Work<T> work)
            throws IOException, InterruptedException {
        if (!options.systemCalls) {
            return work.run();
        }
        // perf counts while its command runs: from the empty line until the end of the input.
        Process perf = Programs.start(Programs.command("perf", "stat", "-x,", "-e", "raw_syscalls:sys_enter", "-p", pid,
                "--", "sh", "-c", "echo; cat"));
        int _ = perf.getInputStream().read();
        T result = work.run();
        perf.getOutputStream().close();
        String output = new String(perf.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher count = Pattern.compile("(?m)^([0-9]+),").matcher(output);
        if (perf.waitFor() == 0 && count.find()) {
            counters.put(Counter.SYSTEM_CALLS, Double.valueOf(count.group(1)));
        } else {
            System.err.println("perf did not count the system calls of this row: " + output.strip());
        }
        return result;
    }

    private void profile(String verb, Appliance node, String row) throws IOException, InterruptedException {
        if (options.profiler.isPresent()) {
            Programs.run(options.profiler.get(), verb, node.pid(), row);
        }
    }
}
