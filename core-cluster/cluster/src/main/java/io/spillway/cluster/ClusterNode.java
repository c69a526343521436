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

import io.spillway.cluster.account.ClientUse;
import io.spillway.cluster.account.QuotaCheck;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.BatchReads;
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
import io.spillway.cluster.directory.engine.GroupBalancer;
import io.spillway.cluster.directory.engine.GroupMember;
import io.spillway.cluster.directory.engine.MemberDirectory;
import io.spillway.cluster.directory.engine.RegistryDirectory;
import io.spillway.cluster.directory.rebuild.RestoreLosses;
import io.spillway.cluster.directory.rebuild.RestoredMark;
import io.spillway.cluster.encryption.EncryptionSettings;
import io.spillway.cluster.encryption.ObjectEncryption;
import io.spillway.cluster.erasure.StripeBuffers;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.salvage.Salvages;
import io.spillway.cluster.store.ArrivingChunks;
import io.spillway.cluster.store.ClusterObjectStore;
import io.spillway.cluster.store.LocalNode;
import io.spillway.cluster.store.LocalReplicas;
import io.spillway.cluster.store.OpenReads;
import io.spillway.cluster.store.ReadNotes;
import io.spillway.cluster.store.RecalledChunks;
import io.spillway.cluster.store.RestoreEvents;
import io.spillway.cluster.store.ScannerKeys;
import io.spillway.cluster.store.StoreSettings;
import io.spillway.cluster.store.VersionRewrites;
import io.spillway.cluster.tiered.ReadCache;
import io.spillway.cluster.upkeep.Balancer;
import io.spillway.cluster.upkeep.EncryptionJob;
import io.spillway.cluster.upkeep.LocalCollector;
import io.spillway.cluster.upkeep.Marks;
import io.spillway.cluster.upkeep.NodeGeneration;
import io.spillway.cluster.upkeep.OrphanSweep;
import io.spillway.cluster.upkeep.OtherNodes;
import io.spillway.cluster.upkeep.Repair;
import io.spillway.cluster.upkeep.UpkeepJobs;
import io.spillway.cluster.upkeep.Verification;
import io.spillway.cluster.upkeep.VolumeSweeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node: its volumes, directory, object store and maintenance tasks. */
public final class ClusterNode implements AutoCloseable {
    /** Only the scrub detects a revert that is shorter than this interval. */
    private static final Duration GENERATION_EVERY = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    /** A task stops at its next file, which may take this long on a slow disk. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    /** How long a request waits for a buffer before it is told to retry. */
    private static final Duration BUFFER_PATIENCE = Duration.ofSeconds(10);
    private static final Duration NOTES_EVERY = Duration.ofMinutes(1);
    /** A poll costs only one read of the work index, so deleted space can be reclaimed promptly. */
    public static final Duration COLLECT_EVERY = Duration.ofSeconds(10);

    private static final Duration GROUPS_EVERY = Duration.ofSeconds(1);
    private static final Duration INDEX_EVERY = Duration.ofSeconds(30);
    private static final Duration DOUBTS_EVERY = Duration.ofSeconds(10);
    private static final Duration FORGET_EVERY = Duration.ofMinutes(1);
    private static final Duration DRIVE_ON_EVERY = Duration.ofMinutes(1);
    private static final Duration KEEP_ROOM_EVERY = Duration.ofSeconds(10);
    /** A busy bucket makes roughly ten thousand changes in this interval. */
    private static final Duration BOUND_LOGS_EVERY = Duration.ofSeconds(10);
    private static final Duration IDLE_UPLOADS_EVERY = Duration.ofHours(1);
    private static final Duration SWEEP_EVERY = Duration.ofHours(12);
    /** Each run opens every bucket's file. */
    private static final Duration TRIM_EVERY = Duration.ofHours(6);
    private static final Duration RESTORE_LOSSES_EVERY = Duration.ofSeconds(10);

    private final Closing closing;
    private final Conscience conscience;
    private final DirectoryEngine directory;
    private final ReadNotes notes;
    private final RestoreEvents restoreEvents;
    private final ClientUse clients;
    private final ClusterObjectStore store;
    private final Function<RemoteChunks, ObjectReader> readers;
    private final LocalChunks localChunks;
    private final LocalCollector collector;
    private final Repair repair;
    private final UpkeepJobs upkeep;
    private final VersionRewrites rewrites;
    private final Salvages salvages;

    private final Verification verification;
    private final NodeGeneration generation;
    private final ArrivingChunks arriving;
    private final RestoreLosses restoreLosses;
    private final VolumeSweeper sweeper;
    private final GroupBalancer groupBalancer;
    private final OpenReads reads = new OpenReads();
    private final BlockBuffers readBuffers;
    private volatile Optional<OtherNodes> others = Optional.empty();

    /**
     * The node's injected dependencies.
     *
     * @param remote reads data in cloud targets
     * @param ticks a monotonic clock in nanoseconds
     * @param random a secure, thread-safe generator
     */
    public record Surroundings(Authoriser authoriser, RemoteChunks remote, Clock clock, LongSupplier ticks,
            RandomGenerator random, EncryptionSettings encryption) {
        public Surroundings(Authoriser authoriser, RemoteChunks remote, Clock clock, LongSupplier ticks,
                RandomGenerator random) {
            this(authoriser, remote, clock, ticks, random, EncryptionSettings.NONE);
        }

        public Surroundings(Authoriser authoriser, RemoteChunks remote, Clock clock, RandomGenerator random) {
            this(authoriser, remote, clock, System::nanoTime, random);
        }
    }

    /**
     * Opens a node and returns when everything that was ever acknowledged can be read. A node of several volumes goes on
     * without those whose disks are not there.
     *
     * @throws ChunkException.VolumeRefused if a volume is foreign or on an unfit file system, or none is there and there are no other nodes
     * @throws IOException if the directory's log or one of its files is missing or damaged
     */
    public static ClusterNode open(ClusterConfiguration configuration, Surroundings around)
            throws ChunkException.VolumeRefused, IOException {
        Closing closing = new Closing();
        boolean whole = false;
        try {
            ClusterNode node = new ClusterNode(configuration, around, closing);
            whole = true;
            return node;
        } finally {
            if (!whole) {
                closing.close();
            }
        }
    }

    private ClusterNode(ClusterConfiguration configuration, Surroundings around, Closing closing)
            throws ChunkException.VolumeRefused, IOException {
        this.closing = closing;
        ClusterConfiguration.Storage storage = configuration.storage();
        readBuffers = new BlockBuffers(configuration.profile().readBuffers(), BUFFER_PATIENCE);
        List<ChunkVolume> volumes = new ArrayList<>();
        Map<VolumeId, Set<String>> slots = new HashMap<>();
        Map<VolumeId, String> folders = new HashMap<>();
        ClusterConfiguration.Services services = configuration.services();
        List<String> absent = new ArrayList<>();
        for (Path folder : configuration.volumes()) {
            try {
                ChunkVolume volume = closing.opened(DirectoryChunkVolume.open(folder, configuration.identity(),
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
                services.scoring(), restored.map(RestoredMark::lost).orElse(Set.of()), around.clock());
        directory = closing.opened(
                DirectoryEngine.open(configuration.directorySettings(), configuration.member(), around.clock(),
                        around.ticks(), around.random()));
        ExecutorService threads = closing.opened(Executors.newVirtualThreadPerTaskExecutor());
        notes = new ReadNotes(around.clock(),
                new ScannerKeys(directory.texts(), directory.levels(), directory::settingsStamp));
        StoreSettings settings = new StoreSettings(configuration.identity().node(), storage.metachunkBytes(),
                storage.inlineBytes(), storage.policies(), storage.graces(), storage.longestRetention(), readBuffers,
                new BlockBuffers(configuration.profile().writeBuffers(), BUFFER_PATIENCE),
                new StripeBuffers(configuration.profile().writeBuffers(), BUFFER_PATIENCE));
        clients = new ClientUse(around.authoriser());
        collector = new LocalCollector(directory.led().garbage(), new LocalReplicas(conscience), this::openReads,
                clients::isRecent,
                around.clock());
        LocalNode local = new LocalNode(settings, directory, conscience, reads, around.remote(),
                directory::hasRoomForBytes, threads, around.clock(), around.random());
        conscience.marked(Marks.of(directory));
        NodeId self = configuration.identity().node();
        repair = new Repair(directory, conscience, storage.policies(), self, around.clock(), around.random());

        generation = new NodeGeneration(directory, conscience, self,
                configuration.directory().resolveSibling("directory.generation"), around.clock());
        verification = new Verification(directory, conscience, repair, generation, self, services.verifyEvery(),
                around.clock());
        var encryption = new ObjectEncryption(directory, around.encryption());
        Authoriser quotas = new QuotaCheck(clients, directory, collector::stillRead);
        store = new ClusterObjectStore(local, quotas, notes, encryption);
        restoreEvents = new RestoreEvents(local, directory.texts());
        store.announceBy(restoreEvents);
        readers = remote -> new ClusterObjectStore(local.reading(remote), around.authoriser(), notes, encryption)
                .storedBytes();
        rewrites = new VersionRewrites(local, quotas, encryption);
        upkeep = new UpkeepJobs(directory.texts(), around.clock(), conscience, repair, verification,
                new Balancer(directory, conscience, storage.policies(), self, around.clock(), around.random()),
                new EncryptionJob(directory, encryption, rewrites, self, around.clock()),
                around.encryption().existing());
        localChunks = new RecalledChunks(local, () -> Verification.damagedOwners(directory),
                () -> restoreLosses().hasList());
        arriving = closing.opened(new ArrivingChunks(local, directory.stream()));
        groupBalancer = new GroupBalancer(directory, () -> Marks.conditions(conscience), services.replaceAfter());
        configuration.member().ifPresent(this::look);
        restoreLosses = new RestoreLosses(directory.texts(), configuration.directory());
        readRestoreLosses();
        sweeper = new VolumeSweeper(directory.texts());
        List<PeriodicTask> tasks = maintenance(storage);
        closing.opened(() -> PeriodicTask.drain(tasks, STOP_TIMEOUT));
        tasks.forEach(PeriodicTask::start);
        closing.opened(upkeep).start();
        closing.opened(sweeper);
        closing.opened(repair);

        salvages = closing.opened(new Salvages(directory, local, configuration.directory().resolveSibling("salvage")));
    }

    private void look(GroupMember self) {
        others = Optional.of(closing.opened(new OtherNodes(self, directory, conscience, readBuffers, clients)));
        closing.opened(PeriodicTask.diskBound("balance groups", GROUPS_EVERY, groupBalancer::run).start());
        closing.opened(PeriodicTask.diskBound("move buckets", GROUPS_EVERY, directory.groups().moves()::run).start());
    }

    private Map<ChunkReplica, Long> openReads() throws IOException {
        return others.isPresent() ? others.get().reads(reads) : reads.files();
    }

    /** Makes this standalone node the first member of a cluster. */
    public void found(GroupMember self) throws IOException {
        directory.found(self);
        look(self);
    }

    /** Returns the handler of requests from other nodes. */
    public NodeCall.Service service() {
        NodeCall.Service ofDirectory = directory.service();
        NodeCall.Service ofChunks = new ChunkService(conscience.own());
        return call -> {
            if (call.path().startsWith(ChunkService.PATH)) {
                ofChunks.serve(call);
            } else if (call.path().equals(OtherNodes.FACTS)) {
                OtherNodes.tellFacts(call, conscience);
            } else if (call.path().equals(OtherNodes.FOR_LEADER)) {
                OtherNodes.tellLeader(call, conscience, clients, others.map(OtherNodes::news).orElse(""));
            } else if (call.path().equals(OtherNodes.READS)) {
                OtherNodes.tellReads(call, directory, reads);
            } else {
                ofDirectory.serve(call);
            }
        };
    }

    private PeriodicTask onLeader(String name, Duration interval, PeriodicTask.Work work) {
        return PeriodicTask.diskBound(name, interval, work.onlyIf(directory::leads));
    }

    /** Defines a task that each leader of a group runs for its own buckets. */
    private PeriodicTask onGroupLeaders(String name, Duration interval, PeriodicTask.Work work) {
        return PeriodicTask.diskBound(name, interval, work.onlyIf(directory::leadsAny));
    }

    public RestoreEvents restoreEvents() {
        return restoreEvents;
    }

    public ReadNotes readNotes() {
        return notes;
    }

    /** The tasks may overlap: only the sweep walks the volumes, and it must not delay the rest. */
    private List<PeriodicTask> maintenance(ClusterConfiguration.Storage storage) {
        return List.of(PeriodicTask.diskBound("note reads", NOTES_EVERY, () -> notes.flush(directory)),
                PeriodicTask.diskBound("announce restores", NOTES_EVERY, () -> {
                    if (directory.leads()) {
                        restoreEvents.announce();
                    } else {
                        restoreEvents.count();
                    }
                }),
                onLeader("index chunks", INDEX_EVERY, repair::indexBuckets),
                onGroupLeaders("collect garbage", COLLECT_EVERY, collector::run),
                PeriodicTask.diskBound("replace damaged copies", DOUBTS_EVERY, verification::lookAtDoubts),
                PeriodicTask.diskBound("detect a revert", GENERATION_EVERY, () -> {
                    if (directory.groups().hasPeers() && generation.advance()) {
                        upkeep.wake(Verification.NAME);
                    }
                }),
                onLeader("forget old damage", FORGET_EVERY, verification::forgetOldDamage),
                onLeader("drive containers on", DRIVE_ON_EVERY, directory::driveOn),
                PeriodicTask.diskBound("keep room for deletes", KEEP_ROOM_EVERY, directory::keepRoom),
                onLeader("bound change logs", BOUND_LOGS_EVERY,
                        () -> directory.boundChangeLogs(storage.keptChanges())),
                onGroupLeaders("abort idle uploads", IDLE_UPLOADS_EVERY,
                        () -> directory.led().abortIdleUploads(storage.idleUploads())),
                onGroupLeaders("trim operations", TRIM_EVERY, directory.led()::trimOperations),
                PeriodicTask.diskBound("share restore losses", RESTORE_LOSSES_EVERY, () -> {
                    restoreLosses.publishIfMissing();
                    readRestoreLosses();
                }),
                PeriodicTask.diskBound("sweep orphans", SWEEP_EVERY, () -> sweeper.run(conscience.own(),
                        new OrphanSweep(directory, storage.orphanAge(), restoreLosses.mark().map(RestoredMark::at)))));
    }

    private void readRestoreLosses() throws IOException {
        restoreLosses.mark().map(RestoredMark::lost).ifPresent(conscience::restoredWithout);
    }

    public RestoreLosses restoreLosses() {
        return restoreLosses;
    }

    /** Installs the functions on GET and PUT. Call it before a front end opens its port. */
    public void filterBy(ObjectFilters filters) {
        store.filterBy(filters);
    }

    /** Installs the cache for clients' reads from far targets, which closes with the node. */
    public ReadCache openCache(Path folder, long size, LongSupplier freeSpace) {
        ReadCache cache = closing.opened(new ReadCache(folder, size, freeSpace, directory, directory.changeLog()));
        store.cacheIn(cache);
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

    public boolean isInUse() {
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
    public Verification verification() {
        return verification;
    }

    /** Sets or clears an operator's mark on a node or volume. */
    public void mark(String id, Optional<Mark> mark) throws ObjectStoreException {
        Marks.set(directory, id, mark);
        conscience.marked(Marks.of(directory));
    }

    /** The volumes and their scores. */
    public Conscience conscience() {
        return conscience;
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
        closing.close();
    }

    /** Closes resources in reverse order of opening, and continues after a failure. */
    static final class Closing implements AutoCloseable {
        private static final Logger LOG = LoggerFactory.getLogger(Closing.class);

        private final Deque<AutoCloseable> opened = new ArrayDeque<>();

        <T extends AutoCloseable> T opened(T part) {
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
