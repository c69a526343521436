package io.spillway.dashboard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.part.JtenoteGenerated;
import gg.jte.generated.precompiled.settings.JtewebhooksGenerated;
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
import io.spillway.admin.WebhookAnswer;
import io.spillway.admin.WebhookAnswer.FailureAnswer;
import io.spillway.admin.call.WebhookCalls;
import io.spillway.policy.DurationText;

/** Serves the page of webhooks and their delivery status. */
@Controller("/settings/webhooks")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class WebhookPages {

    @Get
    HttpResponse<String> webhooks(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        List<Row> rows = new ArrayList<>();
        for (WebhookAnswer webhook : visit.call(WebhookCalls.list())) {
            rows.add(new Row(webhook, List.of(visit.call(WebhookCalls.failures(webhook.name())))));
        }
        return Visit.renderHtml(out -> JtewebhooksGenerated.render(out, null, visit, new Webhooks(rows)));
    }

    @Post
    HttpResponse<String> add(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Map<String, Object> webhook = new HashMap<>(Visit.nonBlankFields(form, "name", "url", "account", "token"));
        webhook.put("inside", form.containsKey("inside"));
        Visit visit = PageAccess.currentVisit(request);
        Overwrite.askIfTaken(request, form, "Webhook",
                Stream.of(visit.call(WebhookCalls.list())).map(WebhookAnswer::name));
        visit.execute(WebhookCalls.add(webhook));
        return Visit.reloadPage();
    }

    @Post("/{name}/test")
    HttpResponse<String> test(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(WebhookCalls.test(name));
        return Visit.renderHtml(out -> JtenoteGenerated.render(out, null,
                "It accepted a test event, and its alarms are cleared.", "/settings/webhooks", "Show its status"));
    }

    @Post("/{name}/remove")
    HttpResponse<String> remove(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(WebhookCalls.remove(name));
        return Visit.reloadPage();
    }

    public record Webhooks(List<Row> rows) {}

    /**
     * A webhook with its delivery status.
     *
     * @param missed the dropped events, newest first
     */
    public record Row(WebhookAnswer webhook, List<FailureAnswer> missed) {
        /** Events are sent within a second or two; that is no backlog. */
        private static final long NORMAL_LAG_SECONDS = 2;

        /** Returns the delivery lag, or an empty string if there is no backlog. */
        public String behind() {
            Duration waiting = Duration.ofSeconds(webhook.waitingSeconds());
            return webhook.waitingSeconds() <= NORMAL_LAG_SECONDS
                    ? ""
                    : DurationText
                            .format(waiting.toMinutes() == 0 ? waiting : Duration.ofMinutes(waiting.toMinutes()));
        }
    }
}
