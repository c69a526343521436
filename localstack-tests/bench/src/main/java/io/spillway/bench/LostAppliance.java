package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/**
 * An appliance that has tiered files of about 1 KB to an encrypted target, and of which only that target and its keys
 * are left.
 *
 * @param place the options that describe the target
 */
record LostAppliance(Launcher launcher, Path folder, List<String> place) {
    private static final String TARGET = "cold";
    private static final int FILES_PER_FOLDER = 1000;

    /** A folder to import into a bucket, or under a prefix in one. */
    record Import(Path tree, String destination) {}

    /** Writes files that compress to about half their size. */
    static Path writeTree(Path tree, int files) throws IOException {
        var random = new Random(1);
        for (int number = 0; number < files; number++) {
            byte[] bytes = new byte[random.nextInt(400, 600)];
            random.nextBytes(bytes);
            Path file = tree.resolve(fileName(number));
            if (number % FILES_PER_FOLDER == 0) {
                Files.createDirectories(file.getParent());
            }
            Files.writeString(file, HexFormat.of().formatHex(bytes));
        }
        return tree;
    }

    static String fileName(int number) {
        return String.format(Locale.ROOT, "d%04d/file-%07d.txt", number / FILES_PER_FOLDER, number);
    }

    void fill(List<Import> imports) throws IOException, InterruptedException {
        var bed = new Testbed(launcher, folder, Duration.ZERO);
        try (Appliance node = Appliance.start(launcher, folder.resolve("lost"), TieringDriver.NO_RELEASE_GRACE)) {
            // An earlier build may lack --save-key.
            String added = bed.spillway(node,
                    Stream.concat(Stream.of("target", "add", TARGET, "--json"), place.stream()).toArray(String[]::new));
            Files.writeString(Path.of(recoveryKey()), ProtectedNode.field("recoveryKey", added));
            bed.spillway(node, "key", "recovery", "check", "--recovery-key", recoveryKey());
            bed.spillway(node, "policy", "apply", "--yes", Files.writeString(folder.resolve("policy.yaml"), """
                    apiVersion: spillway/v1
                    policy: all
                    applies: { account: default, containers: ["*"] }
                    rules:
                      - { name: all, when: object.size > 0, then: { tier: %s } }
                    """.formatted(TARGET)).toString());
            for (Import each : imports) {
                bed.spillway(node, "bucket", "import", each.tree().toString(), each.destination(), "--wait", "--yes");
            }
            bed.spillway(node, "policy", "run", "all", "--wait", "--timeout", "1d", "--at",
                    Instant.now().plus(Duration.ofDays(1)).toString());
            bed.spillway(node, "backup", "create", "--to", TARGET);
        }
    }

    private String recoveryKey() {
        return folder.resolve("recovery-key").toString();
    }

    /** Runs a plain restore, and returns the peak of its resident memory in bytes. */
    long restoreInto(Path data) throws IOException, InterruptedException {
        return run("backup", "restore", "--yes", "--master-key", folder.resolve("lost/master.key").toString(), "--data",
                data.toString());
    }

    long export(String object, Path destination) throws IOException, InterruptedException {
        return run("backup", "export", object, destination.toString());
    }

    private long run(String... words) throws IOException, InterruptedException {
        Process process = Programs.start(launcher
                .command(Stream.of(List.of(words), List.of("--from", TARGET, "--recovery-key", recoveryKey()), place)
                        .flatMap(List::stream).toList())
                .inheritIO());
        ProcessUsage usage = ProcessUsage.untilExit(process);
        if (process.exitValue() != 0) {
            throw new IOException(words[1] + " ended with " + process.exitValue() + "; its messages are above");
        }
        return usage.peakBytes();
    }
}
