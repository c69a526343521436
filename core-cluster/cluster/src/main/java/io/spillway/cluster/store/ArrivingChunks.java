package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.time.Duration;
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
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ContainerCommand.BeginWrite;
import io.spillway.cluster.directory.ContainerCommand.StageMetachunks;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.placement.StoragePolicies;

/**
 * Chunks of versions that come from another site, before the container hears of the versions. A metachunk comes in pieces, in
 * order, and is on the disk when its last piece is taken. The only one of a version waits in memory for the container to take
 * it. Of a version with several, each is staged in the version's write, where it is found after a restart.
 */
public final class ArrivingChunks implements AutoCloseable {
    /** Begun and not whole: each holds a file open. The other site sends fewer at a time. */
    private static final int MOST_BEGUN = 64;
    /** Of about a kilobyte. What is forgotten comes again, and the sweep of orphans finds its file. */
    private static final int MOST_WAITING = 4096;
    /** So much stays in the processor's cache from the checksum until the system has copied it. */
    private static final int WRITTEN_AT_ONCE = 128 << 10;

    private final LocalNode node;
    private final Map<Place, MetachunkWriter> begun = new ConcurrentHashMap<>();
    private final Map<Place, Metachunk> waiting = new ConcurrentHashMap<>();

    private record Place(ContainerRef container, WriteId write, int index) {}

    public ArrivingChunks(LocalNode node) {
        this.node = node;
    }

    /**
     * A piece of a metachunk.
     *
     * @param size of the version
     * @param policy by which the object is kept at the other site; one that is unknown here counts as the standard one
     * @param index of the metachunk, and {@code offset} and {@code length} of it in the version
     * @param blocks its checksums
     * @param at where the piece begins in the metachunk
     */
    public record Piece(ObjectKey key, long size, StoragePolicyName policy, int index, long offset, long length,
            BlockCrcs blocks, long at) {}

    /**
     * Takes a piece in.
     *
     * @param begin whether the write has to be begun first
     * @return how much of the metachunk is here now; 0 if the piece does not go on where the last one ended
     */
    public long take(ContainerEntry container, VersionId version, WriteId write, boolean begin, Piece piece,
            ByteBuffer bytes)
            throws ObjectStoreException {
        Place place = new Place(container.ref(), write, piece.index());
        StoragePolicies.Chosen policy = node.policies(container.name()).adopt(piece.policy(), container.storagePolicy(),
                node.conscience().nodes());
        if (piece.at() == 0) {
            drop(place);
            if (begun.size() >= MOST_BEGUN) {
                throw new ObjectStoreException.Unavailable("too many objects come from the other site at once",
                        Duration.ofSeconds(1));
            }
            begun.put(place, MetachunkWriter.open(node, policy.policy(), piece.length()));
        }
        long end = piece.at() + bytes.remaining();
        MetachunkWriter writer = begun.get(place);
        if (writer == null || writer.length() != piece.at() || end > piece.length()) {
            drop(place);
            return 0;
        }
        while (bytes.hasRemaining()) {
            ByteBuffer next = bytes.slice(bytes.position(), Math.min(WRITTEN_AT_ONCE, bytes.remaining()));
            bytes.position(bytes.position() + next.remaining());
            writer.write(next);
        }
        if (end == piece.length()) {
            begun.remove(place);
            try (writer) {
                keep(container, place, begin, piece, writer.seal(new MetachunkWriter.Place(
                        new ChunkOwner(container.account(), container.name(), container.ref(), piece.key(), write),
                        new ChunkPosition(0, piece.index()), policy.name(), piece.offset(),
                        Provenance.of(version).withSize(piece.size()).perhapsEncrypted())));
            }
        }
        return end;
    }

    /** The only metachunk of a version, if it has come and was not staged. */
    public Optional<Metachunk> waiting(ContainerRef container, WriteId write) {
        return Optional.ofNullable(waiting.get(new Place(container, write, 0)));
    }

    /** The container has taken it. */
    public void taken(ContainerRef container, WriteId write) {
        waiting.remove(new Place(container, write, 0));
    }

    private void keep(ContainerEntry container, Place place, boolean begin, Piece piece, Metachunk stored)
            throws ObjectStoreException {
        if (!stored.blocks().equals(piece.blocks())) {
            new LocalReplicas(node.conscience()).delete(LocalReplicas.of(stored.location()));
            throw new ObjectStoreException.Damaged("metachunk " + piece.index() + " of " + container.name() + "/"
                    + piece.key() + " did not come as the other site has it");
        }
        if (piece.length() == piece.size()) {
            if (waiting.size() >= MOST_WAITING) {
                waiting.clear();
            }
            waiting.put(place, stored);
            return;
        }
        RequestContext context = new RequestContext(new Principal.SystemPrincipal("site"), "site",
                node.clock().instant().plus(Duration.ofMinutes(1)));
        Subject subject = Subject.of(container.name(), piece.key(), WriteCondition.ALWAYS);
        if (begin) {
            node.proposals().apply(context, new BeginWrite(container.ref(), place.write, piece.key()), subject);
        }
        node.proposals().apply(context, new StageMetachunks(container.ref(), place.write, List.of(stored)), subject);
    }

    private void drop(Place place) {
        MetachunkWriter former = begun.remove(place);
        if (former != null) {
            former.close();
        }
    }

    /** Gives up what has come, and was not taken. Meanwhile it may have come to another node, and the sweep of orphans removes it. */
    public void forget(Predicate<ContainerRef> containers) {
        List.copyOf(begun.keySet()).stream().filter(place -> containers.test(place.container)).forEach(this::drop);
        waiting.keySet().removeIf(place -> containers.test(place.container));
    }

    @Override
    public void close() {
        List.copyOf(begun.keySet()).forEach(this::drop);
    }

    /** Why a client could not write to a bucket here. Unlike replicated objects, its writes do not fall back to the default storage policy. */
    public Optional<String> refusalOfWrites(ContainerEntry container) {
        try {
            var _ = node.placement()
                    .place(node.policies(container.name())
                            .choose(Optional.empty(), container.storagePolicy(), node.conscience().nodes()).policy(),
                            Set.of());
            return Optional.empty();
        } catch (ObjectStoreException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
