package io.spillway.cluster.store;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.ImportObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.encryption.BodyKey;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.cluster.placement.StoragePolicies;

/** Writes versions that keep the history of another system, singly or by the batch. */
final class VersionImports implements ObjectImports {
    /** Bounds a command's size, because the bucket's clients wait while it is applied. */
    static final int MAX_OBJECTS_PER_COMMAND = 256;
    /** Each takes about 2 KiB of a log entry. */
    private static final int MAX_REMOTE_METACHUNKS_PER_COMMAND = 16;

    private final LocalNode node;
    private final Directory directory;
    private final AccessCheck access;
    private final ObjectEncryption encryption;
    private final BodyWriter bodies;

    VersionImports(LocalNode node, AccessCheck access, ObjectEncryption encryption) {
        this.node = node;
        this.access = access;
        this.encryption = encryption;
        directory = node.directory();
        bodies = new BodyWriter(node);
    }

    /** A version whose body is written, but not committed. */
    private record UncommittedVersion(PendingWrite write, VersionId version, ObjectHead head, WriteCondition condition,
            SourceHistory history) {}

    @Override
    public ObjectStat importObject(RequestContext context, PutRequest request, SourceHistory history,
            ObjectSource source) throws ObjectStoreException, IOException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.WRITE_OBJECT, request.container(),
                request.key());
        VersionId version = node.newVersion();
        try (PendingWrite write = new PendingWrite(node, context, container, WriteId.of(version), request.key())) {
            return commitSingle(context, writeBody(context, write, version, request, history, source));
        }
    }

    @Override
    public ObjectStat importRemote(RequestContext context, PutRequest request, SourceHistory history,
            ObjectSource source, DirectObject.Content again, DirectObject target)
            throws ObjectStoreException, IOException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.WRITE_OBJECT, request.container(),
                request.key());
        long size = source.length().orElseThrow();
        // Only the commit is exact, but it follows an upload that may take hours.
        if (size > directory.capacityByQuota(container).available()) {
            throw new ObjectStoreException.QuotaExceeded("the quota of bucket " + container.name()
                    + " or of its account leaves no space for " + size + " more bytes; raise it");
        }
        Optional<BodyKey> key = encryption.newKey(container, context.encryption());
        var body = new StreamedBody(source, again, key, node.settings().metachunkBytes());
        var head = new ObjectHead(request.key(), size, body.etag(),
                Envelope.replace(request.attributes(), key.map(BodyKey::envelope)),
                request.tags(), List.of(), node.choosePolicy(container, request.storagePolicy()).name(), List.of(),
                ObjectLock.NONE);
        VersionId version = node.newVersion();
        DirectPack.Uploaded pack = target.upload(request.key(), version, body.extents(), body);
        try (PendingWrite write = new PendingWrite(node, context, container, WriteId.of(version), request.key())) {
            for (int index = 0; index < pack.entries().size(); index++) {
                if (index % MAX_REMOTE_METACHUNKS_PER_COMMAND == 0) {
                    write.stage();
                }
                write.add(body.locate(index, pack));
            }
            ImportObject object = prepareCommit(
                    new UncommittedVersion(write, version, head, request.condition(), history));
            return head.stat(container.name(), PendingWrite.requireWritten(write.commit(Origin.Way.DIRECT,
                    new ObjectCommand.ImportRemote(object, pack.receipt()),
                    CommandSubject.of(container.name(), request.key(), request.condition()))));
        }
    }

    private UncommittedVersion writeBody(RequestContext context, PendingWrite write, VersionId version,
            PutRequest request,
            SourceHistory history, ObjectSource source) throws ObjectStoreException, IOException {
        ContainerEntry container = write.container();
        StoragePolicies.NamedPolicy policy = node.choosePolicy(container, request.storagePolicy());
        if (request.lock().needsObjectLock() && directory.objectLockSettings(container.ref()).isEmpty()) {
            throw new ObjectStoreException.NotLocking();
        }
        node.requireRetentionWithinLimit(request.lock().retention());
        var options = new BodyWriter.WriteOptions(policy, 0, request.checksums(), SourceHistory.MAX_BYTES,
                Provenance.of(version), encryption.newKey(container, context.encryption()));
        BodyWriter.StoredBody body = bodies.write(context, source, options, write);
        if (!history.partSizes().isEmpty()) {
            long inParts = history.partSizes().stream().mapToLong(Long::longValue).sum();
            if (inParts != body.length()) {
                throw new ObjectStoreException.WrongLength(inParts, body.length());
            }
        }
        ObjectHead head = new ObjectHead(request.key(), body.length(), history.etag().orElse(body.etag()),
                options.withEnvelope(request.attributes()), request.tags(), body.checksums(), policy.name(),
                history.partSizes(), request.lock());
        return new UncommittedVersion(write, version, head, request.condition(), history);
    }

    /** Waits until the chunk files are durable, and returns the command that commits them. */
    private ImportObject prepareCommit(UncommittedVersion object) throws ObjectStoreException {
        PendingWrite write = object.write();
        write.awaitSealed();
        return new ImportObject(new CommitObject(write.container().ref(), write.id(), object.version(), object.head(),
                write.unstaged(), object.condition(), node.settings().graces()),
                clampTime(object.history().lastModified()),
                object.history().lastRead().map(this::clampTime));
    }

    private ObjectStat commitSingle(RequestContext context, UncommittedVersion object) throws ObjectStoreException {
        ContainerName bucket = object.write().container().name();
        ImportObject command = prepareCommit(object);
        ObjectStat stat = object.head().stat(bucket,
                PendingWrite.requireWritten(object.write().commit(Origin.Way.DIRECT,
                        command,
                        CommandSubject.of(bucket, object.head().key(), object.condition()))));
        if (command.lastRead().isEmpty() && object.history().lastRead().isPresent()) {
            importRead(context, stat.ref(), object.history().lastRead().get());
        }
        return stat;
    }

    @Override
    public Batch beginBatch(RequestContext context, ContainerName container) throws ObjectStoreException {
        return new OpenBatch(context, access.resolveAndAuthorise(context, Action.WRITE_OBJECT, container, ""));
    }

    @Override
    public Batch beginPack(RequestContext context, ContainerName container, DirectPack pack)
            throws ObjectStoreException {
        return new PackedBatch(node, encryption, context, access.resolveAndAuthorise(context, Action.WRITE_OBJECT,
                container, ""),
                pack, this::clampTime);
    }

    private final class OpenBatch implements Batch {
        private final RequestContext context;
        private final ContainerEntry container;
        private final SealBatch seals = new SealBatch(node);
        private final Map<ObjectKey, PendingWrite> writes = new HashMap<>();
        private final List<UncommittedVersion> waiting = new ArrayList<>();
        private final Set<StoragePolicyName> placeable = new HashSet<>();
        private final Set<ObjectKey> stored = new HashSet<>();

        OpenBatch(RequestContext context, ContainerEntry container) {
            this.context = context;
            this.container = container;
        }

        @Override
        public void add(RequestContext withEncryption, PutRequest request, SourceHistory history, ObjectSource source)
                throws ObjectStoreException, IOException {
            if (!request.container().equals(container.name()) || writes.containsKey(request.key())) {
                throw new IllegalArgumentException("a batch takes distinct keys of one bucket");
            }
            VersionId version = node.newVersion();
            PendingWrite write = new PendingWrite(node, context, container, WriteId.of(version), request.key());
            writes.put(request.key(), write);
            write.joinBatch(seals, placeable);
            UncommittedVersion object = writeBody(withEncryption, write, version, request, history, source);
            if (object.head().size() > 0) {
                placeable.add(object.head().storagePolicy());
            }
            if (write.isStaged()) {
                stored.add(commitSingle(context, object).ref().key());
            } else {
                waiting.add(object);
            }
        }

        @Override
        public Set<ObjectKey> commit() throws ObjectStoreException {
            for (int from = 0; from < waiting.size(); from += MAX_OBJECTS_PER_COMMAND) {
                commitBatch(waiting.subList(from, Math.min(waiting.size(), from + MAX_OBJECTS_PER_COMMAND)));
            }
            waiting.clear();
            return Collections.unmodifiableSet(stored);
        }

        private void commitBatch(List<UncommittedVersion> objects) throws ObjectStoreException {
            List<ImportObject> commits = new ArrayList<>();
            for (UncommittedVersion object : objects) {
                commits.add(prepareCommit(object));
            }
            objects.forEach(object -> object.write().beginCommit());
            Outcome outcome = node.propose(context,
                    new ObjectCommand.ImportObjects(container.ref(), commits));
            for (int i = 0; i < objects.size(); i++) {
                Outcome own = outcome instanceof Outcome.Each(List<Outcome> each) ? each.get(i) : outcome;
                objects.get(i).write().endCommit(own);
                if (!PendingWrite.isPermanentlyRefused(own)) {
                    PendingWrite.requireWritten(CommandSubject.of(container.name()).requireApplied(own));
                    stored.add(objects.get(i).head().key());
                }
            }
            if (outcome instanceof Outcome.Refused(Refusal.TooLarge _) && objects.size() > 1) {
                commitBatch(objects.subList(0, objects.size() / 2));
                commitBatch(objects.subList(objects.size() / 2, objects.size()));
            }
        }

        @Override
        public void close() {
            seals.close();
            writes.values().forEach(PendingWrite::close);
        }
    }

    @Override
    public void importRead(RequestContext context, ObjectRef ref, Instant at) throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.WRITE_OBJECT, ref.container(), ref.key());
        VersionId version = ref.version().orElseThrow();
        Instant read = clampTime(at);
        if (directory.findIncludingExpired(container.ref(), ref.key(), version)
                .filter(found -> found.lastRead().orElse(Instant.EPOCH).isBefore(read.minus(READ_STEP)))
                .isPresent()) {
            node.apply(context, new TieringCommand.NoteReads(container.ref(),
                    List.of(new TieringCommand.ReadNote(ref.key(), version, read))),
                    CommandSubject.of(container.name()));
        }
    }

    @Override
    public void importChangeTime(RequestContext context, ObjectRef ref, String time) throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.WRITE_OBJECT, ref.container(), ref.key());
        if (directory.levels().has(FormatFeature.CHANGE_TIME_NOTES)) {
            node.apply(context,
                    new ObjectCommand.NoteChangeTime(container.ref(), ref.key(), ref.version().orElseThrow(), time),
                    CommandSubject.of(container.name()));
        }
    }

    @Override
    public VersionId importMarker(RequestContext context, ContainerName name, ObjectKey key, Instant lastModified,
            WriteCondition condition)
            throws ObjectStoreException {
        ContainerEntry container = access.resolveAndAuthorise(context, Action.DELETE_OBJECT, name, key);
        VersionId marker = node.newVersion();
        node.apply(context, new ObjectCommand.ImportMarker(container.ref(), key, marker,
                clampTime(lastModified), condition, node.settings().graces()), CommandSubject.of(name, key, condition));
        return marker;
    }

    /** Clamps a time to between the epoch and now, since file timestamps can overflow a long of milliseconds. */
    private Instant clampTime(Instant time) {
        Instant now = node.clock().instant();
        return time.isAfter(now) ? now : time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time;
    }
}
