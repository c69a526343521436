package io.spillway.cli.data;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.call.S3Calls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "link", description = "Creates, lists and revokes share links.", footer = {"%nExample:",
        "  spillway object link create photos/beach.jpg --expires 1d"})
public final class LinkCommand extends ConsoleCommand {
    @Command(description = "Prints a URL by which anybody can download one object.", footer = {"%nExample:",
            "  spillway object link create photos/beach.jpg --expires 1d"})
    int create(
            @Parameters(paramLabel = "BUCKET/KEY", converter = ExplainCommand.ObjectPath.Converter.class,
                    description = "The object's bucket and key.") ExplainCommand.ObjectPath object,
            @Option(names = "--expires", paramLabel = "DURATION", defaultValue = "1h",
                    converter = Waiting.DurationConverter.class,
                    description = "How long it works, up to 7d (default: 1h).") Duration valid,
            @Option(names = "--host", paramLabel = "NAME",
                    description = "The host name in the URL, if s3.address is a wildcard.") Optional<String> host,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(client, S3Calls.share(Map.of("bucket", object.bucket(), "key", object.key(), "seconds",
                    valid.toSeconds(), "host", host.orElse(client.address().getHost()))),
                    link -> link.url() + "\n");
        }
        return ExitCode.DONE;
    }

    @Command(description = "Lists the share links that have not expired.", footer = {"%nExample:",
            "  spillway object link list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, S3Calls.links(Map.of()), links -> {
            TextTable table = new TextTable("ID", "EXPIRES", "OBJECT");
            Stream.of(links)
                    .forEach(link -> table.add(link.id(), link.expires(), link.bucket() + "/" + link.key()));
            return links.length == 0 ? "no share links\n" : table.toString();
        });
    }

    @Command(description = "Ends one share link. Other links and its access key keep working.", footer = {"%nExample:",
            "  spillway object link revoke SPWL0123456789ABCDEF"})
    int revoke(
            @Parameters(paramLabel = "ID",
                    description = "As in the list, or in the URL after X-Amz-Credential=.") String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, S3Calls.revoke(id), link -> "Link " + link.id() + " is revoked.\n");
    }
}
