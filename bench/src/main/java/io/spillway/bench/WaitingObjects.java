package io.spillway.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import io.spillway.bench.Measurement.Figure;

/**
 * The memory of an appliance with very many objects that wait for their move, first while none may move, then while they do, beside the
 * same appliance without them.
 */
record WaitingObjects(Bed bed, long objects) implements Scenario {
    private static final String BUCKET = "waiting";
    /** The engine has looked at its work by then, more than once. */
    private static final Duration SETTLING = Duration.ofSeconds(40);
    private static final int SAMPLES = 8;
    /** The last line of a histogram of what a collection has left. */
    private static final Pattern ALIVE = Pattern.compile("Total +\\d+ +(\\d+)");

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        bed.withFolder("data", data -> bed.withFolder("tier", folder -> {
            Tier tier;
            try (Appliance appliance = start(data)) {
                S3Load s3 = appliance.load(BUCKET);
                s3.createBucket();
                try (S3Connection one = new S3Connection(s3.endpoint(), s3.credentials())) {
                    S3Connection.Answer _ = one.put("/" + BUCKET + "/first", 1, _ -> ByteBuffer.wrap(new byte[1]));
                }
                tier = Tier.of(bed.launcher(), data, folder);
                tier.planEverything(BUCKET);
                memory(appliance, "one object waits", report);
            }
            long begin = System.nanoTime();
            BulkBucket.in(data, BUCKET).putWaiting(objects);
            System.out.printf("filled in %.0f s%n", (System.nanoTime() - begin) / 1e9);
            try (Appliance appliance = start(data)) {
                String many = "%,d objects wait".formatted(objects);
                memory(appliance, many, report);
                tier.letMove(BUCKET);
                memory(appliance, many + ", and move", report);
                report.add(new Figure(many + ", and move", "moved so far",
                        appliance.metric("spillway_tier_moved_objects_total")));
            }
        }));
    }

    private Appliance start(Path data) throws IOException, InterruptedException {
        return bed.start(data, Tier.AT_ONCE.toArray(String[]::new));
    }

    private static void memory(Appliance appliance, String when, Report report)
            throws IOException, InterruptedException {
        ProcessUsage before = ProcessUsage.of(appliance.pid());
        ProcessUsage.forgetPeak(appliance.pid());
        Thread.sleep(SETTLING);
        ProcessUsage used = ProcessUsage.of(appliance.pid()).since(before);
        // Counted while all threads stand still. Asked after a collection, the figure would include new garbage.
        long heap = 0;
        for (int sample = 0; sample < SAMPLES; sample++) {
            heap = Math.max(heap, liveHeap(appliance));
            Thread.sleep(Duration.ofSeconds(2));
        }
        report.add(new Figure("most live heap, " + when, "MiB", heap / (double) (1 << 20)));
        report.add(new Figure("RSS, " + when, "MiB", used.residentBytes() / (double) (1 << 20)));
        report.add(new Figure("most RSS, " + when, "MiB", used.peakBytes() / (double) (1 << 20)));
        report.add(new Figure("CPU, " + when, "s in " + SETTLING.toSeconds(), used.cpuSeconds()));
    }

    /** In bytes, after a full collection. */
    static long liveHeap(Appliance appliance) throws IOException, InterruptedException {
        return Long.parseLong(
                ALIVE.matcher(ask(appliance, "GC.class_histogram")).results().findFirst().orElseThrow().group(1));
    }

    /** The JDK's own tool asks the virtual machine. */
    private static String ask(Appliance appliance, String question) throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(List.of(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                String.valueOf(appliance.pid()), question)).redirectErrorStream(true).start();
        String answer = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (jcmd.waitFor() != 0) {
            throw new IOException("jcmd " + question + " failed: " + answer);
        }
        return answer;
    }
}
