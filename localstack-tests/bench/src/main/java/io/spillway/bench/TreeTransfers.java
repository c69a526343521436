package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.TreeMeter.Cost;
import io.spillway.bench.TreeMeter.Counter;
import io.spillway.bench.TreeOptions.Row;
import io.spillway.bench.TreeOptions.Side;
import io.spillway.bench.cloud.LongLine;

/** Sends a real tree to MinIO and back, over TLS and the long line, beside restic. */
record TreeTransfers(Testbed bed, TreeOptions options, LineOptions lineOptions, Path minio) implements Scenario {
    private static final double MIB = 1 << 20;
    private static final int CLEANUP_POLLS = 120;
    /** An idle bucket's file returns its free pages within this time. */
    private static final Duration SHRINKING = Duration.ofSeconds(10);

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        FileTree source = FileTree.of(options.source.toRealPath());
        for (double scale : options.scales) {
            bed.withFolder("tree", relative -> {
                Path folder = relative.toAbsolutePath();
                FileTree tree = scale == 1 ? source : source.scaled(scale, folder.resolve("source"));
                report.add(new Figure("tree of " + tree.objects() + " objects", "MiB", tree.bytes() / MIB));
                try (LongLine line = new LongLine(); TlsMinio cloud = TlsMinio.start(minio, folder.resolve("minio"))) {
                    Rows rows = new Rows(tree, new TreeMeter(line, lineOptions.shape(), cloud, options), folder,
                            report);
                    if (options.sides.contains(Side.RESTIC)) {
                        rows.runRestic();
                    }
                    if (options.sides.contains(Side.FRESH) || options.sides.contains(Side.WARM)) {
                        rows.runSpillway();
                    }
                }
            });
        }
    }

    private final class Rows {
        private final FileTree tree;
        private final TreeMeter meter;
        private final TlsMinio cloud;
        private final String endpoint;
        private final Path folder;
        private final Report report;
        private final Map<String, Cost> resticCosts = new HashMap<>();

        Rows(FileTree tree, TreeMeter meter, Path folder, Report report) throws IOException {
            this.tree = tree;
            this.meter = meter;
            this.cloud = meter.cloud();
            this.endpoint = "https://" + meter.line().to(cloud::endpoint).getAuthority();
            this.folder = folder;
            this.report = report;
        }

        void runRestic() throws IOException, InterruptedException {
            Restic restic = Restic.init(options.restic, cloud, endpoint, folder);
            tree.readIntoPageCache();
            add(Side.RESTIC, "cloud", meter.program(restic.command("backup", tree.root().toString())));
            addSize(Side.RESTIC, "in the cloud", cloud.storedBytes(Restic.BUCKET));
            if (options.rows.contains(Row.AGAIN)) {
                add(Side.RESTIC, "again", meter.program(restic.command("backup", tree.root().toString())));
            }
            if (options.rows.contains(Row.EXPORT) || options.rows.contains(Row.RECALL)) {
                Path copy = folder.resolve("restored");
                Cost restore = meter
                        .program(restic.command("restore", "latest:" + tree.root(), "--target", copy.toString()));
                tree.verify(copy);
                add(Side.RESTIC, "export", restore);
                resticCosts.put("recall", restore);
            }
        }

        void runSpillway() throws IOException, InterruptedException {
            cloud.createBucket("spillway");
            try (Appliance node = Appliance.start(bed.launcher(), folder.resolve("data"), lineOptions.settings)) {
                TieringDriver tier = TieringDriver.of(bed.launcher(), node.data(), folder,
                        cloud.targetOptions("spillway", endpoint, folder));
                runRows(Side.FRESH, node, tier);
                if (options.sides.contains(Side.WARM)) {
                    runRows(Side.WARM, node, tier);
                }
            }
        }

        private void runRows(Side side, Appliance node, TieringDriver tier) throws IOException, InterruptedException {
            String bucket = name(side);
            tier.allowMoves(bucket);
            tree.readIntoPageCache();
            LineMeter.Work<String> importTree = () -> bed.spillway(node, "bucket", "import", tree.root().toString(),
                    bucket,
                    "--wait", "--yes");
            double releasedBefore = node.metric("spillway_tier_released_objects_total");
            Cost imported = measure(side, "import", node, importTree);
            add(side, "cloud", imported.plus(measure(side, "tier", node, () -> tier.runPolicy(bucket))));
            requireAll(node, "spillway_tier_released_objects_total", releasedBefore);
            if (side == Side.FRESH) {
                addSizes(node);
            }
            if (options.rows.contains(Row.AGAIN)) {
                measure(side, "again", node, importTree);
            }
            if (options.rows.contains(Row.EXPORT)) {
                Path copy = folder.resolve(bucket + "-exported");
                measure(side, "export", node, () -> export(node, bucket, copy));
                tree.verify(copy);
            }
            if (options.rows.contains(Row.RECALL)) {
                bed.spillway(node, "target", "cache", "clear");
                double recalledBefore = node.metric("spillway_tier_recalled_objects_total");
                measure(side, "recall", node,
                        () -> bed.spillway(node, "object", "recall", bucket, "--prefix=", "--keep-local", "7d",
                                "--wait", "--yes"));
                requireAll(node, "spillway_tier_recalled_objects_total", recalledBefore);
                Path copy = folder.resolve(bucket + "-recalled");
                export(node, bucket, copy);
                tree.verify(copy);
            }
        }

        private String export(Appliance node, String bucket, Path copy) throws IOException, InterruptedException {
            return bed.spillway(node, "bucket", "export", bucket, copy.toString(), "--wait", "--yes");
        }

        private void requireAll(Appliance node, String metric, double before) throws IOException {
            long counted = (long) (node.metric(metric) - before);
            report.check("%s rose by %d for %d objects with data".formatted(metric, counted, tree.withData()),
                    counted == tree.withData());
        }

        /** Waits until the node has deleted the released chunks and shrunk its files, which follows the command. */
        private void addSizes(Appliance node) throws IOException, InterruptedException {
            ProcessUsage before = ProcessUsage.of(node.pid());
            for (int poll = 0; poll < CLEANUP_POLLS
                    && !Folders.chunks(node.data().resolve("volume")).isEmpty(); poll++) {
                Thread.sleep(Duration.ofSeconds(1));
            }
            Thread.sleep(SHRINKING);
            report.add(new Figure(title(Side.FRESH, "cleanup after tiering"), "CPU s",
                    ProcessUsage.of(node.pid()).since(before).cpuSeconds()));
            addSize(Side.FRESH, "in the cloud", cloud.storedBytes("spillway"));
            Map<String, Long> sizes = Folders.bytesBy(node.data(), TreeTransfers::kindOf);
            addSize(Side.FRESH, "in the data directory", sizes.values().stream().mapToLong(Long::longValue).sum());
            sizes.forEach((kind, bytes) -> addSize(Side.FRESH, "of that, " + kind, bytes));
            report.add(new Figure(title(Side.FRESH, "metadata"), "bytes/object",
                    sizes.getOrDefault("metadata", 0L) / (double) tree.objects()));
        }

        private Cost measure(Side side, String row, Appliance node, LineMeter.Work<?> command)
                throws IOException, InterruptedException {
            Cost cost = meter.command(name(side) + "-" + row, node, command);
            add(side, row, cost);
            return cost;
        }

        private void add(Side side, String row, Cost cost) {
            List<Figure> figures = new ArrayList<>(cost.figures(title(side, row), tree.objects()));
            Cost restic = resticCosts.get(row);
            if (side == Side.RESTIC) {
                resticCosts.put(row, cost);
            } else if (restic != null) {
                figures.add(new Figure(title(side, row), "x restic",
                        cost.of(Counter.SECONDS) / restic.of(Counter.SECONDS)));
            }
            report.addTreeRow(figures);
        }

        private void addSize(Side side, String what, long bytes) {
            report.add(new Figure(title(side, what), "MiB", bytes / MIB));
        }

        private String title(Side side, String row) {
            return "%s, %s, %d objects".formatted(row, name(side), tree.objects());
        }
    }

    private static String name(Side side) {
        return side.name().toLowerCase(Locale.ROOT);
    }

    /** Classifies a file by its path within the data directory. */
    private static String kindOf(Path file) {
        String path = "/" + file;
        if (path.contains("/chunks/")) {
            return "chunks";
        }
        if (path.startsWith("/native/") || path.endsWith("/room-for-deletes")) {
            return "libraries and reserve";
        }
        return path.matches(".*(/(raft|logs|cache)/.*|-wal)") ? "logs and cache" : "metadata";
    }
}
