package io.spillway.cli.job;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;

import io.spillway.admin.OffloadedShareAnswer;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.name.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "source", description = "Lists the offloaded shares, and ends their schedules.",
        footer = {"%nExample:", "  spillway bucket source list"})
public final class SourceCommand {
    private static final String SHARE = "The ID that the list shows.";

    @Command(description = "Lists the offloaded shares, with their schedules and last results.",
            footer = {"%nExample:", "  spillway bucket source list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TransferCalls.shares(), SourceCommand::format);
    }

    @Command(description = "Ends the schedule of a share. A running offload continues.",
            footer = {"%nExample:", "  spillway bucket source unschedule 3f9a1c07b2e4"})
    int unschedule(@Parameters(paramLabel = "SHARE", description = SHARE) String share,
            @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TransferCalls.unschedule(share), SourceCommand::format);
    }

    @Command(description = {"Forgets a share, its schedule and its mounts. Its files and objects stay.",
            "An import may then replace the objects of its freed files, which may be their only copies."},
            footer = {"%nExample:", "  spillway bucket source remove 3f9a1c07b2e4"})
    int remove(@Parameters(paramLabel = "SHARE", description = SHARE) String share, @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TransferCalls.forget(share), shares -> Paragraph.of(
                "The share is forgotten, so an import may now replace the objects of any freed files.")
                + format(shares));
    }

    private static String format(OffloadedShareAnswer[] shares) {
        TextTable table = new TextTable("SHARE", "FOLDER", "BUCKET", "EVERY", "LAST RUN", "RESULT");
        StringBuilder problems = new StringBuilder();
        for (OffloadedShareAnswer share : shares) {
            TransferAnswer last = share.last();
            table.add(share.share(), Shell.quote(share.folder()), Shell.quote(last.destination()),
                    Objects.requireNonNullElse(share.every(), "-"),
                    Instant.parse(last.created()).truncatedTo(ChronoUnit.SECONDS),
                    last.outcome());
            if (last.problem() != null) {
                problems.append(Paragraph.of(share.share() + ": " + last.problem()));
            }
        }
        return shares.length == 0
                ? "No share is offloaded; see: spillway bucket offload --help\n"
                : table.toString() + problems;
    }
}
