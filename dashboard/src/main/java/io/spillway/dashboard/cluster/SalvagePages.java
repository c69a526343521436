package io.spillway.dashboard.cluster;

import java.util.Map;

import gg.jte.generated.precompiled.cluster.JtesalvageGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.SalvageAnswer;
import io.spillway.admin.call.SalvageCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** Rebuilds and discards buckets whose metadata is lost on every node. */
@Controller("/nodes/salvage")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class SalvagePages {

    @Get
    HttpResponse<String> salvages(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        SalvageAnswer[] salvages = visit.call(SalvageCalls.list());
        return Visit.renderHtml(out -> JtesalvageGenerated.render(out, null, visit, salvages));
    }

    @Post
    HttpResponse<String> start(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(
                SalvageCalls.start(requireBucketName(form), form.getOrDefault("into", "").strip(),
                        form.containsKey("force")));
        return Visit.reloadPage();
    }

    @Post("/discard")
    HttpResponse<String> discard(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request)
                .execute(SalvageCalls.discard(requireBucketName(form), form.containsKey("force")));
        return Visit.reloadPage();
    }

    private static String requireBucketName(Map<String, String> form) throws RefusedException {
        String name = form.getOrDefault("bucket", "").strip();
        if (name.isEmpty()) {
            throw new RefusedException("enter the name of the lost bucket", HttpStatus.BAD_REQUEST.getCode());
        }
        return name;
    }
}
