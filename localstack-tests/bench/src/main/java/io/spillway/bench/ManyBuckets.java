package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.stream.IntStream;

import io.spillway.bench.Measurement.Figure;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.directory.container.BulkBuckets;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.namespace.NamespaceFile;
import io.spillway.cluster.directory.sqlite.Database;

/**
 * Very many buckets of one account: how far usage lags behind writes, and whether busy buckets stay open while the
 * others are walked.
 */
record ManyBuckets(Testbed bed, int buckets, Duration turn) implements Scenario {
    private static final int CLIENTS = 16;
    private static final int BUSY = 32;
    private static final int CREATED = 500;
    private static final Duration TIMEOUT = Duration.ofHours(2);
    private static final Body BODY = new Body(1024);

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("data", data -> {
            try (Appliance appliance = bed.start(data)) {
                appliance.load("empty").createBucket();
            }
            BulkBuckets.copy(data, new ContainerName("empty"),
                    IntStream.range(CREATED, buckets).mapToObj(i -> new ContainerName("bucket-" + i)).toList());
            try (Appliance appliance = bed.start(data, "account.buckets=" + (buckets + 2))) {
                S3Load s3 = appliance.load("bucket-");
                OptionalLong server = OptionalLong.of(appliance.pid());
                long objects = bed.warmUp(appliance);
                report.add(new Load("create the last of %,d buckets".formatted(buckets), CLIENTS,
                        Math.min(CREATED, buckets), TIMEOUT, server)
                        .run(() -> s3.puts(new Body(0), Long::toString)));
                Measurement spread = new Load("PUT into each bucket in turn", CLIENTS, Long.MAX_VALUE, turn, server)
                        .run(() -> s3.puts(BODY, number -> number % buckets + "/" + number));
                long written = System.nanoTime();
                report.add(spread);
                while (appliance.metric("spillway_objects") < objects + spread.operations()) {
                    Thread.sleep(100);
                }
                report.add(new Figure("usage is exact after the last PUT", "s", (System.nanoTime() - written) / 1e9));
                report.add(new Load("PUT into %d buckets".formatted(BUSY), CLIENTS, Long.MAX_VALUE, turn, server)
                        .run(() -> s3.puts(BODY, number -> number % BUSY + "/busy")));
                report.add(new Load("PUT into each other bucket in turn", 1, buckets - BUSY, turn, server)
                        .run(() -> s3.puts(BODY, number -> BUSY + number + "/walk")));
                report.add(new Figure("of %d busy buckets, still open after that".formatted(BUSY), "buckets",
                        openBusy(appliance)));
            }
        });
    }

    /** A file has a WAL for as long as it is open. */
    private static long openBusy(Appliance appliance) throws IOException {
        try (NamespaceFile names = NamespaceFile.open(appliance.data().resolve("directory/directory.db"), false,
                Clock.systemUTC())) {
            return IntStream.range(0, BUSY)
                    .mapToObj(i -> names.byName(new ContainerName("bucket-" + i)).orElseThrow().ref())
                    .map(ref -> ContainerFiles.pathOf(appliance.data().resolve("directory/containers"), ref))
                    .filter(file -> Files.exists(Database.walOf(file))).count();
        }
    }
}
