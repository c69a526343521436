package io.spillway.cluster.directory.engine.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.apply.RootFeed;
import io.spillway.cluster.directory.engine.hosting.HostedGroups;
import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.engine.placement.ContainerCreation;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.engine.placement.IncomingBucket;
import io.spillway.cluster.directory.engine.protocol.DirectoryProtocol;
import io.spillway.cluster.directory.engine.protocol.LeaderCalls;
import io.spillway.cluster.directory.engine.protocol.NodeCalls;
import io.spillway.cluster.directory.engine.replica.DirectoryGroup;
import io.spillway.cluster.directory.group.WorkQueries;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Node;
import io.spillway.cluster.directory.topology.GroupMap.Replica;
import io.spillway.cluster.directory.topology.GroupSurvey;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.RefusedCall;
import org.jspecify.annotations.Nullable;

/**
 * Answers other nodes' calls about groups, and passes the calls between members on to the addressed replica's
 * {@link DirectoryService}.
 */
public final class GroupService implements NodeCall.Service, NodeCalls {
    /** A query with a thousand of the longest keys fits many times. */
    private static final int MAX_REQUEST_BYTES = 16 << 20;
    /** Limits one response with a moving bucket's log entries to some tens of milliseconds of work. */
    private static final int MAX_ENTRIES = 500;
    private static final long MAX_BYTES = 4 << 20;

    private final HostedGroups hosted;
    private final RootView root;
    private final ContainerCreation containers;
    private final Groups groups;
    /** The cluster moves one bucket at a time. */
    private @Nullable IncomingBucket incoming;

    public GroupService(HostedGroups hosted, ContainerCreation containers, Groups groups) {
        this.hosted = hosted;
        this.root = hosted.root();
        this.containers = containers;
        this.groups = groups;
    }

    @Override
    public void serve(NodeCall call) throws IOException {
        if (!call.parameter("root-term").map(Long::parseLong).map(root::acceptsTerm).orElse(true)) {
            throw new RefusedCall(RefusedCall.FORBIDDEN, "the root group has a newer leader");
        }
        int id = call.parameter("group").map(Integer::parseInt).orElse(GroupMap.ROOT_GROUP);
        try {
            switch (call.path()) {
                case DirectoryProtocol.NODE_PATH ->
                    answer(call, request -> RemoteCalls.serve(NodeCalls.class, this, request));
                case DirectoryProtocol.LEADER_PATH, DirectoryProtocol.WORK_PATH, DirectoryProtocol.READ_PATH,
                        DirectoryProtocol.SCAN_PATH ->
                    answer(call, request -> serveAsLeader(call, request, requireReplica(id)));
                default -> new DirectoryService(requireReplica(id), containers, groups).serve(call);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause() instanceof RefusedCall refused
                    ? refused
                    : new RefusedCall(RefusedCall.INTERNAL_ERROR, String.valueOf(e.getMessage()));
        }
    }

    private static void answer(NodeCall call, RemoteCalls.Transport handler) throws RefusedCall {
        try {
            call.respond(200, handler.send(call.body().readNBytes(MAX_REQUEST_BYTES)));
        } catch (IOException e) {
            // A caller that has timed out and hung up is not worth a warning.
            throw e instanceof RefusedCall refused
                    ? refused
                    : new RefusedCall(RefusedCall.INTERNAL_ERROR, String.valueOf(e.getMessage()));
        }
    }

    private DirectoryGroup requireReplica(int id) throws RefusedCall {
        return hosted.replica(id)
                .orElseThrow(() -> new RefusedCall(RefusedCall.CONFLICT, "this node is not a member of group " + id));
    }

    private byte[] serveAsLeader(NodeCall call, byte[] request, DirectoryGroup group) throws IOException {
        if (!group.leads()) {
            throw new RefusedCall(RefusedCall.CONFLICT, "this node is not the leader");
        }
        group.confirmLeadership();
        Function<ContainerReads, byte[]> query = reads -> RemoteCalls.serve(ContainerReads.class, reads, request);
        return switch (call.path()) {
            case DirectoryProtocol.LEADER_PATH ->
                RemoteCalls.serve(LeaderCalls.class, new Leader(group, groups), request);
            case DirectoryProtocol.WORK_PATH -> RemoteCalls.serve(WorkQueries.class, group.files().index(), request);
            default -> withBucketFile(group, new ContainerRef(call.parameter("ref").orElse("")),
                    file -> call.path().equals(DirectoryProtocol.SCAN_PATH)
                            ? file.readOnNewConnection(query)
                            : file.read(query));
        };
    }

    private static <T> T withBucketFile(DirectoryGroup group, ContainerRef bucket, Function<ContainerFile, T> query)
            throws RefusedCall {
        try {
            return group.useIfServed(bucket, query);
        } catch (ObjectStoreException e) {
            throw new RefusedCall(
                    e instanceof ObjectStoreException.Damaged
                            ? DirectoryProtocol.DAMAGED_STATUS
                            : RefusedCall.INTERNAL_ERROR,
                    String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Report replicas() {
        // A replica on a failed disk counts as missing, so that it is replaced.
        return new Report(hosted.all().values().stream().filter(replica -> replica.log().acceptsProposals())
                .map(replica -> statusOf(replica, groups.mayLead())).toList(), hosted.absentMembers(), hosted.damages(),
                hosted.writeBlocker()
                        .map(stop -> new ContainerFiles.Damage(
                                "on " + root.others().self().address() + ", " + stop.message(), stop.since(), 1)));
    }

    /** @param fit whether the node can do a leader's work */
    private static GroupSurvey.Status statusOf(DirectoryGroup group, boolean fit) {
        boolean leads = group.leads();
        List<GroupMap.Replica> members = group.members().stream().map(GroupMember::toReplica).toList();
        return new GroupSurvey.Status(group.name(), group.term(), group.appliedIndex(), leads,
                fit && !group.catchUp().isCopying() && group.applier().firstSkippedIndex() == Long.MAX_VALUE
                        && group.log().acceptsProposals(),
                leads && group.log().hasStableMembers() ? members : List.of());
    }

    @Override
    public GroupSettings groupSettings() {
        return new GroupSettings(root.generation(), root.namespace().appliedIndex(),
                root.namespace().settings(GroupMap.PREFIX));
    }

    @Override
    public synchronized void unstage(Move move) {
        if (incoming != null && incoming.isFor(move)) {
            incoming.cancel();
            incoming = null;
        }
    }

    @Override
    public int rootGeneration() {
        return root.generation();
    }

    @Override
    public synchronized boolean stage(int destination, Move move, boolean frozen) throws IOException {
        IncomingBucket current = incoming;
        if (current == null || !current.isFor(move)) {
            if (current != null) {
                current.cancel();
            }
            current = new IncomingBucket(move, requireReplica(destination), root.remoteGroup(move.source()));
            incoming = current;
        }
        return current.stage(frozen);
    }

    private record Leader(DirectoryGroup group, Groups groups) implements LeaderCalls {
        @Override
        public String name() {
            return group.name();
        }

        @Override
        public long applied() {
            return group.appliedIndex();
        }

        @Override
        public Settings settings(ContainerRef bucket, long known) throws IOException {
            long version = Math.min(applied(), group.applier().settingsIndex());
            return withBucketFile(group, bucket, file -> new Settings(version, group.diskSpace().hasSpaceForInline(),
                    version == known ? Optional.empty() : Optional.of(file.read(ContainerReads::settings))));
        }

        @Override
        public Entries entries(ContainerRef bucket, long after) throws IOException {
            long end = applied();
            long reached = after;
            List<RootFeed.Entry> entries = new ArrayList<>();
            AtomicLong bytes = new AtomicLong();
            while (reached < Math.min(end, after + MAX_ENTRIES) && bytes.get() < MAX_BYTES) {
                group.log().read(++reached, (position, operations) -> {
                    var own = new RootFeed.Entry(position, operations.stream()
                            .filter(operation -> CommandCodec.decodeOperation(operation)
                                    .command() instanceof ContainerCommand command
                                    && command.container().equals(bucket))
                            .toList());
                    if (!own.operations().isEmpty()) {
                        entries.add(own);
                        bytes.addAndGet(own.size());
                    }
                });
            }
            return new Entries(entries, reached, reached >= end);
        }

        @Override
        public void changeMembers(List<Replica> expected, List<Replica> wanted) throws IOException {
            Set<String> staying = wanted.stream().map(Replica::name).collect(Collectors.toSet());
            if (staying.contains(group.name())) {
                group.log().changeMembers(toRaftPeers(expected), toRaftPeers(wanted));
            } else {
                group.handOver(member -> staying.contains(member.name()));
            }
        }

        private static List<Peer> toRaftPeers(List<Replica> replicas) {
            return replicas.stream().map(replica -> GroupMember.toRaftPeer(replica.name(), replica.address())).toList();
        }

        @Override
        public void transferLeadership(Replica to) {
            group.handOver(member -> member.name().equals(to.name()));
        }

        @Override
        public RootFeed.Update changes(long after, Duration wait) throws IOException {
            GroupMap map = group.files().namespace().groups().map();
            if (!map.exists()) {
                throw new RefusedCall(RefusedCall.NOT_FOUND, "every node of this cluster is a member of the root");
            }
            return new RootFeed.Update(group.name(), group.term(), map.group(GroupMap.ROOT_GROUP).generation(),
                    applied(),
                    group.applier().time(), group.time().passed(), group.applier().feed().entriesAfter(after, wait));
        }

        @Override
        public boolean admit(Node node, String replaced) throws IOException {
            return groups.admitNode(node, replaced);
        }
    }
}
