package io.spillway.replication.failover;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.registry.SealedSites.Site;

/** Decorates an authoriser to refuse writes at the secondary. */
public final class SiteAuthoriser implements Authoriser {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Authoriser next;
    private final Function<NamespaceName, Optional<Site>> site;

    public SiteAuthoriser(Authoriser next, Function<NamespaceName, Optional<Site>> site) {
        this.site = site;
        this.next = next;
    }

    @Override
    public void authorise(RequestContext context, Action action, Resource resource, ResourceState stored)
            throws ObjectStoreException {
        next.authorise(context, action, resource, stored);
        Optional<Site> other = action.isRead() ? Optional.empty() : site.apply(resource.owner().namespace());
        if (other.isPresent()) {
            switch (other.get().role()) {
                case WRITES -> {
                    // The primary accepts writes like an unpaired site.
                }
                case HANDS_OVER -> throw new ObjectStoreException.Unavailable(
                        "a failover between this site and site " + other.get().name() + " is in progress",
                        RETRY_AFTER);
                case RESTORED -> throw new ObjectStoreException.Unavailable(SiteRoles.restoredMessage(other.get()),
                        RETRY_AFTER);
                case FOLLOWS -> throw ObjectStoreException.ReadOnly.secondarySite("site " + other.get().name());
            }
        }
    }
}
