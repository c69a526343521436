package io.spillway.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;

/** A node with two volumes in a folder, which can be closed and opened again. */
public record NodeOnDisk(Path folder, VolumeOwner owner, int inlineBytes) {
    public static final StoragePolicyName SINGLE = new StoragePolicyName("single");
    public static final StoragePolicyName TWO = new StoragePolicyName("two-copies");
    public static final StoragePolicies POLICIES = new StoragePolicies(
            Map.of(SINGLE, StoragePolicy.ofReplicas(1), TWO, StoragePolicy.ofReplicas(2)), SINGLE);

    public static NodeOnDisk in(Path folder) throws ChunkException {
        NodeOnDisk node = new NodeOnDisk(folder,
                new VolumeOwner(new ClusterId(UUID.randomUUID()), new NodeId(UUID.randomUUID()), Set.of()), 8 << 10);
        for (Path volume : node.volumes()) {
            DirectoryChunkVolume.initialise(volume,
                    new VolumeIdentity(node.owner.cluster(), node.owner.node(), new VolumeId(UUID.randomUUID())));
        }
        return node;
    }

    /** The same node, whose objects are all in chunk files. */
    public NodeOnDisk withoutInline() {
        return new NodeOnDisk(folder, owner, 0);
    }

    private List<Path> volumes() {
        return Stream.of("one", "two", "three").map(folder::resolve)
                .filter(volume -> !volume.endsWith("three") || Files.exists(volume)).toList();
    }

    /** From the next opening on. */
    public void addThirdVolume() throws ChunkException {
        DirectoryChunkVolume.initialise(folder.resolve("three"),
                new VolumeIdentity(owner.cluster(), owner.node(), new VolumeId(UUID.randomUUID())));
    }

    public ClusterNode open(Authoriser authoriser) throws Exception {
        return open(authoriser, Clock.systemUTC(), System::nanoTime);
    }

    /** @param ticks nanoseconds that pass, whatever the clock is set to */
    public ClusterNode open(Authoriser authoriser, Clock clock, LongSupplier ticks) throws Exception {
        ClusterConfiguration.Storage storage = new ClusterConfiguration.Storage(
                POLICIES, 1 << 20, inlineBytes, Duration.ofDays(7), Duration.ofDays(7), Duration.ofDays(1), 1 << 20,
                1000,
                Duration.ofDays(36_500));
        return ClusterNode.open(
                new ClusterConfiguration(folder.resolve("directory"), volumes(), owner, storage,
                        ClusterConfiguration.Services.DEFAULT, ClusterConfiguration.Profile.NORMAL, Map.of(),
                        Optional.empty()),
                new ClusterNode.Dependencies(authoriser, RemoteChunks.NONE, clock, ticks, new SecureRandom()));
    }
}
