package io.spillway.cluster.directory.engine.hosting;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.container.HandoffState;
import io.spillway.cluster.directory.engine.copy.CopySources;
import io.spillway.cluster.directory.engine.copy.DirectoryCopy;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.offline.ForcedQuorum;
import io.spillway.cluster.directory.engine.protocol.OtherMembers;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.engine.storage.GroupFolders;
import io.spillway.cluster.directory.engine.storage.Staging;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Group;
import io.spillway.cluster.directory.topology.GroupMap.Replica;
import io.spillway.cluster.link.NodeAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that run on this node. They follow the group map: a wanted replica is founded or copied, and one that is
 * no longer listed is deleted.
 */
public final class HostedGroups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostedGroups.class);
    private static final Duration RECONCILE_INTERVAL = Duration.ofMillis(500);
    /** For this long after a failure, other nodes are preferred for new replicas. */
    private static final Duration SUSPECT_PERIOD = Duration.ofMinutes(10);
    /** Failures in a row after which a new replica is given up. */
    private static final int MAX_ATTEMPTS = 12;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final DirectorySettings settings;
    private final GroupFolders folders;
    private final RootView root;
    private final Clock clock;
    private final LongSupplier monotonicClock;
    private final RandomGenerator random;
    private final Map<Integer, DirectoryGroup> runningGroups = new ConcurrentSkipListMap<>();
    /** One worker thread per group, since a copy can take hours. */
    private final Map<Integer, Thread> workers = new ConcurrentHashMap<>();
    /** The members that keep their log until a new replica has joined. */
    private final Map<Integer, CopySources> logLeasesByGroup = new ConcurrentHashMap<>();
    private final Map<String, Long> absent = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> failuresByGroup = new ConcurrentHashMap<>();
    private final List<PeriodicTask> tasks;
    private volatile boolean closed;

    public HostedGroups(DirectorySettings settings, Optional<GroupMember> member, Clock clock,
            LongSupplier monotonicClock,
            RandomGenerator random) throws IOException {
        this.settings = settings;
        this.folders = new GroupFolders(settings.folder());
        this.clock = clock;
        this.monotonicClock = monotonicClock;
        this.random = random;
        this.root = new RootView(folders, member.map(OtherMembers::new), clock, monotonicClock);
        this.tasks = List.of(
                PeriodicTask.diskBound("directory-root", RECONCILE_INTERVAL,
                        () -> root.refresh(replica(GroupMap.ROOT_GROUP))),
                PeriodicTask.diskBound("directory-groups", RECONCILE_INTERVAL, this::reconcile));
        try {
            openRoot();
        } catch (IOException | RuntimeException e) {
            root.close();
            throw e;
        }
        if (member.isPresent()) {
            tasks.forEach(PeriodicTask::startNow);
        }
    }

    private void openRoot() throws IOException {
        Staging.finishInstall(settings.folder());
        List<NodeAddress> seeds = root.isAlone() ? List.of() : folders.seeds();
        if (!seeds.isEmpty() && Files.exists(settings.folder())
                && newestGeneration(seeds) > readLabelOrDefault(GroupMap.ROOT_GROUP).generation()) {
            LOG.warn("The root group was recovered without this node, which deletes its old replica");
            folders.discard(GroupMap.ROOT_GROUP);
        }
        if (seeds.isEmpty() || Files.exists(settings.folder())) {
            root.useReplica(open(GroupMap.ROOT_GROUP));
        } else {
            root.awaitCache();
        }
    }

    private int newestGeneration(List<NodeAddress> nodes) {
        return nodes.stream().gather(Gatherers.mapConcurrent(GroupMap.MAX_NODES, node -> {
            try {
                return root.others().nodeCallsTo(node.toString(), RemoteGroup.TIMEOUT).rootGeneration();
            } catch (IOException _) {
                return 0;
            }
        })).reduce(0, Math::max);
    }

    private GroupFolders.Label readLabelOrDefault(int group) throws IOException {
        return folders.readLabel(group).orElse(new GroupFolders.Label(root.others().self().name(), 0));
    }

    private DirectoryGroup open(int group) throws IOException {
        DirectoryGroup replica = DirectoryGroup.open(settings.withFolder(folders.of(group)),
                root.isAlone()
                        ? Optional.empty()
                        : Optional.of(root.others().forReplica(group, readLabelOrDefault(group).name())),
                Optional.<DirectoryGroup.Root>of(root).filter(_ -> group != GroupMap.ROOT_GROUP), clock, monotonicClock,
                random);
        if (!root.isAlone()) {
            absent.remove(replica.name());
        }
        failuresByGroup.remove(group);
        runningGroups.put(group, replica);
        if (closed) {
            stop(group);
        }
        return replica;
    }

    /** Makes a single node the first member of the root. */
    public void bootstrap(GroupMember member) throws IOException {
        if (!root.isAlone()) {
            throw new IllegalStateException("this node is a member already");
        }
        root.setOtherMembers(new OtherMembers(member));
        root.replica().orElseThrow().bootstrap(root.others());
        tasks.forEach(PeriodicTask::start);
    }

    public DirectorySettings settings() {
        return settings;
    }

    public RootView root() {
        return root;
    }

    public Optional<DirectoryGroup> replica(int group) {
        return Optional.ofNullable(runningGroups.get(group));
    }

    /** The replica on this node that takes a group's requests. */
    public Optional<DirectoryGroup> localReplica(int group) {
        return group == GroupMap.ROOT_GROUP ? root.replica() : replica(group).filter(DirectoryGroup::leads);
    }

    public Map<Integer, DirectoryGroup> all() {
        return Collections.unmodifiableMap(runningGroups);
    }

    /** The members that this node has no files of, or has failed to create. */
    public List<String> absentMembers() {
        absent.values().removeIf(since -> System.nanoTime() - since > SUSPECT_PERIOD.toNanos());
        return List.copyOf(absent.keySet());
    }

    public Map<ContainerRef, ContainerFiles.Damage> damages() {
        Map<ContainerRef, ContainerFiles.Damage> all = new HashMap<>();
        runningGroups.values().forEach(replica -> all.putAll(replica.files().containers().damages()));
        return all;
    }

    public Optional<ContainerFiles.Damage> writeBlocker() {
        return runningGroups.values().stream().flatMap(replica -> replica.writeBlocker().stream()).findFirst();
    }

    /** A folder for temporary files that each start empties. */
    public Path scratch() {
        return root.replica().isPresent() ? settings.folder() : folders.cache();
    }

    private void reconcile() throws IOException {
        GroupMap map = root.map();
        String self = root.others().self().node().id();
        if (map.node(self).filter(node -> node.name().equals(root.others().self().name())).isEmpty()) {
            return;
        }
        List<Integer> stored = folders.labelled();
        for (Group group : map.groups()) {
            Optional<Replica> own = group.findReplicaOnNode(self);
            Optional<DirectoryGroup> replica = replica(group.id());
            replica.ifPresent(open -> open.catchUp().setSeedMembers(memberAddresses(group)));
            if (!own.map(Replica::name).equals(replica.map(DirectoryGroup::name))
                    || own.isEmpty() && stored.contains(group.id())) {
                workers.compute(group.id(), (id, worker) -> worker != null && worker.isAlive()
                        ? worker
                        : Thread.ofPlatform().name("directory-group-" + id).daemon().start(() -> reconcileGroup(id,
                                self)));
            } else if (!group.changing()) {
                Optional.ofNullable(logLeasesByGroup.remove(group.id())).ifPresent(CopySources::release);
            }
        }
    }

    private void reconcileGroup(int id, String self) {
        try {
            Staging.finishInstall(folders.of(id));
            if (Files.exists(folders.of(id))
                    && root.map().group(id).findReplicaOnNode(self).map(Replica::name)
                            .equals(Optional.of(readLabelOrDefault(id).name()))) {
                if (replica(id).isEmpty()) {
                    DirectoryGroup _ = open(id);
                }
            } else if (root.catchUp()) {
                // A stale map must not create or delete anything.
                createOrDeleteReplica(root.map().group(id), self);
            }
        } catch (IOException | RuntimeException e) {
            if (!closed) {
                LOG.warn("This node's replica of metadata group {} is not ready; retrying: {}", id, e.getMessage());
                Group group = root.map().group(id);
                if (failuresByGroup.merge(id, 1, Integer::sum) % MAX_ATTEMPTS == 0) {
                    group.findReplicaOnNode(self).filter(own -> !group.members().contains(own))
                            .ifPresent(own -> absent.put(own.name(), System.nanoTime()));
                }
                boolean _ = Waits.sleep(RETRY_DELAY);
            }
        }
    }

    private void createOrDeleteReplica(Group group, String self) throws IOException {
        int id = group.id();
        Optional<Replica> own = group.findReplicaOnNode(self);
        boolean resumes = own.map(Replica::name).equals(Optional.of(readLabelOrDefault(id).name()));
        if (id == GroupMap.ROOT_GROUP && root.replica().isPresent() || resumes && Files.exists(folders.of(id))) {
            return;
        }
        stop(id);
        if (!resumes && (Files.exists(folders.of(id)) || logLeasesByGroup.containsKey(id))) {
            // The old replica may hold a lease, from joining or from a later copy.
            logLeasesByGroup.remove(id);
            new CopySources(root.others().forReplica(id, readLabelOrDefault(id).name()), memberAddresses(group),
                    () -> !closed).release();
        }
        if (own.isEmpty()) {
            folders.discard(id);
            LOG.info("This node has left metadata group {}", id);
            return;
        }
        if (group.members().contains(own.get())) {
            absent.put(own.get().name(), System.nanoTime());
            throw new IOException(folders.of(id) + " is missing; the group will replace this member");
        }
        OtherMembers others = root.others().forReplica(id, own.get().name());
        var label = new GroupFolders.Label(own.get().name(), group.generation());
        if (group.members().isEmpty()) {
            bootstrap(id, others.self());
            folders.writeLabel(id, label);
        } else {
            if (!resumes) {
                folders.discard(id);
                folders.writeLabel(id, label);
            }
            CopySources sources = new CopySources(others, memberAddresses(group), () -> !closed);
            try {
                new DirectoryCopy(sources, folders.of(id)).run();
            } finally {
                logLeasesByGroup.put(id, sources);
            }
        }
        open(id).catchUp().setSeedMembers(memberAddresses(group));
        LOG.info("This node holds a replica of metadata group {}, as member {}", id, label.name());
    }

    /** Makes this node the only member of a new group, or of one that has lost its quorum. */
    private void bootstrap(int id, GroupMember founder) throws IOException {
        Path folder = folders.of(id);
        if (folders.readLabel(id).isPresent() && Files.exists(folder)) {
            new ForcedQuorum(folder, clock).force(founder, random);
        } else {
            folders.discard(id);
            GroupFiles.open(settings.withFolder(folder), clock).close();
            ReplicatedLog.bootstrap(Files.createDirectories(folder.resolve("raft")), new LogPosition(1, 0),
                    founder.membership());
        }
        try (WorkIndex index = WorkIndex.open(folder.resolve(GroupFiles.WORK_INDEX_FILE), false)) {
            for (ContainerRef bucket : root.namespace().groups().listBucketsOfGroup(id, Optional.empty(),
                    Integer.MAX_VALUE)) {
                Path file = ContainerFiles.pathOf(folder.resolve("containers"), bucket);
                if (Files.exists(file) && root.bucketHomeOf(bucket).move() > 0) {
                    HandoffState.recover(file, root.bucketHomeOf(bucket).move());
                }
                if (!Files.exists(file) && index.fileState(bucket) != WorkIndex.FileState.MADE) {
                    // Its file went with the lost members, so it must count as damaged.
                    index.add(bucket, Optional.empty());
                }
            }
        }
    }

    private static List<NodeAddress> memberAddresses(Group group) {
        return group.members().stream().map(member -> NodeAddress.parse(member.address())).toList();
    }

    private void stop(int group) throws IOException {
        DirectoryGroup replica = runningGroups.remove(group);
        if (replica != null) {
            replica.close();
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        tasks.forEach(PeriodicTask::close);
        try (root; ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            workers.values().forEach(worker -> threads.execute(() -> joinWorker(worker)));
            runningGroups.keySet().stream().filter(group -> group != GroupMap.ROOT_GROUP)
                    .forEach(group -> threads.execute(() -> {
                        try {
                            stop(group);
                        } catch (IOException e) {
                            LOG.warn("Metadata group {} did not close cleanly; the next start replays its log", group,
                                    e);
                        }
                    }));
            stop(GroupMap.ROOT_GROUP);
        }
    }

    private static void joinWorker(Thread worker) {
        Waits.join(worker, RETRY_DELAY);
    }

    /** Returns the groups in which this node's member runs, and makes no progress. A copy is progress. */
    public Set<Integer> stalledGroups() {
        return runningGroups.entrySet().stream()
                .filter(group -> !group.getValue().catchUp().isCopying() && !group.getValue().isClosed()
                        && group.getValue().log().isStalled())
                .map(Map.Entry::getKey).collect(Collectors.toSet());
    }

    public Map<Integer, Long> ledTerms() {
        return runningGroups.entrySet().stream().filter(group -> group.getValue().leads())
                .collect(Collectors.toMap(Map.Entry::getKey, group -> group.getValue().term()));
    }
}
