package io.spillway.dashboard.settings;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Map;

import gg.jte.generated.precompiled.settings.JteleakFindingsGenerated;
import gg.jte.generated.precompiled.settings.JteleakGenerated;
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
import io.spillway.admin.KeyTraceAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;
import io.spillway.policy.TimeText;

/** Shows what comes from a key, and revokes it. */
@Controller("/settings/keys/{id}")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class LeakedKeyPages {
    @Get("/trace")
    HttpResponse<String> trace(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        String since = request.getParameters().getFirst("since").orElse("");
        Instant cutoff = parseTime(since);
        KeyTraceAnswer trace = visit.call(AccessCalls.traceKey(id, cutoff));
        return Visit.renderHtml(out -> JteleakGenerated.render(out, null, visit, trace, since, cutoff));
    }

    @Post("/revoke")
    HttpResponse<String> revoke(HttpRequest<?> request, @PathVariable String id, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Instant since = parseTime(form.getOrDefault("since", ""));
        if (!since.equals(parseTime(form.getOrDefault("shown", "")))) {
            throw new RefusedException("the list is for another time than the one you typed; press Show, then revoke");
        }
        KeyTraceAnswer result = PageAccess.currentVisit(request).call(AccessCalls.revokeKey(id, since));
        return Visit.renderHtml(
                out -> JteleakFindingsGenerated.render(out, null, result, since, result.revocationNotice()));
    }

    private static Instant parseTime(String text) throws RefusedException {
        return text.isEmpty()
                ? Instant.EPOCH
                : TimeText.parse(text, ZonedDateTime.now(ZoneOffset.UTC))
                        .orElseThrow(() -> new RefusedException(
                                "\"" + text + "\" is not a time; write it like 2026-12-24T18:00"));
    }
}
