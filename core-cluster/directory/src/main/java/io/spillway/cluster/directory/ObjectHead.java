package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.Tags;

/**
 * What the writer knows of a new version when its bytes are all there.
 *
 * @param etag as {@link ObjectStat#etag}
 * @param partSizes of an object that keeps a part layout; empty for any other
 * @param lock of a stored version; of a new one what was asked for, to which the container may add
 */
public record ObjectHead(ObjectKey key, long size, String etag, ObjectAttributes attributes, Tags tags,
        List<Checksum> checksums, StoragePolicyName storagePolicy, List<Long> partSizes, ObjectLock lock) {
    public ObjectHead {
        checksums = List.copyOf(checksums);
        partSizes = List.copyOf(partSizes);
    }

    /** One for which nobody asked for a lock. */
    public ObjectHead(ObjectKey key, long size, String etag, ObjectAttributes attributes, Tags tags,
            List<Checksum> checksums, StoragePolicyName storagePolicy, List<Long> partSizes) {
        this(key, size, etag, attributes, tags, checksums, storagePolicy, partSizes, ObjectLock.NONE);
    }

    /** An object without tags. */
    public ObjectHead(ObjectKey key, long size, String etag, ObjectAttributes attributes, List<Checksum> checksums,
            StoragePolicyName storagePolicy, List<Long> partSizes) {
        this(key, size, etag, attributes, Tags.NONE, checksums, storagePolicy, partSizes);
    }

    /** What its metachunks add up to: more than its size if it has authentication tags. */
    public long storedSize() {
        return Envelope.storedSize(attributes, size, partSizes);
    }

    /** The version that was written with it, as clients see it. */
    public ObjectStat stat(ContainerName container, Outcome.Written written) {
        return stat(container, written.version(), written.publicId(), written.modified(), ObjectStat.STANDARD);
    }

    ObjectStat stat(ContainerName container, VersionId version, Optional<VersionId> publicId, Instant modified,
            String storageClass) {
        return new ObjectStat(new ObjectRef(container, key, Optional.of(version)), publicId, size, etag, modified,
                attributes,
                tags, checksums, storagePolicy, storageClass, partSizes, lock);
    }

    public ObjectHead with(ObjectKey otherKey, ObjectAttributes otherAttributes) {
        return new ObjectHead(otherKey, size, etag, otherAttributes, tags, checksums, storagePolicy, partSizes, lock);
    }
}
