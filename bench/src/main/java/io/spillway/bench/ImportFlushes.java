package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.spillway.bench.Measurement.Figure;

/** What importing a file of 100 KiB costs its volume, by the counters of a loop device. The metadata is on another disk. */
record ImportFlushes(Bed bed, long files) implements Scenario {
    /** Fields of a block device's {@code stat} file. The kernel counts a flush without data as a write too. */
    private static final int WRITES = 4;
    private static final int FLUSHES = 15;
    private static final int TURNS = 3;

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        for (String type : List.of("ext4", "xfs")) {
            bed.withFolder(type, folder -> {
                String image = folder.resolve("image").toString();
                Path disk = Files.createDirectory(folder.resolve("disk"));
                Imports.run(new ProcessBuilder("truncate", "--size", String.valueOf((4L << 30) + (TURNS * files << 17)),
                        image));
                Imports.run(new ProcessBuilder("mkfs." + type, "-q", image));
                Imports.run(new ProcessBuilder("mount", "-o", "loop", image, disk.toString()));
                try {
                    measure(type, folder, disk, report);
                } finally {
                    Imports.run(new ProcessBuilder("umount", "--lazy", disk.toString()));
                }
            });
        }
    }

    private void measure(String type, Path folder, Path disk, Report report) throws IOException, InterruptedException {
        Path share = Files.createDirectory(folder.resolve("share"));
        Imports.fill(share, files, 100 << 10, 1000);
        Path stat = Path.of(Files.getFileStore(disk).name().replace("/dev/", "/sys/block/"), "stat");
        Path data = folder.resolve("data");
        String volume = "volumes=" + disk.resolve("volume");
        String _ = bed.launcher().run(List.of("node", "init", "--data", data.toString(), "--set", volume));
        try (Appliance appliance = bed.start(data, volume)) {
            for (int turn = 0; turn < TURNS; turn++) {
                long writes = counter(stat, WRITES);
                long flushes = counter(stat, FLUSHES);
                Imports.importFolder(bed, appliance, share, "turn-" + turn);
                report.add(
                        new Figure("writes on " + type, "per file", (counter(stat, WRITES) - writes) / (double) files));
                report.add(new Figure("flushes on " + type, "per 100 files",
                        100.0 * (counter(stat, FLUSHES) - flushes) / files));
            }
        }
    }

    private static long counter(Path stat, int field) throws IOException {
        return Long.parseLong(Files.readString(stat).strip().split("\\s+")[field]);
    }
}
