package io.spillway.membership;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.raft.ReplicatedLog.Peer;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.NodeClient;
import io.spillway.cluster.link.RefusedCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes that features add to the cluster port, and the calls to them on other nodes. */
public final class NodeRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRoutes.class);
    private static final Duration REACHABILITY_CHECK_INTERVAL = Duration.ofMillis(500);

    private final ClusterMembership membership;
    private final Map<String, UnaryOperator<byte[]>> handlers = new ConcurrentHashMap<>();

    NodeRoutes(ClusterMembership membership) {
        this.membership = membership;
    }

    public void register(String route, UnaryOperator<byte[]> handler) {
        handlers.put(route, handler);
    }

    public void registerText(String route, UnaryOperator<String> handler) {
        register(route,
                query -> handler.apply(new String(query, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8));
    }

    void serve(NodeCall call, NodeCall.Service otherwise) throws IOException {
        UnaryOperator<byte[]> handler = handlers.get(call.path());
        if (handler == null) {
            otherwise.serve(call);
            return;
        }
        try {
            call.respond(200, handler.apply(ClusterMembership.readBody(call)));
        } catch (UncheckedIOException e) {
            throw new RefusedCall(RefusedCall.INTERNAL_ERROR,
                    String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
        }
    }

    /** A node that is starting, or whose release lacks the route, refuses the call. */
    public byte[] call(NodeId node, String route, byte[] request, Duration timeout) throws IOException {
        NodeAddress address = membership.cluster().member().members().stream()
                .filter(member -> GroupMember.nodeOf(member.name()).equals(node)).map(GroupMember::addressOf)
                .findFirst()
                .orElseThrow(() -> new IOException("node " + node + " has left the cluster"));
        return membership.client(address).call("POST", route, request, timeout);
    }

    /** Calls a route on the leader at most once, which is this node's own handler if it leads. */
    public byte[] callLeader(String route, byte[] request, Duration timeout) throws IOException {
        return membership.cluster().member().isLeader()
                ? Objects.requireNonNull(handlers.get(route)).apply(request)
                : leaderClient().orElseThrow(() -> new IOException("the cluster has no leader now"))
                        .callAtMostOnce(route, request, timeout);
    }

    /** Ends the call before its timeout if the node falls silent. */
    byte[] callWhileReachable(NodeId node, String route, byte[] request, Duration timeout) throws IOException {
        var task = new FutureTask<>(() -> call(node, route, request, timeout));
        Thread thread = Thread.startVirtualThread(task);
        try {
            while (!thread.join(REACHABILITY_CHECK_INTERVAL)) {
                if (!membership.cluster().conscience().isReachable(node)) {
                    throw new IOException("it does not answer");
                }
            }
            return task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the call was cancelled");
        } finally {
            task.cancel(true);
        }
    }

    /** Collects the texts of this node and of all others that answer, without the empty ones. */
    public List<String> collect(String route, String query) {
        byte[] request = query.getBytes(StandardCharsets.UTF_8);
        return Stream.concat(Stream.ofNullable(handlers.get(route)).map(own -> own.apply(request)),
                callPeers(otherNodes(),
                        node -> call(node, route, request, Peers.Service.DEFAULT_TIMEOUT)).stream())
                .filter(answer -> answer.length > 0).map(answer -> new String(answer, StandardCharsets.UTF_8)).toList();
    }

    <T> List<T> callPeers(List<NodeId> nodes, Peers.Call<NodeId, T> call) {
        return nodes.stream().filter(node -> !node.equals(membership.self()))
                .gather(Gatherers.mapConcurrent(GroupMap.MAX_NODES, node -> {
                    try {
                        return Optional.of(call.on(node));
                    } catch (IOException | UncheckedIOException e) {
                        LOG.debug("Node {} does not answer", node, e);
                        return Optional.<T>empty();
                    }
                })).flatMap(Optional::stream).toList();
    }

    public List<NodeId> otherNodes() {
        return otherMembers().map(member -> GroupMember.nodeOf(member.name())).toList();
    }

    private Stream<Peer> otherMembers() {
        return membership.cluster().member().members().stream()
                .filter(member -> !GroupMember.nodeOf(member.name()).equals(membership.self()));
    }

    List<NodeClient> peerClients() {
        return otherMembers().map(GroupMember::addressOf).map(membership::client).toList();
    }

    /** Returns a client of the leader; empty if this node is the leader or there is none. */
    Optional<NodeClient> leaderClient() {
        return membership.cluster().member().leader().filter(_ -> !membership.cluster().member().isLeader())
                .flatMap(name -> otherMembers().filter(member -> member.name().equals(name)).findFirst())
                .map(GroupMember::addressOf).map(membership::client);
    }
}
