package io.spillway.appliance.command;

import java.util.Collections;
import java.util.List;
import java.util.Set;

import picocli.CommandLine;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Refuses an empty argument before a command runs: an unset shell variable must not turn "this prefix" into
 * "everything". Commands that are not listed here count as ones that delete or grant.
 */
final class EmptyArguments implements IExecutionStrategy {
    /** Commands, groups and verbs that neither delete nor grant. */
    private static final Set<String> NON_DESTRUCTIVE_COMMANDS = Set.of("access", "alert", "audit", "check", "convert",
            "diff",
            "doctor",
            "explain", "export", "failures", "history", "import", "init", "insights", "list", "logs", "lost",
            "mount", "offload",
            "outlook", "limit", "plan", "prices", "probe", "recall", "search", "serve", "show",
            "simulate",
            "stats", "activity",
            "status", "test", "usage", "versions");
    /** Here an empty value clears a setting or names the root of a target's bucket, or the command checks it itself. */
    private static final Set<String> COMMANDS_ACCEPTING_EMPTY = Set.of("backup create", "function deploy",
            "namespace create",
            "backup restore",
            "site replicate", "target add");

    @Override
    public int execute(ParseResult parsed) {
        List<CommandLine> commands = parsed.asCommandLineList();
        List<String> words = commands.stream().skip(1).map(CommandLine::getCommandName).toList();
        if (Collections.disjoint(words, NON_DESTRUCTIVE_COMMANDS)
                && !COMMANDS_ACCEPTING_EMPTY.contains(String.join(" ", words))) {
            commands.forEach(EmptyArguments::refuse);
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static void refuse(CommandLine command) {
        for (ArgSpec argument : command.getParseResult().matchedArgs()) {
            if (argument.arity().max() > 0 && argument.originalStringValues().contains("")) {
                throw new ParameterException(command,
                        (argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel())
                                + " is empty; give it a value, or leave it out");
            }
        }
    }
}
