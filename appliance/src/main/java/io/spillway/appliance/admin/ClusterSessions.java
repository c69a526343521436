package io.spillway.appliance.admin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.dashboard.DownloadTickets;
import io.spillway.dashboard.Sessions;
import io.spillway.dashboard.Sessions.Snapshot;
import io.spillway.membership.ClusterMembership;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the dashboard's sessions on every node. A login or logout goes to all nodes before the browser gets its answer.
 * At each heartbeat a node that has sessions also compares them with one other, which spreads their last use and
 * whatever a node has missed. Raft is not used, because the dashboard matters most when there is no quorum, and because
 * tokens must not reach a disk. A node of format level 26 lacks the route, and keeps its own sessions.
 */
public final class ClusterSessions {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSessions.class);
    private static final String ROUTE = "/dashboard/sessions";
    private static final String TICKET_ROUTE = "/dashboard/ticket";
    /** A node that has just hung delays a login by this much. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterMembership membership;
    private final Sessions sessions;
    private long heartbeats;

    private ClusterSessions(ClusterMembership membership, Sessions sessions) {
        this.membership = membership;
        this.sessions = sessions;
    }

    /** Fetches the sessions of the other nodes, and from then on shares all changes, and the tickets of downloads. */
    public static void start(ClusterMembership membership, Sessions sessions, DownloadTickets tickets) {
        membership.routes().registerText(TICKET_ROUTE, ticket -> tickets.redeemHere(ticket).orElse(""));
        tickets.onUnknownTicket(ticket -> membership.isTogether()
                ? membership.routes().collect(TICKET_ROUTE, ticket).stream().findAny()
                : Optional.empty());
        var cluster = new ClusterSessions(membership, sessions);
        membership.routes().register(ROUTE, theirs -> Cbor.encode(sessions.merge(Cbor.decode(theirs, Snapshot.class))));
        membership.onHeartbeat(cluster::compareWithNextNode);
        sessions.onChange(cluster::sendToAll);
        cluster.sendToAll(sessions.snapshot());
    }

    /** Tries every node, but waits only for those that have answered lately. */
    private void sendToAll(Snapshot own) {
        var awaited = otherNodes().stream().map(node -> {
            CompletableFuture<Void> exchanged = exchange(node, own);
            return membership.cluster().conscience().isReachable(node)
                    ? exchanged
                    : CompletableFuture.completedFuture(null);
        }).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(awaited).completeOnTimeout(null, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    private void compareWithNextNode() {
        Snapshot own = sessions.snapshot();
        List<NodeId> others = own.open().isEmpty() ? List.of() : otherNodes();
        if (!reachesMajority()) {
            sessions.markCutOff();
        } else if (others.isEmpty()) {
            sessions.markCaughtUp();
        }
        if (!others.isEmpty()) {
            var _ = exchange(others.get(Math.floorMod(heartbeats++ + membership.self().hashCode(), others.size())),
                    own);
        }
    }

    private boolean reachesMajority() {
        List<NodeId> others = otherNodes();
        return 2 * (1 + others.stream().filter(membership.cluster().conscience()::isReachable).count()) > 1
                + others.size();
    }

    private List<NodeId> otherNodes() {
        return membership.isTogether() ? membership.routes().otherNodes() : List.of();
    }

    private CompletableFuture<Void> exchange(NodeId node, Snapshot own) {
        return CompletableFuture.runAsync(() -> {
            try {
                var _ = sessions.merge(
                        Cbor.decode(membership.routes().call(node, ROUTE, Cbor.encode(own), TIMEOUT), Snapshot.class));
                if (reachesMajority()) {
                    sessions.markCaughtUp();
                }
            } catch (IOException | UncheckedIOException e) {
                LOG.debug("Node {} did not take the dashboard's sessions; a later heartbeat retries", node, e);
            }
        }, Thread::startVirtualThread);
    }
}
