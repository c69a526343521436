package io.spillway.bench;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.bench.Measurement.Figure;

/**
 * The work of one PUT, summed over clusters of three, six and nine nodes. One client visits all nodes and buckets in
 * turn, so no two PUTs share a log entry. The work of the idle cluster is measured before and after, and reported and
 * subtracted.
 *
 * @param puts of each size
 */
record ScaleOut(Testbed bed, long puts) implements Scenario {
    /** Divisible by every number of groups. */
    private static final int BUCKETS = 18;
    private static final Duration IDLE = Duration.ofSeconds(20);
    /** Until usage is counted and the files are flushed. */
    private static final Duration SETTLE = Duration.ofSeconds(14);
    private static final List<String> SIZES = List.of("4KiB", "64KiB");
    private static final List<String> UNITS = List.of("CPU ms", "TCP segments", "KiB to disk");

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        Map<String, Double> atThree = new HashMap<>();
        for (int count : List.of(3, 6, 9)) {
            Consumer<Figure> figures = figure -> {
                String what = count + " nodes, " + figure.what();
                report.add(new Figure(what, figure.unit(), figure.value()));
                Double base = atThree.putIfAbsent(figure.what() + figure.unit(), figure.value());
                if (base != null && base > 0) {
                    report.add(new Figure(what + ", " + figure.unit(), "of three nodes", figure.value() / base));
                }
            };
            bed.withFolder("scale", folder -> {
                try (Nodes nodes = Nodes.start(bed.launcher(), folder, count, List.of())) {
                    while (nodes.spillway("cluster", "groups").split("healthy", -1).length
                            - 1 < (count == 3 ? 1 : count + 1)) {
                        Thread.sleep(SETTLE);
                    }
                    measure(nodes, figures);
                }
                figures.accept(
                        new Figure("bucket files of the fullest node", "MiB", fullest(folder) / (double) (1 << 20)));
            });
        }
    }

    private void measure(Nodes nodes, Consumer<Figure> figures) throws IOException, InterruptedException {
        List<S3Load> routes = new ArrayList<>();
        for (int i = 0; i < BUCKETS; i++) {
            S3Load bucket = nodes.first().appliance().load("scale-" + i);
            bucket.createBucket();
            nodes.all().forEach(node -> routes.add(bucket.at(node.appliance().endpoint())));
        }
        Collections.shuffle(routes, new Random(1));
        long written = 0;
        for (String size : SIZES) {
            written += put(routes, size, written);
        }
        Work before = work(nodes, () -> Thread.sleep(IDLE));
        Map<String, Work> loads = new LinkedHashMap<>();
        for (String size : SIZES) {
            long first = written;
            loads.put(size, work(nodes, () -> put(routes, size, first)));
            written += puts;
        }
        Work after = work(nodes, () -> Thread.sleep(IDLE));
        for (String unit : UNITS) {
            double idle = (before.of(unit) + after.of(unit)) / (before.seconds + after.seconds);
            figures.accept(new Figure("one idle node in a second", unit, idle / nodes.all().size()));
            loads.forEach((size, load) -> {
                figures.accept(new Figure("PUT " + size, unit, (load.of(unit) - idle * load.seconds) / puts));
                figures.accept(new Figure("PUT " + size + " with idle work", unit, load.of(unit) / puts));
            });
        }
        figures.accept(new Figure("memory of the first node", "MiB",
                ProcessUsage.of(nodes.first().appliance().pid()).residentBytes() / (double) (1 << 20)));
    }

    private long put(List<S3Load> routes, String size, long first) throws IOException, InterruptedException {
        Body body = new Body(Size.parse(size).bytes());
        Map<URI, S3Connection> connections = new HashMap<>();
        try {
            for (long number = first; number < first + puts; number++) {
                S3Load route = routes.get((int) (number % routes.size()));
                route.puts(
                        connections.computeIfAbsent(route.endpoint(),
                                node -> new S3Connection(node, route.credentials())),
                        200,
                        body, Long.MAX_VALUE).run(number);
            }
        } finally {
            for (S3Connection connection : connections.values()) {
                connection.close();
            }
        }
        Thread.sleep(SETTLE);
        return puts;
    }

    private record Work(double seconds, List<Double> before, List<Double> after) {
        double of(String unit) {
            return after.get(UNITS.indexOf(unit)) - before.get(UNITS.indexOf(unit));
        }
    }

    private interface Phase {
        void run() throws IOException, InterruptedException;
    }

    private static Work work(Nodes nodes, Phase phase) throws IOException, InterruptedException {
        List<Double> before = counters(nodes);
        long begun = System.nanoTime();
        phase.run();
        return new Work((System.nanoTime() - begun) / 1e9, before, counters(nodes));
    }

    /**
     * Segments with data are counted for the whole network namespace, so they include the client's, and writes for the
     * whole disk.
     */
    private static List<Double> counters(Nodes nodes) throws IOException {
        double cpu = 0;

        for (Nodes.Node node : nodes.all()) {
            cpu += ProcessUsage.of(node.appliance().pid()).cpuSeconds();

        }
        // A process's own count of written bytes takes a whole large folio for each append to a log.
        long device = (Long) Files.getAttribute(nodes.first().appliance().data(), "unix:dev");
        String sectors = Files
                .readString(Path.of("/sys/dev/block/%d:%d/stat".formatted(device >> 8 & 0xfff,
                        device & 0xff | device >> 12 & 0xfff00)))
                .strip().split("\\s+")[6];
        List<String> tcp = Files.readAllLines(Path.of("/proc/net/netstat"));
        String segments = tcp.get(1).split(" ")[List.of(tcp.getFirst().split(" ")).indexOf("TCPOrigDataSent")];
        return List.of(cpu * 1000, Double.valueOf(segments), Double.parseDouble(sectors) / 2);
    }

    private static long fullest(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return Collections.max(files.filter(file -> String.valueOf(file.getFileName()).matches("[0-9a-f]{64}[.]db"))
                    .collect(Collectors.groupingBy(file -> folder.relativize(file).getName(0),
                            Collectors.summingLong(file -> file.toFile().length())))
                    .values());
        }
    }
}
