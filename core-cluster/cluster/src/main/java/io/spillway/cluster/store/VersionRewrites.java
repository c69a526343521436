package io.spillway.cluster.store;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.encryption.BodyKey;
import io.spillway.cluster.encryption.ObjectEncryption;

/** Writes new versions that keep the ETag, checksums and part layout of an existing one. */
public final class VersionRewrites {
    private final LocalNode node;
    private final AccessCheck access;
    private final ObjectEncryption encryption;
    private final BodyWriter bodies;

    public VersionRewrites(LocalNode node, Authoriser authoriser, ObjectEncryption encryption) {
        this.node = node;
        this.access = new AccessCheck(node.directory(), authoriser);
        this.encryption = encryption;
        bodies = new BodyWriter(node);
    }

    /**
     * Stores a version from its stored bytes. Ciphertext needs no key; plaintext gets the bucket's default encryption.
     */
    public void putStored(RequestContext context, ContainerName bucket, ObjectHead head, WriteCondition condition,
            ObjectSource stored) throws ObjectStoreException, IOException {
        ContainerEntry container = access.resolveAndAuthorise(context, Authoriser.Action.WRITE_OBJECT, bucket,
                head.key());
        VersionId version = node.newVersion();
        Optional<BodyKey> key = Envelope.isIn(head.attributes())
                ? Optional.empty()
                : encryption.newKey(container, Encryption.Request.NONE);
        BodyWriter.WriteOptions options = writeOptions(container.name(), head, version, key);
        try (PendingWrite write = new PendingWrite(node, context, container, WriteId.of(version), head.key())) {
            BodyWriter.StoredBody _ = bodies.write(context, stored, options, write);
            ObjectHead written = key.isEmpty()
                    ? head
                    : head.withKeyAndAttributes(head.key(),
                            options.withEnvelope(head.attributes()));
            // The compact encoding of a plain commit has no room for the nonces of 10,000 parts.
            Outcome.Applied _ = write.commit(Origin.Way.DIRECT,
                    new ObjectCommand.ImportObject(commitCommand(write, version, written, condition),
                            node.clock().instant()),
                    CommandSubject.of(bucket, head.key(), condition));
        }
    }

    /**
     * Replaces a plaintext null version by one with the bucket's default encryption.
     *
     * @throws ObjectStoreException.PreconditionFailed if the version or the default has changed meanwhile
     */
    public void encrypt(ContainerEntry container, ObjectVersion plain) throws ObjectStoreException {
        RequestContext context = new RequestContext(new RequestContext.Principal.SystemPrincipal("encrypt"), "encrypt",
                node.clock().instant().plus(Duration.ofDays(1)));
        VersionId version = node.newVersion();
        ObjectHead head = plain.head();
        BodyKey key = encryption.newKey(container, Encryption.Request.NONE)
                .orElseThrow(VersionRewrites::objectChangedError);
        BodyWriter.WriteOptions options = writeOptions(container.name(), head, version, Optional.of(key));
        try (ObjectContent content = StoredContent.open(node, container.ref(), plain.stat(container.name()))
                .orElseThrow(VersionRewrites::objectChangedError);
                PendingWrite write = new PendingWrite(node, context, container, WriteId.of(version), head.key())) {
            BodyWriter.StoredBody _ = bodies.copy(context, content, new ObjectContent.ByteRange(0, head.storedSize()),
                    options,
                    write);
            ObjectHead encrypted = head.withKeyAndAttributes(head.key(), options.withEnvelope(head.attributes()));
            Outcome.Applied _ = write.commit(Origin.Way.COPY,
                    new ObjectCommand.EncryptObject(commitCommand(write, version, encrypted, WriteCondition.ALWAYS),
                            plain.version()),
                    CommandSubject.of(container.name(), head.key(), new WriteCondition.IfMatch(head.etag())));
        }
    }

    /** Writes a version's stored bytes again as the current version of its key, with the bucket's default retention. */
    public boolean copyAsCurrent(ContainerRef bucket, ObjectKey key, VersionId source, History.Recheck recheck)
            throws ObjectStoreException {
        RequestContext context = new RequestContext(new RequestContext.Principal.SystemPrincipal("rollback"),
                "rollback",
                node.clock().instant().plus(Duration.ofDays(1)));
        ContainerEntry container = node.directory().findContainer(bucket)
                .orElseThrow(VersionRewrites::objectChangedError);
        // A null version stays in the history if a locked one has taken its place.
        ObjectVersion old = node.directory().findIncludingExpired(bucket, key,
                source).orElseThrow(VersionRewrites::objectChangedError);
        WriteCondition unchanged = node.directory().findCurrentVersion(bucket, key)
                .<WriteCondition>map(current -> new WriteCondition.IfVersion(current.version()))
                .orElse(WriteCondition.IF_ABSENT);
        if (!recheck.stillNeedsCopy()) {
            return false;
        }
        ObjectHead was = old.head();
        var head = new ObjectHead(key, was.size(), was.etag(), was.attributes(), was.tags(), was.checksums(),
                was.storagePolicy(), was.partSizes(), ObjectLock.NONE);
        VersionId version = node.newVersion();
        try (ObjectContent content = StoredContent.open(node, bucket, old.stat(container.name()))
                .orElseThrow(VersionRewrites::objectChangedError);
                PendingWrite write = new PendingWrite(node, context, container, WriteId.of(version), key)) {
            BodyWriter.StoredBody _ = bodies.copy(context, content, new ObjectContent.ByteRange(0, head.storedSize()),
                    writeOptions(container.name(), head, version, Optional.empty()), write);
            Outcome.Applied _ = write.commit(Origin.Way.COPY,
                    new ObjectCommand.ImportObject(commitCommand(write, version, head, unchanged),
                            node.clock().instant()),
                    CommandSubject.of(container.name(), key, unchanged));
            return true;
        } catch (ObjectStoreException.PreconditionFailed | ObjectStoreException.NoSuchKey _) {
            return false;
        }
    }

    private static ObjectStoreException objectChangedError() {
        return new ObjectStoreException.PreconditionFailed("that the object is unchanged");
    }

    private BodyWriter.WriteOptions writeOptions(ContainerName bucket, ObjectHead head, VersionId version,
            Optional<BodyKey> key)
            throws ObjectStoreException {
        return new BodyWriter.WriteOptions(node.storagePolicy(bucket, head.storagePolicy()), 0, Set.of(),
                Long.MAX_VALUE,
                Provenance.of(version).ofStored(head.key(), head.attributes()), key);
    }

    private ObjectCommand.CommitObject commitCommand(PendingWrite write, VersionId version, ObjectHead head,
            WriteCondition condition) {
        return new ObjectCommand.CommitObject(write.container().ref(), write.id(), version, head, write.unstaged(),
                condition, node.settings().graces());
    }
}
