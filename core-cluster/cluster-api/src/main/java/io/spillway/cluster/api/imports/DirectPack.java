package io.spillway.cluster.api.imports;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** A new pack that an import fills straight from its source, so its objects need no local copy. Not thread-safe. */
public interface DirectPack extends AutoCloseable {
    /**
     * Appends the stored bytes of an object, and returns the CRC32C of each of its blocks, big-endian.
     *
     * @throws IOException if the content fails, has another length or does not suit the pack. The pack stays usable.
     */
    byte[] append(ObjectKey key, VersionId version, long length, InputStream content) throws IOException;

    /**
     * Uploads and verifies the pack. Returns nothing if the target failed or the policy no longer allows the move.
     * A pack that is never committed is collected as garbage.
     */
    Optional<Uploaded> upload() throws ObjectStoreException;

    @Override
    void close() throws IOException;

    /** @param entries the position of each appended object */
    record Uploaded(Receipt receipt, List<PackEntry> entries) {}

    /**
     * What the directory stores about a verified pack.
     *
     * @param garbageNote covers the pack until its commit
     * @param compactionDue when the pack must be rewritten if one of its objects is refused
     */
    record Receipt(long garbageNote, RemoteObject remote, Evidence evidence, int entryCount, Instant compactionDue,
            Intent.Cause cause, String storageClass) {}
}
