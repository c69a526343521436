package io.spillway.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

import io.spillway.bench.Measurement.Figure;
/**
 * The first call after a deployment, the overhead of a warm call, and the rate at which the tagger drains a backlog of
 * events.
 */
record FunctionRuns(Testbed bed) implements Scenario {
    private static final int TURNS = 7;
    private static final int EVENTS = 20_000;
    private static final Duration TURN = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String SUCCEEDED = "spillway_function_run_seconds_count{status=\"succeeded\"}";

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("functions", data -> {
            try (Appliance appliance = bed.start(data)) {
                bed.warmUp(appliance);
                for (String example : List.of("hello", "tagger", "thumbnail")) {
                    S3Load s3 = deploy(appliance, example, "created", "first-" + example);
                    double before = appliance.metric(SUCCEEDED);
                    long begin = System.nanoTime();
                    put(s3, 1, 1, TIMEOUT);
                    await(appliance, before + 1);
                    report.add(new Figure("first PUT after a deployment until " + example + " has run", "ms",
                            (System.nanoTime() - begin) / 1e6));
                }
                events(appliance, report);
                overhead(appliance, report);
            }
        });
    }

    private void events(Appliance appliance, Report report) throws IOException, InterruptedException {
        S3Load s3 = deploy(appliance, "tagger", "created", "events");
        for (int turn = 0; turn < TURNS; turn++) {
            run(appliance, "quota", "--run-time", "0s");
            double before = appliance.metric(SUCCEEDED);
            put(s3, 64, EVENTS, TIMEOUT);
            run(appliance, "quota", "--run-time", "none");
            double first = await(appliance, before + 1);
            long begin = System.nanoTime();
            double last = await(appliance, before + EVENTS);
            report.add(new Figure("events of the tagger", "per second",
                    (last - first) * 1e9 / (System.nanoTime() - begin)));
        }
    }

    private void overhead(Appliance appliance, Report report) throws IOException, InterruptedException {
        S3Load checked = deploy(appliance, "hello", "put", "checked");
        S3Load plain = appliance.load("plain");
        plain.createBucket();
        put(checked, 4, Long.MAX_VALUE, TURN.multipliedBy(TURNS));
        for (int turn = 0; turn < TURNS; turn++) {
            double without = 1000 / put(plain, 1, Long.MAX_VALUE, TURN).perSecond();
            double with = 1000 / put(checked, 1, Long.MAX_VALUE, TURN).perSecond();
            report.add(new Figure("PUT without a function", "ms", without));
            report.add(new Figure("overhead of hello on a PUT", "ms", with - without));
        }
    }

    private static Measurement put(S3Load s3, int clients, long count, Duration time)
            throws IOException, InterruptedException {
        Body body = new Body(1024);
        Measurement puts = new Load("PUT", clients, count, time, OptionalLong.empty()).run(() -> s3.puts(body));
        if (puts.errors() > 0) {
            throw new IOException(puts.errors() + " PUTs failed");
        }
        return puts;
    }

    private static double await(Appliance appliance, double runs) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        double done = appliance.metric(SUCCEEDED);
        while (done < runs) {
            if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
                throw new IOException("only %.0f of %.0f runs succeeded".formatted(done, runs));
            }
            Thread.sleep(runs - done > 1000 ? 250 : 50);
            done = appliance.metric(SUCCEEDED);
        }
        return done;
    }

    private S3Load deploy(Appliance appliance, String example, String trigger, String bucket)
            throws IOException, InterruptedException {
        S3Load s3 = appliance.load(bucket);
        s3.createBucket();
        run(appliance, "deploy", "core-cluster/functions/examples/wasm/" + example + ".wasm", "--name", bucket, "--on",
                trigger + ":" + bucket);
        return s3;
    }

    private void run(Appliance appliance, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("function"));
        command.addAll(List.of(words));
        command.addAll(List.of("--data", appliance.data().toString()));
        bed.launcher().run(command);
    }
}
