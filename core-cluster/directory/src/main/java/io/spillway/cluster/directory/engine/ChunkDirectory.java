package io.spillway.cluster.directory.engine;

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

/** The directory for repair, scrubbing and other jobs that walk stored data. */
public interface ChunkDirectory extends SharedState, ContainerEntries, VersionRows {
    /** Active containers by reference, behind the last one of the page before. */
    List<ContainerRef> containers(Optional<ContainerRef> after, int limit);

    ReverseDirectory reverse();

    /** It changes whenever a rule has given objects another storage policy, so that their chunk files have to move. */
    long relocations();

    /** It changes whenever a write has gone without one of its copies. */
    long shortWrites();

    /** Until when time has certainly passed: whatever the clock is set to, nothing that is younger gets old by it. */
    Instant passed();

    ContainerBackups backups();

    RemoteObjects remoteObjects();

    Candidates candidates();

    /**
     * Metachunks of a container with chunk files, behind this one.
     *
     * @param owner empty for the first
     */
    List<Copies> copies(ContainerRef container, String owner, int index, int limit) throws ObjectStoreException;

    /** The key of the version that a metachunk is of; empty if it is of a part. It reads all versions. */
    Optional<ObjectKey> keyOf(ContainerRef container, String owner) throws ObjectStoreException;

    /** The same for many, by their owners. */
    Map<String, ObjectKey> keysOf(ContainerRef container, Set<String> owners) throws ObjectStoreException;

    /** Makes the next reads of a bucket include everything that was acknowledged before. */
    void awaitCurrent(ContainerRef bucket) throws ObjectStoreException.Unavailable;

    ContainerRows.WriteState write(ContainerRef container, WriteId write) throws ObjectStoreException;

    List<BucketUsage> usages();

    DirectoryStream stream();

    Groups groups();
}
