package io.spillway.appliance.command;

import java.util.concurrent.Callable;

import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "completion", description = "Prints the completion script for bash or zsh.", footer = {
        "%nExample, for ~/.bashrc:", "  source <(spillway completion bash)"})
final class CompletionCommand extends ConsoleCommand implements Callable<Integer> {
    /** One completion script serves both shells. */
    enum ShellName {
        BASH, ZSH
    }

    @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
    @SuppressWarnings("UnusedVariable") // parsing it refuses other shells
    private ShellName shell = ShellName.BASH;

    @Override
    public Integer call() {
        out().print(AutoComplete.bash("spillway", SpillwayCommand.commandLine(out(), out())));
        out().flush();
        return ExitCode.DONE;
    }
}
