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
 * The metadata of a fully uploaded version.
 *
 * @param etag as {@link ObjectStat#etag}
 * @param partSizes empty unless the object keeps a part layout
 * @param lock the stored lock or, for a new version, the requested lock, to which the container may add its default
 */
public record ObjectHead(ObjectKey key, long size, String etag, ObjectAttributes attributes, Tags tags,
        List<Checksum> checksums, StoragePolicyName storagePolicy, List<Long> partSizes, ObjectLock lock) {
    public ObjectHead {
        checksums = List.copyOf(checksums);
        partSizes = List.copyOf(partSizes);
    }

    public ObjectHead(ObjectKey key, long size, String etag, ObjectAttributes attributes, Tags tags,
            List<Checksum> checksums, StoragePolicyName storagePolicy, List<Long> partSizes) {
        this(key, size, etag, attributes, tags, checksums, storagePolicy, partSizes, ObjectLock.NONE);
    }

    public ObjectHead(ObjectKey key, long size, String etag, ObjectAttributes attributes, List<Checksum> checksums,
            StoragePolicyName storagePolicy, List<Long> partSizes) {
        this(key, size, etag, attributes, Tags.NONE, checksums, storagePolicy, partSizes);
    }

    /** Returns the total length of the metachunks, including any authentication tags. */
    public long storedSize() {
        return Envelope.storedSize(attributes, size, partSizes);
    }

    /** Returns the client's view of the version that was written with this metadata. */
    public ObjectStat stat(ContainerName container, Outcome.Written written) {
        return stat(container, written.version(), written.publicId(), written.modified(), ObjectStat.STANDARD);
    }

    ObjectStat stat(ContainerName container, VersionId version, Optional<VersionId> publicId, Instant modified,
            String storageClass) {
        return new ObjectStat(new ObjectRef(container, key, Optional.of(version)), publicId, size, etag, modified,
                attributes,
                tags, checksums, storagePolicy, storageClass, partSizes, lock);
    }

    public ObjectHead withKeyAndAttributes(ObjectKey otherKey, ObjectAttributes otherAttributes) {
        return new ObjectHead(otherKey, size, etag, otherAttributes, tags, checksums, storagePolicy, partSizes, lock);
    }
}
