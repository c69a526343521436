package io.spillway.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.spillway.bench.Measurement.Figure;

/**
 * Ingest and repair on twelve slow disks beside one, by turns in one node. Repair moves the chunks to as many other disks, after a rule has changed
 * their storage policy.
 */
record SlowVolumes(Bed bed, Duration delay, Duration time) implements Scenario {
    private static final int MANY = 12;
    /** Placement is random, so each disk needs a queue to stay busy. */
    private static final int CLIENTS = 96;
    private static final int TURNS = 3;
    /** Small, so that the disks are the limit for as long as possible. */
    private static final Body BODY = new Body(20 << 10);

    private record Rates(Measurement ingest, Measurement repair) {}

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        bed.withFolder("volumes", folder -> {
            List<String> settings = new ArrayList<>(List.of("s3.max-requests=" + CLIENTS));
            List<Path> all = new ArrayList<>();
            Map<String, List<Path>> slots = new HashMap<>();
            for (int count : List.of(1, MANY)) {
                for (String slot : List.of("from-" + count, "to-" + count)) {
                    List<Path> disks = IntStream.range(all.size(), all.size() + count)
                            .mapToObj(disk -> folder.toAbsolutePath().resolve("slow-" + disk)).toList();
                    all.addAll(disks);
                    slots.put(slot, disks);
                    settings.addAll(List.of("slots." + slot + "=" + joined(disks),
                            "storage-policies." + slot + "=copies(1) on " + slot));
                }
            }
            settings.add("volumes=" + joined(all));
            Path data = folder.resolve("data");
            String _ = bed.launcher()
                    .run(List.of("node", "init", "--data", data.toString(), "--set", settings.getLast()));
            try (Appliance node = Appliance.start(slowed(folder), data, settings)) {
                Rates _ = turn(node, slots, MANY, bed.warmUp());
                for (int turn = 0; turn < TURNS; turn++) {
                    Rates one = turn(node, slots, 1, time);
                    Rates many = turn(node, slots, MANY, time);
                    List.of(one.ingest, many.ingest, one.repair, many.repair).forEach(report::add);
                    report.add(new Figure("ingest, 12 volumes / 1", "x",
                            many.ingest.perSecond() / one.ingest.perSecond()));
                    report.add(new Figure("repair, 12 volumes / 1", "x",
                            many.repair.perSecond() / one.repair.perSecond()));
                }
            }
        });
    }

    private static String joined(List<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(","));
    }

    private Launcher slowed(Path folder) throws IOException, InterruptedException {
        try (InputStream source = Objects.requireNonNull(SlowVolumes.class.getResourceAsStream("slow-disks.c"))) {
            Files.copy(source, folder.resolve("disks.c"));
        }
        Imports.run(new ProcessBuilder("cc", "-Wall", "-Werror", "-O", "-shared", "-fPIC",
                "-DDELAY_MS=" + delay.toMillis(), "-o", "disks.so", "disks.c").directory(folder.toFile()));
        Files.createSymbolicLink(folder.resolve("spillway"), bed.launcher().script().toAbsolutePath());
        Path script = Files.writeString(folder.resolve("start"),
                "#!/bin/sh\nLD_PRELOAD=${0%/*}/disks.so exec \"${0%/*}/spillway\" \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        return Launcher.normal(script, bed.launcher().javaOptions());
    }

    private Rates turn(Appliance node, Map<String, List<Path>> slots, int disks, Duration length)
            throws IOException, InterruptedException {
        String bucket = "b-" + UUID.randomUUID();
        S3Load s3 = node.load(bucket);
        s3.createBucketAs("from-" + disks);
        Measurement ingest = new Load("ingest, volumes: " + disks, CLIENTS, Long.MAX_VALUE, length,
                OptionalLong.of(node.pid())).run(() -> s3.puts(BODY));

        List<Path> to = Objects.requireNonNull(slots.get("to-" + disks));
        long before = awaitChunks(to, 0);
        Path policy = Files.writeString(node.data().resolveSibling("policy.yaml"), """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { containers: [%1$s] }
                rules: [{ name: move, when: object.size > 0, then: { store: to-%2$d } }]
                """.formatted(bucket, disks));
        String _ = bed.spillway(node, "policy", "apply", policy.toString(), "--yes");
        String _ = bed.spillway(node, "policy", "run", bucket);
        long first = awaitChunks(to, before + 1);
        long begun = System.nanoTime();
        ProcessUsage usage = ProcessUsage.of(node.pid());
        long moved = awaitChunks(to, before + ingest.operations()) - first;
        return new Rates(ingest,
                new Measurement("repair, volumes: " + disks, moved, moved * BODY.size(),
                        (System.nanoTime() - begun) / 1e9, 0, new Latencies(),
                        Optional.of(ProcessUsage.of(node.pid()).since(usage))));
    }

    /** Returns how many chunks the volumes hold, once there are so many. */
    private static long awaitChunks(List<Path> volumes, long least) throws IOException, InterruptedException {
        while (true) {
            long count = 0;
            for (Path volume : volumes) {
                count += Folders.chunks(volume).size();
            }
            if (count >= least) {
                return count;
            }
            Thread.sleep(300);
        }
    }
}
