package io.spillway.bench;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** What must level off while as many files expire as arrive. */
enum SoakGauge {
    LIVE_HEAP_MIB(1),
    RSS_MIB(16),
    THREADS(8),
    DESCRIPTORS(8),
    METADATA_MIB(0.25),
    METADATA_LOGS_MIB(32),
    VOLUME_MIB(1),
    TARGET_GARBAGE_MIB(1),
    TARGET_BACKUPS_MIB(1),
    TARGET_FILES_AND_FOLDERS(8);

    /** What grows steadily from zero gains 37% between the last two quarters of a year. */
    private static final double MAX_GROWTH = 1.1;
    /** A sample may catch one more chain of backups than another. */
    private static final double MAX_BACKUP_GROWTH = 1.25;
    private static final int QUARTER = 3;
    private static final double MIB = 1 << 20;

    /** What pools, segments and the moment of the sample may add, whatever the number of files. */
    private final double noise;

    SoakGauge(double noise) {
        this.noise = noise;
    }

    /** @param liveBytes of the objects that exist */
    double sample(SoakNode node, long liveBytes) throws IOException, InterruptedException {
        long pid = node.appliance().pid();
        Path data = node.appliance().data();
        return switch (this) {
            case LIVE_HEAP_MIB -> node.appliance().liveHeap() / MIB;
            case RSS_MIB -> ProcessUsage.of(pid).residentBytes() / MIB;
            case THREADS -> node.appliance().countLastingThreads();
            case DESCRIPTORS -> Objects.requireNonNull(new File("/proc/" + pid + "/fd").list()).length;
            case METADATA_MIB -> SoakNode.bytes(SoakNode.tree(data.resolve("directory"))
                    .filter(file -> !isLog(file) && !file.getName().equals("room-for-deletes"))) / MIB;
            case METADATA_LOGS_MIB ->
                SoakNode.bytes(SoakNode.tree(data.resolve("directory")).filter(SoakGauge::isLog)) / MIB;
            case VOLUME_MIB -> SoakNode.bytes(SoakNode.tree(data.resolve("volume"))) / MIB;
            case TARGET_GARBAGE_MIB -> (SoakNode.bytes(node.packs().stream()) - liveBytes) / MIB;
            case TARGET_BACKUPS_MIB ->
                SoakNode.bytes(SoakNode.tree(node.target()).filter(file -> !SoakNode.isPack(file))) / MIB;
            case TARGET_FILES_AND_FOLDERS -> SoakNode.tree(node.target()).count();
        };
    }

    private static boolean isLog(File file) {
        return file.getName().startsWith("log_") || file.getName().endsWith("-wal");
    }

    /** Compares the medians of the last two quarters. */
    boolean levelsOff(List<Double> months) {
        double growth = switch (this) {
            case THREADS, DESCRIPTORS -> 1;
            case TARGET_BACKUPS_MIB -> MAX_BACKUP_GROWTH;
            default -> MAX_GROWTH;
        };
        return median(months, months.size()) <= growth * median(months, months.size() - QUARTER) + noise;
    }

    private static double median(List<Double> months, int end) {
        return months.subList(end - QUARTER, end).stream().sorted().toList().get(QUARTER / 2);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace("_mib", " (MiB)").replace('_', ' ');
    }
}
