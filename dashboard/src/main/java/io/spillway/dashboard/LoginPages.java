package io.spillway.dashboard;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

import gg.jte.generated.precompiled.JteloginGenerated;
import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpHeaders;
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
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.AdminKeyAnswer;
import io.spillway.admin.S3Answer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.admin.call.S3Calls;
import io.spillway.dashboard.PageAccess.BeforeLogin;
import io.spillway.dashboard.Sessions.Session;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles logout, and login with an admin token, an access key or the one-time link printed at startup. */
@Controller
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
class LoginPages {
    private static final Logger LOG = LoggerFactory.getLogger(LoginPages.class);

    /** Malformed tokens are rejected early, so that a mistyped secret never reaches logs or headers. */
    private static final Pattern TOKEN_PATTERN = Pattern.compile("[A-Za-z0-9_-]{1,200}");
    private static final Pattern KEY_PART = Pattern.compile("[!-~]{1,200}");

    private final Sessions sessions;
    private final PageAccess access;
    private final AdministrationApi api;
    private final LoginThrottle throttle;
    private final ExternalLogin externalLogin;

    LoginPages(Sessions sessions, PageAccess access, AdministrationApi api, LoginThrottle throttle,
            ExternalLogin externalLogin) {
        this.externalLogin = externalLogin;
        this.sessions = sessions;
        this.access = access;
        this.api = api;
        this.throttle = throttle;
    }

    @Get(PageAccess.LOGIN_PATH)
    @BeforeLogin
    HttpResponse<?> showLogin(HttpRequest<?> request, @Nullable @QueryValue String once) throws UnreachableException {
        if (once == null) {
            return access.isLoggedIn(request) ? redirectToOverview() : renderLoginPage(HttpStatus.OK, "");
        }
        Optional<String> token = sessions.redeemLoginCode(once);
        return token.isPresent()
                ? openSession(request, token.get())
                : renderLoginPage(HttpStatus.UNAUTHORIZED,
                        "This link was used already, or is older than 15 minutes. Log in with a token.");
    }

    @Post(PageAccess.LOGIN_PATH)
    @BeforeLogin
    HttpResponse<?> logIn(HttpRequest<?> request, @Body Map<String, String> form) throws UnreachableException {
        String token = form.getOrDefault("token", "").strip();
        if (token.isEmpty()) {
            return renderLoginPage(HttpStatus.BAD_REQUEST, "The token is missing. Paste it into the field.");
        }
        InetAddress client = api.clientOf(request).address();
        Duration wait = throttle.remainingDelay(client);
        if (!wait.isZero()) {
            return tooManyAttempts(wait, "tokens");
        }
        return openSession(request, token);
    }

    @Post(PageAccess.LOGIN_PATH + "/key")
    @BeforeLogin
    HttpResponse<?> enterAsTenant(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        String id = form.getOrDefault("accessKey", "").strip();
        String secret = form.getOrDefault("secretKey", "").strip();
        if (!KEY_PART.matcher(id).matches() || id.contains(":") || !KEY_PART.matcher(secret).matches()) {
            return renderLoginPage(HttpStatus.BAD_REQUEST, "Enter the access key ID and its secret key.");
        }
        InetAddress client = api.clientOf(request).address();
        Duration wait = throttle.remainingDelay(client);
        if (!wait.isZero()) {
            return tooManyAttempts(wait, "keys");
        }
        String token = S3Answer.TENANT_TOKEN + id + ":" + secret;
        String account;
        try {
            account = api.client(token, api.clientOf(request)).call(S3Calls.endpoint("")).account();
        } catch (RefusedException e) {
            if (e.status() != HttpStatus.UNAUTHORIZED.getCode()) {
                throw e;
            }
            throttle.recordFailure(client);
            LOG.warn("a login to the dashboard from {} was refused", client.getHostAddress());
            return renderLoginPage(HttpStatus.UNAUTHORIZED, "This access key is wrong, disabled or expired.");
        }
        // Success does not reset the brake, or any tenant could guess an administrator's password at full speed.
        LOG.info("{} logged in to the dashboard from {}", id, client.getHostAddress());
        return redirectToOverview()
                .cookie(access.sessionCookie(sessions.open(token, id, Session.TENANT, account).id()));
    }

    private HttpResponse<?> tooManyAttempts(Duration wait, String what) {
        long seconds = wait.toSeconds() + 1;
        return renderLoginPage(HttpStatus.TOO_MANY_REQUESTS,
                "Too many wrong " + what + " came from your address. Try again in " + seconds + " s.")
                .header(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
    }

    @Post("/logout")
    @PageAccess.ForTenants
    HttpResponse<?> logOut(HttpRequest<?> request) {
        sessions.close(PageAccess.currentVisit(request).session().id());
        return HttpResponse.noContent().header("HX-Redirect", PageAccess.LOGIN_PATH).cookie(access.sessionCookie(""));
    }

    private HttpResponse<?> openSession(HttpRequest<?> request, String token) throws UnreachableException {
        InetAddress client = api.clientOf(request).address();
        try {
            if (!TOKEN_PATTERN.matcher(token).matches()) {
                throw new RefusedException("it is not a token", HttpStatus.UNAUTHORIZED.getCode());
            }
            AdminKeyAnswer key = api.client(token, api.clientOf(request)).call(AccessCalls.self());
            throttle.recordSuccess(client);
            Session session = sessions.open(token, key.name(), key.role());
            LOG.info("{} logged in to the dashboard from {}", key.name(), client.getHostAddress());
            return redirectToOverview().cookie(access.sessionCookie(session.id()));
        } catch (RefusedException _) {
            throttle.recordFailure(client);
            LOG.warn("a login to the dashboard from {} was refused", client.getHostAddress());
            return renderLoginPage(HttpStatus.UNAUTHORIZED,
                    "No key has this token. Look for spaces or missing letters at its ends.");
        }
    }

    private static MutableHttpResponse<?> redirectToOverview() {
        return HttpResponse.status(HttpStatus.SEE_OTHER).header(HttpHeaders.LOCATION, "/");
    }

    private MutableHttpResponse<String> renderLoginPage(HttpStatus status, String problem) {
        return Visit.renderHtml(status, out -> JteloginGenerated.render(out, null, problem, externalLogin));
    }
}
