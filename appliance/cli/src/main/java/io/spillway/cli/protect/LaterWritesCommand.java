package io.spillway.cli.protect;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.LaterWritesAnswer;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "later-writes", description = {"Lists, takes or discards the writes that a restore has set aside.",
        "A restore stops at a bucket's recovery point. What arrived later stays aside until you decide."},
        footer = {"%nExamples:", "  spillway bucket later-writes list photos",
                "  spillway bucket later-writes take photos"})
public final class LaterWritesCommand extends ConsoleCommand {
    @Command(description = "Lists the keys that changed after the recovery point.", footer = {"%nExample:",
            "  spillway bucket later-writes list photos"})
    int list(@Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        List<LaterWritesAnswer.Write> writes = writesOf(
                fetchPages(appliance, after -> ProtectionCalls.laterWrites(bucket, after)));
        answer.print(AdminClient.write(writes), () -> {
            TextTable table = new TextTable("TIME", "CHANGE", "SIZE", "KEY");
            writes.forEach(write -> table.add(write.time().toString(), write.kind().toString(),
                    write.bytes() == 0 ? "-" : new DataSize(write.bytes()).toString(),
                    PrintableWriter.line(write.key())));
            return writes.isEmpty() ? "No write is set aside.\n" : table.toString();
        });
        return ExitCode.DONE;
    }

    @Command(description = {"Brings the later writes into the bucket.",
            "The bucket then has writes without earlier ones that were lost, which can damage a backup repository."
                    + " Deletes are not repeated. What a write replaces stays in the history for a week at least."},
            footer = {"%nExample:", "  spillway bucket later-writes take photos --prefix 2026/"})
    int take(@Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Option(names = "--prefix", paramLabel = "TEXT", defaultValue = "",
                    description = "Only keys with this prefix.") String prefix,
            @Option(names = "--replace",
                    description = "Also replace what clients have written since the restore.") boolean replace,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        confirmation.require("Bucket " + bucket + " will have writes without earlier ones that were lost. That can"
                + " damage a backup repository.");
        return conclude(fetchPages(appliance, after -> ProtectionCalls.takeLaterWrites(bucket, prefix, replace, after)),
                answer, done -> {
                    List<String> deleted = done.stream().filter(write -> write.kind() == LaterWritesAnswer.Kind.DELETED)
                            .map(write -> "Delete not repeated: " + PrintableWriter.line(write.key()) + "\n").toList();
                    return String.join("", deleted) + "Took " + Plural.count(done.size() - deleted.size(), "write");
                });
    }

    @Command(description = "Deletes the later writes permanently.", footer = {"%nExample:",
            "  spillway bucket later-writes discard photos"})
    int discard(@Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Option(names = "--prefix", paramLabel = "TEXT", defaultValue = "",
                    description = "Only keys with this prefix.") String prefix,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        confirmation.require("The later writes of bucket " + bucket + " will be destroyed permanently.");
        return conclude(fetchPages(appliance, after -> ProtectionCalls.discardLaterWrites(bucket, prefix, after)),
                answer, done -> "Discarded " + Plural.count(done.size(), "write"));
    }

    private static List<LaterWritesAnswer> fetchPages(ApplianceOptions appliance,
            LongFunction<Call<LaterWritesAnswer>> pageAfter) throws Exception {
        List<LaterWritesAnswer> pages = new ArrayList<>();
        try (AdminClient client = appliance.connect()) {
            for (Long after = 0L; after != null; after = pages.getLast().next()) {
                pages.add(client.call(pageAfter.apply(after)));
            }
        }
        return pages;
    }

    private static List<LaterWritesAnswer.Write> writesOf(List<LaterWritesAnswer> pages) {
        return pages.stream().flatMap(page -> page.writes().stream()).toList();
    }

    private static int conclude(List<LaterWritesAnswer> pages, AnswerOptions answer,
            Function<List<LaterWritesAnswer.Write>, String> describeDone) throws IOException {
        List<LaterWritesAnswer.Write> writes = writesOf(pages);
        answer.print(AdminClient.write(writes), () -> writes.stream().filter(write -> write.obstacle() != null)
                .map(write -> PrintableWriter.line(write.key()) + " stays: " + write.obstacle() + "\n")
                .collect(Collectors.joining())
                + describeDone.apply(writes.stream().filter(write -> write.obstacle() == null).toList()) + ".\n");
        return answer.concludeQuietly(
                pages.stream().map(page -> AssessmentAnswer.read(CommandClaims.SELECTION_CHANGED, page.assessment()))
                        .reduce(Assessment::and).orElseThrow());
    }
}
