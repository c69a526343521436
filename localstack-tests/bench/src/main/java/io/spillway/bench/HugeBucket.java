package io.spillway.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;

/**
 * PUT and a listing page in a huge bucket beside a small one, and what its backups cost. PUTs overwrite, so the sizes
 * stay.
 */
record HugeBucket(Testbed bed, long objects, Duration turn) implements Scenario {
    private static final long SMALL = 10_000;
    private static final int CLIENTS = 16;
    private static final int TURNS = 4;
    private static final int CHANGES = 1000;
    private static final Body BODY = new Body(4096);

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("data", data -> bed.withFolder("tier", folder -> {
            try (Appliance appliance = bed.start(data)) {
                appliance.load("small").createBucket();
                appliance.load("huge").createBucket();
            }
            BulkBucket.in(data, "small").put(SMALL, 1);
            BulkBucket.in(data, "huge").put(objects, 1);
            try (Appliance appliance = bed.start(data)) {
                bed.warmUp(appliance);
                var small = new Bucket(appliance.load("small"), SMALL, OptionalLong.of(appliance.pid()), turn);
                var huge = new Bucket(appliance.load("huge"), objects, small.server, turn);
                new AlternatingLoads(small.pages(), huge.pages()).run(TURNS, report);
                new AlternatingLoads(small.puts(""), huge.puts("")).run(TURNS, report);
                TieringDriver tier = TieringDriver.of(bed.launcher(), data, folder);
                tier.backUp(appliance, "full backup", report);
                report.add(new Load("changes", CLIENTS, CHANGES, Duration.ofMinutes(5), huge.server)
                        .run(huge::overwrites));
                tier.backUp(appliance, "backup after %,d changes".formatted(CHANGES), report);
                new AlternatingLoads(small.puts(", journaled"), huge.puts(", journaled")).run(TURNS, report);
            }
        }));
    }

    private record Bucket(S3Load s3, long objects, OptionalLong server, Duration turn) {
        AlternatingLoads.Side pages() {
            return new AlternatingLoads.Side(
                    new Load("LIST 1,000 of %,d objects".formatted(objects), 1, Long.MAX_VALUE, turn, server),
                    () -> s3.pages(objects));
        }

        AlternatingLoads.Side puts(String how) {
            return new AlternatingLoads.Side(
                    new Load("PUT 4 KiB over a random one of %,d objects%s".formatted(objects, how), CLIENTS,
                            Long.MAX_VALUE, turn, server),
                    this::overwrites);
        }

        Load.Client overwrites() {
            return s3.puts(BODY, _ -> "/object-%010d".formatted(ThreadLocalRandom.current().nextLong(objects)));
        }
    }
}
