package io.spillway.dashboard.protect;

import java.io.InputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import gg.jte.generated.precompiled.protect.JtebucketGenerated;
import gg.jte.generated.precompiled.protect.JtepastGenerated;
import gg.jte.generated.precompiled.protect.JtepreviewGenerated;
import gg.jte.generated.precompiled.protect.JteprotectionGenerated;
import gg.jte.generated.precompiled.protect.JterollbackGenerated;
import gg.jte.generated.precompiled.protect.JteunreachedGenerated;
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
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.RollbackAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.admin.call.S3Calls;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Preview;
import io.spillway.dashboard.Visit;
import io.spillway.policy.TimeText;

/**
 * Serves the pages of bucket protection, history and rollback. Their URLs have the bucket's qualified name, because
 * alarms of all namespaces link to them.
 */
@Controller("/protection")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class ProtectionPages {
    /** The page of a bucket in the visit's namespace. */
    public static String link(Visit visit, String bucket) {
        return "/protection/" + (visit.namespace().isDefault() ? "" : visit.namespace().value() + "~")
                + AdminClient.encode(NamespaceName.local(bucket));
    }

    @Get
    HttpResponse<String> list(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        ProtectionAnswer.Summary summary = visit.call(ProtectionCalls.summary());
        StatusAnswer.Protection all = visit.call(ClusterCalls.status()).protection();
        return Visit.renderHtml(
                out -> JteprotectionGenerated.render(out, null, visit, summary, all == null ? "" : all.exposed()));
    }

    @Get("/{bucket}")
    HttpResponse<String> bucket(HttpRequest<?> request, @PathVariable String bucket,
            @QueryValue(defaultValue = "day") String range) throws UnreachableException, RefusedException {
        Visit visit = visitInBucketNamespace(request, bucket);
        ProtectionAnswer answer = visit.call(ProtectionCalls.show(bucket));
        ChangeChart chart = ChangeChart.of(visit, answer, range, Instant.now());
        boolean selected = visit.namespace().equals(PageAccess.currentVisit(request).namespace());
        return Visit.renderHtml(out -> JtebucketGenerated.render(out, null, visit, answer, chart, selected));
    }

    @Get("/{bucket}/objects")
    HttpResponse<String> objects(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = visitInBucketNamespace(request, bucket);
        var folder = new PastFolder(link(visit, bucket), parseTime(queryParameter(request, "asOf")),
                queryParameter(request, "prefix"));
        Map<String, String> wanted = new HashMap<>(Map.of("asOf", folder.asOf().toString(), "prefix", folder.prefix()));
        request.getParameters().getFirst("after").ifPresent(after -> wanted.put("after", after));
        try {
            ProtectionAnswer.Listing page = visit.call(ProtectionCalls.objects(bucket, wanted));
            return Visit
                    .renderHtml(out -> JtepastGenerated.render(out, null, visit, NamespaceName.local(bucket), folder,
                            page));
        } catch (RefusedException e) {
            // Throws if the bucket is the cause, and not the moment.
            String name = visit.call(ProtectionCalls.show(bucket)).bucket();
            return Visit.renderHtml(out -> JteunreachedGenerated.render(out, null, visit, name, folder,
                    String.valueOf(e.getMessage())));
        }
    }

    /** Sends an object as it was. The browser saves it, unless a preview shows it in a passive element. */
    @Get(value = "/{bucket}/content", headRoute = false)
    HttpResponse<InputStream> content(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        String key = queryParameter(request, "key");
        InputStream content = visitInBucketNamespace(request, bucket)
                .open(S3Calls.pastObject(bucket, key, parseTime(queryParameter(request, "asOf"))));
        Optional<Preview> preview = Optional.of(Preview.of(key))
                .filter(_ -> request.getParameters().contains("preview"));
        return HttpResponse.ok(content)
                .contentType(preview.flatMap(Preview::contentType).orElse(MediaType.APPLICATION_OCTET_STREAM))
                .header("Content-Disposition", (preview.filter(Preview::isInline).isPresent() ? "inline" : "attachment")
                        + "; filename*=UTF-8''" + AdminClient.encode(PastFolder.name(key)));
    }

    @Get("/{bucket}/preview")
    HttpResponse<String> preview(HttpRequest<?> request, @PathVariable String bucket) throws RefusedException {
        var folder = new PastFolder(link(visitInBucketNamespace(request, bucket), bucket),
                parseTime(queryParameter(request, "asOf")), "");
        String key = queryParameter(request, "key");
        return Visit.renderHtml(out -> JtepreviewGenerated.render(out, null, folder, key));
    }

    @Post("/{bucket}/exports")
    HttpResponse<String> planExport(HttpRequest<?> request, @PathVariable String bucket, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        TransferAnswer plan = visitInBucketNamespace(request, bucket).call(TransferCalls.planExport(Map.of("bucket",
                NamespaceName.local(bucket), "prefix", queryParameter(request, "prefix"), "asOf",
                parseTime(queryParameter(request, "asOf")).toString(), "folder",
                form.getOrDefault("folder", "").strip())));
        plan.requireMoment();
        return Visit.redirectTo("/transfers/" + plan.transfer());
    }

    /** The key and the prefix come in the query, since a form would change their line breaks. */
    @Post("/{bucket}/rollbacks")
    HttpResponse<String> planRollback(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = visitInBucketNamespace(request, bucket);
        Map<String, String> wanted = new HashMap<>(
                Map.of("bucket", bucket, "to", parseTime(queryParameter(request, "to")).toString()));
        for (String scope : List.of("key", "prefix")) {
            request.getParameters().getFirst(scope).ifPresent(value -> wanted.put(scope, value));
        }
        return Visit.redirectTo(link(visit, bucket) + "/rollbacks/" + visit.call(ProtectionCalls.plan(wanted)).id());
    }

    @Get("/{bucket}/rollbacks/{id}")
    HttpResponse<String> rollback(HttpRequest<?> request, @PathVariable String bucket, @PathVariable String id)
            throws UnreachableException, RefusedException {
        Visit visit = visitInBucketNamespace(request, bucket);
        RollbackAnswer job = visit.call(ProtectionCalls.rollback(id));
        return Visit.renderHtml(out -> JterollbackGenerated.render(out, null, visit, job));
    }

    @Post("/{bucket}/rollbacks/{id}/start")
    HttpResponse<String> start(HttpRequest<?> request, @PathVariable String bucket, @PathVariable String id)
            throws UnreachableException, RefusedException {
        visitInBucketNamespace(request, bucket).execute(ProtectionCalls.start(id));
        return Visit.reloadPage();
    }

    @Post("/{bucket}/rollbacks/{id}/cancel")
    HttpResponse<String> cancel(HttpRequest<?> request, @PathVariable String bucket, @PathVariable String id)
            throws UnreachableException, RefusedException {
        Visit visit = visitInBucketNamespace(request, bucket);
        return visit.call(ProtectionCalls.cancel(id)).undo() == null
                ? Visit.redirectTo(link(visit, bucket))
                : Visit.reloadPage();
    }

    @Post("/{bucket}/dismiss")
    HttpResponse<String> dismissChangeWave(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        visitInBucketNamespace(request, bucket).execute(ProtectionCalls.dismissWave(bucket));
        return Visit.reloadPage();
    }

    @Post("/{bucket}/purge")
    HttpResponse<String> purgeHistory(HttpRequest<?> request, @PathVariable String bucket,
            @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = visitInBucketNamespace(request, bucket);
        ProtectionAnswer left = visit.call(ProtectionCalls.purge(bucket, parseTime(form.getOrDefault("before", ""))));
        return Visit.redirectTo(left.state() == ProtectionAnswer.State.DELETED ? "/protection" : link(visit, bucket));
    }

    static Visit visitInBucketNamespace(HttpRequest<?> request, String bucket) throws RefusedException {
        try {
            return PageAccess.currentVisit(request).inNamespace(new ContainerName(bucket).namespace());
        } catch (IllegalArgumentException e) {
            throw new RefusedException(String.valueOf(e.getMessage()), HttpStatus.BAD_REQUEST.getCode());
        }
    }

    private static String queryParameter(HttpRequest<?> request, String name) {
        return request.getParameters().getFirst(name).orElse("");
    }

    /** Links have instants; a time field has the time of the appliance's zone. */
    private static Instant parseTime(String text) throws RefusedException {
        return TimeText.parse(text).orElseThrow(
                () -> new RefusedException("\"" + text + "\" is not a time; write one like 2026-12-24T18:00",
                        HttpStatus.BAD_REQUEST.getCode()));
    }
}
