package io.spillway.bench;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.bench.LostAppliance.Import;
import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.RecoveryOptions.Row;
import io.spillway.bench.cloud.LongLine;

/**
 * Measures the time from an empty machine to the first file, from MinIO over the long line. The line is slow only while
 * something is timed.
 *
 * @param earlier another build, whose writable restore is timed too
 */
record Recovery(Testbed bed, RecoveryOptions options, LongLine.Shape shape, Path minio, Path restic,
        Optional<Launcher> earlier) implements Scenario {
    private static final int SMALL_BUCKET_FILES = 1000;
    /** A large bucket gets a tree of this size under several prefixes, which spares the disk millions of files. */
    private static final int REPEATED_TREE_FILES = 100_000;
    private static final long MEMORY_LIMIT = 512 << 20;

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        for (Row row : options.rows) {
            bed.withFolder("recovery", relative -> {
                Path folder = relative.toAbsolutePath();
                try (LongLine line = new LongLine(); Minio server = Minio.onLoopback(minio, folder.resolve("minio"))) {
                    URI near = server.servers().endpoints().getFirst();
                    var site = new Site(folder, line, server, line.to(() -> near), report);
                    switch (row) {
                        case FIRST -> site.firstFile();
                        case BESIDE -> site.smallBesideLarge();
                        case WRITABLE -> site.allWritable();
                    }
                }
            });
        }
    }

    private interface Timed {
        void run() throws IOException, InterruptedException;
    }

    private interface Use {
        void of(Appliance node) throws IOException;
    }

    private final class Site {
        private final Path folder;
        private final LongLine line;
        private final Minio server;
        private final URI endpoint;
        private final Report report;

        Site(Path folder, LongLine line, Minio server, URI endpoint, Report report) {
            this.folder = folder;
            this.line = line;
            this.server = server;
            this.endpoint = endpoint;
            this.report = report;
        }

        void firstFile() throws IOException, InterruptedException {
            String of = "first file of %,d".formatted(options.files);
            Path tree = LostAppliance.writeTree(folder.resolve("tree"), options.files);
            String name = LostAppliance.fileName(options.files / 2);
            byte[] expected = Files.readAllBytes(tree.resolve(name));
            LostAppliance lost = lose(bed.launcher(), List.of(new Import(tree, "files")));
            String repository = server.servers().newBucket();
            restic(repository, "init");
            restic(repository, "backup", tree.toString());
            for (int repeat = 0; repeat < options.repeats; repeat++) {
                double dump = time(of + ", restic dump",
                        () -> requireEqual(restic(repository, "dump", "latest", tree.resolve(name).toString()),
                                expected));
                Path exported = newFolder().resolve("exported");
                double export = time(of + ", backup export",
                        () -> noteMemory(of + ", backup export", lost.export("files/" + name, exported)));
                requireEqual(Files.readAllBytes(exported.resolve(Path.of(name).getFileName())), expected);
                double served = timeRestore(of + ", restore, serve and GET", lost,
                        node -> requireEqual(node.load("files").awaitBytes(name), expected));
                report.add(new Figure(of + ", backup export", "x restic", export / dump));
                report.add(new Figure(of + ", restore, serve and GET", "x restic", served / dump));
            }
        }

        void smallBesideLarge() throws IOException, InterruptedException {
            String of = "first file of a small bucket beside %,d".formatted(options.large);
            Path small = LostAppliance.writeTree(folder.resolve("small"), SMALL_BUCKET_FILES);
            int treeFiles = Math.min(options.large, REPEATED_TREE_FILES);
            Path tree = LostAppliance.writeTree(folder.resolve("tree"), treeFiles);
            String name = LostAppliance.fileName(0);
            byte[] expected = Files.readAllBytes(small.resolve(name));
            LostAppliance alone = lose(bed.launcher(), List.of(new Import(small, "small")));
            LostAppliance beside = lose(bed.launcher(),
                    Stream.concat(Stream.of(new Import(small, "small")),
                            IntStream.range(0, Math.ceilDiv(options.large, treeFiles))
                                    .mapToObj(part -> new Import(tree, "large/part-" + part)))
                            .toList());
            Use get = node -> requireEqual(node.load("small").awaitBytes(name), expected);
            for (int repeat = 0; repeat < options.repeats; repeat++) {
                double base = timeRestore("first file of a small bucket alone", alone, get);
                report.add(new Figure(of, "x alone", timeRestore(of, beside, get) / base));
            }
        }

        void allWritable() throws IOException, InterruptedException {
            String of = "%d buckets of %,d all take writes".formatted(options.buckets, options.bucketFiles);
            Path tree = LostAppliance.writeTree(folder.resolve("tree"), options.bucketFiles);
            List<Import> imports = IntStream.range(0, options.buckets)
                    .mapToObj(number -> new Import(tree, "bucket-" + number)).toList();
            Use put = node -> {
                for (Import each : imports) {
                    node.load(each.destination()).awaitWritable();
                }
            };
            LostAppliance own = lose(bed.launcher(), imports);
            // Each build restores its own backups, since an earlier one cannot read later formats.
            Optional<LostAppliance> other = earlier.isPresent()
                    ? Optional.of(lose(earlier.get(), imports))
                    : Optional.empty();
            for (int repeat = 0; repeat < options.repeats; repeat++) {
                double seconds = timeRestore(of, own, put);
                if (other.isPresent()) {
                    report.add(new Figure(of, "x earlier build",
                            seconds / timeRestore(of + ", earlier build", other.get(), put)));
                }
            }
        }

        private LostAppliance lose(Launcher launcher, List<Import> imports) throws IOException, InterruptedException {
            var lost = new LostAppliance(launcher, newFolder(), List.of("--type", "s3", "--bucket",
                    server.servers().newBucket(), "--endpoint", endpoint.toString(), "--credentials",
                    server.keyFile(folder)));
            lost.fill(imports);
            return lost;
        }

        private double timeRestore(String what, LostAppliance lost, Use use) throws IOException, InterruptedException {
            Path own = newFolder();
            Path data = own.resolve("data");
            List<Appliance> started = new ArrayList<>();
            try {
                double seconds = time(what, () -> {
                    noteMemory(what + ", command", lost.restoreInto(data));
                    started.add(Appliance.start(lost.launcher(), data, List.of()));
                    use.of(started.getFirst());
                });
                noteMemory(what + ", node", ProcessUsage.of(started.getFirst().pid()).peakBytes());
                return seconds;
            } finally {
                // A node that went on would replace the backups that the next repeat reads.
                for (Appliance node : started) {
                    node.kill();
                }
                Folders.truncateLargeFiles(own);
            }
        }

        private double time(String what, Timed work) throws IOException, InterruptedException {
            line.shape(shape);
            long begin = System.nanoTime();
            work.run();
            double seconds = (System.nanoTime() - begin) / 1e9;
            line.shape(LongLine.Shape.NONE);
            report.add(new Figure(what, "s", seconds));
            return seconds;
        }

        private void noteMemory(String what, long peakBytes) {
            report.add(new Figure("most RSS, " + what, "MiB", peakBytes / (double) (1 << 20)));
            report.check(what + " stays within 512 MiB", peakBytes <= MEMORY_LIMIT);
        }

        /** Runs restic with an empty cache, and returns its output. */
        private byte[] restic(String repository, String... words) throws IOException, InterruptedException {
            ProcessBuilder command = Programs.command(restic, "--quiet", "--repo", "s3:" + endpoint + "/" + repository,
                    "--cache-dir", newFolder(), "--option", "s3.connections=12");
            command.command().addAll(List.of(words));
            Credentials key = server.servers().credentials();
            command.environment().keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("RESTIC_"));
            command.environment().putAll(Map.of("AWS_ACCESS_KEY_ID", key.accessKey(), "AWS_SECRET_ACCESS_KEY",
                    key.secretKey(), "RESTIC_PASSWORD", key.secretKey()));
            Process process = Programs.start(command.redirectError(ProcessBuilder.Redirect.INHERIT));
            byte[] output = process.getInputStream().readAllBytes();
            if (process.waitFor() != 0) {
                throw new IOException("restic " + words[0] + " has failed; its messages are above");
            }
            return output;
        }

        private Path newFolder() throws IOException {
            return Files.createTempDirectory(folder, "run-");
        }
    }

    private static void requireEqual(byte[] found, byte[] expected) throws IOException {
        if (!Arrays.equals(found, expected)) {
            throw new IOException("the recovered file differs from its original");
        }
    }
}
