package io.spillway.cluster.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.chunk.ChunkDescription.ChunkOwner;
import io.spillway.cluster.chunk.ChunkDescription.ChunkPosition;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.placement.StoragePolicies;

/** Writes the chunks of a recall: placed, synced and digested as those of any other write. */
public final class RecalledChunks implements LocalChunks {
    /** Covers most small objects whole, and keeps the check of a large one to a sixty-fourth of its bytes. */
    private static final int SAMPLE_BYTES = 1 << 20;
    private static final int PAGE_SIZE = 64;
    private static final RequestContext CONTEXT = new RequestContext(new Principal.SystemPrincipal("recall"), "recall",
            Instant.MAX);

    private static final RemoteChunks NO_REMOTE_READS = (copy, _) -> {
        throw new ObjectStoreException.Damaged("no local replica is readable, and the copy in target " + copy.target()
                + " does not count");
    };

    private final LocalNode node;
    private final Directory directory;

    private final Supplier<Set<String>> damaged;
    private final BooleanSupplier restoredWithLosses;

    /** @param damaged the IDs of the versions whose last copy a scrub has found damaged */
    public RecalledChunks(LocalNode node, Supplier<Set<String>> damaged, BooleanSupplier restoredWithLosses) {
        this.damaged = damaged;
        this.restoredWithLosses = restoredWithLosses;
        this.node = node;
        directory = node.directory();
    }

    @Override
    public boolean isIntact(ContainerRef container, Generation generation) throws ObjectStoreException {
        ContainerEntry entry = container(container);
        ObjectStat stat = version(entry, generation).stat(entry.name());
        ByteBuffer buffer = node.borrowWriteBuffer();
        try (StoredContent content = StoredContent.open(node.withRemote(NO_REMOTE_READS), container, stat)
                .orElseThrow(() -> noSuchVersion(entry, generation))) {
            while (content.read(buffer.clear()) >= 0) {
                // Each block is checked as it is read.
            }
            return true;
        } catch (ObjectStoreException.Damaged _) {
            return false;
        } finally {
            node.settings().writeBuffers().release(buffer);
        }
    }

    @Override
    public Map<Generation, byte[]> read(ContainerRef container, List<Generation> versions) {
        if (versions.isEmpty()) {
            return Map.of();
        }
        try {
            Map<Generation, byte[]> found = new HashMap<>();
            var rows = directory.singleMetachunks(container, versions.stream().map(Generation::version).toList())
                    .iterator();
            versions.forEach(version -> rows.next().flatMap(this::read).ifPresent(bytes -> found.put(version, bytes)));
            return Collections.unmodifiableMap(found);
        } catch (ObjectStoreException _) {
            // The caller then reads each version as a client would, which reports the cause.
            return Map.of();
        }
    }

    @Override
    public BatchWrite beginBatch(ContainerRef container, List<Generation> versions) throws ObjectStoreException {
        return new RecallBatchWrite(node, container(container), versions);
    }

    @Override
    public boolean passesSample(ContainerRef container, Generation generation) throws ObjectStoreException {
        long offset = 0;
        List<Metachunk> page;
        do {
            page = directory.metachunks(container, generation.version(), offset, PAGE_SIZE);
            for (Metachunk metachunk : page) {
                try {
                    var _ = readStart(metachunk, Math.min(metachunk.length(), SAMPLE_BYTES));
                } catch (ObjectStoreException.Damaged _) {
                    return false;
                }
                offset = metachunk.offset() + metachunk.length();
            }
        } while (page.size() == PAGE_SIZE);
        return true;
    }

    private byte[] readStart(Metachunk metachunk, long length) throws ObjectStoreException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(length));
        try (MetachunkReader reader = new MetachunkReader(node.withRemote(NO_REMOTE_READS), metachunk,
                ChunkVolume::openUncached)) {
            while (bytes.hasRemaining()) {
                int _ = reader.read(bytes.position(), bytes.remaining(), bytes.limit(), bytes);
            }
            return bytes.array();
        }
    }

    private Optional<byte[]> read(Metachunk metachunk) {
        try {
            return Optional.of(readStart(metachunk, metachunk.length()));
        } catch (ObjectStoreException _) {
            // The caller falls back to a normal read, which reports the cause.
            return Optional.empty();
        }
    }

    @Override
    public boolean isLost(ContainerRef container, Generation generation) throws ObjectStoreException {
        return anyLocationMatches(container, generation, node.conscience()::isLost);
    }

    @Override
    public boolean needsRefetch(ContainerRef container, Generation generation) throws ObjectStoreException {
        return anyLocationMatches(container, generation,
                location -> location instanceof Location.Both both && node.conscience().isLost(both.near()));
    }

    @Override
    public Set<VolumeId> lostVolumes() {
        return node.conscience().lostVolumes();
    }

    @Override
    public boolean mayHaveFaults() {
        return !node.conscience().hasOneVolume() || !lostVolumes().isEmpty() || !damaged.get().isEmpty()
                || restoredWithLosses.getAsBoolean();
    }

    @Override
    public Map<VersionId, LocalChunks.Fault> faults(ContainerRef container, List<Generation> versions)
            throws ObjectStoreException {
        Map<VersionId, LocalChunks.Fault> faults = new HashMap<>();
        Set<String> scrubbed = damaged.get();
        for (List<Generation> page : versions.stream().gather(Gatherers.windowFixed(PAGE_SIZE)).toList()) {
            var rows = directory.singleMetachunks(container, page.stream().map(Generation::version).toList())
                    .iterator();
            for (Generation version : page) {
                Optional<Metachunk> only = rows.next();
                if (scrubbed.contains(version.version().value())) {
                    faults.put(version.version(), LocalChunks.Fault.DAMAGED);
                } else if (only.isPresent()
                        ? isGone(only.get().location())
                        : anyLocationMatches(container, version,
                                this::isGone)) {
                    faults.put(version.version(), LocalChunks.Fault.GONE);
                }
            }
        }
        return faults;
    }

    private boolean isGone(Location location) {
        Location near = location instanceof Location.Both both ? both.near() : location;
        return node.conscience().isLost(near)
                || (near instanceof Location.Local(var replicas) && node.conscience().areAllLost(replicas));
    }

    private boolean anyLocationMatches(ContainerRef container, Generation generation, Predicate<Location> test)
            throws ObjectStoreException {
        long offset = 0;
        while (true) {
            List<Metachunk> page = directory.metachunks(container, generation.version(), offset, PAGE_SIZE);
            boolean found = page.stream().map(Metachunk::location).anyMatch(test);
            if (found || page.size() < PAGE_SIZE) {
                return found;
            }
            offset = page.getLast().offset() + page.getLast().length();
        }
    }

    @Override
    public String beginWrite(ContainerRef container, Generation generation) throws ObjectStoreException {
        ContainerEntry entry = container(container);
        version(entry, generation);
        WriteId write = WriteId.of(node.newVersion());
        node.apply(CONTEXT, new ObjectCommand.BeginWrite(container, write, generation.key()),
                CommandSubject.of(entry.name(), generation.key(), WriteCondition.ALWAYS));
        return write.value();
    }

    @Override
    public List<ChunkReplica> store(ContainerRef container, Generation generation, String writeId, ObjectSource bytes)
            throws ObjectStoreException, IOException {
        return LocalReplicas.of(write(container(container), generation, new WriteId(writeId), 0, bytes).location());
    }

    @Override
    public void stage(ContainerRef container, Generation generation, String writeId, int metachunk, ObjectSource bytes)
            throws ObjectStoreException, IOException {
        ContainerEntry entry = container(container);
        WriteId write = new WriteId(writeId);
        Metachunk stored = write(entry, generation, write, metachunk, bytes);
        node.apply(CONTEXT, new ObjectCommand.StageMetachunks(container, write, List.of(stored)),
                CommandSubject.of(entry.name(), generation.key(), WriteCondition.ALWAYS));
    }

    private Metachunk write(ContainerEntry entry, Generation generation, WriteId write, int metachunk,
            ObjectSource bytes) throws ObjectStoreException, IOException {
        ObjectVersion version = version(entry, generation);
        Metachunk known = findMetachunk(entry, generation, metachunk);
        StoragePolicies.NamedPolicy policy = node.storagePolicy(entry.name(), version.head().storagePolicy());
        ChunkOwner owner = new ChunkOwner(entry.account(), entry.name(), entry.ref(), generation.key(), write);
        try (MetachunkWriter writer = MetachunkWriter.open(node, policy.policy(), known.length(),
                ChunkVolume.Urgency.BULK)) {
            copy(bytes, writer, known.length());
            Metachunk stored = writer.seal(
                    new MetachunkWriter.MetachunkDescriptor(owner, new ChunkPosition(0, metachunk), policy.name(),
                            known.offset(),
                            Provenance.of(generation.version()).withSize(version.head().storedSize()).ofStored(
                                    generation.key(),
                                    version.head().attributes())));
            if (stored.length() != known.length() || !stored.blocks().equals(known.blocks())) {
                new LocalReplicas(node.conscience()).delete(LocalReplicas.of(stored.location()));
                throw new ObjectStoreException.Damaged("the recalled data of metachunk " + metachunk + " of "
                        + entry.name() + "/" + generation.key() + " does not match its checksums");
            }
            return stored;
        }
    }

    private void copy(ObjectSource bytes, MetachunkWriter writer, long length)
            throws ObjectStoreException, IOException {
        ByteBuffer buffer = node.borrowWriteBuffer();
        try {
            while (bytes.read(buffer.clear()) >= 0) {
                buffer.flip();
                if (writer.length() + buffer.remaining() > length) {
                    throw new ObjectStoreException.Damaged("the recall returned more bytes than the " + length
                            + " that were stored");
                }
                writer.write(buffer);
            }
        } finally {
            node.settings().writeBuffers().release(buffer);
        }
    }

    private ContainerEntry container(ContainerRef ref) throws ObjectStoreException {
        return directory.findContainer(ref).orElseThrow(() -> new ObjectStoreException.Unavailable(
                "the metadata store lists no bucket " + ref, Duration.ofMinutes(1)));
    }

    private ObjectVersion version(ContainerEntry container, Generation generation) throws ObjectStoreException {
        return directory.findIncludingExpired(container.ref(), generation.key(), generation.version())
                .filter(version -> version.head().size() == generation.length()
                        && version.digest().equals(generation.digest()))
                .orElseThrow(() -> noSuchVersion(container, generation));
    }

    private static ObjectStoreException noSuchVersion(ContainerEntry container, Generation generation) {
        return new ObjectStoreException.NoSuchVersion(
                new ObjectRef(container.name(), generation.key(), Optional.of(generation.version())));
    }

    /** Finds a metachunk's row. Equal lengths allow a direct lookup; multipart objects may need a scan. */
    private Metachunk findMetachunk(ContainerEntry container, Generation generation, int index)
            throws ObjectStoreException {
        List<Metachunk> page = directory.metachunks(container.ref(), generation.version(), 0, 1);
        if (!page.isEmpty() && index > 0) {
            page = directory.metachunks(container.ref(), generation.version(), index * page.getFirst().length(), 1);
        }
        if (!page.isEmpty() && page.getFirst().index() == index) {
            return page.getFirst();
        }
        return scan(container, generation, index);
    }

    private Metachunk scan(ContainerEntry container, Generation generation, int index) throws ObjectStoreException {
        long size = version(container, generation).head().storedSize();
        long offset = 0;
        while (offset < size) {
            List<Metachunk> page = directory.metachunks(container.ref(), generation.version(), offset, PAGE_SIZE);
            if (page.isEmpty()) {
                throw noSuchVersion(container, generation);
            }
            for (Metachunk metachunk : page) {
                if (metachunk.index() == index) {
                    return metachunk;
                }
                offset = metachunk.offset() + metachunk.length();
            }
        }
        throw new IllegalArgumentException("the version has no metachunk " + index);
    }
}
