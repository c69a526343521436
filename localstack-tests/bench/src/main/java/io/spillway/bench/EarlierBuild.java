package io.spillway.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;

import io.spillway.bench.AlternatingLoads.Side;
import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.Sizes.Cell;

/**
 * Start, memory, PUT and GET of this build and of an earlier one, by turns. Two runs of {@link Sizes} differ more than
 * two builds do.
 */
record EarlierBuild(Testbed bed, Launcher earlier) implements Scenario {
    private static final int TURNS = 8;
    private static final Duration TURN = Duration.ofSeconds(2);
    private static final int STARTS = 4;
    /** The first minute's background tasks have finished after this time. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(85);
    private static final String EARLIER_LABEL = "earlier build";
    private static final String CURRENT_LABEL = "this build";
    /** Each PUT iteration has written at least one object per client. */
    private static final int OBJECTS_PER_CLIENT = TURNS;

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("builds", folder -> {
            Testbed former = new Testbed(earlier, folder, bed.warmUp());
            for (int turn = 0; turn < STARTS; turn++) {
                start(former, EARLIER_LABEL, report);
                start(bed, CURRENT_LABEL, report);
            }
            try (Appliance then = former.start(folder.resolve("earlier"));
                    Appliance now = bed.start(folder.resolve("this"))) {
                Thread.sleep(SETTLE_TIME);
                report.add(memory(then, EARLIER_LABEL));
                report.add(memory(now, CURRENT_LABEL));
                bed.warmUp(then);
                bed.warmUp(now);
                for (Cell cell : Sizes.CELLS) {
                    Build before = new Build(EARLIER_LABEL, then, cell);
                    Build after = new Build(CURRENT_LABEL, now, cell);
                    new AlternatingLoads(before.puts(), after.puts()).run(TURNS, report);
                    new AlternatingLoads(before.gets(), after.gets()).run(TURNS, report);
                }
            }
        });
    }

    private static void start(Testbed bed, String build, Report report) throws IOException, InterruptedException {
        bed.withFolder("start", data -> {
            long begin = System.nanoTime();
            try (Appliance _ = bed.start(data)) {
                report.add(new Figure("start on a new data directory, " + build, "s",
                        (System.nanoTime() - begin) / 1e9));
            }
        });
    }

    private static Figure memory(Appliance appliance, String build) throws IOException {
        return new Figure("RSS at rest, " + build, "MiB",
                ProcessUsage.of(appliance.pid()).residentBytes() / (double) (1 << 20));
    }

    private record Build(String name, Appliance appliance, Cell cell) {
        Side puts() throws IOException {
            S3Load s3 = bucket();
            s3.createBucket();
            Body body = new Body(cell.size().bytes());
            return new Side(load("PUT"), () -> s3.puts(body));
        }

        Side gets() throws IOException {
            S3Load s3 = bucket();
            Body body = new Body(cell.size().bytes());
            return new Side(load("GET"), () -> s3.gets(body, (long) OBJECTS_PER_CLIENT * cell.clients()));
        }

        private S3Load bucket() throws IOException {
            return appliance.load("bench-" + cell.size().bytes());
        }

        private Load load(String method) {
            return new Load("%s %s, %s".formatted(method, cell.describe(), name), cell.clients(), Long.MAX_VALUE, TURN,
                    OptionalLong.of(appliance.pid()));
        }
    }
}
