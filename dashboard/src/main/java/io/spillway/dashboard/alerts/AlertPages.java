package io.spillway.dashboard.alerts;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.alerts.JtealertsGenerated;
import gg.jte.generated.precompiled.part.JtesuccessGenerated;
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
import io.spillway.admin.AlertChannelAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.call.AlertCalls;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.dashboard.Overwrite;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** Active alarms, the channels that receive them, and recent deliveries. */
@Controller("/alerts")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class AlertPages {
    @Get
    HttpResponse<String> alerts(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        StatusAnswer status = visit.call(ClusterCalls.status());
        AlertChannelAnswer[] channels = visit.call(AlertCalls.list());
        return Visit.renderHtml(out -> JtealertsGenerated.render(out, null, visit, status, channels));
    }

    /** The severity of each alarm, for the menu; a question mark while the status is unavailable. */
    @Get("/severities")
    @Produces(MediaType.APPLICATION_JSON)
    List<String> severities(HttpRequest<?> request) {
        try {
            return PageAccess.currentVisit(request).call(ClusterCalls.status()).alarms().stream()
                    .map(alarm -> String.valueOf(alarm.severity())).toList();
        } catch (UnreachableException | RefusedException _) {
            return List.of("?");
        }
    }

    @Post
    HttpResponse<String> add(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Map<String, Object> channel = new HashMap<>(Visit.nonBlankFields(form, "name", "url", "from", "to", "user",
                "password"));
        channel.putIfAbsent("url", form.get("scheme") + "://" + form.getOrDefault("server", "").strip());
        channel.put("inside", form.containsKey("inside"));
        Visit visit = PageAccess.currentVisit(request);
        Overwrite.askIfTaken(request, form, "Channel",
                Stream.of(visit.call(AlertCalls.list())).map(AlertChannelAnswer::name));
        visit.execute(AlertCalls.add(channel));
        return Visit.reloadPage();
    }

    @Post("/{name}/test")
    HttpResponse<String> test(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AlertCalls.test(name));
        return Visit
                .renderHtml(
                        out -> JtesuccessGenerated.render(out, null, "Channel " + name + " accepted a test message."));
    }

    @Post("/{name}/remove")
    HttpResponse<String> remove(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AlertCalls.remove(name));
        return Visit.reloadPage();
    }
}
