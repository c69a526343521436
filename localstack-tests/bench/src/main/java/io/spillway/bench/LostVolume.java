package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.chunk.CachedPages;

/**
 * Compares how fast three nodes rebuild a lost volume with a plain copy of its files. Two volumes are first drained
 * alternately to warm up the JIT compiler, and each drain is reported too.
 *
 * @param objects the number of small objects on the volume; a second run has the same bytes in large objects
 */
record LostVolume(Testbed bed, long objects) implements Scenario {
    private static final Size SMALL = Size.parse("256KiB");
    private static final Size LARGE = Size.parse("4MiB");
    /** This matches a node's repair concurrency. */
    private static final int COPY_CONCURRENCY = 16;
    private static final int DRAINS = 4;
    /** After a drain. For a minute after many files were removed, ext4 without a journal is slow to make new ones. */
    private static final Duration PAUSE_AFTER_DRAIN = Duration.ofSeconds(75);
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final Pattern VOLUME = Pattern
            .compile("\"volume\" ?: ?\"([^\"]+)\", ?\"node\" ?: ?\"[^\"]+\", ?\"folder\" ?: ?\"([^\"]+)\"");
    private static final Pattern REPAIR_COMPLETE = Pattern.compile(
            "\"running\" ?: ?false.*\"waiting\" ?: ?0,.*\"single\" ?: ?0,");
    /** Polling must not take CPU from the nodes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        round(SMALL, objects, report);
        round(LARGE, objects * SMALL.bytes() / LARGE.bytes(), report);
    }

    private void round(Size size, long count, Report report) throws IOException, InterruptedException {
        bed.withFolder("lost", folder -> {
            try (Nodes nodes = Nodes.start(bed.launcher(), folder)) {
                List<Volume> volumes = fill(nodes, new Body(size.bytes()), count);
                for (int turn = 0; turn < DRAINS; turn++) {
                    Volume drained = volumes.get(turn % 2);
                    report.add(replace(nodes, volumes, drained, size, "by drain " + (turn + 1), "drain"));
                    await(drained.folder() + " is not empty", () -> copies(drained).isEmpty());
                    nodes.spillway("volume", "unlock", drained.id());
                }
                Thread.sleep(PAUSE_AFTER_DRAIN);
                // The volume that was drained last is empty, and the two others have all objects.
                Volume gone = volumes.get(DRAINS % 2);
                List<Path> lost = copies(gone);
                Measurement before = copyPlainly(lost.subList(0, lost.size() / 2), size, folder);
                Measurement repair = replace(nodes, volumes, gone, size, "anew after the loss of a volume", "abandon",
                        "--yes");
                await("replicas are still missing",
                        () -> REPAIR_COMPLETE.matcher(nodes.spillway("cluster", "status", "--json")).find());
                Measurement after = copyPlainly(lost.subList(lost.size() / 2, lost.size()), size, folder);
                System.out.println("before the repair, " + before.describe() + "\nafter it, " + after.describe());
                report.add(repair, before.plus(after));
            }
        });
    }

    private static Measurement copyPlainly(List<Path> files, Size size, Path folder)
            throws IOException, InterruptedException {
        // Repair reads from the disk itself. Otherwise this would be as fast as the page cache happens to be full.
        files.forEach(CachedPages::drop);
        return new Load("the plain disk copies files of " + size, COPY_CONCURRENCY, files.size(), TIMEOUT,
                OptionalLong.empty()).run(() -> new DiskBaseline(folder).copies(files));
    }

    /** Each object is on two of the three volumes. */
    private static List<Volume> fill(Nodes nodes, Body body, long count) throws IOException, InterruptedException {
        S3Load s3 = nodes.first().appliance().load("lost");
        s3.createBucketAs("twice");
        Measurement _ = new Load("fill", 16, count, TIMEOUT, OptionalLong.empty()).run(() -> s3.puts(body));
        return VOLUME.matcher(nodes.spillway("volume", "list", "--json")).results()
                .map(found -> new Volume(found.group(1), Path.of(found.group(2)))).toList();
    }

    /** Measures from the command's return until the volume's last replica exists elsewhere. */
    private static Measurement replace(Nodes nodes, List<Volume> volumes, Volume going, Size size, String how,
            String... command) throws IOException, InterruptedException {
        List<Volume> others = volumes.stream().filter(volume -> !volume.equals(going)).toList();
        long needed = copies(going).size();
        long all = needed + count(others);
        nodes.spillway(Stream.of(Stream.of("volume"), Stream.of(command), Stream.of(going.id()))
                .flatMap(words -> words).toArray(String[]::new));
        long begun = System.nanoTime();
        for (long missing = needed; missing > 0; missing = all - count(others)) {
            long took = System.nanoTime() - begun;
            if (took > TIMEOUT.toNanos()) {
                throw new IOException("after %s, %d copies are missing".formatted(TIMEOUT, missing));
            }
            // Each poll lists all files and costs CPU, so wait for half of the estimated remaining time.
            long half = Math.min(took, took * missing / Math.max(1, needed - missing) / 2);
            TimeUnit.NANOSECONDS.sleep(Math.max(POLL_INTERVAL.toNanos(), half));
        }
        return new Measurement("copies of %s made %s".formatted(size, how), needed, needed * size.bytes(),
                (System.nanoTime() - begun) / 1e9, 0, new Latencies(), Optional.empty());
    }

    private record Volume(String id, Path folder) {}

    private static long count(List<Volume> volumes) throws IOException {
        long count = 0;
        for (Volume volume : volumes) {
            count += copies(volume).size();
        }
        return count;
    }

    private static List<Path> copies(Volume volume) throws IOException {
        return Folders.chunks(volume.folder());
    }

    private interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private static void await(String otherwise, Condition condition) throws IOException, InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() > end) {
                throw new IOException("after %s, %s".formatted(TIMEOUT, otherwise));
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
