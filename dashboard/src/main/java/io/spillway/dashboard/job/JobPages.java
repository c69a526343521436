package io.spillway.dashboard.job;

import java.util.Map;

import gg.jte.generated.precompiled.job.JtejobsGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.MediaType;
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
import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.admin.call.JobCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** Lists, pauses, resumes and cancels jobs. */
@Controller("/jobs")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class JobPages {
    @Get
    HttpResponse<String> jobs(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        BackgroundJobAnswer[] jobs = visit.call(JobCalls.list(Map.of()));
        return Visit.renderHtml(out -> JtejobsGenerated.render(out, null, visit, jobs));
    }

    @Post("/{job}/{action}")
    HttpResponse<String> control(HttpRequest<?> request, @PathVariable String job, @PathVariable String action)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(JobCalls.control(job, action));
        return Visit.reloadPage();
    }
}
