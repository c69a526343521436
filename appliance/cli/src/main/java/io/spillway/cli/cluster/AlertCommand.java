package io.spillway.cli.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AlertChannelAnswer;
import io.spillway.admin.call.AlertCalls;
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

@Command(name = "alert", description = "Sends alarms by e-mail or to Slack-compatible webhooks.", footer = {
        "%nExample:", "  spillway alert test chat"})
public final class AlertCommand extends ConsoleCommand {
    @Command(name = "add", description = "Adds or replaces a channel.", footer = {"%nExample:",
            "  spillway alert add chat https://chat.example.com/hooks/TOKEN"})
    int add(@Parameters(paramLabel = "NAME", description = "The channel's name.") String name,
            @Parameters(paramLabel = "URL",
                    description = "A webhook, smtp://HOST (STARTTLS), smtps://HOST or smtp+plain://HOST.") String url,
            @Option(names = "--from", paramLabel = "ADDRESS", defaultValue = "",
                    description = "The sender of e-mail.") String from,
            @Option(names = "--to", paramLabel = "ADDRESSES", defaultValue = "",
                    description = "The recipients, separated by commas.") String to,
            @Option(names = "--user", paramLabel = "NAME", defaultValue = "",
                    description = "The SMTP login.") String user,
            @Option(names = "--password-file", paramLabel = "FILE",
                    description = "A file with the SMTP password, which is stored encrypted.") @Nullable Path password,
            @Option(names = "--allow-private", description = "Allow a private or loopback address.") boolean inside,
            @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(AlertCalls.add(Map.of("name", name, "url", url, "from", from, "to", to, "user", user,
                    "password", password == null ? "" : readPassword(password), "inside", inside)));
            out().println("saved channel " + name + "; test it with: spillway alert test " + name);
        }
        out().flush();
        return ExitCode.DONE;
    }

    @Command(name = "list", description = "Lists the channels.", footer = {"%nExample:", "  spillway alert list"})
    int list(@Mixin AnswerOptions answer, @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(client, AlertCalls.list(), AlertCommand::formatChannels);
        }
        out().flush();
        return ExitCode.DONE;
    }

    @Command(name = "history", description = "Lists recent deliveries.", footer = {"%nExample:",
            "  spillway alert history"})
    int history(@Mixin AnswerOptions answer, @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(client, AlertCalls.list(), AlertCommand::formatDeliveries);
        }
        out().flush();
        return ExitCode.DONE;
    }

    @Command(name = "test", description = "Sends a test message.", footer = {"%nExample:",
            "  spillway alert test chat"})
    int test(@Parameters(paramLabel = "NAME", description = "The channel's name.") String name,
            @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(AlertCalls.test(name));
            out().println("channel " + name + " accepted a test message");
        }
        out().flush();
        return ExitCode.DONE;
    }

    @Command(name = "remove", description = "Removes a channel.", footer = {"%nExample:",
            "  spillway alert remove chat"})
    int remove(@Parameters(paramLabel = "NAME", description = "The channel's name.") String name,
            @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(AlertCalls.remove(name));
            out().println("removed " + name);
        }
        out().flush();
        return ExitCode.DONE;
    }

    private String readPassword(Path file) {
        try {
            return TextFile.read(file, "password file").strip();
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), "--password-file: " + e.getMessage(), e);
        }
    }

    private static String formatChannels(AlertChannelAnswer[] channels) {
        TextTable table = new TextTable("NAME", "TYPE", "DESTINATION", "PROBLEM");
        for (AlertChannelAnswer channel : channels) {
            table.add(channel.name(), channel.type(), channel.destination(), channel.problem());
        }
        return channels.length == 0 ? "no channels yet; add one with: spillway alert add NAME URL\n" : table.toString();
    }

    private static String formatDeliveries(AlertChannelAnswer[] channels) {
        TextTable table = new TextTable("TIME", "CHANNEL", "MESSAGE", "RESULT");
        for (var sent : AlertChannelAnswer.history(channels)) {
            table.add(sent.time(), sent.channel(), sent.subject(), sent.error().isEmpty() ? "delivered" : sent.error());
        }
        return table.toString();
    }
}
