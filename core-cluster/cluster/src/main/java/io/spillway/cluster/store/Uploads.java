package io.spillway.cluster.store;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.Initiator;
import io.spillway.cluster.api.object.MultipartUploads;
import io.spillway.cluster.api.object.MultipartUploads.Completion;
import io.spillway.cluster.api.object.MultipartUploads.PartListing;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.UploadHead;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.encryption.BodyKey;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.policy.lifecycle.Deadlines;
import io.spillway.policy.lifecycle.Deadlines.Deadline;

/** Implements multipart uploads. Parts are written like objects, and completion joins them without moving data. */
final class Uploads implements MultipartUploads {
    private final LocalNode node;
    private final ContainerRows rows;
    private final AccessCheck access;
    private final ObjectReader reads;
    private final BodyWriter bodies;
    private final ObjectEncryption encryption;
    private final Supplier<ObjectFilters> filters;
    private final UploadCompletion completion;

    /** @param reads reads the sources of copied parts */
    Uploads(LocalNode node, AccessCheck access, ObjectReader reads, ObjectEncryption encryption,
            Supplier<ObjectFilters> filters) {
        this.filters = filters;
        this.encryption = encryption;
        this.node = node;
        rows = node.directory();
        this.access = access;
        this.reads = reads;
        bodies = new BodyWriter(node);
        completion = new UploadCompletion(node);
    }

    @Override
    public UploadId createUpload(RequestContext context, PutRequest request, Checksum.Kind kind)
            throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.BEGIN_UPLOAD, request.container(),
                request.key());
        filters.get().requireUnfiltered(context, container.account(), request, OptionalLong.empty());
        StoragePolicies.NamedPolicy policy = node.choosePolicy(container, request.storagePolicy());
        node.requireRetentionWithinLimit(request.lock().retention());
        UploadId id = new UploadId(node.newVersion().value());
        ObjectAttributes attributes = Envelope.replace(
                access.stored(container).ofNewUpload(context, request.attributes()),
                encryption.newKey(container, context.encryption()).map(BodyKey::envelope));
        if (context.principal() instanceof RequestContext.Principal.AccountPrincipal caller) {
            attributes = attributes.withSystem(Initiator.NAME, Optional.of(Initiator.of(caller).encode()));
        }
        UploadHead head = new UploadHead(request.key(), attributes, request.tags(),
                checksum(request, kind), kind, policy.name(), request.condition(), request.lock());
        node.apply(context, new ObjectCommand.BeginUpload(container.ref(), id, head),
                CommandSubject.of(request.container(), request.key(), WriteCondition.ALWAYS));
        return id;
    }

    private static Optional<ChecksumAlgorithm> checksum(PutRequest request, Checksum.Kind kind) {
        if (request.checksums().size() > 1) {
            throw new IllegalArgumentException("an upload has at most one checksum, not " + request.checksums());
        }
        Optional<ChecksumAlgorithm> checksum = request.checksums().stream().findFirst();
        if (kind == Checksum.Kind.FULL_OBJECT && checksum.isPresent()
                && PartChecksums.combination(checksum.get()).isEmpty()) {
            throw new IllegalArgumentException(checksum.get() + " of a full object cannot be computed from its parts");
        }
        return checksum;
    }

    @Override
    public PartStat putPart(RequestContext context, UploadRef ref, int number, ObjectSource source)
            throws ObjectStoreException, IOException {
        try (PendingPart part = beginPart(context, ref, number, source.announcedAlgorithm())) {
            VersionWrites.requireLockable(rows, part.write().container(), part.lock(), source);
            return part.commit(bodies.write(context, source, part.options(), part.write()));
        }
    }

    @Override
    public PartStat copyPart(RequestContext context, UploadRef ref, int number, ObjectRef source,
            Optional<ByteRange> range) throws ObjectStoreException {
        try (PendingPart part = beginPart(context, ref, number, Optional.empty());
                ObjectContent content = reads.get(context.ofCopySource(), source)) {
            ByteRange wanted = range.orElse(new ByteRange(0, content.stat().size()));
            if (wanted.end() > content.stat().size()) {
                throw new ObjectStoreException.RangeOutsideObject(wanted, content.stat());
            }
            return part.commit(bodies.copy(context, content, wanted, part.options(), part.write()));
        }
    }

    private PendingPart beginPart(RequestContext context, UploadRef ref, int number,
            Optional<ChecksumAlgorithm> announced)
            throws ObjectStoreException {
        if (number < 1 || number > MAX_PART_NUMBER) {
            throw new IllegalArgumentException("a part's number is 1 to " + MAX_PART_NUMBER + ", not " + number);
        }
        ContainerEntry container = access.resolveAndAuthorise(context, Action.WRITE_OBJECT, ref);
        UploadHead head = requireOpenUpload(container, ref).head();
        Set<ChecksumAlgorithm> checksums = EnumSet.noneOf(ChecksumAlgorithm.class);
        head.checksum().or(() -> announced).ifPresent(checksums::add);
        BodyWriter.WriteOptions options = new BodyWriter.WriteOptions(node.settings().policies()
                .get(head.storagePolicy()), number,
                checksums,
                ObjectWriter.MAX_PUT_BYTES, Provenance.of(ref.id()),
                encryption.partKey(head.attributes(), number, context.encryption().key()));
        return new PendingPart(ref, options, head.lock(),
                new PendingWrite(node, context, container, WriteId.of(node.newVersion()), ref.key()));
    }

    /** A part whose bytes are being written. */
    private record PendingPart(UploadRef upload, BodyWriter.WriteOptions options, ObjectLock lock, PendingWrite write)
            implements
                AutoCloseable {
        PartStat commit(BodyWriter.StoredBody body) throws ObjectStoreException {
            Outcome.Applied applied = write.commit(Origin.Way.DIRECT,
                    new ObjectCommand.CommitPart(write.container().ref(), upload.id(), write.id(), options.part(),
                            body.length(), body.etag(), body.checksums(), write.unstaged(),
                            options.key().map(BodyKey::nonce)),
                    CommandSubject.of(upload, WriteCondition.ALWAYS));
            if (applied instanceof Outcome.PartStored stored) {
                return new PartStat(options.part(), body.length(), body.etag(), stored.modified(), body.checksums(),
                        options.key().map(key -> key.envelope().encryption()));
            }
            throw new IllegalStateException("the directory answered a part with " + applied);
        }

        @Override
        public void close() {
            write.close();
        }
    }

    @Override
    public PartListing listParts(RequestContext context, UploadRef ref, int after, int limit)
            throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.LIST_UPLOADS, ref);
        UploadHead head = requireOpenUpload(container, ref).head();
        List<PartStat> parts = rows.listParts(container.ref(), ref.id(), after, limit + 1);
        if (parts.size() <= limit) {
            return new PartListing(parts, OptionalInt.empty(), head.checksum(), head.kind(),
                    Parties.of(head.attributes()));
        }
        List<PartStat> page = parts.subList(0, limit);
        return new PartListing(page, OptionalInt.of(page.isEmpty() ? after : page.getLast().number()),
                head.checksum(), head.kind(), Parties.of(head.attributes()));
    }

    @Override
    public Optional<Deadline> deadline(RequestContext context, UploadRef ref) throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.LIST_UPLOADS, ref);
        Optional<Deadlines> deadlines = ClusterReads.deadlines(rows, container);
        return deadlines.isEmpty()
                ? Optional.empty()
                : deadlines.get().abort(ref.key().value(), requireOpenUpload(container, ref).begun());
    }

    @Override
    public Optional<Encryption> encryption(RequestContext context, UploadRef ref) throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.LIST_UPLOADS, ref);
        return Envelope.of(requireOpenUpload(container, ref).head().attributes()).map(Envelope::encryption);
    }

    @Override
    public UploadListing listUploads(RequestContext context, ContainerName name, UploadListRequest request)
            throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.LIST_UPLOADS, name, request.prefix());
        return rows.listUploads(container.ref(), request);
    }

    @Override
    public ObjectStat completeUpload(RequestContext context, UploadRef ref, Completion asked)
            throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.COMPLETE_UPLOAD, ref);
        WriteCondition condition = JoinedETags.translate(reads, context, ObjectRef.current(ref.container(), ref.key()),
                asked.condition());
        return ClusterReads.withExpiration(rows, container,
                completion.complete(context, container, ref, new Completion(asked.parts(), asked.claim(), condition)));
    }

    @Override
    public void abortUpload(RequestContext context, UploadRef ref) throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.ABORT_UPLOAD, ref);
        requireOpenUpload(container, ref);
        node.apply(context,
                new ObjectCommand.AbortUpload(container.ref(), ref.id(), Optional.empty()),
                CommandSubject.of(ref, WriteCondition.ALWAYS));
    }

    private UploadEntry requireOpenUpload(ContainerEntry container, UploadRef ref) throws ObjectStoreException {
        return rows.findUpload(container.ref(), ref.id())
                .filter(upload -> upload.head().key().equals(ref.key()) && upload.completed().isEmpty())
                .orElseThrow(() -> new ObjectStoreException.NoSuchUpload(ref.id()));
    }
}
