package io.spillway.dashboard.objects;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.objects.JtebucketsGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AccountAnswer;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BucketsAnswer;
import io.spillway.admin.S3Answer;
import io.spillway.admin.UsageAnswer;
import io.spillway.admin.call.AccountCalls;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.admin.call.S3Calls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.PageAccess.ForTenants;
import io.spillway.dashboard.Visit;
import org.jspecify.annotations.Nullable;

import static io.spillway.admin.AdminClient.encode;

/** Lists, creates and deletes buckets. */
@Controller("/objects")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class BucketPages {
    /**
     * The list of buckets. A tenant gets only names.
     *
     * @param problem why a tenant cannot list its buckets; empty if it can
     */
    public record BucketList(List<Row> rows, List<String> accounts, S3Answer.S3Endpoint endpoint, @Nullable String next,
            String problem) {}

    /** A bucket. Its usage is null until it has been counted. */
    public record Row(String name, BucketsAnswer.@Nullable Bucket bucket, @Nullable UsageAnswer usage) {}

    /** {@code find} is a bucket, or bucket/prefix. */
    @Get
    @ForTenants
    HttpResponse<String> list(HttpRequest<?> request, @Nullable @QueryValue String after,
            @Nullable @QueryValue String find) throws UnreachableException, RefusedException {
        if (find != null && !find.isBlank()) {
            String[] parts = find.strip().split("/", 2);
            return HttpResponse.seeOther(URI.create(Folder.at(parts[0], parts.length > 1 ? parts[1] : "").link()));
        }
        Visit visit = PageAccess.currentVisit(request);
        S3Answer.S3Endpoint endpoint = visit.call(S3Calls.endpoint(""));
        BucketList list = visit.isTenant()
                ? listTenantBuckets(visit, endpoint)
                : listAllBuckets(visit, endpoint,
                        after);
        return Visit.renderHtml(out -> JtebucketsGenerated.render(out, null, visit, list));
    }

    private static BucketList listAllBuckets(Visit visit, S3Answer.S3Endpoint endpoint, @Nullable String after)
            throws UnreachableException, RefusedException {
        BucketsAnswer page = visit.call(ObjectCalls.buckets(after == null ? Map.of() : Map.of("after", after)));
        Map<String, UsageAnswer> usage = new HashMap<>();
        Stream.of(visit.call(AccountCalls.usage())).forEach(bucket -> usage.put(bucket.bucket(), bucket));
        return new BucketList(
                page.buckets().stream().map(bucket -> new Row(bucket.bucket(), bucket, usage.get(bucket.bucket())))
                        .toList(),
                Stream.of(visit.call(AccountCalls.list())).map(AccountAnswer::account).toList(), endpoint, page.next(),
                "");
    }

    private static BucketList listTenantBuckets(Visit visit, S3Answer.S3Endpoint endpoint)
            throws UnreachableException, RefusedException {
        try {
            return new BucketList(visit.call(S3Calls.read("", "")).texts("Name").stream()
                    .map(name -> new Row(name, null, null)).toList(), List.of(), endpoint, null, "");
        } catch (RefusedException e) {
            if (e.status() != HttpStatus.FORBIDDEN.getCode()) {
                throw e;
            }
            return new BucketList(List.of(), List.of(), endpoint, null,
                    "This key may not list buckets (s3:ListAllMyBuckets). Open one by name.");
        }
    }

    @Post
    @ForTenants
    HttpResponse<String> create(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        String bucket = form.getOrDefault("bucket", "").strip();
        if (exists(visit, bucket)) {
            throw new RefusedException("Bucket " + bucket + " already exists; choose another name.", 409);
        }
        visit.execute(S3Calls
                .send(Map.of("method", "PUT", "bucket", bucket, "account", form.getOrDefault("account", ""), "headers",
                        Visit.nonBlankFields(form, "x-spillway-storage-policy", "x-amz-bucket-object-lock-enabled"))));
        if (form.containsKey("versioning")) {
            try {
                visit.execute(S3Calls.send("PUT", bucket, "", "versioning", BucketDocuments.versioningXml("Enabled")));
            } catch (RefusedException e) {
                throw new RefusedException("The bucket was created, but without versioning: " + e.getMessage(),
                        e.status());
            }
        }
        return Visit.redirectTo("/objects/" + encode(bucket));
    }

    /** S3 reports success when an owner creates its bucket again. */
    private static boolean exists(Visit visit, String bucket) throws UnreachableException {
        try {
            visit.execute(Folder.at(bucket, "").listingCall(1));
            return true;
        } catch (RefusedException _) {
            return false;
        }
    }

    @Post("/{bucket}/remove")
    @ForTenants
    HttpResponse<String> remove(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(S3Calls.send("DELETE", bucket, "", "", ""));
        return Visit.redirectTo("/objects");
    }
}
