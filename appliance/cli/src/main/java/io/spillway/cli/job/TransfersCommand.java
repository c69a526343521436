package io.spillway.cli.job;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.admin.Call;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.TransferAnswer.FindingAnswer;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.RateConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "transfers", description = "Shows imports and exports, and pauses, resumes, limits or cancels them.",
        footer = {
                "%nExamples:", "  spillway transfers list", "  spillway transfers show " + TransfersCommand.EXAMPLE_ID
                        + " --wait"})
public final class TransfersCommand extends ConsoleCommand {
    static final String EXAMPLE_ID = "01a29a3997b489705affba78c1d0782d";
    private static final String TRANSFER_HELP = "The transfer, as \"spillway transfers list\" shows it.";

    @Command(description = "Lists the open transfers and the last finished ones.", footer = {"%nExample:",
            "  spillway transfers list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TransferCalls.list(), jobs -> TransferText.list(List.of(jobs)));
    }

    @Command(description = "Shows the plan, the progress and the report of a transfer.", footer = {"%nExample:",
            "  spillway transfers show " + EXAMPLE_ID + " --wait"})
    int show(@Parameters(paramLabel = "TRANSFER", description = TRANSFER_HELP) String id,
            @Option(names = "--wait",
                    description = "Wait for its end. The exit code is 4 if the copy is incomplete.") boolean waits,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (TransferWatch watch = new TransferWatch(appliance, err())) {
            TransferAnswer job = watch.find(id);
            if (waits) {
                return watch.report(job, Optional.empty(), answer);
            }
            String findings = watch.findings(job);
            answer.print(AdminClient.write(job), () -> TransferText.plan(job) + "\n" + TransferText.result(job)
                    + (job.isOver() ? watch.activity(job).summary() : watch.activity(job).formatRunning())
                    + findings + (job.isOver() && job.problem() != null ? job.problem() + "\n" : ""));
        }
        return ExitCode.DONE;
    }

    @Command(
            description = "Lists links, empty folders, odd names and all that was not copied, up to 5,000"
                    + " of each kind.",
            footer = {
                    "%nExample:", "  spillway transfers findings " + EXAMPLE_ID})
    int findings(@Parameters(paramLabel = "TRANSFER", description = TRANSFER_HELP) String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return printFindings(out(), id, appliance, answer);
    }

    static int printFindings(PrintWriter out, String id, ApplianceOptions appliance, AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            String json = client.json(TransferCalls.findings(id));
            // Long names are not wrapped, so that each finding stays one line.
            out.print(answer.json()
                    ? json + "\n"
                    : TransferText.findings(List.of(AdminClient.read(json, FindingAnswer[].class))));
            out.flush();
        }
        return ExitCode.DONE;
    }

    @Command(description = "Pauses a transfer. Files that are half copied start again later.", footer = {"%nExample:",
            "  spillway transfers pause " + EXAMPLE_ID})
    int pause(@Parameters(paramLabel = "TRANSFER", description = TRANSFER_HELP) String id,
            @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        return change(TransferCalls.pause(id), appliance, answer);
    }

    @Command(description = "Continues a paused transfer, or starts one whose plan is ready.", footer = {"%nExample:",
            "  spillway transfers resume " + EXAMPLE_ID})
    int resume(@Parameters(paramLabel = "TRANSFER", description = TRANSFER_HELP) String id,
            @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        return change(TransferCalls.resume(id), appliance, answer);
    }

    @Command(description = "Changes the rate limit of a transfer.", footer = {"%nExample:",
            "  spillway transfers rate " + EXAMPLE_ID + " 20MB"})
    int rate(@Parameters(index = "0", paramLabel = "TRANSFER", description = TRANSFER_HELP) String id,
            @Parameters(index = "1", paramLabel = "SIZE", converter = RateConverter.class,
                    description = "The rate limit in bytes per second; 0 for no limit.") long rate,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return change(TransferCalls.setRate(id, Map.of("rate", rate)), appliance, answer);
    }

    @Command(description = "Cancels a transfer, or ends the alarm about a failed one. What it has copied stays.",
            footer = {
                    "%nExample:", "  spillway transfers cancel " + EXAMPLE_ID})
    int cancel(@Parameters(paramLabel = "TRANSFER", description = TRANSFER_HELP) String id,
            @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        return change(TransferCalls.cancel(id), appliance, answer);
    }

    private int change(Call<TransferAnswer> call, ApplianceOptions appliance,
            AnswerOptions answer) throws Exception {
        return answer.show(appliance, call,
                job -> TransferText.list(List.of(job)));
    }
}
