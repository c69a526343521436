package io.spillway.bench;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

import io.spillway.bench.Measurement.Figure;
import io.spillway.bench.TreeMeter.Cost;
import io.spillway.bench.TreeMeter.Counter;
import io.spillway.bench.cloud.LongLine;
import picocli.CommandLine.Option;

/** Offloads a share to MinIO over TLS and the long line, frees it and puts it back, beside rclone. */
record ShareTransfers(Testbed bed, Options options, int files, LineOptions lineOptions, TreeOptions treeOptions,
        Path minio, Path rclone) implements Scenario {
    private static final int MEMORY_LIMIT_MIB = 512;
    private static final int LARGE_FILES = 8;
    private static final int FILES_PER_FOLDER = 100;
    private static final FileTime OLD = FileTime.from(Instant.parse("2019-06-01T00:00:00Z"));
    private static final String BUCKET = "share";

    enum Server {
        LOCAL, SMB
    }

    /** {@link #FLAT} and {@link #DEEP} show how the cost grows, and run without rclone. */
    enum Shape {
        SMALL, LARGE, FLAT, DEEP
    }

    static final class Options {
        @Option(names = "--share-servers", split = ",",
                description = "for the part SHARES: some of ${COMPLETION-CANDIDATES}; default: all")
        private Set<Server> servers = EnumSet.allOf(Server.class);
        @Option(names = "--share-shapes", split = ",",
                description = "for the part SHARES: some of ${COMPLETION-CANDIDATES}; default: SMALL and LARGE")
        private Set<Shape> shapes = EnumSet.of(Shape.SMALL, Shape.LARGE);
        @Option(names = "--share-depth", defaultValue = "500",
                description = "for the part SHARES: the levels of the shape DEEP; default: ${DEFAULT-VALUE}")
        private int depth;
    }

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        for (Shape shape : options.shapes) {
            for (Server server : options.servers) {
                bed.withFolder("shares", relative -> {
                    Path folder = relative.toRealPath();
                    Path shared = Files.createDirectory(folder.resolve("shared"));
                    try (LongLine line = new LongLine();
                            TlsMinio cloud = TlsMinio.start(minio, folder.resolve("minio"));
                            Samba samba = server == Server.SMB ? Samba.serve(shared) : null) {
                        var rows = new Rows(shape, Optional.ofNullable(samba),
                                new TreeMeter(line, lineOptions.shape(), cloud, treeOptions), folder, report);
                        if (shape == Shape.SMALL || shape == Shape.LARGE) {
                            rows.runRclone();
                        }
                        rows.runSpillway();
                    }
                });
            }
        }
    }

    /** Writes the same random files each time. */
    private FileTree writeTree(Shape shape, Path root) throws IOException {
        var random = new SplittableRandom(1);
        long size = switch (shape) {
            case SMALL -> 16 << 10;
            case LARGE -> lineOptions.size.bytes() / LARGE_FILES;
            case FLAT, DEEP -> 1 << 10;
        };
        byte[] block = new byte[(int) Math.min(size, 1 << 20)];
        for (int number = 0; number < (shape == Shape.LARGE ? LARGE_FILES : files); number++) {
            Path file = root.resolve(switch (shape) {
                case SMALL -> "folder-" + number / FILES_PER_FOLDER;
                case LARGE, FLAT -> "folder";
                case DEEP -> "d/".repeat(1 + number % options.depth);
            }).resolve("file-" + number);
            Files.createDirectories(file.getParent());
            try (OutputStream out = Files.newOutputStream(file)) {
                for (long left = size; left > 0; left -= block.length) {
                    random.nextBytes(block);
                    out.write(block, 0, (int) Math.min(left, block.length));
                }
            }
            Files.setLastModifiedTime(file, OLD);
        }
        return FileTree.of(root);
    }

    private final class Rows {
        private final Optional<Samba> samba;
        private final TreeMeter meter;
        private final TlsMinio cloud;
        private final String endpoint;
        private final Path folder;
        private final Report report;
        private final String title;
        /** The share, which is freed. */
        private final FileTree share;
        /** A second tree with the same files, to which every copy is compared. */
        private final FileTree original;
        private final Map<String, Cost> rcloneCosts = new HashMap<>();

        Rows(Shape shape, Optional<Samba> samba, TreeMeter meter, Path folder, Report report) throws IOException {
            this.samba = samba;
            this.meter = meter;
            this.cloud = meter.cloud();
            this.endpoint = "https://" + meter.line().to(cloud::endpoint).getAuthority();
            this.folder = folder;
            this.report = report;
            original = writeTree(shape, folder.resolve("original"));
            share = writeTree(shape, folder.resolve("shared/share"));
            title = "%s, %d %s files".formatted(samba.isPresent() ? "SMB" : "local", share.objects(),
                    shape.name().toLowerCase(Locale.ROOT));
        }

        void runRclone() throws IOException, InterruptedException {
            String shared = samba.isPresent() ? ":smb:" + Samba.SHARE : folder.resolve("shared").toString();
            cloud.createBucket("rclone");
            rcloneCosts.put("offload", copy("rclone upload", shared + "/share", ":s3:rclone"));
            rcloneCosts.put("put-back", copy("rclone download", ":s3:rclone", shared + "/downloaded"));
            original.verify(folder.resolve("shared/downloaded"));
        }

        private Cost copy(String row, String from, String to) throws IOException, InterruptedException {
            ProcessBuilder command = Programs.command(rclone, "copy", "--config", "", "--ca-cert", cloud.certificate(),
                    from, to);
            command.command().addAll(LineTransfers.TUNED);
            Credentials key = cloud.server().servers().credentials();
            command.environment().keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("RCLONE_"));
            command.environment().putAll(Map.of("RCLONE_S3_PROVIDER", "Minio", "RCLONE_S3_ENDPOINT", endpoint,
                    "RCLONE_S3_ACCESS_KEY_ID", key.accessKey(), "RCLONE_S3_SECRET_ACCESS_KEY", key.secretKey()));
            if (samba.isPresent()) {
                command.environment().putAll(samba.get().rcloneRemote(rclone));
            }
            Cost cost = meter.program(command.inheritIO());
            report.addTreeRow(cost.figures(row + ", " + title, share.objects()));
            return cost;
        }

        void runSpillway() throws IOException, InterruptedException {
            cloud.createBucket("spillway");
            try (Appliance node = Appliance.start(bed.launcher(), folder.resolve("data"), lineOptions.settings)) {
                TieringDriver.of(bed.launcher(), node.data(), folder,
                        cloud.targetOptions("spillway", endpoint, folder))
                        .allowMoves(BUCKET);
                String address = samba.map(server -> server.address("share")).orElse(share.root().toString());
                List<String> offload = new ArrayList<>(List.of("offload", address, BUCKET));
                if (samba.isPresent()) {
                    offload.addAll(List.of("--credentials", samba.get().writeCredentials().toString()));
                } else {
                    bed.spillway(node, "node", "folder", "add", "--free", address);
                }
                measure(node, offload);
                measure(node, List.of("free-source", address, BUCKET, "--grace", "0s", "--idle", "0s", "--accept",
                        "access-times,hidden-attributes"));
                long left = Folders.bytes(share.root(), file -> file.getFileName().toString().startsWith("file-"));
                if (left > 0) {
                    throw new IOException("free-source has left " + left + " bytes on the share");
                }
                bed.spillway(node, "target", "cache", "clear");
                measure(node, List.of("put-back", BUCKET, address));
                original.verify(share.root());
            }
        }

        private void measure(Appliance node, List<String> words) throws IOException, InterruptedException {
            String row = words.getFirst();
            String what = row + ", " + title;
            List<String> command = new ArrayList<>(List.of("bucket"));
            command.addAll(words);
            command.addAll(List.of("--wait", "--yes"));
            Cost cost = meter.command(what.replaceAll("\\W+", "-"), node,
                    () -> bed.spillway(node, command.toArray(String[]::new)));
            List<Figure> figures = new ArrayList<>(cost.figures(what, share.objects()));
            Cost peer = rcloneCosts.get(row);
            if (peer != null) {
                figures.add(new Figure(what, "x rclone's time", cost.of(Counter.SECONDS) / peer.of(Counter.SECONDS)));
            }
            report.addTreeRow(figures);
            report.check(what + " sends every byte across the line",
                    Math.max(cost.of(Counter.UP), cost.of(Counter.DOWN)) >= share.bytes() >> 20);
            report.check(what + " stays within 512 MiB", cost.of(Counter.PEAK) <= MEMORY_LIMIT_MIB);
        }
    }
}
