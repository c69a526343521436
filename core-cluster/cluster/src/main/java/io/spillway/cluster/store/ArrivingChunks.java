package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.chunk.ChunkDescription.ChunkOwner;
import io.spillway.cluster.chunk.ChunkDescription.ChunkPosition;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.BeginWrite;
import io.spillway.cluster.directory.ObjectCommand.StageMetachunks;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.line.TransferMemory;
import org.jspecify.annotations.Nullable;

/**
 * Stores chunks replicated from another site before their versions are committed. A metachunk arrives in pieces, in any
 * order, and is durable once all have arrived. The record of a version's only metachunk waits in memory for the commit.
 * Several metachunks are staged in the version's write, which survives a restart.
 */
public final class ArrivingChunks implements AutoCloseable {
    /** Each incomplete metachunk holds a file open. The other site sends fewer than this at a time. */
    private static final int MAX_OPEN_ASSEMBLIES = 256;
    /**
     * Each entry takes about 1 KB; this covers two sections each of several buckets. A dropped metachunk is sent again,
     * and the orphan sweep removes its file.
     */
    private static final int MAX_UNCOMMITTED = 8192;
    /** This exceeds the sending site's timeout for a piece. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(3);

    private final LocalNode node;
    private final DirectoryStream stream;
    private final Map<MetachunkKey, MetachunkAssembly> assemblies = new ConcurrentHashMap<>();
    private final Map<WriteKey, Metachunk> uncommitted = new ConcurrentHashMap<>();
    /** A write must be begun only once. */
    private final Object beginLock = new Object();

    private record MetachunkKey(ContainerRef container, VersionId version, int index, BlockCrcs blocks) {}

    private record WriteKey(ContainerRef container, WriteId id) {}

    public ArrivingChunks(LocalNode node, DirectoryStream stream) {
        this.node = node;
        this.stream = stream;
    }

    /**
     * Returns how many small objects to receive concurrently, leaving at least half of the open assemblies to large
     * ones.
     */
    public int smallWriteConcurrency() {
        return Math.min(MAX_OPEN_ASSEMBLIES / 2, node.conscience().bulkWriteConcurrency());
    }

    /**
     * A piece of a metachunk.
     *
     * @param size the version's stored size
     * @param policy the storage policy at the other site; the default applies if it is unknown here
     * @param index the metachunk's index; {@code offset} and {@code length} locate it in the version
     * @param blocks the metachunk's checksums
     * @param at the piece's offset in the metachunk
     */
    public record Piece(ObjectKey key, long size, StoragePolicyName policy, int index, long offset, long length,
            BlockCrcs blocks, long at) {}

    /**
     * Receives a piece, and may retain its buffer. Duplicates are ignored.
     *
     * @param memory the budget for out-of-order pieces
     * @return false if the piece is out of order and the budget is exhausted
     */
    public boolean receivePiece(ContainerEntry container, VersionId version, Piece piece, ByteBuffer bytes,
            TransferMemory memory) throws ObjectStoreException {
        if (piece.at() < 0 || !bytes.hasRemaining() || bytes.remaining() > piece.length() - piece.at()) {
            throw new ObjectStoreException.Damaged("a piece of " + piece.key() + " lies outside its metachunk");
        }
        MetachunkKey metachunkKey = new MetachunkKey(container.ref(), version, piece.index(), piece.blocks());
        if (assemblies.size() >= MAX_OPEN_ASSEMBLIES && !assemblies.containsKey(metachunkKey)) {
            throw new ObjectStoreException.Unavailable("too many concurrent transfers from the other site",
                    Duration.ofSeconds(1));
        }
        return assemblies.computeIfAbsent(metachunkKey, _ -> new MetachunkAssembly(container, metachunkKey, piece))
                .receivePiece(piece.at(), bytes, memory);
    }

    /** One metachunk, from the first piece that arrives until it is durable or given up. */
    private final class MetachunkAssembly {
        private final ContainerEntry container;
        private final MetachunkKey metachunkKey;
        private final Piece firstPiece;
        private final PieceSequence pieces = new PieceSequence(bytes -> writer().write(bytes));
        private volatile Instant lastUsed = node.clock().instant();
        private @Nullable WriteId write;
        private @Nullable MetachunkWriter writer;
        private StoragePolicyName policy;
        private boolean complete;
        private boolean closed;

        MetachunkAssembly(ContainerEntry container, MetachunkKey metachunkKey, Piece firstPiece) {
            this.container = container;
            this.metachunkKey = metachunkKey;
            this.firstPiece = firstPiece;
            this.policy = firstPiece.policy();
        }

        synchronized boolean receivePiece(long at, ByteBuffer bytes, TransferMemory memory)
                throws ObjectStoreException {
            if (closed) {
                return complete;
            }
            lastUsed = node.clock().instant();
            boolean needsMore = false;
            try {
                WriteId id = write == null ? findWrite() : write;
                if (!complete) {
                    boolean taken = pieces.add(at, bytes, memory);
                    needsMore = pieces.length() < firstPiece.length();
                    if (needsMore) {
                        return taken;
                    }
                    sealAndRecord(id);
                    complete = true;
                }
                return true;
            } finally {
                if (!needsMore) {
                    close();
                }
            }
        }

        /**
         * Finds the write that the metachunk belongs to, and detects a piece that is resent after the metachunk was
         * stored.
         */
        private WriteId findWrite() throws ObjectStoreException {
            DirectoryStream.IncomingWrite arrival = stream.incomingWrite(metachunkKey.container, metachunkKey.version);
            complete = metachunkKey.index < arrival.staged() || findUncommitted(metachunkKey.container, arrival.write())
                    .filter(stored -> stored.blocks().equals(metachunkKey.blocks)).isPresent();
            write = arrival.write();
            return arrival.write();
        }

        private MetachunkWriter writer() throws ObjectStoreException {
            if (writer == null) {
                StoragePolicies.NamedPolicy chosen = node.policies(container.name())
                        .chooseForSiteReplica(firstPiece.policy(),
                                container.storagePolicy(), node.conscience().nodeCount());
                policy = chosen.name();
                writer = MetachunkWriter.open(node, chosen.policy(), firstPiece.length(), ChunkVolume.Urgency.BULK);
            }
            return writer;
        }

        private void sealAndRecord(WriteId id) throws ObjectStoreException {
            Metachunk stored = writer().seal(new MetachunkWriter.MetachunkDescriptor(
                    new ChunkOwner(container.account(), container.name(), container.ref(), firstPiece.key(), id),
                    new ChunkPosition(0, metachunkKey.index), policy, firstPiece.offset(),
                    Provenance.of(metachunkKey.version).withSize(firstPiece.size()).withUnknownEncryption()));
            if (!stored.blocks().equals(metachunkKey.blocks)) {
                new LocalReplicas(node.conscience()).delete(LocalReplicas.of(stored.location()));
                throw new ObjectStoreException.Damaged("metachunk " + metachunkKey.index + " of " + container.name()
                        + "/"
                        + firstPiece.key() + " does not match the other site's checksums");
            }
            if (firstPiece.length() < firstPiece.size()) {
                stage(container, firstPiece.key(), metachunkKey.version, id, List.of(stored));
                return;
            }
            if (uncommitted.size() >= MAX_UNCOMMITTED) {
                uncommitted.clear();
            }
            uncommitted.put(new WriteKey(metachunkKey.container, id), stored);
        }

        synchronized void close() {
            closed = true;
            assemblies.remove(metachunkKey, this);
            pieces.close();
            if (writer != null) {
                writer.close();
                writer = null;
            }
        }
    }

    /** Returns a version's only metachunk, if it is stored and awaits its commit. */
    public Optional<Metachunk> findUncommitted(ContainerRef container, WriteId write) {
        return Optional.ofNullable(uncommitted.get(new WriteKey(container, write)));
    }

    /** Drops the record of a committed metachunk. Returns false if it was no longer pending. */
    public boolean markCommitted(ContainerRef container, WriteId write) {
        return uncommitted.remove(new WriteKey(container, write)) != null;
    }

    /** Records metachunks in the write in which their version arrives. */
    public void stage(ContainerEntry container, ObjectKey key, VersionId version, WriteId write, List<Metachunk> stored)
            throws ObjectStoreException {
        RequestContext context = new RequestContext(new Principal.SystemPrincipal("site"), "site",
                node.clock().instant().plus(Duration.ofMinutes(1)));
        CommandSubject subject = CommandSubject.of(container.name(), key, WriteCondition.ALWAYS);
        synchronized (beginLock) {
            DirectoryStream.IncomingWrite arrival = stream.incomingWrite(container.ref(), version);
            if (!arrival.begun() && arrival.write().equals(write)) {
                node.apply(context, new BeginWrite(container.ref(), write, key), subject);
            }
        }
        node.apply(context, new StageMetachunks(container.ref(), write, stored), subject);
    }

    /** Frees the files and memory of metachunks that the other site has stopped sending. */
    public void expireIdle() {
        Instant limit = node.clock().instant().minus(IDLE_TIMEOUT);
        assemblies.values().stream().filter(assembly -> assembly.lastUsed.isBefore(limit))
                .forEach(MetachunkAssembly::close);
    }

    /**
     * Discards these containers' uncommitted metachunks, which may since have been sent to another node. The orphan
     * sweep removes the files.
     */
    public void discardUncommitted(Predicate<ContainerRef> containers) {
        assemblies.values().stream().filter(assembly -> containers.test(assembly.metachunkKey.container))
                .forEach(MetachunkAssembly::close);
        uncommitted.keySet().removeIf(write -> containers.test(write.container));
    }

    @Override
    public void close() {
        assemblies.values().forEach(MetachunkAssembly::close);
    }

    /**
     * Why a client could not write to a bucket here. Unlike replicated objects, its writes do not fall back to the
     * default storage policy.
     */
    public Optional<String> refusalOfWrites(ContainerEntry container) {
        try {
            var _ = node.placement()
                    .place(node.policies(container.name())
                            .choose(Optional.empty(), container.storagePolicy(), node.conscience().nodeCount())
                            .policy(),
                            Set.of());
            return Optional.empty();
        } catch (ObjectStoreException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
