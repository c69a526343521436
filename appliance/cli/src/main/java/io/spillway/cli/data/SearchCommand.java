package io.spillway.cli.data;

import java.util.Map;
import java.util.Objects;

import io.spillway.admin.AdminClient;
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.call.S3Calls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.text.DataSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "search", description = {"Finds current objects by key or by tag.",
        "It scans the bucket's metadata and reads nothing from targets."},
        footer = {
                "%nExamples:", "  spillway object search photos tag:kind=image",
                "  spillway object search reports/2026/ invoice --json"})
public final class SearchCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "BUCKET[/PREFIX]", description = "Where to search.")
    private String path = "";

    @Parameters(index = "1", paramLabel = "TEXT",
            description = "Text that the key contains, tag:KEY, or tag:KEY=VALUE.")
    private String text = "";

    @Option(names = "--cursor", paramLabel = "CURSOR",
            description = "Continues a search that found more than 1,000 objects.")
    private String cursor = "";

    @Override
    public Integer call() throws Exception {
        String[] parts = path.split("/", 2);
        try (AdminClient client = appliance.connect()) {
            FolderAnswer found = client
                    .call(S3Calls.list(Map.of("bucket", parts[0], "prefix", parts.length > 1 ? parts[1] : "",
                            "view", "name", "search", text, "cursor", cursor, "limit", ListRequest.MAX_LIMIT)));
            answer.print(AdminClient.write(found), () -> text(found));
            return ExitCode.DONE;
        }
    }

    private static String text(FolderAnswer found) {
        if (found.objects().isEmpty()) {
            return "No object matches.\n";
        }
        TextTable table = new TextTable("KEY", "SIZE", "CLASS");
        found.objects().forEach(object -> table.add(object.key().replaceAll("\\p{Cc}", "?"),
                new DataSize(Objects.requireNonNullElse(object.size(), 0L)), object.storageClass()));
        return table + (found.cursor().isEmpty()
                ? ""
                : "More objects match; add --cursor " + Shell.quote(found.cursor()) + "\n");
    }
}
