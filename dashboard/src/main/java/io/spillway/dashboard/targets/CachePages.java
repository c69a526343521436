package io.spillway.dashboard.targets;

import gg.jte.generated.precompiled.targets.JtecacheGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.CacheAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** The read cache's part of the targets page. It loads separately, since it waits for all nodes. */
@Controller("/cache")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class CachePages {
    @Get
    HttpResponse<String> cache(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        return show(visit, visit.call(ClusterCalls.cache()));
    }

    @Post("/clear")
    HttpResponse<String> clear(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        return show(visit, visit.call(ClusterCalls.clearCache()));
    }

    private static HttpResponse<String> show(Visit visit, CacheAnswer cache) {
        return Visit.renderHtml(out -> JtecacheGenerated.render(out, null, visit, cache));
    }
}
