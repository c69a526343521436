package io.spillway.dashboard;

import gg.jte.generated.precompiled.JteloginGenerated;
import gg.jte.generated.precompiled.JteproblemGenerated;
import gg.jte.generated.precompiled.part.JterefusalGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Filter;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.annotation.ResponseFilter;
import io.micronaut.http.annotation.ServerFilter;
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
    HttpResponse<?> onUnconfirmed(HttpRequest<?> request, Overwrite.Unconfirmed e) {
        return show(request, HttpStatus.CONFLICT, String.valueOf(e.getMessage())).header(Overwrite.HEADER, e.version());
    }

    @Error(global = true)
    HttpResponse<?> onUnreachable(HttpRequest<?> request, UnreachableException e) {
        return show(request, HttpStatus.BAD_GATEWAY, String.valueOf(e.getMessage()));
    }

    private MutableHttpResponse<?> show(HttpRequest<?> request, HttpStatus status, String message) {
        if (request.getHeaders().contains("HX-Request")) {
            return Visit.renderHtml(status, out -> JterefusalGenerated.render(out, null, message));
        }
        return PageAccess.isBeforeLogin(request)
                ? Visit.renderHtml(status, out -> JteloginGenerated.render(out, null, message, externalLogin))
                : Visit.renderHtml(status,
                        out -> JteproblemGenerated.render(out, null, PageAccess.currentVisit(request), message));
    }

    /** Replaces the JSON with which the framework reports a malformed request or a defect. */
    @ServerFilter(Filter.MATCH_ALL_PATTERN)
    static final class FrameworkErrors {
        private final PageErrors pages;

        FrameworkErrors(PageErrors pages) {
            this.pages = pages;
        }

        @ResponseFilter
        HttpResponse<?> explain(HttpRequest<?> request, HttpResponse<?> response) {
            if (response.code() < HttpStatus.BAD_REQUEST.getCode() || !PageAccess.isDashboardRequest(request)
                    || PageAccess.isBeforeLogin(request) || response.body() == null
                    || response.body() instanceof String) {
                return response;
            }
            return pages.show(request, response.status(), "The dashboard could not process this request (status "
                    + response.code() + "). Reload the page; if it happens again, see the node's log.");
        }
    }
}
