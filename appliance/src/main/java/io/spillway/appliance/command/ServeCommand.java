package io.spillway.appliance.command;

import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.appliance.node.HeapTrimmer;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Release;
import io.spillway.cluster.api.name.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "serve", description = {"Runs the appliance until SIGTERM or Ctrl-C.",
        "Creates the data directory, with one volume inside, if it does not exist.",
        "When ready, it prints: ready s3=URL admin=URL data=DIR",
        "and the URL of the dashboard."},
        footer = {"%nExamples:",
                "  spillway serve", "  spillway serve --data /srv/spillway --s3 0.0.0.0:9320",
                "  spillway serve --config spillway.yaml --set tier.release-grace=10m"})
final class ServeCommand extends ConsoleCommand implements Callable<Integer> {
    @Mixin
    private final ConfigurationOptions options = new ConfigurationOptions();

    @Option(names = "--s3", paramLabel = "HOST:PORT",
            description = "Where the S3 gateway listens (default: 127.0.0.1:9320); port 0 picks a free port.")
    private Optional<String> s3 = Optional.empty();

    @Option(names = "--admin", paramLabel = "HOST:PORT",
            description = "Where the admin API listens (default: 127.0.0.1:9321).")
    private Optional<String> admin = Optional.empty();

    @Option(names = "--join", paramLabel = "TOKEN",
            description = "Joins the cluster that issued this token (see \"spillway node invite\"). The data"
                    + " directory must be"
                    + " new; if the join fails, repeat the command. Later starts need no token.")
    private Optional<String> join = Optional.empty();

    @Override
    public Integer call() throws Exception {
        Configuration.Builder builder = options.builder();
        s3.ifPresent(builder::s3);
        admin.ifPresent(builder::adminAddress);
        Appliance appliance = Appliance.start(builder.build(), Release.VERSION, System.getenv(), Clock.systemUTC(),
                join);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(appliance), "stop"));
        // One write, so that a script that sees the first line finds the second too.
        appliance.swift().ifPresent(login -> out().println("swift " + login));
        out().println("ready s3=%s admin=%s data=%s%npages %s".formatted(appliance.s3(), appliance.admin(),
                appliance.data(), dashboardUrl(appliance)));
        out().flush();
        HeapTrimmer.start();
        new CountDownLatch(1).await();
        return ExitCode.DONE;
    }

    /**
     * Returns the dashboard URL. It includes a login token unless output goes to the system journal, which others can
     * read.
     */
    private static String dashboardUrl(Appliance appliance) {
        return appliance.login().filter(_ -> System.getenv("JOURNAL_STREAM") == null)
                .map(link -> link + " (logs in once, within 15 minutes)").orElseGet(() -> appliance.admin().toString());
    }

    /** Shuts down and halts with code 0, because the JVM would otherwise exit with 143 after a signal. */
    private static void stop(Appliance appliance) {
        try {
            appliance.close();
        } finally {
            Runtime.getRuntime().halt(ExitCode.DONE);
        }
    }

    /** The options that locate and override the node's configuration. */
    static final class ConfigurationOptions {
        @Option(names = "--config", paramLabel = "FILE",
                description = "The configuration file; docs/reference/configuration.md lists its keys.")
        private Optional<Path> file = Optional.empty();

        @Option(names = "--data", paramLabel = "DIR",
                description = "The data directory (default: ${env:SPILLWAY_DATA:-spillway-data}).")
        private Optional<String> data = Optional.empty();

        @Option(names = "--set", paramLabel = "KEY=VALUE",
                description = "Sets a configuration key, overriding the file; may be repeated.")
        private List<String> assignments = new ArrayList<>();

        /** Returns {@code --config} and {@code --set} as they were given, for a command that must repeat them. */
        String toArguments() {
            return file.map(path -> " --config " + Shell.quote(path)).orElse("") + assignments.stream()
                    .map(assignment -> " --set " + Shell.quote(assignment)).collect(Collectors.joining());
        }

        Configuration.Builder builder() throws ConfigurationException {
            Configuration.Builder builder = new Configuration.Builder().environment(System.getenv());
            file.ifPresent(builder::file);
            for (String assignment : assignments) {
                builder.set(assignment);
            }
            data.ifPresent(builder::dataDirectory);
            return builder;
        }
    }
}
