package io.spillway.cluster.store;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.DirectoryChunkVolume.VolumeSettings;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.conscience.Scoring;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.encryption.EncryptionSettings;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.cluster.erasure.StripeBuffers;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;

/** A store over two volumes in a folder and a directory that the test gives. */
final class StoreOnDisk implements AutoCloseable {
    static final StoragePolicyName SINGLE = new StoragePolicyName("single");
    static final StoragePolicyName TWO = new StoragePolicyName("two-copies");
    static final int INLINE = 8 << 10;
    static final ContainerCommand.Graces GRACES = new ContainerCommand.Graces(Duration.ofDays(7));

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<DirectoryChunkVolume> volumes = new ArrayList<>();
    final BlockBuffers readBuffers = new BlockBuffers(16, Duration.ofSeconds(2));
    boolean inlineRoom = true;
    private final Conscience conscience;
    private final ClusterObjectStore store;

    StoreOnDisk(Path folder, Directory directory, Authoriser authoriser, RemoteChunks remote, int metachunkBytes)
            throws ChunkException {
        this(folder, directory, authoriser, remote, metachunkBytes, 1 << 20);
    }

    /** @param reserve bytes that each volume leaves free; with more than there are it takes no writes */
    StoreOnDisk(Path folder, Directory directory, Authoriser authoriser, RemoteChunks remote, int metachunkBytes,
            long reserve) throws ChunkException {
        VolumeOwner owner = new VolumeOwner(new ClusterId(UUID.randomUUID()), new NodeId(UUID.randomUUID()), Set.of());
        for (String name : List.of("one", "two")) {
            DirectoryChunkVolume.initialise(folder.resolve(name),
                    new VolumeIdentity(owner.cluster(), owner.node(), new VolumeId(UUID.randomUUID())));
            volumes.add(DirectoryChunkVolume.open(folder.resolve(name), owner,
                    new VolumeSettings(reserve, readBuffers)));
        }
        InstantSource clock = InstantSource.system();
        conscience = new Conscience(volumes, NodeFacts.UNKNOWN, Scoring.DEFAULT, Set.of(), clock);
        StoreSettings settings = new StoreSettings(owner.node(), metachunkBytes, INLINE,
                new StoragePolicies(Map.of(SINGLE, StoragePolicy.ofReplicas(1), TWO, StoragePolicy.ofReplicas(2)),
                        SINGLE),
                GRACES, Duration.ofDays(36_500), readBuffers, new BlockBuffers(16, Duration.ofSeconds(10)),
                new StripeBuffers(16, Duration.ofSeconds(10)));
        store = new ClusterObjectStore(
                new LocalNode(settings, directory, conscience, new OpenReads(), remote, () -> inlineRoom, threads,
                        clock, new SecureRandom()),
                authoriser,
                new ReadTracker(clock,
                        new ScannerKeys(new StateStore.InMemoryStateStore(), Object::new)),
                new ObjectEncryption(directory, EncryptionSettings.NONE));
    }

    ClusterObjectStore store() {
        return store;
    }

    Conscience conscience() {
        return conscience;
    }

    List<DirectoryChunkVolume> volumes() {
        return volumes;
    }

    @Override
    public void close() {
        volumes.forEach(DirectoryChunkVolume::close);
        threads.close();
    }
}
