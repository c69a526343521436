package io.spillway.replication.failover;

import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;

/**
 * The site's role as followers see it in the directory. A new leader cannot know yet whether the peer site was
 * promoted meanwhile, so followers wait for its confirmation.
 */
public final class FollowerRoleView {
    /** The row that holds the term and epoch for which the leader has confirmed the primary role. */
    private static final String CONFIRMATION_ROW = "site.sure";

    private final MemberDirectory directory;
    private final SealedSites sites;
    /** Caches that row, so that client writes need not read it. */
    private volatile String cachedConfirmation = "";

    public FollowerRoleView(MemberDirectory directory, SealedSites sites) {
        this.directory = directory;
        this.sites = sites;
    }

    private static String text(long term, Site site) {
        return term + " " + site.epoch();
    }

    /** Returns the peer site, with this site's effective role. */
    public Optional<Site> effectiveSite() {
        return sites.find().map(site -> site.role() != Role.WRITES || isConfirmed(text(directory.term(), site))
                ? site
                : site.withRole(Role.HANDS_OVER, site.epoch()));
    }

    private boolean isConfirmed(String now) {
        if (!now.equals(cachedConfirmation)) {
            cachedConfirmation = directory.stateStore().find(sites.namespace().qualify(CONFIRMATION_ROW)).orElse("");
        }
        return now.equals(cachedConfirmation);
    }

    /**
     * Publishes to the other nodes, if any, that this site is confirmed as primary.
     *
     * @param term the term in which this node leads
     * @param writing the peer site's record
     */
    public void publishConfirmation(long term, Site writing) {
        String now = text(term, writing);
        if (!now.equals(cachedConfirmation) && !directory.members().isEmpty()) {
            try {
                directory.stateStore().save(sites.namespace().qualify(CONFIRMATION_ROW), now);
                cachedConfirmation = now;
            } catch (ObjectStoreException e) {
                throw new IllegalStateException("the site's role cannot be published to the other nodes: "
                        + e.getMessage(), e);
            }
        }
    }
}
