package io.spillway.gateway.swift.container;

import java.util.Optional;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
/** What Swift needs from the metadata directory beyond the object store. Only {@link #authorise} checks permissions. */
public interface SwiftDirectory {
    /** The account's metadata document, including every acknowledged change. */
    Optional<String> accountMetadata(AccountName account) throws ObjectStoreException;

    /**
     * Stores the document encrypted. It is backed up and replicated; a secondary site refuses the call.
     *
     * @return false if nothing was stored, because the stored document is not the expected one
     */
    boolean swapAccountMetadata(AccountName account, Optional<String> expected, String document)
            throws ObjectStoreException;

    /** Returns the bucket's exact object and byte counts. */
    Usage usage(ContainerName bucket) throws ObjectStoreException;

    /** Asks the store's authoriser about an action that happens later, or after other steps. */
    void authorise(RequestContext context, Action action, ObjectRef object) throws ObjectStoreException;
}
