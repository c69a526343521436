package io.spillway.cli.access;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.spillway.admin.AdminClient;
import io.spillway.admin.NamespaceAnswer;
import io.spillway.admin.call.NamespaceCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "namespace", description = {
        "Creates, lists and deletes namespaces.",
        "Each has its own accounts, buckets, targets, policies and second site.",
        "Other commands select one with --namespace."},
        footer = {
                "%nExamples:", "  spillway namespace create lab --region eu-lab-1",
                "  spillway key create --account research --namespace lab"})
public final class NamespacesCommand extends ConsoleCommand {
    @Command(name = "create",
            description = "Creates a namespace. Run it again to change the given settings; an empty value clears one.",
            footer = {
                    "%nExample:", "  spillway namespace create lab --region eu-lab-1 --domain s3.lab.example.com"})
    int create(@Parameters(paramLabel = "NAME", description = "1 to 32 of a-z, 0-9 and -") String name,
            @Option(names = "--region", paramLabel = "REGION",
                    description = "The S3 region that its clients sign for"
                            + " (default: s3.region).") @Nullable String region,
            @Option(names = "--domain", paramLabel = "HOST",
                    description = "Its host name, for anonymous requests and websites.") @Nullable String domain,
            @Option(names = "--storage-policy", paramLabel = "NAME",
                    description = "Its default storage policy (default: the"
                            + " cluster's).") @Nullable String storagePolicy,
            @Option(names = "--slots", paramLabel = "SLOT", split = ",",
                    description = "Allow only storage policies that are confined"
                            + " to these slots.") @Nullable List<String> slots,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, @Nullable Object> fields = new HashMap<>();
        fields.put("name", name);
        fields.put("region", region);
        fields.put("domain", domain);
        fields.put("storagePolicy", storagePolicy);
        fields.put("slots", slots);
        return answer.show(appliance, NamespaceCalls.create(fields),
                made -> "namespace " + name + " is ready, in region "
                        + made.region() + "\nAdd an account with: spillway key create --account NAME --namespace "
                        + name + "\n");
    }

    @Command(name = "list", description = "Lists the namespaces with their settings, usage and replication.", footer = {
            "%nExample:", "  spillway namespace list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, NamespaceCalls.list(), NamespacesCommand::formatNamespaces);
    }

    @Command(name = "delete",
            description = "Deletes a namespace that has no accounts, targets, policies, webhooks or second site.",
            footer = {
                    "%nExample:", "  spillway namespace delete lab"})
    int delete(@Parameters(paramLabel = "NAME", description = "As namespace list shows it.") String name,
            @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(NamespaceCalls.remove(name));
        }
        out().println("removed namespace " + name);
        out().flush();
        return ExitCode.DONE;
    }

    private static String formatNamespaces(NamespaceAnswer[] namespaces) {
        TextTable table = new TextTable("NAME", "REGION", "DOMAIN", "STORAGE", "SLOTS", "BUCKETS", "SIZE",
                "REPLICATION");
        for (NamespaceAnswer one : namespaces) {
            table.add(one.name(), one.region(), Objects.requireNonNullElse(one.domain(), "-"), one.storagePolicy(),
                    one.slots().isEmpty() ? "all" : String.join(",", one.slots()), one.buckets(),
                    new DataSize(one.bytes()),
                    one.replication());
        }
        return table.toString();
    }
}
