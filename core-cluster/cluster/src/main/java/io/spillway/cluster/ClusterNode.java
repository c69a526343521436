package io.spillway.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

import io.spillway.cluster.account.ClientActivity;
import io.spillway.cluster.account.QuotaCheck;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Ledger;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkService;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.DirectoryChunkVolume.VolumeSettings;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Mark;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.placement.GroupBalancer;
import io.spillway.cluster.directory.engine.port.MemberDirectory;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.directory.rebuild.RestoreLosses;
import io.spillway.cluster.directory.rebuild.RestoredMark;
import io.spillway.cluster.encryption.EncryptionSettings;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.cluster.erasure.StripeBuffers;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.salvage.Salvages;
import io.spillway.cluster.store.ArrivingChunks;
import io.spillway.cluster.store.ClusterObjectStore;
import io.spillway.cluster.store.LocalNode;
import io.spillway.cluster.store.LocalReplicas;
import io.spillway.cluster.store.OpenReads;
import io.spillway.cluster.store.ReadTracker;
import io.spillway.cluster.store.RecalledChunks;
import io.spillway.cluster.store.RestoreEvents;
import io.spillway.cluster.store.ScannerKeys;
import io.spillway.cluster.store.StoreSettings;
import io.spillway.cluster.store.VersionRewrites;
import io.spillway.cluster.tiered.ReadCache;
import io.spillway.cluster.upkeep.Balancer;
import io.spillway.cluster.upkeep.ChunkScrubber;
import io.spillway.cluster.upkeep.EncryptionJob;
import io.spillway.cluster.upkeep.LocalCollector;
import io.spillway.cluster.upkeep.Marks;
import io.spillway.cluster.upkeep.NodeGeneration;
import io.spillway.cluster.upkeep.OrphanSweep;
import io.spillway.cluster.upkeep.PeerMonitor;
import io.spillway.cluster.upkeep.Repair;
import io.spillway.cluster.upkeep.UpkeepJobs;
import io.spillway.cluster.upkeep.VolumeSweeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node: its volumes, directory, object store and maintenance tasks. */
public final class ClusterNode implements AutoCloseable {
    /** Only the scrub detects a revert that is shorter than this interval. */
    private static final Duration REVERT_CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    /** A task stops at its next file, which may take this long on a slow disk. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    /** How long a request waits for a buffer before it is told to retry. */
    private static final Duration BUFFER_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration READ_FLUSH_INTERVAL = Duration.ofMinutes(1);
    /** A poll costs only one read of the work index, so deleted space can be reclaimed promptly. */
    public static final Duration GC_INTERVAL = Duration.ofSeconds(10);

    private static final Duration GROUP_BALANCE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CHUNK_INDEX_INTERVAL = Duration.ofSeconds(30);
    private static final Duration SUSPECT_CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration DAMAGE_EXPIRY_INTERVAL = Duration.ofMinutes(1);
    private static final Duration CONTAINER_RESUME_INTERVAL = Duration.ofMinutes(1);
    private static final Duration SPACE_RESERVE_INTERVAL = Duration.ofSeconds(10);
    /** A busy bucket makes roughly ten thousand changes in this interval. */
    private static final Duration CHANGE_LOG_TRIM_INTERVAL = Duration.ofSeconds(10);
    private static final Duration IDLE_UPLOAD_CHECK_INTERVAL = Duration.ofHours(1);
    private static final Duration ORPHAN_SWEEP_INTERVAL = Duration.ofHours(12);
    /** Each run opens every bucket's file. */
    private static final Duration OPERATION_TRIM_INTERVAL = Duration.ofHours(6);
    private static final Duration RESTORE_LOSS_SYNC_INTERVAL = Duration.ofSeconds(10);

    private final ResourceStack resources;
    private final Conscience conscience;
    private final StoragePolicies storagePolicies;
    private final DirectoryEngine directory;
    private final ReadTracker notes;
    private final RestoreEvents restoreEvents;
    private final ClientActivity clients;
    private final ClusterObjectStore store;
    private final Function<RemoteChunks, ObjectReader> readers;
    private final LocalChunks localChunks;
    private final LocalCollector collector;
    private final Repair repair;
    private final UpkeepJobs upkeep;
    private final VersionRewrites rewrites;
    private final Salvages salvages;

    private final ChunkScrubber verification;
    private final NodeGeneration generation;
    private final ArrivingChunks arriving;
    private final RestoreLosses restoreLosses;
    private final VolumeSweeper sweeper;
    private final GroupBalancer groupBalancer;
    private final OpenReads reads = new OpenReads();
    private final BlockBuffers readBuffers;
    private volatile Optional<PeerMonitor> peers = Optional.empty();

    /**
     * The node's injected dependencies.
     *
     * @param remote reads data in cloud targets
     * @param ticks a monotonic clock in nanoseconds
     * @param random a secure, thread-safe generator
     */
    public record Dependencies(Authoriser authoriser, RemoteChunks remote, Clock clock, LongSupplier ticks,
            RandomGenerator random, EncryptionSettings encryption) {
        public Dependencies(Authoriser authoriser, RemoteChunks remote, Clock clock, LongSupplier ticks,
                RandomGenerator random) {
            this(authoriser, remote, clock, ticks, random, EncryptionSettings.NONE);
        }

        public Dependencies(Authoriser authoriser, RemoteChunks remote, Clock clock, RandomGenerator random) {
            this(authoriser, remote, clock, System::nanoTime, random);
        }
    }

    /**
     * Opens a node and returns when everything that was ever acknowledged can be read. A node of several volumes goes
     * on without those whose disks are not there.
     *
     * @throws ChunkException.VolumeRefused if a volume is foreign or on an unfit file system, or none is there and
     *     there are no other nodes
     * @throws IOException if the directory's log or one of its files is missing or damaged
     */
    public static ClusterNode open(ClusterConfiguration configuration, Dependencies dependencies)
            throws ChunkException.VolumeRefused, IOException {
        ResourceStack resources = new ResourceStack();
        boolean whole = false;
        try {
            ClusterNode node = new ClusterNode(configuration, dependencies, resources);
            whole = true;
            return node;
        } finally {
            if (!whole) {
                resources.close();
            }
        }
    }

    private ClusterNode(ClusterConfiguration configuration, Dependencies dependencies, ResourceStack resources)
            throws ChunkException.VolumeRefused, IOException {
        this.resources = resources;
        ClusterConfiguration.Storage storage = configuration.storage();
        storagePolicies = storage.policies();
        readBuffers = new BlockBuffers(configuration.profile().readBuffers(), BUFFER_TIMEOUT);
        List<ChunkVolume> volumes = new ArrayList<>();
        Map<VolumeId, Set<String>> slots = new HashMap<>();
        Map<VolumeId, String> folders = new HashMap<>();
        ClusterConfiguration.Services services = configuration.services();
        List<String> absent = new ArrayList<>();
        for (Path folder : configuration.volumes()) {
            try {
                ChunkVolume volume = resources.register(DirectoryChunkVolume.open(folder, configuration.identity(),
                        new VolumeSettings(storage.reserve(), readBuffers)));
                volumes.add(volume);
                slots.put(volume.id(), services.slots().getOrDefault(folder, Set.of()));
                folders.put(volume.id(), folder.toString());
            } catch (ChunkException.VolumeAbsent e) {
                absent.add(folder.toString());
                if (absent.size() == configuration.volumes().size() && configuration.member().isEmpty()) {
                    throw e;
                }
                LOG.warn("this node starts without one of its volumes: {}", e.getMessage());
            }
        }
        Optional<RestoredMark> restored = RestoredMark.of(configuration.directory());
        conscience = new Conscience(volumes,
                new NodeFacts(0, services.location(), services.tags(), slots, folders, Map.of(), absent,
                        storage.policies().digest()),
                services.scoring(), restored.map(RestoredMark::lost).orElse(Set.of()), dependencies.clock());
        directory = resources.register(
                DirectoryEngine.open(configuration.directorySettings(), configuration.member(), dependencies.clock(),
                        dependencies.ticks(), dependencies.random()));
        ExecutorService threads = resources.register(Executors.newVirtualThreadPerTaskExecutor());
        notes = new ReadTracker(dependencies.clock(),
                new ScannerKeys(directory.stateStore(), directory::settingsStamp));
        StoreSettings settings = new StoreSettings(configuration.identity().node(), storage.metachunkBytes(),
                storage.inlineBytes(), storage.policies(), storage.graces(), storage.longestRetention(), readBuffers,
                new BlockBuffers(configuration.profile().writeBuffers(), BUFFER_TIMEOUT),
                new StripeBuffers(configuration.profile().writeBuffers(), BUFFER_TIMEOUT));
        clients = new ClientActivity(dependencies.authoriser());
        collector = new LocalCollector(directory.led().garbage(), new LocalReplicas(conscience), this::openReads,
                clients::isRecent,
                dependencies.clock());
        LocalNode local = new LocalNode(settings, directory, conscience, reads, dependencies.remote(),
                directory::hasSpaceForInline, threads, dependencies.clock(), dependencies.random());
        conscience.setMarks(Marks.load(directory));
        NodeId self = configuration.identity().node();
        repair = new Repair(directory, conscience, storage.policies(), self, dependencies.clock(),
                dependencies.random());

        generation = new NodeGeneration(directory, conscience, self,
                configuration.directory().resolveSibling("directory.generation"), dependencies.clock());
        verification = new ChunkScrubber(directory, conscience, repair, generation, self, services.verifyEvery(),
                dependencies.clock());
        var encryption = new ObjectEncryption(directory, dependencies.encryption());
        Authoriser quotas = new QuotaCheck(clients, directory, collector::pinnedBytes);
        store = new ClusterObjectStore(local, quotas, notes, encryption);
        restoreEvents = new RestoreEvents(local, directory.stateStore());
        store.setRestoreEvents(restoreEvents);
        readers = remote -> new ClusterObjectStore(local.withRemote(remote), dependencies.authoriser(), notes,
                encryption)
                .storedBytes();
        rewrites = new VersionRewrites(local, quotas, encryption);
        upkeep = new UpkeepJobs(directory.stateStore(), dependencies.clock(), conscience, repair, verification,
                new Balancer(directory, conscience, storage.policies(), self, dependencies.clock(),
                        dependencies.random()),
                new EncryptionJob(directory, encryption, rewrites, self, dependencies.clock()),
                dependencies.encryption().existing());
        localChunks = new RecalledChunks(local, () -> ChunkScrubber.damagedOwners(directory),
                () -> restoreLosses().hasList());
        arriving = resources.register(new ArrivingChunks(local, directory.stream()));
        groupBalancer = new GroupBalancer(directory.groups(), () -> Marks.placementConditions(conscience),
                services.replaceAfter());
        configuration.member().ifPresent(this::startClusterTasks);
        restoreLosses = new RestoreLosses(directory.stateStore(), configuration.directory());
        readRestoreLosses();
        sweeper = new VolumeSweeper(directory.stateStore());
        List<PeriodicTask> tasks = maintenanceTasks(storage);
        resources.register(() -> PeriodicTask.drain(tasks, STOP_TIMEOUT));
        tasks.forEach(PeriodicTask::start);
        resources.register(upkeep).start();
        resources.register(sweeper);
        resources.register(repair);

        salvages = resources.register(new Salvages(directory, local, configuration.directory()
                .resolveSibling("salvage")));
    }

    private void startClusterTasks(GroupMember self) {
        peers = Optional.of(resources.register(new PeerMonitor(self, directory, conscience, readBuffers, clients)));
        resources.register(PeriodicTask.diskBound("balance groups", GROUP_BALANCE_INTERVAL, groupBalancer::run)
                .start());
        resources.register(PeriodicTask.diskBound("move buckets", GROUP_BALANCE_INTERVAL,
                directory.groups().moves()::run).start());
    }

    private Map<ChunkReplica, Long> openReads() throws IOException {
        return peers.isPresent() ? peers.get().pinnedFiles(reads) : reads.pinnedFiles();
    }

    /** Makes this standalone node the first member of a cluster. */
    public void bootstrapCluster(GroupMember self) throws IOException {
        directory.bootstrapGroup(self);
        startClusterTasks(self);
    }

    /** Returns the handler of requests from other nodes. */
    public NodeCall.Service service() {
        NodeCall.Service ofDirectory = directory.service();
        NodeCall.Service ofChunks = new ChunkService(conscience.localVolumes());
        return call -> {
            if (call.path().startsWith(ChunkService.PATH)) {
                ofChunks.serve(call);
            } else if (call.path().equals(PeerMonitor.STATUS_PATH)) {
                PeerMonitor.serveStatus(call, conscience, directory);
            } else if (call.path().equals(PeerMonitor.LEADER_PROBE_PATH)) {
                PeerMonitor.serveLeaderProbe(call, conscience, clients, peers.map(PeerMonitor::gossip).orElse(""));
            } else if (call.path().equals(PeerMonitor.READS_PATH)) {
                PeerMonitor.serveOpenReads(call, directory, reads);
            } else {
                ofDirectory.serve(call);
            }
        };
    }

    private PeriodicTask onLeader(String name, Duration interval, PeriodicTask.Work work) {
        return PeriodicTask.diskBound(name, interval, work.onlyIf(directory::isLeader));
    }

    /** Defines a task that each leader of a group runs for its own buckets. */
    private PeriodicTask onGroupLeaders(String name, Duration interval, PeriodicTask.Work work) {
        return PeriodicTask.diskBound(name, interval, work.onlyIf(directory::leadsAny));
    }

    public RestoreEvents restoreEvents() {
        return restoreEvents;
    }

    public ReadTracker readNotes() {
        return notes;
    }

    /** The tasks may overlap: only the sweep walks the volumes, and it must not delay the rest. */
    private List<PeriodicTask> maintenanceTasks(ClusterConfiguration.Storage storage) {
        return List.of(PeriodicTask.diskBound("note reads", READ_FLUSH_INTERVAL, () -> notes.flush(directory)),
                PeriodicTask.diskBound("announce restores", READ_FLUSH_INTERVAL, () -> {
                    if (directory.isLeader()) {
                        restoreEvents.announceCompleted();
                    } else {
                        restoreEvents.refreshPendingCount();
                    }
                }),
                onLeader("index chunks", CHUNK_INDEX_INTERVAL, repair::indexBuckets),
                onGroupLeaders("collect garbage", GC_INTERVAL, collector::run),
                PeriodicTask.diskBound("replace damaged copies", SUSPECT_CHECK_INTERVAL, verification::verifySuspects),
                PeriodicTask.diskBound("detect a revert", REVERT_CHECK_INTERVAL, () -> {
                    if (directory.groups().hasPeers() && generation.advance()) {
                        upkeep.wake(ChunkScrubber.NAME);
                    }
                }),
                onLeader("forget old damage", DAMAGE_EXPIRY_INTERVAL, verification::clearStaleDamage),
                onLeader("drive containers on", CONTAINER_RESUME_INTERVAL, directory::resumePendingContainers),
                PeriodicTask.diskBound("keep room for deletes", SPACE_RESERVE_INTERVAL, directory::reserveDiskSpace),
                onLeader("bound change logs", CHANGE_LOG_TRIM_INTERVAL,
                        () -> directory.boundChangeLogs(storage.keptChanges())),
                onGroupLeaders("abort idle uploads", IDLE_UPLOAD_CHECK_INTERVAL,
                        () -> directory.led().abortIdleUploads(storage.idleUploads())),
                onGroupLeaders("trim operations", OPERATION_TRIM_INTERVAL, directory.led()::trimOperations),
                PeriodicTask.diskBound("share restore losses", RESTORE_LOSS_SYNC_INTERVAL, () -> {
                    restoreLosses.publishIfMissing();
                    readRestoreLosses();
                }),
                PeriodicTask.diskBound("sweep orphans", ORPHAN_SWEEP_INTERVAL,
                        () -> sweeper.run(conscience.localVolumes(),
                                new OrphanSweep(directory, storage.orphanAge(),
                                        restoreLosses.mark().map(RestoredMark::at)))));
    }

    private void readRestoreLosses() throws IOException {
        restoreLosses.mark().map(RestoredMark::lost).ifPresent(conscience::setLostInRestore);
    }

    public RestoreLosses restoreLosses() {
        return restoreLosses;
    }

    /** Installs the functions on GET and PUT. Call it before a front end opens its port. */
    public void setFilters(ObjectFilters filters) {
        store.setFilters(filters);
    }

    /** Installs the cache for clients' reads from far targets, which closes with the node. */
    public ReadCache openCache(Path folder, long size, LongSupplier freeSpace) {
        ReadCache cache = resources.register(new ReadCache(folder, size, freeSpace, directory, directory.changeLog()));
        store.setCache(cache);
        return cache;
    }

    public ObjectStore store() {
        return store;
    }

    /** Writes that keep the history of another system; they pass the same checks as those of {@link #store}. */
    public ObjectImports imports() {
        return store.imports();
    }

    public BatchReads batchReads() {
        return store.batchReads();
    }

    public Ledger ledger() {
        return store.ledger();
    }

    public boolean hasActiveClients() {
        return clients.isRecent();
    }

    /** Reads stored bytes for tiering and replication: an encrypted object yields its ciphertext. */
    public ObjectReader reader(RemoteChunks remote) {
        return readers.apply(remote);
    }

    public Salvages salvages() {
        return salvages;
    }

    public VersionRewrites rewrites() {
        return rewrites;
    }

    /** Returns the writer of recalled data. */
    public LocalChunks localChunks() {
        return localChunks;
    }

    /** Returns the writer of data replicated from another site. */
    public ArrivingChunks arriving() {
        return arriving;
    }

    public LocalCollector collector() {
        return collector;
    }

    public Repair repair() {
        return repair;
    }

    public UpkeepJobs upkeep() {
        return upkeep;
    }

    /** Returns the scrubber of chunk files. */
    public ChunkScrubber verification() {
        return verification;
    }

    /** Sets or clears an operator's mark on a node or volume. */
    public void setMark(String id, Optional<Mark> mark) throws ObjectStoreException {
        Marks.set(directory, id, mark);
        conscience.setMarks(Marks.load(directory));
    }

    /** The volumes and their scores. */
    public Conscience conscience() {
        return conscience;
    }

    public StoragePolicies storagePolicies() {
        return storagePolicies;
    }

    public RegistryDirectory registry() {
        return directory;
    }

    public MemberDirectory member() {
        return directory;
    }

    /** Returns the directory engine, which the wiring code passes on as one of its ports. */
    public DirectoryEngine directory() {
        return directory;
    }

    /** Stops maintenance, waits for running writes, and closes the directory and then the volumes. */
    @Override
    public void close() {
        resources.close();
    }

    /** Closes resources in reverse order of opening, and continues after a failure. */
    static final class ResourceStack implements AutoCloseable {
        private static final Logger LOG = LoggerFactory.getLogger(ResourceStack.class);

        private final Deque<AutoCloseable> opened = new ArrayDeque<>();

        <T extends AutoCloseable> T register(T part) {
            opened.push(part);
            return part;
        }

        @Override
        public void close() {
            while (!opened.isEmpty()) {
                AutoCloseable part = opened.pop();
                try {
                    part.close();
                } catch (Exception e) {
                    LOG.error("{} did not close cleanly; what was acknowledged is safe in the log",
                            part.getClass().getSimpleName(), e);
                }
            }
        }
    }
}
