package io.spillway.cli.tiering;

import java.time.temporal.ChronoUnit;
import java.util.Map;

import io.spillway.admin.AdminClient;
import io.spillway.admin.BranchAnswer;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "branch", description = {"Manages the branches of backups that a clone or a revert has left.",
        "An abandoned branch is never pruned, and a restore needs --branch while a target has several."},
        footer = {
                "%nExamples:", "  spillway backup branch list archive"})
public final class BranchCommand extends ConsoleCommand {
    @Command(description = "Lists the branches of backups in a target.", footer = {"%nExamples:",
            "  spillway backup branch list archive"})
    int list(@Parameters(paramLabel = "TARGET", description = "The target.") String target,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TargetCalls.branches(target), branches -> {
            TextTable table = new TextTable("BRANCH", "NEWEST BACKUP", "BUCKETS", "SIZE", "ORIGIN");
            for (BranchAnswer branch : branches) {
                table.add(branch.name(), branch.newestBackup().truncatedTo(ChronoUnit.SECONDS), branch.buckets(),
                        new DataSize(branch.bytes()), branch.origin());
            }
            return branches.length == 0 ? "target %s has no backups yet%n".formatted(target) : table.toString();
        });
    }

    @Command(description = {"Deletes the backups of an abandoned branch.",
            "Packs that only this branch names stay, and audits report them as orphans."},
            footer = {"%nExamples:",
                    "  spillway backup branch delete archive epoch-1"})
    int delete(@Parameters(paramLabel = "TARGET", description = "The target.") String target,
            @Parameters(paramLabel = "BRANCH", description = "The branch.") String branch,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.require("Writes that only branch " + branch + " knows can then no longer be restored.");
            client.execute(TargetCalls.deleteBranch(target, branch));
            answer.print(AdminClient.write(Map.of("deleted", branch)),
                    () -> "branch %s is deleted from target %s%n".formatted(branch, target));
        }
        return ExitCode.DONE;
    }
}
