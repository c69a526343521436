package io.spillway.cluster.view;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.api.view.ClusterView.ClusterStatus;
import io.spillway.cluster.api.view.ClusterView.ObjectPlacement;
import io.spillway.cluster.api.view.ClusterView.VolumeReport;
import io.spillway.cluster.chunk.ChunkVolume.VolumeStatus;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.conscience.Conscience.VolumeScore;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.container.ContainerFiles.Damage;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.port.HealthDirectory;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.placement.Placement;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.placement.StoragePolicy;
import io.spillway.cluster.salvage.SalvageStatus;
import io.spillway.cluster.upkeep.ChunkScrubber;
import io.spillway.cluster.upkeep.NodeGeneration;
import io.spillway.cluster.upkeep.Repair;
import io.spillway.cluster.upkeep.UnlistedDamage;

/** The cluster as one of its nodes sees it. */
public final class NodeView implements ClusterView {
    /** Small pages keep each read of a container's database short. */
    private static final int PAGE_SIZE = 500;
    /** The lookup gives up if the object is overwritten during this many attempts. */
    private static final int MAX_ATTEMPTS = 5;

    private final VolumeOwner identity;
    private final StoragePolicies policies;
    private final Conscience conscience;
    private final HealthDirectory directory;
    private final Repair repair;
    private final Map<Integer, Instant> stoppedSince = new ConcurrentHashMap<>();
    private final Map<NodeId, Instant> stalledSince = new ConcurrentHashMap<>();
    private volatile Optional<Instant> writesStoppedSince = Optional.empty();
    private volatile Optional<Instant> rootStoppedSince = Optional.empty();
    private final Authoriser authoriser;

    public NodeView(VolumeOwner identity, StoragePolicies policies, Conscience conscience,
            HealthDirectory directory, Repair repair, Authoriser authoriser) {
        this.identity = identity;
        this.policies = policies;
        this.conscience = conscience;
        this.directory = directory;
        this.repair = repair;
        this.authoriser = authoriser;
    }

    @Override
    public ClusterStatus status() {
        List<AccountUsage> accounts = directory.accounts().stream().map(directory::usage).flatMap(Optional::stream)
                .toList();
        Optional<Damage> standstill = directory.writeBlocker();
        return new ClusterStatus(identity.cluster(), policies.defaultForNodeCount(conscience.nodeCount()), accounts,
                conscience.scores().stream()
                        .map(this::report).sorted(Comparator.comparing(volume -> volume.volume().value())).toList(),
                conscience.nodeScores().stream()
                        .map(node -> new NodeReport(node.node(), node.writeScore(), node.readScore(), node.isSilent(),
                                Stream.concat(nodeWarnings(node.facts()).stream(), emptySlotWarnings(node.node()))
                                        .toList()))
                        .sorted(Comparator.comparing(node -> node.node().toString())).toList(),
                standstill.isEmpty(), damageReports(standstill), repair.tolerance());
    }

    private Stream<String> emptySlotWarnings(NodeId node) {
        return policies.find(policies.defaultForNodeCount(conscience.nodeCount())).stream()
                .filter(policy -> conscience.isThisNode(node) && conscience.haveAllNodesReported() && !policy.slots()
                        .isEmpty()
                        && conscience.scores().stream().noneMatch(volume -> policy.allowsVolumeSlots(volume.slots())))
                .map(policy -> "writes fail, because no volume is in a slot of the default storage policy " + policy
                        + ". Correct \"slots\" or \"storage-policies\"");
    }

    private List<String> nodeWarnings(NodeFacts node) {
        Stream<String> absent = node.absent().stream().map(folder -> "it runs without the volume at " + folder
                + ". Mount its disk and restart the node. If the disk is lost, take it out of \"volumes\" in the"
                + " configuration; its data is rebuilt from other copies");
        Stream<String> policies = node.policies().isEmpty() || node.policies().equals(this.policies.digest())
                ? Stream.empty()
                : Stream.of("its storage policies differ from those of node " + identity.node()
                        + ". Give all nodes the same \"storage-policies\" and \"storage-policy.default\", and"
                        + " restart them");
        return Stream.concat(absent, policies).toList();
    }

    private List<Alarm> damageReports(Optional<Damage> standstill) {
        return Stream.of(
                standstill.or(directory::writeBlockerOnAnyNode).stream()
                        .map(stands -> report(AlarmKind.DIRECTORY.of(), stands)),
                stoppedRoot().stream(), stoppedGroups(), stoppedWrites().stream(),
                conscience.volumes().stream().map(volume -> volume.node()).distinct()
                        .flatMap(node -> Stream.concat(NodeGeneration.report(directory, node).stream(),
                                UnlistedDamage.report(directory, node).stream())),
                faultsOfThisNode(), stalledNodes(),
                ChunkScrubber.damage(directory).entrySet().stream()
                        .map(lost -> new Alarm(AlarmKind.OBJECT.of(lost.getKey()), lost.getValue().text(),
                                lost.getValue().since(), 1)),
                repair.lastCompletedPass().filter(pass -> pass.count(Repair.LOST) > 0).stream()
                        .map(pass -> new Alarm(AlarmKind.OBJECTS_WITHOUT_COPY.of(),
                                "%,d parts of objects were lost with a node or volume"
                                        .formatted(pass.count(Repair.LOST))
                                        + ". \"spillway object lost\" names them. If the old disks still exist, bring"
                                        + " them back first;"
                                        + " otherwise put the objects again, or delete them",
                                pass.begun(), 1)),
                repair.lastCompletedPass().filter(pass -> pass.count(Repair.UNAVAILABLE) > 0).stream()
                        .map(pass -> new Alarm(AlarmKind.UNAVAILABLE_OBJECTS.of(), Plural
                                .count(pass.count(Repair.UNAVAILABLE), "chunk")
                                + " cannot be read or rebuilt until a failed disk or node returns. If a disk is"
                                + " permanently lost, run \"spillway volume abandon VOLUME\"; then \"spillway object"
                                + " lost\" names the objects",
                                pass.begun(), 1)),
                SalvageStatus.list(directory.stateStore()).stream()
                        .filter(salvage -> directory.findContainer(salvage.ref()).isPresent())
                        .map(salvage -> new Alarm(AlarmKind.BUCKET_SALVAGE.of(salvage.bucket()), salvage.summary(),
                                salvage.begun(), 1)))
                .flatMap(reports -> reports).sorted(Comparator.comparing(Alarm::subject)).toList();
    }

    @Override
    public List<Alarm> nodeAlarms() {
        return Stream
                .concat(directory.writeBlocker().stream().map(blocker -> report(AlarmKind.DIRECTORY.of(), blocker)),
                        faultsOfThisNode())
                .toList();
    }

    private Stream<Alarm> faultsOfThisNode() {
        return Stream.of(directory.clockSkewWarning().stream().map(wrong -> report(AlarmKind.CLOCK.of(), wrong)),
                directory.namespaceDamages().stream().map(damage -> report(AlarmKind.DIRECTORY.of(), damage)),
                directory.damages().entrySet().stream()
                        .map(met -> report(AlarmKind.BUCKET_DAMAGED.of(nameOf(met.getKey())), met.getValue())))
                .flatMap(alarms -> alarms);
    }

    private Stream<Alarm> stalledNodes() {
        Map<NodeId, Set<Integer>> stalled = directory.groups().stalledReplicas();
        stalledSince.keySet().retainAll(stalled.keySet());
        return stalled.entrySet().stream().map(node -> new Alarm(AlarmKind.NODE_STALLED.of(node.getKey()),
                "it does not write or apply the log of metadata group " + node.getValue().stream().sorted()
                        .map(String::valueOf).collect(Collectors.joining(", "))
                        + ", and does not count for the fault tolerance. If it stays so, restart it",
                stalledSince.computeIfAbsent(node.getKey(), _ -> directory.time()), 1));
    }

    /** A volume that an operator has locked or drains has no alarm of its own, but too many of them stop all writes. */
    private Optional<Alarm> stoppedWrites() {
        Optional<String> refusal = policies.find(policies.defaultForNodeCount(conscience.nodeCount()))
                .filter(_ -> conscience.scores().stream().anyMatch(volume -> volume.score() == 0
                        && hasOperatorMark(volume)))
                .flatMap(this::placementError);
        Instant since = writesStoppedSince.orElseGet(directory::time);
        writesStoppedSince = refusal.map(_ -> since);
        return refusal.map(why -> new Alarm(AlarmKind.WRITES.of(), why, since, 1));
    }

    private Optional<String> placementError(StoragePolicy policy) {
        try {
            var _ = new Placement(conscience, ThreadLocalRandom.current()).place(policy, Set.of());
            return Optional.empty();
        } catch (ObjectStoreException e) {
            return Optional.of("the default storage policy " + e.getMessage());
        }
    }

    /** The alarms of unreachable nodes are only warnings, and a copying member has none, because it answers. */
    private Optional<Alarm> stoppedRoot() {
        GroupMap map = directory.groups().map();
        List<NodeId> nodes = conscience.nodeScores().stream().map(node -> node.node()).toList();
        long reachable = nodes.stream().filter(conscience::isReachable).count();
        boolean lost = map.exists()
                ? map.tolerableNodeFailures(map.group(GroupMap.ROOT_GROUP),
                        node -> conscience.isReachable(GroupMember.nodeOf(node))) < 0
                : reachable < nodes.size() && 2 * reachable <= nodes.size();
        Optional<String> cause = directory.groups().copiesBlockingQuorum(conscience::isReachable).stream().findFirst()
                .map(node -> "node " + node + " does not vote until it has copied the metadata, so there is no quorum."
                        + " Start the nodes that are down, and do not remove any")
                .or(() -> Optional.of("this node reaches only " + reachable + " of " + nodes.size()
                        + " nodes. If the others are lost: spillway cluster recover").filter(_ -> lost));
        Instant since = rootStoppedSince.orElseGet(directory::time);
        rootStoppedSince = cause.map(_ -> since);
        return cause.map(why -> new Alarm(AlarmKind.CLUSTER_QUORUM.of(), why, since, 1));
    }

    private Stream<Alarm> stoppedGroups() {
        GroupMap map = directory.groups().map();
        List<Integer> stopped = map.groups().stream().skip(1).filter(group -> !group.forming()
                && map.tolerableNodeFailures(group, node -> conscience.isReachable(GroupMember.nodeOf(node))) < 0)
                .map(GroupMap.Group::id).toList();
        stoppedSince.keySet().retainAll(stopped);
        return stopped.stream().map(id -> new Alarm(AlarmKind.GROUP_QUORUM.of(id),
                "it has no quorum, so its buckets are unavailable. Start its nodes, which \"spillway cluster groups\""
                        + " names. If they are permanently lost: spillway cluster recover-group " + id,
                stoppedSince.computeIfAbsent(id, _ -> directory.time()), 1));
    }

    private static Alarm report(AlarmSubject subject, Damage damage) {
        return new Alarm(subject, damage.message(), damage.since(), damage.times());
    }

    private String nameOf(ContainerRef ref) {
        try {
            return directory.findContainer(ref).map(entry -> entry.name().value()).orElse(ref.value());
        } catch (DamagedRowException _) {
            return ref.value();
        }
    }

    private VolumeReport report(VolumeScore volume) {
        VolumeStatus status = volume.status();
        return new VolumeReport(volume.volume().node(), volume.volume().id(), volume.score(), status.totalBytes(),
                status.freeBytes(), hasOperatorMark(volume), hasOperatorMark(volume)
                        ? volume.reason()
                        : describeState(volume));
    }

    private boolean hasOperatorMark(VolumeScore volume) {
        return conscience.findMark(volume.volume().id()).or(() -> conscience.findMark(volume.volume().node()))
                .isPresent();
    }

    private String describeState(VolumeScore volume) {
        return switch (volume.status().state()) {
            case VolumeStatus.State.Serving _ when volume.status().freeBytes() == 0 ->
                "full: free space on it, or add a volume";
            case VolumeStatus.State.Serving _ when volume.score() == 0 -> volume.reason();
            case VolumeStatus.State.Serving _ when !volume.faults().isEmpty() ->
                "in service, with faults since the start: "
                        + volume.faults();
            case VolumeStatus.State.Serving _ -> "in service";
            case VolumeStatus.State.ReadOnly(String reason) -> "read-only: " + reason;
            case VolumeStatus.State.Fenced(String reason) when !conscience.isReachable(volume.volume().node()) ->
                "fenced: " + reason + ". Start its node; after ten minutes, its chunks are rebuilt on other nodes";
            case VolumeStatus.State.Fenced(String reason) -> "fenced: " + reason
                    + ". After a minute, its chunks are rebuilt on other volumes where possible. Repair the disk and"
                    + " restart, or"
                    + " if it is lost: spillway volume abandon " + volume.volume().id();
        };
    }

    @Override
    public ObjectPlacement explain(RequestContext context, ObjectRef ref) throws ObjectStoreException {
        ContainerEntry container = directory.findContainer(ref.container())
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(ref.container()));
        authoriser.authorise(context, Action.READ_OBJECT,
                new Resource.ObjectResource(container.account(), ref.container(), ref.key()));
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            ObjectVersion version = resolve(container, ref);
            List<ObjectPlacement.Metachunk> metachunks = metachunks(container, version);
            if (metachunks.size() == version.metachunks()) {
                return new ObjectPlacement(container.account(), version.stat(ref.container()),
                        versions(container, ref.key()), metachunks);
            }
        }
        throw new ObjectStoreException.Unavailable(ref + " keeps changing; try again",
                Duration.ofSeconds(1));
    }

    private ObjectVersion resolve(ContainerEntry container, ObjectRef ref) throws ObjectStoreException {
        Optional<ObjectVersion> version = ref.version().isPresent()
                ? directory.findVersionById(container.ref(), ref.key(), ref.version().get())
                : directory.findCurrentVersion(container.ref(), ref.key());
        if (version.isEmpty() && ref.version().isEmpty()
                && directory.versioning(container.ref()) == Versioning.OFF) {
            throw ObjectStoreException.NoSuchKey.withoutVersions(ref.container(), ref.key());
        }
        if (version.isEmpty()) {
            throw ref.version().isPresent()
                    ? new ObjectStoreException.NoSuchVersion(ref)
                    : new ObjectStoreException.NoSuchKey(ref.container(), ref.key(),
                            directory.findDeleteMarker(container.ref(), ref.key(), Optional.empty()));
        }
        return version.get();
    }

    /** Lists a key's versions by prefix, where the key itself sorts first. */
    private List<VersionListing.Entry> versions(ContainerEntry container, ObjectKey key) throws ObjectStoreException {
        return directory.versions(container.ref(),
                new VersionListRequest(key.value(), "", "", Optional.empty(), ObjectPlacement.MAX_VERSIONS)).entries()
                .stream()
                .filter(entry -> entry.key().equals(key)).toList();
    }

    /** Returns the version's metachunks; the list is incomplete if the version was deleted meanwhile. */
    private List<ObjectPlacement.Metachunk> metachunks(ContainerEntry container, ObjectVersion version)
            throws ObjectStoreException {
        List<ObjectPlacement.Metachunk> all = new ArrayList<>();
        long offset = 0;
        while (all.size() < version.metachunks()) {
            List<Metachunk> page = directory.metachunks(container.ref(), version.version(), offset, PAGE_SIZE);
            if (page.isEmpty()) {
                return all;
            }
            page.forEach(row -> all.add(new ObjectPlacement.Metachunk(row.offset(), row.length(), row.location(),
                    conscience.isLost(row.location()))));
            offset = page.getLast().offset() + page.getLast().length();
        }
        return all;
    }
}
