package io.spillway.tier.node;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.pair.PairedCloudStore;
import io.spillway.cluster.ClusterConfiguration;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.LargeObjects;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.store.ClusterObjectStore;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.bill.RemoteLayout;
import io.spillway.policy.fact.PoolUse;
import io.spillway.policy.price.Tariff;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.audit.AuditSettings;
import io.spillway.tier.collect.CollectSettings;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.engine.EngineSettings;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.engine.TieringPorts;
import io.spillway.tier.engine.TieringTools;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.move.MoveSettings;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.read.CloudRemoteChunks;
import io.spillway.tier.read.ReadableTargets.ReadableTarget;
import io.spillway.tier.run.Expirer;
import io.spillway.tier.run.LocalPool;
import io.spillway.tier.run.PolicyVersions;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.OwnershipCheck;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/**
 * A node with one volume, its directory, its store and a tiering engine that works when it is told to. What it keeps is
 * in its folder, so it can be opened again, by another process too.
 */
public final class TestNode implements AutoCloseable {
    public static final AccountName ACCOUNT = new AccountName("default");
    public static final ContainerName BUCKET = new ContainerName("raw-2026");
    public static final ClusterId CLUSTER = new ClusterId(new UUID(0x5350, 1));
    /** Of the target's keys. */
    public static final String PREFIX = "spillway/";
    /** Two metachunks for every object that is larger. */
    public static final int METACHUNK = 128 * 1024;
    public static final Duration RELEASE_GRACE = Duration.ofHours(1);
    public static final Duration GARBAGE_GRACE = Duration.ofDays(7);
    public static final Duration LONGEST_UPLOAD = Duration.ofDays(1);
    /** How long dead bytes lie in a pack beside others. */
    public static final Duration DEAD = Duration.ofDays(30);
    /** {@code cold} and {@code deep} as one. */
    public static final String PAIR = "cold+deep";
    /** {@code deep} and a third target, into which {@code cold} may be emptied. */
    public static final String OTHER_PAIR = "deep+far";
    private static final NodeId NODE = new NodeId(new UUID(0x4e4f, 1));

    private final TestClock clock;
    private final CloudStore cloud;
    private final CloudStore deep;
    private final CloudStore far;
    private final FaultyCloud.Faults deepFaults;
    private final FaultyCloud.Faults farFaults;
    private final Path emptied;
    /** Whether a second writer disputes the target cold. */
    public final AtomicBoolean disputed = new AtomicBoolean();
    private final AtomicBoolean alone = new AtomicBoolean();
    private final ClusterNode cluster;
    private final TieringEngine engine;
    private Optional<PolicyVersion> policy = Optional.empty();
    private final Set<ContainerRef> damaged = ConcurrentHashMap.newKeySet();
    private final Set<ContainerRef> large = ConcurrentHashMap.newKeySet();
    private final AtomicInteger reads = new AtomicInteger();
    private volatile boolean frozen;
    private volatile boolean clients;
    private volatile boolean sequential;
    private volatile SiteReplicaVerifier sites = SiteReplicaVerifier.NONE;
    private volatile Function<String, Optional<MovePrice>> prices = _ -> Optional.empty();
    private volatile int overhead = 1;
    private volatile PoolUse room = new PoolUse(1 << 30, 1 << 30);

    /** What a test may change of a node. */
    public record Setup(TestTarget target, TestClock clock, Failpoints failpoints,
            UnaryOperator<CloudStore> decoration, PackLimits packs, EncryptionKeys keys, String storageClass,
            AuditSettings audit, Compression compression, int metachunk) {
        public Setup(TestTarget target, TestClock clock, Failpoints failpoints, UnaryOperator<CloudStore> decoration) {
            this(target, clock, failpoints, decoration, new PackLimits(0, 1, DEAD), new TestKeys(), "COLD",
                    AuditSettings.DEFAULT, Compression.on(), METACHUNK);
        }

        public static Setup plain() {
            return on(new FolderTarget());
        }

        public static Setup on(TestTarget target) {
            return new Setup(target, new TestClock(), Failpoints.NONE, UnaryOperator.identity());
        }

        public Setup withFailpoints(Failpoints other) {
            return new Setup(target, clock, other, decoration, packs, keys, storageClass, audit, compression,
                    metachunk);
        }

        public Setup withCloud(UnaryOperator<CloudStore> other) {
            return new Setup(target, clock, failpoints, other, packs, keys, storageClass, audit, compression,
                    metachunk);
        }

        public Setup withPacks(PackLimits other) {
            return new Setup(target, clock, failpoints, decoration, other, keys, storageClass, audit, compression,
                    metachunk);
        }

        public Setup withAudit(AuditSettings other) {
            return new Setup(target, clock, failpoints, decoration, packs, keys, storageClass, other, compression,
                    metachunk);
        }

        public Setup withKeys(EncryptionKeys other) {
            return new Setup(target, clock, failpoints, decoration, packs, other, storageClass, audit, compression,
                    metachunk);
        }

        /** Of the first target; the other one gets everything as it is. */
        public Setup withCompression(Compression other) {
            return new Setup(target, clock, failpoints, decoration, packs, keys, storageClass, audit, other, metachunk);
        }

        /** So that a metachunk has several blocks. */
        public Setup withMetachunks(int length) {
            return new Setup(target, clock, failpoints, decoration, packs, keys, storageClass, audit, compression,
                    length);
        }

        /** With packs that are in an archive class. */
        public Setup withArchive(ArchivingCloud cloud) {
            return withArchive(cloud, "GLACIER");
        }

        public Setup withArchive(ArchivingCloud cloud, String itsClass) {
            return new Setup(target, clock, failpoints, cloud, packs, keys, itsClass, audit, compression, metachunk);
        }
    }

    private final class OnePolicy implements PolicyVersions {
        @Override
        public Optional<PolicyVersion> newest(String name) {
            return policy;
        }

        @Override
        public List<PolicyVersion> inForce() {
            return policy.stream().toList();
        }

        @Override
        public Optional<PolicyVersion> governingPolicy(String account, String container) {
            return policy.filter(version -> version.policy().applies().covers(account, container));
        }

        @Override
        public boolean isFrozen(String name) {
            return frozen;
        }

        @Override
        public Optional<MovePrice> price(String target) {
            return prices.apply(target);
        }
    }

    /**
     * Those of the node, with the pairs of them, and into which one the first is emptied, as a file says that outlives it.
     *
     * @param all the first is there always
     */
    private record All(List<Target> all, Path emptied, AtomicBoolean alone) implements Targets {
        @Override
        public Optional<Target> find(String name) {
            return all.stream().filter(one -> one == all.getFirst() || !alone.get())
                    .filter(one -> one.name().equals(name)).findFirst();
        }

        @Override
        public Optional<Evacuation> evacuation(String name) {
            try {
                if (!Files.exists(emptied) || !TargetRecords.members(name).contains(all.getFirst().name())) {
                    return Optional.empty();
                }
                String[] words = Files.readString(emptied).split(" ");
                return Optional.of(new Evacuation(words[0], words.length > 1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public List<String> names() {
            return List.of("cold", "deep");
        }
    }

    private TestNode(Path folder, Setup setup, CloudStore plain, CloudStore deep, CloudStore far,
            PairedCloudStore pair, PairedCloudStore otherPair, FaultyCloud.Faults deepFaults,
            FaultyCloud.Faults farFaults, ClusterNode cluster)
            throws IOException, CloudException {
        this.deep = deep;
        this.far = far;
        this.farFaults = farFaults;
        this.deepFaults = deepFaults;
        this.emptied = folder.resolve("emptied");
        this.clock = setup.clock();
        this.cloud = plain;
        this.cluster = cluster;
        TargetOwnership ownership = TargetOwnership.of(plain);
        Owner owner = ownership.claim(CLUSTER.value());
        var target = new Target("cold", setup.storageClass(), setup.decoration().apply(plain),
                new OwnershipCheck() {
                    @Override
                    public void verify() throws CloudException {
                        ownership.confirm(owner);
                    }

                    @Override
                    public boolean holdsDeletions() {
                        return disputed.get();
                    }
                }, setup.keys(), setup.compression())
                .withLayout(setup.target().layout(), Optional.empty());
        TargetOwnership deepOwnership = TargetOwnership.of(deep);
        Owner deepOwner = deepOwnership.claim(CLUSTER.value());
        var other = new Target("deep", "DEEP", deepFaults.apply(deep), () -> deepOwnership.confirm(deepOwner),
                setup.keys(), setup.target().deepCompression());
        TargetOwnership farOwnership = TargetOwnership.of(far);
        Owner farOwner = farOwnership.claim(CLUSTER.value());
        var third = new Target("far", "FAR", farFaults.apply(far), () -> farOwnership.confirm(farOwner), setup.keys(),
                Compression.off());
        var directory = cluster.directory();
        var view = TestPorts.directory(cluster, damaged, large, reads);
        var ports = new TieringPorts(view,
                new TieringPorts.Store(((ClusterObjectStore) cluster.store()).storedBytes(), cluster.localChunks(),
                        new LocalPool(() -> room, Duration.ofHours(1), () -> overhead), () -> clients,
                        LargeObjects.NONE, Set::of),
                new All(List.of(target, other, Target.pair(target, other, pair), third,
                        Target.pair(other, third, otherPair)), emptied, alone),
                new OnePolicy(), (site, bucket, versions, read) -> sites.verifyReplicas(site, bucket, versions, read),
                new TieringPorts.Node(CLUSTER, TestPorts.always(new Epoch(directory.allocateTerm(), NODE)),
                        folder.resolve("scratch")),
                view);
        var settings = new EngineSettings(2, 1 << 20, /* adaptive= */ false, Duration.ofMinutes(1),
                new MoveSettings(RELEASE_GRACE, LONGEST_UPLOAD, 5, setup.packs()),
                new CollectSettings(LONGEST_UPLOAD, Duration.ofHours(1), Duration.ofDays(1), GARBAGE_GRACE),
                setup.audit());
        var usual = new TieringTools(clock, new SecureRandom(), setup.failpoints());
        this.engine = new TieringEngine(ports, settings,
                new TieringTools(clock, usual.random(), usual.failpoints(), batch -> {
                    if (sequential) {
                        batch.run();
                    } else {
                        usual.movers().execute(batch);
                    }
                }));
    }

    /** Opens the node in the folder, and makes it there first if it is not. */
    public static TestNode open(Path folder, Setup setup) throws Exception {
        var owner = new VolumeOwner(CLUSTER, NODE, Set.of());
        Path volume = folder.resolve("volume");
        if (!Files.exists(volume)) {
            DirectoryChunkVolume.initialise(volume, new VolumeIdentity(CLUSTER, NODE, new VolumeId(UUID.randomUUID())));
        }
        CloudStore plain = setup.target().open(folder);
        CloudStore deep = setup.target().openDeep(folder.resolve("deep"));
        CloudStore far = new FolderTarget().open(folder.resolve("far"));
        var reader = new AtomicReference<CloudReader>(setup.decoration().apply(plain));
        var restores = new AtomicReference<Optional<ArchiveRestores>>(Optional.empty());
        var corruption = new AtomicReference<CloudRemoteChunks.CorruptionListener>();
        var deepFaults = new FaultyCloud.Faults();
        var farFaults = new FaultyCloud.Faults();
        var pair = new PairedCloudStore(setup.decoration().apply(plain), deepFaults.apply(deep));
        var otherPair = new PairedCloudStore(deepFaults.apply(deep), farFaults.apply(far));
        var both = new AtomicReference<CloudReader>(pair.reader());
        var storage = new ClusterConfiguration.Storage(StoragePolicies.single(), setup.metachunk(), 8 << 10,
                GARBAGE_GRACE, Duration.ofDays(7), Duration.ofDays(2), 1 << 20, 1000,
                Duration.ofDays(36_500));
        var configuration = new ClusterConfiguration(directory(folder), List.of(volume), owner, storage,
                ClusterConfiguration.Services.DEFAULT, ClusterConfiguration.Profile.SMALL, Map.of(), Optional.empty());
        ClusterNode cluster = ClusterNode.open(configuration,
                new ClusterNode.Dependencies((_, _, _, _) -> {}, new CloudRemoteChunks(name -> Optional.of(
                        switch (name) {
                            case "cold" ->
                                new ReadableTarget(plain.identity(), reader.get(), setup.keys(), restores.get());
                            case PAIR -> new ReadableTarget(pair.identity(), both.get(), setup.keys(), restores.get());
                            case OTHER_PAIR -> new ReadableTarget(otherPair.identity(),
                                    otherPair.reader(), setup.keys(),
                                    restores.get());
                            case "far" -> new ReadableTarget(far.identity(),
                                    far, setup.keys(), restores.get());
                            default -> new ReadableTarget(deep.identity(), deep, setup.keys(),
                                    restores.get());
                        }), (bucket, version, copy) -> corruption.get().onCorruptRead(bucket, version, copy)),
                        setup.clock(), setup.clock()::ticks, new SecureRandom()));
        var node = new TestNode(folder, setup, plain, deep, far, pair, otherPair, deepFaults, farFaults,
                cluster);
        reader.set(node.engine.watch().monitorReads("cold", reader.get()));
        both.set(node.engine.watch().monitorReads(PAIR, both.get()));
        restores.set(Optional.of(node.engine.restores()));
        corruption.set(node.engine.auditor()::noteCorruptRead);
        return node;
    }

    /** The target that a node in this folder has, whether the node is there or not. */
    public static CloudStore cloud(Path folder) throws IOException {
        return new FolderTarget().open(folder);
    }

    /** Where the node in this folder keeps its directory. */
    public static Path directory(Path folder) {
        return folder.resolve("directory");
    }

    public TieringEngine engine() {
        return engine;
    }

    public TestClock clock() {
        return clock;
    }

    public ClusterNode cluster() {
        return cluster;
    }

    /** The target itself, without the faults that a test has put before it. */
    public CloudStore cloud() {
        return cloud;
    }

    /** The other target, {@code deep}, which is a folder. */
    public CloudStore deep() {
        return deep;
    }

    /** The third target, a folder too, which has nothing unless a test has something moved there. */
    public CloudStore far() {
        return far;
    }

    public FaultyCloud.Faults deepFaults() {
        return deepFaults;
    }

    public FaultyCloud.Faults farFaults() {
        return farFaults;
    }

    /** From now on the engine does not have {@code deep}, as after a restore of the node from {@code cold}. */
    public void forgetDeep() {
        alone.set(true);
    }

    /** From now on {@code cold} is to be emptied into {@code deep}. */
    public void empty(boolean paused) throws IOException {
        Files.writeString(emptied, paused ? "deep paused" : "deep");
    }

    /** The same into another target. */
    public void emptyInto(String target) throws IOException {
        Files.writeString(emptied, target);
    }

    /** From now on the engine takes the store to be in use, and works in short steps. */
    public void haveClients() {
        clients = true;
    }

    /** From now on each move runs in the thread that starts it, so that requests have a fixed order. */
    public void moveSequentially() {
        sequential = true;
    }

    public void haveSites(SiteReplicaVerifier others) {
        sites = others;
    }

    /** From now on room in the targets costs something, and requests do not. */
    public void knowPrices() {
        knowPrices(_ -> new MovePrice(Tariff.disks(1, "USD"), RemoteLayout.unpacked(64 << 20, 16 << 20)));
    }

    public void knowPrices(Function<String, MovePrice> byTarget) {
        prices = byTarget.andThen(Optional::of);
    }

    public void emptyNoMore() throws IOException {
        Files.delete(emptied);
    }

    /** Sets how full the volumes are, whatever they hold. */
    public void room(long total, long free, int copies) {
        room(total, free);
        overhead = copies;
    }

    public void room(long total, long free) {
        room = new PoolUse(total, free);
    }

    /** How often the engine has read open intents. */
    public int readsOfOpenWork() {
        return reads.get();
    }

    /** From now on the engine finds what is known of this bucket damaged. */
    public void damage(ContainerRef container) {
        damaged.add(container);
    }

    /** Whether the disk has too little room for a copy of the test bucket's metadata. */
    public void withoutRoomForCopies(boolean without) throws Exception {
        if (without) {
            large.add(bucket().ref());
        } else {
            large.clear();
        }
    }

    /** Ends the policy that is in force. */
    public void removePolicy() {
        policy = Optional.empty();
    }

    /** Puts a policy in force. */
    public PolicyVersion inForce(PolicyVersion version) {
        frozen = false;
        policy = Optional.of(version);
        return version;
    }

    /** As a release does that refuses the policy in force. */
    public void freeze(PolicyVersion holdsAll) {
        policy = Optional.of(holdsAll);
        frozen = true;
    }

    public void createBucket() throws ObjectStoreException {
        createBucket(BUCKET);
    }

    public void createBucket(ContainerName name) throws ObjectStoreException {
        cluster.store().createContainer(context(), name, Optional.empty());
    }

    public ObjectStat put(String key, byte[] bytes) throws ObjectStoreException, IOException {
        return put(key, bytes, Encryption.Request.NONE);
    }

    public ObjectStat put(String key, byte[] bytes, Encryption.Request encryption)
            throws ObjectStoreException, IOException {
        return cluster.store().put(context().with(encryption),
                new PutRequest(BUCKET, new ObjectKey(key), ObjectAttributes.NONE,
                        Set.of(), Optional.empty(), WriteCondition.ALWAYS),
                new BytesSource(bytes));
    }

    public void delete(String key) throws ObjectStoreException {
        cluster.store().delete(context(), ref(key), WriteCondition.ALWAYS);
    }

    public byte[] read(String key) throws ObjectStoreException, IOException {
        return read(ref(key));
    }

    public byte[] read(ObjectRef ref) throws ObjectStoreException, IOException {
        var bytes = new ByteArrayOutputStream();
        try (ObjectContent content = open(ref); var out = Channels.newChannel(bytes)) {
            ByteBuffer buffer = ByteBuffer.allocate(ObjectContent.PREFERRED_BUFFER);
            while (content.read(buffer.clear()) >= 0) {
                out.write(buffer.flip());
            }
        }
        return bytes.toByteArray();
    }

    public ObjectStat stat(String key) throws ObjectStoreException {
        return cluster.store().stat(context(), ref(key));
    }

    public List<String> list() throws ObjectStoreException {
        return cluster.store().list(context(), BUCKET, new ListRequest("", "", "", ListRequest.MAX_LIMIT)).objects()
                .stream().map(stat -> stat.ref().key().value()).toList();
    }

    public ObjectContent open(String key) throws ObjectStoreException {
        return open(ref(key));
    }

    public ObjectContent open(ObjectRef ref) throws ObjectStoreException {
        return cluster.store().get(context(), ref);
    }

    public ContainerEntry bucket() throws ObjectStoreException {
        return TestPorts.directory(cluster).candidates().containers(Optional.empty(), 10).stream()
                .filter(entry -> entry.name().equals(BUCKET)).findFirst().orElseThrow();
    }

    /** The facts of an object as the engine sees them. */
    public Candidate candidate(String key) throws ObjectStoreException {
        return TestPorts.directory(cluster).candidates().current(bucket().ref(), new ObjectKey(key)).orElseThrow();
    }

    /** What expires objects in a run that is not the engine's own. */
    public Expirer expirer(PolicyVersion version) {
        return new Expirer(directory().expiry(), SiteReplicaVerifier.NONE, _ -> Optional.of(version),
                directory().time(),
                _ -> {}, version);
    }

    public TieringPorts.Directory directory() {
        return TestPorts.directory(cluster);
    }

    /** Works until nothing is open and what is due then has been released, for the policies of the tests. */
    public boolean settle(Instant instant) throws ObjectStoreException, InterruptedException {
        return settle(instant, Duration.ofMinutes(4));
    }

    public boolean settle(Instant instant, Duration limit) throws ObjectStoreException, InterruptedException {
        return engine.loop().awaitRunMoves("archive", instant, limit);
    }

    /** What a test waits for. */
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws Exception;
    }

    /** Works until something has happened, where the work as a whole has no end yet. */
    public void workUntil(Condition condition) throws Exception {
        workUntil(clock.instant(), condition);
    }

    /** The same, with releases that are due then. */
    public void workUntil(Instant instant, Condition condition) throws Exception {
        long begun = System.nanoTime();
        long end = begun + Duration.ofMinutes(4).toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - end >= 0) {
                throw new AssertionError("what the test waits for has not happened; alarms: " + engine.alarms());
            }
            // Each call scans from the start, so a slow machine needs longer ones to reach the last intent.
            settle(instant, Duration.ofMillis(20).plusNanos((System.nanoTime() - begun) / 10));
        }
    }

    /** Works until an alarm's message contains this text. */
    public void workUntilAlarm(Instant instant, String text) throws Exception {
        workUntil(instant, () -> engine.alarms().stream().anyMatch(alarm -> alarm.message().contains(text)));
    }

    public static ObjectRef ref(String key) {
        return ObjectRef.current(BUCKET, new ObjectKey(key));
    }

    public RequestContext context() {
        return new RequestContext(new Principal.AccountPrincipal(ACCOUNT, "test", KeyRights.ALL), "test",
                clock.instant().plus(Duration.ofMinutes(5)));
    }

    @Override
    public void close() {
        engine.loop().close();
        cluster.close();
        cloud.close();
        deep.close();
        far.close();
    }

    public void rename(String from, String to) throws ObjectStoreException {
        cluster().store().rename(context(),
                new FileOperations.RenameRequest(BUCKET, new ObjectKey(from), new ObjectKey(to), _ -> true, _ -> true,
                        Optional.empty()));
    }
}
