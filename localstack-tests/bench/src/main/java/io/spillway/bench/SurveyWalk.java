package io.spillway.bench;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;

import io.spillway.bench.Measurement.Figure;

/**
 * Times {@code policy survey} beside {@code du -s}, as whole commands on a warm cache. The tree has sparse files of
 * mixed sizes, types and ages, fifty to a folder. All rounds use the tree that the first one creates.
 */
record SurveyWalk(Testbed bed, long files) implements Scenario {

    private static final int FILES_PER_FOLDER = 50;
    private static final List<String> TYPES = List.of("pdf", "jpg", "mov", "docx", "csv");

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        Path tree = bed.folder().resolve("share");
        String policy = bed.folder().resolve("suggested.yaml").toString();
        if (!Files.exists(tree)) {
            createTree(tree);
            String output = bed.launcher().run(List.of("policy", "survey", tree.toString(), "--write-policy", policy));
            report.check("the survey counts every file", output.contains("%,d".formatted(files)));
            Programs.run("du", "-s", tree);
            Programs.run("sync");
        }
        double du = measure(report, "du -s", Programs.command("du", "-s", tree));
        double survey = measure(report, "survey", bed.launcher().command(List.of("policy", "survey", tree.toString())));
        double withPolicy = measure(report, "survey --policy",
                bed.launcher().command(List.of("policy", "survey", tree.toString(), "--policy", policy)));
        report.add(new Figure("survey, relative to du", "times", survey / du));
        report.add(new Figure("survey --policy, relative to du", "times", withPolicy / du));
    }

    private double measure(Report report, String name, ProcessBuilder command)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        Process process = Programs.start(command.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT));
        ProcessUsage usage = ProcessUsage.untilExit(process);
        double seconds = (System.nanoTime() - begun) / 1e9;
        if (process.exitValue() != 0) {
            throw new IOException(command.command() + " failed; its messages are above");
        }
        String subject = "%s of %,d files".formatted(name, files);
        report.add(new Figure(subject, "s", seconds));
        report.add(new Figure(subject + ", CPU", "s", usage.cpuSeconds()));
        report.add(new Figure(subject + ", peak memory", "MiB", usage.peakBytes() / (double) (1 << 20)));
        return seconds;
    }

    private void createTree(Path tree) throws IOException {
        var random = new Random(1);
        for (long number = 0; number * FILES_PER_FOLDER < files; number++) {
            Path folder = Files.createDirectories(
                    tree.resolve("department-" + number / 1000 + "/project-" + number / 20 + "/folder-" + number));
            Instant written = Instant.now().minus(Duration.ofDays(random.nextInt(10, 2000)));
            for (int i = 0; i < Math.min(FILES_PER_FOLDER, files - number * FILES_PER_FOLDER); i++) {
                Path path = folder.resolve("document-" + i + "." + TYPES.get(random.nextInt(TYPES.size())));
                try (var file = new RandomAccessFile(path.toFile(), "rw")) {
                    file.setLength((long) Math.pow(2, random.nextDouble(8, 24)));
                }
                Files.getFileAttributeView(path, BasicFileAttributeView.class).setTimes(FileTime.from(written),
                        FileTime.from(written.plus(Duration.ofDays(random.nextInt(10)))), null);
            }
        }
    }
}
