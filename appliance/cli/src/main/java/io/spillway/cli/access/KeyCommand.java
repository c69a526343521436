package io.spillway.cli.access;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

import io.spillway.admin.AdminClient;
import io.spillway.admin.Call;
import io.spillway.admin.KeyAnswer;
import io.spillway.admin.KeyAnswer.NewKeyAnswer;
import io.spillway.admin.KeyTraceAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.MomentConverter;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.verdict.CommandClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "key", description = {"Manages S3 access keys, and admin, recovery and master keys.",
        "Changes take effect with the next request."},
        footer = {
                "%nExamples:", "  spillway key create --account research", "  spillway key list"})
public final class KeyCommand extends ConsoleCommand {
    @Command(name = "create", description = {"Creates an access key, and its account if that does not exist.",
            "The secret is printed only once."},
            footer = {"%nExamples:", "  spillway key create --account research",
                    "  spillway key create --account research >> ~/.aws/credentials",
                    "  spillway key create --account research --read-only --bucket results --prefix 2026/"
                            + " --expires 90d"})
    int create(
            @Option(names = "--account", required = true, paramLabel = "NAME",
                    description = "1 to 64 of a-z 0-9 . _ -") String account,
            @Option(names = "--read-only", description = "Allow only reading and listing.") boolean readOnly,
            @Option(names = "--bypass-governance",
                    description = "Also allow bypassing governance retention and removing"
                            + " legal holds.") boolean bypassGovernance,
            @Option(names = "--bucket", paramLabel = "NAME", defaultValue = "",
                    description = "Restrict the key to this bucket.") String bucket,
            @Option(names = "--prefix", paramLabel = "TEXT", defaultValue = "",
                    description = "With --bucket: restrict the key to this prefix.") String prefix,
            @Option(names = "--expires", paramLabel = "DURATION", defaultValue = "",
                    description = "The key stops working after this time, such as 90d.") String expires,
            @Option(names = "--scanner",
                    description = "Let policies ignore its reads, as for a backup tool or a"
                            + " virus scanner.") boolean scanner,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, Object> request = new HashMap<>(
                Map.of("account", account, "readOnly", readOnly, "bypassGovernance", bypassGovernance, "bucket", bucket,
                        "prefix", prefix, "expires", expires));
        request.values().removeIf(""::equals);
        if (scanner) {
            request.put("scanner", true);
        }
        return answer.show(appliance, AccessCalls.createKey(request), KeyCommand::format);
    }

    @Command(name = "list", description = "Lists the access keys of all accounts, without secrets.", footer = {
            "%nExamples:", "  spillway key list", "  spillway key list --json"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, AccessCalls.keys(), KeyCommand::format);
    }

    @Command(name = "disable", description = {"Disables a key until it is enabled again.",
            "What it has created stays; after a leak, use key revoke."},
            footer = {"%nExample:",
                    "  spillway key disable SPWYABCDEFGHIJKLMNOP"})
    int disable(@Parameters(paramLabel = "KEY", description = "The key's id.") String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return updateKey(AccessCalls.disableKey(id), appliance, answer);
    }

    @Command(name = "enable", description = "Enables a disabled or rotated key. An expired key stays invalid.",
            footer = {
                    "%nExample:", "  spillway key enable SPWYABCDEFGHIJKLMNOP"})
    int enable(@Parameters(paramLabel = "KEY", description = "The key's id.") String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return updateKey(AccessCalls.enableKey(id), appliance, answer);
    }

    @Command(name = "scanner", description = {"Marks a key as a scanner, whose reads policies ignore.",
            "They then count neither for object.reads nor for the idle time of objects and folders."},
            footer = {
                    "%nExamples:",
                    "  spillway key scanner SPWYABCDEFGHIJKLMNOP", "  spillway key scanner SPWYABCDEFGHIJKLMNOP --off"})
    int scanner(@Parameters(paramLabel = "KEY", description = "The key's id.") String id,
            @Option(names = "--off", description = "Count its reads again.") boolean off,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, off ? AccessCalls.unmarkScanner(id) : AccessCalls.markScanner(id),
                key -> "policies " + (key.scanner() ? "ignore" : "count") + " the reads of key " + key.accessKeyId()
                        + "\n");
    }

    private int updateKey(Call<KeyAnswer> call, ApplianceOptions appliance, AnswerOptions answer)
            throws Exception {
        return answer.show(appliance, call,
                key -> "key " + key.accessKeyId() + " of account " + key.account() + ": " + formatState(key) + "\n");
    }

    @Command(name = "rotate", description = {
            "Creates a new key with the permissions and expiry of an old one, and prints it once.",
            "The old key stays valid during the overlap, so that clients can switch."},
            footer = {"%nExamples:",
                    "  spillway key rotate SPWYABCDEFGHIJKLMNOP",
                    "  spillway key rotate SPWYABCDEFGHIJKLMNOP --overlap 1h"})
    int rotate(@Parameters(paramLabel = "KEY", description = "The old key's id.") String id,
            @Option(names = "--overlap", paramLabel = "DURATION", defaultValue = "7d",
                    description = "How long the old key still works (default: ${DEFAULT-VALUE}).") String overlap,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, AccessCalls.rotateKey(id, overlap), KeyCommand::format);
    }

    @Command(name = "delete", description = {"Deletes a key permanently. To suspend a key, disable it.",
            "What it has created stays; after a leak, use key revoke."},
            footer = {
                    "%nExample:", "  spillway key delete SPWYABCDEFGHIJKLMNOP"})
    int delete(@Parameters(paramLabel = "KEY", description = "The key's id.") String id,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, AccessCalls.deleteKey(id),
                key -> "key " + key.accessKeyId() + " of account " + key.account() + " is deleted\n");
    }

    static final class LeakOptions {
        @Parameters(paramLabel = "KEY", description = "The id of an account's or IAM user's key, also a deleted one.")
        private String id = "";
        @Option(names = "--since", paramLabel = "TIME", converter = MomentConverter.class,
                description = "Leave out what the key did before this time, "
                        + MomentConverter.FORMATS_HELP + ".")
        private Instant since = Instant.EPOCH;
    }

    @Command(name = "trace", description = "Lists the users, keys, roles and grants that come from a key.", footer = {
            "%nExample:",
            "  spillway key trace SPWYABCDEFGHIJKLMNOP --since 3d"})
    int trace(@Mixin LeakOptions leak, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        return answer.show(appliance, AccessCalls.traceKey(leak.id, leak.since), trace -> formatFindings(trace,
                leak.since));
    }

    @Command(name = "revoke", description = {
            "Disables a leaked key, and removes the users, keys, roles and grants that come from it.",
            "The exit code is 4 if something is left for you to review."},
            footer = {"%nExample:",
                    "  spillway key revoke SPWYABCDEFGHIJKLMNOP --since 3d"})
    int revoke(@Mixin LeakOptions leak, @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            if (!confirmation.isGiven()) {
                confirmation.require(formatFindings(client.call(AccessCalls.traceKey(leak.id, leak.since)), leak.since)
                        + "The key will be disabled. Removals cannot be undone; key trace --json saves the policies.");
            }
            String json = client.json(AccessCalls.revokeKey(leak.id, leak.since));
            KeyTraceAnswer result = AdminClient.read(json, KeyTraceAnswer.class);
            answer.print(json, () -> result.revocationNotice() + "\n" + formatFindings(result, leak.since));
            return answer.concludeQuietly(CommandClaims.CHANGE_COMPLETE, result.assessment());
        }
    }

    private static String formatFindings(KeyTraceAnswer trace, Instant since) {
        String scope = trace.scope(since);
        var text = new StringBuilder(scope.isEmpty() ? "" : scope + "\n");
        trace.sections().forEach((heading, findings) -> {
            text.append(heading).append(":\n");
            findings.forEach(finding -> text.append("  ").append(finding.subject()).append(": ").append(finding.what())
                    .append('\n'));
        });
        return text + trace.notTraced() + "\n";
    }

    /** Formats the key as a section of an AWS credentials file, so that it can be appended to one. */
    private static String format(NewKeyAnswer key) {
        return """
                [%s]
                aws_access_key_id = %s
                aws_secret_access_key = %s
                """.formatted(key.account(), key.accessKeyId(), key.secretAccessKey())
                + (key.warning().isEmpty() ? "" : "# " + key.warning() + "\n");
    }

    private static String format(KeyAnswer[] keys) {
        TextTable table = new TextTable("ACCOUNT", "ACCESS KEY", "STATE", "PERMISSIONS");
        for (KeyAnswer key : keys) {
            table.add(key.account(), key.accessKeyId(), formatState(key), key.describeRights());
        }
        return table.toString();
    }

    private static String formatState(KeyAnswer key) {
        String ends = key.ends();
        // The time is shown in UTC, truncated to the minute.
        String when = ends == null ? "" : ends.substring(0, 16).replace('T', ' ');
        return ends == null ? "active" : key.works() ? "active until " + when : "inactive since " + when;
    }
}
