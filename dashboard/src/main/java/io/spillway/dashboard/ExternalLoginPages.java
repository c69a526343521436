package io.spillway.dashboard;

import java.net.InetAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

import gg.jte.generated.precompiled.JteloggedinGenerated;
import gg.jte.generated.precompiled.JteloginGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MediaType;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.cookie.Cookie;
import io.micronaut.http.cookie.SameSite;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.AdminKeyAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.text.PrintableWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logging in through OpenID Connect or LDAP. */
@Controller(PageAccess.LOGIN_PATH)
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
class ExternalLoginPages {
    private static final Logger LOG = LoggerFactory.getLogger(ExternalLoginPages.class);
    /** A login may take this long, enough for a password and a second factor. */
    private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(10);
    /** Each unfinished login leaves a cookie, and a browser must not collect more than a request can carry. */
    private static final int MAX_ATTEMPTS = 10;
    private static final Pattern STATE = Pattern.compile("[?&]state=([\\w-]+)");

    private final ExternalLogin externalLogin;
    private final Sessions sessions;
    private final PageAccess access;
    private final AdministrationApi api;
    /** This throttle is separate from the token login's, so that failures here never block that login. */
    private final LoginThrottle throttle;

    private interface CredentialExchange {
        Secret exchange() throws IamException;
    }

    ExternalLoginPages(ExternalLogin externalLogin, Sessions sessions, PageAccess access, AdministrationApi api,
            Clock clock) {
        this.externalLogin = externalLogin;
        this.sessions = sessions;
        this.access = access;
        this.api = api;
        this.throttle = new LoginThrottle(clock);
    }

    @Get("/oidc")
    @PageAccess.BeforeLogin
    HttpResponse<?> begin(HttpRequest<?> request) {
        if (!externalLogin.offersRedirect()) {
            return notConfigured();
        }
        String attempt = sessions.randomCode();
        try {
            URI provider = externalLogin.redirect(attempt);
            String state = STATE.matcher(provider.toString()).results().toList().getLast().group(1);
            MutableHttpResponse<?> response = HttpResponse.seeOther(provider)
                    .cookie(attemptCookie(attemptCookieName(state), attempt).maxAge(LOGIN_TIMEOUT));
            PageAccess.cookies(request).keySet().stream()
                    .filter(name -> name.matches(attemptCookieName("[\\w-]+"))).toList().reversed().stream()
                    .skip(MAX_ATTEMPTS - 1).forEach(oldest -> response.cookie(attemptCookie(oldest, "").maxAge(0)));
            return response;
        } catch (IamException e) {
            return renderLoginPage(HttpStatus.BAD_GATEWAY, e.text());
        }
    }

    @Get("/oidc/callback")
    @PageAccess.BeforeLogin
    HttpResponse<?> finishOidcLogin(HttpRequest<?> request, @Nullable @QueryValue String state,
            @Nullable @QueryValue String code) throws UnreachableException {
        if (!externalLogin.offersRedirect()) {
            return notConfigured();
        }
        Optional<String> attempt = Optional.ofNullable(state)
                .map(known -> PageAccess.cookies(request).get(attemptCookieName(known)))
                .filter(value -> !value.isEmpty());
        if (attempt.isEmpty() || state == null || code == null) {
            String error = request.getParameters().get("error");
            if (attempt.isPresent() && error != null) {
                LOG.info("the identity provider refused a login: {}", PrintableWriter
                        .line("%.50s: %.300s".formatted(error, request.getParameters().get("error_description"))));
            }
            return renderLoginPage(HttpStatus.BAD_REQUEST,
                    attempt.isPresent()
                            ? "The identity provider refused the login. Log in again."
                            : "This login was not started in this browser, took too long, or began at another address. Log in again.");
        }
        return openSession(request, () -> externalLogin.withCode(attempt.get(), state, code))
                .cookie(attemptCookie(attemptCookieName(state), "").maxAge(0));
    }

    @Post("/ldap")
    @PageAccess.BeforeLogin
    HttpResponse<?> logInWithPassword(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException {
        return externalLogin.offersPassword()
                ? openSession(request,
                        () -> externalLogin.withPassword(form.getOrDefault("user", "").strip(),
                                form.getOrDefault("password", "")))
                : notConfigured();
    }

    private MutableHttpResponse<?> openSession(HttpRequest<?> request, CredentialExchange proof)
            throws UnreachableException {
        InetAddress client = api.clientOf(request).address();
        Duration wait = throttle.remainingDelay(client);
        if (!wait.isZero()) {
            return renderLoginPage(HttpStatus.TOO_MANY_REQUESTS,
                    "Too many logins from your address failed. Try again in " + (wait.toSeconds() + 1) + " s.");
        }
        try {
            String token = proof.exchange().reveal();
            AdminKeyAnswer person = api.client(token, api.clientOf(request)).call(AccessCalls.self());
            throttle.recordSuccess(client);
            LOG.info("{} logged in to the dashboard as {} from {}", person.name(), person.role(),
                    client.getHostAddress());
            // Browsers withhold a SameSite=Strict cookie from a redirect that began at the provider, so a page leads
            // on.
            return Visit.renderHtml(out -> JteloggedinGenerated.render(out, null))
                    .cookie(access.sessionCookie(
                            sessions.openBesideOtherTabs(token, person.name(), person.role(), LOGIN_TIMEOUT).id()));
        } catch (IamException e) {
            throttle.recordFailure(client);
            LOG.warn("a login to the dashboard from {} was refused: {}", client.getHostAddress(), e.text());
            return renderLoginPage(e.code() == IamException.Code.PROVIDER_UNREACHABLE
                    ? HttpStatus.BAD_GATEWAY
                    : HttpStatus.UNAUTHORIZED, e.text());
        } catch (RefusedException _) {
            return renderLoginPage(HttpStatus.BAD_GATEWAY,
                    "The leader did not accept this login. All nodes need the same release and the same settings for"
                            + " single sign-on.");
        }
    }

    /** Each login has a cookie of its own, named by its state parameter, so that several tabs can log in at once. */
    private String attemptCookieName(String state) {
        return access.cookieName() + "-login-" + state;
    }

    /** Lax, because the browser returns from another site. */
    private static Cookie attemptCookie(String name, String attempt) {
        return Cookie.of(name, attempt).path("/login/oidc").httpOnly(true)
                .sameSite(SameSite.Lax);
    }

    private MutableHttpResponse<String> notConfigured() {
        return renderLoginPage(HttpStatus.BAD_REQUEST, "This kind of login is not configured. Log in with a token.");
    }

    private MutableHttpResponse<String> renderLoginPage(HttpStatus status, String problem) {
        return Visit.renderHtml(status, out -> JteloginGenerated.render(out, null, problem, externalLogin));
    }
}
