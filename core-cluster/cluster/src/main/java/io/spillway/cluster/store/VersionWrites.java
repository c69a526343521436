package io.spillway.cluster.store;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;

import io.spillway.cluster.access.StoredAccess;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.StoredPartChecksums;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.cluster.placement.StoragePolicies;

/** Implements PUT and copy. Each stores its body in chunk files or inline, and then commits it. */
final class VersionWrites {
    private final LocalNode node;
    private final Directory directory;
    private final AccessCheck access;
    private final ClusterReads reads;
    private final ObjectEncryption encryption;
    private final BodyWriter bodies;

    VersionWrites(LocalNode node, AccessCheck access, ClusterReads reads, ObjectEncryption encryption) {
        this.node = node;
        this.access = access;
        this.reads = reads;
        this.encryption = encryption;
        directory = node.directory();
        bodies = new BodyWriter(node);
    }

    ObjectStat put(RequestContext context, PutRequest request, ObjectSource source)
            throws ObjectStoreException, IOException {
        ContainerEntry container = access.authorisePut(context, request.container(), request.key());
        Optional<ObjectFilters.WriteFilter> filter = reads.filters().onWrite(context, container.account(), request,
                source.length());
        Origin.Way way = source.isForm() ? Origin.Way.FORM : Origin.Way.DIRECT;
        return filter.isPresent()
                ? filter.get().apply(source, (accepted, body) -> write(context, way, container, accepted, body))
                : write(context, way, container, request, source);
    }

    private ObjectStat write(RequestContext context, Origin.Way way, ContainerEntry container, PutRequest request,
            ObjectSource source)
            throws ObjectStoreException, IOException {
        StoragePolicies.NamedPolicy policy = node.choosePolicy(container, request.storagePolicy());
        ObjectAttributes attributes = access.stored(container).ofNewObject(context, request.attributes());
        requireLockable(directory, container, request.lock(), source);
        node.requireRetentionWithinLimit(request.lock().retention());
        VersionId version = node.newVersion();
        try (PendingWrite write = new PendingWrite(node, context, container, WriteId.of(version), request.key())) {
            var options = new BodyWriter.WriteOptions(policy, 0, request.checksums(), ObjectWriter.MAX_PUT_BYTES,
                    Provenance.of(version),
                    encryption.newKey(container, context.encryption()));
            BodyWriter.StoredBody body = bodies.write(context, source, options, write);
            ObjectHead head = new ObjectHead(request.key(), body.length(), body.etag(),
                    options.withEnvelope(attributes),
                    request.tags(), body.checksums(), policy.name(), List.of(), request.lock());
            return commit(write, way, version, head, JoinedETags.translate(reads, context,
                    ObjectRef.current(container.name(), request.key()), request.condition()), commit -> commit);
        }
    }

    /**
     * Rejects, before the body arrives, a lock in a bucket without Object Lock and, as S3 does, a locked write without
     * a checksum.
     */
    static void requireLockable(ContainerRows rows, ContainerEntry container, ObjectLock lock, ObjectSource source)
            throws ObjectStoreException {
        boolean asked = lock.needsObjectLock();
        if (!asked && source.hasChecksum()) {
            return;
        }
        Optional<ObjectLock.Settings> locking = rows.objectLockSettings(container.ref());
        if (asked && locking.isEmpty()) {
            throw new ObjectStoreException.NotLocking();
        }
        if (!source.hasChecksum() && (asked || locking.flatMap(ObjectLock.Settings::retention).isPresent())) {
            throw new ObjectStoreException.ChecksumMissing();
        }
    }

    private ObjectStat commit(PendingWrite write, Origin.Way way, VersionId version, ObjectHead head,
            WriteCondition condition, Function<CommitObject, ContainerCommand> command) throws ObjectStoreException {
        ContainerEntry container = write.container();
        Outcome.Applied written = write.commit(way, command.apply(new CommitObject(container.ref(), write.id(),
                version, head, write.unstaged(), condition, node.settings().graces())),
                CommandSubject.of(container.name(), head.key(), condition));
        return ClusterReads.withExpiration(directory, container, head.stat(container.name(),
                PendingWrite.requireWritten(written)));
    }

    ObjectStat copy(RequestContext context, CopyRequest request,
            BiFunction<CommitObject, VersionId, ContainerCommand> command) throws ObjectStoreException {
        StoredAccess origin = access.resolveAndAuthorise(context, Action.READ_OBJECT, request.source());
        ContainerEntry from = origin.container();
        ContainerEntry to = access.resolveAndAuthorise(context, Action.WRITE_OBJECT, request.container(),
                request.key());
        StoragePolicies.NamedPolicy policy = node.choosePolicy(to, request.storagePolicy());
        node.requireRetentionWithinLimit(request.lock().retention());
        ObjectVersion source = reads.resolve(origin, request.source());
        if (request.tags().isEmpty()) {
            access.authoriseTagCopy(context, request, source.head().tags());
        }
        reads.filters().requireUnfiltered(context, to.account(),
                new PutRequest(to.name(), request.key(), attributesOfCopy(context, request, source),
                        request.tags().orElse(source.head().tags()), request.checksums(), request.storagePolicy(),
                        request.condition()),
                OptionalLong.of(source.head().size()));
        if (from.ref().equals(to.ref()) && request.source().key().equals(request.key())
                && request.checksums().isEmpty() && request.lock().equals(ObjectLock.NONE)
                && policy.name().equals(source.head().storagePolicy())
                && !copiesJoinedContent(context, source) && !reads.filters().isExpired(source.stat(from.name()))
                && encryption.canKeepStoredBytes(to, source.head().attributes(), context.encryption())
                && replaceAttributes(context, to, source, request)) {
            ObjectRef replaced = ObjectRef.current(to.name(), source.key());
            return ClusterReads.withExpiration(directory, to,
                    reads.resolve(access.resolveAndAuthorise(context, Action.READ_OBJECT, replaced),
                            replaced).stat(to.name()));
        }
        return copyBytes(context, to, source, policy, request, commit -> command.apply(commit, source.version()));
    }

    private ObjectAttributes attributesOfCopy(RequestContext context, CopyRequest request, ObjectVersion source) {
        ObjectAttributes original = source.head().attributes();
        ObjectAttributes copy = reads.filters().attributesForCopy(context, request.replacement().orElse(original));
        return ImportedAttributes.inherit(StoredPartChecksums.inherit(copy, original), original, request);
    }

    /** Returns whether the copy gets a Swift large object's joined content rather than its manifest. */
    private boolean copiesJoinedContent(RequestContext context, ObjectVersion source) {
        ObjectAttributes stored = source.head().attributes();
        return stored.system(ObjectFilters.MANIFEST).isPresent()
                && reads.filters().attributesForCopy(context, stored).system(ObjectFilters.MANIFEST).isEmpty();
    }

    /** Replaces attributes in place. Returns false if the version is immutable, so that a new one must be written. */
    private boolean replaceAttributes(RequestContext context, ContainerEntry container, ObjectVersion source,
            CopyRequest request) throws ObjectStoreException {
        ObjectAttributes attributes = access.stored(container).ofNewObject(context,
                attributesOfCopy(context, request, source));
        ObjectRef ref = new ObjectRef(container.name(), source.key(), Optional.of(source.version()));
        Outcome outcome = node.propose(context, new ObjectCommand.ReplaceAttributes(container.ref(),
                source.key(), source.version(), Envelope.replace(attributes, Envelope.of(source.head().attributes())),
                request.tags(), request.condition()));
        if (outcome instanceof Outcome.Refused(Refusal.VersionStays _)) {
            return false;
        }
        CommandSubject.of(ref, request.condition()).requireApplied(outcome);
        return true;
    }

    private ObjectStat copyBytes(RequestContext context, ContainerEntry to, ObjectVersion source,
            StoragePolicies.NamedPolicy policy, CopyRequest request, Function<CommitObject, ContainerCommand> command)
            throws ObjectStoreException {
        ObjectAttributes attributes = access.stored(to).ofNewObject(context,
                attributesOfCopy(context, request, source));
        VersionId version = node.announceVersion(to, request.key());
        try (ObjectContent content = reads.get(context.ofCopySource(),
                new ObjectRef(request.source().container(), source.key(), Optional.of(source.version())));
                PendingWrite write = new PendingWrite(node, context, to, WriteId.of(version), request.key())) {
            var options = new BodyWriter.WriteOptions(policy, 0, request.checksums(), Long.MAX_VALUE,
                    Provenance.of(version),
                    encryption.newKey(to, context.encryption()));
            BodyWriter.StoredBody body = bodies.copy(context, content, new ByteRange(0, content.stat().size()), options,
                    write);
            ObjectHead head = new ObjectHead(request.key(), body.length(),
                    copiesJoinedContent(context, source) ? content.stat().etag() : source.head().etag(),
                    options.withEnvelope(attributes), request.tags().orElse(source.head().tags()),
                    request.checksums().isEmpty() ? source.head().checksums() : body.checksums(), policy.name(),
                    source.head().partSizes(), request.lock());
            return commit(write, Origin.Way.COPY, version, head, JoinedETags.translate(reads, context,
                    ObjectRef.current(to.name(), request.key()), request.condition()), command);
        }
    }
}
