package io.spillway.cli.common;

import java.util.stream.Collectors;

import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.Result;
import picocli.CommandLine;

/** Turns an assessment into the last lines and the exit code of a command. No other class decides either. */
public final class Verdict {
    private Verdict() {}

    /** Ends a command that has no {@code --json}, and prints only a claim that does not hold. */
    public static int concludeQuietly(Assessment assessment, CommandLine command) {
        return conclude(assessment, command, true);
    }

    /**
     * Prints the headline with the reason of each check that has not passed, and returns the exit code.
     *
     * @param quiet whether only a claim that does not hold is printed, and to standard error
     */
    static int conclude(Assessment assessment, CommandLine command, boolean quiet) {
        command.getOut().flush();
        for (Check check : assessment.unmet()) {
            if (check.kind() == Check.Kind.ESSENTIAL) {
                command.getErr().println("spillway: " + reason(check, assessment.result(check)));
                command.getErr().flush();
                return ExitCode.FAILED;
            }
        }
        boolean takesLosses = command.getCommandSpec().findOption("--accept") != null;
        if (!quiet) {
            command.getOut().append(text(assessment, takesLosses)).flush();
        } else if (!assessment.holds()) {
            command.getErr().append(text(assessment, takesLosses)).flush();
        }
        return assessment.holds() ? ExitCode.DONE : ExitCode.PARTLY;
    }

    /** Returns the headline and its reasons, for a report that shows a verdict and does not end with it. */
    public static String text(Assessment assessment) {
        return text(assessment, true);
    }

    private static String text(Assessment assessment, boolean takesLosses) {
        return Paragraph.of("verdict: ", assessment.headline()) + assessment.claim().checks().stream()
                .map(check -> line(check, assessment.result(check), takesLosses)).distinct()
                .collect(Collectors.joining());
    }

    private static String line(Check check, Result result, boolean takesLosses) {
        return switch (result) {
            case Result.Passed passed -> passed.checked() < passed.total()
                    ? Paragraph.of("  sampled:  ", reason(check, result))
                    : "";
            case Result.Accepted _ -> Paragraph.of("  accepted: ", reason(check, result));
            case Result.Unknown _ -> Paragraph.of("  unknown:  ", reason(check, result));
            // The option has a line of its own, so that wrapping never splits it.
            case Result.Failed _ -> Paragraph.of("  failed:   ", reason(check, result))
                    + (takesLosses && check.kind() == Check.Kind.ACCEPTABLE
                            ? "            To accept this loss, add: --accept " + check.id() + "\n"
                            : "");
        };
    }

    private static String reason(Check check, Result result) {
        return switch (result) {
            case Result.Passed passed -> "%s (%,d of %,d)".formatted(check.title(), passed.checked(), passed.total());
            case Result.Accepted(String reason) -> reason;
            case Result.Failed(String reason) -> reason;
            case Result.Unknown(String reason) -> reason;
        };
    }
}
