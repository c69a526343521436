package io.spillway.cli.data;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.UsageAnswer;
import io.spillway.admin.call.AccountCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "usage", description = {
        "Shows usage by bucket and account. Noncurrent versions and delete markers are counted separately.",
        "Also shows how many of these bytes are stored only in targets.",
        "--recount counts all objects again, and reports and corrects wrong totals.",
        "Totals that are only out of date are refreshed within about ten seconds, and are not reported."},
        footer = {
                "%nExamples:", "  spillway bucket usage", "  spillway bucket usage --recount"})
public final class UsageCommand extends ClientCommand {
    @Option(names = "--recount", description = "Recount all objects, which takes a few seconds per ten million.")
    private boolean recount;

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            if (recount) {
                answer.print(client, AccountCalls.recount(), wrong -> wrong.length == 0
                        ? "all totals are correct\n"
                        : "these totals were wrong by the amounts shown, and are now corrected\n"
                                + table(List.of(wrong)));
            } else {
                answer.print(client, AccountCalls.usage(), UsageCommand::formatUsage);
            }
        }
        return ExitCode.DONE;
    }

    /** Formats the table of buckets, followed by the table of accounts. */
    private static String formatUsage(UsageAnswer[] buckets) {
        return buckets.length == 0
                ? "no buckets yet\n"
                : table(List.of(buckets)) + "\n" + table(UsageAnswer.byAccount(List.of(buckets)));
    }

    private static String table(List<UsageAnswer> rows) {
        boolean anyLost = rows.stream().anyMatch(row -> row.lostBytes() > 0);
        TextTable table = new TextTable("ACCOUNT", "BUCKET", "OBJECTS", "BYTES", "OLD VERSIONS", "OLD BYTES",
                "IN TARGETS ONLY" + (anyLost ? ", OR LOST" : ""));
        for (UsageAnswer row : rows) {
            table.add(row.account(), row.bucket(), row.objects(), formatSignedSize(row.bytes()), row.oldVersions(),
                    formatSignedSize(row.oldBytes()), formatBytesElsewhere(row));
        }
        return table.toString();
    }

    private static String formatBytesElsewhere(UsageAnswer row) {
        return row.onlyInTargets() == null
                ? "not counted yet"
                : Stream.concat(new TreeMap<>(row.onlyInTargets()).entrySet().stream(),
                        Stream.of(Map.entry("(lost)", row.lostBytes())).filter(lost -> lost.getValue() > 0))
                        .map(in -> in.getKey() + " " + formatSignedSize(in.getValue()))
                        .collect(Collectors.joining(", "));
    }

    /** Differences may be negative. */
    private static String formatSignedSize(long bytes) {
        return bytes < 0 ? "-" + new DataSize(-bytes) : new DataSize(bytes).toString();
    }
}
