package io.spillway.cli.data;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.ExpiredAnswer;
import io.spillway.admin.ExpiredAnswer.Aside;
import io.spillway.admin.ExpiredAnswer.BroughtBack;
import io.spillway.admin.ExpiredAnswer.Dropped;
import io.spillway.admin.ExpiredAnswer.Expired;
import io.spillway.admin.ExpiredAnswer.Held;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.ObjectList;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.cluster.api.verdict.Result;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "expired", description = {"Lists and restores objects that policy rules have expired.",
        "Expired objects can be restored for 7 days, even in unversioned buckets."},
        footer = {
                "%nExamples:", "  spillway object expired list videos",
                "  spillway object expired restore videos raw/a.mov",
                "  spillway object expired allow videos"})
public final class ExpiredCommand extends ConsoleCommand {
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm")
            .withZone(ZoneId.systemDefault());
    private static final ObjectList<Expired> OBJECTS = new ObjectList<>(ExpiredCommand::format, Expired::bytes,
            "no expired objects can be restored", "restorable");

    private static String format(Expired gone) {
        return "%s (%s, version %s)%n    expired %s by rule \"%s\" of policy %s; restorable until %s%n".formatted(
                PrintableWriter.line(gone.key()), new DataSize(gone.bytes()), gone.version(),
                TIME_FORMAT.format(gone.at()),
                gone.rule(),
                gone.policy(),
                TIME_FORMAT.format(gone.until()));
    }

    private static String format(Aside[] buckets) {
        if (buckets.length == 0) {
            return "no expired objects use space\n";
        }
        TextTable table = new TextTable("BUCKET", "DELETED OBJECTS", "BYTES");
        for (Aside bucket : buckets) {
            table.add(bucket.bucket(), bucket.objects(), new DataSize(bucket.bytes()));
        }
        return table + "\n" + Paragraph.of(
                "They use space for 7 days, here or in targets. To free it sooner: spillway object expired drop"
                        + " BUCKET --all");
    }

    @Command(description = {"Lists the expired objects that can be restored, and until when.",
            "Also shows whether the brake (the limit on mass deletion) blocks a policy in this bucket."
                    + " Without a bucket, lists the buckets in which deleted objects use space."},
            footer = {
                    "%nExamples:", "  spillway object expired list",
                    "  spillway object expired list videos --prefix raw/"})
    int list(@Parameters(arity = "0..1", paramLabel = "BUCKET", description = "The bucket.") @Nullable String bucket,
            @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys with this prefix.") String prefix,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        if (bucket == null) {
            return answer.show(appliance, ObjectCalls.expiredBuckets(), ExpiredCommand::format);
        }
        Set<Held> held = new LinkedHashSet<>();
        try (AdminClient client = appliance.connect()) {
            OBJECTS.print(out(), answer, prefix == null ? Map.of() : Map.of("prefix", prefix), from -> {
                ExpiredAnswer page = client.call(ObjectCalls.expired(bucket, from));
                held.addAll(page.held());
                return new ObjectList.Page<>(page.objects(), page.next());
            });
        }
        if (!answer.json()) {
            held.forEach(each -> out().print(Paragraph.of("The brake has blocked policy " + each.policy()
                    + " in this bucket since " + TIME_FORMAT.format(each.since())
                    + ". If the deletions are intended: spillway object expired allow " + bucket)));
            out().flush();
        }
        return ExitCode.DONE;
    }

    @Command(description = {"Restores expired objects, and exempts them from rules for 30 days.",
            "A newer object at the same key stays, and the exit code is 4: delete or rename that one first."},
            footer = {
                    "%nExamples:", "  spillway object expired restore videos raw/a.mov",
                    "  spillway object expired restore videos --prefix raw/",
                    "  spillway object expired restore videos --all --rule \"old exports\""})
    int restore(@Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "One object.") String key,
            @Option(names = "--prefix", paramLabel = "TEXT",
                    description = "All objects with this key prefix.") String prefix,
            @Option(names = "--rule", paramLabel = "NAME",
                    description = "Only objects that this rule expired.") String rule,
            @Option(names = "--version-id", paramLabel = "ID",
                    description = "Only this noncurrent version of KEY.") String version,
            @Option(names = "--all", description = "All such objects in the bucket.") boolean all,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> wanted = selectionQuery(key, prefix, rule, version, all);
        long objects = 0;
        long bytes = 0;
        List<String> taken = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        List<Assessment> pages = new ArrayList<>();
        try (AdminClient client = appliance.connect()) {
            BroughtBack page;
            do {
                page = client.call(ObjectCalls.restoreExpired(bucket, wanted));
                objects += page.objects();
                bytes += page.bytes();
                taken.addAll(page.taken());
                lost.addAll(page.lost());
                pages.add(AssessmentAnswer.read(CommandClaims.SELECTION_CHANGED, page.assessment()));
                if (page.next() != null) {
                    wanted.put("from", page.next());
                }
            } while (page.next() != null);
        }
        BroughtBack whole = new BroughtBack(objects, bytes, taken, lost, null, joinPages(pages));
        answer.print(AdminClient.write(whole), () -> format(bucket, whole));
        return answer.concludeQuietly(CommandClaims.SELECTION_CHANGED, whole.assessment());
    }

    /** Combines the verdicts of all pages. The selection is empty only if it has matched nothing on every page. */
    private static AssessmentAnswer joinPages(List<Assessment> pages) {
        return AssessmentAnswer
                .of(pages.stream().filter(page -> !(page.result(JobClaims.SCOPE) instanceof Result.Failed))
                        .reduce(Assessment::and).orElse(pages.getLast()));
    }

    /** Builds the query from an explicit selection, so that a forgotten argument never selects everything. */
    private static Map<String, String> selectionQuery(@Nullable String key, @Nullable String prefix,
            @Nullable String rule,
            @Nullable String version, boolean all) throws RefusedException {
        if ((key == null ? 0 : 1) + (prefix == null ? 0 : 1) + (all ? 1 : 0) != 1 && (rule == null || key != null
                || prefix != null || all)) {
            throw new RefusedException("select the objects: a KEY, --prefix, --rule or --all");
        }
        if (version != null && key == null) {
            throw new RefusedException("--version-id needs the KEY too");
        }
        Map<String, String> wanted = new HashMap<>();
        for (@Nullable
        String[] each : new @Nullable String[][]{{"key", key}, {"prefix", prefix}, {"rule", rule},
                {"version", version}}) {
            if (each[1] != null) {
                wanted.put(String.valueOf(each[0]), String.valueOf(each[1]));
            }
        }
        return wanted;
    }

    @Command(description = {
            "Permanently deletes expired objects before their 7 days are over, to free space.",
            "In a versioned bucket, an object behind a delete marker stays: delete that version by its id, with"
                    + " any S3 client."},
            footer = {
                    "%nExamples:", "  spillway object expired drop videos raw/a.mov",
                    "  spillway object expired drop videos --all --rule \"old exports\""})
    int drop(@Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "One object.") String key,
            @Option(names = "--prefix", paramLabel = "TEXT",
                    description = "All objects with this key prefix.") String prefix,
            @Option(names = "--rule", paramLabel = "NAME",
                    description = "Only objects that this rule expired.") String rule,
            @Option(names = "--version-id", paramLabel = "ID",
                    description = "Only this noncurrent version of KEY.") String version,
            @Option(names = "--all", description = "All such objects in the bucket.") boolean all,
            @Mixin Confirmation confirmation,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> wanted = selectionQuery(key, prefix, rule, version, all);
        confirmation.require("These objects cannot be restored afterwards.");
        long objects = 0;
        long bytes = 0;
        long marked = 0;
        List<Assessment> pages = new ArrayList<>();
        try (AdminClient client = appliance.connect()) {
            Dropped page;
            do {
                page = client.call(ObjectCalls.dropExpired(bucket, wanted));
                objects += page.objects();
                bytes += page.bytes();
                marked += page.marked();
                pages.add(AssessmentAnswer.read(CommandClaims.SELECTION_CHANGED, page.assessment()));
                if (page.next() != null) {
                    wanted.put("from", page.next());
                }
            } while (page.next() != null);
        }
        Dropped whole = new Dropped(objects, bytes, marked, null, joinPages(pages));
        answer.print(AdminClient.write(whole),
                () -> "removed: %,d, with %s%n".formatted(whole.objects(), new DataSize(whole.bytes()))
                        + (whole.marked() == 0
                                ? ""
                                : Paragraph
                                        .of("still there: %,d behind delete markers; delete these versions by their ids"
                                                .formatted(whole.marked()))));
        return answer.concludeQuietly(CommandClaims.SELECTION_CHANGED, whole.assessment());
    }

    private static String format(String bucket, BroughtBack back) {
        StringBuilder text = new StringBuilder(back.objects() == 0 && back.taken().isEmpty() && back.lost().isEmpty()
                ? ("nothing was restored: no such object has expired; see what has with: spillway object"
                        + " expired list %s%n")
                        .formatted(bucket)
                : "restored: %,d, with %s%n".formatted(back.objects(), new DataSize(back.bytes())));
        back.taken()
                .forEach(key -> text.append("not restored, because a newer object has the key: %s%n".formatted(key)));
        back.lost()
                .forEach(key -> text
                        .append("not restored, because its data was lost with a former node: %s%n".formatted(key)));
        return text.toString();
    }

    @Command(description = {
            "Releases the brake, so that rules may expire more than the policy's share of the bucket within 24 hours.",
            "Check first: \"spillway object explain BUCKET/KEY\" shows why a rule expires an object."},
            footer = {
                    "%nExamples:",
                    "  spillway object expired allow videos", "  spillway object expired allow videos --for 7d"})
    int allow(@Parameters(paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Option(names = "--for", paramLabel = "DURATION",
                    description = "For how long (default: one day, and at least until after the"
                            + " policy's next run).") String duration,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> time = duration == null ? Map.of() : Map.of("time", duration);
        return answer.show(appliance, ObjectCalls.allowExpiry(bucket, time), letGo -> letGo.held().isEmpty()
                ? "the brake blocks nothing in bucket %s%n".formatted(bucket)
                : ("allowed until %s; the objects expire when the policy runs next, or now with: spillway"
                        + " policy run %s%n")
                        .formatted(TIME_FORMAT.format(letGo.until()),
                                letGo.held().getFirst().policy().split(":")[0]));
    }
}
