package io.spillway.bench;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

/**
 * The soak's appliance as its operator sees it. Timed work goes through the REST API, since starting a command would
 * dominate it.
 */
record SoakNode(Appliance appliance, Launcher commands, Path folder, SteppedClock clock) implements AutoCloseable {
    static final String BUCKET = "soak";
    private static final Duration POLL = Duration.ofMillis(200);
    /**
     * The interval of protection and local garbage collection. The clock skips it, since idle time would hide the time
     * per file.
     */
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    /** Guards against a hang only. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final ObjectMapper JSON = new ObjectMapper();

    private interface Probe<T> {
        T get() throws IOException;
    }

    static SoakNode start(Launcher launcher, Path folder, SteppedClock clock) throws IOException, InterruptedException {
        Path share = Files.createDirectory(folder.resolve("share"));
        return new SoakNode(Appliance.start(clock.preloadInto(launcher), folder.resolve("data"),
                List.of("buckets=" + BUCKET, "import.folders=" + share, "tier.interval=2s", "log.level=warn")),
                launcher, folder, clock);
    }

    Path share() {
        return folder.resolve("share");
    }

    Path target() {
        return folder.resolve("target");
    }

    /** Adds the target {@code cold}, and applies a policy that has the bucket's name. */
    void configure(String policy) throws IOException, InterruptedException {
        String data = "--data=" + appliance.data();
        commands.run(List.of("target", "add", "cold", "--type", "directory", "--path",
                Files.createDirectory(target()).toString(), "--save-key", folder.resolve("recovery-key").toString(),
                data));
        commands.run(List.of("policy", "apply", Files.writeString(folder.resolve("policy.yaml"), policy).toString(),
                "--yes", data));
    }

    /** Returns the appliance's time. */
    Instant now() {
        return clock.current().instant();
    }

    /** The connection is valid until the clock advances by more than a signature's tolerance. */
    S3Connection connect() throws IOException {
        return new S3Connection(appliance.endpoint(),
                new RequestSigner(Credentials.read(appliance.data().resolve("credentials")),
                        appliance.endpoint().getAuthority(), clock.current())::head);
    }

    void importShare(String prefix, long files) throws IOException, InterruptedException {
        String job = "/v1/transfers/" + post("/v1/imports",
                Map.of("source", share().toString(), "bucket", BUCKET, "prefix", prefix)).required("transfer").asText();
        awaitState(job, "ready");
        post(job + "/resume", Map.of());
        JsonNode done = awaitState(job, "done");
        require(done.required("problems").asLong() == 0 && done.at("/report/identical/objects").asLong() == files,
                "the import is incomplete: " + done);
    }

    /** Returns when the moves and due releases are done. */
    void runPolicy() throws IOException, InterruptedException {
        String runs = "/v1/policies/" + BUCKET + "/runs";
        String run = runs + "/" + post(runs, Map.of()).requiredAt("/run/run").asLong();
        awaitState(run, "done");
        JsonNode settled = await("the policy's moves", () -> post(run + "/settle", Map.of("seconds", 10)),
                answer -> answer.path("settled").asBoolean());
        require(settled.path("problems").isEmpty(), "the policy's run had problems: " + settled);
    }

    /**
     * Waits for the target's collector first: a compaction that times out is not repeated before its deadline, months
     * later.
     */
    void advance(Duration step) throws IOException, InterruptedException {
        awaitIdleCollector();
        clock.advance(step);
    }

    private void awaitIdleCollector() throws IOException, InterruptedException {
        await("the end of compaction", () -> {
            try (Stream<Path> threads = Files.list(Path.of("/proc/" + appliance.pid() + "/task"))) {
                return threads.noneMatch(SoakNode::isCollector);
            }
        }, idle -> idle);
    }

    private static boolean isCollector(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).startsWith("tiering-garbage");
        } catch (IOException _) {
            // It has just ended.
            return false;
        }
    }

    /** Returns when all that was written before the call is protected. */
    void awaitRecoveryPoint() throws IOException, InterruptedException {
        Instant written = now();
        advance(INTERVAL);
        await("a recovery point after " + written, () -> JSON.readTree(appliance.get("/v1/protection/" + BUCKET)),
                answer -> answer.path("state").asText().equals("current") || answer.hasNonNull("recoveryPoint")
                        && Instant.parse(answer.path("recoveryPoint").asText()).isAfter(written));
    }

    void awaitCollection() throws IOException, InterruptedException {
        advance(INTERVAL);
        awaitMetric("spillway_garbage_buckets", 0);
        awaitIdleCollector();
    }

    void requireCleanAudit() throws IOException, InterruptedException {
        Instant asked = now();
        post("/v1/target-audits", Map.of("target", "cold"));
        JsonNode audit = await("the audit", () -> JSON.readTree(appliance.get("/v1/target-audits")).required(0),
                answer -> answer.path("state").asText().equals("done")
                        && Instant.parse(answer.required("ended").asText()).isAfter(asked));
        require(audit.required("objects").asLong() > 0 && audit.requiredAt("/unowned/objects").asLong() == 0
                && audit.path("troubles").isEmpty(), "the audit found problems: " + audit);
    }

    void awaitMetric(String name, long expected) throws IOException, InterruptedException {
        await(name + " to be " + expected,
                () -> appliance.get("/metrics").lines().filter(line -> line.startsWith(name + " "))
                        .map(line -> (long) Double.parseDouble(line.substring(name.length()))).toList(),
                List.of(expected)::equals);
    }

    private JsonNode awaitState(String job, String wanted) throws IOException, InterruptedException {
        JsonNode last = await(job, () -> JSON.readTree(appliance.get(job)),
                answer -> !Set.of("planning", "waiting", "running").contains(answer.path("state").asText()));
        require(last.path("state").asText().equals(wanted), job + " is not " + wanted + ": " + last);
        return last;
    }

    private static <T> T await(String what, Probe<T> probe, Predicate<T> done)
            throws IOException, InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        T last = probe.get();
        while (!done.test(last)) {
            require(System.nanoTime() - end < 0, "timed out waiting for " + what + "; the last answer was " + last);
            Thread.sleep(POLL);
            last = probe.get();
        }
        return last;
    }

    private JsonNode post(String path, Map<String, ?> body) throws IOException {
        HttpURLConnection request = appliance.request(path);
        request.setRequestProperty("Content-Type", "application/json");
        request.setDoOutput(true);
        JSON.writeValue(request.getOutputStream(), body);
        boolean accepted = request.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST;
        try (InputStream stream = accepted ? request.getInputStream() : request.getErrorStream()) {
            JsonNode answer = JSON.readTree(stream);
            require(accepted, path + " was refused: " + answer);
            return answer;
        }
    }

    Set<File> packs() {
        return tree(target()).filter(SoakNode::isPack).collect(Collectors.toSet());
    }

    static boolean isPack(File file) {
        return file.getName().endsWith(".pack.object");
    }

    /** Unlike {@link Files#walk}, it tolerates files that vanish meanwhile. */
    static Stream<File> tree(Path top) {
        return Stream.concat(Stream.of(top.toFile()),
                Stream.ofNullable(top.toFile().list()).flatMap(Stream::of).flatMap(name -> tree(top.resolve(name))));
    }

    static long bytes(Stream<File> files) {
        return files.filter(File::isFile).mapToLong(File::length).sum();
    }

    static void require(boolean holds, String otherwise) throws IOException {
        if (!holds) {
            throw new IOException(otherwise);
        }
    }

    @Override
    public void close() {
        appliance.close();
    }
}
