package io.spillway.cluster.directory.engine;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.VersionPage;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.PastVersions;
import io.spillway.cluster.directory.UpkeepCommand.CorrectUsage;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.container.maintenance.LockedWalk;
import io.spillway.cluster.directory.container.setting.BucketVersioning;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.engine.adapter.DirectoryMetachunks;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.policy.lifecycle.Deadlines;

/** The directory queries that read a bucket's file, possibly on another node. */
public abstract sealed class BucketQueries extends RootQueries permits DirectoryEngine {
    BucketQueries(DirectoryRouter router) {
        super(router);
    }

    @Override
    public Usage usage(ContainerRef container) throws ObjectStoreException {
        return router.read(container, reads -> reads.counted().usage());
    }

    @Override
    public List<Copies> copies(ContainerRef container, String owner, int index, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.copies(owner, index, limit));
    }

    @Override
    public Optional<ObjectKey> keyOf(ContainerRef container, String owner) throws ObjectStoreException {
        return Optional.ofNullable(keysOf(container, Set.of(owner)).get(owner));
    }

    @Override
    public Map<String, ObjectKey> keysOf(ContainerRef container, Set<String> owners) throws ObjectStoreException {
        return router.scan(container, reads -> reads.keysOf(owners));
    }

    public Metachunks metachunks() {
        return new DirectoryMetachunks(router);
    }

    @Override
    public Usage recount(ContainerRef container) throws ObjectStoreException {
        Usage missing = router.scan(container, ContainerReads::miscount);
        if (!missing.equals(Usage.NONE)) {
            Outcome.Applied _ = router.propose(new CorrectUsage(container, missing)).applied();
        }
        return missing;
    }

    @Override
    public ContainerQuota quota(ContainerRef container) throws ObjectStoreException {
        return router.read(container, reads -> reads.quota());
    }

    /** Returns any object of the account with a locked version. Scans every version in buckets with Object Lock or a ledger. */
    public Optional<ObjectRef> lockedObject(AccountName account) throws ObjectStoreException {
        for (ContainerEntry container : containersOf(account)) {
            LockedWalk walk = new LockedWalk(router.time().now(), router.time().passed());
            boolean locks = objectLockSettings(container.ref()).isPresent()
                    || router.read(container.ref(), ContainerReads::documents)
                            .containsKey(BucketVersioning.LEDGER_DOCUMENT);
            while (locks && !walk.isOver()) {
                Optional<ObjectKey> locked = router.read(container.ref(), reads -> reads.locked(walk));
                if (locked.isPresent()) {
                    return Optional.of(ObjectRef.current(container.name(), locked.get()));
                }
            }
        }
        return Optional.empty();
    }

    @Override
    public List<NotificationRule> notificationRules(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::notifications);
    }

    @Override
    public boolean isFollowed(ContainerRef container) {
        try {
            return router.readBucketSetting(container, ContainerSettings::isFollowed);
        } catch (ObjectStoreException _) {
            // The write itself will report the same failure.
            return false;
        }
    }

    @Override
    public Tags tags(ContainerRef container) throws ObjectStoreException {
        return router.read(container, reads -> reads.tags());
    }

    @Override
    public Optional<ObjectVersion> findCurrentVersion(ContainerRef container, ObjectKey key)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.current(key));
    }

    @Override
    public Optional<ObjectVersion> findVersionById(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.exact(key, version));
    }

    @Override
    public PastVersions listAsOf(ContainerRef container, Instant moment, String prefix, String after, int limit)
            throws ObjectStoreException {
        long passed = router.time().passed();
        return router.read(container, reads -> reads.versionsAsOf(moment, prefix, after, limit, passed));
    }

    @Override
    public PastVersions findAsOf(ContainerRef container, Instant moment, ObjectKey key) throws ObjectStoreException {
        long passed = router.time().passed();
        return router.read(container, reads -> reads.versionAsOf(moment, key, passed));
    }

    @Override
    public Optional<ObjectVersion> findIncludingExpired(ContainerRef container, ObjectKey key, VersionId version)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.kept(key, version));
    }

    @Override
    public List<Metachunk> metachunks(ContainerRef container, VersionId version, long offset, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.metachunks(version, offset, limit));
    }

    @Override
    public List<Optional<Metachunk>> singleMetachunks(ContainerRef container, List<VersionId> versions)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.only(versions));
    }

    @Override
    public FileOperations.DetailedListing listDetails(ContainerRef container, ListRequest request)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.listDetails(request));
    }

    @Override
    public VersionPage list(ContainerRef container, ListRequest request) throws ObjectStoreException {
        return router.read(container, reads -> reads.list(request));
    }

    @Override
    public List<BatchReads.KeyAndSize> listSizes(ContainerRef container, String prefix, String after)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.sizes(prefix, after));
    }

    @Override
    public VersionListing versions(ContainerRef container, VersionListRequest request) throws ObjectStoreException {
        return router.read(container, reads -> reads.list(request));
    }

    @Override
    public Optional<DeleteMarker> findDeleteMarker(ContainerRef container, ObjectKey key, Optional<VersionId> version)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.marker(key, version));
    }

    @Override
    public Optional<StoredLifecycle> findLifecycle(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::lifecycle);
    }

    @Override
    public Optional<Deadlines> lifecycleDeadlines(ContainerRef container) throws ObjectStoreException {
        return router.readBucketSetting(container, ContainerSettings::deadlines);
    }

    @Override
    public Versioning versioning(ContainerRef container) throws ObjectStoreException {
        return router.read(container, ContainerReads::versioning);
    }

    @Override
    public Optional<ObjectLock.Settings> objectLockSettings(ContainerRef container) throws ObjectStoreException {
        return router.readBucketSetting(container, ContainerSettings::locking);
    }

    @Override
    public Optional<UploadEntry> findUpload(ContainerRef container, UploadId upload) throws ObjectStoreException {
        return router.read(container, reads -> reads.upload(upload));
    }

    @Override
    public List<PartStat> listParts(ContainerRef container, UploadId upload, int after, int limit)
            throws ObjectStoreException {
        return router.read(container, reads -> reads.parts(upload, after, limit));
    }

    @Override
    public UploadListing listUploads(ContainerRef container, UploadListRequest request) throws ObjectStoreException {
        return router.read(container, reads -> reads.uploads(request));
    }

    @Override
    public WriteState write(ContainerRef container, WriteId write) throws ObjectStoreException {
        return router.read(container, reads -> reads.write(write));
    }
}
