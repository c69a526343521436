package io.spillway.appliance.wiring;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.micronaut.context.annotation.Factory;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.trigger.Dispatcher;
import io.spillway.functions.trigger.FunctionTriggers;
import io.spillway.functions.trigger.TriggerSite;
import io.spillway.membership.ClusterMembership;
import jakarta.inject.Singleton;

/** Assembles the triggers of functions, and their dispatch over the nodes. */
@Factory
final class FunctionTriggerFactory {
    private static final String INVOCATION_PATH = "/function-invocations";

    @Singleton
    FunctionTriggers triggers(Deployments deployments, Invoker invoker, ClusterNode cluster,
            ClusterMembership membership, AlarmBook alarms,
            Clock clock, ShutdownStack shutdown) {
        DirectoryEngine directory = cluster.directory();
        var site = new Site(cluster, membership.peers(), alarms);
        var dispatcher = new Dispatcher(new ClusterNodes(cluster, membership), site, deployments, invoker);
        var triggers = shutdown.add("function triggers", new FunctionTriggers(deployments,
                new FunctionTriggers.Ports(site, directory.changeLog(), directory.candidates(), directory.stateStore(),
                        dispatcher, clock)));
        membership.routes().register(INVOCATION_PATH, dispatcher::serve);
        membership.onHeartbeat(triggers::wake);
        return triggers;
    }

    record Site(ClusterNode cluster, Peers peers, AlarmBook alarms) implements TriggerSite {
        @Override
        public boolean isLeader() {
            return cluster.directory().isLeader();
        }

        @Override
        public long term() {
            return cluster.directory().term();
        }

        @Override
        public Set<NamespaceName> secondaries() {
            return cluster.directory().secondaries();
        }

        @Override
        public void awaitCurrent() throws ObjectStoreException {
            cluster.directory().awaitCurrent();
        }

        @Override
        public Optional<TriggerSite.Bucket> bucket(ContainerName name) {
            return cluster.directory().findContainer(name)
                    .map(found -> new TriggerSite.Bucket(found.ref(), found.account(), name, found.created()));
        }

        @Override
        public String leaderOf(String bucket) {
            try {
                Optional<TriggerSite.Bucket> found = bucket.isEmpty()
                        ? Optional.empty()
                        : bucket(new ContainerName(bucket));
                return found.isEmpty()
                        ? ""
                        : cluster.directory().groups().workerOf(peers.groupOf(found.get().ref())).map(NodeId::toString)
                                .orElse("");
            } catch (IOException _) {
                return "";
            }
        }

        @Override
        public boolean hasClients() {
            return cluster.hasActiveClients();
        }

        @Override
        public void alarm(AlarmSubject subject, Optional<String> message) {
            message.ifPresentOrElse(text -> alarms.raise(subject, text), () -> alarms.clear(subject));
        }
    }

    private record ClusterNodes(ClusterNode cluster, ClusterMembership membership) implements Dispatcher.Nodes {
        @Override
        public NodeId self() {
            return membership.self();
        }

        @Override
        public Map<NodeId, Integer> scores() {
            return !membership.isTogether()
                    ? Map.of()
                    : cluster.conscience().nodeScores().stream().filter(node -> !node.isSilent())
                            .collect(Collectors.toMap(Conscience.NodeScore::node, Conscience.NodeScore::readScore));
        }

        @Override
        public Set<NodeId> holders(ObjectRef object) throws ObjectStoreException {
            var bucket = cluster.directory().findContainer(object.container());
            return bucket.isEmpty()
                    ? Set.of()
                    : cluster.directory().metachunks(bucket.get().ref(), object.version().orElseThrow(), 0, 1).stream()
                            .flatMap(first -> replicas(first.location()).stream())
                            .map(file -> cluster.conscience().withCurrentNode(file).node()).collect(Collectors.toSet());
        }

        private static List<Location.ChunkReplica> replicas(Location location) {
            return switch (location) {
                case Location.Local local -> local.replicas();
                case Location.Both both -> replicas(both.near());
                case Location.Inline _,Location.Remote _ -> List.of();
            };
        }

        @Override
        public byte[] call(NodeId node, byte[] request, Duration timeout) throws IOException {
            return membership.routes().call(node, INVOCATION_PATH, request, timeout);
        }
    }
}
