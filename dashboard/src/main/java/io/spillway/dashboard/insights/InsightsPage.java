package io.spillway.dashboard.insights;

import java.util.List;

import gg.jte.generated.precompiled.insights.JteinsightsGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BucketsAnswer;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Places;
import io.spillway.dashboard.Visit;
import org.jspecify.annotations.Nullable;
/** Shows what is stored, by age, idle time, size, type and prefix. */
@Controller("/insights")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
public class InsightsPage {

    @Get
    HttpResponse<String> show(HttpRequest<?> request, @QueryValue("bucket") @Nullable String name,
            @QueryValue(defaultValue = "bytes") String by) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        String bucket = name == null ? "" : name.strip();
        Charts charts = new Charts(visit.call(PolicyCalls.insights(bucket)), bucket, by.equals("objects"),
                Places.of(visit));
        List<String> buckets = visit.call(ObjectCalls.buckets()).buckets().stream().map(BucketsAnswer.Bucket::bucket)
                .toList();
        return Visit.renderHtml(out -> JteinsightsGenerated.render(out, null, visit, charts, buckets));
    }
}
