package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat;

/**
 * A stored version without its metachunks.
 *
 * @param publicId as {@link ObjectStat#publicId}
 * @param modified when it was committed (or its attributes were replaced), in whole milliseconds
 * @param storageClass {@code STANDARD}, or the class of the target once the bytes are there only
 * @param digest SHA-256 over the block checksums of its metachunks in order, lower-case hex
 * @param metachunks how many it has
 * @param lastRead in steps of a day; empty if never since it was written
 * @param onlyTarget the target of a version that has no local copy
 */
public record ObjectVersion(ObjectHead head, VersionId version, Optional<VersionId> publicId, Instant modified,
        String storageClass, String digest,
        int metachunks, Optional<Instant> lastRead, Optional<String> onlyTarget) {
    public ObjectKey key() {
        return head.key();
    }

    /** Returns this version with {@link VersionId#NULL} as its public ID. */
    public ObjectVersion asNull() {
        return new ObjectVersion(head, version, Optional.of(VersionId.NULL), modified, storageClass, digest, metachunks,
                lastRead, onlyTarget);
    }

    /** Returns the client's view of this version. */
    public ObjectStat stat(ContainerName container) {
        return head.stat(container, version, publicId, modified, storageClass);
    }
}
