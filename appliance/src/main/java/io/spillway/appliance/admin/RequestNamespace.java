package io.spillway.appliance.admin;

import java.util.Optional;

import io.micronaut.core.order.Ordered;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.RequestFilter;
import io.micronaut.http.annotation.ServerFilter;
import io.micronaut.http.context.ServerRequestContext;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.tiering.policy.BucketLifecycles;
import org.jspecify.annotations.Nullable;

/**
 * Selects the namespace of an API request: that of a tenant's key, else the query parameter {@code namespace}, else the
 * default one.
 */
@ServerFilter({"/v1/**", "/health/primary"})
public final class RequestNamespace implements Ordered {
    private static final String ATTRIBUTE = "spillway.namespace";

    private final Namespaces namespaces;

    RequestNamespace(Optional<Namespaces> namespaces) {
        this.namespaces = namespaces.orElse(Namespaces.NONE);
    }

    @RequestFilter
    @Nullable
    HttpResponse<?> select(HttpRequest<?> request) {
        Optional<AccessKey> tenant = TenantFilter.isTenantRequest(request)
                ? TenantFilter.tenantKey(request)
                : Optional.empty();
        String name = tenant.map(key -> key.account().namespace().value())
                .orElseGet(() -> request.getParameters().getFirst("namespace").orElse(NamespaceName.DEFAULT.value()));
        if (name.equals(NamespaceName.DEFAULT.value())
                || request.getPath().startsWith(NamespaceController.ROUTE_PATH)) {
            return null;
        }
        Optional<Namespace> found = namespaces.all().values().stream().filter(one -> one.name().value().equals(name))
                .findAny();
        found.ifPresent(namespace -> request.setAttribute(ATTRIBUTE, namespace));
        return found.isPresent()
                ? null
                : HttpResponse.notFound(
                        new ErrorAnswer("there is no namespace \"" + name + "\"; see: spillway namespace list"));
    }

    /** Runs after {@link LeaderFilter}, since a follower may not know a new namespace yet. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 2;
    }

    /** Returns the request's namespace, or empty for the default namespace. */
    static Optional<Namespace> of(HttpRequest<?> request) {
        return request.getAttribute(ATTRIBUTE, Namespace.class);
    }

    /** Returns the current request's namespace, or empty for the default one. */
    public static Optional<Namespace> settings() {
        return ServerRequestContext.currentRequest().flatMap(RequestNamespace::of);
    }

    public static NamespaceName current() {
        return settings().map(Namespace::name).orElse(NamespaceName.DEFAULT);
    }

    public static boolean contains(String qualified) {
        return current().contains(qualified);
    }

    public static boolean contains(AccountName account) {
        return current().contains(account);
    }

    /** The stored name of a target, policy or webhook. A missing name, or one of another namespace, is a 400. */
    public static String qualify(@Nullable String name) {
        return Parameter.read(current()::qualify, name);
    }

    /**
     * Qualifies a policy name with the request's namespace. It also handles S3 lifecycles, which run together for all
     * namespaces.
     */
    public static String qualifyPolicy(String name) {
        if (name.startsWith(PolicyCalls.NAME_PREFIX)) {
            return qualify(name.substring(PolicyCalls.NAME_PREFIX.length()));
        }
        if (BucketLifecycles.isLifecyclePolicy(name)) {
            return BucketLifecycles.NAME + ":" + qualify(name.substring(name.indexOf(':') + 1));
        }
        return name.equals(BucketLifecycles.NAME) ? name : qualify(name);
    }

    public static AccountName qualifyAccount(@Nullable String name) {
        return Parameter.read(current()::account, name);
    }

    public static ContainerName qualifyBucket(@Nullable String name) {
        return Parameter.read(current()::bucket, name);
    }
}
