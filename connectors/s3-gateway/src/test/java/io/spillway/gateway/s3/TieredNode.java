package io.spillway.gateway.s3;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.directory.DirectoryCloudStore;
import io.spillway.cloud.directory.DirectoryTarget;
import io.spillway.cluster.ClusterConfiguration;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.TransitionState.Uploaded;
import io.spillway.cluster.api.transition.TransitionState.Uploading;
import io.spillway.cluster.api.transition.TransitionState.Verified;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.store.AccountAuthoriser;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.read.CloudRemoteChunks;
import io.spillway.tier.read.ReadableTargets.ReadableTarget;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;

/**
 * A node with one volume and a folder as its target, and the steps by which an engine moves an object there, done at
 * once. What is released has no local bytes any more when that returns.
 */
final class TieredNode implements AutoCloseable {
    static final int METACHUNK = 1 << 20;
    static final String CLASS = "COLD";
    /** Bytes before the object's own in the remote object, as a pack has them. */
    private static final int HEADER = 100;
    private static final NodeId NODE = new NodeId(new UUID(0x4e4f, 1));
    private static final String PREFIX = "spillway/";

    private final ClusterNode node;
    private final CloudStore target;
    private final ArchiveRestores restores;
    private volatile CloudStore reads;
    private volatile String storageClass = CLASS;
    private volatile Duration ahead = Duration.ZERO;

    private TieredNode(Path folder) throws Exception {
        VolumeOwner owner = new VolumeOwner(new ClusterId(new UUID(0x5350, 1)), NODE, Set.of());
        Path volume = folder.resolve("volume");
        DirectoryChunkVolume.initialise(volume,
                new VolumeIdentity(owner.cluster(), NODE, new VolumeId(new UUID(0x564f, 1))));
        Path bucket = folder.resolve("target");
        target = new DirectoryCloudStore(
                new DirectoryTarget(bucket, DirectoryCloudStore.initializeTarget(bucket), PREFIX));
        reads = target;
        ClusterConfiguration.Storage storage = new ClusterConfiguration.Storage(StoragePolicies.single(), METACHUNK,
                8 << 10, Duration.ofDays(7), Duration.ofDays(7), Duration.ofDays(2), 1 << 20, 1000,
                Duration.ofDays(36_500));
        restores = new ArchiveRestores(_ -> Optional.of(new Target("cold", CLASS, reads, () -> {},
                EncryptionKeys.NONE, Compression.off())), new AlarmBook(Clock.systemUTC()),
                () -> Instant.now().plus(ahead),
                new StateStore.InMemoryStateStore());
        node = ClusterNode.open(
                new ClusterConfiguration(folder.resolve("directory"), List.of(volume), owner, storage,
                        ClusterConfiguration.Services.DEFAULT, ClusterConfiguration.Profile.SMALL, Map.of(),
                        Optional.empty()),
                new ClusterNode.Dependencies(new AccountAuthoriser(),
                        new CloudRemoteChunks(
                                _ -> Optional.of(new ReadableTarget(target.identity(), reads, EncryptionKeys.NONE,
                                        Optional.of(restores)))),
                        Clock.systemUTC(), new SecureRandom()));
    }

    static TieredNode in(Path folder) throws Exception {
        return new TieredNode(folder);
    }

    ObjectStore store() {
        return node.store();
    }

    /** Puts something between the store's reads and the target. */
    <T extends CloudStore> T readThrough(Function<CloudStore, T> decoration) {
        T decorated = decoration.apply(target);
        reads = decorated;
        return decorated;
    }

    /** What readers see of objects that are released from now on. */
    void storageClass(String other) {
        storageClass = other;
    }

    /** Asks the target whether restores are done, without waiting until it is time to. */
    void look() {
        ahead = ahead.plusMinutes(1);
        restores.pollRestores();
    }

    /** Moves the object's bytes to the target and removes them here. */
    void release(String bucket, String key) throws Exception {
        var directory = node.directory();
        var container = directory.findContainer(new ContainerName(bucket)).orElseThrow().ref();
        Candidate candidate = directory.candidates().current(container, new ObjectKey(key)).orElseThrow();
        Generation generation = candidate.generation();
        byte[] pack = pack(bucket, key);
        String remoteKey = "c/" + generation.version().value() + ".pack";
        StoredObject stored = target.put(new CloudKey(remoteKey), new BytesSource(pack), PutCondition.IF_ABSENT,
                new InMemoryUploadJournal());
        RemoteObject remote = new RemoteObject("cold", target.identity().fingerprint(),
                target.identity().container(), PREFIX + remoteKey, stored.version(), Optional.of(stored.etag()),
                pack.length, new BytesSource(pack).crc32c());
        Evidence evidence = new Evidence("crc32c", remote.crc32c(), Instant.now());

        Intent intent = directory.transitions().plan(container,
                new Cause.ByRequest("test", Instant.now()),
                new Movement.Tier("cold", remote.fingerprint(), storageClass, Duration.ZERO),
                Map.of(new IntentId(generation.version().value()), generation)).stream().findFirst().orElseThrow();
        intent = advance(intent, ((Planned) intent.state()).upload(new TransitionState.Attempt(1,
                new Epoch(directory.allocateTerm(), NODE), remote.bucket(), remote.key())));
        intent = advance(intent, ((Uploading) intent.state()).uploaded(remote, entries(intent)));
        intent = advance(intent, ((Uploaded) intent.state()).verified(evidence));
        intent = advance(intent, ((Verified) intent.state()).commit(Instant.now()));
        directory.backups().recordBackup(container, remote, Long.MAX_VALUE, Optional.empty());
        advance(intent, ((Committed) intent.state()).release(evidence));
        node.collector().run();
    }

    private Intent advance(Intent intent, TransitionState next) throws Exception {
        if (node.directory().transitions().advance(intent, next) instanceof Advance.Advanced(Intent advanced)) {
            return advanced;
        }
        throw new AssertionError(next + " was not taken");
    }

    private List<PackEntry> entries(Intent intent) throws Exception {
        List<PackEntry> entries = new ArrayList<>();
        long offset = HEADER;
        for (Metachunks.Metachunk metachunk : node.directory().metachunks()
                .of(intent.container(), intent.generation()).orElseThrow()) {
            entries.add(new PackEntry(offset, metachunk.length()));
            offset += metachunk.length();
        }
        return entries;
    }

    private byte[] pack(String bucket, String key) throws Exception {
        ByteArrayOutputStream pack = new ByteArrayOutputStream();
        pack.write(new byte[HEADER]);
        RequestContext context = new RequestContext(new Principal.SystemPrincipal("mover"), "test", Instant.MAX);
        ObjectRef ref = ObjectRef.current(new ContainerName(bucket), new ObjectKey(key));
        try (ObjectContent content = store().get(context, ref); var out = Channels.newChannel(pack)) {
            ByteBuffer buffer = ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER);
            while (content.read(buffer.clear()) >= 0) {
                out.write(buffer.flip());
            }
        }
        return pack.toByteArray();
    }

    @Override
    public void close() {
        node.close();
    }

    ClusterNode cluster() {
        return node;
    }
}
