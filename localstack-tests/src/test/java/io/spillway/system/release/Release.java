package io.spillway.system.release;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Every release. Add one here, then run {@code localstack-tests/releases/record.sh FORMAT}. */
public enum Release {
    FORMAT_1(1, "e18dc15f"),
    FORMAT_23(23, "0f749e55"),
    FORMAT_24(24, "7221cdcc"),
    FORMAT_25(25, "f57017f11"),
    FORMAT_26(26, "7627cb8ba");

    private static final Path FOLDER = Path.of("releases").toAbsolutePath();

    final int format;
    private final String commit;

    Release(int format, String commit) {
        this.format = format;
        this.commit = commit;
    }

    public static Release latest() {
        return values()[values().length - 1];
    }

    /** All, or the one whose format {@code -Dspillway.release} names. */
    static Stream<Release> selected() {
        return Stream.of(values())
                .filter(release -> release.format == Integer.getInteger("spillway.release", release.format));
    }

    /** What was recorded of it. */
    Path fixture(String name) {
        return FOLDER.resolve("format-" + format).resolve(name);
    }

    /** Unpacks what it stored: the data directory, the targets and the keys. */
    public void unpack(Path folder) throws IOException, InterruptedException {
        run(folder, "tar", "--xattrs", "--no-same-owner", "-xzf", fixture("stored.tar.gz").toString());
        // An upgrade runs on the same folder. This file would reveal a copy, whose releases wait.
        Files.deleteIfExists(folder.resolve("data/machine"));
    }

    /** Its sources and their build, which takes some minutes the first time. */
    synchronized Path tree() throws IOException, InterruptedException {
        return Path.of(run(FOLDER, FOLDER.resolve("build.sh").toString(), commit).strip());
    }

    public Path lib() throws IOException, InterruptedException {
        return tree().resolve("appliance/target/spillway/lib");
    }

    /** Runs a program that has to succeed, and answers its standard output. */
    static String run(Path folder, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(List.of(command) + " failed: " + out);
        }
        return out;
    }
}
