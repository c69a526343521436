package io.spillway.dashboard.objects;

import java.util.HashMap;
import java.util.Map;

import gg.jte.generated.precompiled.objects.JteexpiredGenerated;
import io.micronaut.core.annotation.Nullable;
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
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ExpiredAnswer;
import io.spillway.admin.ExpiredAnswer.BroughtBack;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** Lists and restores the objects that rules have expired in a bucket. */
@Controller("/objects")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class ExpiredPages {
    /** Lists the expired objects that can still be restored. */
    @Get("/{bucket}/expired")
    HttpResponse<String> expired(HttpRequest<?> request, @PathVariable String bucket,
            @Nullable @QueryValue String from) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Expired expired = new Expired(bucket,
                visit.call(ObjectCalls.expired(bucket, from == null ? Map.of() : Map.of("from", from))));
        return Visit.renderHtml(out -> JteexpiredGenerated.render(out, null, visit, expired));
    }

    /** Restores one version, or all expired versions of the key if none is given. */
    @Post("/{bucket}/restore")
    HttpResponse<String> restore(HttpRequest<?> request, @PathVariable String bucket, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        String key = form.getOrDefault("key", "");
        Map<String, String> wanted = new HashMap<>(Visit.nonBlankFields(form, "version"));
        // A key may begin or end with a space.
        wanted.put("key", key);
        BroughtBack back = PageAccess.currentVisit(request).call(ObjectCalls.restoreExpired(bucket, wanted));
        if (!back.taken().isEmpty()) {
            throw new RefusedException("A newer object exists at " + key + ". Rename or delete that one first.", 409);
        }
        if (!back.lost().isEmpty()) {
            throw new RefusedException("The data of " + key + " was lost with a former node. Upload the object again.",
                    409);
        }
        return Visit.reloadPage();
    }

    /** Approves the deletions that the brake has blocked. */
    @Post("/{bucket}/allow")
    HttpResponse<String> approveExpiry(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(ObjectCalls.allowExpiry(bucket));
        return Visit.reloadPage();
    }

    /** One page of a bucket's expired objects. */
    public record Expired(String bucket, ExpiredAnswer page) {
        /** Returns the URL of the next page, which must exist. */
        public String next() {
            return "/objects/" + bucket + "/expired?from=" + AdminClient.encode(String.valueOf(page.next()));
        }
    }
}
