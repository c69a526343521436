package io.spillway.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;

import io.spillway.bench.Measurement.Figure;

/**
 * Many small objects in one container: their PUT rate, a listing of all, a plan of a policy, and what is kept for each.
 */
record OneContainer(Testbed bed, long objects) implements Scenario {
    private static final Size SIZE = Size.parse("4KiB");
    private static final String BUCKET = "many";
    private static final int CLIENTS = 16;
    private static final int LISTINGS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("data", data -> {
            long stored;
            try (Appliance appliance = bed.start(data)) {
                stored = bed.warmUp(appliance) + fill(appliance, report);
            }
            Overhead.of(data, stored, SIZE.bytes()).figures().forEach(report::add);
        });
    }

    private long fill(Appliance appliance, Report report) throws IOException, InterruptedException {
        S3Load s3 = appliance.load(BUCKET);
        s3.createBucket();
        Body body = new Body(SIZE.bytes());
        OptionalLong pid = OptionalLong.of(appliance.pid());
        String many = "%,d objects in one container".formatted(objects);
        Measurement puts = new Load("PUT " + SIZE + ", " + many, CLIENTS, objects, TIMEOUT, pid)
                .run(() -> s3.puts(body));
        report.add(puts);
        report.add(new Load("LIST of " + many + ", by 1,000", 1, LISTINGS, TIMEOUT, pid)
                .run(() -> s3.listings(puts.operations())));
        bed.withFolder("tier", folder -> plan(TieringDriver.of(bed.launcher(), appliance.data(), folder), puts,
                report));
        return puts.operations();
    }

    private static void plan(TieringDriver tier, Measurement puts, Report report) throws IOException,
            InterruptedException {
        TieringDriver.Run run = tier.plan(BUCKET);
        if (run.due() != puts.operations()) {
            throw new IOException("the plan saw " + run.due() + " objects instead of " + puts.operations());
        }
        report.add(new Figure("plan of a policy over %,d objects, with its command".formatted(run.due()), "s",
                run.seconds()));
        report.add(new Figure("any command of the command line", "s", tier.secondsOfACommand()));
    }
}
