package io.spillway.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Runs other programs, which end with the benchmark at the latest. */
final class Programs {
    private Programs() {}

    static ProcessBuilder command(Object... words) {
        return new ProcessBuilder(Stream.of(words).map(Object::toString).toArray(String[]::new));
    }

    static Process start(ProcessBuilder command) throws IOException {
        Process process = command.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return process;
    }

    /** Waits for the program, and shows its output only if it fails. */
    static void run(Object... words) throws IOException, InterruptedException {
        Process process = start(command(words).redirectErrorStream(true));
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(words[0] + " ended with " + process.exitValue() + ": " + output.strip());
        }
    }
}
