package io.spillway.appliance.admin;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.micronaut.core.order.Ordered;
import io.micronaut.http.HttpMethod;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.annotation.Filter;
import io.micronaut.http.annotation.RequestFilter;
import io.micronaut.http.annotation.ResponseFilter;
import io.micronaut.http.annotation.ServerFilter;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.web.router.RouteAttributes;
import io.spillway.admin.ErrorAnswer;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.log.AuditLog;
import io.spillway.dashboard.PageAccess;
import io.spillway.identity.sso.SingleSignOn;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the role that a route {@link Needs}, and audits each admitted change. The changes that a key's role forbids
 * are audited too, up to a limit, so that a flood cannot evict other entries. All refusals go to the application log,
 * once a minute per caller. Unknown routes and those without a role need an operator,
 * so a 404 reveals nothing. Dashboard pages have their own session filter.
 */
@ServerFilter(Filter.MATCH_ALL_PATTERN)
public final class AccessFilter implements Ordered {
    private static final String AUTHORIZATION_PREFIX = "Bearer ";
    static final String ACCOUNT_ATTRIBUTE = "spillway.account";
    static final String CALLER_ATTRIBUTE = "spillway.caller";
    private static final String ADMIN_KEY_ATTRIBUTE = "spillway.key";
    private static final int MAX_PATH_LENGTH = 200;
    private static final Logger LOG = LoggerFactory.getLogger(AccessFilter.class);

    private final AdminKeys keys;
    private final SingleSignOn singleSignOn;
    private final AdminConfiguration configuration;
    private final Connections connections;
    private final PageAccess pages;
    private final LocalAdminApi localApi;
    private final Optional<ClusterAudit> clusterAudit;
    /** Tracks refused requests by key name; callers without a valid token share one entry. */
    private final Map<String, RefusalLogThrottle> refusalLogThrottles = new ConcurrentHashMap<>();

    AccessFilter(AdminKeys keys, SingleSignOn singleSignOn, AdminConfiguration configuration, Connections connections,
            PageAccess pages,
            LocalAdminApi localApi, Optional<ClusterAudit> clusterAudit) {
        this.clusterAudit = clusterAudit;
        this.localApi = localApi;
        this.pages = pages;
        this.connections = connections;
        this.keys = keys;
        this.singleSignOn = singleSignOn;
        this.configuration = configuration;
    }

    @RequestFilter
    @Nullable
    HttpResponse<?> admit(HttpRequest<?> request) {
        if (PageAccess.isDashboardRequest(request)) {
            connections.recordAuthentication(request.getRemoteAddress(), pages.isLoggedIn(request));
            return null;
        }
        Role needed = requiredRole(request);
        if (needed == Role.ANYONE || TenantFilter.isTenantRequest(request)) {
            return null;
        }
        Optional<AdminKeys.Entry> caller = request.getHeaders().getAuthorization()
                .filter(header -> header.regionMatches(true, 0, AUTHORIZATION_PREFIX, 0, AUTHORIZATION_PREFIX.length()))
                .flatMap(header -> find(header.substring(AUTHORIZATION_PREFIX.length()).strip()));
        connections.recordAuthentication(request.getRemoteAddress(), caller.isPresent());
        if (caller.isEmpty()) {
            return logRefusal(request, "without a valid token",
                    HttpResponse.unauthorized().header("WWW-Authenticate", "Bearer"),
                    "the token is missing or wrong; send Authorization: Bearer with the text of the file"
                            + " admin-token, or"
                            + " with the token of an administration key");
        }
        String name = caller.get().name();
        if (!caller.get().role().includes(needed)) {
            if (request.getMethod() != HttpMethod.GET && AuditLog.hasCapacity()
                    && refusalLogThrottles.computeIfAbsent(name, _ -> new RefusalLogThrottle()).mayAudit()) {
                var refused = AuditLog.write(name, describeRoute(request), Map.of(), HttpStatus.FORBIDDEN.getCode(),
                        localApi.clientAddress(request));
                // The event loop must not wait for another node.
                clusterAudit.ifPresent(nodes -> Thread.startVirtualThread(() -> nodes.replicate(refused)));
            }
            return logRefusal(request, "with the key " + name, HttpResponse.status(HttpStatus.FORBIDDEN),
                    ("the key %s has the role %s, and this needs %s; ask an operator, who makes keys with: spillway"
                            + " key admin create")
                            .formatted(name, caller.get().role(), needed));
        }
        request.setAttribute(ADMIN_KEY_ATTRIBUTE, caller.get());
        if (needed.compareTo(Role.VIEWER) > 0 && request.getMethod() != HttpMethod.GET) {
            if (!AuditLog.hasCapacity()) {
                return logRefusal(request, "with the key " + name, HttpResponse.status(HttpStatus.SERVICE_UNAVAILABLE),
                        "the audit log cannot be written fast enough, so changes have to wait; try again, and"
                                + " if it stays"
                                + " so, look at the disk of log.folder");
            }
            request.setAttribute(CALLER_ATTRIBUTE, name);
        }
        return null;
    }

    private Optional<AdminKeys.Entry> find(String token) {
        return keys.find(token).or(() -> singleSignOn.find(token)
                .map(login -> new AdminKeys.Entry(login.name(), Role.fromName(login.role()), login.issued())));
    }

    /** Keeps a request out of this audit log, because another node carries it out or it changes nothing. */
    public static void skipAudit(HttpRequest<?> request) {
        request.removeAttribute(CALLER_ATTRIBUTE, String.class);
    }

    /** The key that let this request in. */
    public static AdminKeys.Entry authenticatedKey(HttpRequest<?> request) {
        return request.getAttribute(ADMIN_KEY_ATTRIBUTE, AdminKeys.Entry.class)
                .orElseThrow(() -> new IllegalStateException("a route that wants a key was reached without one"));
    }

    @ResponseFilter
    @ExecuteOn(TaskExecutors.BLOCKING)
    void record(HttpRequest<?> request, HttpResponse<?> response) {
        request.getAttribute(CALLER_ATTRIBUTE, String.class).ifPresent(caller -> audit(request, caller, response));
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    private Role requiredRole(HttpRequest<?> request) {
        Role named = RouteAttributes.getRouteMatch(request)
                .flatMap(route -> route.getAnnotationMetadata().enumValue(Needs.class, Role.class))
                .orElse(Role.OPERATOR);
        boolean metrics = named == Role.ANYONE && request.getPath().equals(MetricsController.ROUTE_PATH);
        return metrics && configuration.metrics() == AdminConfiguration.Metrics.TOKEN ? Role.VIEWER : named;
    }

    private HttpResponse<?> logRefusal(HttpRequest<?> request, String caller, MutableHttpResponse<?> response,
            String why) {
        long count = refusalLogThrottles.computeIfAbsent(caller, _ -> new RefusalLogThrottle()).add();
        if (count > 0) {
            LOG.warn("refused a request {}: {} from {}, answered {}; refused since the last such line: {}", caller,
                    describeRoute(request), localApi.clientAddress(request), response.code(), count);
        }
        return response.body(new ErrorAnswer(why));
    }

    private void audit(HttpRequest<?> request, String caller, HttpResponse<?> response) {
        Map<String, String> subject = AuditedFields.of(request, response);
        var change = AuditLog.write(caller, describeRoute(request), subject, response.code(),
                localApi.clientAddress(request));
        clusterAudit.ifPresent(nodes -> nodes.replicate(change));
    }

    private static String describeRoute(HttpRequest<?> request) {
        String path = request.getPath();
        return request.getMethod() + " " + path.substring(0, Math.min(path.length(), MAX_PATH_LENGTH));
    }

    /** The role that a route asks of its caller. Every route has one; {@code AccessTest} looks at them all. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    public @interface Needs {
        Role value();
    }
}
