package io.spillway.cluster.store;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.placement.StoragePolicies;

/**
 * Stores salvaged versions under their former ids, and their bytes as they were stored. No account quota applies, and
 * no key is needed.
 */
public record SalvageWrites(LocalNode node) {
    private RequestContext context() {
        return new RequestContext(new RequestContext.Principal.SystemPrincipal("salvage"), "salvage",
                node.clock().instant().plus(Duration.ofDays(1)));
    }

    /** Reads a metachunk from where a backup says that it is. */
    public void read(Metachunk metachunk, OutputStream out) throws ObjectStoreException, IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BlockChecksums.BLOCK_BYTES);
        try (MetachunkReader reader = new MetachunkReader(node, metachunk)) {
            for (long at = 0; at < metachunk.length(); at += buffer.position()) {
                out.write(buffer.array(), 0,
                        reader.read(at, (int) (metachunk.length() - at), metachunk.length(), buffer.clear()));
            }
        }
    }

    /** @param etag asked once the bytes have been read */
    public void put(ContainerEntry bucket, VersionId version, ObjectHead head, Instant modified,
            WriteCondition condition,
            ObjectSource bytes, Supplier<String> etag) throws ObjectStoreException, IOException {
        RequestContext context = context();
        StoragePolicies.NamedPolicy policy = node.storagePolicy(bucket.name(), head.storagePolicy());
        try (PendingWrite write = new PendingWrite(node, context, bucket, WriteId.of(node.newVersion()), head.key())) {
            BodyWriter.StoredBody _ = new BodyWriter(node).write(context, bytes,
                    new BodyWriter.WriteOptions(policy, 0, Set.of(), Long.MAX_VALUE,
                            Provenance.of(version).ofStored(head.key(), head.attributes()), Optional.empty()),
                    write);
            var stored = new ObjectHead(head.key(), head.size(), etag.get(), head.attributes(), head.tags(),
                    head.checksums(),
                    policy.name(), head.partSizes(), head.lock());
            Outcome.Applied _ = write.commit(Origin.Way.DIRECT,
                    new ObjectCommand.ImportObject(
                            new ObjectCommand.CommitObject(bucket.ref(), write.id(), version, stored,
                                    write.unstaged(), condition, node.settings().graces()),
                            modified),
                    CommandSubject.of(bucket.name(), head.key(), condition));
        }
    }

    public void putDeleteMarker(ContainerEntry bucket, ObjectKey key, VersionId marker, Instant modified,
            WriteCondition condition)
            throws ObjectStoreException {
        node.apply(context(),
                new ObjectCommand.ImportMarker(bucket.ref(), key, marker, modified, condition,
                        node.settings().graces()),
                CommandSubject.of(bucket.name(), key, condition));
    }
}
