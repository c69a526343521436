package io.spillway.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.bench.Measurement.Figure;

/** Tiers and recalls a batch in a bucket with many tiered objects, by turns with a new bucket. */
record LargeArchive(Testbed bed, long objects, long batch) implements Scenario {
    private static final String ARCHIVE = "archive";
    private static final int TURNS = 3;
    private static final Body BODY = new Body(16 << 10);

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("data", data -> bed.withFolder("tier", folder -> {
            try (Appliance node = bed.start(data)) {
                node.load(ARCHIVE).createBucket();
            }
            BulkBucket.in(data, ARCHIVE).put(objects, 1);
            try (Appliance node = Appliance.start(bed.launcher(), data, TieringDriver.NO_RELEASE_GRACE)) {
                TieringDriver tier = TieringDriver.of(bed.launcher(), data, folder);
                tier.allowMoves(ARCHIVE);
                report.add(tierOut(node, ARCHIVE, objects));
                // Turn 0 warms the node up.
                for (int turn = 0; turn <= TURNS; turn++) {
                    String empty = "empty-" + turn;
                    node.load(empty).createBucket();
                    tier.allowMoves(empty);
                    boolean archiveFirst = turn % 2 == 0;
                    List<Measurement> first = moveBatch(node, archiveFirst ? ARCHIVE : empty, turn);
                    List<Measurement> second = moveBatch(node, archiveFirst ? empty : ARCHIVE, turn);
                    if (turn > 0) {
                        compare(archiveFirst ? first : second, archiveFirst ? second : first, report);
                    }
                }
            }
        }));
    }

    private void compare(List<Measurement> archive, List<Measurement> empty, Report report) {
        for (int step = 0; step < archive.size(); step++) {
            Measurement large = archive.get(step);
            Measurement small = empty.get(step);
            String what = "%s beside %,d tiered ones".formatted(large.what(), objects);
            report.add(new Figure(what, "s", large.seconds()));
            report.add(new Figure(what, "x the time in an empty bucket", large.seconds() / small.seconds()));
            report.add(new Figure(what, "x the CPU time in an empty bucket",
                    large.server().orElseThrow().cpuSeconds() / small.server().orElseThrow().cpuSeconds()));
        }
    }

    private List<Measurement> moveBatch(Appliance node, String bucket, int turn)
            throws IOException, InterruptedException {
        String prefix = "batch-" + turn + "/";
        S3Load s3 = node.load(bucket);
        if (new Load("PUT", 16, batch, Duration.ofHours(1), OptionalLong.empty())
                .run(() -> s3.puts(BODY, number -> "/" + prefix + S3Load.key(number))).operations() != batch) {
            throw new IOException("the batch could not be written; the errors are above");
        }
        return List.of(tierOut(node, bucket, batch), measure(node, "recall", "spillway_tier_recalled_objects_total",
                batch, "object", "recall", bucket, "--prefix", prefix, "--keep-local", "7d", "--wait", "--yes"));
    }

    /** Runs the policy as of now, so that all runs but a bucket's first are incremental. */
    private Measurement tierOut(Appliance node, String bucket, long count) throws IOException, InterruptedException {
        return measure(node, "tier", "spillway_tier_released_objects_total", count, "policy", "run", bucket, "--wait",
                "--timeout", "1d");
    }

    private Measurement measure(Appliance node, String verb, String metric, long count, String... command)
            throws IOException, InterruptedException {
        double expected = node.metric(metric) + count;
        ProcessUsage before = ProcessUsage.of(node.pid());
        long begun = System.nanoTime();
        bed.spillway(node, command);
        double seconds = (System.nanoTime() - begun) / 1e9;
        ProcessUsage usage = ProcessUsage.of(node.pid()).since(before);
        if (node.metric(metric) != expected) {
            throw new IOException(metric + " is " + node.metric(metric) + " instead of " + expected);
        }
        return new Measurement("%s %,d objects".formatted(verb, count), count, 0, seconds, 0, new Latencies(),
                Optional.of(usage));
    }
}
