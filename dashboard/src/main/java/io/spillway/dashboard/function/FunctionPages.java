package io.spillway.dashboard.function;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.function.JtedryRunGenerated;
import gg.jte.generated.precompiled.function.JtefunctionGenerated;
import gg.jte.generated.precompiled.function.JtefunctionsGenerated;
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
import io.spillway.admin.FunctionAnswer;
import io.spillway.admin.FunctionAnswer.FunctionDryRun;
import io.spillway.admin.FunctionAnswer.FunctionQuotaAnswer;
import io.spillway.admin.FunctionAnswer.FunctionRun;
import io.spillway.admin.FunctionAnswer.FunctionVersionAnswer;
import io.spillway.admin.call.FunctionCalls;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Overwrite;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** Lists, deploys, tests and rolls back functions, and shows their runs. */
@Controller("/functions")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class FunctionPages {
    private static final int SHOWN_RUNS = 25;

    /** @param failed whether only failed runs are shown */
    public record Details(FunctionAnswer function, List<FunctionVersionAnswer> versions, List<FunctionRun> runs,
            boolean failed, FunctionQuotaAnswer quota, FunctionWorkPages.Work work) {}

    @Get
    HttpResponse<String> list(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        List<FunctionAnswer> functions = List.of(visit.call(FunctionCalls.list(Map.of())));
        return Visit.renderHtml(out -> JtefunctionsGenerated.render(out, null, visit, functions));
    }

    /** Returns the part's ID to functions.js. */
    @Post("/parts")
    @Consumes(MediaType.APPLICATION_JSON)
    HttpResponse<String> upload(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        return HttpResponse.ok(
                PageAccess.currentVisit(request)
                        .call(FunctionCalls.upload(Visit.nonBlankFields(form, "account", "module")))
                        .part());
    }

    @Post
    HttpResponse<String> deploy(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Map<String, Object> fields = new HashMap<>(
                Visit.nonBlankFields(form, "name", "account", "memory", "timeout", "retries"));
        // Only the form of an existing function shows its values, so only there does an empty field clear one.
        Map<String, String> given = form.containsKey("existing")
                ? form
                : Visit.nonBlankFields(form, "parts", "on", "hosts", "filter", "role");
        given.forEach((field, value) -> {
            if (Set.of("parts", "on", "hosts").contains(field)) {
                fields.put(field, value.lines().map(String::strip).toList());
            } else if (Set.of("filter", "role").contains(field)) {
                fields.put(field, value);
            }
        });
        fields.put("environment", parseKeyValueLines(form.getOrDefault("environment", "")));
        Visit visit = PageAccess.currentVisit(request);
        String account = NamespaceName.local(String.valueOf(fields.getOrDefault("account", "default")));
        Overwrite.askFirst(request, form, "Function " + fields.get("name"),
                Stream.of(visit.call(FunctionCalls.list(Map.of())))
                        .filter(known -> known.name().equals(fields.get("name"))
                                && NamespaceName.local(known.account()).equals(account))
                        .findAny().map(known -> Integer.toString(known.version().version())));
        visit.execute(FunctionCalls.deploy(fields));
        return Visit.redirectTo("/functions/" + fields.getOrDefault("account", "default") + "/" + fields.get("name"));
    }

    @Get("/{account}/{name}")
    HttpResponse<String> show(HttpRequest<?> request, @PathVariable String account, @PathVariable String name)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Map<String, String> owner = Map.of("account", account);
        boolean failed = request.getParameters().contains("failed");
        List<FunctionRun> runs = visit.hasRole("operator")
                ? Stream.of(visit.call(FunctionCalls.runs(name, Map.of("account", account, "failed", failed))))
                        .limit(SHOWN_RUNS).toList()
                : List.of();
        var details = new Details(visit.call(FunctionCalls.show(name, owner)),
                List.of(visit.call(FunctionCalls.versions(name, owner))), runs, failed,
                visit.call(FunctionCalls.quota(owner)), FunctionWorkPages.fetchEventsAndBatches(visit, account, name));
        return Visit.renderHtml(out -> JtefunctionGenerated.render(out, null, visit, details));
    }

    @Post("/{account}/{name}/test")
    HttpResponse<String> test(HttpRequest<?> request, @PathVariable String account, @PathVariable String name,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        Map<String, Object> fields = new HashMap<>(Visit.nonBlankFields(form, "object"));
        fields.putAll(
                Map.of("account", account, "parameters", parseKeyValueLines(form.getOrDefault("parameters", ""))));
        FunctionDryRun run = PageAccess.currentVisit(request).call(FunctionCalls.test(name, fields));
        return Visit.renderHtml(out -> JtedryRunGenerated.render(out, null, run));
    }

    @Post("/{account}/{name}/rollback")
    HttpResponse<String> rollBack(HttpRequest<?> request, @PathVariable String account, @PathVariable String name,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        Map<String, String> fields = Visit.nonBlankFields(form, "version");
        fields.put("account", account);
        PageAccess.currentVisit(request).execute(FunctionCalls.rollBack(name, fields));
        return Visit.reloadPage();
    }

    @Post("/{account}/{name}/remove")
    HttpResponse<String> remove(HttpRequest<?> request, @PathVariable String account, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(FunctionCalls.remove(name, Map.of("account", account)));
        return Visit.redirectTo("/functions");
    }

    @Post("/quota")
    HttpResponse<String> setQuota(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request)
                .execute(FunctionCalls.setQuota(Visit.nonBlankFields(form, "account", "functions", "modules",
                        "runTime")));
        return Visit.reloadPage();
    }

    public static String time(double millis) {
        return millis < 1000
                ? String.format(Locale.ROOT, "%.1f ms", millis)
                : String.format(Locale.ROOT, "%,.1f s", millis / 1000);
    }

    private static Map<String, String> parseKeyValueLines(String text) throws RefusedException {
        Map<String, String> pairs = new HashMap<>();
        for (String line : text.lines().filter(one -> !one.isBlank()).toList()) {
            String[] pair = line.split("=", 2);
            if (pair.length < 2) {
                throw new RefusedException("a line has no value; write KEY=VALUE on each", 400);
            }
            pairs.put(pair[0].strip(), pair[1]);
        }
        return pairs;
    }
}
