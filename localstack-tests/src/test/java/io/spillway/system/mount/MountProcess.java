package io.spillway.system.mount;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.server.NotInstalled;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A running {@code spillway bucket mount} with the smallest cache. */
public final class MountProcess implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(3);
    /** Killing the mount is the only way to free a test that hangs in a system call. */
    private static final int LIFETIME_MINUTES = 15;

    private final Path folder;
    private final Path log;
    private final Process process;

    /** @param data the data directory whose root key is used */
    public MountProcess(String source, Path folder, Path data, URI... endpoints) throws IOException {
        assumeFuse();
        this.folder = folder;
        log = Path.of(folder + ".log");
        if (Files.notExists(folder)) {
            Files.createDirectory(folder);
        }
        process = CommandProcess
                .builder(Map.of(), "bucket", "mount", source, folder, "--credentials", data.resolve("credentials"),
                        "--endpoint", Stream.of(endpoints).map(URI::toString).collect(Collectors.joining(",")),
                        "--cache", folder.getParent(),
                        "--cache-size", 16)
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
        CompletableFuture.delayedExecutor(LIFETIME_MINUTES, TimeUnit.MINUTES).execute(process::destroyForcibly);
        Poll.awaitThat("the mount starts", START, () -> log().contains("Mounted ") || !process.isAlive());
        assertThat(log()).contains("Mounted ");
    }

    /** Installs fuse3 if it is missing and this user can. */
    static void assumeFuse() throws IOException {
        Process probe = new ProcessBuilder("timeout", "120", "bash", "-ec",
                """
                        : <>/dev/fuse || exit 77
                        [[ $EUID != 0 ]] || unshare --mount true || exit 77
                        apt="apt-get -qq -o DPkg::Lock::Timeout=60"
                        command -v fusermount3 || $apt install fuse3 || { $apt update; $apt install fuse3; }
                        """)
                .redirectErrorStream(true).start();
        String output = new String(probe.getInputStream().readAllBytes(), UTF_8);
        int exitCode = probe.onExit().join().exitValue();
        assumeTrue(exitCode != 77, "not run: FUSE needs /dev/fuse and the permission to mount: " + output);
        assumeTrue(exitCode == 0, () -> new NotInstalled("fuse3", output).skipReason());
    }

    public Path path(String name) {
        return folder.resolve(name);
    }

    public String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a script in the mount, which must succeed, and returns its output. */
    public String sh(String script) throws IOException {
        Process shell = new ProcessBuilder("timeout", "600", "env", "LC_ALL=C", "bash", "-ec", "umask 022; " + script)
                .directory(folder.toFile()).redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.onExit().join().exitValue()).as("%s%n%s%n%s", script, output, log()).isZero();
        return output.strip();
    }

    public String place(String name) throws IOException {
        return new String((byte[]) Files.getAttribute(path(name), "user:spillway.place"), UTF_8);
    }

    public void signal(String name) throws IOException {
        assertThat(new ProcessBuilder("kill", "-" + name, String.valueOf(process.pid())).start().onExit().join()
                .exitValue()).isZero();
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Sends SIGTERM, and returns the exit code. */
    int stop() {
        process.destroy();
        return process.onExit().join().exitValue();
    }

    boolean isMounted() throws IOException {
        return Files.readString(Path.of("/proc/self/mounts")).contains(" " + folder + " ");
    }

    @Override
    public void close() throws IOException {
        if (isMounted()) {
            new ProcessBuilder("fusermount3", "-uz", folder.toString()).start().onExit().join();
        }
        try {
            Poll.awaitThat("an unmount ends the process", START, () -> !process.isAlive());
        } finally {
            kill();
        }
    }
}
