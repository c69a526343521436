package io.spillway.dashboard.targets;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.part.JtenoteGenerated;
import gg.jte.generated.precompiled.targets.JteauditGenerated;
import gg.jte.generated.precompiled.targets.JtebranchesGenerated;
import gg.jte.generated.precompiled.targets.JteprobeGenerated;
import gg.jte.generated.precompiled.targets.JteretentionGapsGenerated;
import gg.jte.generated.precompiled.targets.JtetargetsGenerated;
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
import io.spillway.admin.BranchAnswer;
import io.spillway.admin.ProbeAnswer;
import io.spillway.admin.RetentionGapAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.TargetAuditAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Places;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;

/** Serves the page that lists, probes and maintains targets. */
@Controller("/targets")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class TargetPages {
    /** A probe of a healthy target ends almost at once; one that hangs takes half a minute. */
    private static final long PROBE_POLL_MILLIS = 100;

    @Get
    HttpResponse<String> targets(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        StatusAnswer status = visit.call(ClusterCalls.status());
        List<TargetAuditAnswer> audits = List.of(visit.call(TargetCalls.audits()));
        List<Row> rows = new ArrayList<>();
        for (TargetAnswer target : visit.call(TargetCalls.list())) {
            status.targets().stream().filter(holds -> holds.target().equals(target.name()))
                    .forEach(holds -> rows.add(new Row(target, holds,
                            status.alarms().stream().filter(
                                    alarm -> AlarmSubject.concernsTarget(alarm.subject(), target.name())).toList(),
                            audits.stream().filter(audit -> isOf(audit, target.name())).findFirst())));
        }
        Targets targets = new Targets(rows, new Places(rows.stream().map(row -> row.target().name()).toList()),
                status.counted() != null);
        return Visit.renderHtml(out -> JtetargetsGenerated.render(out, null, visit, targets));
    }

    @Post("/{name}/probe")
    HttpResponse<String> probe(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException, InterruptedException {
        return probe(PageAccess.currentVisit(request), Map.of("name", name));
    }

    @Post("/{name}/full-probe")
    HttpResponse<String> probeInFull(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException, InterruptedException {
        return probe(PageAccess.currentVisit(request), Map.of("name", name, "full", true));
    }

    @Post("/{name}/line-probe")
    HttpResponse<String> measureLine(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException, InterruptedException {
        return probe(PageAccess.currentVisit(request), Map.of("name", name, "line", true));
    }

    private static HttpResponse<String> probe(Visit visit, Map<String, Object> asked)
            throws UnreachableException, RefusedException, InterruptedException {
        ProbeAnswer probe = visit.call(TargetCalls.startProbe(asked));
        while (!probe.over()) {
            TimeUnit.MILLISECONDS.sleep(PROBE_POLL_MILLIS);
            probe = visit.call(TargetCalls.probe(probe.id()));
        }
        ProbeAnswer ended = probe;
        return Visit.renderHtml(out -> JteprobeGenerated.render(out, null, ended));
    }

    /** Serves the retention gaps as a separate fragment, because they may have to wait for targets. */
    @Get("/retention-gaps")
    HttpResponse<String> retentionGaps(HttpRequest<?> request) throws UnreachableException, RefusedException {
        List<RetentionGapAnswer> gaps = List
                .of(PageAccess.currentVisit(request).call(TargetCalls.retentionGaps()));
        return Visit.renderHtml(out -> JteretentionGapsGenerated.render(out, null, gaps));
    }

    @Post("/{name}/remove")
    HttpResponse<String> remove(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TargetCalls.remove(name, /* lost= */ false));
        return Visit.reloadPage();
    }

    @Post("/{name}/take-over")
    HttpResponse<String> takeOver(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        String warnings = PageAccess.currentVisit(request).call(TargetCalls.takeOver(name)).details().stream()
                .filter(line -> line.startsWith("warning: ")).map(line -> " " + Words.capitalize(line) + ".")
                .collect(Collectors.joining());
        return Visit.renderHtml(out -> JtenoteGenerated.render(out, null,
                "This appliance owns the target, and a backup has begun." + warnings, "/work", "Show progress"));
    }

    @Post("/detach")
    HttpResponse<String> detach(HttpRequest<?> request) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TargetCalls.detach());
        return Visit.reloadPage();
    }

    @Get("/{name}/branches")
    HttpResponse<String> branches(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        List<BranchAnswer> branches = List.of(visit.call(TargetCalls.branches(name)));
        return Visit.renderHtml(out -> JtebranchesGenerated.render(out, null, visit, name, branches));
    }

    @Post("/{name}/branches/{branch}/delete")
    HttpResponse<String> deleteBackupBranch(HttpRequest<?> request, @PathVariable String name,
            @PathVariable String branch)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TargetCalls.deleteBranch(name, branch));
        return branches(request, name);
    }

    @Post("/{name}/backup")
    HttpResponse<String> backUp(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TargetCalls.startBackup(name));
        return Visit
                .renderHtml(
                        out -> JtenoteGenerated.render(out, null, "The backup has begun.", "/work", "Show progress"));
    }

    @Post("/{name}/audit")
    HttpResponse<String> audit(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        TargetAuditAnswer begun = PageAccess.currentVisit(request).call(TargetCalls.startAudit(name, Depth.SAMPLE));
        return Visit.renderHtml(out -> JteauditGenerated.render(out, null, name, begun));
    }

    @Get("/{name}/audit")
    HttpResponse<String> lastAudit(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        TargetAuditAnswer last = Stream.of(PageAccess.currentVisit(request).call(TargetCalls.audits()))
                .filter(audit -> isOf(audit, name)).findFirst()
                .orElseThrow(() -> new RefusedException(
                        "target " + name + " is not audited here; see the site that owns it"));
        return Visit.renderHtml(out -> JteauditGenerated.render(out, null, name, last));
    }

    private static boolean isOf(TargetAuditAnswer audit, String target) {
        return NamespaceName.local(audit.target()).equals(NamespaceName.local(target));
    }

    /**
     * A target, and what it holds.
     *
     * @param audit the current or last one; empty if another site audits the target
     */
    public record Row(TargetAnswer target, StatusAnswer.Target holds, List<StatusAnswer.Warning> alarms,
            Optional<TargetAuditAnswer> audit) {
        public boolean needsAttention() {
            return !isInService() || alarms.stream().anyMatch(alarm -> "critical".equals(alarm.severity()));
        }

        /** Returns whether another copy of this appliance uses the target. */
        public boolean isContested() {
            return alarms.stream().anyMatch(alarm -> alarm.subject().matches("(timeline of|second writer in) .*"));
        }

        public boolean isInService() {
            return target.state().works();
        }
    }

    public record Targets(List<Row> rows, Places places, boolean counted) {

        public boolean anyEncrypted() {
            return rows.stream().anyMatch(row -> row.target().encryption().equals("on"));
        }
    }
}
