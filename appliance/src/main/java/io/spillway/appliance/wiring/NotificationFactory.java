package io.spillway.appliance.wiring;

import java.time.Clock;

import io.micronaut.context.BeanProvider;
import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.admin.LocalAdminApi;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.StoredAlarms;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.datadirectory.FileStateStore;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.registry.SealedWebhooks;
import io.spillway.keys.AccountKeys;
import io.spillway.membership.ClusterMembership;
import io.spillway.notifications.Webhooks;
import io.spillway.notifications.alert.Alerts;
import io.spillway.notifications.alert.ChannelStore;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.alarm.ActiveAlarms;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.admin.TargetAdministration;
import jakarta.inject.Singleton;

/** Assembles the delivery of bucket events and alerts. */
@Factory
final class NotificationFactory {
    @Singleton
    Webhooks webhooks(SealedWebhooks records, ClusterNode cluster, ClusterMembership membership, AlarmBook alarms,
            Configuration configuration,
            Clock clock, ShutdownStack shutdown) {
        return shutdown.add("webhooks",
                new Webhooks(records, cluster.directory(), alarms, configuration.s3().region(), membership.peers(),
                        clock));
    }

    @Singleton
    Alerts alerts(ChannelStore channels, ClusterMembership membership, NodeIdentity identity,
            BeanProvider<ClusterView> view, BeanProvider<LocalAdminApi> admin, TieringEngine engine,
            TargetAdministration targets, AccountKeys keys, TierStatistics census, Configuration configuration,
            Clock clock,
            ShutdownStack shutdown) {
        var active = new ActiveAlarms(engine, targets, keys, clock);
        engine.alarmCollector().setDerivedAlarms(() -> active.ofThisNode(view.get()));
        var source = new ClusterAlarms(membership, identity, () -> admin.get().address(), view::get, active, census,
                clock);
        DirectoryEngine directory = membership.cluster().directory();
        var stored = new StoredAlarms(engine.alarmBook(), directory.stateStore(),
                name -> targets.list().stream().anyMatch(target -> target.record().name().equals(name)));
        shutdown.add("stored alarms", PeriodicTask.diskBound("stored-alarms", StoredAlarms.INTERVAL, () -> {
            if (directory.isLeader() && directory.levels().has(FormatFeature.STORED_ALARMS)) {
                stored.synchronise();
            } else {
                stored.discardPendingClears();
            }
        }).startNow());
        var alerts = new Alerts(channels, directory.stateStore(),
                new FileStateStore(configuration.node().data().resolve("quorum-alerts")), source, clock);
        shutdown.add("alerts", PeriodicTask.diskBound("alerts", Alerts.CHECK_INTERVAL, alerts::check).start());
        return alerts;
    }
}
