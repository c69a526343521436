package io.spillway.cli.cluster;

import io.spillway.admin.AdminClient;
import io.spillway.admin.UpgradeAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.verdict.ClusterClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "upgrade", description = {"Shows and finishes an upgrade.",
        "Until you finish it, you can go back to a release of format 26. Older data is migrated at the start."},
        footer = {
                "%nExamples:", "  spillway cluster upgrade status", "  spillway cluster upgrade finish"})
public final class UpgradeCommand extends ConsoleCommand {
    @Command(name = "status", description = "Shows the active format level, and the level that each node supports.",
            footer = {
                    "%nExample:", "  spillway cluster upgrade status"})
    int status(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, ClusterCalls.upgradeStatus(), UpgradeCommand::formatStatus);
    }

    @Command(name = "finish", description = {"Raises the format level to that of this release, on all nodes.",
            "All nodes must be up and upgraded. Clients are not interrupted. There is no way back afterwards."},
            footer = {
                    "%nExample:", "  spillway cluster upgrade finish --yes"})
    int finish(@Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            UpgradeAnswer before = client.call(ClusterCalls.upgradeStatus());
            if (before.state() != UpgradeAnswer.State.FINISHED) {
                if (before.state() == UpgradeAnswer.State.WAITING) {
                    throw new AdminClient.RefusedException(
                            "the format level stays " + before.level() + ". " + before.advice());
                }
                confirmation.require(consequences(before));
            }
            UpgradeAnswer after = client.call(ClusterCalls.finishUpgrade());
            answer.print(AdminClient.write(after), () -> (before.state() == UpgradeAnswer.State.FINISHED
                    ? "The format level is %d already.%n"
                    : "The format level is %d.%n").formatted(after.level()));
            return answer.conclude(ClusterClaims.UPGRADED, after.assessment());
        }
    }

    private static String consequences(UpgradeAnswer upgrade) {
        String files = upgrade.format1Files() == null
                ? ""
                : "The metadata of format 1 in " + upgrade.format1Files() + " is deleted. ";
        return upgrade.level() == upgrade.newest()
                ? files.strip()
                : files + "The format level rises from " + upgrade.level() + " to " + upgrade.newest()
                        + ". Earlier releases can then neither open the data nor restore new backups.";
    }

    private static String formatStatus(UpgradeAnswer upgrade) {
        TextTable table = new TextTable("NODE", "ADDRESS", "SUPPORTS");
        upgrade.nodes().forEach(node -> table.add(node.node(), node.address().isEmpty() ? "-" : node.address(),
                node.supports() == null ? "no answer" : "level " + node.supports()));
        return "Format level %d; this release supports up to %d.%n%n%s%n%s%n".formatted(upgrade.level(),
                upgrade.newest(),
                table, upgrade.advice());
    }
}
