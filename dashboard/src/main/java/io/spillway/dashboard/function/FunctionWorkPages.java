package io.spillway.dashboard.function;

import java.util.List;
import java.util.Map;

import gg.jte.generated.precompiled.function.JtebatchesGenerated;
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
import io.spillway.admin.FunctionBatchAnswer;
import io.spillway.admin.FunctionEventsAnswer;
import io.spillway.admin.call.FunctionTriggerCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;
import org.jspecify.annotations.Nullable;

/** The dead letters and batches on a function's page. */
@Controller("/functions/{account}/{name}")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class FunctionWorkPages {
    /** @param events null for a viewer */
    public record Work(@Nullable FunctionEventsAnswer events, List<FunctionBatchAnswer> batches) {}

    static Work fetchEventsAndBatches(Visit visit, String account, String name)
            throws UnreachableException, RefusedException {
        Map<String, String> owner = Map.of("account", account);
        return new Work(visit.hasRole("operator") ? visit.call(FunctionTriggerCalls.events(name, owner)) : null,
                List.of(visit.call(FunctionTriggerCalls.batches(name, owner))));
    }

    @Get("/batches")
    HttpResponse<String> batches(HttpRequest<?> request, @PathVariable String account, @PathVariable String name)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        List<FunctionBatchAnswer> batches = List
                .of(visit.call(FunctionTriggerCalls.batches(name, Map.of("account", account))));
        return Visit.renderHtml(
                out -> JtebatchesGenerated.render(out, null, visit, "/functions/" + account + "/" + name, batches));
    }

    @Post("/batches")
    HttpResponse<String> planBatch(HttpRequest<?> request, @PathVariable String account, @PathVariable String name,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        Map<String, String> fields = Visit.nonBlankFields(form, "path", "filter");
        fields.put("account", account);
        PageAccess.currentVisit(request).execute(FunctionTriggerCalls.plan(name, fields));
        return Visit.reloadPage();
    }

    @Post("/batches/{id}/start")
    HttpResponse<String> start(HttpRequest<?> request, @PathVariable String account, @PathVariable String name,
            @PathVariable String id) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(FunctionTriggerCalls.start(name, id, Map.of("account", account)));
        return Visit.reloadPage();
    }

    @Post("/batches/{id}/cancel")
    HttpResponse<String> cancel(HttpRequest<?> request, @PathVariable String account, @PathVariable String name,
            @PathVariable String id) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(FunctionTriggerCalls.cancel(name, id, Map.of("account", account)));
        return Visit.reloadPage();
    }

    @Post("/dead-letters/{id}/retry")
    HttpResponse<String> retryEvent(HttpRequest<?> request, @PathVariable String account, @PathVariable String name,
            @PathVariable String id) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request)
                .execute(FunctionTriggerCalls.retry(name, Map.of("account", account, "id", id)));
        return Visit.reloadPage();
    }

    @Post("/dead-letters/{id}/drop")
    HttpResponse<String> dropEvent(HttpRequest<?> request, @PathVariable String account, @PathVariable String name,
            @PathVariable String id) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(FunctionTriggerCalls.drop(name, Map.of("account", account, "id", id)));
        return Visit.reloadPage();
    }
}
