package io.spillway.cli.access;

import java.util.Map;

import io.spillway.admin.AccountAnswer;
import io.spillway.admin.AccountAnswer.RemovedAccountAnswer;
import io.spillway.admin.AdminClient;
import io.spillway.admin.RecoveryAnswer.ShredAnswer;
import io.spillway.admin.call.AccountCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.QuotaText;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.verdict.SiteClaims;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "account", description = "Manages accounts, their quotas and IAM identities.", footer = {
        "%nExamples:", "  spillway account list", "  spillway account quota research --bytes 5TiB"})
public final class AccountCommand extends ConsoleCommand {
    @Command(name = "list", description = {"Lists accounts, as usage / quota.",
            "To create an account, create a key for it: see \"spillway key create\"."},
            footer = {"%nExamples:",
                    "  spillway account list", "  spillway account list --json"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, AccountCalls.list(), AccountCommand::format);
    }

    @Command(name = "quota", description = {"Sets an account's quotas. Existing data is not affected.",
            "A limit is a number, \"none\", or \"default\" for the configured value."},
            footer = {
                    "%nExamples:", "  spillway account quota research --bytes 5TiB --objects 1000000",
                    "  spillway account quota research --buckets none"})
    int quota(@Parameters(paramLabel = "ACCOUNT", description = "The account's name.") String account,
            @Option(names = "--buckets", paramLabel = "N", description = "Buckets.") @Nullable String buckets,
            @Option(names = "--objects", paramLabel = "N",
                    description = "Objects in all its buckets.") @Nullable String objects,
            @Option(names = "--bytes", paramLabel = "SIZE",
                    description = "Bytes in all its buckets, such as 5TiB.") @Nullable String bytes,
            @Option(names = "--uploads", paramLabel = "N",
                    description = "Open multipart uploads.") @Nullable String uploads,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> limits = QuotaText.parseLimits(spec, objects, bytes);
        if (buckets != null) {
            limits.put("buckets", buckets);
        }
        if (uploads != null) {
            limits.put("uploads", uploads);
        }
        if (limits.isEmpty()) {
            throw new ParameterException(spec.commandLine(),
                    "specify a limit: --buckets, --objects, --bytes or --uploads");
        }
        return answer.show(appliance, AccountCalls.setQuota(account, limits), changed -> format(changed));
    }

    @Command(name = "delete", description = {"Deletes an account that has no buckets, with all its access keys.",
            "Asks for confirmation."}, footer = {"%nExamples:", "  spillway account delete research"})
    int delete(@Parameters(paramLabel = "ACCOUNT", description = "The account's name.") String account,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.require("Account " + account
                    + " will be removed, and its access keys stop working. An account that has buckets is"
                    + " not removed.");
            RemovedAccountAnswer first = client.call(AccountCalls.remove(account, AccountCalls.START));
            String next = first.next();
            while (next != null) {
                next = client.call(AccountCalls.remove(account, next)).next();
            }
            answer.print(AdminClient.write(new RemovedAccountAnswer(first.account(), first.keys(), null)),
                    () -> "removed account %s; access keys deleted: %d%n".formatted(first.account(), first.keys()));
        }
        return ExitCode.DONE;
    }

    @Command(name = "shred", description = {
            "Destroys an account's encryption key: its objects in encrypted targets, and the backups of"
                    + " its buckets there, become permanently unreadable.",
            "So do its SSE-S3 and SSE-KMS objects, local ones included, unless their keys are in Vault.",
            "Its access keys, object names and other local data remain. Asks for confirmation.",
            "It is refused while an object of the account is locked (S3 object lock).",
            "The exit code is 4 until every target and the other site confirm. Repeat the command then."},
            footer = {
                    "%nExamples:", "  spillway account shred research"})
    int shred(@Parameters(paramLabel = "ACCOUNT", description = "The account's name.") String account,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.requireWord("All objects of account " + account
                    + " that use the built-in key store (SSE-S3, SSE-KMS) or"
                    + " that are stored only in encrypted targets will be lost permanently. No backup or recovery"
                    + " key can restore them.", account);
            String answered = client.json(AccountCalls.shred(account));
            ShredAnswer shredded = AdminClient.read(answered, ShredAnswer.class);
            answer.print(answered, () -> format(shredded));
            return answer.conclude(SiteClaims.ERASED, shredded.assessment());
        }
    }

    private static String format(ShredAnswer shredded) {
        return "the encryption key of account " + shredded.account() + " is destroyed here\n"
                + Paragraph.of("Its data on the local disks stays readable, unless it used the built-in key store"
                        + " (SSE-S3, SSE-KMS)"
                        + (shredded.plain().isEmpty()
                                ? ""
                                : ", and so does its data in targets without encryption: "
                                        + String.join(", ", shredded.plain()))
                        + ". Delete those objects to be rid of them.");
    }

    private static String format(AccountAnswer... accounts) {
        TextTable table = new TextTable("ACCOUNT", "BUCKETS", "OBJECTS", "BYTES", "OPEN UPLOADS");
        for (AccountAnswer account : accounts) {
            table.add(account.account(), QuotaText.formatCount(account.buckets()),
                    QuotaText.formatCount(account.objects()),
                    QuotaText.formatSize(account.bytes()), QuotaText.formatCount(account.uploads()));
        }
        return table.toString();
    }
}
