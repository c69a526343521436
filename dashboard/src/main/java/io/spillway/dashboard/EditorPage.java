package io.spillway.dashboard;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.JteeditorGenerated;
import gg.jte.generated.precompiled.part.JtebillGenerated;
import gg.jte.generated.precompiled.part.JtecheckGenerated;
import gg.jte.generated.precompiled.part.JtelifecycleGenerated;
import gg.jte.generated.precompiled.part.JteplanGenerated;
import gg.jte.generated.precompiled.part.JterefusalGenerated;
import gg.jte.generated.precompiled.part.JtesheetGenerated;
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
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.CheckAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.policy.lifecycle.LifecycleConversion;

/** What would this policy touch? The text is checked while somebody types, and planned when the typing rests. */
@Controller("/editor")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class EditorPage {
    private static final String EXAMPLE = """
            apiVersion: spillway/v1
            policy: NAME
            applies: { containers: ["*"] }
            rules:
              - name: old
                when: object.age > days(30)
                then: { tier: TARGET }
            """;

    /** With the text of a policy in force, or with an example to start from. */
    @Get
    HttpResponse<String> edit(HttpRequest<?> request, @Nullable @QueryValue String policy,
            @Nullable @QueryValue Long version) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        List<String> targets = Stream.of(visit.call(TargetCalls.list())).map(TargetAnswer::name)
                .toList();
        List<String> words = Stream.concat(targets.stream(), Stream.of(visit.call(PolicyCalls.keywords())))
                .toList();
        Draft draft = policy == null
                ? new Draft("", 0, 0, EXAMPLE.replace("NAME", free(visit)).replace("TARGET",
                        targets.isEmpty() ? "archive" : targets.getFirst()),
                        targets, words)
                : draft(visit, policy, version == null ? 0 : version, targets, words);
        return Visit.show(out -> JteeditorGenerated.render(out, null, visit, draft));
    }

    @Post("/check")
    HttpResponse<String> check(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        if (LifecycleConversion.isLifecycle(text(form))) {
            return Visit.show(out -> JtelifecycleGenerated.render(out, null));
        }
        CheckAnswer check = visit.call(PolicyCalls.check(text(form)));
        return Visit.show(out -> JtecheckGenerated.render(out, null, visit, check));
    }

    /** The policy that does what a pasted lifecycle configuration does. */
    @Post("/convert")
    HttpResponse<String> convert(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PolicyAnswer.Written policy = PageAccess.visit(request).call(PolicyCalls.convert(text(form)));
        return Visit.show(out -> JtesheetGenerated.render(out, null, policy.text()));
    }

    /** Begins the bill of the text. The one of an older text is forgotten first, or this one would wait for it. */
    @Post("/bill")
    HttpResponse<String> bill(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        forget(visit, PolicyCalls::discardSimulation, form.getOrDefault("bill", ""));
        return ofAText(() -> show(visit, visit.call(PolicyCalls.startSimulation(text(form)))));
    }

    private interface Answer {
        HttpResponse<String> get() throws UnreachableException, RefusedException;
    }

    /** Somebody may have gone on writing since the text was found in order. That is no error: the next look follows. */
    private static HttpResponse<String> ofAText(Answer answer) throws UnreachableException, RefusedException {
        try {
            return answer.get();
        } catch (RefusedException e) {
            if (e.status() != HttpStatus.BAD_REQUEST.getCode()) {
                throw e;
            }
            return Visit.show(out -> JterefusalGenerated.render(out, null, String.valueOf(e.getMessage())));
        }
    }

    @Get("/bills/{id}")
    HttpResponse<String> lookAtBill(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        return show(visit, visit.call(PolicyCalls.simulation(id)));
    }

    private static HttpResponse<String> show(Visit visit, BillAnswer bill)
            throws UnreachableException, RefusedException {
        Forecast forecast = new Forecast(bill, Places.of(visit));
        return Visit.show(out -> JtebillGenerated.render(out, null, visit, forecast));
    }

    private static void forget(Visit visit, Function<String, Call<Void>> discard, String id)
            throws UnreachableException, RefusedException {
        if (id.matches("[0-9a-f-]{36}")) {
            visit.execute(discard.apply(id));
        }
    }

    /** The plan of an older text is forgotten first, or this one would wait for it. */
    @Post("/plan")
    HttpResponse<String> plan(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        forget(visit, PolicyCalls::discardPlan, form.getOrDefault("plan", ""));
        return ofAText(() -> {
            PlanAnswer plan = visit.call(PolicyCalls.startPlan(text(form)));
            return Visit.show(out -> JteplanGenerated.render(out, null, visit, plan, ""));
        });
    }

    @Get("/plans/{id}")
    HttpResponse<String> look(HttpRequest<?> request, @PathVariable String id, @Nullable @QueryValue String bill)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        PlanAnswer plan = visit.call(PolicyCalls.plan(id));
        String price = bill == null || bill.isEmpty()
                ? ""
                : price(visit.call(PolicyCalls.simulation(bill)));
        return Visit.show(out -> JteplanGenerated.render(out, null, visit, plan, price));
    }

    /** What the moves cost once; empty if that is not known. */
    private static String price(BillAnswer bill) {
        return bill.state().equals("done") && bill.total().complete()
                ? Words.money(bill.total().oneOff(), bill.currency(), true)
                : "";
    }

    /** Where the button stands beside a text, that text has to be the planned one. */
    @Post("/plans/{id}/apply")
    HttpResponse<String> apply(HttpRequest<?> request, @PathVariable String id, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PlanAnswer plan = PageAccess.visit(request)
                .call(PolicyCalls.applyPlan(id, form.containsKey("text") ? Map.of("text", text(form)) : Map.of()));
        return Visit.go(plan.next() == null ? "/policies" : "/policies/" + plan.policy());
    }

    /** A name that no policy has, since a text with that of another one would replace it. */
    private static String free(Visit visit) throws UnreachableException, RefusedException {
        List<String> taken = Stream.of(visit.call(PolicyCalls.list())).map(PolicyAnswer::policy)
                .toList();
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> number == 1 ? "archive" : "archive-" + number)
                .filter(name -> !taken.contains(name)).findFirst().orElseThrow();
    }

    /** Browsers send line ends of their own. */
    private static String text(Map<String, String> form) {
        return form.getOrDefault("text", "").replace("\r\n", "\n");
    }

    private static Draft draft(Visit visit, String name, long older, List<String> targets, List<String> words)
            throws UnreachableException, RefusedException {
        PolicyAnswer policy = visit.call(PolicyCalls.show(name));
        Optional<String> text = older == 0 || older == policy.version()
                ? Optional.empty()
                : Stream.of(visit.call(PolicyCalls.versions(name)))
                        .filter(version -> version.version() == older).map(PolicyAnswer.Version::text).findFirst();
        return new Draft(policy.policy(), policy.version(), text.isPresent() ? older : 0, text.orElse(policy.text()),
                targets,
                words);
    }

    /**
     * A text to work on.
     *
     * @param policy in force that it comes from; empty for a new one
     * @param older the version that the text is of; 0 for the one in force
     * @param targets that rules can name
     * @param words that can be completed
     */
    public record Draft(String policy, long version, long older, String text, List<String> targets,
            List<String> words) {
        public boolean isNew() {
            return policy.isEmpty();
        }
    }

    /** What the button does that puts a plan in force. */
    public static String deed(PlanAnswer plan, String price) {
        if (plan.next() == null) {
            return "Remove this policy";
        }
        List<String> moves = Stream.of(now(plan, "delete", true), now(plan, "move", false),
                price.isEmpty() ? "" : "for " + price + " within a year").filter(part -> !part.isEmpty()).toList();
        return moves.isEmpty() ? "Apply policy" : "Apply policy: " + String.join(", ", moves);
    }

    private static String now(PlanAnswer plan, String deed, boolean expires) {
        long objects = plan.rules().stream().filter(rule -> BillAnswer.deletes(rule.action()) == expires)
                .mapToLong(rule -> rule.now().objects()).sum();
        return objects == 0 ? "" : deed + " " + Words.count(objects, "object") + " now";
    }
}
