package io.spillway.cli.config;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.ResourcesAnswer;
import io.spillway.admin.ResourcesAnswer.Differences;
import io.spillway.admin.call.ResourceCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.CommandClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "config", description = {"Keeps the appliance's settings in a folder, such as in git.",
        "The folder describes namespaces, accounts, targets, prices, webhooks, alerts, buckets, replication and"
                + " policies. See docs/guides/config.md."},
        footer = {
                "%nExamples:", "  spillway config export appliance", "  spillway config diff appliance",
                "  spillway config apply appliance"})
public final class ConfigCommand extends ConsoleCommand {
    private static final String FOLDER = "The configuration folder.";
    private static final String PRUNE = "Also remove the policies, prices, webhooks, alerts and optional settings"
            + " that the folder lacks.";

    @Command(description = "Writes a file for each resource. Secrets become references to variables.", footer = {
            "%nExample:", "  spillway config export appliance"})
    int export(@Parameters(paramLabel = "DIR", description = FOLDER) Path path,
            @Option(names = "--overwrite",
                    description = "Update an earlier export. Edits that were not applied are lost.") boolean overwrite,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        var folder = new ResourceFolder(path);
        try (AdminClient client = connect(appliance)) {
            if (!overwrite && !folder.isEmpty()) {
                throw new RefusedException(path + " is not empty; name a new folder, or add --overwrite");
            }
            ResourcesAnswer all = client.call(ResourceCalls.list());
            folder.write(all.resources());
            answer.print(AdminClient.write(all),
                    () -> "Exported " + Plural.count(all.resources().size(), "resource") + " to " + path + "\n"
                            + Paragraph.of("Not in the folder: secrets; node settings and price books; "
                                    + String.join("; ", all.omitted()) + "."));
        } catch (IOException e) {
            throw new RefusedException(
                    "the export to " + path + " is incomplete: " + e + "; name a folder that you may write");
        }
        return ExitCode.DONE;
    }

    @Command(description = {"Shows how the appliance differs from the folder, and changes nothing.",
            "Exits with 0 if they match, with 4 if they differ, and with 1 if the folder has errors."},
            footer = {
                    "%nExample:", "  spillway config diff appliance"})
    int diff(@Parameters(paramLabel = "DIR", description = FOLDER) Path path,
            @Option(names = "--prune", description = "Show what apply --prune would do.") boolean prune,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = connect(appliance)) {
            Differences found = new ConfigPlan(client, new ResourceFolder(path), prune,
                    err()).differences();
            out().print(answer.json() ? AdminClient.write(found) + "\n" : ConfigText.format(found));
            out().flush();
            return answer.concludeQuietly(
                    CommandClaims.FOLDER_MATCHES.assess(Instant.now()).require(CommandClaims.NO_DIFFERENCE,
                            found.matches(), "see the differences above; spillway config apply makes the changes"));
        }
    }

    @Command(description = {"Checks the whole folder, shows the changes, asks for confirmation and applies them.",
            "It never deletes a bucket, target, account or namespace. After a failure, run it again."},
            footer = {
                    "%nExamples:", "  spillway config apply appliance",
                    "  spillway config apply appliance --prune --yes"})
    int apply(@Parameters(paramLabel = "DIR", description = FOLDER) Path path,
            @Option(names = "--prune", description = PRUNE) boolean prune, @Mixin Confirmation confirmation,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        PrintWriter err = err();
        PrintWriter log = answer.json() ? err : out();
        try (AdminClient client = connect(appliance)) {
            var plan = new ConfigPlan(client, new ResourceFolder(path), prune, err);
            Differences found = plan.differences();
            log.append(ConfigText.format(found)).flush();
            if (found.steps() > 0) {
                confirmation.require("This applies " + Plural.count(found.steps(), "change") + ".");
                plan.apply(confirmation, log);
            }
            answer.print(AdminClient.write(found), () -> "");
        }
        return ExitCode.DONE;
    }

    private static AdminClient connect(ApplianceOptions appliance) throws Exception {
        AdminClient client = appliance.connect();
        if (!client.namespace().isDefault()) {
            client.close();
            throw new RefusedException(
                    "a folder describes all namespaces; leave out --namespace and SPILLWAY_NAMESPACE");
        }
        return client;
    }
}
