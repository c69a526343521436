package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Measures PUT and GET at three sizes. The raw disk baseline runs half before and half after each PUT load, so that
 * changes in disk speed affect both.
 */
record Sizes(Testbed bed, Duration time) implements Scenario {
    static final List<Cell> CELLS = List.of(new Cell(Size.parse("4KiB"), 16),
            new Cell(Size.parse("1MiB"), 16), new Cell(Size.parse("64MiB"), 4));
    /** No load writes more, however long it may run, so that a small disk serves. */
    private static final long MAX_BYTES = 4L << 30;

    record Cell(Size size, int clients) {
        String describe() {
            return size + ", " + clients + " clients";
        }
    }

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("data", data -> {
            try (Appliance appliance = bed.start(data)) {
                bed.warmUp(appliance);
                for (Cell cell : CELLS) {
                    // Space is freed only after the GET, because freeing it would slow the measurement.
                    bed.withFolder("disk", disk -> measure(cell, disk, appliance, report));
                }
            }
        });
    }

    private void measure(Cell cell, Path disk, Appliance appliance, Report report)
            throws IOException, InterruptedException {
        S3Load s3 = appliance.load("bench-" + cell.size().bytes());
        s3.createBucket();
        Body body = new Body(cell.size().bytes());
        OptionalLong pid = OptionalLong.of(appliance.pid());
        Load halfOfDisk = new Load("plain disk " + cell.describe(), cell.clients(), maxObjects(cell) / 2,
                time.dividedBy(2),
                OptionalLong.empty());

        Measurement before = halfOfDisk.run(() -> new DiskBaseline(disk).writes(body));
        Measurement put = new Load("PUT " + cell.describe(), cell.clients(), maxObjects(cell), time, pid)
                .run(() -> s3.puts(body));
        Measurement after = halfOfDisk.run(() -> new DiskBaseline(disk).writes(body));
        report.add(put, before.plus(after));
        report.add(new Load("GET " + cell.describe(), cell.clients(), Long.MAX_VALUE, time, pid)
                .run(() -> s3.gets(body, put.operations())));
    }

    private static long maxObjects(Cell cell) {
        return MAX_BYTES / cell.size().bytes();
    }
}
