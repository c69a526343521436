package io.spillway.cli.data;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AccessAnswer;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.text.PrintableWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "access", description = "Explains S3 permissions.", synopsisSubcommandLabel = "explain", footer = {
        "%nExample:", "  spillway bucket access explain raw-photos"})
public final class AccessCommand extends ConsoleCommand {
    @Command(name = "explain", description = {"Shows who can reach a bucket or object.",
            "With --action, names the statement, ACL or key that allows or denies that request."},
            footer = {
                    "%nExamples:", "  spillway bucket access explain raw-photos",
                    "  spillway bucket access explain raw-photos/beach.jpg --action s3:GetObject"})
    int explain(@Parameters(paramLabel = "BUCKET[/KEY]", description = "For a listing, KEY is the prefix.") String path,
            @Option(names = "--action", paramLabel = "ACTION", defaultValue = "",
                    description = "Such as s3:GetObject.") String action,
            @Option(names = "--as", paramLabel = "ID", defaultValue = "",
                    description = "The caller's access key ID or ARN (default: anonymous).") String caller,
            @Option(names = "--context", paramLabel = "KEY=VALUE",
                    description = "A condition key, such as"
                            + " aws:SourceIp=192.0.2.7; may be repeated.") @Nullable List<String> context,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        String[] parts = path.replaceFirst("^s3://", "").split("/", 2);
        return answer.show(appliance, ObjectCalls.access(parts[0], parts.length > 1 ? parts[1] : "", action, caller,
                context == null ? List.of() : context), AccessCommand::formatAccess);
    }

    private static String formatAccess(AccessAnswer access) {
        AccessAnswer.Decision decision = access.decision();
        if (decision != null) {
            return Paragraph.of(PrintableWriter.line(decision.summary()));
        }
        return Stream.concat(access.summary().stream().map(Paragraph::of),
                access.grants().stream()
                        .map(grant -> Paragraph.of("- ",
                                PrintableWriter.line(grant.who() + ": " + grant.what() + " (" + grant.source() + ")"))))
                .collect(Collectors.joining());
    }
}
