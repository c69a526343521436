package io.spillway.bench;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

import io.spillway.bench.Measurement.Figure;

/**
 * {@code spillway import} beside {@code rclone copy}, from the same folder into the same appliance. Each is timed as a whole command,
 * so the import's plan and its final comparison count. Each runs twice, in the order A B C C B A.
 */
record Imports(Bed bed, Path rclone, long smallFiles, long largeFiles) implements Scenario {
    private static final int PER_FOLDER = 1000;
    /** As many transfers as an import has, and no request but the PUT. */
    private static final List<String> TUNED = List.of("--transfers", "32", "--checkers", "32", "--s3-no-head",
            "--no-check-dest", "--s3-disable-checksum");

    private enum Tool {
        IMPORT("spillway import"), RCLONE("rclone copy"), RCLONE_TUNED("rclone copy, tuned");

        private final String title;

        Tool(String title) {
            this.title = title;
        }
    }

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        bed.withFolder("data", data -> {
            try (Appliance appliance = bed.start(data)) {
                long _ = bed.warmUp(appliance);
                compare(appliance, smallFiles, Size.parse("16KiB"), report);
                compare(appliance, largeFiles, Size.parse("256MiB"), report);
            }
        });
    }

    private void compare(Appliance appliance, long files, Size size, Report report)
            throws IOException, InterruptedException {
        bed.withFolder("share", share -> {
            fill(share, files, size.bytes(), PER_FOLDER);
            String what = "%,d files of %s".formatted(files, size);
            List<Measurement> first = new ArrayList<>();
            for (Tool tool : Tool.values()) {
                first.add(copy(appliance, tool, share, what, files, size));
            }
            List<Measurement> both = new ArrayList<>();
            for (Tool tool : List.of(Tool.values()).reversed()) {
                both.addFirst(first.removeLast().and(copy(appliance, tool, share, what, files, size)));
            }
            both.forEach(report::add);
            for (Measurement other : both.subList(1, both.size())) {
                report.add(new Figure("import against " + other.what(), "times its rate",
                        both.getFirst().perSecond() / other.perSecond()));
            }
        });
    }

    private Measurement copy(Appliance appliance, Tool tool, Path share, String what, long files, Size size)
            throws IOException, InterruptedException {
        String bucket = "copy-" + System.nanoTime();
        appliance.load(bucket).createBucket();
        run(new ProcessBuilder("sync"));
        ProcessUsage before = ProcessUsage.of(appliance.pid());
        ProcessUsage.forgetPeak(appliance.pid());
        long begun = System.nanoTime();
        switch (tool) {
            case IMPORT -> importFolder(bed, appliance, share, bucket);
            case RCLONE -> run(rclone(appliance, share, bucket, List.of()));
            case RCLONE_TUNED -> run(rclone(appliance, share, bucket, TUNED));
        }
        return new Measurement(tool.title + ", " + what, files, files * size.bytes(), (System.nanoTime() - begun) / 1e9,
                0,
                new Latencies(), Optional.of(ProcessUsage.of(appliance.pid()).since(before)));
    }

    /** Fails unless the import's own comparison finds every file. */
    static void importFolder(Bed bed, Appliance appliance, Path share, String bucket)
            throws IOException, InterruptedException {
        String _ = bed.launcher()
                .run(List.of("import", share.toString(), bucket, "--wait", "--data", appliance.data().toString()));
    }

    private ProcessBuilder rclone(Appliance appliance, Path share, String bucket, List<String> options)
            throws IOException {
        List<String> command = new ArrayList<>(
                List.of(rclone.toString(), "copy", "--config", "", share.toString(), ":s3:" + bucket));
        command.addAll(options);
        Credentials key = Credentials.read(appliance.data().resolve("credentials"));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("RCLONE_"));
        builder.environment().putAll(Map.of("RCLONE_S3_PROVIDER", "Other", "RCLONE_S3_ENDPOINT",
                appliance.endpoint().toString(), "RCLONE_S3_ACCESS_KEY_ID", key.accessKey(),
                "RCLONE_S3_SECRET_ACCESS_KEY", key.secretKey()));
        return builder;
    }

    static void run(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        if (process.waitFor() != 0) {
            throw new IOException(command.command().getFirst() + " ended with " + process.exitValue());
        }
    }

    /** Writes files of random bytes. */
    static void fill(Path share, long files, long size, long perFolder) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        byte[] block = new byte[(int) Math.min(size, 1 << 20)];
        for (long number = 0; number < files; number++) {
            Path folder = share.resolve("folder-" + number / perFolder);
            if (number % perFolder == 0) {
                Files.createDirectory(folder);
            }
            try (OutputStream file = Files.newOutputStream(folder.resolve("file-" + number + ".bin"))) {
                for (long written = 0; written < size; written += block.length) {
                    random.nextBytes(block);
                    file.write(block);
                }
            }
        }
    }
}
