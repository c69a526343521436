package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.bench.Measurement.Figure;

/** A running appliance with one bucket that a policy protects. */
record ProtectedNode(Testbed bed, Appliance appliance) implements AutoCloseable {
    static final String BUCKET = "safe";
    static final String TARGET = "cold";
    static final Duration PROTECTION_INTERVAL = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(20);

    private static final double MIB = 1 << 20;

    /** Starts on a new data directory, whose bucket already has so many objects. */
    static ProtectedNode with(Testbed bed, Path data, long objects) throws IOException, InterruptedException {
        try (Appliance empty = bed.start(data)) {
            empty.load(BUCKET).createBucket();
        }
        BulkBucket.in(data, BUCKET).put(objects, 1);
        return new ProtectedNode(bed, bed.start(data));
    }

    S3Load s3() throws IOException {
        return appliance.load(BUCKET);
    }

    /** Returns the recovery key, once everything is in the target. */
    String protectTo(List<String> place) throws IOException, InterruptedException {
        String added = bed.spillway(appliance,
                Stream.concat(Stream.of("target", "add", TARGET, "--off-site", "--json"), place.stream())
                        .toArray(String[]::new));
        Path key = Files.writeString(Files.createTempFile(appliance.data().getParent(), "key-", ""),
                field("recoveryKey", added));
        bed.spillway(appliance, "key", "recovery", "check", "--recovery-key", key.toString());
        protect("target: %s, every: %ds, history: 7d".formatted(TARGET, PROTECTION_INTERVAL.toSeconds()));
        // Each status request counts the backlog, so poll rarely.
        awaitCurrent(Duration.ofSeconds(2));
        return field("recoveryKey", added);
    }

    void protect(String settings) throws IOException, InterruptedException {
        Path policy = Files.writeString(appliance.data().resolveSibling("policy.yaml"), """
                apiVersion: spillway/v1
                policy: safe
                applies: { containers: [%s] }
                protect: { %s }
                """.formatted(BUCKET, settings));
        bed.spillway(appliance, "policy", "apply", policy.toString(), "--yes");
        while (!status().contains("\"since\":\"")) {
            Thread.sleep(POLL);
        }
    }

    void awaitCurrent() throws IOException, InterruptedException {
        awaitCurrent(POLL);
    }

    private void awaitCurrent(Duration poll) throws IOException, InterruptedException {
        while (!recoveryPointAge().isZero()) {
            Thread.sleep(poll);
        }
    }

    /** Zero if the bucket would lose nothing. One without a recovery point has the age of the epoch. */
    Duration recoveryPointAge() throws IOException {
        String status = status();
        return field("state", status).equals("current")
                ? Duration.ZERO
                : Duration.between(
                        status.contains("\"recoveryPoint\":\"")
                                ? Instant.parse(field("recoveryPoint", status))
                                : Instant.EPOCH,
                        Instant.now());
    }

    /** Reports the peak since the last call, and what a full collection leaves now. */
    void reportMemory(String when, Report report) throws IOException, InterruptedException {
        report.add(new Figure("most RSS, " + when, "MiB", ProcessUsage.of(appliance.pid()).peakBytes() / MIB));
        report.add(new Figure("live heap, " + when, "MiB", appliance.liveHeap() / MIB));
        ProcessUsage.resetPeak(appliance.pid());
    }

    private String status() throws IOException {
        return appliance.get("/v1/protection/" + BUCKET);
    }

    static String field(String name, String json) throws IOException {
        return Pattern.compile("\"" + name + "\":\"([^\"]+)\"").matcher(json).results().findFirst()
                .orElseThrow(() -> new IOException("the answer has no " + name + ": " + json)).group(1);
    }

    @Override
    public void close() {
        appliance.close();
    }
}
