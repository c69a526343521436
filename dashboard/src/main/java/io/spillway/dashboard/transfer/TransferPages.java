package io.spillway.dashboard.transfer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.transfer.JtetransferGenerated;
import gg.jte.generated.precompiled.transfer.JtetransfersGenerated;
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
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.AllowedFoldersAnswer;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.TransferAnswer.FindingAnswer;
import io.spillway.admin.TransferAnswer.FindingCount;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** Imports and exports: the list, the forms that plan one, and the plan, progress and report of each. */
@Controller("/transfers")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class TransferPages {
    /** A page lists this many findings of each kind. */
    public static final int MAX_FINDINGS_SHOWN = 100;
    private static final int BAD_REQUEST = 400;

    @Get
    HttpResponse<String> list(HttpRequest<?> request, @QueryValue(defaultValue = "folder") String form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        List<TransferAnswer> jobs = List.of(visit.call(TransferCalls.list()));
        String tab = List.of("s3", "export").contains(form) ? form : "folder";
        AllowedFoldersAnswer allowed = visit.call(TransferCalls.folders());
        String folders = String.join(", ", tab.equals("export") ? allowed.exports() : allowed.imports());
        return Visit.renderHtml(out -> JtetransfersGenerated.render(out, null, visit, jobs, tab, folders));
    }

    @Get("/{id}")
    HttpResponse<String> show(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        TransferAnswer job = visit.call(TransferCalls.show(id));
        boolean named = visit.hasRole("operator") && !Shown.isBusy(job) && !job.findings().isEmpty();
        Shown shown = new Shown(job,
                Stream.of(visit.call(TransferCalls.activity())).filter(one -> one.run().equals(job.transfer()))
                        .findAny(),
                named ? List.of(visit.call(TransferCalls.findings(id))) : List.of());
        return Visit.renderHtml(out -> JtetransferGenerated.render(out, null, visit, shown));
    }

    @Post("/import")
    HttpResponse<String> planImport(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Map<String, Object> wanted = requestFields(form, "source", "bucket", "prefix", "endpoint", "region",
                "sourceCa");
        wanted.put("credentials", Visit.nonBlankFields(form, "aws_access_key_id", "aws_secret_access_key"));
        return redirectToTransfer(PageAccess.currentVisit(request).call(TransferCalls.planImport(wanted)));
    }

    @Post("/export")
    HttpResponse<String> planExport(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Map<String, Object> wanted = requestFields(form, "bucket", "prefix", "folder", "asOf");
        TransferAnswer plan = PageAccess.currentVisit(request).call(TransferCalls.planExport(wanted));
        if (wanted.containsKey("asOf")) {
            plan.requireMoment();
        }
        return redirectToTransfer(plan);
    }

    @Post("/{id}/resume")
    HttpResponse<String> resume(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TransferCalls.resume(id));
        return Visit.reloadPage();
    }

    @Post("/{id}/accept/{loss}")
    HttpResponse<String> acceptLoss(HttpRequest<?> request, @PathVariable String id, @PathVariable String loss)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TransferCalls.accept(id, List.of(loss)));
        return Visit.reloadPage();
    }

    @Post("/{id}/pause")
    HttpResponse<String> pause(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TransferCalls.pause(id));
        return Visit.reloadPage();
    }

    @Post("/{id}/cancel")
    HttpResponse<String> cancel(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TransferCalls.cancel(id));
        return Visit.redirectTo("/transfers");
    }

    @Post("/{id}/rate")
    HttpResponse<String> setRateLimit(HttpRequest<?> request, @PathVariable String id, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        return redirectToTransfer(
                PageAccess.currentVisit(request).call(TransferCalls.setRate(id, requestFields(form))));
    }

    private static Map<String, Object> requestFields(Map<String, String> form, String... names)
            throws RefusedException {
        Map<String, Object> wanted = new HashMap<>(Visit.nonBlankFields(form, names));
        Visit.nonBlankFields(form, "overwrite", "checksum", "allFolders", "opaqueEtags", "retainFromMtime",
                "keepFolderMode").keySet()
                .forEach(option -> wanted.put(option, true));
        Visit.nonBlankFields(form, "exclude").forEach((name, patterns) -> wanted.put(name,
                Stream.of(patterns.split(",", -1)).map(String::strip).filter(pattern -> !pattern.isEmpty()).toList()));
        try {
            wanted.put("rate", DataSize.parse(Visit.nonBlankFields(form, "rate").getOrDefault("rate", "0")).bytes());
        } catch (IllegalArgumentException e) {
            throw new RefusedException("the rate limit cannot be read: " + e.getMessage(), BAD_REQUEST);
        }
        return wanted;
    }

    private static HttpResponse<String> redirectToTransfer(TransferAnswer job) {
        return Visit.redirectTo("/transfers/" + job.transfer());
    }

    /** A transfer, with the names of its findings if the visitor may see them. */
    public record Shown(TransferAnswer job, Optional<ActivityAnswer> activity, List<FindingAnswer> findings) {
        /** Returns whether the transfer is planning or running, so that its page must refresh. */
        public static boolean isBusy(TransferAnswer job) {
            return job.state() == WorkState.PLANNING || job.state() == WorkState.RUNNING;
        }

        public List<FindingAnswer> of(FindingCount count) {
            return findings.stream().filter(finding -> finding.kind().equals(count.kind())).limit(MAX_FINDINGS_SHOWN)
                    .toList();
        }
    }
}
