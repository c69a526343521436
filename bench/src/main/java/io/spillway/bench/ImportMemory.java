package io.spillway.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import io.spillway.bench.Measurement.Figure;

/** The memory of an appliance with a heap of 128 MiB while it imports many files, and ten times as many. All are in one folder. */
record ImportMemory(Bed bed, long files) implements Scenario {
    private static final int SIZE = 1024;
    private static final Duration SAMPLE_EVERY = Duration.ofSeconds(3);

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        for (long count : List.of(files / 10, files)) {
            bed.withFolder("data", data -> bed.withFolder("share", share -> {
                Imports.fill(share, count, SIZE, count);
                try (Appliance appliance = bed.small().start(data)) {
                    String what = "import of %,d files of 1 KiB, -Xmx128m".formatted(count);
                    ProcessUsage before = ProcessUsage.of(appliance.pid());
                    long begun = System.nanoTime();
                    FutureTask<Long> importing = new FutureTask<>(() -> {
                        Imports.importFolder(bed, appliance, share, "many");
                        return System.nanoTime() - begun;
                    });
                    Thread thread = Thread.ofVirtual().start(importing);
                    long heap = 0;
                    do {
                        heap = Math.max(heap, WaitingObjects.liveHeap(appliance));
                    } while (!thread.join(SAMPLE_EVERY));
                    report.add(new Measurement(what, count, count * SIZE, importing.get() / 1e9, 0, new Latencies(),
                            Optional.of(ProcessUsage.of(appliance.pid()).since(before))));
                    report.add(new Figure("most live heap, " + what, "MiB", heap / (double) (1 << 20)));
                } catch (ExecutionException e) {
                    throw new IOException("the import failed", e);
                }
            }));
        }
    }
}
