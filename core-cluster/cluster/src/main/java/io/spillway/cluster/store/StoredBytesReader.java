package io.spillway.cluster.store;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;

/**
 * Reads objects without decrypting them, for the components that move stored bytes. Ranges reach to
 * {@code Envelope.storedSize}.
 */
record StoredBytesReader(ClusterReads store) implements ObjectReader {
    @Override
    public ObjectContent get(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        return store.getStored(context, ref);
    }

    @Override
    public ObjectStat stat(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        return store.stat(context, ref);
    }

    @Override
    public Listing list(RequestContext context, ContainerName container, ListRequest request)
            throws ObjectStoreException {
        return store.list(context, container, request);
    }

    @Override
    public VersionListing listVersions(RequestContext context, ContainerName container, VersionListRequest request)
            throws ObjectStoreException {
        return store.listVersions(context, container, request);
    }
}
