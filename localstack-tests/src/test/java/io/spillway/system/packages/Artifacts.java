package io.spillway.system.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.spillway.system.packages.ThrowawayMachine.Said;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The files that the profile "packages" has built, and the tools that read them. */
final class Artifacts {
    static final Path TOP = Path.of("..").toAbsolutePath().normalize();
    static final Path FOLDER = TOP.resolve("appliance/target");

    private Artifacts() {}

    static Path endingIn(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.filter(file -> file.toString().endsWith(suffix)).max(Path::compareTo).orElseThrow(
                    () -> new AssertionError("no " + suffix + " in appliance/target; run ./mvnw verify -Ppackages"));
        }
    }

    /** Installs missing tools, and returns the folder of helm and docker-compose. */
    static Path tools() throws IOException, InterruptedException {
        return Path.of(
                succeed(TOP.resolve("appliance/src/package/tools.sh"), "skopeo", "umoci").lines().toList().getLast());
    }

    static String succeed(Object... command) throws IOException, InterruptedException {
        return run(command).successful();
    }

    static Said run(Object... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                Stream.concat(Stream.of("timeout", "10m"), Stream.of(command).map(String::valueOf)).toList())
                .directory(FOLDER.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Said(process.waitFor(), output);
    }
}
