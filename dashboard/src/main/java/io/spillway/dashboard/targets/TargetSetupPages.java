package io.spillway.dashboard.targets;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.part.JtenoteGenerated;
import gg.jte.generated.precompiled.targets.JteaddGenerated;
import gg.jte.generated.precompiled.targets.JteaddedGenerated;
import gg.jte.generated.precompiled.targets.JteconfirmedGenerated;
import gg.jte.generated.precompiled.targets.JterecoveryGenerated;
import gg.jte.generated.precompiled.targets.JterecoveryKeyGenerated;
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
import io.spillway.admin.RecoveryAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cloud.api.provider.TargetForm;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;
/** Adds targets, replaces their credentials and confirms the recovery key. No response contains credentials. */
@Controller("/targets")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class TargetSetupPages {

    @Get("/new")
    HttpResponse<String> form(HttpRequest<?> request, @QueryValue(defaultValue = "s3") String type) {
        List<TargetProvider> all = TargetProvider.installed().stream()
                .sorted(Comparator.comparing(provider -> provider.form().title())).toList();
        TargetProvider chosen = TargetProvider.installed(type).orElseGet(all::getFirst);
        return Visit
                .renderHtml(out -> JteaddGenerated.render(out, null, PageAccess.currentVisit(request), all, chosen));
    }

    /**
     * The result replaces the form, and with it the credentials. It requests the probe itself, so that no probe delays
     * the recovery key.
     */
    @Post("/new")
    HttpResponse<String> add(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        String name = form.getOrDefault("name", "").strip();
        if (Stream.of(visit.call(TargetCalls.list()))
                .anyMatch(target -> NamespaceName.local(target.name()).equals(NamespaceName.local(name)))) {
            // The API would change that target's settings.
            throw new RefusedException("target " + name + " already exists; choose another name",
                    HttpStatus.CONFLICT.getCode());
        }
        Map<String, String> settings = new HashMap<>(
                Visit.nonBlankFields(form, Stream.concat(provider(form).form().location().stream()
                        .map(TargetForm.Field::name),
                        Stream.of("proxy", "ca")).toArray(String[]::new)));
        settings.put("encryption", form.containsKey("encryption") ? "on" : "off");
        if (form.containsKey("off-site")) {
            settings.put("off-site", "on");
        }
        TargetAnswer added = save(visit, name, settings, form);
        return Visit.renderHtml(out -> JteaddedGenerated.render(out, null, visit, added)).header("HX-Retarget",
                "#setup");
    }

    @Post("/{name}/location")
    HttpResponse<String> declareLocation(HttpRequest<?> request, @PathVariable String name,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(TargetCalls.declareOffSite(name, "on".equals(form.get("off-site"))));
        return Visit.reloadPage();
    }

    @Post("/{name}/credentials")
    HttpResponse<String> replaceCredentials(HttpRequest<?> request, @PathVariable String name,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        if (credentials(form).isEmpty()) {
            // The API would keep the old ones.
            throw new RefusedException("enter the new credentials", HttpStatus.BAD_REQUEST.getCode());
        }
        save(PageAccess.currentVisit(request), name, Map.of(), form);
        return Visit.renderHtml(out -> JtenoteGenerated.render(out, null, "The target now uses the new credentials.",
                "/targets", "Back to targets")).header("HX-Retarget", "this");
    }

    private static TargetAnswer save(Visit visit, String name, Map<String, String> settings, Map<String, String> form)
            throws UnreachableException, RefusedException {
        return visit.call(TargetCalls.add(Map.of("name", name, "type", form.getOrDefault("type", ""), "settings",
                settings, "credentials", credentials(form))));
    }

    private static Map<String, String> credentials(Map<String, String> form) throws RefusedException {
        return Visit.nonBlankFields(form, provider(form).form().credentialNames().toArray(String[]::new));
    }

    private static TargetProvider provider(Map<String, String> form) throws RefusedException {
        return TargetProvider.installed(form.getOrDefault("type", "")).orElseThrow(
                () -> new RefusedException("there is no such type of target; reload the page",
                        HttpStatus.BAD_REQUEST.getCode()));
    }

    @Get("/recovery-key")
    HttpResponse<String> showRecoveryKeyForm(HttpRequest<?> request) {
        return Visit.renderHtml(out -> JterecoveryGenerated.render(out, null, PageAccess.currentVisit(request)));
    }

    @Post("/recovery-key")
    HttpResponse<String> confirmRecoveryKey(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        RecoveryAnswer answer = PageAccess.currentVisit(request)
                .call(AccessCalls.checkWholeRecoveryKey(form.getOrDefault("key", "")));
        return Visit.renderHtml(out -> JteconfirmedGenerated.render(out, null, answer.left())).header("HX-Retarget",
                "#recovery");
    }

    @Post("/recovery-key/rotate")
    HttpResponse<String> rotateRecoveryKey(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        RecoveryAnswer answer = visit.call(AccessCalls.rotateRecoveryKey());
        return Visit.renderHtml(out -> JterecoveryKeyGenerated.render(out, null, visit, answer.recoveryKey()));
    }
}
