package io.spillway.system.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.appliance.PackagedAppliance.Cache;

/** One command, run to its end: as a child process, or within this one, which spares the start of a machine. */
public record CommandProcess(int code, String out, String err) {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    /** Like serve, these open the directory themselves, and do not ask an appliance. */
    private static final Set<String> HAVE_A_DIRECTORY = Set.of("node init", "backup restore");

    public static CommandProcess run(Object... arguments) throws IOException, InterruptedException {
        return run(PATIENCE, arguments);
    }

    public static CommandProcess run(Duration patience, Object... arguments) throws IOException, InterruptedException {
        return run(patience, Map.of(), arguments);
    }

    public static CommandProcess run(Map<String, String> environment, Object... arguments)
            throws IOException, InterruptedException {
        return run(PATIENCE, environment, arguments);
    }

    /** Runs a command in the tests' JVM, with that JVM's environment and working directory. */
    public static CommandProcess within(Object... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        int code = SpillwayCommand.run(new PrintWriter(out, true), new PrintWriter(err, true),
                Arrays.stream(arguments).map(Object::toString).toArray(String[]::new));
        return new CommandProcess(code, out.toString(), err.toString());
    }

    private static CommandProcess run(Duration patience, Map<String, String> environment, Object... arguments)
            throws IOException, InterruptedException {
        return run(patience, builder(environment, arguments));
    }

    /** Runs the command line of the release that has these jars. */
    public static CommandProcess ofRelease(Path lib, Object... arguments) throws IOException, InterruptedException {
        return run(PATIENCE, builder(lib, Map.of(), arguments));
    }

    private static CommandProcess run(Duration patience, ProcessBuilder builder)
            throws IOException, InterruptedException {
        Path out = Files.createTempFile("command-", ".out");
        Path err = Files.createTempFile("command-", ".err");
        Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile())
                .start();
        try {
            if (!process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException("the command did not end; it said:\n" + Files.readString(err));
            }
            return new CommandProcess(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            process.destroyForcibly().waitFor();
            Files.delete(out);
            Files.delete(err);
        }
    }

    public static ProcessBuilder builder(Map<String, String> environment, Object... arguments) {
        return builder(PackagedAppliance.lib(), environment, arguments);
    }

    private static ProcessBuilder builder(Path lib, Map<String, String> environment, Object... arguments) {
        List<String> words = Arrays.stream(arguments).limit(2).map(Object::toString).toList();
        Cache cache = words.indexOf("serve") == 0 || HAVE_A_DIRECTORY.contains(String.join(" ", words))
                ? Cache.STARTUP
                : Cache.COMMANDS;
        List<String> command = PackagedAppliance.command(lib, cache,
                List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m"));
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("SPILLWAY_"));
        builder.environment().putAll(environment);
        return builder;
    }
}
