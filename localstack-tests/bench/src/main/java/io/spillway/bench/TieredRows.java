package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.bench.LineObjects.Read;
import io.spillway.bench.LineOptions.Row;

/**
 * The rows of the part {@code line} between one node and its target.
 *
 * @param place the options that tell {@code target add} where the target is
 */
record TieredRows(Testbed bed, LineOptions options, LineObjects objects, LineMeter meter, Appliance node,
        List<String> place, boolean hasCache) {
    /** The bucket that {@link FuseClient} mounts. */
    private static final String BUCKET = "spillway";
    private static final long RANGE = 1 << 20;
    /** What is read repeatedly; it has to fit the disk cache. */
    private static final long WORKING_SET = 256 << 20;

    void run(Path folder) throws IOException, InterruptedException {
        S3Load bucket = node.load(BUCKET);
        objects.put(bucket);
        if (wants(Row.LOCAL) || wants(Row.REPEAT)) {
            readTwice(Row.LOCAL, bucket);
        }
        TieringDriver tier = TieringDriver.of(bed.launcher(), node.data(), folder, prefixed("cold"));
        tier.allowMoves(BUCKET);
        if (wants(Row.TIER)) {
            meter.measureCommand(Row.TIER, List.of(node), () -> tier.runPolicy(BUCKET));
        } else {
            TieringDriver.Run _ = tier.runPolicy(BUCKET);
        }
        requireAll("spillway_tier_released_objects_total");
        clients(bucket, folder);
        clearCache();
        if (wants(Row.EXPORT)) {
            bed.withFolder("export", files -> {
                command(Row.EXPORT, "bucket", "export", BUCKET, files.toAbsolutePath().toString(), "--wait", "--yes");
                objects.verify(files);
            });
        }
        if (wants(Row.RECALL)) {
            command(Row.RECALL, "object", "recall", BUCKET, "--prefix=", "--keep-local", "1h", "--wait", "--yes");
            requireAll("spillway_tier_recalled_objects_total");
        }
        if (wants(Row.EVACUATE)) {
            // Moves out again what was recalled: the run is dated after the stay.
            TieringDriver.Run _ = tier.runPolicy(BUCKET);
            bed.spillway(node, Stream.concat(Stream.of("target", "add", "next"), prefixed("next").stream())
                    .toArray(String[]::new));
            command(Row.EVACUATE, "target", "evacuate", "cold", "--to", "next", "--wait", "--yes");
        }
        if (wants(Row.TIER) || wants(Row.RECALL) || wants(Row.EVACUATE)) {
            clearCache();
            objects.verify(bucket);
        }
    }

    private void clients(S3Load bucket, Path folder) throws IOException, InterruptedException {
        if (wants(Row.GET)) {
            cold(Row.GET, () -> objects.get(bucket, Long.MAX_VALUE, Long.MAX_VALUE, readTime()));
        }
        if (wants(Row.RANGES) && objects.body().size() > RANGE) {
            cold(Row.RANGES, () -> objects.get(bucket, RANGE, Long.MAX_VALUE, readTime()));
        }
        if (wants(Row.MOUNT)) {
            try (FuseClient mount = new FuseClient(BUCKET, bed.launcher(), node, folder)) {
                mount.remount();
                cold(Row.MOUNT, () -> objects.read(mount.root, readTime()));
            }
        }
        if (wants(Row.REPEAT)) {
            clearCache();
            readTwice(Row.REPEAT, bucket);
        }
    }

    private void readTwice(Row row, S3Load bucket) throws IOException, InterruptedException {
        Read first = meter.acrossTheLine(() -> objects.get(bucket, WORKING_SET, WORKING_SET, readTime()));
        meter.measureReads(row, List.of(node), () -> objects.get(bucket, WORKING_SET, first.bytes(), readTime()));
    }

    private void cold(Row row, LineMeter.Work<Read> work) throws IOException, InterruptedException {
        clearCache();
        meter.measureReads(row, List.of(node), work);
    }

    private void command(Row row, String... words) throws IOException, InterruptedException {
        meter.measureCommand(row, List.of(node), () -> bed.spillway(node, words));
    }

    /** Earlier builds have no disk cache. */
    static boolean hasCache(Launcher launcher) throws IOException, InterruptedException {
        return launcher.run(List.of("target", "--help")).lines().anyMatch(text -> text.matches(" {1,4}cache .*"));
    }

    private void clearCache() throws IOException, InterruptedException {
        if (hasCache) {
            bed.spillway(node, "target", "cache", "clear");
        }
    }

    private void requireAll(String metric) throws IOException {
        long counted = (long) node.metric(metric);
        if (counted != objects.count()) {
            throw new IOException(metric + " is " + counted + " instead of " + objects.count());
        }
    }

    private List<String> prefixed(String prefix) {
        return Stream.concat(place.stream(), Stream.of("--prefix", prefix)).toList();
    }

    private Duration readTime() {
        return Duration.ofSeconds(options.readSeconds);
    }

    private boolean wants(Row row) {
        return options.rows.contains(row);
    }
}
