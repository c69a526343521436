package io.spillway.cli.access;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AuditAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cluster.api.verdict.CommandClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "audit", description = {"Shows the audit log: the admin and IAM changes of all nodes, newest first.",
        "The exit code is 4 if a node does not answer, since entries may then be missing."},
        footer = {"%nExamples:",
                "  spillway cluster audit",
                "  spillway cluster audit --search SPWYABCDEFGHIJKLMNOP --limit 1000"})
public final class AuditLogCommand extends ClientCommand {
    @Option(names = "--limit", paramLabel = "COUNT", defaultValue = "100",
            description = "Show at most this many entries (default: ${DEFAULT-VALUE}).")
    private int limit;
    @Option(names = "--search", paramLabel = "TEXT", description = "Only entries that contain this text.")
    private String search = "";

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            String json = client.json(ClusterCalls
                    .auditLog(search.isEmpty() ? Map.of("limit", limit) : Map.of("limit", limit, "search", search)));
            AuditAnswer log = AdminClient.read(json, AuditAnswer.class);
            List<String> unread = Objects.requireNonNullElse(log.unreadNodes(), List.of());
            unread.forEach(node -> answer
                    .printNotice("Node " + node + " does not answer; entries that it has not passed on are missing."));
            if (log.changes().size() == limit) {
                answer.printNotice("The limit of " + limit + " is reached; raise --limit to see any older entries.");
            }
            answer.print(json,
                    () -> log.changes().isEmpty()
                            ? "no entries\n"
                            : log.changes().stream().map(AuditLogCommand::formatEntry).collect(Collectors.joining()));
            return answer.concludeQuietly(CommandClaims.REPORT_COMPLETE, log.assessment());
        }
    }

    private static String formatEntry(AuditAnswer.Change change) {
        return "%s %s from %s\n  %s%s: %s\n".formatted(change.time(), change.who(), change.client(), change.what(),
                change.on().isEmpty() ? "" : " (" + change.on() + ")", change.result());
    }
}
