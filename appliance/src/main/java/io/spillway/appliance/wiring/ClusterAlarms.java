package io.spillway.appliance.wiring;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmNotice;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.membership.ClusterMembership;
import io.spillway.notifications.alert.Alerts;
import io.spillway.tiering.alarm.ActiveAlarms;
import io.spillway.tiering.status.TierStatistics;

/** Connects alerts to the alarms and the membership of this node. */
final class ClusterAlarms implements Alerts.Source {
    /** Counting objects scans the metadata, and only the alarms about lost objects and outages need it. */
    private static final Duration RECOUNT_INTERVAL = Duration.ofHours(1);

    private final ClusterMembership membership;
    private final NodeIdentity identity;
    private final Supplier<URI> adminUri;
    private final Supplier<ClusterView> view;
    private final ActiveAlarms active;
    private final TierStatistics tierStatistics;
    private final Clock clock;
    private Optional<TierStatistics.Count> tierCount = Optional.empty();
    private boolean outage;

    ClusterAlarms(ClusterMembership membership, NodeIdentity identity, Supplier<URI> adminUri,
            Supplier<ClusterView> view,
            ActiveAlarms active,
            TierStatistics tierStatistics, Clock clock) {
        this.membership = membership;
        this.identity = identity;
        this.adminUri = adminUri;
        this.view = view;
        this.active = active;
        this.tierStatistics = tierStatistics;
        this.clock = clock;
    }

    @Override
    public Optional<List<AlarmNotice>> alarms() throws ObjectStoreException {
        if (!membership.cluster().directory().isLeader()) {
            return Optional.empty();
        }
        if (outage || tierStatistics.mayCountLostObjects()
                || tierCount.filter(last -> last.at().plus(RECOUNT_INTERVAL).isAfter(clock.instant())).isEmpty()) {
            tierCount = tierStatistics.latest();
        }
        List<AlarmNotice> notices = active.list(view.get().status(), tierCount);
        outage = notices.stream().anyMatch(notice -> ActiveAlarms.target(notice.alarm()).isPresent());
        return Optional.of(notices);
    }

    /** The reachable node with the lowest ID reports, unless it is copying the metadata. */
    @Override
    public Optional<AlarmNotice> lostQuorum() {
        NodeId self = identity.node();
        var nodes = membership.nodes();
        Groups groups = membership.cluster().directory().groups();
        List<NodeId> answering = nodes.stream().filter(node -> node.answers() || node.node().equals(self))
                .map(ClusterMembership.NodeState::node).toList();
        List<String> reachable = answering.stream().filter(node -> !groups.isCopyingRoot(node)).map(NodeId::toString)
                .sorted().toList();
        GroupMap map = groups.map();
        if (!map.exists() || map.tolerableNodeFailures(map.group(GroupMap.ROOT_GROUP), reachable::contains) >= 0
                || reachable.indexOf(self.toString()) != 0) {
            return Optional.empty();
        }
        return Optional.of(new Alarm(AlarmKind.CLUSTER_QUORUM.of(),
                "This node reaches only " + answering.size() + " of " + nodes.size() + " nodes"
                        + (answering.size() > reachable.size()
                                ? ", and a node does not vote while it copies the metadata"
                                : "")
                        + ", so "
                        + (map.groups().size() > 1
                                ? "it stops serving within five minutes"
                                : "it can neither read nor write")
                        + ". Start the others or repair the network."
                        + " If they are lost: spillway cluster recover",
                clock.instant(), 1)).map(AlarmNotice::of);
    }

    @Override
    public boolean isIdle(String channel) {
        return new SyncRecord(membership.cluster().directory(), NamespaceName.DEFAULT).isIdle(StateKind.ALERT_CHANNELS,
                channel);
    }

    @Override
    public String origin() {
        return hostName() + " (node " + identity.node() + " of cluster " + identity.cluster() + ")";
    }

    @Override
    public URI dashboard() {
        return URI.create(adminUri.get().toString().replaceFirst("//(0\\.0\\.0\\.0|\\[::]):", "//" + hostName() + ":"));
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException _) {
            return System.getenv().getOrDefault("HOSTNAME", "localhost");
        }
    }
}
