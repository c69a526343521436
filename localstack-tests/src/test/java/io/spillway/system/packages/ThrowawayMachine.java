package io.spillway.system.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Assumptions;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A copy of this machine for one test: it has all files of the real one, and keeps its changes in a folder. It shares the
 * loopback network, and no service manager runs on it.
 */
final class ThrowawayMachine {
    private static final Path SCRIPT = Path.of("servers", "throwaway_machine.sh").toAbsolutePath();

    private final Path folder;

    /** What a command said, on both streams. */
    record Said(int code, String output) {
        /** The output of a command that must have succeeded. */
        String successful() {
            assertThat(code).as("exit code after: %s", output).isZero();
            return output;
        }
    }

    /** Where this is not allowed, the test ends as not run, with the reason. */
    ThrowawayMachine(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        Said trial = run("true");
        Assumptions.assumeTrue(trial.code() == 0, "not run: a throwaway machine needs root and overlayfs: "
                + trial.output());
    }

    /** A file as the machine sees it now, read from outside; only files that were made or changed on it. */
    Path changed(String path) {
        return folder.resolve("changes").resolve(path.substring(1));
    }

    Said run(String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("machine-", ".log");
        Process process = start(output, command);
        try {
            if (!process.waitFor(5, TimeUnit.MINUTES)) {
                throw new IOException(String.join(" ", command) + " did not end; it said: " + Files.readString(output));
            }
            return new Said(process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly().waitFor();
            Files.delete(output);
        }
    }

    /** Runs a command beside one that {@link #start} began: an overlay must not be mounted twice. */
    Said runBeside(Process started, String script) throws IOException, InterruptedException {
        long command = started.children().flatMap(ProcessHandle::children).findFirst().orElseThrow().pid();
        return Artifacts.run("nsenter", "--target", command, "--mount", "--pid", "--root", "--wd", "bash", "-c",
                script);
    }

    /** Begins a command; its end, or that of this process, ends all that it has started. */
    Process start(Path output, String... command) throws IOException {
        List<String> all = new ArrayList<>(List.of(SCRIPT.toString(), folder.toString()));
        all.addAll(List.of(command));
        ProcessBuilder builder = new ProcessBuilder(all).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("SPILLWAY_") || name.equals("JAVA_HOME"));
        return builder.start();
    }
}
