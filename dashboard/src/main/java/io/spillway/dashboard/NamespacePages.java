package io.spillway.dashboard;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.JtenamespacesGenerated;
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
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.NamespaceAnswer;
import io.spillway.admin.call.NamespaceCalls;
import io.spillway.cluster.api.name.NamespaceName;

/** Lists, creates and removes namespaces, and selects the one that the other pages show. */
@Controller("/namespaces")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class NamespacePages {
    private final PageAccess access;

    NamespacePages(PageAccess access) {
        this.access = access;
    }

    @Get
    HttpResponse<String> namespaces(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        NamespaceAnswer[] namespaces = visit.call(NamespaceCalls.list());
        return Visit.renderHtml(out -> JtenamespacesGenerated.render(out, null, visit, namespaces));
    }

    @Post
    HttpResponse<String> create(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Map<String, Object> fields = new HashMap<>(
                Visit.nonBlankFields(form, "name", "region", "domain", "storagePolicy", "slots"));
        fields.computeIfPresent("slots", (_, slots) -> List.of(slots.toString().split("[, ]+")));
        Visit visit = PageAccess.currentVisit(request);
        Overwrite.askIfTaken(request, form, "Namespace",
                Stream.of(visit.call(NamespaceCalls.list())).map(NamespaceAnswer::name));
        visit.execute(NamespaceCalls.create(fields));
        return Visit.reloadPage();
    }

    @Post("/{name}/select")
    HttpResponse<String> select(@PathVariable String name) throws RefusedException {
        try {
            return HttpResponse.<String>noContent().header("HX-Redirect", "/")
                    .cookie(access.namespaceCookie(new NamespaceName(name)));
        } catch (IllegalArgumentException e) {
            throw new RefusedException(String.valueOf(e.getMessage()), HttpStatus.BAD_REQUEST.getCode());
        }
    }

    @Post("/{name}/remove")
    HttpResponse<String> remove(HttpRequest<?> request, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(NamespaceCalls.remove(name));
        return Visit.reloadPage();
    }
}
