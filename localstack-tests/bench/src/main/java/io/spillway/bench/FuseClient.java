package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/** A FUSE client at its defaults, on a bucket of its own name. */
final class FuseClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    final String name;
    final Path root;
    private final ProcessBuilder command;
    private @Nullable Process process;

    FuseClient(String name, Launcher launcher, Appliance appliance, Path folder) throws IOException {
        this.name = name;
        root = Files.createDirectory(folder.resolve(name)).toRealPath();
        Path file = appliance.data().resolve("credentials");
        String url = appliance.endpoint().toString();
        command = switch (name) {
            case "s3fs" ->
                new ProcessBuilder(name, name, root.toString(), "-f", "-o", "use_path_request_style,url=" + url);
            case "rclone" -> new ProcessBuilder(name, "mount", ":s3:" + name, root.toString(), "--s3-provider=Other",
                    "--s3-endpoint=" + url);
            default -> Launcher.normal(launcher.script(), "")
                    .command(List.of("bucket", "mount", name, root.toString(), "--endpoint", url,
                            "--credentials", file.toString(), "--cache", folder.resolve("cache").toString()));
        };
        Credentials key = Credentials.read(file);
        command.environment().keySet().removeIf(variable -> variable.startsWith("AWS_"));
        command.environment().putAll(Map.of("AWSACCESSKEYID", key.accessKey(), "AWSSECRETACCESSKEY", key.secretKey(),
                "RCLONE_S3_ACCESS_KEY_ID", key.accessKey(), "RCLONE_S3_SECRET_ACCESS_KEY", key.secretKey()));
        command.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    /** Starts a new process, which empties the caches of client and kernel. */
    void remount() throws IOException, InterruptedException {
        close();
        process = command.start();
        long begin = System.nanoTime();
        while (Files.getAttribute(root, "unix:dev")
                .equals(Files.getAttribute(root.resolve("..").normalize(), "unix:dev"))) {
            if (!process.isAlive() || System.nanoTime() - begin > TIMEOUT.toNanos()) {
                throw new IOException(name + " did not mount; its messages are above");
            }
            Thread.sleep(100);
        }
    }

    long peakBytes() throws IOException {
        return ProcessUsage.of(Objects.requireNonNull(process).pid()).peakBytes();
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroy();
            process.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        }
    }
}
