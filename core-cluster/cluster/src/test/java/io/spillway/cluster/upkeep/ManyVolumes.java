package io.spillway.cluster.upkeep;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.ClusterConfiguration;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.NodeOnDisk;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.conscience.Mark;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Holding;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;
import io.spillway.cluster.store.AccountAuthoriser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** One node with many volumes. After each test, the reverse directory must agree with the rows. */
abstract class ManyVolumes {
    static final ContainerName BUCKET = new ContainerName("bucket");
    static final RequestContext CONTEXT = new RequestContext(
            new Principal.AccountPrincipal(new AccountName("default"), "key-id", KeyRights.ALL), "test", Instant.MAX);
    static final StoragePolicies POLICIES = new StoragePolicies(
            Map.of("single", "copies(1)", "double", "copies(2)", "narrow", "erasure(2+1)", "wide", "erasure(4+2)")
                    .entrySet().stream().collect(Collectors.toMap(entry -> new StoragePolicyName(entry.getKey()),
                            entry -> StoragePolicy.parse(entry.getValue()))),
            NodeOnDisk.SINGLE);

    @TempDir
    Path folder;
    ClusterNode node;
    ContainerRef bucket;
    /** Runs only when a test says so. */
    Repair repair;
    final VolumeOwner owner = new VolumeOwner(new ClusterId(UUID.randomUUID()), new NodeId(UUID.randomUUID()),
            Set.of());
    final List<VolumeId> volumes = new ArrayList<>();
    private final Map<String, byte[]> bodies = new HashMap<>();

    void open(int count) throws Exception {
        while (volumes.size() < count) {
            volumes.add(new VolumeId(UUID.randomUUID()));
            DirectoryChunkVolume.initialise(folder.resolve(volumes.getLast().toString()),
                    new VolumeIdentity(owner.cluster(), owner.node(), volumes.getLast()));
        }
        Duration week = Duration.ofDays(7);
        node = ClusterNode.open(
                new ClusterConfiguration(folder.resolve("directory"),
                        volumes.stream().map(id -> folder.resolve(id.toString())).toList(), owner,
                        new ClusterConfiguration.Storage(POLICIES, 4 << 20, 0, week, week, week, 1 << 20,
                                1000, week),
                        ClusterConfiguration.Services.DEFAULT, ClusterConfiguration.Profile.NORMAL, Map.of(),
                        Optional.empty()),
                new ClusterNode.Dependencies(new AccountAuthoriser(), RemoteChunks.NONE, Clock.systemUTC(),
                        new SecureRandom()));
        node.repair().close();
        if (bucket == null) {
            node.store().createContainer(CONTEXT, BUCKET, Optional.empty());
        }
        bucket = node.directory().findContainer(BUCKET).orElseThrow().ref();
    }

    Job.Progress repair() throws Exception {
        repair = new Repair(node.directory(), node.conscience(), POLICIES, owner.node(), InstantSource.system(),
                new Random());
        repair.runIfDue();
        return repair.lastCompletedPass().orElseThrow();
    }

    @AfterEach
    void checkIndexAndClose() throws Exception {
        try (ClusterNode _ = node) {
            List<Copies> all = rows();
            List<Holding> holdings = node.directory().reverse().holdings(bucket).orElseThrow();
            assertThat(holdings.stream().mapToLong(Holding::objectBytes).sum())
                    .isEqualTo(all.stream().mapToLong(Copies::length).sum());
            for (VolumeId volume : volumes) {
                assertThat(node.directory().reverse().pageOnVolumes(Set.of(volume), bucket, "", -1, 100_000))
                        .isEqualTo(all.stream()
                                .filter(row -> row.replicas().stream().anyMatch(file -> file.volume().equals(volume)))
                                .toList());
            }
        }
    }

    void put(String key, String policy, int length) throws Exception {
        byte[] body = new byte[length];
        new SplittableRandom(key.hashCode()).nextBytes(body);
        node.store().put(CONTEXT,
                new PutRequest(BUCKET, new ObjectKey(key), ObjectAttributes.NONE, Set.of(),
                        Optional.of(new StoragePolicyName(policy)), WriteCondition.ALWAYS),
                new MendingTest.Bytes(ByteBuffer.wrap(body)));
        bodies.put(key, body);
    }

    void assertAllReadable() throws Exception {
        for (Map.Entry<String, byte[]> object : bodies.entrySet()) {
            ByteBuffer read = ByteBuffer.allocate(object.getValue().length);
            try (ObjectContent content = node.store().get(CONTEXT,
                    ObjectRef.current(BUCKET, new ObjectKey(object.getKey())))) {
                while (read.hasRemaining()) {
                    assertThat(content.read(read)).isPositive();
                }
            }
            assertThat(Arrays.mismatch(read.array(), object.getValue())).as(object.getKey()).isEqualTo(-1);
        }
    }

    void store(String key, String policy) throws Exception {
        Candidate object = node.directory().candidates().current(bucket, new ObjectKey(key)).orElseThrow();
        assertThat(
                node.directory().transitions().setStoragePolicy(bucket, new StoragePolicyName(policy), List.of(object)))
                .isOne();
    }

    List<Copies> rows() throws Exception {
        return node.directory().copies(bucket, "", -1, 100_000);
    }

    /** Of the first metachunk. */
    List<ChunkReplica> files() throws Exception {
        return rows().getFirst().replicas();
    }

    List<Path> onDisk(String volume) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(volume))) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{32}")).toList();
        }
    }

    void lose(VolumeId volume) throws Exception {
        node.setMark(volume.toString(), Optional.of(new Mark.Lost()));
        for (Path file : onDisk(volume.toString())) {
            Files.deleteIfExists(file);
        }
    }

    /** Lets only these volumes take new files. */
    void writeTo(List<VolumeId> open) throws Exception {
        for (VolumeId volume : volumes) {
            node.setMark(volume.toString(), open.contains(volume) ? Optional.empty() : Optional.of(new Mark.Locked(0)));
        }
    }
}
