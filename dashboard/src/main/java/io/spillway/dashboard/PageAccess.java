package io.spillway.dashboard;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.JteproblemGenerated;
import io.micronaut.core.order.Ordered;
import io.micronaut.http.HttpHeaders;
import io.micronaut.http.HttpMethod;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MediaType;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.annotation.Filter;
import io.micronaut.http.annotation.RequestFilter;
import io.micronaut.http.annotation.ResponseFilter;
import io.micronaut.http.annotation.ServerFilter;
import io.micronaut.http.cookie.Cookie;
import io.micronaut.http.cookie.SameSite;
import io.micronaut.web.router.RouteAttributes;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Sessions.Session;
import io.spillway.policy.scope.QualifiedName;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * Requires a session for dashboard pages, and a CSRF token for changes. API routes are not filtered here: they require
 * an admin token and accept no session.
 */
@Singleton
@ServerFilter(Filter.MATCH_ALL_PATTERN)
public final class PageAccess implements Ordered {
    /** The header with the session's CSRF token, which a form on another site cannot send. */
    static final String CSRF_HEADER = "X-Spillway-Proof";
    /** This query parameter marks automatic refreshes, which do not keep a session alive. */
    static final String REFRESH_PARAMETER = "refresh";
    static final String LOGIN_PATH = "/login";
    private static final long MAX_LOGIN_BYTES = 4096;
    private static final String CONTENT_ORIGIN_ATTRIBUTE = "spillway.content";
    private static final String NAMESPACE_COOKIE = "-namespace";
    private static final String VISIT_ATTRIBUTE = "spillway.visit";

    private final Sessions sessions;
    private final AdministrationApi api;

    PageAccess(Sessions sessions, AdministrationApi api) {
        this.sessions = sessions;
        this.api = api;
    }

    /** Marks the few routes that a browser needs before somebody has logged in. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @interface BeforeLogin {
    }

    /** Opens a route to tenants. All other routes refuse them. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    public @interface ForTenants {
    }

    /**
     * Lets the page exchange data with the S3 endpoint and show its images and media. Scripts and frames stay
     * forbidden.
     */
    public static void allowContentFrom(HttpRequest<?> request, URI s3) {
        // A content security policy cannot name an IPv6 address.
        request.setAttribute(CONTENT_ORIGIN_ATTRIBUTE, " " + s3.getScheme() + "://" + s3.getAuthority()
                .replaceFirst("^\\[.*]", "*"));
    }

    /** Whether the request is for a page, so that this filter and no other decides about it. */
    public static boolean isDashboardRequest(HttpRequest<?> request) {
        return RouteAttributes.getRouteInfo(request)
                .map(route -> route.getDeclaringType().getPackageName().startsWith(PageAccess.class.getPackageName()))
                .orElseGet(() -> isUnknownPage(request));
    }

    private static boolean isUnknownPage(HttpRequest<?> request) {
        return RouteAttributes.getRouteInfo(request).isEmpty() && request.getMethod() == HttpMethod.GET
                && request.getHeaders().accept().contains(MediaType.TEXT_HTML_TYPE);
    }

    public boolean isLoggedIn(HttpRequest<?> request) {
        return findSession(request, false).isPresent();
    }

    @RequestFilter
    @Nullable
    HttpResponse<?> admit(HttpRequest<?> request) {
        if (!isDashboardRequest(request)) {
            return null;
        }
        boolean change = isChange(request);
        if (change && !isSameOrigin(request)) {
            return forbiddenResponse(
                    "another site sent this request, so nothing was done; use the page of the appliance itself");
        }
        if (isBeforeLogin(request)) {
            // These routes are unauthenticated, and request bodies are held in memory.
            return change && (request.getContentLength() < 0 || request.getContentLength() > MAX_LOGIN_BYTES)
                    ? HttpResponse.status(HttpStatus.REQUEST_ENTITY_TOO_LARGE)
                    : null;
        }
        Optional<Session> session = findSession(request, !request.getParameters().contains(REFRESH_PARAMETER));
        if (session.isEmpty()) {
            return redirectToLogin(request);
        }
        String proof = request.getHeaders().get(CSRF_HEADER);
        if (change && (proof == null || !Sessions.constantTimeEquals(session.get().csrfToken(), proof))) {
            return forbiddenResponse("the request has no valid CSRF token; reload the page");
        }
        Visit visit = new Visit(session.get(), namespace(request), request.getPath(),
                api.clientOf(request), api);
        request.setAttribute(VISIT_ATTRIBUTE, visit);
        if (visit.isTenant() && RouteAttributes.getRouteInfo(request)
                .filter(route -> route.getAnnotationMetadata().hasAnnotation(ForTenants.class)).isEmpty()) {
            return request.getPath().equals("/")
                    ? HttpResponse.seeOther(URI.create("/objects"))
                    : Visit.renderHtml(HttpStatus.FORBIDDEN, out -> JteproblemGenerated.render(out, null, visit,
                            "an access key opens only its buckets; log in as an administrator for this page"));
        }
        return isUnknownPage(request)
                ? Visit.renderHtml(HttpStatus.NOT_FOUND, out -> JteproblemGenerated.render(out, null, visit,
                        "there is no page at " + request.getPath() + "; use the menu"))
                : null;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 1;
    }

    static boolean isBeforeLogin(HttpRequest<?> request) {
        return RouteAttributes.getRouteInfo(request)
                .filter(route -> route.getAnnotationMetadata().hasAnnotation(BeforeLogin.class)).isPresent();
    }

    /** Returns the user context of an authenticated request. */
    public static Visit currentVisit(HttpRequest<?> request) {
        return request.getAttribute(VISIT_ATTRIBUTE, Visit.class)
                .orElseThrow(() -> new IllegalStateException(request.getPath() + " was reached without a session"));
    }

    static MutableHttpResponse<?> redirectToLogin(HttpRequest<?> request) {
        if (request.getHeaders().contains("HX-Request")) {
            return HttpResponse.unauthorized().header("HX-Redirect", LOGIN_PATH);
        }
        return isChange(request)
                ? HttpResponse.unauthorized()
                : HttpResponse.status(HttpStatus.SEE_OTHER).header(HttpHeaders.LOCATION, LOGIN_PATH);
    }

    private static boolean isChange(HttpRequest<?> request) {
        return request.getMethod() != HttpMethod.GET && request.getMethod() != HttpMethod.HEAD;
    }

    /** The cookie of a session; an empty id takes it away. Two appliances on one machine share no cookie. */
    Cookie sessionCookie(String id) {
        Cookie cookie = Cookie.of(cookieName(), id).path("/").httpOnly(true).sameSite(SameSite.Strict);
        return id.isEmpty() ? cookie.maxAge(0) : cookie;
    }

    Optional<Session> findSession(HttpRequest<?> request, boolean userInitiated) {
        return Optional.ofNullable(cookies(request).get(cookieName())).flatMap(id -> sessions.find(id, userInitiated));
    }

    /**
     * Returns the cookies of all Cookie lines in the order sent, which is oldest first for one path. Other programs'
     * cookies may be malformed, and must not hide ours.
     */
    static Map<String, String> cookies(HttpRequest<?> request) {
        return request.getHeaders().getAll(HttpHeaders.COOKIE).stream().flatMap(line -> Stream.of(line.split(";", -1)))
                .map(cookie -> cookie.strip().split("=", 2)).filter(pair -> pair.length == 2)
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, _) -> first, LinkedHashMap::new));
    }

    Cookie namespaceCookie(NamespaceName namespace) {
        return Cookie.of(cookieName() + NAMESPACE_COOKIE, namespace.value()).path("/").httpOnly(true)
                .sameSite(SameSite.Strict);
    }

    /** A page sends the namespace that it shows, so that its buttons ignore a later selection in another tab. */
    private NamespaceName namespace(HttpRequest<?> request) {
        return request.getHeaders().findFirst("X-Spillway-Namespace")
                .or(() -> Optional.ofNullable(cookies(request).get(cookieName() + NAMESPACE_COOKIE)))
                .filter(name -> name.matches(QualifiedName.NAMESPACE)).map(NamespaceName::new)
                .orElse(NamespaceName.DEFAULT);
    }

    /** All nodes behind one public URL share the name, whatever their own ports are. */
    String cookieName() {
        int port = api.address().getPort();
        return port < 0 ? "spillway" : "spillway-" + port;
    }

    /**
     * Checks Sec-Fetch-Site, or Origin for browsers that omit it without TLS. A client that sends neither is not a
     * browser, and has no cookies to abuse.
     */
    private boolean isSameOrigin(HttpRequest<?> request) {
        String site = request.getHeaders().get("Sec-Fetch-Site");
        if (site != null) {
            return site.equals("same-origin") || site.equals("none");
        }
        String origin = request.getHeaders().get(HttpHeaders.ORIGIN);
        String host = request.getHeaders().get(HttpHeaders.HOST);
        // A request that looks plain may have come through a proxy that no setting names.
        return origin == null || origin.equals(api.address().toString()) || origin.equals("https://" + host)
                || origin.equals("http://" + host) && !isSecure(request, api);
    }

    /** A proxy that ends TLS without reading HTTP sends no header, so the public URL counts too. */
    private static boolean isSecure(HttpRequest<?> request, AdministrationApi api) {
        return api.clientOf(request).secure()
                || api.address().toString().equalsIgnoreCase("https://" + request.getHeaders().get(HttpHeaders.HOST));
    }

    private static HttpResponse<?> forbiddenResponse(String why) {
        return HttpResponse.status(HttpStatus.FORBIDDEN).contentType("text/plain").body(why);
    }

    /**
     * Adds the security headers, and confines all cookies to TLS if the browser uses it. It precedes all other filters,
     * so that redirects and rejections get them too.
     */
    @ServerFilter(Filter.MATCH_ALL_PATTERN)
    static final class SecurityHeaders implements Ordered {
        private final AdministrationApi api;

        SecurityHeaders(AdministrationApi api) {
            this.api = api;
        }

        @ResponseFilter
        void add(HttpRequest<?> request, MutableHttpResponse<?> response) {
            if (!isDashboardRequest(request)) {
                return;
            }
            List<String> cookies = List.copyOf(response.getHeaders().getAll(HttpHeaders.SET_COOKIE));
            if (!cookies.isEmpty() && isSecure(request, api)) {
                response.getHeaders().remove(HttpHeaders.SET_COOKIE);
                cookies.forEach(cookie -> response.header(HttpHeaders.SET_COOKIE, cookie + "; Secure"));
            }
            String s3 = request.getAttribute(CONTENT_ORIGIN_ATTRIBUTE, String.class).orElse("");
            response.header("Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'" + s3
                            + "; media-src 'self'" + s3 + "; connect-src 'self'" + s3 + ";"
                            + " form-action 'self'; base-uri 'none'; frame-ancestors 'none'");
            response.header("X-Frame-Options", "DENY");
            response.header("X-Content-Type-Options", "nosniff");
            // With a stricter policy, browsers send a form's origin as "null", which is refused as cross-origin.
            response.header("Referrer-Policy", "same-origin");
            response.header("Cross-Origin-Opener-Policy", "same-origin");
            if (!response.getHeaders().contains(HttpHeaders.CACHE_CONTROL)) {
                response.header(HttpHeaders.CACHE_CONTROL, "no-store");
            }
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }
    }
}
