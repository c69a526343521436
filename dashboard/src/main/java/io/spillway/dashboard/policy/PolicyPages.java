package io.spillway.dashboard.policy;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.policy.JteplanGenerated;
import gg.jte.generated.precompiled.policy.JtepoliciesGenerated;
import gg.jte.generated.precompiled.policy.JtepolicyGenerated;
import gg.jte.generated.precompiled.policy.JtewayBackGenerated;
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
import io.spillway.admin.LifecycleAnswer;
import io.spillway.admin.LifecycleAnswer.Paused;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;
import io.spillway.dashboard.objects.SelectionRecall;

/** Serves the pages of active policies, their schedules and their runs. */
@Controller("/policies")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class PolicyPages {

    @Get
    HttpResponse<String> policies(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Policies policies = new Policies(List.of(visit.call(PolicyCalls.list())),
                List.of(visit.call(PolicyCalls.lifecycles())));
        return Visit.renderHtml(out -> JtepoliciesGenerated.render(out, null, visit, policies));
    }

    @Get("/{name}")
    HttpResponse<String> policy(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        InForce policy = new InForce(visit.call(PolicyCalls.show(name)),
                List.of(visit.call(PolicyCalls.runs(name))),
                List.of(visit.call(PolicyCalls.versions(name))));
        return Visit.renderHtml(out -> JtepolicyGenerated.render(out, null, visit, policy));
    }

    @Post("/{name}/pause")
    HttpResponse<String> pause(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(PolicyCalls.pause(name));
        return Visit.reloadPage();
    }

    @Post("/{name}/resume")
    HttpResponse<String> resume(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(PolicyCalls.resume(name));
        return Visit.reloadPage();
    }

    @Post("/lifecycles/{bucket}/pause")
    HttpResponse<String> pauseLifecycle(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(PolicyCalls.pauseLifecycles(bucket));
        return Visit.reloadPage();
    }

    @Post("/lifecycles/{bucket}/resume")
    HttpResponse<String> resumeLifecycle(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Paused now = PageAccess.currentVisit(request).call(PolicyCalls.resumeLifecycles(bucket));
        if (!now.still().isEmpty()) {
            throw new RefusedException("its rules are still paused for " + String.join("; and for ", now.still()));
        }
        return Visit.reloadPage();
    }

    @Post("/{name}/run")
    HttpResponse<String> run(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(PolicyCalls.startRun(name));
        return Visit.redirectTo("/work");
    }

    /** Prices the recall of what later versions have moved, and this one would keep local. */
    @Post("/{name}/versions/{version}/quote")
    HttpResponse<String> estimateRollbackRecall(HttpRequest<?> request, @PathVariable String name,
            @PathVariable long version)
            throws UnreachableException, RefusedException {
        var quote = SelectionRecall.quote(PageAccess.currentVisit(request),
                Map.of("policy", name, "rollbackTo", version));
        return Visit.renderHtml(out -> JtewayBackGenerated.render(out, null, name, version, quote));
    }

    @Post("/{name}/versions/{version}/recall")
    HttpResponse<String> recall(HttpRequest<?> request, @PathVariable String name, @PathVariable long version)
            throws UnreachableException, RefusedException {
        SelectionRecall.start(PageAccess.currentVisit(request), Map.of("policy", name, "rollbackTo", version));
        return Visit.redirectTo("/work");
    }

    /** Plans the removal of a policy, for the user to confirm. */
    @Post("/{name}/end")
    HttpResponse<String> planRemoval(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        PlanAnswer plan = visit.call(PolicyCalls.startRemovalPlan(name));
        return Visit.renderHtml(out -> JteplanGenerated.render(out, null, visit, plan, ""));
    }

    /** @param lifecycles the rules that S3 clients gave to their buckets */
    public record Policies(List<PolicyAnswer> policies, List<LifecycleAnswer> lifecycles) {}

    /** A policy, its last runs and its versions, newest first. */
    public record InForce(PolicyAnswer policy, List<RunAnswer> runs, List<PolicyAnswer.Version> versions) {
        public List<String> lines() {
            return policy.text().lines().toList();
        }
    }

    /** Briefly summarises the result of a policy run. */
    public static String describeRunResult(RunAnswer run) {
        if (run.problem() != null) {
            return "ended early: " + run.problem();
        }
        long due = run.rules().stream().mapToLong(RunAnswer.Rule::due).sum();
        long bytes = run.rules().stream().mapToLong(RunAnswer.Rule::dueBytes).sum();
        long givenUp = run.rules().stream().mapToLong(RunAnswer.Rule::givenUp).sum();
        String found = run.isOpen()
                ? "scanned " + Words.count(run.looked(), "object") + " so far"
                : due == 0 ? "nothing to move" : Words.count(due, "object") + " due at the time, " + Words.size(bytes);
        List<String> reasons = Stream.concat(run.problems().stream(), run.waitsFor().stream()).toList();
        return found + (givenUp == 0 ? "" : "; " + Words.count(givenUp, "move") + " abandoned")
                + (reasons.isEmpty() ? "" : ". " + Words.capitalize(String.join(". ", reasons)));
    }
}
