package io.spillway.cli.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.spillway.admin.AccountAnswer.Share;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.BucketAnswer;
import io.spillway.admin.BucketsAnswer;
import io.spillway.admin.call.AccountCalls;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.QuotaText;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "bucket", description = "Lists buckets, and imports, exports or mounts their objects.", footer = {
        "%nExamples:", "  spillway bucket list", "  spillway bucket import /srv/archive archive --wait"})
public final class BucketCommand extends ConsoleCommand {
    @Command(description = "Lists the buckets of all accounts, as usage / quota. Noncurrent versions count.", footer = {
            "%nExample:", "  spillway bucket list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        List<BucketsAnswer.Bucket> buckets = new ArrayList<>();
        Assessment all;
        try (AdminClient client = appliance.connect()) {
            BucketsAnswer page = client.call(ObjectCalls.buckets());
            buckets.addAll(page.buckets());
            all = AssessmentAnswer.read(CommandClaims.REPORT_COMPLETE, page.assessment());
            while (page.next() != null) {
                page = client.call(ObjectCalls.buckets(Map.of("after", page.next())));
                buckets.addAll(page.buckets());
                all = all.and(AssessmentAnswer.read(CommandClaims.REPORT_COMPLETE, page.assessment()));
            }
        }
        answer.print(AdminClient.write(buckets), () -> formatBuckets(buckets));
        return answer.concludeQuietly(all);
    }

    private static String formatBuckets(List<BucketsAnswer.Bucket> buckets) {
        TextTable table = new TextTable("BUCKET", "ACCOUNT", "OBJECTS", "BYTES", "PROBLEM");
        for (BucketsAnswer.Bucket one : buckets) {
            if (one.problem() == null) {
                table.add(one.bucket(), one.account(), QuotaText.formatCount(new Share(one.objects(),
                        one.mostObjects())),
                        QuotaText.formatSize(new Share(one.bytes(), one.mostBytes())), "");
            } else {
                table.add(one.bucket(), one.account(), "?", "?", one.problem());
            }
        }
        return buckets.isEmpty()
                ? "no buckets; create one with an S3 client, or with: spillway bucket import\n"
                : table.toString();
    }

    @Command(name = "quota", description = {"Shows a bucket's usage and quota, or sets the quota.",
            "A limit is a number, or \"none\". Existing data is not affected."},
            footer = {"%nExamples:",
                    "  spillway bucket quota results", "  spillway bucket quota results --bytes 500GiB",
                    "  spillway bucket quota results --bytes none"})
    int quota(@Parameters(paramLabel = "BUCKET", description = "The bucket's name.") String bucket,
            @Option(names = "--objects", paramLabel = "N", description = "Objects.") @Nullable String objects,
            @Option(names = "--bytes", paramLabel = "SIZE",
                    description = "Bytes, such as 500GiB.") @Nullable String bytes,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> limits = QuotaText.parseLimits(spec, objects, bytes);
        try (AdminClient client = appliance.connect()) {
            answer.print(limits.isEmpty()
                    ? client.json(AccountCalls.bucketQuota(bucket))
                    : client.json(AccountCalls.setBucketQuota(bucket, limits)),
                    BucketAnswer.class, BucketCommand::formatQuota);
        }
        return ExitCode.DONE;
    }

    private static String formatQuota(BucketAnswer bucket) {
        TextTable table = new TextTable("BUCKET", "OBJECTS", "BYTES");
        table.add(bucket.bucket(), QuotaText.formatCount(bucket.objects()), QuotaText.formatSize(bucket.bytes()));
        return table.toString();
    }
}
