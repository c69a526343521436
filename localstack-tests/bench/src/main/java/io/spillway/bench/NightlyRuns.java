package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.TreeMeter.Cost;
import io.spillway.bench.TreeMeter.Counter;
import io.spillway.bench.cloud.LongLine;

/**
 * Offloads a share of small files three times, beside restic: first, with nothing changed, and with a hundredth of the
 * files rewritten. Each offload gets a node that has just started. All rounds use one tree.
 */
record NightlyRuns(Testbed bed, int round, int files, LineOptions lineOptions, TreeOptions options,
        Path minio) implements Scenario {
    private static final String BUCKET = "share";
    private static final int MEMORY_LIMIT_MIB = 512;

    private enum Row {
        FIRST, UNCHANGED, CHANGED
    }

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        Path share = bed.folder().toAbsolutePath().resolve("nightly-share");
        if (!Files.exists(share)) {
            var _ = LostAppliance.writeTree(share, files);
        }
        FileTree.of(share).readIntoPageCache();
        bed.withFolder("nightly", relative -> {
            Path folder = relative.toAbsolutePath();
            try (LongLine line = new LongLine(); TlsMinio cloud = TlsMinio.start(minio, folder.resolve("minio"))) {
                var meter = new TreeMeter(line, lineOptions.shape(), cloud, options);
                String endpoint = "https://" + line.to(cloud::endpoint).getAuthority();
                Restic restic = Restic.init(options.restic, cloud, endpoint, folder);
                cloud.createBucket("spillway");
                try (Appliance node = startNode(folder)) {
                    TieringDriver.of(bed.launcher(), node.data(), folder,
                            cloud.targetOptions("spillway", endpoint, folder)).allowMoves(BUCKET);
                }
                for (Row row : Row.values()) {
                    int changed = row == Row.FIRST ? files : row == Row.CHANGED ? rewriteSome(share) : 0;
                    String title = "nightly, %s, %d files".formatted(row.name().toLowerCase(Locale.ROOT), files);
                    LineMeter.Work<Cost> ours = () -> offload(meter, folder, share, title, changed, report);
                    LineMeter.Work<Cost> theirs = () -> meter.program(restic.command("backup", share.toString()));
                    // The side that runs first alternates.
                    List<Cost> costs = round % 2 == 0
                            ? List.of(ours.run(), theirs.run())
                            : List.of(theirs.run(), ours.run()).reversed();
                    report.addTreeRow(costs.getLast().figures(title + ", restic", files));
                    List<Figure> figures = new ArrayList<>(costs.getFirst().figures(title, files));
                    figures.add(new Figure(title, "x restic",
                            costs.getFirst().of(Counter.SECONDS) / costs.getLast().of(Counter.SECONDS)));
                    report.addTreeRow(figures);
                }
            }
        });
    }

    private Appliance startNode(Path folder) throws IOException, InterruptedException {
        return Appliance.start(bed.launcher(), folder.resolve("data"), lineOptions.settings);
    }

    private Cost offload(TreeMeter meter, Path folder, Path share, String title, int changed, Report report)
            throws IOException, InterruptedException {
        try (Appliance node = startNode(folder)) {
            Cost cost = meter.command(title.replaceAll("\\W+", "-"), node,
                    () -> bed.spillway(node, "bucket", "offload", share.toString(), BUCKET, "--wait", "--yes"));
            long moved = (long) node.metric("spillway_tier_released_objects_total");
            report.check("%s sends %d files of %d".formatted(title, moved, changed), moved == changed);
            report.check(title + " stays within 512 MiB", cost.of(Counter.PEAK) <= MEMORY_LIMIT_MIB);
            return cost;
        }
    }

    /** Gives new bytes to one file of each hundred, and returns their number. */
    private int rewriteSome(Path share) throws IOException {
        var random = new Random(round + 1L);
        int count = files / 100;
        for (int hundred = 0; hundred < count; hundred++) {
            byte[] bytes = new byte[random.nextInt(400, 600)];
            random.nextBytes(bytes);
            Files.writeString(share.resolve(LostAppliance.fileName(100 * hundred + random.nextInt(100))),
                    HexFormat.of().formatHex(bytes));
        }
        return count;
    }
}
