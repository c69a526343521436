package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.call.TransferCalls;
import io.spillway.appliance.configuration.TransferConfiguration;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.transfer.folder.FolderList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "folder",
        description = {"Allows folders for imports and exports through the dashboard and the API, and for freeing.",
                "Run it on each node. It needs no restart."},
        footer = {"%nExample:", "  spillway node folder add /mnt/share"})
final class FolderCommand extends ConsoleCommand {
    static final class Choice {
        @Parameters(paramLabel = "DIR", description = "The folder, with everything below it.")
        private Path folder = Path.of("");

        @Option(names = "--export", description = "For exports, which write to it, instead of imports.")
        private boolean export;

        @Option(names = "--free",
                description = "For bucket free-source, which removes files from it, and bucket put-back.")
        private boolean free;

        @Option(names = "--data", paramLabel = "DIR", defaultValue = "${env:SPILLWAY_DATA:-spillway-data}",
                description = "This node's data directory (default: ${DEFAULT-VALUE}).")
        private Path data = Path.of("");

        private String setting() {
            return free ? TransferConfiguration.FREE_FOLDERS : export ? "export.folders" : "import.folders";
        }

        private boolean editFolderList(BiPredicate<Set<Path>, Path> edit) throws RefusedException {
            if (free && export) {
                throw new RefusedException("--free and --export are separate lists; run the command once for each");
            }
            if (!Files.exists(data.resolve("identity"))) {
                throw new RefusedException(data
                        + " is not a data directory that you may open; name it with --data, as root or the"
                        + " service's user");
            }
            var list = new FolderList(data.resolve(setting()));
            try {
                Set<Path> folders = new TreeSet<>(list.read());
                boolean changed = edit.test(folders, folder.toAbsolutePath().normalize());
                list.write(folders);
                return changed;
            } catch (IOException e) {
                throw new RefusedException(list.file() + " cannot be changed: " + FileErrors.reason(e));
            }
        }
    }

    @Command(description = "Allows a folder on this node.", footer = {"%nExample:",
            "  spillway node folder add /mnt/share"})
    int add(@Mixin Choice choice) throws RefusedException {
        if (!Files.isDirectory(choice.folder)) {
            throw new RefusedException(choice.folder + " is not a folder; create or mount it first");
        }
        choice.editFolderList(Set::add);
        out().append("Added to " + choice.setting() + " on this node.\n").flush();
        return ExitCode.DONE;
    }

    @Command(description = "Withdraws a folder that was added on this node. Transfers that use it fail.", footer = {
            "%nExample:", "  spillway node folder remove /mnt/share"})
    int remove(@Mixin Choice choice) throws RefusedException {
        if (!choice.editFolderList(Set::remove)) {
            throw new RefusedException(choice.folder + " was not added here; if the configuration lists it under "
                    + choice.setting() + ", remove it there and restart");
        }
        out().append("Removed. For what stays allowed, see: spillway node folder list\n").flush();
        return ExitCode.DONE;
    }

    @Command(description = "Lists the folders that the leader allows, those of its configuration included.", footer = {
            "%nExample:", "  spillway node folder list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TransferCalls.folders(), allowed -> {
            TextTable table = new TextTable("FOR", "FOLDER");
            allowed.imports().forEach(folder -> table.add("import", folder));
            allowed.exports().forEach(folder -> table.add("export", folder));
            Objects.requireNonNullElse(allowed.free(), List.<String>of()).forEach(folder -> table.add("free", folder));
            return table.toString();
        });
    }
}
