package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.spillway.cluster.chunk.CachedPages;

/**
 * How fast three nodes make the copies of a lost volume anew, beside how fast the plain disk copies the same files. Two volumes are
 * drained and filled again before, so that it is not the compiler that is measured.
 *
 * @param objects with a copy on the volume, at least; as many bytes are measured in large ones
 */
record LostVolume(Bed bed, long objects) implements Scenario {
    private static final Size SMALL = Size.parse("256KiB");
    private static final Size LARGE = Size.parse("4MiB");
    /** As many copies as a node makes at a time. */
    private static final int COPIES_AT_ONCE = 16;
    private static final Duration LONGEST = Duration.ofMinutes(15);
    private static final Pattern VOLUME = Pattern
            .compile("\"volume\" ?: ?\"([^\"]+)\", ?\"node\" ?: ?\"[^\"]+\", ?\"folder\" ?: ?\"([^\"]+)\"");
    private static final Pattern WHOLE = Pattern.compile(
            "\"running\" ?: ?false.*\"waiting\" ?: ?0,.*\"single\" ?: ?0,");
    /** Looking must not take the cores from the nodes. */
    private static final Duration LOOK_EVERY = Duration.ofMillis(500);

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        round(SMALL, objects, report);
        round(LARGE, objects * SMALL.bytes() / LARGE.bytes(), report);
    }

    private void round(Size size, long count, Report report) throws IOException, InterruptedException {
        bed.withFolder("lost", folder -> {
            Body body = new Body(size.bytes());
            Measurement repair;
            List<Path> lost;
            try (Nodes nodes = Nodes.start(bed.launcher(), folder)) {
                List<Volume> volumes = fill(nodes, body, count);
                lost = copies(volumes.getFirst());
                repair = lose(nodes, volumes, lost.size(), size);
            }
            // Repair reads from the disk itself. Otherwise this would be as fast as the page cache happens to be full.
            lost.forEach(CachedPages::drop);
            report.add(repair, new Load("the plain disk copies files of " + size, COPIES_AT_ONCE, lost.size(), LONGEST,
                    OptionalLong.empty()).run(() -> new DiskBaseline(folder).copies(lost)));
            report.add(new Load("the plain disk writes files of " + size + " from memory", COPIES_AT_ONCE, lost.size(),
                    LONGEST, OptionalLong.empty()).run(() -> new DiskBaseline(folder).writes(body)));
        });
    }

    /** Each object is on two of the three volumes, and the first keeps what it got while another one was drained. */
    private static List<Volume> fill(Nodes nodes, Body body, long count) throws IOException, InterruptedException {
        List<Volume> volumes = VOLUME.matcher(nodes.spillway("services", "--json")).results()
                .map(found -> new Volume(found.group(1), Path.of(found.group(2)))).toList();
        put(nodes, "warm-up", body, count / 3);
        for (Volume volume : volumes.subList(1, volumes.size())) {
            nodes.spillway("services", "drain", volume.id());
            await(volume.folder() + " is not empty", () -> copies(volume).isEmpty());
            nodes.spillway("services", "unlock", volume.id());
        }
        for (int more = 0; copies(volumes.getFirst()).size() < count; more++) {
            put(nodes, "lost-" + more, body, more == 0 ? count : count / 50);
        }
        return volumes;
    }

    /** From the answer to the operator's command until the last copy is there. */
    private static Measurement lose(Nodes nodes, List<Volume> volumes, long lost, Size size)
            throws IOException, InterruptedException {
        long all = lost + copies(volumes.get(1)).size() + copies(volumes.get(2)).size();
        nodes.spillway("services", "lost", volumes.getFirst().id(), "--yes");
        long begun = System.nanoTime();
        for (long missing = lost; missing > 0;) {
            long took = System.nanoTime() - begun;
            if (took > LONGEST.toNanos()) {
                throw new IOException("after %s, %d copies are missing".formatted(LONGEST, missing));
            }
            // Each look lists all files on the nodes' cores. So it waits for half of the time that seems to be left.
            long half = Math.min(took, took * missing / Math.max(1, lost - missing) / 2);
            TimeUnit.NANOSECONDS.sleep(Math.max(LOOK_EVERY.toNanos(), half));
            missing = all - copies(volumes.get(1)).size() - copies(volumes.get(2)).size();
        }
        double seconds = (System.nanoTime() - begun) / 1e9;
        await("the appliance still misses copies",
                () -> WHOLE.matcher(nodes.spillway("cluster", "status", "--json")).find());
        return new Measurement("copies of %s made anew after the loss of a volume".formatted(size), lost,
                lost * size.bytes(), seconds, 0, new Latencies(), Optional.empty());
    }

    private record Volume(String id, Path folder) {}

    private static void put(Nodes nodes, String bucket, Body body, long count)
            throws IOException, InterruptedException {
        S3Load s3 = nodes.first().appliance().load(bucket);
        s3.createBucketAs("twice");
        Measurement _ = new Load(bucket, 16, count, LONGEST, OptionalLong.empty()).run(() -> s3.puts(body));
    }

    private static List<Path> copies(Volume volume) throws IOException {
        return Folders.chunks(volume.folder());
    }

    private interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private static void await(String otherwise, Condition condition) throws IOException, InterruptedException {
        long end = System.nanoTime() + LONGEST.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() > end) {
                throw new IOException("after %s, %s".formatted(LONGEST, otherwise));
            }
            Thread.sleep(LOOK_EVERY);
        }
    }
}
