package io.spillway.cluster.api.object;

import java.io.IOException;
import java.time.Instant;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;

/**
 * Writes that keep the history of another system. Versions of a key are ordered by their arrival, whatever their times, so the
 * oldest goes first. Policies and lifecycle rules see the true age at once. Quotas, permissions, events, durability and errors are
 * those of {@link ObjectWriter}; the writes throw {@link ObjectStoreException.UpgradeUnfinished} below format level 24.
 */
public interface ObjectImports {
    /** Stands for the access key in an import's requests. Background work yields to clients, but not to imports. */
    String ACCESS_KEY = "import";

    /**
     * Stores a new current version of up to {@link SourceHistory#MAX_BYTES}. Its lock may hold a retention that is over, and its
     * source needs no checksum.
     *
     * @throws ObjectStoreException.WrongLength if the part sizes do not add up to the length of the body
     */
    ObjectStat importObject(RequestContext context, ObjectWriter.PutRequest request, SourceHistory history,
            ObjectSource source) throws ObjectStoreException, IOException;

    /**
     * Makes a delete marker with this time the latest version of its key.
     *
     * @return the id by which clients know the marker
     * @throws ObjectStoreException.WrongVersioning unless the container has versioning enabled
     */
    VersionId importMarker(RequestContext context, ContainerName container, ObjectKey key, Instant lastModified,
            ObjectWriter.WriteCondition condition)
            throws ObjectStoreException;

    /** Advances the last read of a version to a read in the other system, in steps of a day. Ignores a version that is gone. */
    void importRead(RequestContext context, ObjectRef version, Instant at) throws ObjectStoreException;
}
