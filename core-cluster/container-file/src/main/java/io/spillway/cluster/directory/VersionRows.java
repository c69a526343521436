package io.spillway.cluster.directory;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStoreException;

/** Reads of stored versions, with the guarantees and errors of {@link ContainerRows}. */
public interface VersionRows {
    Optional<ObjectVersion> findCurrentVersion(ContainerRef container, ObjectKey key) throws ObjectStoreException;

    /** Finds a current or noncurrent version by ID or as {@link VersionId#NULL}. It ignores delete markers. */
    Optional<ObjectVersion> findVersionById(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException;

    /**
     * Finds a version even if it has expired, so that reads and moves in progress can finish. Clients do not see
     * expired versions.
     */
    Optional<ObjectVersion> findIncludingExpired(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException;

    /**
     * Metachunks of a version that end behind {@code offset}, in order, at most {@code limit}; none if the version is
     * gone, in which case the caller resolves the object again.
     */
    List<Metachunk> metachunks(ContainerRef container, VersionId version, long offset, int limit)
            throws ObjectStoreException;

    /** A page of all versions and delete markers. */
    VersionListing versions(ContainerRef container, VersionListRequest request) throws ObjectStoreException;

    /** Finds the delete marker with this ID or, without an ID, the key's current delete marker. */
    Optional<DeleteMarker> findDeleteMarker(ContainerRef container, ObjectKey key, Optional<VersionId> version)
            throws ObjectStoreException;

    Versioning versioning(ContainerRef container) throws ObjectStoreException;
}
