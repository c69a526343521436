package io.spillway.cluster.directory.engine.protocol;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.raft.ReplicatedLog;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;

/** The client through which this member calls the other members of its group. */
public final class OtherMembers implements AutoCloseable {
    public static final String REMOVED_MESSAGE = "the other nodes have removed or replaced this one. To use this"
            + " machine again, empty its data directory and join again; \"spillway node invite\" on another"
            + " node shows how";
    /** Added to the time that the other node itself waits. */
    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(2);

    private final GroupMember self;
    /** One client per member seen since startup. */
    private final Map<NodeAddress, NodeClient> clients;
    private final int group;
    private final boolean member;

    public OtherMembers(GroupMember self) {
        this(self, GroupMap.ROOT_GROUP, true, new ConcurrentHashMap<>());
    }

    private OtherMembers(GroupMember self, int group, boolean member, Map<NodeAddress, NodeClient> clients) {
        this.self = self;
        this.group = group;
        this.member = member;
        this.clients = clients;
    }

    /** Returns the client for the named replica of a group, sharing these connections. */
    public OtherMembers forReplica(int id, String replica) {
        return new OtherMembers(self.withReplicaName(replica), id, true, clients);
    }

    /** Returns the client with which a non-member calls a group. One of its members may run on this node. */
    OtherMembers asNonMember(int id) {
        return new OtherMembers(self, id, false, clients);
    }

    public boolean isSelf(NodeAddress address) {
        return member && address.equals(self.address());
    }

    /** Addresses a path to this group. A path without the parameter is for the root. */
    public String withGroupParameter(String path) {
        return group == GroupMap.ROOT_GROUP ? path : path + (path.contains("?") ? "&" : "?") + "group=" + group;
    }

    public NodeCalls nodeCallsTo(String address, Duration timeout) {
        return RemoteCalls.createProxy(NodeCalls.class,
                request -> client(NodeAddress.parse(address)).call("POST", DirectoryProtocol.NODE_PATH, request,
                        timeout));
    }

    public GroupMember self() {
        return self;
    }

    public NodeClient client(NodeAddress address) {
        return clients.computeIfAbsent(address, there -> new NodeClient(there, self.certificates()));
    }

    /** Returns the leader's client, unless this member is the leader or knows none. */
    private Optional<NodeClient> leaderClient(ReplicatedLog log) {
        return log.leader().filter(name -> !name.equals(self.name()))
                .flatMap(log::peer)
                .map(peer -> client(GroupMember.addressOf(peer)));
    }

    /**
     * Forwards an operation to the leader.
     *
     * @param path the leader's route that handles it
     * @return empty if nothing was proposed, because there is no leader or it has stepped down
     * @throws IOException if no response arrived
     */
    public Optional<Outcome> propose(ReplicatedLog log, String path, Operation operation, Duration timeout)
            throws IOException {
        Optional<NodeClient> leader = leaderClient(log);
        if (leader.isEmpty()) {
            return Optional.empty();
        }
        try {
            byte[] answer = leader.get().call("POST",
                    withGroupParameter(path + "?patience=" + Math.max(1, timeout.toMillis())),
                    CommandCodec.encode(operation), timeout.plus(TIMEOUT_MARGIN));
            return Optional.of(CommandCodec.decodeOutcome(answer));
        } catch (RefusedCall e) {
            if (e.status() == RefusedCall.CONFLICT) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Fetches the leader's read index, or returns empty if the leader is unknown or does not respond. */
    public Optional<ReadIndex> readIndex(ReplicatedLog log) {
        return leaderClient(log).flatMap(leader -> {
            try {
                return Optional.of(ReadIndex
                        .decode(leader.call("GET", withGroupParameter(DirectoryProtocol.READ_INDEX), new byte[0],
                                ReadIndex.TIMEOUT)));
            } catch (IOException _) {
                return Optional.empty();
            }
        });
    }

    /** Sends a request to each member in turn until the leader accepts it. */
    public NodeClient.StreamedResponse askLeader(List<NodeAddress> members, String path, Duration timeout)
            throws IOException {
        return askLeader(members, path, new byte[0], timeout);
    }

    public NodeClient.StreamedResponse askLeader(List<NodeAddress> members, String path, byte[] body, Duration timeout)
            throws IOException {
        IOException last = new ConnectException("there is no other node");
        for (NodeAddress address : members) {
            if (!isSelf(address)) {
                try {
                    return client(address).open(body.length == 0 ? "GET" : "POST", withGroupParameter(path), body,
                            timeout);
                } catch (IOException e) {
                    last = moreInformative(last, e);
                }
            }
        }
        throw last;
    }

    /** Prefers the leader's refusal to a failed transfer, and that to a member that is down, busy or not the leader. */
    public static IOException moreInformative(IOException earlier, IOException later) {
        return failurePriority(later) >= failurePriority(earlier) ? later : earlier;
    }

    private static int failurePriority(IOException failure) {
        return switch (failure) {
            case RefusedCall refused ->
                refused.status() == RefusedCall.CONFLICT || refused.status() == RefusedCall.BUSY ? 1 : 3;
            case ConnectException _ -> 0;
            default -> 2;
        };
    }

    /** Returns whether the other members have removed or replaced this one. */
    public boolean isRemoved(ReplicatedLog log) {
        return isRemoved(log.peers().stream().map(GroupMember::addressOf).toList());
    }

    public boolean isRemoved(List<NodeAddress> nodes) {
        try (NodeClient.StreamedResponse answer = askLeader(nodes,
                DirectoryProtocol.MEMBER_PATH + "?name=" + self.name(), TIMEOUT_MARGIN)) {
            return new String(answer.body().readAllBytes(), StandardCharsets.US_ASCII).equals("false");
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        clients.values().forEach(NodeClient::close);
    }
}
