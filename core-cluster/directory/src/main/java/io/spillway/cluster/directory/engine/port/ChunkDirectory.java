package io.spillway.cluster.directory.engine.port;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.account.BucketUsage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.SharedState;
import io.spillway.cluster.directory.VersionRows;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.directory.engine.adapter.ReverseDirectory;
import io.spillway.cluster.directory.engine.placement.Groups;

/** The directory for repair, scrubbing and other jobs that walk stored data. */
public interface ChunkDirectory extends SharedState, ContainerEntries, VersionRows {
    /** Returns a page of active containers in reference order. */
    List<ContainerRef> containers(Optional<ContainerRef> after, int limit);

    ReverseDirectory reverse();

    /**
     * Returns a counter that changes whenever a rule assigns objects another storage policy, so that their chunks must
     * move.
     */
    long relocations();

    /** Returns a counter that changes whenever a write commits with a replica missing. */
    long degradedWrites();

    /** Returns the latest time that has certainly passed. Setting the clock forward does not advance it. */
    Instant passed();

    ContainerBackups backups();

    RemoteObjects remoteObjects();

    Candidates candidates();

    /**
     * Returns a page of the container's metachunks that have chunk files.
     *
     * @param owner empty for the first page
     */
    List<Copies> copies(ContainerRef container, String owner, int index, int limit) throws ObjectStoreException;

    /** Returns the key of the version that owns a metachunk, or empty for an upload part. Scans all versions. */
    Optional<ObjectKey> keyOf(ContainerRef container, String owner) throws ObjectStoreException;

    /** Returns the object keys of several metachunk owners in one scan. */
    Map<String, ObjectKey> keysOf(ContainerRef container, Set<String> owners) throws ObjectStoreException;

    /** Makes the next reads of a bucket include everything that was acknowledged before. */
    void awaitCurrent(ContainerRef bucket) throws ObjectStoreException.Unavailable;

    ContainerRows.WriteState write(ContainerRef container, WriteId write) throws ObjectStoreException;

    List<BucketUsage> usages();

    DirectoryStream stream();

    Groups groups();
}
