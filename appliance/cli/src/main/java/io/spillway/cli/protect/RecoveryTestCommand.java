package io.spillway.cli.protect;

import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient;
import io.spillway.admin.RecoveryTestAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.Waiting;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.api.verdict.AuditClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "test", description = {"Tests the recovery from a target now, as the appliance does every week.",
        "It restores the target's backups into scratch space, reads objects from the target and compares their"
                + " checksums, within tier.recovery-test-bytes. Repeated tests cover everything in turn."},
        footer = {"%nExample:", "  spillway backup test --from archive"})
public final class RecoveryTestCommand extends ClientCommand {
    @Option(names = "--from", required = true, paramLabel = "TARGET", description = "The target.")
    private String target = "";

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            RecoveryTestAnswer begun = client.call(ProtectionCalls.startRecoveryTest(target));
            RecoveryTestAnswer test = Waiting.until(now -> now.state() != WorkState.RUNNING,
                    Waiting.deadlineNanos(Optional.empty()), begun,
                    () -> client.call(ProtectionCalls.recoveryTest(begun.id())), RecoveryTestAnswer::coverage, err());
            answer.print(AdminClient.write(test), () -> test.state() == WorkState.DONE ? describe(test) : "");
            return answer.conclude(AuditClaims.RECOVERY_TESTED, test.assessment());
        }
    }

    private static String describe(RecoveryTestAnswer test) {
        return "Target " + test.target() + ": " + test.coverage() + ".\n"
                + (test.millisToServe() == null ? "" : "Ready to serve after " + test.timeToServe() + ".\n")
                + test.firstFailures().stream().map(failure -> "Failed: " + PrintableWriter.line(failure) + "\n")
                        .collect(Collectors.joining())
                + RecoveryTestAnswer.KEY_NOT_TRIED + "\n";
    }
}
