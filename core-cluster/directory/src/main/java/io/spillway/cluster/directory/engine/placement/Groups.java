package io.spillway.cluster.directory.engine.placement;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.offline.ForcedQuorum;
import io.spillway.cluster.directory.engine.protocol.LeaderCalls;
import io.spillway.cluster.directory.engine.protocol.NodeCalls;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.engine.replica.ReadBarrier;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.rebuild.RestoreLosses;
import io.spillway.cluster.directory.topology.BucketHome;
import io.spillway.cluster.directory.topology.BucketLoad;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Group;
import io.spillway.cluster.directory.topology.GroupMap.Node;
import io.spillway.cluster.directory.topology.GroupMap.Replica;
import io.spillway.cluster.directory.topology.GroupPlanner;
import io.spillway.cluster.directory.topology.GroupSurvey;
import io.spillway.cluster.link.RefusedCall;

/**
 * The cluster's nodes and Raft groups, as membership and operators see and change them. Only the root's leader can make
 * changes.
 */
public final class Groups {
    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(2);

    private final DirectoryRouter router;
    private final RootView root;
    private final StateStore state;
    private final BucketMoves moves;
    private volatile boolean mayLead = true;
    private volatile List<NodeCalls.Report> reports = List.of();
    private volatile Set<NodeId> copyingPeers = Set.of();
    private volatile Map<NodeId, Set<Integer>> stalledPeers = Map.of();

    public Groups(DirectoryRouter router, StateStore state) {
        this.router = router;
        this.root = router.root();
        this.state = state;
        this.moves = new BucketMoves(router, this, state);
    }

    RootView root() {
        return root;
    }

    /**
     * Whether a group map is stored. Without one, every node is a member of the root, and may run the release of format
     * 23, which answers neither surveys nor calls for background work.
     */
    private boolean hasGroupMap() {
        return root.map().exists();
    }

    /** Returns whether a cluster of this size needs no group map. */
    boolean fitsRoot(int nodes) {
        return !hasGroupMap() && nodes <= GroupPlanner.GROUP_SIZE;
    }

    /** The stored map, or else one that describes the root's members. It is empty on a single node. */
    public GroupMap map() {
        return router.soleGroup().map(DirectoryGroup::members).filter(members -> !members.isEmpty()).map(peers -> {
            List<Replica> members = peers.stream().map(GroupMember::toReplica).toList();
            return new GroupMap(
                    members.stream().map(member -> new Node(member.name(), member.address(), false)).toList(),
                    List.of(new Group(GroupMap.ROOT_GROUP, 0, members, members)));
        }).orElseGet(root::map);
    }

    public List<Peer> nodes() {
        return router.soleGroup().map(DirectoryGroup::members).orElseGet(
                () -> root.map().nodes().stream().map(node -> GroupMember.toRaftPeer(node.name(), node.address()))
                        .toList());
    }

    public boolean isListed(String name) {
        return hasGroupMap()
                ? map().node(GroupMap.nodeOf(name)).isPresent()
                : nodes().stream().map(Peer::name).anyMatch(name::equals);
    }

    public int groupOf(ContainerRef bucket) {
        return root.bucketHomeOf(bucket).group();
    }

    /** The groups that this node leads, each with its Raft term. */
    public Map<Integer, Long> ledTerms() {
        return router.hosted().ledTerms();
    }

    /** Whether no other node has background work. */
    public boolean leadsAll() {
        return root.leads() && root.map().groups().stream().allMatch(group -> router.leads(group.id()));
    }

    /** Returns whether the cluster has more than one node. */
    public boolean hasPeers() {
        return !root.isAlone() && nodes().size() > 1;
    }

    /** The nodes that answer calls for background work. */
    public List<NodeId> workers() {
        return root.map().nodes().stream().map(node -> GroupMember.nodeOf(node.name())).toList();
    }

    /** The one of the {@link #workers} that leads a group. Waits for an election if need be. */
    public Optional<NodeId> workerOf(int group) throws IOException {
        return hasGroupMap() ? Optional.of(leaderOf(group)) : Optional.empty();
    }

    /**
     * Waits until background work here sees all acknowledged settings. Without a group map, it runs where they are
     * changed.
     */
    public void awaitRoot() throws ObjectStoreException.Unavailable {
        if (hasGroupMap()) {
            root.awaitCurrent(ReadBarrier.Scope.EVERYTHING);
        }
    }

    private NodeId leaderOf(int group) throws IOException {
        if (router.leads(group)) {
            return GroupMember.nodeOf(root.others().self().name());
        }
        LeaderCalls leader = root.remoteGroup(group).leaderCalls(RemoteGroup.DOWN_AFTER);
        try {
            return GroupMember.nodeOf(leader.name());
        } catch (IOException _) {
            // The failed call has started the search for the next leader.
            return GroupMember.nodeOf(leader.name());
        }
    }

    /** One leader's time in charge of a bucket. Buckets that never moved share their group's. */
    public record Tenure(int group, long term, Optional<ContainerRef> moved, long moves) {
        /** Without a group map, the root's term covers all buckets. */
        public static final Tenure OF_ROOT = new Tenure(GroupMap.ROOT_GROUP, -1, Optional.empty(), 0);
    }

    /** Returns this node's tenure as the bucket's leader, or empty if another node is responsible for it. */
    public Optional<Tenure> confirmLeadership(ContainerRef bucket) throws ObjectStoreException {
        if (!hasGroupMap()) {
            return Optional.of(Tenure.OF_ROOT);
        }
        // The read confirms the leadership with a quorum, and notices a move.
        Versioning _ = router.read(bucket, ContainerReads::versioning);
        BucketHome home = root.bucketHomeOf(bucket);
        return Optional.ofNullable(ledTerms().get(home.group()))
                .map(term -> new Tenure(home.group(), term, Optional.of(bucket).filter(_ -> home.move() > 0),
                        home.move()));
    }

    /** Tells the balancer whether this node can do a leader's work. */
    public void mayLead(boolean fit) {
        mayLead = fit;
    }

    public boolean mayLead() {
        return mayLead;
    }

    public List<BucketLoad> loads() {
        return root.namespace().groups().loads();
    }

    public BucketMoves moves() {
        return moves;
    }

    /** Queries all nodes in parallel for the state of their replicas. */
    public GroupSurvey survey() {
        Map<String, GroupSurvey.Status> replicas = new ConcurrentHashMap<>();
        Set<String> absent = ConcurrentHashMap.newKeySet();
        Queue<NodeCalls.Report> all = new ConcurrentLinkedQueue<>();
        Set<String> answered = map().nodes().stream().gather(Gatherers.mapConcurrent(GroupMap.MAX_NODES, node -> {
            try {
                NodeCalls.Report report = root.others().nodeCallsTo(node.address(), SURVEY_TIMEOUT).replicas();
                all.add(report);
                absent.addAll(report.absent());
                report.running().forEach(status -> replicas.put(status.name(), status));
                return Optional.of(node.id());
            } catch (IOException _) {
                return Optional.<String>empty();
            }
        })).flatMap(Optional::stream).collect(Collectors.toSet());
        reports = List.copyOf(all);
        return new GroupSurvey(answered, replicas, absent);
    }

    /** Surveys the nodes, or returns empty if there are no {@link #workers}. */
    public Optional<GroupSurvey> surveyWorkers() {
        return hasGroupMap() ? Optional.of(survey()) : Optional.empty();
    }

    /** What the nodes last reported to the root's leader, which surveys them every second and raises the alarms. */
    public Stream<NodeCalls.Report> reports() {
        return hasGroupMap() && root.leads() ? reports.stream() : Stream.empty();
    }

    /** The groups that may get buckets. */
    List<Integer> acceptingBuckets() {
        return root.map().groups().stream().skip(1).filter(group -> group.members().size() >= GroupPlanner.GROUP_SIZE)
                .map(Group::id).filter(id -> !root.remoteGroup(id).isDown()).toList();
    }

    /**
     * Lists a node in the group map, or changes its role. Returns false if it must join the root instead, as one of the
     * first three.
     */
    public synchronized boolean admitNode(Node node, String replaced) throws IOException {
        GroupMap stored = root.map();
        GroupMap next = map().withoutNode(GroupMap.nodeOf(replaced)).with(node);
        if (node.storageOnly() && next.nodes().stream().allMatch(Node::storageOnly)) {
            throw new RefusedCall(RefusedCall.FORBIDDEN, "at least one node must hold metadata; set cluster.role=auto");
        }
        if (!node.storageOnly() && fitsRoot(next.nodes().size())) {
            return false;
        }
        if (next.nodes().size() > GroupMap.MAX_NODES) {
            throw new RefusedCall(RefusedCall.FORBIDDEN, "a cluster has at most " + GroupMap.MAX_NODES + " nodes");
        }
        try {
            if (!replaced.isEmpty()) {
                requireRemovable(GroupMap.nodeOf(replaced));
            }
        } catch (IllegalArgumentException e) {
            throw new RefusedCall(RefusedCall.FORBIDDEN, String.valueOf(e.getMessage()));
        }
        storeGroupMap(stored, next);
        return true;
    }

    /** Joins run one at a time, because Raft rejects a second change. */
    public synchronized void join(Node node, String replaced) throws IOException {
        if (!hasGroupMap() || !admitNode(node, replaced)) {
            List<Peer> before = nodes();
            List<Peer> members = new ArrayList<>(before);
            members.removeIf(member -> member.name().equals(replaced) || member.name().equals(node.name()));
            members.add(GroupMember.toRaftPeer(node.name(), node.address()));
            root.replica().orElseThrow().log().changeMembers(before, members);
        }
    }

    public boolean holdsReplicas(NodeId node) {
        return root.map().groups().stream().anyMatch(group -> group.findReplicaOnNode(node.toString()).isPresent());
    }

    /** Takes a node out; its groups then replace it. */
    public synchronized void remove(NodeId node) throws IOException {
        if (!hasGroupMap()) {
            List<Peer> members = nodes();
            root.replica().orElseThrow().log().changeMembers(members,
                    members.stream().filter(member -> !GroupMember.nodeOf(member.name()).equals(node)).toList());
            return;
        }
        requireRemovable(node.toString());
        update(current -> current.withoutNode(node.toString()));
    }

    /** A node's certificate is revoked as soon as it leaves the map, before its groups have replaced it. */
    private void requireRemovable(String node) {
        GroupSurvey survey = survey();
        for (Group group : map().groups()) {
            if (survey.tolerableNodeFailures(group) <= 0 && group.members().stream()
                    .anyMatch(member -> member.node().equals(node) && survey.isRunning(member))) {
                throw new IllegalArgumentException("metadata group " + group.id()
                        + " cannot spare node " + node + " now; run: spillway node decommission " + node);
            }
        }

    }

    /**
     * Continues a group from its last member, or empty if it has none. Writes that only the lost members had are gone.
     * Those members' nodes must have been removed, which revokes their certificates.
     */
    public synchronized void recoverLostQuorum(int id) throws IOException {
        GroupMap map = root.map();
        Group group = map.group(id);
        GroupSurvey survey = survey();
        if (id == GroupMap.ROOT_GROUP || survey.tolerableNodeFailures(group) >= 0 || survey.leader(group).isPresent()) {
            throw new IllegalArgumentException("group " + id + " has a quorum, and needs no recovery");
        }
        for (Replica replica : group.replicas()) {
            if (map.node(replica.node()).isPresent() && !survey.nodes().contains(replica.node())) {
                throw new IllegalArgumentException("node " + replica.node() + " is a member of group " + id
                        + " and may return. Start it, which loses nothing, or run: spillway node remove "
                        + replica.node());
            }
        }
        for (Replica member : group.members()) {
            if (map.node(member.node()).isPresent() && !survey.isRunning(member)
                    && !survey.absent().contains(member.name())) {
                throw new IllegalArgumentException("node " + member.node() + " has files of group " + id
                        + " that it has not opened; see its log. To give them up, remove that node");
            }
        }
        Optional<Node> survivor = group.replicas().stream().flatMap(replica -> survey.of(replica).stream())
                .max(Comparator.comparingLong(GroupSurvey.Status::applied))
                .flatMap(status -> map.node(GroupMap.nodeOf(status.name())));

        try {
            // Chunks of lost writes must not be swept as orphans, and another site may be ahead now.
            new RestoreLosses(state, router.settings().folder())
                    .publishRecovery(router.clock().instant());
            for (NamespaceCommand fence : ForcedQuorum.siteFenceCommands(root.namespace())) {
                Outcome.Applied _ = router.propose(fence).applied();
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        storeGroupMap(map,
                map.with(group.recoveredBy(Replica.newOnNode(survivor.orElseGet(root.others().self()::node)))));
    }

    /** Whether this node is copying the root's metadata from another member. It does not vote meanwhile. */
    public boolean isCopyingRoot() {
        return root.replica().filter(replica -> replica.catchUp().isCopying()).isPresent();
    }

    /** Whether a node is copying the root's metadata. For another node, this is what it last reported. */
    public boolean isCopyingRoot(NodeId node) {
        return copyingPeers.contains(node)
                || isCopyingRoot() && GroupMember.nodeOf(root.others().self().name()).equals(node);
    }

    /** Sets the other nodes that answer and report that they are copying the root's metadata. */
    public void setCopyingPeers(Set<NodeId> nodes) {
        copyingPeers = Set.copyOf(nodes);
    }

    /** Returns the groups in which this node's member makes no progress. */
    public Set<Integer> stalledGroups() {
        return router.hosted().stalledGroups();
    }

    /** Returns the nodes that answer and make no progress, with their groups. Other nodes report that themselves. */
    public Map<NodeId, Set<Integer>> stalledReplicas() {
        Map<NodeId, Set<Integer>> all = new HashMap<>(stalledPeers);
        Set<Integer> own = stalledGroups();
        if (!own.isEmpty()) {
            all.put(GroupMember.nodeOf(root.others().self().name()), own);
        }
        return all;
    }

    public boolean isStalled(NodeId node, int group) {
        return stalledReplicas().getOrDefault(node, Set.of()).contains(group);
    }

    public void setStalledPeers(Map<NodeId, Set<Integer>> groupsByNode) {
        stalledPeers = Map.copyOf(groupsByNode);
    }

    /** Returns the copying members of the root if it lacks a quorum without them, and otherwise none. */
    public List<NodeId> copiesBlockingQuorum(Predicate<NodeId> reachable) {
        GroupMap map = map();
        return map.groups().stream().limit(1).filter(group -> tolerableNodeFailures(map, group, reachable) < 0)
                .flatMap(group -> group.members().stream()).map(member -> GroupMember.nodeOf(member.node()))
                .filter(this::isCopyingRoot).toList();
    }

    /** How many more nodes can fail before some group lacks a quorum; negative if one does. A stalled member still votes, but is no spare. */
    public int tolerableNodeFailures(Predicate<NodeId> reachable) {
        GroupMap map = map();
        return map.groups().stream().filter(group -> !group.forming())
                .mapToInt(group -> Math.min(tolerableNodeFailures(map, group, reachable), Math.max(0,
                        tolerableNodeFailures(map, group, reachable.and(node -> !isStalled(node, group.id()))))))
                .min().orElse(0);
    }

    private int tolerableNodeFailures(GroupMap map, Group group, Predicate<NodeId> reachable) {
        Predicate<NodeId> votes = reachable.and(node -> group.id() != GroupMap.ROOT_GROUP || !isCopyingRoot(node));
        return map.tolerableNodeFailures(group, node -> votes.test(GroupMember.nodeOf(node)));
    }

    /** Applies a change to the current map. */
    public synchronized void update(UnaryOperator<GroupMap> change) throws IOException {
        storeGroupMap(root.map(), change.apply(map()));
    }

    private void storeGroupMap(GroupMap stored, GroupMap next) throws IOException {
        if (!next.equals(stored)) {
            swapSetting(GroupMap.MAP_ROW_NAME, stored.text(), next.text());
        }
    }

    void swapSetting(String name, String expected, String value) throws IOException {
        try {
            Outcome.Applied _ = router.proposeHere(root.term(), new NamespaceCommand.SwapSetting(name, expected, value))
                    .applied();
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
