package io.spillway.cluster.api.transition;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.Generation;

/** Looks up a version's metachunks and their locations, using only the directory. */
public interface Metachunks {
    /**
     * The metachunks of exactly this version, in order; an empty object has none.
     *
     * @return empty if the generation is no longer an object's
     */
    Optional<List<Metachunk>> of(ContainerRef container, Generation generation) throws ObjectStoreException;

    /** Returns the remote copy of each of these versions that has one and is a single metachunk. */
    Map<Generation, RemoteCopy> remoteCopies(ContainerRef container, List<Generation> versions)
            throws ObjectStoreException;

    /**
     * One slice of a version.
     *
     * @param length in bytes
     * @param blocksDigest SHA-256 over its block checksums (CRC32C of each 256 KiB), lower-case hex
     */
    record Metachunk(long length, String blocksDigest, Location location) {}
}
