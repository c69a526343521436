package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.cloud.S3Fake;

/** Drives an appliance's tiering through the CLI, with one target and policies that move a whole bucket. */
final class TieringDriver {
    static final List<String> NO_RELEASE_GRACE = List.of("tier.release-grace=0s");
    /** Ahead of every release that a run brings about, so that {@code --wait} waits for them too. */
    private static final Duration AHEAD = Duration.ofDays(1);
    private static final Pattern PLANNED = Pattern.compile("\"now\":\\{\"objects\":([0-9]+)");
    private static final Pattern DUE = Pattern.compile("\"due\":([0-9]+)");

    private static final String TARGET = "cold";
    /** Local copies are released only under a confirmed key. A benchmark has nothing to keep secret. */
    private static final String RECOVERY_KEY = "UHLA-6KBF-YBTU-6HTP-WDBS-5KRN-2EUS-WN7U-FQXI-V3HO-SBCH-QXBB-7YUI-FVAS";

    private final Launcher launcher;
    private final Path data;
    private final Path folder;

    private TieringDriver(Launcher launcher, Path data, Path folder) {
        this.launcher = launcher;
        this.data = data;
        this.folder = folder;
    }

    /**
     * What a run took.
     *
     * @param due objects that the rule moves, or would move
     */
    record Run(long due, double seconds) {}

    /** @param folder an empty one of the caller's, for the target and the policies */
    static TieringDriver of(Launcher launcher, Path data, Path folder) throws IOException, InterruptedException {
        return of(launcher, data, folder,
                List.of("--type", "directory", "--path", Files.createDirectory(folder.resolve("target")).toString(),
                        "--encryption", "on"));
    }

    /** @param targetOptions the words that tell {@code target add} where the target is */
    static TieringDriver of(Launcher launcher, Path data, Path folder, List<String> targetOptions)
            throws IOException, InterruptedException {
        TieringDriver tier = new TieringDriver(launcher, data, folder);
        Path key = Files.writeString(Files.createTempFile(folder, "recovery-key-", ""), RECOVERY_KEY);
        tier.run(Stream
                .concat(Stream.of("target", "add", TARGET, "--recovery-key", key.toString()), targetOptions.stream())
                .toList());
        return tier;
    }

    static TieringDriver toS3(Launcher launcher, Path data, Path folder, S3Fake s3) throws IOException,
            InterruptedException {
        Path credentials = Files.writeString(folder.resolve("credentials"),
                "aws_access_key_id = bench%naws_secret_access_key = bench%n".formatted());
        return of(launcher, data, folder, List.of("--type", "s3", "--bucket", "bench", "--region", "us-east-1",
                "--endpoint", s3.endpoint().toString(), "--credentials", credentials.toString()));
    }

    /** Measures the fixed cost of a CLI command, which is mostly JVM startup. */
    double secondsOfACommand() throws IOException, InterruptedException {
        long begin = System.nanoTime();
        run(List.of("status", "--json"));
        return (System.nanoTime() - begin) / 1e9;
    }

    /** Backs up all metadata, and reports the cost. The time includes the command's start and polling. */
    void backUp(Appliance appliance, String what, Report report) throws IOException, InterruptedException {
        ProcessUsage before = ProcessUsage.of(appliance.pid());
        Run run = measured(Pattern.compile("\"bytes\":([0-9]+)"),
                List.of("backup", "create", "--to", TARGET, "--json"));
        report.add(new Figure(what, "MiB", run.due() / (double) (1 << 20)));
        report.add(new Figure(what, "s", run.seconds()));
        report.add(new Figure(what, "CPU s", ProcessUsage.of(appliance.pid()).since(before).cpuSeconds()));
    }

    /** Reads every object, and moves none. */
    Run plan(String bucket) throws IOException, InterruptedException {
        return measured(PLANNED, List.of("policy", "plan", policy(bucket, "").toString(), "--json"));
    }

    /** Runs the bucket's active policy, and waits for its moves and releases. */
    Run runPolicy(String bucket) throws IOException, InterruptedException {
        return measured(DUE, List.of("policy", "run", bucket, "--wait", "--at", Instant.now().plus(AHEAD).toString(),
                "--timeout", "1d", "--json"));
    }

    /** Starts a policy run without waiting for its moves. */
    void beginToMoveEverything(String bucket) throws IOException, InterruptedException {
        apply(bucket, "");
        startRun(bucket);
    }

    /** Plans all moves, but holds them until {@link #allowMoves}. */
    void planEverything(String bucket) throws IOException, InterruptedException {
        // Open for a minute that has passed since yesterday, and comes again tomorrow.
        LocalTime hourAgo = LocalTime.now(ZoneOffset.UTC).minusHours(1).truncatedTo(ChronoUnit.MINUTES);
        apply(bucket, "window: { from: \"%s\", to: \"%s\" }".formatted(hourAgo, hourAgo.plusMinutes(1)));
        startRun(bucket);
    }

    /** No move begins until {@link #resumeMoves}. */
    void pauseMoves() throws IOException, InterruptedException {
        run(List.of("target", "limit", TARGET, "--budget", "1 calls/day"));
    }

    void resumeMoves() throws IOException, InterruptedException {
        run(List.of("target", "limit", TARGET, "--budget", "none"));
    }

    void allowMoves(String bucket) throws IOException, InterruptedException {
        apply(bucket, "");
    }

    private void startRun(String bucket) throws IOException, InterruptedException {
        run(List.of("policy", "run", bucket, "--at", Instant.now().plus(AHEAD).toString()));
    }

    private void apply(String bucket, String more) throws IOException, InterruptedException {
        run(List.of("policy", "apply", policy(bucket, more).toString(), "--yes"));
    }

    /** @param more lines of the policy, besides its rule */
    private Path policy(String bucket, String more) throws IOException {
        return Files.writeString(folder.resolve(bucket + ".yaml"), """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { account: default, containers: [%1$s] }
                %2$s
                rules:
                  - { name: all, when: object.size > 0, then: { tier: %3$s } }
                """.formatted(bucket, more, TARGET));
    }

    private Run measured(Pattern objects, List<String> words) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        String answer = run(words);
        double seconds = (System.nanoTime() - begin) / 1e9;
        Matcher found = objects.matcher(answer);
        if (!found.find()) {
            throw new IOException("the answer does not tell how many objects are due: " + answer);
        }
        return new Run(Long.parseLong(found.group(1)), seconds);
    }

    private String run(List<String> words) throws IOException, InterruptedException {
        return launcher.run(Stream.concat(words.stream(), Stream.of("--data", data.toString())).toList());
    }
}
