package io.spillway.system.command;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.Bucket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** What the launcher's appliance makes is for its own user, in a shell that would let everybody read. */
class PrivateFilesIT {
    private static final Set<PosixFilePermission> OTHERS = Set.of(PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_WRITE, PosixFilePermission.GROUP_EXECUTE, PosixFilePermission.OTHERS_READ,
            PosixFilePermission.OTHERS_WRITE, PosixFilePermission.OTHERS_EXECUTE);

    @TempDir
    private Path folder;

    @Test
    void nobodyElseMayReadAUsedDataDirectoryVolumeOrTarget() throws Exception {
        use("");
        try (Stream<Path> made = LiveFolder.walk(folder.resolve("made"))) {
            List<Path> all = made.toList();
            assertThat(all)
                    .anyMatch(path -> path.toString().contains("/target/") && path.toString().contains("backups"))
                    .anyMatch(path -> path.toString().contains("/volume/")).hasSizeGreaterThan(50);
            assertThat(all).filteredOn(PrivateFilesIT::isOpen).isEmpty();
        }
    }

    @Test
    @Tag("faults")
    void anOperatorMayLetTheGroupRead() throws Exception {
        use("export SPILLWAY_UMASK=027;");
        assertThat(Files.getPosixFilePermissions(folder.resolve("made/target")))
                .contains(PosixFilePermission.GROUP_READ).doesNotContain(PosixFilePermission.OTHERS_READ);
    }

    private static boolean isOpen(Path path) {
        try {
            return Files.getPosixFilePermissions(path).stream().anyMatch(OTHERS::contains);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Puts a small and a large object, and backs up to a folder. */
    private void use(String environment) throws Exception {
        Path data = folder.resolve("made/data");
        Path log = folder.resolve("log");
        Process appliance = new ProcessBuilder("bash", "-c", "umask 022; export SPILLWAY_BUILD=never; " + environment
                + " exec ../spillway serve --s3 127.0.0.1:0 --admin 127.0.0.1:0 --data " + data)
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            for (int tried = 0; !Files.exists(data.resolve("run")); tried++) {
                assertThat(appliance.isAlive() && tried < 1200).as(Files.readString(log)).isTrue();
                TimeUnit.MILLISECONDS.sleep(100);
            }
            Properties run = new Properties();
            run.load(Files.newBufferedReader(data.resolve("run")));
            try (Bucket bucket = new Bucket(URI.create(run.getProperty("s3")), ApplianceCredentials.of(data), "used")) {
                bucket.create();
                bucket.put("small", new byte[100]);
                bucket.put("large", new byte[100_000]);
            }
            command("target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory", "--path",
                    folder.resolve("made/target"), "--data",
                    data);
            command("backup", "create", "--to", "cold", "--data", data);
        } finally {
            appliance.destroy();
            assertThat(appliance.waitFor(2, TimeUnit.MINUTES)).isTrue();
        }
    }

    private static void command(Object... words) throws Exception {
        CommandProcess done = CommandProcess.run(words);
        assertThat(done.code()).as(done.err()).isZero();
    }
}
