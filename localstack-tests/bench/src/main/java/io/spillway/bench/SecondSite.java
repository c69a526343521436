package io.spillway.bench;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.bench.Measurement.Figure;

/**
 * Measures replication lag, the initial sync against common copy tools, and failover time, with both sites on this
 * machine.
 *
 * @param small the number of existing 4 KiB objects
 * @param large the number of existing 64 MiB objects
 */
record SecondSite(Testbed bed, long small, long large) implements Scenario {
    private static final Size SMALL = Size.parse("4KiB");
    private static final Size LARGE = Size.parse("64MiB");
    /** With this pause, so many clients put about 500 objects a second. */
    private static final int WRITERS = 16;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int PROBES = 2;
    private static final long FIRST_PROBE = 1_000_000_000L;
    private static final Duration LAG = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofMinutes(20);
    private static final int CLIENTS = 8;
    private static final Pattern TOKEN = Pattern.compile("\"token\" ?: ?\"([^\"]+)\"");

    /** The three appliances: of a pair, and one that others copy to. */
    private record Sites(Appliance first, Appliance second, Appliance alone, Path folder) {}

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("sites", folder -> {
            try (Appliance first = bed.start(folder.resolve("first"));
                    Appliance second = bed.start(folder.resolve("second"));
                    Appliance alone = bed.start(folder.resolve("alone"))) {
                Sites sites = new Sites(first, second, alone, folder);
                bed.warmUp(first);
                pair(bed, first, second, second.endpoint());
                measureLag(sites, report);
                measureInitialSync(sites, "small", SMALL, small, report);
                measureInitialSync(sites, "large", LARGE, large, report);
                measureFailover(sites, report);
            }
        });
    }

    static void pair(Testbed bed, Appliance first, Appliance second, URI endpoint)
            throws IOException, InterruptedException {
        Matcher token = TOKEN.matcher(bed.spillway(second, "site", "invite", "--json"));
        if (!token.find()) {
            throw new IOException("the second site has not answered with an invitation");
        }
        bed.spillway(first, "site", "add", "second", "--endpoint", endpoint.toString(),
                "--invitation", token.group(1));
    }

    /** How long after a PUT at the first site the object can be read at the second one, while others put too. */
    private void measureLag(Sites sites, Report report) throws IOException, InterruptedException {
        S3Load here = sites.first().load("lag");
        here.createBucket();
        bed.spillway(sites.first(), "site", "replicate", "--buckets", "lag");
        Body body = new Body(SMALL.bytes());
        Load.Clients probes = () -> here.arrivals(here.at(sites.second().endpoint()), body);
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<Measurement> beside = thread.submit(() -> new Load(
                    "PUT %s at the first site meanwhile".formatted(SMALL), WRITERS, Long.MAX_VALUE, LAG,
                    OptionalLong.of(sites.first().pid()), PAUSE).run(() -> here.puts(body)));
            report.add(new Load("PUT %s until the second site has it".formatted(SMALL), PROBES, Long.MAX_VALUE, LAG,
                    OptionalLong.of(sites.second().pid())).run(probes.from(FIRST_PROBE)));
            report.add(beside.get());
        } catch (ExecutionException e) {
            throw new IOException("the writes beside the probes ended early: " + e.getCause(), e);
        }
    }

    /** How long the second site takes to get a whole bucket, and others to copy it. */
    private void measureInitialSync(Sites sites, String bucket, Size size, long objects, Report report)
            throws IOException, InterruptedException {
        S3Load here = sites.first().load(bucket);
        here.createBucket();
        Body body = new Body(size.bytes());
        Measurement put = new Load("to be copied", CLIENTS, objects, TIMEOUT, OptionalLong.empty())
                .run(() -> here.puts(body));
        if (put.operations() != objects) {
            throw new IOException("only " + put.operations() + " objects were put");
        }
        String what = "%s of a bucket with %,d objects of %s".formatted("%s", objects, size);
        long begun = System.nanoTime();
        bed.spillway(sites.first(), "site", "replicate", "--buckets", "lag", "--buckets", bucket, "--yes");
        here.at(sites.second().endpoint()).awaitAll(objects);
        report.add(copied(what.formatted("second site"), put, begun));
        for (CopyTool tool : CopyTool.values()) {
            S3Load target = sites.alone().load(bucket + "-" + tool.program());
            target.createBucket();
            long start = System.nanoTime();
            if (tool.copy(here, target, sites.folder())) {
                report.add(copied(what.formatted(tool.program()), put, start));
                target.awaitAll(objects);
            }
        }
    }

    private static Measurement copied(String what, Measurement put, long begun) {
        return new Measurement(what, put.operations(), put.bytes(), (System.nanoTime() - begun) / 1e9, 0,
                new Latencies(), Optional.empty());
    }

    /** Measures the write outage after a kill, with promotion retried from the first moment. */
    private void measureFailover(Sites sites, Report report) throws IOException, InterruptedException {
        S3Load there = sites.first().load("lag").at(sites.second().endpoint());
        long killed = System.nanoTime();
        sites.first().kill();
        while (true) {
            try {
                bed.spillway(sites.second(), "site", "promote", "--lost", "--yes", "--accept",
                        "unreplicated-buckets,late-objects,first-copy");
                break;
            } catch (IOException e) {
                if (System.nanoTime() - killed > TIMEOUT.toNanos()) {
                    throw e;
                }
            }
        }
        Measurement _ = new Load("first write", 1, 1, TIMEOUT, OptionalLong.empty())
                .run(() -> there.puts(new Body(SMALL.bytes())));
        report.add(new Figure("from the kill of the first site to the first write at the second", "s",
                (System.nanoTime() - killed) / 1e9));
    }

    /** A bucket copy tool, which is skipped if it is not installed. */
    private enum CopyTool {
        RCLONE("rclone") {
            @Override
            List<String> command(S3Load from, S3Load to, Path folder) {
                return List.of("rclone", "copy", "from:" + from.bucket(), "to:" + to.bucket(), "--config", "/dev/null",
                        "--transfers", CONCURRENCY, "--checkers", CONCURRENCY);
            }

            @Override
            Map<String, String> remote(String name, S3Load place) {
                String prefix = "RCLONE_CONFIG_" + name.toUpperCase(Locale.ROOT) + "_";
                return Map.of(prefix + "TYPE", "s3", prefix + "PROVIDER", "Other", prefix + "ENDPOINT",
                        place.endpoint().toString(), prefix + "ACCESS_KEY_ID", place.credentials().accessKey(),
                        prefix + "SECRET_ACCESS_KEY", place.credentials().secretKey());
            }
        },
        MC("mc") {
            @Override
            List<String> command(S3Load from, S3Load to, Path folder) {
                return List.of("mc", "--config-dir", folder.resolve("mc").toString(), "--quiet", "mirror",
                        "--max-workers", CONCURRENCY, "from/" + from.bucket(), "to/" + to.bucket());
            }

            @Override
            Map<String, String> remote(String name, S3Load place) {
                return Map.of("MC_HOST_" + name, "http://" + place.credentials().accessKey() + ":"
                        + place.credentials().secretKey() + "@" + place.endpoint().getAuthority());
            }
        };

        private static final String CONCURRENCY = "16";

        private final String program;

        CopyTool(String program) {
            this.program = program;
        }

        String program() {
            return program;
        }

        abstract List<String> command(S3Load from, S3Load to, Path folder);

        /** Returns the environment variables that define a remote for the tool. */
        abstract Map<String, String> remote(String name, S3Load place);

        /** Copies the bucket, or returns false if the tool is not installed. */
        boolean copy(S3Load from, S3Load to, Path folder) throws IOException, InterruptedException {
            ProcessBuilder builder = new ProcessBuilder(command(from, to, folder))
                    .redirectOutput(folder.resolve(program + ".log").toFile()).redirectErrorStream(true);
            // The user's AWS settings must not apply to these endpoints.
            builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
            builder.environment().putAll(remote("from", from));
            builder.environment().putAll(remote("to", to));
            Process process;
            try {
                process = builder.start();
            } catch (IOException e) {
                System.out.println(program + " is not installed, so it is left out: " + e.getMessage());
                return false;
            }
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
            if (process.waitFor() != 0) {
                List<String> said = Files.readAllLines(folder.resolve(program + ".log"));
                throw new IOException(program + " ended with " + process.exitValue() + ": "
                        + (said.isEmpty() ? "no output" : said.getLast()));
            }
            return true;
        }
    }
}
