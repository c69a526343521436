package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.policy.lifecycle.Deadlines;

/**
 * Reads of one container's file. Each is one short read of a committed state that holds every commit answered before
 * it began. All throw {@link ObjectStoreException.Damaged} if the container's file is missing or damaged, and
 * {@link ObjectStoreException.Unavailable} if the reference is of no container that is listed.
 */
public interface ContainerRows extends VersionRows {
    /** Looks at up to {@code limit} keys with a prefix, and returns the versions that they had at a moment. */
    PastVersions listAsOf(ContainerRef container, Instant moment, String prefix, String after, int limit)
            throws ObjectStoreException;

    PastVersions findAsOf(ContainerRef container, Instant moment, ObjectKey key) throws ObjectStoreException;

    /**
     * The chunk files of a metachunk.
     *
     * @param owner of the metachunk: a version, a part, or a write that continues
     * @param write that its files belong to
     * @param blocks its checksums
     * @param isRemote whether its bytes are in a target too
     * @param policy that a rule has given the object; empty if the files follow the one by which they were written
     */
    record Copies(String owner, int index, long length, WriteId write, BlockCrcs blocks, List<ChunkReplica> replicas,
            boolean isRemote, Optional<StoragePolicyName> policy) {}

    /**
     * Looks up the single metachunk of many small versions in one read. A result is empty if the version is deleted or
     * has several.
     */
    List<Optional<Metachunk>> singleMetachunks(ContainerRef container, List<VersionId> versions)
            throws ObjectStoreException;

    /** A page of current versions in key order; keys folded by a delimiter are skipped by index, not scanned. */
    VersionPage list(ContainerRef container, ListRequest request) throws ObjectStoreException;

    /** Works as {@link BatchReads#listSizes} describes, from format level 27. */
    List<BatchReads.KeyAndSize> listSizes(ContainerRef container, String prefix, String after)
            throws ObjectStoreException;

    /** Lists like {@link #list}, adding the details of every object and folder marker. */
    FileOperations.DetailedListing listDetails(ContainerRef container, ListRequest request) throws ObjectStoreException;

    Optional<StoredLifecycle> findLifecycle(ContainerRef container) throws ObjectStoreException;

    /** The containers' settings documents. */
    ContainerDocuments documents();

    /**
     * Returns the expiry deadlines of the lifecycle rules, if any. They are cached because every object read and write
     * needs them.
     */
    Optional<Deadlines> lifecycleDeadlines(ContainerRef container) throws ObjectStoreException;

    /** How the container locks objects; empty if it does not. It is in memory, so that every write may ask. */
    Optional<ObjectLock.Settings> objectLockSettings(ContainerRef container) throws ObjectStoreException;

    /** An upload that is open, or was completed within the last day. */
    Optional<UploadEntry> findUpload(ContainerRef container, UploadId upload) throws ObjectStoreException;

    /** Parts with a number above {@code after}, in order, at most {@code limit}. */
    List<PartStat> listParts(ContainerRef container, UploadId upload, int after, int limit) throws ObjectStoreException;

    /** Open uploads by key, then by id, which begins with the time of creation. */
    UploadListing listUploads(ContainerRef container, UploadListRequest request) throws ObjectStoreException;

    WriteState write(ContainerRef container, WriteId write) throws ObjectStoreException;

    List<NotificationRule> notificationRules(ContainerRef container) throws ObjectStoreException;

    /**
     * Returns whether the change log has a follower, or false if that is unknown. It is cached because every write
     * needs it.
     */
    boolean isFollowed(ContainerRef container);

    /** The container's own tags. */
    Tags tags(ContainerRef container) throws ObjectStoreException;

    /**
     * A multipart upload as stored.
     *
     * @param completed the version that it became; such a row stays for a day, so that a repeated completion is known
     */
    record UploadEntry(UploadId id, UploadHead head, Instant begun, Optional<VersionId> completed) {}

    /** The parameters with which a multipart upload was created. The condition is checked at completion. */
    record UploadHead(ObjectKey key, ObjectAttributes attributes, Tags tags, Optional<ChecksumAlgorithm> checksum,
            Checksum.Kind kind, StoragePolicyName storagePolicy, WriteCondition condition, ObjectLock lock) {
        public UploadHead(ObjectKey key, ObjectAttributes attributes, Tags tags,
                Optional<ChecksumAlgorithm> checksum, Checksum.Kind kind, StoragePolicyName storagePolicy,
                WriteCondition condition) {
            this(key, attributes, tags, checksum, kind, storagePolicy, condition, ObjectLock.NONE);
        }
    }

    /**
     * A page of current versions, as {@link io.spillway.cluster.api.object.Listing}.
     *
     * @param next what to give as {@code after} for the next page; empty when this is the last
     */
    record VersionPage(List<ObjectVersion> versions, List<String> prefixes, Optional<String> next) {
        public VersionPage {
            versions = List.copyOf(versions);
            prefixes = List.copyOf(prefixes);
        }
    }

    enum WriteState {
        /** The write never began or its record was deleted, so nothing references its chunk files. */
        UNKNOWN,
        /** Begun; chunks may be staged. */
        OPEN,
        /** Committed, and at least one of its chunk files is referred to or noted as garbage. */
        COMMITTED,
        /** The write was aborted, and a later commit of it is refused. */
        ABANDONED
    }

    /**
     * Counts the divergent versions that a failover has set aside. They are not listed, but prevent the container's
     * deletion.
     */
    long countDivergentVersions(ContainerRef container) throws ObjectStoreException;
}
