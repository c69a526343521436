package io.spillway.dashboard.offload;

import java.math.BigDecimal;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.offload.JtefreeJobGenerated;
import gg.jte.generated.precompiled.offload.JteledgerGenerated;
import gg.jte.generated.precompiled.offload.JteoffloadGenerated;
import gg.jte.generated.precompiled.offload.JtesurveyGenerated;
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
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.OffloadedShareAnswer;
import io.spillway.admin.SurveyAnswer.SurveyJobAnswer;
import io.spillway.admin.TargetState;
import io.spillway.admin.call.FreeCalls;
import io.spillway.admin.call.SurveyCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.admin.call.TransferCalls;
import io.spillway.admin.free.FreeJobAnswer;
import io.spillway.admin.free.LedgerAnswer;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.verdict.ShareClaims;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.objects.Folder;
import io.spillway.dashboard.offload.OffloadView.Step;
import org.jspecify.annotations.Nullable;

/** Serves the four steps of an offload. Offloads and put-backs continue on the page of their transfer. */
@Controller("/offload")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class OffloadPages {
    /** A percent sign or a control character, as the note of a freed folder writes it. */
    private static final Pattern NOTE_ESCAPE = Pattern.compile("%(25|[01][0-9A-F]|7F|C2%[89][0-9A-F])");

    @Get
    HttpResponse<String> showStep(HttpRequest<?> request, @QueryValue(defaultValue = "survey") String step,
            @Nullable @QueryValue String localCost) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        var view = new OffloadView(
                Stream.of(Step.values()).filter(known -> known.parameter().equals(step)).findAny().orElse(Step.SURVEY),
                visit.call(SurveyCalls.saving(localCost == null ? Map.of() : Map.of("localCost", localCost))),
                visit.call(TransferCalls.folders()),
                Stream.of(visit.call(TargetCalls.list())).filter(target -> target.state() != TargetState.READ_ONLY)
                        .map(target -> NamespaceName.local(target.name())).toList(),
                visit.hasRole("operator") ? List.of(visit.call(SurveyCalls.list())) : List.of(),
                List.of(visit.call(TransferCalls.shares())), List.of(visit.call(FreeCalls.list())));
        return Visit.renderHtml(out -> JteoffloadGenerated.render(out, null, visit, view));
    }

    @Post("/surveys")
    HttpResponse<String> startSurvey(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Map<String, Object> fields = toFields(form, "folder", "bucket", "target");
        fields.put("ignoreAccessTimes", form.containsKey("ignoreAccessTimes"));
        try {
            Visit.nonBlankFields(form, "speed").forEach((name, rate) -> fields.put(name, DataSize.parse(rate).bytes()));
            Visit.nonBlankFields(form, "localCost")
                    .forEach((name, cost) -> fields.put(name, new BigDecimal(cost).doubleValue()));
        } catch (IllegalArgumentException e) {
            throw new RefusedException("the upload speed or the price cannot be read: " + e.getMessage(),
                    HttpStatus.BAD_REQUEST.getCode());
        }
        return Visit.redirectTo(
                "/offload/surveys/" + PageAccess.currentVisit(request).call(SurveyCalls.start(fields)).id());
    }

    @Get("/surveys/{id}")
    HttpResponse<String> showSurvey(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        SurveyJobAnswer job = visit.call(SurveyCalls.show(id));
        return Visit.renderHtml(out -> JtesurveyGenerated.render(out, null, visit, job));
    }

    @Post("/shares")
    HttpResponse<String> planOffload(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        return Visit.redirectTo("/transfers/" + PageAccess.currentVisit(request)
                .call(TransferCalls.planOffload(toFields(form, "source", "bucket", "prefix", "every"))).transfer());
    }

    @Post("/shares/{id}/unschedule")
    HttpResponse<String> unschedule(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TransferCalls.unschedule(id));
        return Visit.reloadPage();
    }

    @Post("/free-jobs")
    HttpResponse<String> planFreeJob(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Map<String, Object> fields = toFields(form, "rehearsal", "grace", "idle");
        addSelectedShare(visit, form, fields);
        return Visit.redirectTo("/offload/free-jobs/" + visit.call(FreeCalls.plan(fields)).id());
    }

    @Get("/free-jobs/{id}")
    HttpResponse<String> showFreeJob(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        FreeJobAnswer job = visit.call(FreeCalls.show(id));
        return Visit.renderHtml(out -> JtefreeJobGenerated.render(out, null, visit, job));
    }

    @Post("/free-jobs/{id}/accept/{loss}")
    HttpResponse<String> acceptLoss(HttpRequest<?> request, @PathVariable String id, @PathVariable String loss)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(FreeCalls.accept(id, List.of(loss)));
        return Visit.reloadPage();
    }

    @Get("/ledger")
    HttpResponse<String> showLedger(HttpRequest<?> request, @QueryValue String bucket,
            @Nullable @QueryValue String path,
            @Nullable @QueryValue String after) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        String scope = Objects.requireNonNullElse(path, "");
        LedgerAnswer ledger = visit.call(FreeCalls.ledger(selectEntries(bucket, scope, after)));
        return Visit.renderHtml(out -> JteledgerGenerated.render(out, null, visit, bucket, scope, ledger));
    }

    @Post("/ledger/deletable")
    HttpResponse<String> allowDeletion(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        String after = null;
        do {
            Map<String, Object> fields = selectEntries(form.getOrDefault("bucket", ""), form.getOrDefault("path", ""),
                    after);
            fields.put("accept", List.of(ShareClaims.FREED_FILES));
            after = PageAccess.currentVisit(request).call(FreeCalls.allowDeletion(fields)).next();
        } while (after != null);
        return Visit.reloadPage();
    }

    @Post("/ledger/revocations")
    HttpResponse<String> revokeLinks(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(
                FreeCalls.revokeLinks(
                        selectEntries(form.getOrDefault("bucket", ""), form.getOrDefault("path", ""), null)));
        return Visit.renderHtml(out -> out.writeContent("<p class=\"notice\">The links are revoked.</p>"));
    }

    private static Map<String, Object> selectEntries(String bucket, String path, @Nullable String after) {
        Map<String, Object> fields = new HashMap<>(
                Map.of("bucket", bucket, "path", path, "after", Objects.requireNonNullElse(after, "")));
        fields.values().removeIf(""::equals);
        return fields;
    }

    @Post("/put-backs")
    HttpResponse<String> planPutBack(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        // A file's name may begin or end with a space.
        Map<String, Object> fields = new HashMap<>(Map.of("path", form.getOrDefault("path", "")));
        fields.put("all", form.containsKey("all"));
        addSelectedShare(visit, form, fields);
        fields.put("path", findPath(visit, String.valueOf(fields.get("bucket")),
                String.valueOf(fields.getOrDefault("prefix", "")), form.getOrDefault("path", "")));
        return Visit.redirectTo("/transfers/" + visit.call(TransferCalls.planPutBack(fields)).transfer());
    }

    /** A folder's note spells 100%.docx as 100%25.docx. A file that really has the typed name comes first. */
    private static String findPath(Visit visit, String bucket, String prefix, String typed)
            throws UnreachableException, RefusedException {
        String unescaped = NOTE_ESCAPE.matcher(typed).replaceAll(
                escape -> Matcher.quoteReplacement(URLDecoder.decode(escape.group(), StandardCharsets.UTF_8)));
        if (unescaped.equals(typed)) {
            return typed;
        }
        FolderAnswer found = visit.call(Folder.at(bucket, prefix + typed).listingCall(1));
        return found.objects().isEmpty() && found.folders().isEmpty() ? unescaped : typed;
    }

    private static void addSelectedShare(Visit visit, Map<String, String> form, Map<String, Object> fields)
            throws UnreachableException, RefusedException {
        OffloadedShareAnswer share = Stream.of(visit.call(TransferCalls.shares()))
                .filter(known -> known.share().equals(form.get("share"))).findAny()
                .orElseThrow(() -> new RefusedException("this share is no longer listed; load the page again",
                        HttpStatus.NOT_FOUND.getCode()));
        fields.putAll(Map.of("folder", share.folder(), "bucket", NamespaceName.local(share.bucket())));
        if (!share.prefix().isEmpty()) {
            fields.put("prefix", share.prefix());
        }
    }

    private static Map<String, Object> toFields(Map<String, String> form, String... names) {
        Map<String, Object> fields = new HashMap<>(Visit.nonBlankFields(form, names));
        if (!form.getOrDefault("username", "").isBlank()) {
            fields.put("credentials",
                    Map.of("username", form.getOrDefault("username", "").strip(), "password",
                            form.getOrDefault("password", "")));
        }
        Visit.nonBlankFields(form, "exclude").forEach((name, patterns) -> fields.put(name,
                Stream.of(patterns.split(",", -1)).map(String::strip).filter(pattern -> !pattern.isEmpty()).toList()));
        return fields;
    }
}
