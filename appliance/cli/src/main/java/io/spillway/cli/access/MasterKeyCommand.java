package io.spillway.cli.access;

import io.spillway.admin.AdminClient;
import io.spillway.admin.RecoveryAnswer.MasterKeyAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.verdict.CommandClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "master", description = {
        "Rotates master.key, which encrypts access keys, target credentials and encryption keys on this node."},
        footer = {
                "%nExample:",
                "  spillway key master rotate"})
public final class MasterKeyCommand extends ConsoleCommand {
    @Command(description = {
            "Creates a new master key and re-encrypts the stored secrets with it. The old key no longer decrypts them.",
            "No restart is needed, and no object data is rewritten. A backup to each target follows."},
            footer = {
                    "%nExamples:", "  spillway key master rotate"})
    int rotate(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            String answered = client.json(AccessCalls.rotateMasterKey());
            MasterKeyAnswer renewed = AdminClient.read(answered, MasterKeyAnswer.class);
            answer.print(answered, () -> "the master key is rotated\n"
                    + (renewed.vaultKey() == null ? "" : "The Vault key " + renewed.vaultKey() + " wraps it.\n")
                    + Paragraph.of(
                            "If you keep a copy of it, copy " + renewed.file()
                                    + " again. Earlier backups still need the old key; new backups have started.")
                    + renewed.left().stream().map(Paragraph::of).reduce("", String::concat));
            return answer.concludeQuietly(CommandClaims.CHANGE_COMPLETE, renewed.assessment());
        }
    }
}
