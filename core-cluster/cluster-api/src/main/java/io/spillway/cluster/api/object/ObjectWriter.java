package io.spillway.cluster.api.object;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;

/**
 * Writes of whole objects. When a method returns, its effect survives a power cut; when it throws anything but
 * {@link ObjectStoreException.OutcomeUnknown}, nothing has changed.
 */
public interface ObjectWriter {
    /** The maximum size of one PUT is 5 GiB, as in S3. A larger object needs a multipart upload. */
    long MAX_PUT_BYTES = 5L << 30;

    /** Stores a new current version. Holds a bounded part of the body in memory, whatever its length. */
    ObjectStat put(RequestContext context, PutRequest request, ObjectSource source)
            throws ObjectStoreException, IOException;

    ObjectStat copy(RequestContext context, CopyRequest request) throws ObjectStoreException;

    /**
     * Replaces the tags of the object or exact version. Nothing else changes, not even its modification time. It works
     * wherever the data is stored, and during a move.
     */
    void setTags(RequestContext context, ObjectRef ref, Tags tags) throws ObjectStoreException;

    /** Checks permissions as the action would, and changes nothing. For dry runs. */
    void authorise(RequestContext context, Authoriser.Action action, ObjectRef ref) throws ObjectStoreException;

    /**
     * Replaces the ACL of an exact version, and nothing else of it. The caller has checked it against the bucket's
     * settings.
     */
    void setAcl(RequestContext context, ObjectRef version, Acl acl) throws ObjectStoreException;

    /**
     * Changes the lock of the object, or of the exact version, and nothing else of it. A compliance retention can only
     * be made longer; so can one of governance, unless {@code bypass} is asked for and allowed. A legal hold is taken
     * away by who may bypass governance.
     *
     * @throws ObjectStoreException.Locked if the change would weaken a lock that is in force
     * @throws ObjectStoreException.RetentionOver if the new date is past
     * @throws ObjectStoreException.RetentionTooLong if it is too far away
     * @throws ObjectStoreException.NotLocking if the container does not lock objects
     */
    void changeLock(RequestContext context, ObjectRef ref, ObjectLock.Change change, Bypass bypass)
            throws ObjectStoreException;

    /**
     * Permanently deletes an exact version, or deletes the object, which in a versioned container adds a delete marker.
     * Removing a key's latest version or marker makes the previous one current. Deleting something absent succeeds,
     * unless the condition requires it to exist.
     *
     * @throws ObjectStoreException.Locked if the exact version is locked
     */
    Deletion delete(RequestContext context, ObjectRef ref, WriteCondition condition, Bypass bypass)
            throws ObjectStoreException;

    /** Deletes without bypassing governance retention. */
    default Deletion delete(RequestContext context, ObjectRef ref, WriteCondition condition)
            throws ObjectStoreException {
        return delete(context, ref, condition, Bypass.NONE);
    }

    /**
     * What a delete did.
     *
     * @param publicId of the marker that was made, or of the exact version that the caller named; empty in a container
     *     that never had versions
     * @param marker whether a marker was made or removed
     */
    record Deletion(Optional<VersionId> publicId, boolean marker) {}

    /**
     * A copy made inside the store. Copies never share chunks; a copy onto itself that changes attributes only moves no
     * bytes, unless the container keeps the version as it was.
     *
     * @param source the current version, or an exact one if the caller has looked at it before
     * @param replacement new attributes; without them the source's are kept
     * @param tags new ones; without them the source's are kept
     * @param checksums to compute and keep; where empty, those of the source are kept
     * @param lock of the copy, which never has that of its source
     */
    public record CopyRequest(ObjectRef source, ContainerName container, ObjectKey key,
            Optional<ObjectAttributes> replacement, Optional<Tags> tags, Set<ChecksumAlgorithm> checksums,
            Optional<StoragePolicyName> storagePolicy, WriteCondition condition, ObjectLock lock) {
        public CopyRequest {
            checksums = Set.copyOf(checksums);
        }

        /** Requests a copy with the container's default retention. */
        public CopyRequest(ObjectRef source, ContainerName container, ObjectKey key,
                Optional<ObjectAttributes> replacement, Optional<Tags> tags, Set<ChecksumAlgorithm> checksums,
                Optional<StoragePolicyName> storagePolicy, WriteCondition condition) {
            this(source, container, key, replacement, tags, checksums, storagePolicy, condition, ObjectLock.NONE);
        }

        public CopyRequest withLock(ObjectLock other) {
            return new CopyRequest(source, container, key, replacement, tags, checksums, storagePolicy, condition,
                    other);
        }

        /** A copy with the source's tags. */
        public CopyRequest(ObjectRef source, ContainerName container, ObjectKey key,
                Optional<ObjectAttributes> replacement, Set<ChecksumAlgorithm> checksums,
                Optional<StoragePolicyName> storagePolicy, WriteCondition condition) {
            this(source, container, key, replacement, Optional.empty(), checksums, storagePolicy, condition);
        }
    }

    /**
     * A write of a whole object.
     *
     * @param checksums to compute and keep beside the MD5, whether or not the source expects a value of them
     * @param storagePolicy of this object; without it the container's, else the namespace's
     * @param lock of this version; a retention that it leaves out is the container's
     */
    record PutRequest(ContainerName container, ObjectKey key, ObjectAttributes attributes, Tags tags,
            Set<ChecksumAlgorithm> checksums, Optional<StoragePolicyName> storagePolicy, WriteCondition condition,
            ObjectLock lock) {
        public PutRequest {
            checksums = Set.copyOf(checksums);
        }

        /** Requests a write with the container's default retention. */
        public PutRequest(ContainerName container, ObjectKey key, ObjectAttributes attributes, Tags tags,
                Set<ChecksumAlgorithm> checksums, Optional<StoragePolicyName> storagePolicy,
                WriteCondition condition) {
            this(container, key, attributes, tags, checksums, storagePolicy, condition, ObjectLock.NONE);
        }

        public PutRequest withLock(ObjectLock other) {
            return new PutRequest(container, key, attributes, tags, checksums, storagePolicy, condition, other);
        }

        /** An object without tags. */
        public PutRequest(ContainerName container, ObjectKey key, ObjectAttributes attributes,
                Set<ChecksumAlgorithm> checksums, Optional<StoragePolicyName> storagePolicy,
                WriteCondition condition) {
            this(container, key, attributes, Tags.NONE, checksums, storagePolicy, condition);
        }
    }

    /**
     * What must hold of the current object at the moment a write or delete is committed; linearizable per key. Where
     * the condition asks for an object and there is none, the call fails by {@link ObjectStoreException.NoSuchKey},
     * else by {@link ObjectStoreException.PreconditionFailed}.
     */
    sealed interface WriteCondition {
        WriteCondition ALWAYS = new Always();
        WriteCondition IF_ABSENT = new IfAbsent();

        record Always() implements WriteCondition {}

        /** There is no current object ({@code If-None-Match: *}). */
        record IfAbsent() implements WriteCondition {}

        /** The current object has this ETag, given without quotes ({@code If-Match}). */
        record IfMatch(String etag) implements WriteCondition {}

        /** There is a current object, whatever it is ({@code If-Match: *}). */
        record IfPresent() implements WriteCondition {}

        /** The current object is this version, not a later upload of the same bytes. */
        record IfVersion(VersionId version) implements WriteCondition {}

        /** The other condition holds, and versioning is enabled, so a delete only hides the object. */
        record IfVersioned(WriteCondition other) implements WriteCondition {}
    }
}
