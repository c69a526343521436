package io.spillway.appliance.command;

import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.appliance.configuration.Configuration.ConfigurationException;
import io.spillway.appliance.node.StartException;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Release;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.tiering.TierException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/** The whole command line. */
@Command(name = "spillway", mixinStandardHelpOptions = true, scope = ScopeType.INHERIT, versionProvider = Release.class,
        synopsisSubcommandLabel = "COMMAND", description = "An object store that tiers cold data to cloud storage.",
        footer = {
                "%nExit codes: 0 done, 1 failed, 2 usage error, 3 appliance unreachable, 4 partly done.",
                "%nExamples:", "  spillway serve",
                "  spillway serve --config spillway.yaml --s3 0.0.0.0:9320",
                "  spillway status",
                "%nIn a clone of the project, ./spillway demo shows all of this on real files."})
public final class SpillwayCommand {
    private static final int MAX_SUGGESTIONS = 3;

    private SpillwayCommand() {}

    /** Runs a command with the given output streams, and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... given) {
        // A quotation mark in a value is only text, but picocli would warn of it on the process's standard error.
        CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
        List<String> words = withArgumentFiles(given);
        return commandLineFor(words, out, err).setExpandAtFiles(false).execute(words.toArray(String[]::new));
    }

    /** Replaces each @FILE by the arguments in it. A key may begin with @ too, so "--" turns that off. */
    private static List<String> withArgumentFiles(String... words) {
        if (List.of(words).contains("--") || Stream.of(words).noneMatch(word -> word.startsWith("@"))) {
            return List.of(words);
        }
        return new CommandLine(CommandSpec.create()).setUnmatchedArgumentsAllowed(true).parseArgs(words).expandedArgs();
    }

    /** Builds the full command tree, with optional extra subcommands. */
    public static CommandLine commandLine(PrintWriter out, PrintWriter err, Object... more) {
        return commandLineFor(List.of(), out, err, more);
    }

    private static CommandLine commandLineFor(List<String> words, PrintWriter out, PrintWriter err, Object... more) {
        CommandLine line = new CommandLine(new SpillwayCommand());
        Arrays.stream(more).forEach(line::addSubcommand);
        CommandTree.addTo(line, words);
        TypedArguments.register(line);
        // Escape sequences are taken out of all that is printed, so the help has none.
        return line.setExecutionStrategy(new EmptyArguments())
                .setCaseInsensitiveEnumValuesAllowed(true).setOut(out).setErr(err)
                .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                .setParameterExceptionHandler(SpillwayCommand::printUsageError)
                .setExecutionExceptionHandler(new FailureHandler());
    }

    /** Prints a usage error with a hint, or the full help if the subcommand is missing. */
    private static int printUsageError(ParameterException e, String[] arguments) {
        CommandLine command = e.getCommandLine();
        PrintWriter err = command.getErr();
        if (lacksVerb(e)) {
            command.usage(err);
        } else {
            err.println("spillway: " + (e instanceof UnmatchedArgumentException unknown
                    ? "there is no \"" + unknown.getUnmatched().getFirst() + "\" here"
                    : e.getMessage()));
            List<String> elsewhere = findMisplaced(e);
            if (!elsewhere.isEmpty() && elsewhere.size() <= MAX_SUGGESTIONS) {
                err.println("Did you mean: " + String.join(" or ", elsewhere) + "?");
            } else if (!UnmatchedArgumentException.printSuggestions(e, err)) {
                err.println("For usage, run: " + command.getCommandSpec().qualifiedName() + " --help");
            }
        }
        err.flush();
        return ExitCode.USAGE;
    }

    /** Returns the commands whose verb was given without its noun, or under another one. */
    private static List<String> findMisplaced(ParameterException e) {
        CommandLine command = e.getCommandLine();
        if (!(e instanceof UnmatchedArgumentException unknown) || command.getSubcommands().isEmpty()) {
            return List.of();
        }
        return commandLineFor(List.of(), command.getOut(), command.getErr()).getSubcommands().values().stream()
                .flatMap(noun -> Stream.ofNullable(noun.getSubcommands().get(unknown.getUnmatched().getFirst())))
                .map(verb -> verb.getCommandSpec().qualifiedName()).toList();
    }

    @Command(name = "version",
            description = "Prints the versions of Spillway, of Java and of the data directory's format.", footer = {
                    "%nExample:", "  spillway node version"})
    static final class VersionCommand extends ConsoleCommand implements Callable<Integer> {
        @Override
        public Integer call() {
            PrintWriter out = out();
            out.println(new Release().getVersion()[0]);
            out.println("data format " + NodeIdentity.FORMAT);
            out.flush();
            return ExitCode.DONE;
        }
    }

    /** Maps expected failures to one line and an exit code. Only bugs print a stack trace. */
    private static final class FailureHandler implements IExecutionExceptionHandler {
        @Override
        public int handleExecutionException(Exception e, CommandLine command, ParseResult result) {
            int code = switch (e) {
                case ConfigurationException _ -> ExitCode.USAGE;
                case UnreachableException _ -> ExitCode.UNREACHABLE;
                // spotless:off
                case RefusedException _, CredentialsException _, DataDirectoryException _, StartException _,
                        TierException _ ->
                    ExitCode.FAILED;
                // spotless:on
                default -> {
                    e.printStackTrace(command.getErr());
                    yield ExitCode.FAILED;
                }
            };
            command.getErr().println("spillway: " + e.getMessage());
            command.getErr().flush();
            return code;
        }
    }

    /** Picocli reports a noun without its verb by the base exception, and other mistakes there by subclasses. */
    private static boolean lacksVerb(ParameterException e) {
        Object command = e.getCommandLine().getCommand();
        return e.getClass() == ParameterException.class && e.getArgSpec() == null
                && !e.getCommandLine().getSubcommands().isEmpty()
                && !e.getCommandLine().getParseResult().hasSubcommand()
                && !(command instanceof Callable<?> || command instanceof Runnable);
    }
}
