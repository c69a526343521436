package io.spillway.dashboard.protect;

import java.util.Map;
import java.util.Objects;

import gg.jte.generated.precompiled.protect.JterecoveryFileGenerated;
import gg.jte.generated.precompiled.protect.JterecoveryGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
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
import io.spillway.admin.RecoveryReportAnswer;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** Serves the recovery report, as a page and as a file. */
@Controller("/protection-report")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class RecoveryPages {
    /** Renders the report as one page that loads nothing. */
    public static String renderFile(RecoveryReportAnswer report) {
        return Objects
                .requireNonNull(Visit.renderHtml(out -> JterecoveryFileGenerated.render(out, null, report)).body());
    }

    @Get
    HttpResponse<String> page(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        RecoveryReportAnswer report = visit.call(ProtectionCalls.recoveryReport(Map.of()));
        return Visit.renderHtml(out -> JterecoveryGenerated.render(out, null, visit, report));
    }

    @Get("/report.html")
    HttpResponse<String> file(HttpRequest<?> request) throws UnreachableException, RefusedException {
        return HttpResponse
                .ok(renderFile(PageAccess.currentVisit(request).call(ProtectionCalls.recoveryReport(Map.of()))))
                .header("Content-Disposition", "attachment; filename=recovery-report.html");
    }

    @Post("/tests")
    HttpResponse<String> startTest(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(ProtectionCalls.startRecoveryTest(form.getOrDefault("target", "")));
        return Visit.reloadPage();
    }
}
