package io.spillway.appliance.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Optional;

import io.micronaut.core.order.Ordered;
import io.micronaut.http.HttpMethod;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.RequestFilter;
import io.micronaut.http.annotation.ServerFilter;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.web.router.RouteAttributes;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.S3Answer;
import io.spillway.appliance.log.AuditLog;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.identity.credential.Authenticator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
/**
 * Authenticates tenants, whose bearer token is an S3 key. Only the object browser's routes and those {@link ForOwners}
 * come here: on all others, {@link AccessFilter} treats such a token as a wrong one.
 */
@ServerFilter({TenantFilter.ROUTE_PREFIX + "/**", "/v1/function*", "/v1/functions/**"})
public final class TenantFilter implements Ordered {
    public static final String ROUTE_PREFIX = "/v1/s3";
    private static final String AUTHORIZATION_PREFIX = "Bearer " + S3Answer.TENANT_TOKEN;
    private static final String TENANT_KEY_ATTRIBUTE = "spillway.tenant";
    private static final Logger LOG = LoggerFactory.getLogger(TenantFilter.class);

    private final Authenticator authenticator;
    private final Connections connections;
    private final LocalAdminApi localApi;
    private final RefusalLogThrottle refusals = new RefusalLogThrottle();

    TenantFilter(Authenticator authenticator, Connections connections, LocalAdminApi localApi) {
        this.localApi = localApi;
        this.authenticator = authenticator;
        this.connections = connections;
    }

    static boolean isTenantRequest(HttpRequest<?> request) {
        return request.getHeaders().getAuthorization().orElse("").startsWith(AUTHORIZATION_PREFIX)
                && RouteAttributes.getRouteInfo(request).isPresent()
                && (request.getPath().startsWith(ROUTE_PREFIX + "/") || isForOwners(request));
    }

    private static boolean isForOwners(HttpRequest<?> request) {
        return RouteAttributes.getRouteInfo(request)
                .filter(route -> route.getAnnotationMetadata().hasAnnotation(ForOwners.class)).isPresent();
    }

    /** The account that a request concerns: a tenant's own, or the one that an administrator names. */
    public static AccountName resolveAccount(HttpRequest<?> request, @Nullable String named) {
        Optional<AccountName> own = tenantKey(request).map(AccessKey::account);
        AccountName account = named == null
                ? own.orElseGet(() -> RequestNamespace.qualifyAccount(AccountName.DEFAULT.value()))
                : RequestNamespace.qualifyAccount(named);
        if (!own.orElse(account).equals(account)) {
            throw new HttpStatusException(HttpStatus.FORBIDDEN,
                    "the access key belongs to another account; leave the account out");
        }
        request.setAttribute(AccessFilter.ACCOUNT_ATTRIBUTE, account.value());
        return account;
    }

    private @Nullable HttpResponse<?> admitOwner(HttpRequest<?> request, AccessKey key) {
        if (!(key.identity() instanceof Identity.Account) || key.rights().container().isPresent()
                || key.rights().access() == KeyRights.Access.READ_ONLY || authenticator.expires(key)) {
            return HttpResponse.status(HttpStatus.FORBIDDEN).body(new ErrorAnswer(
                    "this access key is restricted; use a read-write key of the account itself, without a bucket"
                            + " or an expiry"));
        }
        if (request.getMethod() != HttpMethod.GET) {
            if (!AuditLog.hasCapacity()) {
                return HttpResponse.status(HttpStatus.SERVICE_UNAVAILABLE)
                        .body(new ErrorAnswer("the audit log cannot be written fast enough; try again"));
            }
            request.setAttribute(AccessFilter.CALLER_ATTRIBUTE, key.id());
        }
        return null;
    }

    /** The tenant's key; empty for an administrator. */
    public static Optional<AccessKey> tenantKey(HttpRequest<?> request) {
        Optional<AccessKey> key = request.getAttribute(TENANT_KEY_ATTRIBUTE, AccessKey.class);
        if (key.isEmpty()) {
            // Throws if neither filter has admitted the request.
            var _ = AccessFilter.authenticatedKey(request);
        }
        return key;
    }

    @RequestFilter
    @ExecuteOn(TaskExecutors.BLOCKING)
    @Nullable
    HttpResponse<?> admit(HttpRequest<?> request) {
        if (!isTenantRequest(request)) {
            return null;
        }
        String[] parts = request.getHeaders().getAuthorization().orElseThrow().substring(AUTHORIZATION_PREFIX.length())
                .split(":", 2);
        try {
            Optional<AccessKey> key = authenticator.find(parts[0], Optional.empty())
                    .filter(found -> parts.length == 2 && !parts[1].isBlank()
                            && found.secret().equals(new Secret(parts[1])));
            connections.recordAuthentication(request.getRemoteAddress(), key.isPresent());
            key.ifPresent(found -> request.setAttribute(TENANT_KEY_ATTRIBUTE, found));
            if (key.isPresent() && isForOwners(request)) {
                return admitOwner(request, key.get());
            }
            long refused = key.isPresent() ? 0 : refusals.add();
            if (refused > 0) {
                // The key ID is left out: it may be a secret in the wrong field.
                LOG.warn(
                        "refused a request without a valid access key: {} {} from {}, answered 401; refused since the"
                                + " last such line: {}",
                        request.getMethod(), request.getPath(), localApi.clientAddress(request), refused);
            }
            return key.isPresent()
                    ? null
                    : HttpResponse.unauthorized().header("WWW-Authenticate", "Bearer").body(new ErrorAnswer(
                            "the access key is wrong, disabled or expired; send s3:ID:SECRET of an active key"));
        } catch (IamException e) {
            return HttpResponse.status(HttpStatus.SERVICE_UNAVAILABLE).body(new ErrorAnswer(e.text()));
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /**
     * Opens a route to an account's own unrestricted key. The route takes its account from
     * {@link TenantFilter#resolveAccount}.
     */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    public @interface ForOwners {
    }
}
