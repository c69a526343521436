package io.spillway.dashboard.objects;

import java.net.URI;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import gg.jte.generated.precompiled.objects.JtecontentGenerated;
import gg.jte.generated.precompiled.objects.JtelinksGenerated;
import gg.jte.generated.precompiled.objects.JtesharedGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.S3Answer;
import io.spillway.admin.ShareLinkAnswer;
import io.spillway.admin.call.S3Calls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.PageAccess.ForTenants;
import io.spillway.dashboard.Preview;
import io.spillway.dashboard.Visit;

import static io.spillway.admin.AdminClient.encode;
import static io.spillway.admin.S3Answer.element;

/** Downloads, previews, shares and uploads. The browser transfers the content by presigned URLs. */
@Controller("/objects/{bucket}")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class ContentPages {
    private static final int URL_SECONDS = 300;
    /** A player keeps requesting ranges while it plays. */
    private static final int PREVIEW_SECONDS = 3600;
    /** The gateway allows cross-origin requests to a URL that is signed with this. */
    private static final String CROSS_ORIGIN = "&x-id=SpillwayDashboard";
    /** Keeps the browser from decoding the object, which fails for a range and for a false Content-Encoding. */
    private static final String AS_STORED = "&response-content-encoding=identity";

    static void allowContent(HttpRequest<?> request) throws UnreachableException, RefusedException {
        PageAccess.allowContentFrom(request,
                URI.create(PageAccess.currentVisit(request).call(S3Calls.endpoint(host(request))).url()));
    }

    @Post("/download")
    @ForTenants
    HttpResponse<String> download(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        ObjectLink object = ObjectLink.of(request, bucket);
        String url = presign(request, "GET", object, S3Answer.attachment(object.name()) + AS_STORED + CROSS_ORIGIN,
                URL_SECONDS)
                .url();
        return Visit.renderHtml(out -> JtecontentGenerated.render(out, null, "download", url, null));
    }

    @Post("/preview")
    @ForTenants
    HttpResponse<String> preview(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        ObjectLink object = ObjectLink.of(request, bucket);
        Preview preview = Preview.of(object.key());
        String query = (preview.isInline() ? "response-content-disposition=inline" : S3Answer.attachment(object.name()))
                + preview.contentType().map(type -> "&response-content-type=" + encode(type)).orElse("");
        String url = presign(request, "GET", object, query + AS_STORED + CROSS_ORIGIN, PREVIEW_SECONDS).url();
        String encoded = presign(request, "GET", object, query + CROSS_ORIGIN, PREVIEW_SECONDS).url();
        return Visit.renderHtml(out -> JtecontentGenerated.render(out, null, preview.kind(), url, encoded));
    }

    @Post("/share")
    @ForTenants
    HttpResponse<String> share(HttpRequest<?> request, @PathVariable String bucket, @Body("seconds") int seconds)
            throws UnreachableException, RefusedException {
        ObjectLink object = ObjectLink.of(request, bucket);
        ShareLinkAnswer link = PageAccess.currentVisit(request).call(S3Calls.share(Map.of("bucket", bucket, "key",
                object.key(), "version", object.version(), "seconds", seconds, "host", host(request))));
        return Visit.renderHtml(out -> JtesharedGenerated.render(out, null, link));
    }

    @Get("/links")
    @ForTenants
    HttpResponse<String> showShareLinks(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        ShareLinkAnswer[] links = visit.call(S3Calls.links(Map.of("bucket", bucket)));
        return Visit.renderHtml(out -> JtelinksGenerated.render(out, null, visit, bucket, links));
    }

    @Post("/links/{id}/revoke")
    @ForTenants
    HttpResponse<String> revokeShareLink(HttpRequest<?> request, @PathVariable String bucket, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(S3Calls.revoke(id));
        return Visit.redirectTo("/objects/" + encode(bucket) + "/links");
    }

    /** The steps of upload.js. Returns a URL, an upload ID, an ETag or nothing. */
    @Post("/upload/{step}")
    @ForTenants
    HttpResponse<String> upload(HttpRequest<?> request, @PathVariable String bucket, @PathVariable String step,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        ObjectLink object = ObjectLink.of(request, bucket);
        String upload = "uploadId=" + encode(form.getOrDefault("upload", ""));
        String result = switch (step) {
            case "whole" -> presign(request, "PUT", object, CROSS_ORIGIN, URL_SECONDS).url();
            case "start" -> visit.call(S3Calls.send(Map.of("method", "POST", "bucket", bucket, "key", object.key(),
                    "query", "uploads", "headers", Visit.nonBlankFields(form, "content-type")))).text("UploadId");
            case "part" -> presign(request, "PUT", object,
                    upload + "&partNumber=" + encode(form.getOrDefault("part", "")) + CROSS_ORIGIN, URL_SECONDS).url();
            case "complete" -> visit.call(S3Calls.send("POST", bucket, object.key(), upload,
                    completeMultipartXml(form.getOrDefault("etags", "").split(" ")))).text("ETag");
            case "abort" -> visit.call(S3Calls.send("DELETE", bucket, object.key(), upload, "")).body();
            default -> throw new RefusedException("An upload has no such step; reload the page.", 404);
        };
        return HttpResponse.ok(result).contentType(MediaType.TEXT_PLAIN);
    }

    private static String completeMultipartXml(String[] etags) {
        return IntStream.range(0, etags.length).mapToObj(
                i -> "<Part>" + element("PartNumber", Integer.toString(i + 1)) + element("ETag", etags[i]) + "</Part>")
                .collect(Collectors.joining("", "<CompleteMultipartUpload>", "</CompleteMultipartUpload>"));
    }

    private static S3Answer.PresignedUrl presign(HttpRequest<?> request, String method, ObjectLink object, String query,
            int seconds) throws UnreachableException, RefusedException {
        return PageAccess.currentVisit(request)
                .call(S3Calls.presign(Map.of("method", method, "bucket", object.bucket(), "key",
                        object.key(), "query", object.s3Query() + "&" + query, "seconds", seconds, "host",
                        host(request))));
    }

    /** The name by which the browser reaches this node. */
    private static String host(HttpRequest<?> request) {
        return String.valueOf(request.getHeaders().get("Host")).replaceFirst(":[0-9]+$", "");
    }
}
