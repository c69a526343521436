package io.spillway.cli.job;

import java.util.List;

import io.spillway.admin.AdminClient;
import io.spillway.admin.Call;
import io.spillway.admin.RecallJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.RecallCalls;
import io.spillway.cli.common.ActivityWatch;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "recalls", description = "Shows bulk recalls, and pauses, resumes or cancels them.", footer = {
        "%nExamples:", "  spillway recalls list", "  spillway recalls pause 01a29a3997b489705affba78c1d0782d"})
public final class RecallsCommand extends ConsoleCommand {
    private static final String RECALL_HELP = "The recall, as \"spillway recalls list\" shows it.";

    @Command(description = "Lists the open recalls and the last finished ones.", footer = {"%nExamples:",
            "  spillway recalls list", "  spillway recalls list --json"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(client, RecallCalls.list(), recalls -> formatRecalls(List.of(recalls))
                    + new ActivityWatch(client, one -> one.kind().equals("recall")).formatRunning());
        }
        return ExitCode.DONE;
    }

    @Command(description = "Pauses a recall. Running transfers finish.", footer = {
            "%nExamples:", "  spillway recalls pause 01a29a3997b489705affba78c1d0782d"})
    int pause(@Parameters(paramLabel = "RECALL", description = RECALL_HELP) String recall,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return change(RecallCalls.pause(recall), appliance, answer);
    }

    @Command(description = "Resumes a paused recall, or starts one whose estimate is ready.", footer = {
            "%nExamples:", "  spillway recalls resume 01a29a3997b489705affba78c1d0782d"})
    int resume(@Parameters(paramLabel = "RECALL", description = RECALL_HELP) String recall,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return change(RecallCalls.resume(recall), appliance, answer);
    }

    @Command(description = {"Cancels a recall. Objects already recalled stay local.",
            "Archive retrievals that were already requested are still charged."},
            footer = {"%nExamples:",
                    "  spillway recalls cancel 01a29a3997b489705affba78c1d0782d"})
    int cancel(@Parameters(paramLabel = "RECALL", description = RECALL_HELP) String recall,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return change(RecallCalls.cancel(recall), appliance, answer);
    }

    private int change(Call<RecallJobAnswer> call, ApplianceOptions appliance, AnswerOptions answer)
            throws Exception {
        return answer.show(appliance, call, changed -> formatRecalls(List.of(changed)));
    }

    public static String formatRecalls(List<RecallJobAnswer> recalls) {
        if (recalls.isEmpty()) {
            return "no bulk recalls%n".formatted();
        }
        TextTable table = new TextTable("RECALL", "STATE", "OBJECTS", "BYTES", "PENDING", "WHAT");
        recalls.forEach(recall -> table.add(recall.recall(), formatState(recall), recall.objects(),
                new DataSize(recall.bytes()), recall.left(), formatSelection(recall)));
        StringBuilder text = new StringBuilder(table.toString());
        recalls.stream().filter(recall -> recall.problem() != null).forEach(
                recall -> text.append(Paragraph.of(recall.recall() + ": " + recall.problem())));
        return text.toString();
    }

    private static String formatState(RecallJobAnswer recall) {
        return recall.state() == WorkState.DONE && recall.left() > 0 ? "done with errors" : recall.state().label();
    }

    private static String formatSelection(RecallJobAnswer recall) {
        return (recall.bucket() == null ? "all buckets" : recall.bucket())
                + (recall.prefix().isEmpty() ? "" : ", " + recall.prefix() + "...")
                + (recall.policy() == null ? "" : ", moved by " + recall.policy())
                + (recall.rule() == null ? "" : "/" + recall.rule())
                + (recall.since() == null ? "" : ", since " + recall.since())
                + (recall.before() == null ? "" : ", before " + recall.before())
                + (recall.tags().isEmpty() ? "" : ", tagged " + String.join(" and ", recall.tags()));
    }
}
