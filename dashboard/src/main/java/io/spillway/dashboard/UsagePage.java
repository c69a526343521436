package io.spillway.dashboard;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.JteusageGenerated;
import gg.jte.generated.precompiled.part.JterecountGenerated;
import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AccountAnswer;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BucketsAnswer;
import io.spillway.admin.UsageAnswer;
import io.spillway.admin.call.AccountCalls;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.dashboard.Places.Part;

/** Serves the page of usage and quotas by account and bucket. */
@Controller("/usage")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class UsagePage {
    @Get
    HttpResponse<String> usage(HttpRequest<?> request, @Nullable @QueryValue String after)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        List<UsageAnswer> held = List.of(visit.call(AccountCalls.usage()));
        BucketsAnswer page = visit.call(ObjectCalls.buckets(after == null ? Map.of() : Map.of("after", after)));
        Usage usage = Usage.of(held, List.of(visit.call(AccountCalls.list())), page,
                Places.of(visit));
        return Visit.renderHtml(out -> JteusageGenerated.render(out, null, visit, usage));
    }

    @Post("/recount")
    HttpResponse<String> recount(HttpRequest<?> request) throws UnreachableException, RefusedException {
        List<UsageAnswer> wrong = List.of(PageAccess.currentVisit(request).call(AccountCalls.recount()));
        return Visit.renderHtml(out -> JterecountGenerated.render(out, null, wrong));
    }

    /** Changes the limits that were filled in. */
    @Post("/account")
    HttpResponse<String> limitAccount(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AccountCalls.setQuota(form.getOrDefault("account", ""),
                parseLimits(form, "buckets", "objects", "bytes", "uploads")));
        return Visit.reloadPage();
    }

    @Post("/bucket")
    HttpResponse<String> limitBucket(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(
                AccountCalls.setBucketQuota(form.getOrDefault("bucket", ""), parseLimits(form, "objects", "bytes")));
        return Visit.reloadPage();
    }

    /** People write 5 TiB; the API wants the number. */
    private static Map<String, String> parseLimits(Map<String, String> form, String... names) throws RefusedException {
        Map<String, String> limits = Visit.nonBlankFields(form, names);
        String bytes = limits.getOrDefault("bytes", "");
        if (bytes.matches("\\d.*")) {
            try {
                limits.put("bytes", Long.toString(DataSize.parse(bytes).bytes()));
            } catch (IllegalArgumentException e) {
                throw new RefusedException("\"" + bytes + "\" is not a size: " + e.getMessage(), 400);
            }
        }
        if (limits.isEmpty()) {
            throw new RefusedException("Enter at least one limit.", 400);
        }
        return limits;
    }

    /** Describes the correction made to a bucket's usage figures. */
    public static String describeCorrection(UsageAnswer wrong) {
        return Words.list(Stream.of(formatDifference(wrong.objects(), "object"), formatDifference(wrong.oldVersions(),
                "old version"),
                formatSizeDifference(wrong.bytes() + wrong.oldBytes())).filter(text -> !text.isEmpty()).toList());
    }

    private static String formatDifference(long number, String thing) {
        return number == 0
                ? ""
                : String.format(Locale.ROOT, "%+,d %s%s", number, thing, Math.abs(number) == 1 ? "" : "s");
    }

    private static String formatSizeDifference(long bytes) {
        return bytes == 0 ? "" : (bytes < 0 ? "-" : "+") + Words.size(Math.abs(bytes));
    }

    /**
     * The view model of the Usage page.
     *
     * @param accounts the usage by account, without accounts that have no bucket
     * @param buckets the usage by bucket
     * @param page the buckets shown, with their quotas
     */
    public record Usage(Map<String, Held> accounts, Map<String, Held> buckets, List<AccountAnswer> limits,
            BucketsAnswer page, Places places) {
        static Usage of(List<UsageAnswer> held, List<AccountAnswer> limits, BucketsAnswer page, Places places) {
            return new Usage(
                    UsageAnswer.byAccount(held).stream().collect(Collectors.toMap(UsageAnswer::account, Held::new)),
                    held.stream().collect(Collectors.toMap(UsageAnswer::bucket, Held::new)), limits, page, places);
        }

        public Held all() {
            return Held.total(accounts.values().stream().map(Held::usage).toList());
        }

        public Held of(AccountAnswer account) {
            return accounts.getOrDefault(account.account(), new Held(emptyUsage(account.account())));
        }

        /** Returns a bucket's usage, or zero if it is too new to have been counted. */
        public Held of(BucketsAnswer.Bucket bucket) {
            return buckets.getOrDefault(bucket.bucket(), new Held(emptyUsage(bucket.account())));
        }

        private static UsageAnswer emptyUsage(String account) {
            return new UsageAnswer(account, UsageAnswer.ALL, 0, 0, 0, 0, Map.of(), 0);
        }
    }

    /** Formats the usage of a bucket, an account or all accounts. */
    public record Held(UsageAnswer usage) {
        static Held total(List<UsageAnswer> all) {
            return new Held(all.stream().reduce(Usage.emptyUsage(""), UsageAnswer::plus));
        }

        public String objects() {
            return Words.count(usage.objects(), "object") + (usage.oldVersions() == 0
                    ? ""
                    : " and " + Words.count(usage.oldVersions(), "noncurrent version"));
        }

        /** Returns the bytes of all versions. */
        public long bytes() {
            return usage.bytes() + usage.oldBytes();
        }

        /**
         * Splits the bytes by location, counting data that is also local as local. The list is empty while targets are
         * being counted.
         */
        public List<Part> parts() {
            if (usage.onlyInTargets() == null) {
                return List.of();
            }
            List<Part> parts = new ArrayList<>(usage.onlyInTargets().entrySet().stream()
                    .sorted(Map.Entry.comparingByKey()).map(in -> new Part(in.getKey(), in.getValue())).toList());
            long away = parts.stream().mapToLong(Part::bytes).sum();
            parts.addFirst(new Part(null, Math.max(0, bytes() - away - usage.lostBytes())));
            if (usage.lostBytes() > 0) {
                parts.add(new Part(Places.LOST, usage.lostBytes()));
            }
            return List.copyOf(parts);
        }
    }

    /** Describes an account's quotas, or returns an empty string if it has none. */
    public static String describeQuota(AccountAnswer account) {
        return describeQuota(account.bytes().may(), account.objects().may(), Stream.of(
                formatLimit(account.buckets().may(), "bucket"),
                formatLimit(account.uploads().may(), "open upload")));
    }

    /** Describes a bucket's quotas, or returns an empty string if it has none. */
    public static String describeQuota(BucketsAnswer.Bucket bucket) {
        return describeQuota(bucket.mostBytes(), bucket.mostObjects(), Stream.of());
    }

    private static String describeQuota(@Nullable Long bytes, @Nullable Long objects, Stream<String> more) {
        return Words
                .list(Stream.concat(Stream.of(bytes == null ? "" : Words.size(bytes), formatLimit(objects, "object")),
                        more).filter(text -> !text.isEmpty()).toList());
    }

    private static String formatLimit(@Nullable Long most, String thing) {
        return most == null ? "" : Words.count(most, thing);
    }
}
