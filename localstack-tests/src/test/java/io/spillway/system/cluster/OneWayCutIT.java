package io.spillway.system.cluster;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.spillway.system.crash.Rounds;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A firewall or a broken route between nodes: one of them reaches the others, and they do not reach it, or the other way round. */
@Tag("faults")
class OneWayCutIT {
    private static final List<String> IN_A_NETWORK_OF_ITS_OWN = List.of("unshare", "--net");

    @TempDir
    Path folder;

    private static void requireNamespaces() throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")),
                "not run: a network namespace needs root");
        Process tried = new ProcessBuilder("unshare", "--net", "ip", "rule", "add", "pref", "1", "uidrange", "1-1",
                "ipproto", "tcp", "dport", "1-2", "blackhole").redirectErrorStream(true).start();
        String said = new String(tried.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Assumptions.assumeTrue(tried.waitFor() == 0, "not run: no rules for a network can be made here: " + said);
    }

    @Test
    void theOthersGoOnWhenConnectionsFailInOneDirection() throws Exception {
        runIsolated(OneWayCut.class, folder, Rounds.of("one-way", 1));
    }

    /** Runs a driver in a network namespace. Its arguments are the folder {@code nodes}, the rounds, and these. */
    static void runIsolated(Class<?> main, Path folder, int rounds, String... more) throws Exception {
        requireNamespaces();
        Path output = folder.resolve("output");
        // For the nodes' users.
        Path nodes = Files.createDirectory(folder.resolve("nodes"));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(nodes, PosixFilePermissions.fromString("rwxrwxrwx"));
        List<String> command = new ArrayList<>(IN_A_NETWORK_OF_ITS_OWN);
        command.addAll(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-ea",
                "-Dspillway.lib=" + System.getProperty("spillway.lib", "../appliance/target/spillway/lib"), "-cp",
                System.getProperty("java.class.path"), main.getName(),
                nodes.toString(), String.valueOf(rounds)));
        command.addAll(List.of(more));
        Process driver = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            // This only guards against a hang. Beside other tests, a round can take over 20 minutes.
            assertThat(driver.waitFor(60L * rounds, TimeUnit.MINUTES)).as("it ends; it said:%n%s",
                    Files.readString(output)).isTrue();
        } finally {
            driver.descendants().forEach(ProcessHandle::destroyForcibly);
            driver.destroyForcibly().waitFor();
        }
        String said = Files.readString(output);
        System.out.println(said);
        assertThat(driver.exitValue()).as(said).isZero();
    }
}
