package io.spillway.appliance.wiring;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.admin.CacheController;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.node.MachineFile;
import io.spillway.appliance.node.RestoreJobs;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.job.JobHistory;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.tiered.ReadCache;
import io.spillway.keys.AccountKeys;
import io.spillway.line.pace.Ticker;
import io.spillway.membership.ClusterMembership;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.timeline.Timelines;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.MountMonitor;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetBudget;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.admin.EvacuationJobs;
import io.spillway.tiering.targets.admin.Evacuations;
import io.spillway.tiering.targets.admin.TargetAdministration;
import io.spillway.tiering.targets.admin.TargetForks;
import io.spillway.tiering.targets.admin.TargetReferences;
import io.spillway.tiering.targets.admin.TargetTables;
import jakarta.inject.Singleton;

/** Assembles the targets and their administration. */
@Factory
final class TargetFactory {
    private final Configuration configuration;
    private final NodeIdentity identity;
    private final ClusterNode cluster;
    private final Clock clock;
    private final ShutdownStack shutdown;
    private final DirectoryEngine directory;

    TargetFactory(Configuration configuration, NodeIdentity identity, ClusterNode cluster, Clock clock,
            ShutdownStack shutdown) {
        this.configuration = configuration;
        this.identity = identity;
        this.cluster = cluster;
        this.clock = clock;
        this.shutdown = shutdown;
        this.directory = cluster.directory();
    }

    @Singleton
    ReadCache readCache(AccountKeys keys, ClusterMembership membership) {
        Path data = configuration.node().data();
        ReadCache cache = cluster.openCache(data.resolve("cache"), configuration.tier().cacheSize().bytes(),
                data.toFile()::getUsableSpace);
        keys.onShred(cache::clear);
        CacheController.registerPeerRoute(membership, cache);
        return cache;
    }

    @Singleton
    TargetProviders providers() {
        return new TargetProviders(configuration.node().data(), configuration.node().volumes());
    }

    @Singleton
    MountMonitor mountMonitor(TargetRecords records, TargetProviders providers, AlarmBook alarms) {
        var monitor = shutdown.add("mount monitor",
                new MountMonitor(records, providers, directory, cluster.conscience(), identity.node(), alarms));
        monitor.start();
        return monitor;
    }

    @Singleton
    OpenTargets targets(TargetRecords records, TargetProviders providers, AccountKeys keys,
            ClusterMembership membership) throws IOException {
        var host = new Timelines.Host(identity.cluster(), directory.stateStore(), directory::awaitCurrent,
                directory::isLeader, membership.peers(), new MachineFile(configuration.node().data()), clock,
                Ticker.SYSTEM);
        var budget = shutdown.add("target budgets", new TargetBudget(directory.stateStore(), identity.node(), clock));
        membership.onHeartbeat(() -> {
            if (!directory.groups().leadsAll()) {
                budget.publish();
            }
        });
        return shutdown.add("targets",
                new OpenTargets(host, records, providers, keys, budget,
                        namespace -> directory.site(namespace).map(site -> site.id().value())));
    }

    @Singleton
    TargetAdministration administration(TargetRecords records, TargetProviders providers, OpenTargets targets,
            PolicyRegistry policies, AccountKeys keys) {
        var references = new TargetReferences(policies, directory.candidates(), directory.remoteObjects(),
                directory.transitions(), directory.garbage(), directory.stream());
        return new TargetAdministration(records, providers, targets, references, identity.cluster(), keys,
                directory::accounts);
    }

    @Singleton
    TargetForks forks(TargetRecords records, TargetAdministration administration, OpenTargets targets) {
        return new TargetForks(records, administration, targets);
    }

    @Singleton
    LineSpeeds lineSpeeds(TargetRecords records) {
        return new LineSpeeds(directory.stateStore(), records, clock);
    }

    @Singleton
    Evacuations evacuations(TargetAdministration administration, PolicyRegistry policies, TieringEngine engine) {
        return new Evacuations(administration, policies, directory.candidates(), directory.remoteObjects(), engine);
    }

    @Singleton
    EvacuationJobs evacuationJobs(Evacuations evacuations) {
        return shutdown.add("evacuations", new EvacuationJobs(evacuations,
                new JobRunner.Host(new JobHistory(directory.stateStore()), directory::isLeader,
                        clock)));
    }

    @Singleton
    RestoreJobs restoreJobs(OpenTargets targets, TargetRecords records) {
        return new RestoreJobs(directory.restoredReplica(), directory.remoteObjects(), identity, targets, records,
                new Graces(configuration.tier().garbageGrace()),
                new JobRunner.Host(directory.stateStore(), directory::isLeader, clock));
    }

    @Singleton
    TargetTables tables(TargetRecords records, TargetProviders providers, TargetAdministration administration,
            OpenTargets targets) {
        return new TargetTables(records, providers, administration, targets);
    }
}
