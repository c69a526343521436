package io.spillway.appliance.command;

import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.RecoveryAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.tiering.RecoveryKeyFile;
import io.spillway.cli.tiering.TargetCommand;
import io.spillway.cluster.api.verdict.ProtectionClaims;
import io.spillway.keys.RecoveryKey;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "recovery", description = {
        "Checks and rotates the recovery key, which \"spillway backup restore\" needs to read encrypted backups.",
        "It is shown once, when the first encrypted target is added. Keep it on paper or in a vault, never"
                + " on the node."},
        footer = {
                "%nExamples:", "  spillway key recovery check", "  spillway key recovery rotate"})
final class RecoveryCommand extends ConsoleCommand {
    /** A key has 69 characters; this leaves room for any white space around it. */
    private static final int MAX_PIPED_BYTES = 4096;

    @Command(description = {
            "Checks a recovery key. Prompts for the key, or reads it from standard input.",
            "The key itself is not sent to the appliance. Local copies stay until the key is confirmed. Freeing a share"
                    + " and protection against the loss of the site need this check."},
            footer = {
                    "%nExamples:", "  spillway key recovery check",
                    "  spillway key recovery check --recovery-key /mnt/usb/key"})
    int check(
            @Option(names = "--recovery-key", paramLabel = "FILE",
                    description = "A file with the key, instead of asking for it.") Optional<Path> file,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        RecoveryKey key = file.isPresent() ? parse(RecoveryKeyFile.readStoredCopy(file.get())) : promptForKey();
        try (AdminClient client = appliance.connect()) {
            String answered = client.json(AccessCalls.checkRecoveryKey(key.publicHalf().hex()));
            answer.print(answered, () -> "this is the recovery key of this node\n");
            return answer.conclude(ProtectionClaims.KEY_CONFIRMED,
                    AdminClient.read(answered, RecoveryAnswer.class).assessment());
        }
    }

    @Command(description = {"Prints a new recovery key, without an appliance.",
            "Supply it with \"target add --recovery-key\", or as \"recovery-key\" in a configuration folder."},
            footer = {"%nExamples:", "  (umask 077; spillway key recovery generate > recovery-key)"})
    int generate() {
        out().println(RecoveryKey.create(new SecureRandom()).text());
        out().flush();
        return ExitCode.DONE;
    }

    @Command(description = {
            "Creates a new recovery key and shows it once. The old key stops working when you confirm the new one.",
            "Keys are re-wrapped in every target; no object data is rewritten."},
            footer = {"%nExamples:",
                    "  spillway key recovery rotate"})
    int rotate(@Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.require(
                    "The current recovery key stops working once you confirm the new one. Until then, local copies"
                            + " stay and offloads wait.");
            String answered = client.json(AccessCalls.rotateRecoveryKey());
            RecoveryAnswer renewed = AdminClient.read(answered, RecoveryAnswer.class);
            answer.print(answered, () -> TargetCommand.recoveryKeyText(String.valueOf(renewed.recoveryKey())));
            return answer.conclude(ProtectionClaims.KEY_ROTATED, renewed.assessment());
        }
    }

    static RecoveryKey read(Path file) throws RefusedException {
        return parse(RecoveryKeyFile.read(file));
    }

    private static RecoveryKey promptForKey() throws RefusedException, IOException {
        Optional<Console> terminal = Optional.ofNullable(System.console()).filter(Console::isTerminal);
        if (terminal.isEmpty()) {
            RecoveryKeyFile.requireStoredApart(Path.of("/dev/stdin"));
            return parse(new String(System.in.readNBytes(MAX_PIPED_BYTES), StandardCharsets.UTF_8));
        }
        char[] typed = terminal.get().readPassword("Recovery key (it is not shown): ");
        return parse(typed == null ? "" : new String(typed));
    }

    private static RecoveryKey parse(String written) throws RefusedException {
        try {
            return RecoveryKey.parse(written);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
    }
}
