package io.spillway.appliance.command;

import java.util.concurrent.Callable;

import io.spillway.appliance.command.ServeCommand.ConfigurationOptions;
import io.spillway.appliance.configuration.NodeConfiguration;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.api.name.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "recover", description = {"Continues from one surviving node after most nodes are permanently lost.",
        "Run it on the stopped survivor, with the configuration of \"serve\". It shows what may be lost and asks for"
                + " confirmation.",
        "Volumes of lost nodes can be named here, or join later on machines of their own."},
        footer = {"%nExample:",
                "  spillway cluster recover --config spillway.yaml"})
final class RecoverCommand extends ConsoleCommand implements Callable<Integer> {
    @Mixin
    private final ConfigurationOptions options = new ConfigurationOptions();
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws Exception {
        NodeConfiguration node = options.builder().build().node();
        if (new ClusterRecovery(node, confirmation, out()).run()) {
            out().printf(
                    "%nRecovered. Start the node, remove the lost nodes, and check the other groups:%n%n  spillway"
                            + " serve --data %s%s%n"
                            + "  spillway node remove NODE%n  spillway cluster groups%n",
                    Shell.quote(node.data()), options.toArguments());
            return ExitCode.DONE;
        }
        out().printf(
                "%nRecovered. Start the node, take over each target, and add nodes:%n%n  spillway serve --data %s%s%n"
                        + "  spillway target take-over NAME%n  spillway node invite%n",
                Shell.quote(node.data()), options.toArguments());
        return ExitCode.DONE;
    }
}
