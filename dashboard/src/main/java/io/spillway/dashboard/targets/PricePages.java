package io.spillway.dashboard.targets;

import java.util.Map;

import gg.jte.generated.precompiled.targets.JtepricesGenerated;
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
import io.spillway.admin.PriceAnswer;
import io.spillway.admin.call.TargetCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** The dialog in which operators enter the prices of targets. */
@Controller("/prices")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class PricePages {
    @Get
    HttpResponse<String> prices(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        PriceAnswer[] prices = visit.call(TargetCalls.prices());
        return Visit.renderHtml(out -> JtepricesGenerated.render(out, null, visit, prices));
    }

    @Post("/{target}")
    HttpResponse<String> set(HttpRequest<?> request, @PathVariable String target, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(
                TargetCalls.setPrice(target, Visit.nonBlankFields(form, "currency", "storage", "download", "put",
                        "get")));
        return changed();
    }

    @Post("/{target}/delete")
    HttpResponse<String> delete(HttpRequest<?> request, @PathVariable String target)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TargetCalls.deletePrice(target));
        return changed();
    }

    private static HttpResponse<String> changed() {
        return HttpResponse.<String>noContent().header("HX-Trigger", "priced");
    }
}
