package io.spillway.cluster.directory.engine.port;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.event.MissedEvent;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.SealedWebhook;
import io.spillway.cluster.directory.SharedState;
import io.spillway.cluster.directory.namespace.PolicyRows;

/** Accounts, buckets and settings, which every node reads from its own copy of the root's tables. */
public interface RegistryDirectory extends SharedState, ContainerEntries {
    /**
     * Waits like {@link #awaitCurrentSettings}, except that with a group map this node's cache suffices while its lease
     * lasts.
     */
    void awaitRecent() throws ObjectStoreException.Unavailable;

    /** Returns a token that is replaced whenever IAM documents change. */
    Object identityStamp();

    /** Returns a token that is replaced whenever a bucket is created or deleted, or a replicated setting changes. */
    Object settingsStamp();

    Object functionStamp();

    Object bucketStamp();

    /** Returns the limits set on the account itself, without defaults. */
    Map<Limit, Long> ownLimits(AccountName account);

    /** The other site, if there is one, its secret sealed. */
    Optional<SealedSite> site(NamespaceName namespace);

    Map<NamespaceName, SealedSite> sites();

    /** The namespaces for which this site is not the primary. */
    Set<NamespaceName> secondaries();

    /** Returns all webhooks, with their addresses and tokens encrypted. */
    List<SealedWebhook> webhooks();

    /** Returns the events that were not delivered to a webhook, newest first. */
    List<MissedEvent> missedEvents(String webhook);

    PolicyRows policies();
}
