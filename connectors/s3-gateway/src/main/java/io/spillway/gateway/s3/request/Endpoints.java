package io.spillway.gateway.s3.request;

import java.util.Locale;
import java.util.Optional;

import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;

/**
 * The regions and host names of the namespaces.
 *
 * @param region the default namespace's region
 * @param domain the default namespace's domain
 */
public record Endpoints(Namespaces namespaces, String region, Optional<String> domain) {
    public String regionOf(NamespaceName namespace) {
        return namespaces.region(namespace, region);
    }

    /** The domain under which the request's host may name a bucket. */
    public Optional<String> domainOf(RequestHead head) {
        return namespaceForHost(head).flatMap(Namespace::domain).or(() -> domain);
    }

    /** An access key selects its own namespace at every host name. Only without one does the host name decide. */
    public NamespaceName namespaceOf(AccountPrincipal caller, RequestHead head) {
        return caller.isAnonymous()
                ? namespaceForHost(head).map(Namespace::name).orElse(NamespaceName.DEFAULT)
                : caller.account().namespace();
    }

    private Optional<Namespace> namespaceForHost(RequestHead head) {
        if (namespaces.all().isEmpty()) {
            return Optional.empty();
        }
        String host = hostWithoutPort(head);
        return namespaces.all().values().stream().filter(namespace -> namespace.serves(host)).findFirst();
    }

    static String hostWithoutPort(RequestHead head) {
        return head.headers().get("host").orElse("").toLowerCase(Locale.ROOT).replaceFirst(":[0-9]+$", "");
    }
}
