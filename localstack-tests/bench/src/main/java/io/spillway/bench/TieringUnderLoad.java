package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.DoublePredicate;
import java.util.stream.Stream;

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.cloud.S3Fake;

/**
 * Measures how tiering and a light client load slow each other. Each iteration runs the clients alone, a batch with the
 * clients, and an equal batch alone.
 *
 * @param objects the number of small objects per batch
 * @param quiet how long the clients run alone
 */
record TieringUnderLoad(Testbed bed, long objects, Duration quiet) implements Scenario {
    private static final Size SMALL = Size.parse("16KiB");
    private static final Size LARGE = Size.parse("64MiB");
    private static final int SMALL_TO_A_LARGE = 2_000;
    private static final int USERS = 4;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int TURNS = 3;
    /** Clients run in slices of this length, because a batch's duration is unknown. */
    private static final Duration SLICE = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String BUCKET_PREFIX = "beside-users";
    private static final String MOVED_BYTES_METRIC = "spillway_tier_moved_bytes_total";

    /** Gives the appliance a target. */
    private interface Targets {
        TieringDriver add(Path data, Path folder) throws IOException, InterruptedException;
    }

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        for (Size size : List.of(SMALL, LARGE)) {
            try (S3Fake s3 = S3Fake.start()) {
                round("S3", (data, folder) -> TieringDriver.toS3(bed.launcher(), data, folder, s3), size,
                        size.equals(SMALL) ? objects : Math.max(16, objects / SMALL_TO_A_LARGE), report);
            }
        }
        round("the same disk", (data, folder) -> TieringDriver.of(bed.launcher(), data, folder), SMALL, objects,
                report);
    }

    private void round(String where, Targets targets, Size size, long count, Report report)
            throws IOException, InterruptedException {
        bed.withFolder("data", data -> {
            // A resumed batch waits for the engine's next pass, which is not measured.
            try (Appliance appliance = bed.start(data,
                    Stream.concat(TieringDriver.NO_RELEASE_GRACE.stream(), Stream.of("tier.interval=5s"))
                            .toArray(String[]::new))) {
                bed.warmUp(appliance);
                bed.withFolder("tier", folder -> measure("objects of %s move to %s".formatted(size, where),
                        new Batches(appliance, targets.add(data, folder), size, count), report));
            }
        });
    }

    private void measure(String meanwhile, Batches batches, Report report) throws IOException, InterruptedException {
        Users users = new Users(batches.appliance());
        // The first iteration warms up the JIT compiler.
        for (int turn = 0; turn <= TURNS; turn++) {
            double goal = batches.hold(BUCKET_PREFIX + "-" + turn);
            // The previous batch's local files are deleted during this time.
            users.runFor("", quiet);
            long end = System.nanoTime() + quiet.toNanos();
            ClientResults before = users.runUntil("before " + meanwhile, () -> System.nanoTime() - end > 0);
            FutureTask<Double> moving = new FutureTask<>(() -> batches.move(goal));
            Thread.ofPlatform().daemon().start(moving);
            users.runUntil("", () -> batches.hasBegun().get() || moving.isDone());
            ClientResults beside = users.runUntil("while " + meanwhile, moving::isDone);
            double besideRate = rate(moving);
            double more = batches.hold(BUCKET_PREFIX + "-alone-" + turn);
            Thread.sleep(quiet);
            double fullRate = batches.move(more);
            if (turn > 0) {
                // Each turn counts as a round, so that the report shows how much turns differ among themselves.
                List.of(before.put(), before.get(), beside.put(), beside.get()).forEach(report::add);
                report.add(new Figure(meanwhile + " beside clients", "MiB/s", besideRate));
                report.add(new Figure(meanwhile + " alone", "MiB/s", fullRate));
                report.add(new Figure(meanwhile + ": rate beside clients", "x the full rate", besideRate / fullRate));
                report.add(new Figure(meanwhile + ": p99 of PUT", "x the quiet p99",
                        p99(beside.put()) / p99(before.put())));
                report.add(new Figure(meanwhile + ": p99 of GET", "x the quiet p99",
                        p99(beside.get()) / p99(before.get())));
            }
        }
    }

    private static double p99(Measurement requests) {
        return requests.latencies().percentileMillis(0.99);
    }

    private static double rate(FutureTask<Double> moving) throws IOException, InterruptedException {
        try {
            return moving.get();
        } catch (ExecutionException e) {
            throw new IOException("the move ended early: " + e.getCause(), e);
        }
    }

    /** Batches of objects whose moves are paused until the measurement starts. */
    private record Batches(Appliance appliance, TieringDriver tier, Size size, long count, AtomicBoolean hasBegun) {
        Batches(Appliance appliance, TieringDriver tier, Size size, long count) {
            this(appliance, tier, size, count, new AtomicBoolean());
        }

        /**
         * Stores a batch and plans its move. Returns what the count of moved bytes will be when all of it has moved.
         */
        double hold(String bucket) throws IOException, InterruptedException {
            hasBegun.set(false);
            tier.pauseMoves();
            S3Load waiting = appliance.load(bucket);
            waiting.createBucket();
            Body body = new Body(size.bytes());
            long bytes = new Load("to be moved", 4, count, TIMEOUT, OptionalLong.empty()).run(() -> waiting.puts(body))
                    .bytes();
            double goal = appliance.metric(MOVED_BYTES_METRIC) + bytes;
            tier.beginToMoveEverything(bucket);
            return goal;
        }

        /** Resumes the batch, and returns its rate in MiB/s from the first bytes to the last. */
        double move(double goal) throws IOException, InterruptedException {
            double held = appliance.metric(MOVED_BYTES_METRIC);
            tier.resumeMoves();
            double first = await(moved -> moved > held || moved >= goal);
            long begin = System.nanoTime();
            hasBegun.set(true);
            if (first >= goal) {
                throw new IOException("a batch moved too quickly to be measured; increase --moved");
            }
            return (await(moved -> moved >= goal) - first) * 1e9 / (1 << 20) / (System.nanoTime() - begin);
        }

        private double await(DoublePredicate reached) throws IOException, InterruptedException {
            long begin = System.nanoTime();
            double moved = appliance.metric(MOVED_BYTES_METRIC);
            while (!reached.test(moved)) {
                if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
                    throw new IOException("a batch has not moved in " + TIMEOUT + "; decrease --moved");
                }
                Thread.sleep(POLL_INTERVAL);
                moved = appliance.metric(MOVED_BYTES_METRIC);
            }
            return moved;
        }
    }

    private record ClientResults(Measurement put, Measurement get) {}

    /** Equal numbers of PUT and GET clients. */
    private static final class Users {
        private static final int STORED = 1000;

        private final S3Load s3;
        private final Body body = new Body(SMALL.bytes());
        private long written = STORED;

        Users(Appliance appliance) throws IOException, InterruptedException {
            this.s3 = appliance.load("users");
            s3.createBucket();
            Measurement _ = new Load("to be read", USERS, STORED, TIMEOUT, OptionalLong.empty())
                    .run(() -> s3.puts(body));
        }

        ClientResults runFor(String meanwhile, Duration time) throws IOException, InterruptedException {
            try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
                Future<Measurement> get = thread
                        .submit(() -> load("GET", meanwhile, time).run(() -> s3.gets(body, STORED)));
                Load.Clients writers = () -> s3.puts(body);
                Measurement put = load("PUT", meanwhile, time).run(writers.from(written));
                written += put.operations();
                return new ClientResults(put, get.get());
            } catch (ExecutionException e) {
                throw new IOException("the reads ended early: " + e.getCause(), e);
            }
        }

        /** Runs slices until the condition holds. The last slice is discarded unless it is the only one. */
        ClientResults runUntil(String meanwhile, BooleanSupplier isOver) throws IOException, InterruptedException {
            ClientResults all = runFor(meanwhile, SLICE);
            while (!isOver.getAsBoolean()) {
                ClientResults more = runFor(meanwhile, SLICE);
                all = isOver.getAsBoolean()
                        ? all
                        : new ClientResults(all.put().plus(more.put()),
                                all.get().plus(more.get()));
            }
            return all;
        }

        private static Load load(String method, String meanwhile, Duration time) {
            return new Load("%s %s now and then, %s".formatted(method, SMALL, meanwhile), USERS, Long.MAX_VALUE, time,
                    OptionalLong.empty(), PAUSE);
        }
    }
}
