package io.spillway.cluster.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.encryption.BodyKey;
import io.spillway.cluster.encryption.EncryptingSource;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.line.BulkInput;

/** Imports objects straight into a pack. They appear in their bucket only after the target has verified the pack. */
final class PackedBatch implements ObjectImports.Batch {
    private final LocalNode node;
    private final ObjectEncryption encryption;
    private final RequestContext context;
    private final ContainerEntry container;
    private final DirectPack pack;
    private final UnaryOperator<Instant> clampTime;
    private final List<Appended> appended = new ArrayList<>();
    private final Set<ObjectKey> stored = new HashSet<>();

    private record Appended(VersionId version, ObjectHead head, BlockCrcs blocks, SourceHistory history,
            WriteCondition condition) {}

    PackedBatch(LocalNode node, ObjectEncryption encryption, RequestContext context, ContainerEntry container,
            DirectPack pack, UnaryOperator<Instant> clampTime) {
        this.node = node;
        this.encryption = encryption;
        this.context = context;
        this.container = container;
        this.pack = pack;
        this.clampTime = clampTime;
    }

    @Override
    public void add(RequestContext withEncryption, PutRequest request, SourceHistory history, ObjectSource source)
            throws ObjectStoreException, IOException {
        if (!request.container().equals(container.name()) || !request.lock().equals(ObjectLock.NONE)
                || !request.checksums().isEmpty()
                || !history.partSizes().isEmpty() || !source.expectedChecksums().isEmpty()) {
            throw new IllegalArgumentException("a pack takes keys of one bucket without locks, parts or checksums");
        }
        if (!request.condition().equals(WriteCondition.IF_ABSENT)
                && !node.directory().levels().has(FormatFeature.PACKED_REPLACEMENTS)) {
            throw new IOException("an object of a shared pack replaces another only from format level 27");
        }
        StoragePolicyName policy = node.choosePolicy(container, request.storagePolicy()).name();
        Optional<BodyKey> key = encryption.newKey(container, withEncryption.encryption());
        ChecksumDigest md5 = ChecksumDigest.start(ChecksumAlgorithm.MD5);
        ObjectSource body = key.isPresent()
                ? new EncryptingSource(key.get(), source, (plain, length) -> md5.update(plain, 0, length))
                : source;
        long length = body.length().orElseThrow();
        if (length == 0 || length > node.settings().metachunkBytes()) {
            throw new IOException("an object of a shared pack must be exactly one metachunk");
        }
        VersionId version = node.newVersion();
        byte[] crcs = pack.append(request.key(), version, length,
                asStream(body, key.isPresent() ? (_, _, _) -> {} : md5::update));
        var head = new ObjectHead(request.key(), source.length().orElseThrow(),
                history.etag().orElseGet(() -> HexFormat.of().formatHex(md5.finish())),
                Envelope.replace(request.attributes(), key.map(BodyKey::envelope)), request.tags(), List.of(), policy,
                List.of(), ObjectLock.NONE);
        appended.add(new Appended(version, head, new BlockCrcs(crcs), history, request.condition()));
    }

    static InputStream asStream(ObjectSource source, RunningChecksums.DigestFeeder.Digest digest) {
        return new BulkInput() {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int read = source.read(ByteBuffer.wrap(into, offset, length));
                digest.update(into, offset, Math.max(0, read));
                return read;
            }
        };
    }

    @Override
    public Set<ObjectKey> commit() throws ObjectStoreException {
        long bytes = appended.stream().mapToLong(object -> object.head.size()).sum();
        // A pack that exceeds a quota would be uploaded in vain at each retry.
        Optional<DirectPack.Uploaded> uploaded = appended.isEmpty()
                || bytes > node.directory().capacityByQuota(container).available() ? Optional.empty() : pack.upload();
        int step = VersionImports.MAX_OBJECTS_PER_COMMAND;
        for (int from = 0; uploaded.isPresent() && from < appended.size(); from += step) {
            commitRange(uploaded.get(), from, Math.min(appended.size(), from + step));
        }
        return Collections.unmodifiableSet(stored);
    }

    private void commitRange(DirectPack.Uploaded uploaded, int from, int to) throws ObjectStoreException {
        List<ObjectCommand.PackedObject> objects = new ArrayList<>();
        for (int i = from; i < to; i++) {
            Appended object = appended.get(i);
            objects.add(new ObjectCommand.PackedObject(object.version, object.head, object.blocks,
                    uploaded.entries().get(i), clampTime.apply(object.history.lastModified()),
                    object.history.lastRead().map(clampTime), object.condition));
        }
        Outcome outcome = node.propose(context, new ObjectCommand.ImportPack(container.ref(),
                uploaded.receipt(), PackEntry.bytes(uploaded.entries().subList(0, to)), objects,
                node.settings().graces()));
        if (outcome instanceof Outcome.Refused(Refusal.TooLarge _) && objects.size() > 1) {
            commitRange(uploaded, from, from + objects.size() / 2);
            commitRange(uploaded, from + objects.size() / 2, to);
        } else if (!PendingWrite.isPermanentlyRefused(outcome)) {
            List<Outcome> each = ((Outcome.Each) CommandSubject.of(container.name()).requireApplied(outcome))
                    .outcomes();
            IntStream.range(0, each.size()).filter(i -> each.get(i) instanceof Outcome.Written)
                    .forEach(i -> stored.add(objects.get(i).head().key()));
        }
    }

    @Override
    public void close() {
        // The caller owns the pack, and nothing was written to the volumes.
    }
}
