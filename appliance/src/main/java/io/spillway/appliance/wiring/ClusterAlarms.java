package io.spillway.appliance.wiring;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.membership.ClusterMembership;
import io.spillway.notifications.alert.Alerts;
import io.spillway.tier.alarm.Alarm;
import io.spillway.tiering.alarm.ActiveAlarms;
import io.spillway.tiering.status.TierStatistics;

/** Connects alerts to the alarms and the membership of this node. */
final class ClusterAlarms implements Alerts.Source {
    /** Counting objects scans the metadata, and only the alarm about lost objects needs it. */
    private static final Duration RECOUNT = Duration.ofHours(1);

    private final ClusterMembership membership;
    private final NodeId self;
    private final Supplier<ClusterView> view;
    private final ActiveAlarms active;
    private final TierStatistics census;
    private final Clock clock;
    private Optional<TierStatistics.Count> count = Optional.empty();

    ClusterAlarms(ClusterMembership membership, NodeId self, Supplier<ClusterView> view, ActiveAlarms active,
            TierStatistics census, Clock clock) {
        this.membership = membership;
        this.self = self;
        this.view = view;
        this.active = active;
        this.census = census;
        this.clock = clock;
    }

    @Override
    public Optional<List<Alarm>> alarms() throws ObjectStoreException {
        if (!membership.cluster().directory().leads()) {
            return Optional.empty();
        }
        if (count.filter(last -> last.at().plus(RECOUNT).isAfter(clock.instant())).isEmpty()) {
            count = census.latest();
        }
        return Optional.of(active.list(view.get().status(), count));
    }

    /** The reachable node with the lowest ID reports. */
    @Override
    public Optional<Alarm> lostQuorum() {
        var nodes = membership.nodes();
        List<String> reachable = nodes.stream().filter(node -> node.answers() || node.node().equals(self))
                .map(node -> node.node().toString()).sorted().toList();
        GroupMap map = membership.cluster().directory().groups().map();
        if (!map.exists() || map.tolerance(map.group(GroupMap.ROOT), reachable::contains) >= 0
                || reachable.indexOf(self.toString()) != 0) {
            return Optional.empty();
        }
        return Optional.of(new Alarm("cluster quorum",
                "This node reaches only " + reachable.size() + " of " + nodes.size()
                        + " nodes, so "
                        + (map.groups().size() > 1
                                ? "it stops serving within five minutes"
                                : "it can neither read nor write")
                        + ". Start the others or repair the network."
                        + " If they are lost: spillway cluster recover",
                clock.instant(), 1));
    }

    @Override
    public boolean isIdle(String channel) {
        return new SyncRecord(membership.cluster().directory(), NamespaceName.DEFAULT).isIdle(StateKind.ALERT_CHANNELS,
                channel);
    }
}
