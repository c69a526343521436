package io.spillway.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import io.spillway.bench.Measurement.Figure;

/**
 * Collects the figures of all rounds and writes them twice: as tables for people, with medians and the spread from
 * least to most, and as lines for machines, every round on its own.
 */
final class Report {
    private static final List<String> COLUMNS = List.of("operations/s", "MiB/s", "of plain disk", "p50 ms", "p99 ms",
            "CPU s/1000", "CPU s/GiB", "RSS MiB", "peak MiB", "errors");

    private record Subject(String what, String unit) {}

    private final Map<Subject, List<Double>> loads = new LinkedHashMap<>();
    private final Map<Subject, List<Double>> transfers = new LinkedHashMap<>();
    private final Map<Subject, List<Double>> treeRows = new LinkedHashMap<>();
    private final Map<Subject, List<Double>> others = new LinkedHashMap<>();
    private final List<String> checks = new ArrayList<>();
    private long misses;

    /** Records whether a limit was kept. A miss counts as an error. */
    void check(String limit, boolean kept) {
        checks.add((kept ? "passed: " : "MISSED: ") + limit);
        misses += kept ? 0 : 1;
        System.out.println(checks.getLast());
    }

    void add(Measurement measurement) {
        System.out.println(measurement.describe());
        measurement.figures().forEach(figure -> addFigure(loads, figure));
    }

    /** Adds a load together with its raw disk baseline. */
    void add(Measurement measurement, Measurement disk) {
        add(disk);
        add(measurement);
        Figure ratio = new Figure(measurement.what(), "of plain disk", measurement.perSecond() / disk.perSecond());
        System.out.println(ratio.describe());
        addFigure(loads, ratio);
    }

    void add(Figure figure) {
        System.out.println(figure.describe());
        addFigure(others, figure);
    }

    /** The figures of one transfer across the long line. */
    void addTransfer(List<Figure> figures) {
        addRow(transfers, figures);
    }

    void addTreeRow(List<Figure> figures) {
        addRow(treeRows, figures);
    }

    private static void addRow(Map<Subject, List<Double>> rows, List<Figure> figures) {
        System.out.println(figures.stream().map(figure -> Figure.format(figure.value()) + " " + figure.unit())
                .collect(Collectors.joining(", ", figures.getFirst().what() + ": ", "")));
        figures.forEach(figure -> addFigure(rows, figure));
    }

    private static void addFigure(Map<Subject, List<Double>> rows, Figure figure) {
        rows.computeIfAbsent(new Subject(figure.what(), figure.unit()), _ -> new ArrayList<>()).add(figure.value());
    }

    /** Returns the errors of all loads and rounds, plus the missed checks. */
    long errors() {
        return misses + (long) loads.entrySet().stream().filter(row -> row.getKey().unit().equals("errors"))
                .flatMap(row -> row.getValue().stream()).mapToDouble(Double::doubleValue).sum();
    }

    /** @param notes a line each: what was run, and how */
    String markdown(List<String> notes) {
        StringBuilder text = new StringBuilder("# Measurements\n\n");
        notes.forEach(note -> text.append("- ").append(note).append('\n'));
        text.append("""

                Median of the rounds (least–most). CPU and memory are those of the server alone; the generator shares
                the machine. A plain disk row is the same bytes from as many threads by write, fsync, rename and fsync
                of the folder, half of it before and half behind the PUT under it; "of plain disk" is their ratio.
                The plain copy beside a repair has one fsync for each file, and no rename.

                """);
        text.append(table("load", COLUMNS, loads));
        if (!transfers.isEmpty()) {
            text.append('\n').append(table("transfer", LineMeter.COLUMNS, transfers));
        }
        if (!treeRows.isEmpty()) {
            text.append('\n').append(table("tree", TreeMeter.COLUMNS, treeRows));
        }
        if (!others.isEmpty()) {
            text.append("\n| figure | rounds | |\n|---|---|---|\n");
            others.forEach((subject, values) -> text.append("| %s | %d | %s %s |\n".formatted(subject.what(),
                    values.size(), formatMedianAndRange(values), subject.unit())));
        }
        checks.forEach(check -> text.append("\n- ").append(check).append('\n'));
        return text.toString();
    }

    private static String table(String title, List<String> columns, Map<Subject, List<Double>> cells) {
        if (cells.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder("| " + title + " | rounds | ").append(String.join(" | ", columns))
                .append(" |\n|---|").append("---|".repeat(columns.size() + 1)).append('\n');
        for (String what : cells.keySet().stream().map(Subject::what).distinct().toList()) {
            List<List<Double>> row = columns.stream()
                    .map(unit -> cells.getOrDefault(new Subject(what, unit), List.of())).toList();
            text.append("| ").append(what).append(" | ").append(row.getFirst().size()).append(" |");
            row.forEach(values -> text.append(' ').append(formatMedianAndRange(values)).append(" |"));
            text.append('\n');
        }
        return text.toString();
    }

    /** Comma-separated values with a line of names. */
    String csv() {
        StringBuilder text = new StringBuilder("what,unit,round,value\n");
        for (Map<Subject, List<Double>> rows : List.of(loads, transfers, treeRows, others)) {
            rows.forEach((subject, values) -> {
                for (int round = 0; round < values.size(); round++) {
                    text.append(String.format(Locale.ROOT, "\"%s\",%s,%d,%.6g%n", subject.what(), subject.unit(),
                            round + 1, values.get(round)));
                }
            });
        }
        return text.toString();
    }

    private static String formatMedianAndRange(List<Double> values) {
        if (values.isEmpty()) {
            return "";
        }
        double[] sorted = values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
        double least = sorted[0];
        double most = sorted[sorted.length - 1];
        return least == most
                ? Figure.format(median)
                : "%s (%s–%s)".formatted(Figure.format(median), Figure.format(least), Figure.format(most));
    }
}
