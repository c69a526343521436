package io.spillway.bench;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.spillway.bench.LineOptions.Row;
import io.spillway.bench.LineOptions.Workload;
import io.spillway.bench.cloud.Azurite;
import io.spillway.bench.cloud.B2Simulator;
import io.spillway.bench.cloud.LongLine;

/** Compares every kind of transfer with rclone across a simulated WAN. Each workload gets fresh servers. */
record LineTransfers(Testbed bed, LineOptions options, Path minio, Path rclone,
        Optional<Path> profiler) implements Scenario {
    static final List<String> TUNED = List.of("--transfers", "64", "--checkers", "64",
            "--multi-thread-streams", "12", "--s3-upload-concurrency", "12");

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        for (Workload kind : options.loads) {
            LineObjects objects = LineObjects.of(kind, options.size);
            bed.withFolder("line", folder -> {
                try (LongLine line = new LongLine()) {
                    if (options.timeline) {
                        line.printRequests();
                    }
                    Rows rows = new Rows(line, objects, new LineMeter(line, options.shape(), objects, report, profiler),
                            folder.toAbsolutePath());
                    if (kind.isB2()) {
                        rows.withB2();
                    } else if (kind.isAzure()) {
                        rows.withAzurite();
                    } else {
                        if (kind != Workload.MIXED) {
                            rows.withMinio();
                        }
                        rows.replicate(Row.SITE);
                        rows.replicate(Row.SITE_BACK);
                        rows.replicate(Row.SITE_STREAM);
                    }
                }
            });
        }
    }

    private boolean wants(Row row) {
        return options.rows.contains(row);
    }

    private final class Rows {
        private final LongLine line;
        private final LineObjects objects;
        private final LineMeter meter;
        private final Path folder;

        Rows(LongLine line, LineObjects objects, LineMeter meter, Path folder) {
            this.line = line;
            this.objects = objects;
            this.meter = meter;
            this.folder = folder;
        }

        void withB2() throws IOException, InterruptedException {
            CompletableFuture<URI> server = new CompletableFuture<>();
            URI far = line.to(server::join);
            try (B2Simulator b2 = B2Simulator.start("--public-url", far.toString())) {
                server.complete(b2.endpoint());
                tiered(List.of("--type", "b2", "--bucket", B2Simulator.BUCKET, "--endpoint", far.toString(),
                        "--credentials", b2.credentials(folder.resolve("credentials")).toString()));
            }
        }

        void withAzurite() throws IOException, InterruptedException {
            try (Azurite azurite = Azurite.start(folder)) {
                URI far = line.to(azurite::endpoint);
                // Only the download can verify the upload.
                if (wants(Row.UPLOAD) || wants(Row.DOWNLOAD)) {
                    String blobs = ":azureblob:" + Azurite.CONTAINER + "/rclone";
                    bed.withFolder("upload", files -> {
                        objects.write(files);
                        meter.measureProgram(Row.UPLOAD, () -> copy(azurite.rcloneRemote(far), files.toString(),
                                blobs));
                    });
                    download(azurite.rcloneRemote(far), blobs);
                }
                tiered(azurite.targetOptions(far, folder.resolve("credentials")));
            }
        }

        void withMinio() throws IOException, InterruptedException {
            try (Minio server = Minio.onLoopback(minio, folder.resolve("minio"))) {
                URI near = server.servers().endpoints().getFirst();
                URI far = line.to(() -> near);
                Credentials key = server.servers().credentials();
                String keyFile = server.keyFile(folder);
                Map<String, String> remote = Map.of("RCLONE_S3_PROVIDER", "Minio", "RCLONE_S3_ENDPOINT", far.toString(),
                        "RCLONE_S3_ACCESS_KEY_ID", key.accessKey(), "RCLONE_S3_SECRET_ACCESS_KEY", key.secretKey());
                if (wants(Row.UPLOAD)) {
                    bed.withFolder("upload", files -> {
                        String bucket = server.servers().newBucket();
                        objects.write(files);
                        meter.measureProgram(Row.UPLOAD, () -> copy(remote, files.toString(), ":s3:" + bucket));
                        objects.verify(new S3Load(near, key, bucket));
                    });
                }
                if (wants(Row.DOWNLOAD) || wants(Row.IMPORT)) {
                    objects.put(new S3Load(near, key, "source"));
                }
                if (wants(Row.DOWNLOAD)) {
                    download(remote, ":s3:source");
                }
                tiered(List.of("--type", "s3", "--bucket", server.servers().newBucket(), "--endpoint", far.toString(),
                        "--credentials", keyFile));
                if (wants(Row.IMPORT)) {
                    try (Appliance node = start(folder.resolve("import"))) {
                        meter.measureCommand(Row.IMPORT, List.of(node), () -> bed.spillway(node, "bucket", "import",
                                "s3://source",
                                "copy", "--endpoint", far.toString(), "--credentials", keyFile, "--wait", "--yes"));
                        objects.verify(node.load("copy"));
                    }
                }
            }
            Folders.truncateLargeFiles(folder);
        }

        private void download(Map<String, String> remote, String from) throws IOException, InterruptedException {
            bed.withFolder("download", files -> {
                meter.measureProgram(Row.DOWNLOAD, () -> copy(remote, from, files.toString()));
                objects.verify(files);
            });
        }

        private void tiered(List<String> place) throws IOException, InterruptedException {
            if (!Collections.disjoint(options.rows, EnumSet.range(Row.LOCAL, Row.EVACUATE))) {
                try (Appliance node = start(folder.resolve("data"))) {
                    new TieredRows(bed, options, objects, meter, node, place, TieredRows.hasCache(bed.launcher()))
                            .run(folder);
                }
            }
        }

        /** In reverse, the site that accepts the connections is the one that sends. */
        void replicate(Row row) throws IOException, InterruptedException {
            if (!wants(row)) {
                return;
            }
            try (Appliance second = start(folder.resolve(row + "-second"));
                    Appliance first = start(folder.resolve(row + "-first"))) {
                SecondSite.pair(bed, first, second, line.to(second::endpoint));
                Appliance sender = row == Row.SITE_BACK ? second : first;
                Appliance receiver = row == Row.SITE_BACK ? first : second;
                if (row == Row.SITE_BACK) {
                    bed.spillway(second, "site", "promote", "--yes", "--accept", "unreplicated-buckets");
                }
                S3Load original = sender.load("far");
                S3Load copy = original.at(receiver.endpoint());
                if (row == Row.SITE_STREAM) {
                    original.createBucket();
                    bed.spillway(sender, "site", "replicate", "--buckets", "far", "--yes");
                    bed.spillway(sender, "site", "verify", "--accept", "unreplicated-buckets");
                } else {
                    objects.put(original);
                }
                meter.measureCommand(row, List.of(first, second), () -> {
                    if (row == Row.SITE_STREAM) {
                        objects.fill(original);
                    } else {
                        bed.spillway(sender, "site", "replicate", "--buckets", "far", "--yes");
                    }
                    copy.awaitAll(objects.count());
                    return copy;
                });
                objects.verify(copy);
            }
        }

        private Appliance start(Path data) throws IOException, InterruptedException {
            List<String> settings = new ArrayList<>(options.settings);
            if (objects.kind() == Workload.ENCRYPTED) {
                settings.add("encryption.always=yes");
            }
            return Appliance.start(bed.launcher(), data, settings);
        }
    }

    private ProcessUsage copy(Map<String, String> remote, String from, String to)
            throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(rclone.toString(), "copy", "--config", "", from, to);
        command.command().addAll(TUNED);
        command.environment().keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("RCLONE_"));
        command.environment().putAll(remote);
        Process process = command.inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        ProcessUsage usage = ProcessUsage.untilExit(process);
        if (process.exitValue() != 0) {
            throw new IOException("rclone ended with " + process.exitValue() + "; its messages are above");
        }
        return usage;
    }
}
