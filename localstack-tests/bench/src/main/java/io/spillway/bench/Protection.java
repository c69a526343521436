package io.spillway.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.cloud.LongLine;

/**
 * Measures the cost of history and protection, and the speed of rollback and restore. The target is MinIO across a
 * simulated WAN.
 *
 * @param sizes the object counts of the compared buckets
 * @param time the duration of the rows {@code POINT} and {@code ROUNDS}
 */
record Protection(Testbed bed, LongLine.Shape shape, Path minio, Set<Row> rows, List<Long> sizes,
        Duration time) implements Scenario {
    private static final Body SMALL = new Body(4096);
    private static final Body MEDIUM = new Body(64 << 10);
    private static final Body LARGE = new Body(1 << 20);
    private static final int CLIENTS = 16;
    private static final int REPEATS = 3;
    private static final int CHANGES = 10;
    private static final int OVERWRITTEN_KEYS = 10_000;
    private static final Duration TURN = Duration.ofSeconds(1);
    private static final Duration SAMPLE = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    enum Row {
        POINT, PUT, ROUNDS, ROLLBACK, RESTORE
    }

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        if (!Collections.disjoint(rows, EnumSet.range(Row.ROUNDS, Row.RESTORE))) {
            for (long objects : sizes) {
                withTarget(report, site -> site.ofSize(objects));
            }
        }
        if (rows.contains(Row.PUT)) {
            bed.withFolder("history", folder -> puts(folder.resolve("data"), report));
        }
        if (rows.contains(Row.POINT)) {
            withTarget(report, Site::recoveryPoint);
        }
    }

    private void puts(Path data, Report report) throws IOException, InterruptedException {
        try (ProtectedNode node = ProtectedNode.with(bed, data, 0)) {
            node.protect("history: 7d");
            S3Load plain = node.appliance().load("plain");
            S3Load kept = node.s3();
            plain.createBucket();
            for (S3Load s3 : List.of(plain, kept)) {
                requireNoErrors(load("fill", CLIENTS, OVERWRITTEN_KEYS, TIMEOUT).run(() -> s3.puts(SMALL)));
            }
            for (S3Load s3 : List.of(plain, kept)) {
                requireNoErrors(load("warm-up", CLIENTS, Long.MAX_VALUE, bed.warmUp().dividedBy(2))
                        .run(() -> overwrites(s3, SMALL, OVERWRITTEN_KEYS)));
            }
            for (int repeat = 0; repeat < 2 * REPEATS - 1; repeat++) {
                for (int clients : List.of(1, CLIENTS)) {
                    String prefix = "/new-%d-%d-".formatted(repeat, clients);
                    byTurns("new keys", clients, () -> plain.puts(SMALL, number -> prefix + S3Load.key(number)),
                            () -> kept.puts(SMALL, number -> prefix + S3Load.key(number)), report);
                    byTurns("overwrites", clients, () -> overwrites(plain, SMALL, OVERWRITTEN_KEYS),
                            () -> overwrites(kept, SMALL, OVERWRITTEN_KEYS), report);
                }
            }
        }
    }

    private static void byTurns(String kind, int clients, Load.Clients plain, Load.Clients kept, Report report)
            throws IOException, InterruptedException {
        String what = "PUT 4 KiB, %s, %d at once".formatted(kind, clients);
        new AlternatingLoads(new AlternatingLoads.Side(load(what, clients, Long.MAX_VALUE, TURN), plain),
                new AlternatingLoads.Side(load(what + ", history", clients, Long.MAX_VALUE, TURN), kept)).run(2,
                        report);
    }

    private static Load load(String what, int clients, long count, Duration time) {
        return new Load(what, clients, count, time, OptionalLong.empty());
    }

    private static Load.Client overwrites(S3Load s3, Body body, long keys) {
        return s3.puts(body, _ -> "/" + S3Load.key(ThreadLocalRandom.current().nextLong(keys)));
    }

    private static void requireNoErrors(Measurement load) throws IOException {
        if (load.errors() > 0) {
            throw new IOException(load.what() + " failed; see the errors above");
        }
    }

    private static double secondsSince(long begin) {
        return (System.nanoTime() - begin) / 1e9;
    }

    private interface AtSite {
        void run(Site site) throws IOException, InterruptedException;
    }

    private void withTarget(Report report, AtSite work) throws IOException, InterruptedException {
        bed.withFolder("protect", folder -> {
            try (LongLine line = new LongLine(); Minio server = Minio.onLoopback(minio, folder.resolve("minio"))) {
                URI near = server.servers().endpoints().getFirst();
                line.shape(shape);
                work.run(new Site(folder, line,
                        List.of("--type", "s3", "--bucket", server.servers().newBucket(), "--endpoint",
                                line.to(() -> near).toString(), "--credentials", server.keyFile(folder)),
                        report));
            }
        });
    }

    /** A node and its target. */
    private final class Site {
        private final Path folder;
        private final LongLine line;
        private final List<String> targetOptions;
        private final Report report;

        Site(Path folder, LongLine line, List<String> targetOptions, Report report) {
            this.folder = folder;
            this.line = line;
            this.targetOptions = targetOptions;
            this.report = report;
        }

        void recoveryPoint() throws IOException, InterruptedException {
            try (ProtectedNode node = ProtectedNode.with(bed, folder.resolve("data"), 0)) {
                String _ = node.protectTo(targetOptions);
                List<Double> ages = Collections.synchronizedList(new ArrayList<>());
                long begin = System.nanoTime();
                CompletableFuture<Void> sampled = CompletableFuture.runAsync(() -> {
                    for (; System.nanoTime() - begin < time.toNanos(); LockSupport.parkNanos(SAMPLE.toNanos())) {
                        try {
                            ages.add(node.recoveryPointAge().toMillis() / 1e3);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }
                });
                // On a schedule, so that a slow answer does not lower the rate.
                double apart = 1e9 * LARGE.size() / (shape.totalRate() / 2);
                S3Load s3 = node.s3();
                report.add(load("PUT 1 MiB at half the line's rate", CLIENTS, Long.MAX_VALUE, time)
                        .run(() -> s3.puts(LARGE, number -> {
                            LockSupport.parkNanos(begin + (long) (number * apart) - System.nanoTime());
                            return "/" + S3Load.key(number);
                        })));
                sampled.join();
                Collections.sort(ages);
                for (int percent : List.of(50, 99, 100)) {
                    report.add(new Figure("age of the recovery point, p" + percent, "s",
                            ages.get(Math.ceilDiv(ages.size() * percent, 100) - 1)));
                }
                node.reportMemory("at half the line's rate", report);
            }
        }

        void ofSize(long objects) throws IOException, InterruptedException {
            String of = "%,d objects".formatted(objects);
            Path data = folder.resolve("data");
            Path key = folder.resolve("recovery-key");
            try (ProtectedNode node = ProtectedNode.with(bed, data, objects)) {
                // The first GET after a restore reads this one: it is not inline, so it has to come from a pack.
                S3Load s3 = node.s3();
                requireNoErrors(load("last object", 1, 1, TIMEOUT).run(() -> s3.puts(MEDIUM,
                        _ -> "/" + S3Load.key(objects))));
                long begin = System.nanoTime();
                Files.writeString(key, node.protectTo(targetOptions));
                report.add(new Figure("first recovery point, " + of, "s", secondsSince(begin)));
                node.reportMemory("first recovery point, " + of, report);
            }
            // Restarted, so that the larger first copy has not warmed it up more.
            try (ProtectedNode node = new ProtectedNode(bed, bed.start(data))) {
                if (rows.contains(Row.ROUNDS)) {
                    rounds(node, objects, of);
                }
                if (rows.contains(Row.ROLLBACK)) {
                    rollBack(node, objects / 10, of);
                }
                node.awaitCurrent();
            }
            for (int repeat = 0; rows.contains(Row.RESTORE) && repeat < REPEATS; repeat++) {
                restore(folder.resolve("restored-" + repeat), key, objects, of);
            }
        }

        /**
         * A round is timed from its first request. Its CPU time is that of the whole interval, so it has the planning
         * too.
         */
        private void rounds(ProtectedNode node, long objects, String of) throws IOException, InterruptedException {
            S3Load s3 = node.s3();
            String what = "round of %d changes, %s".formatted(CHANGES, of);
            // The first one loads classes and opens connections.
            for (long round = -1; round < time.dividedBy(ProtectedNode.PROTECTION_INTERVAL); round++) {
                ProcessUsage used = ProcessUsage.of(node.appliance().pid());
                Map<String, Long> kinds = line.requestsByKind();
                LongLine.Traffic before = line.traffic();
                requireNoErrors(load("changes", 1, CHANGES, TIMEOUT).run(() -> overwrites(s3, MEDIUM, objects)));
                while (line.traffic().requests() == before.requests()) {
                    Thread.sleep(5);
                }
                long begin = System.nanoTime();
                node.awaitCurrent();
                double seconds = secondsSince(begin);
                if (round >= 0) {
                    LongLine.Traffic traffic = line.traffic().since(before);
                    report.add(new Figure(what, "s", seconds));
                    report.add(new Figure(what, "CPU s",
                            ProcessUsage.of(node.appliance().pid()).since(used).cpuSeconds()));
                    report.add(new Figure(what, "KiB up", traffic.up() / 1024.0));
                    report.add(new Figure(what, "requests", (double) traffic.requests()));
                    Map<String, Long> now = line.requestsByKind();
                    for (String kind : List.of("PUT", "LIST", "GET", "HEAD", "POST", "DELETE")) {
                        report.add(new Figure(what, kind,
                                (double) (now.getOrDefault(kind, 0L) - kinds.getOrDefault(kind, 0L))));
                    }
                }
            }
            node.reportMemory("rounds, " + of, report);
            for (int round = 0; round < 2; round++) {
                LongLine.Traffic before = line.traffic();
                Thread.sleep(ProtectedNode.PROTECTION_INTERVAL);
                report.add(
                        new Figure("idle round, " + of, "requests", (double) line.traffic().since(before).requests()));
            }
        }

        /** Overwrites or deletes every tenth object, rolls that back, undoes the rollback, and rolls back again. */
        private void rollBack(ProtectedNode node, long changed, String of) throws IOException, InterruptedException {
            S3Load s3 = node.s3();
            String what = "rollback of %,d among %s".formatted(changed, of);
            Instant intact = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            Thread.sleep(SAMPLE);
            requireNoErrors(load("overwrites", 4 * CLIENTS, changed / 2, TIMEOUT)
                    .run(() -> s3.puts(new Body(64), number -> "/" + S3Load.key(20 * number))));
            requireNoErrors(load("deletes", 4 * CLIENTS, changed / 2, TIMEOUT)
                    .run(() -> s3.deletes(number -> 20 * number + 10)));
            Instant damaged = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            ProcessUsage.resetPeak(node.appliance().pid());
            for (Instant moment : List.of(intact, damaged, intact)) {
                long begin = System.nanoTime();
                String answer = bed.spillway(node.appliance(), "bucket", "rollback", ProtectedNode.BUCKET, "--to",
                        moment.toString(), "--yes", "--wait");
                report.add(new Figure(what, "s", secondsSince(begin)));
                if (!answer.contains("Rolled back %,d keys".formatted(changed / 2 * 2))) {
                    throw new IOException("the " + what + " printed: " + answer);
                }
            }
            node.reportMemory(what, report);
        }

        private void restore(Path data, Path key, long objects, String of) throws IOException, InterruptedException {
            List<String> words = new ArrayList<>(List.of("backup", "restore", "--yes", "--from", ProtectedNode.TARGET,
                    "--recovery-key", key.toString(), "--master-key", folder.resolve("data/master.key").toString(),
                    "--data", data.toString()));
            words.addAll(targetOptions);
            long begin = System.nanoTime();
            Process restore = bed.launcher().command(words).inheritIO().start();
            Runtime.getRuntime().addShutdownHook(new Thread(restore::destroyForcibly));
            ProcessUsage usage = ProcessUsage.untilExit(restore);
            if (restore.exitValue() != 0) {
                throw new IOException("the restore ended with " + restore.exitValue() + "; its messages are above");
            }
            report.add(new Figure("restore command, " + of, "s", secondsSince(begin)));
            report.add(new Figure("most RSS, restore command, " + of, "MiB", usage.peakBytes() / (double) (1 << 20)));
            try (ProtectedNode node = new ProtectedNode(bed, bed.start(data))) {
                node.s3().awaitObject(objects);
                report.add(new Figure("restore to first GET, " + of, "s", secondsSince(begin)));
                node.reportMemory("restored node, " + of, report);
            }
        }
    }
}
