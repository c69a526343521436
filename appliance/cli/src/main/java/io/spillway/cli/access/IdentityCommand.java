package io.spillway.cli.access;

import io.spillway.admin.IdentityAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "identity", description = {"Lists IAM users, groups and roles, and revokes their credentials.",
        "Accounts create them with the IAM API on the S3 port, for example with aws iam."},
        footer = {
                "%nExamples:", "  spillway account identity list",
                "  spillway account identity revoke arn:aws:iam::research:user/alice"})
public final class IdentityCommand extends ConsoleCommand {
    @Command(name = "list", description = "Lists the users, groups and roles of all accounts.", footer = {"%nExample:",
            "  spillway account identity list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, AccessCalls.identities(), IdentityCommand::formatIdentities);
    }

    @Command(name = "revoke", description = "Deletes all access keys of a user, or ends all sessions of a role.",
            footer = {
                    "%nExample:", "  spillway account identity revoke arn:aws:iam::research:role/backup"})
    int revoke(@Parameters(paramLabel = "ARN", description = "As identity list shows it.") String arn,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, AccessCalls.revokeIdentity(arn),
                identity -> "revoked the credentials of " + identity.arn() + "\n");
    }

    private static String formatIdentities(IdentityAnswer[] identities) {
        if (identities.length == 0) {
            return "no users, groups or roles yet; create one with: aws iam create-user\n";
        }
        TextTable table = new TextTable("ARN", "GROUPS", "POLICIES", "ACTIVE KEYS");
        for (IdentityAnswer identity : identities) {
            table.add(identity.arn(), String.join(",", identity.groups()), String.join(",", identity.policies()),
                    String.join(",", identity.activeKeys()));
        }
        return table.toString();
    }
}
