package io.spillway.dashboard;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

import gg.jte.generated.precompiled.settings.JteadministratorsGenerated;
import gg.jte.generated.precompiled.settings.JtechangesGenerated;
import gg.jte.generated.precompiled.settings.JteconfigurationGenerated;
import gg.jte.generated.precompiled.settings.JtekeysGenerated;
import gg.jte.generated.precompiled.settings.JtesecretGenerated;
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
import io.spillway.admin.AdminKeyAnswer;
import io.spillway.admin.AdminKeyAnswer.NewAdminKeyAnswer;
import io.spillway.admin.AuditAnswer;
import io.spillway.admin.ConfigurationAnswer;
import io.spillway.admin.KeyAnswer;
import io.spillway.admin.KeyAnswer.NewKeyAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.ResourceCalls;

/** Serves the pages for access keys, administrators, the audit log and the configuration. */
@Controller("/settings")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class SettingsPages {

    @Get
    HttpResponse<String> keys(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Keys keys = new Keys(List.of(visit.call(AccessCalls.keys())));
        return Visit.renderHtml(out -> JtekeysGenerated.render(out, null, visit, keys));
    }

    @Post("/keys")
    HttpResponse<String> makeKey(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Map<String, Object> key = new HashMap<>(Visit.nonBlankFields(form, "account", "bucket", "prefix", "expires"));
        key.put("readOnly", form.containsKey("readOnly"));
        key.put("bypassGovernance", form.containsKey("bypassGovernance"));
        if (form.containsKey("scanner")) {
            key.put("scanner", true);
        }
        return renderNewKey(PageAccess.currentVisit(request).call(AccessCalls.createKey(key)));
    }

    @Post("/keys/{id}/rotate")
    HttpResponse<String> rotateKey(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        return renderNewKey(
                PageAccess.currentVisit(request).call(AccessCalls.rotateKey(id, "7d")));
    }

    @Post("/keys/{id}/disable")
    HttpResponse<String> disableKey(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AccessCalls.disableKey(id));
        return Visit.reloadPage();
    }

    @Post("/keys/{id}/mark")
    HttpResponse<String> markScanner(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AccessCalls.markScanner(id));
        return Visit.reloadPage();
    }

    @Post("/keys/{id}/unmark")
    HttpResponse<String> unmarkScanner(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AccessCalls.unmarkScanner(id));
        return Visit.reloadPage();
    }

    @Post("/keys/{id}/enable")
    HttpResponse<String> enableKey(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AccessCalls.enableKey(id));
        return Visit.reloadPage();
    }

    @Post("/keys/{id}/delete")
    HttpResponse<String> deleteKey(HttpRequest<?> request, @PathVariable String id)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AccessCalls.deleteKey(id));
        return Visit.reloadPage();
    }

    @Get("/administrators")
    HttpResponse<String> administrators(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Administrators keys = new Administrators(List.of(visit.call(AccessCalls.adminKeys())));
        return Visit.renderHtml(out -> JteadministratorsGenerated.render(out, null, visit, keys));
    }

    @Post("/administrators")
    HttpResponse<String> makeAdministrator(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        NewAdminKeyAnswer key = PageAccess.currentVisit(request)
                .call(AccessCalls.createAdminKey(Visit.nonBlankFields(form, "name", "role")));
        return Visit.renderHtml(
                out -> JtesecretGenerated.render(out, null, "Key " + key.name() + ", " + key.role(), "Token",
                        key.token(), ""))
                .header("HX-Trigger", "keys-changed");
    }

    @Post("/administrators/{name}/delete")
    HttpResponse<String> deleteAdministrator(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AccessCalls.deleteAdminKey(name));
        return Visit.reloadPage();
    }

    @Get("/changes")
    HttpResponse<String> showAuditLog(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        String search = request.getParameters().getFirst("search").orElse("").strip();
        AuditAnswer audit = visit.call(ClusterCalls.auditLog(search.isEmpty() ? Map.of() : Map.of("search", search)));
        return Visit.renderHtml(out -> JtechangesGenerated.render(out, null, visit, audit, search));
    }

    @Get("/configuration")
    HttpResponse<String> configuration(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        ConfigurationAnswer configuration = visit.call(ClusterCalls.configuration());
        return Visit.renderHtml(out -> JteconfigurationGenerated.render(out, null, visit, configuration));
    }

    @Get("/configuration/export")
    HttpResponse<byte[]> exportConfiguration(HttpRequest<?> request)
            throws UnreachableException, RefusedException, IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            for (var file : PageAccess.currentVisit(request).call(ResourceCalls.files()).files().entrySet()) {
                zip.putNextEntry(new ZipEntry("appliance/" + file.getKey()));
                zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        return HttpResponse.ok(bytes.toByteArray()).contentType("application/zip").header("Content-Disposition",
                "attachment; filename=appliance.zip");
    }

    private static HttpResponse<String> renderNewKey(NewKeyAnswer key) {
        return Visit.renderHtml(out -> JtesecretGenerated.render(out, null,
                "Key " + key.accessKeyId() + " of account " + key.account(), "Secret access key",
                key.secretAccessKey(), key.warning())).header("HX-Trigger", "keys-changed");
    }

    public record Keys(List<KeyAnswer> keys) {}

    public record Administrators(List<AdminKeyAnswer> keys) {}
}
