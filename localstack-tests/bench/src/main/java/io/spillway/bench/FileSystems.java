package io.spillway.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

import io.spillway.bench.Measurement.Figure;

/** The same file operations through three FUSE clients of one appliance, by turns. */
record FileSystems(Testbed bed, long files) implements Scenario {
    private static final int TURNS = 3;
    private static final int FOLDERS = 10;
    private static final int LARGE_MIB = 512;

    private interface Operation {
        void run(Path root) throws IOException, InterruptedException;
    }

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("mount", folder -> {
            try (Appliance appliance = bed.start(folder.resolve("data"));
                    FuseClient ours = new FuseClient("spillway", bed.launcher(), appliance, folder);
                    FuseClient s3fs = new FuseClient("s3fs", bed.launcher(), appliance, folder);
                    FuseClient rclone = new FuseClient("rclone", bed.launcher(), appliance, folder)) {
                bed.warmUp(appliance);
                List<FuseClient> clients = new ArrayList<>(List.of(ours, s3fs, rclone));
                for (FuseClient client : clients) {
                    appliance.load(client.name).createBucket();
                }
                measure(clients, report);
            }
        });
    }

    private void measure(List<FuseClient> clients, Report report) throws IOException, InterruptedException {
        for (FuseClient client : clients) {
            client.remount();
        }
        for (int turn = 0; turn < FOLDERS; turn++) {
            String folder = "small-" + turn;
            time("create " + files / FOLDERS + " files", clients, report, root -> create(root.resolve(folder)));
        }
        for (int turn = 0; turn < TURNS; turn++) {
            String file = "large-" + turn;
            time("write " + LARGE_MIB + " MiB", clients, report, root -> write(root.resolve(file)));
        }
        for (int turn = 0; turn < TURNS; turn++) {
            for (FuseClient client : clients) {
                report.add(new Figure("peak RSS, " + client.name, "MiB", client.peakBytes() / (double) (1 << 20)));
                client.remount();
            }
            String suffix = "-" + turn;
            time("ls -lR", clients, report, this::list);
            time("read " + LARGE_MIB + " MiB", clients, report, root -> read(root.resolve("large" + suffix)));
            time("rename a folder of " + files / FOLDERS, clients, report,
                    root -> Files.move(root.resolve("small" + suffix), root.resolve("moved" + suffix),
                            StandardCopyOption.ATOMIC_MOVE));
        }
        for (FuseClient client : clients) {
            list(client.root);
        }
    }

    private static void time(String what, List<FuseClient> clients, Report report, Operation operation)
            throws IOException, InterruptedException {
        // One client's deferred work slows the next, so their order varies.
        Collections.shuffle(clients);
        for (FuseClient client : clients) {
            long begin = System.nanoTime();
            operation.run(client.root);
            report.add(new Figure(what + ", " + client.name, "s", (System.nanoTime() - begin) / 1e9));
        }
    }

    private void create(Path folder) throws IOException {
        Files.createDirectory(folder);
        byte[] bytes = random(1024);
        for (int i = 0; i < files / FOLDERS; i++) {
            Files.write(folder.resolve("file-" + i), bytes);
        }
    }

    private static void write(Path file) throws IOException {
        byte[] block = random(1 << 20);
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < LARGE_MIB; i++) {
                out.write(block);
            }
        }
    }

    private static void read(Path file) throws IOException {
        byte[] expected = random(1 << 20);
        byte[] block = new byte[expected.length];
        try (InputStream in = Files.newInputStream(file)) {
            for (int i = 0; i < LARGE_MIB; i++) {
                if (in.readNBytes(block, 0, block.length) != block.length || !Arrays.equals(block, expected)) {
                    throw new IOException(file + " differs in MiB " + i);
                }
            }
        }
    }

    private void list(Path root) throws IOException, InterruptedException {
        Process ls = new ProcessBuilder("ls", "-lR", root.toString()).redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        long listed = ls.inputReader().lines().filter(line -> line.contains(" file-")).count();
        if (ls.waitFor() != 0 || listed != files / FOLDERS * FOLDERS) {
            throw new IOException(root + " lists " + listed + " of " + files + " files");
        }
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }
}
