package io.spillway.appliance.command;

import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.Callable;

import io.spillway.appliance.command.ServeCommand.ConfigurationOptions;
import io.spillway.appliance.configuration.NodeConfiguration;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "init", description = {"Creates the data directory and the configured volumes.",
        "Existing ones are left unchanged, so you can run it again to add a disk."},
        footer = {"%nExamples:",
                "  spillway node init --config spillway.yaml",
                "  spillway node init --data /srv/spillway --set volumes=/mnt/a/spillway,/mnt/b/spillway"})
final class InitCommand extends ConsoleCommand implements Callable<Integer> {
    @Mixin
    private final ConfigurationOptions options = new ConfigurationOptions();

    @Override
    public Integer call() throws Exception {
        NodeConfiguration node = options.builder().build().node();
        NodeFolders.Initialised result = new NodeFolders(node, Clock.systemUTC()).initialise();
        out().println("data directory " + node.data() + " of cluster " + result.identity().cluster() + ", node "
                + result.identity().node());
        for (Path volume : node.volumes()) {
            out().println((result.made().contains(volume) ? "made volume    " : "kept volume    ") + volume);
        }
        out().flush();
        return ExitCode.DONE;
    }
}
