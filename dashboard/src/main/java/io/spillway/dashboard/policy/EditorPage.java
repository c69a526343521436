package io.spillway.dashboard.policy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.part.JterefusalGenerated;
import gg.jte.generated.precompiled.policy.JtebillGenerated;
import gg.jte.generated.precompiled.policy.JtecheckGenerated;
import gg.jte.generated.precompiled.policy.JteeditorGenerated;
import gg.jte.generated.precompiled.policy.JtelifecycleGenerated;
import gg.jte.generated.precompiled.policy.JteplanGenerated;
import gg.jte.generated.precompiled.policy.JtesheetGenerated;
import gg.jte.generated.precompiled.policy.JtesuggestGenerated;
import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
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
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.CheckAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.SuggestionAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.TargetState;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Forecast;
import io.spillway.dashboard.Overwrite;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Places;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;
import io.spillway.policy.lifecycle.LifecycleConversion;

/** Serves the policy editor, which validates the text as the user types and plans it when typing pauses. */
@Controller("/editor")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class EditorPage {

    /**
     * Opens an active {@code policy}, or a new rule from a {@code template} or from a {@code bar} of the Insights page.
     */
    @Get
    HttpResponse<String> edit(HttpRequest<?> request, @Nullable @QueryValue String policy,
            @Nullable @QueryValue Long version) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        List<TargetAnswer> writable = Stream.of(visit.call(TargetCalls.list()))
                .filter(target -> target.state() != TargetState.READ_ONLY).toList();
        List<String> targets = writable.stream()
                .sorted(Comparator.comparing(target -> target.state() != TargetState.IN_SERVICE))
                .map(TargetAnswer::name)
                .map(NamespaceName::local)
                .toList();
        List<String> words = Stream.concat(targets.stream(), Stream.of(visit.call(PolicyCalls.keywords()))).toList();
        Draft draft = policy == null
                ? newRule(request, targets)
                : Draft.ofPolicy(visit, policy, version == null ? 0 : version);
        String query = Stream.of("bar", "template", "bucket")
                .map(name -> name + "=" + AdminClient.encode(parameter(request, name)))
                .collect(Collectors.joining("&"));
        return Visit.renderHtml(out -> JteeditorGenerated.render(out, null, visit, draft, targets, words, query));
    }

    private static Draft newRule(HttpRequest<?> request, List<String> targets)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Optional<String> target = targets.stream().findFirst();
        String bucket = parameter(request, "bucket");
        String into = parameter(request, "into");
        String bar = parameter(request, "bar");
        if (!parameter(request, "suggestion").isEmpty()) {
            return Draft.ofSuggestion(visit, bucket, parameter(request, "suggestion"), targets);
        }
        if (!parameter(request, "survey").isEmpty()) {
            return Draft.ofSurvey(visit, parameter(request, "survey"), parameter(request, "scenario"), targets);
        }
        if (!bar.isEmpty()) {
            return Draft.ofBar(visit, bar, target, bucket, into);
        }
        RuleTemplate template = RuleTemplate.ALL.stream()
                .filter(one -> one.name().equals(parameter(request, "template"))).findFirst()
                .orElse(RuleTemplate.ALL.getFirst());
        return Draft.ofRule(visit, template.withTarget(target), bucket, into);
    }

    private static String parameter(HttpRequest<?> request, String name) {
        return request.getParameters().getFirst(name).orElse("");
    }

    @Get("/suggestions")
    HttpResponse<String> suggestions(HttpRequest<?> request, @QueryValue String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        SuggestionAnswer found = visit.call(PolicyCalls.suggestions(bucket, ""));
        return Visit.renderHtml(out -> JtesuggestGenerated.render(out, null, visit, found));
    }

    @Post("/check")
    HttpResponse<String> check(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        if (LifecycleConversion.isLifecycle(policyText(form))) {
            return Visit.renderHtml(out -> JtelifecycleGenerated.render(out, null));
        }
        CheckAnswer check = visit.call(PolicyCalls.check(policyText(form)));
        return Visit.renderHtml(out -> JtecheckGenerated.render(out, null, visit, check));
    }

    /** The policy that does what a pasted lifecycle configuration does. */
    @Post("/convert")
    HttpResponse<String> convert(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PolicyAnswer.Written policy = PageAccess.currentVisit(request).call(PolicyCalls.convert(policyText(form)));
        return Visit.renderHtml(out -> JtesheetGenerated.render(out, null, policy.text()));
    }

    /** Starts a cost estimate. The previous one is discarded first, or the new one would queue behind it. */
    @Post("/bill")
    HttpResponse<String> startCostEstimate(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        discardPrevious(visit, PolicyCalls::discardSimulation, form.getOrDefault("bill", ""));
        double readRate = Optional.ofNullable(form.get("readRate")).filter(rate -> rate.matches("\\d\\.\\d+(E-\\d+)?"))
                .map(Double::valueOf).orElse(0.0);
        return showingValidationErrors(() -> renderCostEstimate(visit,
                visit.call(PolicyCalls.startSimulation(Map.of("text", policyText(form), "readRate", readRate)))));
    }

    private interface PageAction {
        HttpResponse<String> get() throws UnreachableException, RefusedException;
    }

    /** Shows a 400 as an ordinary message: the text may have changed since validation, and will be checked again. */
    private static HttpResponse<String> showingValidationErrors(PageAction answer) throws UnreachableException,
            RefusedException {
        try {
            return answer.get();
        } catch (RefusedException e) {
            if (e.status() != HttpStatus.BAD_REQUEST.getCode()) {
                throw e;
            }
            return Visit.renderHtml(out -> JterefusalGenerated.render(out, null, String.valueOf(e.getMessage())));
        }
    }

    @Get("/bills/{id}")
    HttpResponse<String> lookAtBill(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        return renderCostEstimate(visit, visit.call(PolicyCalls.simulation(id)));
    }

    private static HttpResponse<String> renderCostEstimate(Visit visit, BillAnswer bill)
            throws UnreachableException, RefusedException {
        Forecast forecast = new Forecast(bill, Places.of(visit));
        return Visit.renderHtml(out -> JtebillGenerated.render(out, null, visit, forecast));
    }

    private static void discardPrevious(Visit visit, Function<String, Call<Void>> discard, String id)
            throws UnreachableException, RefusedException {
        if (id.matches("[0-9a-f-]{36}")) {
            visit.execute(discard.apply(id));
        }
    }

    /** Starts a plan. The previous one is discarded first, or the new one would queue behind it. */
    @Post("/plan")
    HttpResponse<String> plan(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        discardPrevious(visit, PolicyCalls::discardPlan, form.getOrDefault("plan", ""));
        return showingValidationErrors(() -> {
            PlanAnswer plan = visit.call(PolicyCalls.startPlan(policyText(form)));
            return Visit.renderHtml(out -> JteplanGenerated.render(out, null, visit, plan, ""));
        });
    }

    @Get("/plans/{id}")
    HttpResponse<String> pollPlan(HttpRequest<?> request, @PathVariable String id, @Nullable @QueryValue String bill)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        PlanAnswer plan = visit.call(PolicyCalls.plan(id));
        String price = bill == null || bill.isEmpty()
                ? ""
                : formatCost(visit.call(PolicyCalls.simulation(bill)));
        return Visit.renderHtml(out -> JteplanGenerated.render(out, null, visit, plan, price));
    }

    /** Returns the two sums that the bill shows, or an empty string if they are unknown. */
    private static String formatCost(BillAnswer bill) {
        return bill.state() == WorkState.DONE && bill.total().complete() && bill.moved().objects() > 0
                ? Words.money(bill.total().oneOff(), bill.currency(), true) + " once and "
                        + Words.money(bill.total().months().getLast(), bill.currency(), true) + " a month"
                : "";
    }

    /** Applies a plan. If the form includes the policy text, it must match the planned text. */
    @Post("/plans/{id}/apply")
    HttpResponse<String> apply(HttpRequest<?> request, @PathVariable String id,
            @Nullable @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Map<String, Object> seen = new HashMap<>();
        // The removal of a policy has no form.
        if (form != null && form.containsKey("text")) {
            Visit visit = PageAccess.currentVisit(request);
            String name = NamespaceName.local(visit.call(PolicyCalls.plan(id)).policy());
            Overwrite.askFirst(request, form, "Policy " + name, Stream.of(visit.call(PolicyCalls.list()))
                    .filter(active -> NamespaceName.local(active.policy()).equals(name)).findAny()
                    .map(PolicyAnswer::text));
            seen.put("text", policyText(form));
        }
        if (request.getParameters().contains("confirmRetention")) {
            seen.put("confirmRetention", true);
        }
        PlanAnswer plan = PageAccess.currentVisit(request).call(PolicyCalls.applyPlan(id, seen));
        return Visit.redirectTo(plan.next() == null ? "/policies" : "/policies/" + plan.policy());
    }

    /** Returns the policy text, with the browser's CRLF line endings normalized. */
    private static String policyText(Map<String, String> form) {
        return form.getOrDefault("text", "").replace("\r\n", "\n");
    }

    /** Whether a rule of the planned policy deletes objects, now or later. */
    public static boolean deletesObjects(PlanAnswer plan) {
        return plan.next() != null && plan.rules().stream().anyMatch(rule -> BillAnswer.deletes(rule.action()));
    }

    /** Returns the apply button's confirmation prompt, or null if none is needed. */
    public static @Nullable String confirmationPrompt(PlanAnswer plan) {
        String effects = (deletesObjects(plan) ? "This policy deletes objects. " : "")
                + plan.irreversible().map(locks -> locks + " ").orElse("");
        return effects.isEmpty() ? null : effects + "Apply it?";
    }

    /** The label of the apply button. Deletions come first, even if none is due yet. */
    public static String applyLabel(PlanAnswer plan, String price) {
        if (plan.next() == null) {
            return "Remove this policy";
        }
        long deleted = plan.deletedAtNextRun();
        long moved = plan.rules().stream().filter(rule -> !rule.locks() && !BillAnswer.deletes(rule.action()))
                .mapToLong(rule -> rule.now().objects()).sum();
        List<String> effects = new ArrayList<>();
        if (deletesObjects(plan)) {
            effects.add(deleted == 0
                    ? "delete objects as they become due"
                    : "delete " + Words.count(deleted, "object") + " at the next run");
        }
        plan.irreversible().ifPresent(_ -> effects.add("lock objects"));
        if (moved > 0) {
            effects.add("move " + Words.count(moved, "object") + " at the next run");
        }
        if (!price.isEmpty()) {
            effects.add("for " + price);
        }
        return effects.isEmpty() ? "Apply policy" : "Apply policy: " + String.join(", ", effects);
    }
}
