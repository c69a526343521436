package io.spillway.cli.tiering;

import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.Paragraph;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "detach", description = {
        "Makes a cloned appliance a separate one, which only reads its present targets.",
        "The original keeps the targets, and may delete data that this copy lists. Recall what you need, and add"
                + " a new target."},
        footer = {"%nExamples:", "  spillway target detach"})
public final class DetachCommand extends ConsoleCommand implements Callable<Integer> {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final ApplianceOptions appliance = new ApplianceOptions();

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.require("This appliance then tiers, protects and backs up nothing until it has a new target.");
            answer.print(client, TargetCalls.detach(), detached -> Stream.of(detached)
                    .map(target -> "target %s is read-only here%n".formatted(target.name())
                            + target.details().stream().filter(line -> line.startsWith("warning: "))
                                    .map(Paragraph::of).collect(Collectors.joining()))
                    .collect(Collectors.joining())
                    + Paragraph.of("Tiered objects stay readable only while the original keeps them. Bring them back"
                            + " with spillway object recall, add a new target, and name it in the policies."
                            + " To undo this:"
                            + " spillway target take-over NAME"));
        }
        return ExitCode.DONE;
    }
}
