package io.spillway.appliance.command;

import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.tiering.TargetCommand;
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
    @Command(description = {
            "Checks a recovery key. Prompts for the key, or reads it from standard input.",
            "The key itself is not sent to the appliance. \"spillway status\" reminds you until this has"
                    + " succeeded once."},
            footer = {
                    "%nExamples:", "  spillway key recovery check",
                    "  spillway key recovery check --recovery-key /mnt/usb/key"})
    int check(
            @Option(names = "--recovery-key", paramLabel = "FILE",
                    description = "A file with the key, instead of asking for it.") Optional<Path> file,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        RecoveryKey key = file.isPresent() ? read(file.get()) : promptForKey();
        return answer.show(appliance, AccessCalls.checkRecoveryKey(key.publicHalf().hex()),
                confirmed -> "this is the recovery key of this node\n"
                        + confirmed.left().stream().map(Paragraph::of).reduce("", String::concat));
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
                    "The current recovery key stops working once you confirm the new one.");
            String answered = client.json(AccessCalls.rotateRecoveryKey());
            RecoveryAnswer renewed = AdminClient.read(answered, RecoveryAnswer.class);
            answer.print(answered, () -> TargetCommand.recoveryKeyText(String.valueOf(renewed.recoveryKey()))
                    + renewed.left().stream().map(Paragraph::of).reduce("", String::concat));
            return renewed.left().isEmpty() ? ExitCode.DONE : ExitCode.PARTLY;
        }
    }

    static RecoveryKey read(Path file) throws RefusedException {
        if (!Files.isRegularFile(file)) {
            // The argument may be the key itself, so the message must not quote it.
            throw new RefusedException(
                    "--recovery-key must name a file; write the key into a file, and name that");
        }
        try {
            return parse(Files.readString(file));
        } catch (IOException e) {
            throw new RefusedException("--recovery-key " + file + " cannot be read: " + e);
        }
    }

    private static RecoveryKey promptForKey() throws RefusedException, IOException {
        Optional<Console> terminal = Optional.ofNullable(System.console()).filter(Console::isTerminal);
        if (terminal.isEmpty()) {
            return parse(new String(System.in.readNBytes(1000), StandardCharsets.UTF_8));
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
