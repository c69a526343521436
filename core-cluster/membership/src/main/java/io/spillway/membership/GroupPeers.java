package io.spillway.membership;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.directory.command.RemoteCalls;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.topology.GroupMap;

/** Divides background work by the leaders of the metadata groups. */
record GroupPeers(ClusterMembership membership) implements Peers {
    /** Scanning or backing up a large bucket takes hours. */
    private static final Duration CALL_TIMEOUT = Duration.ofDays(1);
    private static final int MAX_ATTEMPTS = 3;

    private Groups groups() {
        return membership.cluster().member().groups();
    }

    @Override
    public boolean isLedElsewhere(ContainerRef bucket) {
        return !membership.cluster().member().leads(bucket);
    }

    @Override
    public int groupOf(ContainerRef bucket) {
        return groups().groupOf(bucket);
    }

    @Override
    public Map<Integer, Long> ledGroups() {
        return groups().ledTerms();
    }

    @Override
    public Set<Integer> allGroups() {
        return groups().map().groups().stream().filter(group -> !group.forming()).map(GroupMap.Group::id)
                .collect(Collectors.toSet());
    }

    @Override
    public boolean leadsAll() {
        return groups().leadsAll();
    }

    @Override
    public long rootTerm() {
        return membership.term();
    }

    @Override
    public void awaitRoot() throws ObjectStoreException.Unavailable {
        groups().awaitRoot();
    }

    @Override
    public <S> Peers.Service<S> register(Class<S> calls, S own) {
        String route = "/peers/" + calls.getSimpleName();
        membership.routes().register(route, request -> RemoteCalls.serve(calls, own, request));
        return new Peers.Service<>() {
            @Override
            public <T> Optional<T> atLeader(ContainerRef bucket, Call<S, T> call) throws IOException {
                return callLeader(() -> groupOf(bucket), node -> call.on(client(node, CALL_TIMEOUT)));
            }

            @Override
            public <T> Optional<T> atRoot(Call<S, T> call) throws IOException {
                return callLeader(() -> GroupMap.ROOT_GROUP, node -> call.on(client(node, CALL_TIMEOUT)));
            }

            @Override
            public <T> List<T> atOthers(Duration timeout, Call<S, T> call) {
                return membership.routes().callPeers(groups().workers(), node -> call.on(client(node, timeout)));
            }

            @Override
            public <T> Answers<T> askAll(Duration timeout, Call<S, T> call) {
                var answers = new Answers<T>(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
                List<NodeId> _ = membership.routes().callPeers(membership.routes().otherNodes(), node -> {
                    try {
                        answers.given().put(node, call.on(client(node, timeout)));
                    } catch (IOException | UncheckedIOException e) {
                        answers.failures().put(node,
                                String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
                    }
                    return node;
                });
                return answers;
            }

            private S client(NodeId node, Duration timeout) {
                return RemoteCalls.createProxy(calls,
                        request -> membership.routes().callWhileReachable(node, route, request, timeout));
            }
        };
    }

    /** A failed call is repeated only at another leader. */
    private <T> Optional<T> callLeader(IntSupplier group, Call<NodeId, T> call) throws IOException {
        NodeId leader = groups().workerOf(group.getAsInt()).orElse(membership.self());
        for (int attempt = 1; !leader.equals(membership.self()); attempt++) {
            try {
                return Optional.of(call.on(leader));
            } catch (IOException | UncheckedIOException e) {
                NodeId failed = leader;
                leader = groups().workerOf(group.getAsInt()).orElse(membership.self());
                if (attempt == MAX_ATTEMPTS || leader.equals(failed)) {
                    throw new IOException("node " + failed + ": " + e.getMessage(), e);
                }
            }
        }
        return Optional.empty();
    }
}
