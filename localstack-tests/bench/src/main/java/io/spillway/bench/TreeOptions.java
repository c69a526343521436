package io.spillway.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import picocli.CommandLine.Option;

/** What the part {@code tree} measures. */
final class TreeOptions {
    /** The rows in the order in which they run. The others need {@link #CLOUD}, so it always runs. */
    enum Row {
        CLOUD, AGAIN, EXPORT, RECALL
    }

    /** {@link #WARM} repeats the rows of {@link #FRESH} on the same node, with another bucket. */
    enum Side {
        RESTIC, FRESH, WARM
    }

    @Option(names = "--tree", defaultValue = "/usr/share",
            description = "for the part TREE: the folder to copy, which is only read; default: ${DEFAULT-VALUE}")
    Path source = Path.of("");
    @Option(names = "--tree-scales", split = ",", defaultValue = "1,10",
            description = "for the part TREE: 0.2 takes every fifth file, and 10 adds nine variants of each; default:"
                    + " ${DEFAULT-VALUE}")
    List<Double> scales = List.of();
    @Option(names = "--tree-rows", split = ",",
            description = "for the part TREE: some of ${COMPLETION-CANDIDATES}; default: all")
    Set<Row> rows = EnumSet.allOf(Row.class);
    @Option(names = "--tree-sides", split = ",",
            description = "for the part TREE: some of ${COMPLETION-CANDIDATES}; default: all")
    Set<Side> sides = EnumSet.allOf(Side.class);
    @Option(names = "--restic", defaultValue = "restic",
            description = "for the part TREE: the program; default: ${DEFAULT-VALUE}")
    Path restic = Path.of("");
    @Option(names = "--system-calls", description = "for the part TREE: counts them with perf, which needs root")
    boolean systemCalls;
    @Option(names = "--profiler",
            description = "for the parts TREE and LINE: a program that runs around each row, with the arguments start"
                    + " or stop, the node's process id and the row")
    Optional<Path> profiler = Optional.empty();

    boolean isValid() {
        return Files.isDirectory(source) && scales.stream().allMatch(scale -> scale > 0 && scale <= FileTree.MAX_SCALE);
    }
}
