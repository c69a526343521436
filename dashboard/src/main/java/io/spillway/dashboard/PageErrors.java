package io.spillway.dashboard;

import gg.jte.generated.precompiled.JteloginGenerated;
import gg.jte.generated.precompiled.JteproblemGenerated;
import gg.jte.generated.precompiled.part.JterefusalGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Produces;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;

/** Shows API errors, as a page or beside the button that sent the request. */
@Controller
@Produces(Visit.HTML_MEDIA_TYPE)
class PageErrors {
    private final Sessions sessions;
    private final ExternalLogin externalLogin;

    PageErrors(Sessions sessions, ExternalLogin externalLogin) {
        this.externalLogin = externalLogin;
        this.sessions = sessions;
    }

    /** Shows an API error. A 401, as after the key is deleted, ends the session. */
    @Error(global = true)
    HttpResponse<?> onRefused(HttpRequest<?> request, RefusedException e) {
        if (e.status() == HttpStatus.UNAUTHORIZED.getCode()) {
            sessions.close(PageAccess.currentVisit(request).session().id());
            return PageAccess.redirectToLogin(request);
        }
        return show(request, e.status() < HttpStatus.BAD_REQUEST.getCode()
                ? HttpStatus.INTERNAL_SERVER_ERROR
                : HttpStatus.valueOf(e.status()), String.valueOf(e.getMessage()));
    }

    @Error(global = true)
    HttpResponse<?> onUnreachable(HttpRequest<?> request, UnreachableException e) {
        return show(request, HttpStatus.BAD_GATEWAY, String.valueOf(e.getMessage()));
    }

    private HttpResponse<?> show(HttpRequest<?> request, HttpStatus status, String message) {
        if (request.getHeaders().contains("HX-Request")) {
            return Visit.renderHtml(status, out -> JterefusalGenerated.render(out, null, message));
        }
        return PageAccess.isBeforeLogin(request)
                ? Visit.renderHtml(status, out -> JteloginGenerated.render(out, null, message, externalLogin))
                : Visit.renderHtml(status,
                        out -> JteproblemGenerated.render(out, null, PageAccess.currentVisit(request), message));
    }
}
