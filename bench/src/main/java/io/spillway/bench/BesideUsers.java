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

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.cloud.S3Fake;

/**
 * What clients notice of a move. They ask now and then, as people do. Times in which objects move take turns with times in which none
 * do, so that whatever else the machine does meets both.
 *
 * @param objects small ones that move meanwhile, which must take longer than the clients do
 */
record BesideUsers(Bed bed, long objects) implements Scenario {
    private static final Size SMALL = Size.parse("16KiB");
    private static final Size LARGE = Size.parse("64MiB");
    private static final int SMALL_TO_A_LARGE = 500;
    private static final int USERS = 4;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int TURNS = 4;
    /** Local bytes are removed every ten seconds, and on two cores a pack goes every eight. */
    private static final Duration TURN = Duration.ofSeconds(16);
    /** For the last pack to arrive, and for its local bytes to go. */
    private static final Duration ENDING = Duration.ofSeconds(25);
    private static final Duration LONGEST = Duration.ofMinutes(10);
    private static final String WAITING = "beside-users";
    private static final String MOVED = "spillway_tier_moved_bytes_total";

    /** Gives the appliance a target. */
    private interface Targets {
        Tier add(Path data, Path folder) throws IOException, InterruptedException;
    }

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        for (Size size : List.of(SMALL, LARGE)) {
            try (S3Fake s3 = S3Fake.start()) {
                round("S3", (data, folder) -> Tier.toS3(bed.launcher(), data, folder, s3), size,
                        size.equals(SMALL) ? objects : objects / SMALL_TO_A_LARGE, report);
            }
        }
        round("the same disk", (data, folder) -> Tier.of(bed.launcher(), data, folder), SMALL, objects, report);
    }

    private void round(String where, Targets targets, Size size, long count, Report report)
            throws IOException, InterruptedException {
        bed.withFolder("data", data -> {
            try (Appliance appliance = bed.start(data, Tier.AT_ONCE.toArray(String[]::new))) {
                bed.warmUp(appliance);
                S3Load waiting = appliance.load(WAITING);
                waiting.createBucket();
                Body body = new Body(size.bytes());
                long bytes = new Load("to be moved", 4, count, LONGEST, OptionalLong.empty())
                        .run(() -> waiting.puts(body)).bytes();
                bed.withFolder("tier", folder -> measure("objects of %s move to %s".formatted(size, where), appliance,
                        targets.add(data, folder), bytes, report));
            }
        });
    }

    private static void measure(String meanwhile, Appliance appliance, Tier tier, long waiting, Report report)
            throws IOException, InterruptedException {
        Users users = new Users(appliance);
        tier.hold();
        tier.beginToMoveEverything(WAITING);
        // The first turn is the compiler's.
        for (int turn = 0; turn <= TURNS; turn++) {
            users.ask("", ENDING);
            double before = appliance.metric(MOVED);
            Asked alone = users.ask("before " + meanwhile, TURN);
            if (turn > 0 && appliance.metric(MOVED) > before) {
                throw new IOException("objects moved while none should");
            }
            tier.goOn();
            users.askUntilMoved(before);
            before = appliance.metric(MOVED);
            Asked beside = users.ask("while " + meanwhile, TURN);
            double after = appliance.metric(MOVED);
            tier.hold();
            if (after >= waiting) {
                throw new IOException("all objects had moved before the clients were done; take more by --moved");
            }
            if (turn > 0) {
                // Each turn counts as a round, so that the report shows how much quiet turns differ among themselves.
                List.of(alone.put(), alone.get(), beside.put(), beside.get()).forEach(report::add);
                report.add(new Figure(meanwhile + " beside clients", "MiB/s",
                        (after - before) / (1 << 20) / TURN.toSeconds()));
            }
        }
    }

    private record Asked(Measurement put, Measurement get) {}

    /** Some put objects, and as many get others. */
    private static final class Users {
        private static final int STORED = 1000;

        private final Appliance appliance;
        private final S3Load s3;
        private final Body body = new Body(SMALL.bytes());
        private long written = STORED;

        Users(Appliance appliance) throws IOException, InterruptedException {
            this.appliance = appliance;
            this.s3 = appliance.load("users");
            s3.createBucket();
            Measurement _ = new Load("to be read", USERS, STORED, LONGEST, OptionalLong.empty())
                    .run(() -> s3.puts(body));
        }

        Asked ask(String meanwhile, Duration time) throws IOException, InterruptedException {
            try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
                Future<Measurement> get = thread
                        .submit(() -> load("GET", meanwhile, time).run(() -> s3.gets(body, STORED)));
                Load.Clients writers = () -> s3.puts(body);
                Measurement put = load("PUT", meanwhile, time).run(writers.from(written));
                written += put.operations();
                return new Asked(put, get.get());
            } catch (ExecutionException e) {
                throw new IOException("the reads ended early: " + e.getCause(), e);
            }
        }

        /** Without clients, the moves would go at full speed. */
        void askUntilMoved(double before) throws IOException, InterruptedException {
            for (long second = 0; appliance.metric(MOVED) == before; second++) {
                if (second > LONGEST.toSeconds()) {
                    throw new IOException("nothing has moved in " + LONGEST);
                }
                ask("", Duration.ofSeconds(1));
            }
        }

        private static Load load(String method, String meanwhile, Duration time) {
            return new Load("%s %s now and then, %s".formatted(method, SMALL, meanwhile), USERS, Long.MAX_VALUE, time,
                    OptionalLong.empty(), PAUSE);
        }
    }
}
