package io.spillway.cli.data;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import io.spillway.admin.AdminClient;
import io.spillway.admin.WebhookAnswer;
import io.spillway.admin.WebhookAnswer.FailureAnswer;
import io.spillway.admin.call.WebhookCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.TextFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "webhook", description = {
        "Manages the HTTP endpoints that receive bucket events.",
        "A bucket's owner subscribes a webhook in the S3 notification configuration, by its ARN:"
                + " arn:spillway:sqs:::NAME"},
        footer = {
                "%nExamples:", "  spillway webhook add photos https://hooks.example.com/photos",
                "  spillway webhook test photos", "  spillway webhook failures photos"})
public final class WebhookCommand extends ConsoleCommand {
    @Command(name = "add", description = {
            "Adds a webhook for the buckets of one account. Run it again to change the URL or token.",
            "Private addresses are refused without --allow-private, even if a host name resolves to one later."},
            footer = {
                    "%nExamples:", "  spillway webhook add photos https://hooks.example.com/photos --token-file token",
                    "  spillway webhook add indexer http://10.0.0.7:8080/events --allow-private --account research"})
    int add(@Parameters(paramLabel = "NAME", description = "1 to 63 letters, digits, - and _") String name,
            @Parameters(paramLabel = "URL", description = "The URL that receives events by POST.") String url,
            @Option(names = "--token-file", paramLabel = "FILE",
                    description = "A file with a token, which each event carries as \"Authorization: Bearer"
                            + " TOKEN\". It is read"
                            + " once and stored encrypted.") @Nullable Path token,
            @Option(names = "--account", paramLabel = "NAME", defaultValue = "default",
                    description = "The account whose buckets may use it (default: default). '*' is"
                            + " all accounts.") String account,
            @Option(names = "--allow-private", description = "Allow a private or loopback address.") boolean inside,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, Object> webhook = new HashMap<>(
                Map.of("name", name, "account", account, "url", url, "inside", inside));
        if (token != null) {
            webhook.put("token", readToken(token));
        }
        return answer.show(appliance, WebhookCalls.add(webhook),
                added -> "webhook " + added.name() + " is saved; test it with: spillway webhook test " + added.name()
                        + "\nits ARN for bucket notifications is " + added.arn() + "\n");
    }

    private String readToken(Path file) {
        try {
            String token = TextFile.read(file, "token file").strip();
            if (token.isEmpty() || token.contains("\n")) {
                throw new ParameterException(spec.commandLine(),
                        "--token-file " + file + " has to hold one line, the token");
            }
            return token;
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), "--token-file: " + e.getMessage(), e);
        }
    }

    @Command(name = "list", description = "Lists the webhooks and their delivery status.", footer = {"%nExample:",
            "  spillway webhook list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, WebhookCalls.list(), WebhookCommand::format);
    }

    @Command(name = "test", description = "Sends a test event. If the webhook accepts it, its alarms are cleared.",
            footer = {
                    "%nExample:", "  spillway webhook test photos"})
    int test(@Parameters(paramLabel = "NAME", description = "As webhook list shows it.") String name,
            @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(WebhookCalls.test(name));
        }
        out().println("webhook " + name + " accepted a test event");
        out().flush();
        return ExitCode.DONE;
    }

    @Command(name = "failures", description = {"Lists the last 100 events that were dropped for a webhook, and why.",
            "An event is dropped if the webhook rejects it for 30 minutes while accepting others, or if the"
                    + " backlog overflows."},
            footer = {
                    "%nExample:", "  spillway webhook failures photos"})
    int failures(@Parameters(paramLabel = "NAME", description = "As webhook list shows it.") String name,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, WebhookCalls.failures(name), WebhookCommand::format);
    }

    @Command(name = "remove", description = "Removes a webhook that no bucket uses.", footer = {"%nExample:",
            "  spillway webhook remove photos"})
    int remove(@Parameters(paramLabel = "NAME", description = "As webhook list shows it.") String name,
            @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(WebhookCalls.remove(name));
        }
        out().println("removed " + name);
        out().flush();
        return ExitCode.DONE;
    }

    private static String format(WebhookAnswer[] webhooks) {
        if (webhooks.length == 0) {
            return "no webhooks yet; add one with: spillway webhook add NAME URL\n";
        }
        TextTable table = new TextTable("NAME", "ACCOUNT", "URL", "DELIVERED", "STATE");
        for (WebhookAnswer webhook : webhooks) {
            table.add(webhook.name(), webhook.account(), webhook.url(), webhook.delivered(), webhook.problem() == null
                    ? webhook.waitingSeconds() > 1 ? webhook.waitingSeconds() + " s behind" : "up to date"
                    : webhook.problem());
        }
        return table.toString();
    }

    private static String format(FailureAnswer[] failures) {
        if (failures.length == 0) {
            return "no events were dropped\n";
        }
        TextTable table = new TextTable("TIME", "BUCKET", "EVENT", "REASON");
        for (FailureAnswer failure : failures) {
            table.add(failure.time(), failure.bucket(), failure.what(), failure.reason());
        }
        return table.toString();
    }
}
