package io.spillway.cli.protect;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.MomentConverter;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.PrintableWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "history", description = "Shows and purges what clients have overwritten or deleted.", footer = {
        "%nExamples:",
        "  spillway bucket history activity photos", "  spillway bucket history list photos --as-of 2h"})
public final class HistoryCommand extends ConsoleCommand {
    @Command(description = "Counts overwrites and deletes by period and access key.", footer = {"%nExample:",
            "  spillway bucket history activity photos --since 7d --step 6h"})
    int activity(@Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Option(names = "--since", paramLabel = "TIME", defaultValue = "1d", converter = MomentConverter.class,
                    description = "The start time (default: ${DEFAULT-VALUE} ago).") Instant since,
            @Option(names = "--step", paramLabel = "DURATION", defaultValue = "10m",
                    description = "The length of a period (default: ${DEFAULT-VALUE}).") String step,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, ProtectionCalls.activity(bucket, Map.of("from", since.toString(), "step", step)),
                rows -> {
                    TextTable table = new TextTable("FIRST CHANGE", "ACCESS KEY", "OVERWRITES", "DELETES");
                    Stream.of(rows).forEach(
                            row -> table.add(row.first().toString(), row.accessKey(), row.overwrites(), row.deletes()));
                    return rows.length == 0
                            ? "The history has no overwrites or deletes in that time.\n"
                            : table.toString();
                });
    }

    @Command(description = "Lists a folder as it was at a moment.", footer = {"%nExample:",
            "  spillway bucket history list photos --as-of 2h --prefix 2026/"})
    int list(@Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Option(names = "--as-of", required = true, paramLabel = "TIME", converter = MomentConverter.class,
                    description = "The moment, "
                            + MomentConverter.FORMATS_HELP + ".") Instant moment,
            @Option(names = "--prefix", paramLabel = "TEXT", defaultValue = "",
                    description = "The folder, with its final slash.") String prefix,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> query = new HashMap<>(Map.of("asOf", moment.toString(), "prefix", prefix));
        long count = 0;
        try (AdminClient client = appliance.connect()) {
            for (boolean more = true; more;) {
                ProtectionAnswer.Listing page = client.call(ProtectionCalls.objects(bucket, query));
                for (ProtectionAnswer.Entry entry : page.entries()) {
                    out().print(answer.json() ? (count == 0 ? "[" : ",") + AdminClient.write(entry) : line(entry));
                    count++;
                }
                more = page.next() != null;
                query.put("after", Objects.requireNonNullElse(page.next(), ""));
            }
        }
        out().print(
                answer.json() ? (count == 0 ? "[]\n" : "]\n") : count == 0 ? "There was nothing at that time.\n" : "");
        out().flush();
        return ExitCode.DONE;
    }

    private static String line(ProtectionAnswer.Entry entry) {
        return "%-20s  %10s  %-7s  %s\n".formatted(
                entry.modified() == null ? "" : entry.modified().truncatedTo(ChronoUnit.SECONDS),
                entry.version() == null ? "folder" : new DataSize(entry.bytes()), entry.changed() ? "changed" : "",
                PrintableWriter.line(entry.key()));
    }

    @Command(description = {"Clears the alarm about an intended wave of overwrites or deletes.",
            "The history stays, so the bucket can still be rolled back."},
            footer = {"%nExample:",
                    "  spillway bucket history dismiss photos"})
    int dismiss(@Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, ProtectionCalls.dismissWave(bucket),
                left -> left.wave() == null
                        ? "Bucket " + left.bucket() + " has no open wave now.\n"
                        : ProtectionCommand.details(left));
    }

    @Command(description = {"Destroys what was overwritten or deleted before a time.",
            "The bucket can no longer be rolled back past it. Copies in targets go after tier.garbage-grace."},
            footer = {
                    "%nExamples:", "  spillway bucket history purge photos --before 1d",
                    "  spillway bucket history purge photos --before 0s"})
    int purge(@Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Option(names = "--before", required = true, paramLabel = "TIME", converter = MomentConverter.class,
                    description = "The time, "
                            + MomentConverter.FORMATS_HELP + ".") Instant before,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            ProtectionAnswer.History history = client.call(ProtectionCalls.show(bucket)).history();
            confirmation.require("All that clients overwrote or deleted in " + bucket + " before " + before
                    + " will be destroyed permanently."
                    + (history == null
                            ? ""
                            : " The whole history holds " + ProtectionCommand.amount(history.kept()) + "."));
        }
        return answer.show(appliance, ProtectionCalls.purge(bucket, before), ProtectionCommand::details);
    }
}
