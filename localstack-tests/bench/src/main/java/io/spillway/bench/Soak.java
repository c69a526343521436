package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.spillway.bench.Measurement.Figure;

/** Runs a {@link SoakYear} with a tenth of the files and with all, and judges growth and time per file. */
record Soak(Testbed bed, long files) implements Scenario {
    /** With fewer, the clients' bytes outweigh those of the files. */
    static final long MIN_FILES = 30_000;
    private static final double MAX_SLOWDOWN = 1.3;

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        List<Map<String, Double>> times = new ArrayList<>();
        for (long count : List.of(files / 10, files)) {
            bed.withFolder("soak", folder -> times.add(year(folder, count, report)));
        }
        compare(times.getFirst(), times.getLast(), report);
    }

    static void compare(Map<String, Double> tenth, Map<String, Double> all, Report report) {
        all.forEach((stage, micros) -> {
            Figure ratio = new Figure("soak, time per file against a tenth of the files, " + stage, "times",
                    micros / tenth.getOrDefault(stage, 0.0));
            report.add(ratio);
            if (stage.equals(SoakYear.TOTAL) || stage.equals(SoakYear.CPU)) {
                report.check(ratio.describe() + ", at most " + MAX_SLOWDOWN, ratio.value() <= MAX_SLOWDOWN);
            }
        });
    }

    private Map<String, Double> year(Path folder, long count, Report report) throws IOException, InterruptedException {
        String name = "soak of %,d files, ".formatted(count);
        SteppedClock clock = new SteppedClock(folder);
        try (SoakNode node = SoakNode.start(bed.launcher(), folder.toRealPath(), clock)) {
            SoakYear year = new SoakYear(node, Math.ceilDiv(count, SoakYear.MONTHS));
            year.run();
            year.samples().forEach((gauge, months) -> report.check(
                    name + gauge + " levels off: " + months.stream().map(Figure::format).toList(),
                    gauge.levelsOff(months)));
            year.microsPerFile().forEach((stage, micros) -> report.add(new Figure(name + stage, "us/file", micros)));
            return year.microsPerFile();
        }
    }
}
