package io.spillway.cluster.store;

import java.io.IOException;
import java.util.Optional;

import io.spillway.cluster.access.StoredAccess;
import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.ConditionKeys;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.MultipartUploads.Completion;
import io.spillway.cluster.api.object.MultipartUploads.PartListing;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.policy.lifecycle.Deadlines.Deadline;

/**
 * Implements {@link ObjectStore} on one node. It updates and deletes versions itself, and delegates the writing of new
 * ones.
 */
public final class ClusterObjectStore extends ClusterReads implements ObjectStore {
    private final VersionWrites writes;
    private final VersionImports imports;
    private final Uploads uploads;
    private final ClusterFileOperations files;

    public ClusterObjectStore(LocalNode node, Authoriser authoriser, ReadTracker readNotes,
            ObjectEncryption encryption) {
        super(node, authoriser, readNotes, encryption);
        writes = new VersionWrites(node, access, this, encryption);
        imports = new VersionImports(node, access, encryption);
        files = new ClusterFileOperations(node, access, this, this::filters);
        uploads = new Uploads(node, access, this, encryption, this::filters);
    }

    public ObjectImports imports() {
        return imports;
    }

    @Override
    public ObjectStat put(RequestContext context, PutRequest request, ObjectSource source)
            throws ObjectStoreException, IOException {
        return writes.put(context, request, source);
    }

    @Override
    public ObjectStat copy(RequestContext context, CopyRequest request) throws ObjectStoreException {
        return writes.copy(context, request, (commit, _) -> commit);
    }

    @Override
    public ObjectStat move(RequestContext context, CopyRequest request) throws ObjectStoreException {
        return writes.copy(context, request, files.authoriseMoveByCopy(context, request));
    }

    @Override
    public void setTags(RequestContext context, ObjectRef ref, Tags tags) throws ObjectStoreException {
        StoredAccess target = access.resolveAndAuthorise(context.with(keys -> keys.addRequestTags(tags.pairs())),
                Action.TAG_OBJECT,
                ref);
        ContainerEntry container = target.container();
        Outcome outcome = node.propose(context,
                new ObjectCommand.TagObject(container.ref(), ref.key(), ref.version(), tags));
        if (outcome instanceof Outcome.Refused(Refusal.NoSuchKey _)
                || outcome instanceof Outcome.Refused(Refusal.NoSuchVersion _)) {
            throw notFoundError(container, ref);
        }
        CommandSubject.of(ref, WriteCondition.ALWAYS).requireApplied(outcome);
    }

    @Override
    public void authorise(RequestContext context, Action action, ObjectRef ref) throws ObjectStoreException {
        if (action == Action.WRITE_OBJECT) {
            access.authorisePut(context, ref.container(), ref.key());
        } else {
            access.resolveAndAuthorise(context, action, ref);
        }
    }

    @Override
    public void setAcl(RequestContext context, ObjectRef version, Acl acl) throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.TAG_OBJECT, version).container();
        node.apply(
                context, new ObjectCommand.SetObjectAcl(container.ref(), version.key(),
                        version.version().orElseThrow(), acl.encode(container.account()), Optional.empty()),
                CommandSubject.of(version, WriteCondition.ALWAYS));
    }

    private static void addKeys(ObjectLock.Change change, ConditionKeys keys) {
        switch (change) {
            case ObjectLock.Change.Hold(var hold) -> keys.add("s3:object-lock-legal-hold", hold);
            case ObjectLock.Change.Retain(var retention) ->
                retention.ifPresent(given -> keys.addRetention(given.mode().name(), given.until()));
        }
    }

    @Override
    public void changeLock(RequestContext context, ObjectRef ref, ObjectLock.Change change, Bypass bypass)
            throws ObjectStoreException {
        StoredAccess target = access.resolveAndAuthorise(context.with(keys -> addKeys(change, keys)),
                Action.LOCK_OBJECT, ref);
        ContainerEntry container = target.container();
        if (change instanceof ObjectLock.Change.Retain(Optional<ObjectLock.Retention> retention)) {
            node.requireRetentionWithinLimit(retention);
        }
        // S3 has no bypass header for legal holds, so the bypass is always requested.
        Bypass asked = change instanceof ObjectLock.Change.Hold ? Bypass.GOVERNANCE : bypass;
        Outcome outcome = node.propose(context, new ObjectCommand.LockObject(container.ref(), ref.key(),
                ref.version(), change, access.permittedBypass(context, asked, target, ref.key())));
        if (outcome instanceof Outcome.Refused(Refusal.NoSuchKey _)
                || outcome instanceof Outcome.Refused(Refusal.NoSuchVersion _)) {
            throw notFoundError(container, ref);
        }
        CommandSubject.of(ref, WriteCondition.ALWAYS).requireApplied(outcome);
    }

    @Override
    public Deletion delete(RequestContext context, ObjectRef ref, WriteCondition condition, Bypass bypass)
            throws ObjectStoreException {
        StoredAccess target = access.resolveAndAuthorise(context, Action.DELETE_OBJECT, ref);
        ContainerEntry container = target.container();
        Outcome.Applied applied = node.apply(context, new ObjectCommand.DeleteObject(container.ref(),
                ref.key(), ref.version(), toStoredCondition(context, ref, condition), node.newVersion(),
                node.settings().graces(),
                access.permittedBypass(context, bypass, target, ref.key())),
                CommandSubject.of(ref, condition));
        return switch (applied) {
            case Outcome.Marked(VersionId marker) -> new Deletion(Optional.of(marker), true);
            case Outcome.Deleted(var _, boolean marker) -> new Deletion(ref.version(), marker);
            case Outcome.Applied other -> throw new IllegalStateException("a delete was answered with " + other);
        };
    }

    /** Below level 27, the log cannot carry the condition on versioning, so it is checked beforehand. */
    private WriteCondition toStoredCondition(RequestContext context, ObjectRef ref, WriteCondition condition)
            throws ObjectStoreException {
        if (!(condition instanceof WriteCondition.IfVersioned(WriteCondition other))) {
            return JoinedETags.translate(this, context, ref, condition);
        }
        WriteCondition translated = JoinedETags.translate(this, context, ref, other);
        if (node.directory().levels().has(FormatFeature.VERSIONED_WRITE_CONDITION)) {
            return new WriteCondition.IfVersioned(translated);
        }
        ContainerRef bucket = access.resolveAndAuthorise(context, Action.DELETE_OBJECT, ref).container().ref();
        if (node.directory().versioning(bucket) != Versioning.ENABLED) {
            throw new ObjectStoreException.PreconditionFailed(condition.toString());
        }
        return translated;
    }

    @Override
    public UploadId createUpload(RequestContext context, PutRequest request, Checksum.Kind kind)
            throws ObjectStoreException {
        return uploads.createUpload(context, request, kind);
    }

    @Override
    public PartStat putPart(RequestContext context, UploadRef upload, int number, ObjectSource source)
            throws ObjectStoreException, IOException {
        return uploads.putPart(context, upload, number, source);
    }

    @Override
    public PartStat copyPart(RequestContext context, UploadRef upload, int number, ObjectRef source,
            Optional<ByteRange> range) throws ObjectStoreException {
        return uploads.copyPart(context, upload, number, source, range);
    }

    @Override
    public PartListing listParts(RequestContext context, UploadRef upload, int after, int limit)
            throws ObjectStoreException {
        return uploads.listParts(context, upload, after, limit);
    }

    @Override
    public Optional<Deadline> deadline(RequestContext context, UploadRef upload) throws ObjectStoreException {
        return uploads.deadline(context, upload);
    }

    @Override
    public Optional<Encryption> encryption(RequestContext context, UploadRef upload) throws ObjectStoreException {
        return uploads.encryption(context, upload);
    }

    @Override
    public UploadListing listUploads(RequestContext context, ContainerName container, UploadListRequest request)
            throws ObjectStoreException {
        return uploads.listUploads(context, container, request);
    }

    @Override
    public ObjectStat completeUpload(RequestContext context, UploadRef upload, Completion completion)
            throws ObjectStoreException {
        return uploads.completeUpload(context, upload, completion);
    }

    @Override
    public void abortUpload(RequestContext context, UploadRef upload) throws ObjectStoreException {
        uploads.abortUpload(context, upload);
    }

    @Override
    public void rename(RequestContext context, RenameRequest request) throws ObjectStoreException {
        files.rename(context, request);
    }

    @Override
    public RenamedPage renamePrefix(RequestContext context, PrefixRename request) throws ObjectStoreException {
        return files.renamePrefix(context, request);
    }

    @Override
    public <E extends Exception> ObjectStat updateAttributes(RequestContext context, ContainerName container,
            ObjectKey key, AttributeEdit<E> edit) throws ObjectStoreException, E {
        return files.updateAttributes(context, container, key, edit);
    }

    @Override
    public DetailedListing listDetails(RequestContext context, ContainerName container, ListRequest request)
            throws ObjectStoreException {
        return files.listDetails(context, container, request);
    }
}
