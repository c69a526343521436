package io.spillway.dashboard.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import gg.jte.generated.precompiled.objects.JtequoteGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.call.S3Calls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.PageAccess.ForTenants;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;

import static io.spillway.admin.AdminClient.encode;

/** Deletes, restores and recalls objects. */
@Controller("/objects/{bucket}")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class ChangePages {
    /** Deletes an object, or permanently deletes a version or a delete marker. */
    @Post("/delete")
    @ForTenants
    HttpResponse<String> delete(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        ObjectLink object = ObjectLink.of(request, bucket);
        Visit visit = PageAccess.currentVisit(request);
        boolean ofVersion = !object.version().isEmpty();
        Deletion deletion = Deletion.of(visit, bucket, object.key());
        deletion.requireSameQuestion(request, ofVersion);
        object.deleteObject(visit, deletion.promisesUndelete(ofVersion));
        return Visit.redirectTo(object.folder().link());
    }

    /**
     * Removes the current delete marker. It is looked up again, because an object may have reused the version ID
     * "null".
     */
    @Post("/undelete")
    @ForTenants
    HttpResponse<String> undelete(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        ObjectLink object = ObjectLink.of(request, bucket);
        for (var latest : visit.call(Folder.at(bucket, object.key()).withView("versions").listingCall(1)).objects()) {
            if (latest.key().equals(object.key()) && latest.size() == null) {
                object.withVersion(latest.version()).withIfMatch(latest.etag()).deleteObject(visit,
                        /* ifVersioned= */ false);
            }
        }
        return Visit.reloadPage();
    }

    /** Copies a version over the current one, which keeps the history. */
    @Post("/revert")
    @ForTenants
    HttpResponse<String> revert(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        ObjectLink object = ObjectLink.of(request, bucket);
        PageAccess.currentVisit(request)
                .execute(S3Calls.send(Map.of("method", "PUT", "bucket", bucket, "key", object.key(),
                        "headers",
                        Map.of("x-amz-copy-source", bucket + "/" + encode(object.key()) + "?" + object.s3Query()))));
        return Visit.redirectTo(object.withVersion("").urlFor("object"));
    }

    @Post("/selection/delete")
    @ForTenants
    HttpResponse<String> deleteSelection(HttpRequest<?> request, @PathVariable String bucket,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        if (parseSelection(bucket, form, "object-").isEmpty() && parseSelection(bucket, form, "folder-").isEmpty()) {
            throw new RefusedException("Nothing is selected, perhaps because the list was refreshed. Select again.",
                    400);
        }
        Folder page = Folder.of(request, bucket);
        Deletion deletion = Deletion.of(visit, bucket, page.prefix());
        deletion.requireSameQuestion(request, page.showsVersions());
        boolean ifVersioned = deletion.promisesUndelete(page.showsVersions());
        long deleted = 0;
        try {
            for (ObjectLink object : parseSelection(bucket, form, "object-")) {
                object.deleteObject(visit, ifVersioned);
                deleted++;
            }
            for (ObjectLink folder : parseSelection(bucket, form, "folder-")) {
                String cursor = "";
                do {
                    // A large folder takes minutes.
                    Deletion.of(visit, bucket, page.prefix()).requireSameQuestion(request, page.showsVersions());
                    var batch = visit.call(
                            S3Calls.deletePrefix(bucket, folder.key(), page.showsVersions(), ifVersioned, cursor));
                    deleted += batch.deleted();
                    if (batch.error() != null) {
                        throw new RefusedException(batch.error(), 409);
                    }
                    cursor = batch.cursor();
                } while (!cursor.isEmpty());
            }
        } catch (RefusedException e) {
            throw new RefusedException(e.getMessage()
                    + (deleted > 0 ? ". At least " + Words.count(deleted) + " had been deleted by then" : "")
                    + ". Reload the page to see what is left.", e.status());
        }
        return Visit.reloadPage();
    }

    @Post("/selection/quote")
    HttpResponse<String> estimateRecall(HttpRequest<?> request, @PathVariable String bucket,
            @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        SelectionRecall.Quote quote = new SelectionRecall(PageAccess.currentVisit(request),
                parseSelection(bucket, form, "object-"),
                parseSelection(bucket, form, "folder-")).quote();
        return Visit.renderHtml(out -> JtequoteGenerated.render(out, null, bucket, quote));
    }

    @Post("/selection/recall")
    HttpResponse<String> recall(HttpRequest<?> request, @PathVariable String bucket, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        new SelectionRecall(PageAccess.currentVisit(request), parseSelection(bucket, form, "object-"),
                parseSelection(bucket, form, "folder-")).start();
        return Visit.redirectTo("/work");
    }

    static List<ObjectLink> parseSelection(String bucket, Map<String, String> form, String kind)
            throws RefusedException {
        List<ObjectLink> links = new ArrayList<>();
        for (Map.Entry<String, String> field : form.entrySet()) {
            if (field.getKey().startsWith(kind)) {
                links.add(ObjectLink.ofSelection(bucket, field.getValue()));
            }
        }
        return links;
    }
}
