package io.spillway.appliance.wiring;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.job.JobHistory;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.restore.RemoteRemains;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.gateway.swift.manifest.ManifestSegments;
import io.spillway.keys.AccountKeys;
import io.spillway.membership.ClusterMembership;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.engine.TieringPorts;
import io.spillway.tier.engine.TieringTools;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.protect.RollbackJobs;
import io.spillway.tier.restore.TargetRemains;
import io.spillway.tier.run.LocalPool;
import io.spillway.tiering.activity.TransferActivity;
import io.spillway.tiering.backup.BackupSchedule;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.backup.RestoreCheck;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.recall.Recalls;
import io.spillway.tiering.status.LocalCapacity;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.tiering.status.ObjectHistory;
import io.spillway.tiering.status.ServiceAlarms;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.admin.Evacuations;
import jakarta.inject.Singleton;

/** Assembles the tiering engine, backups, recalls and statistics. */
@Factory
final class TieringFactory {
    /** Copies of container files on their way to a target; what a crash leaves there is overwritten. */
    private static final String MOVED_TODAY = "moved-today";

    private final Configuration configuration;
    private final NodeIdentity identity;
    private final ClusterNode cluster;
    private final Clock clock;
    private final SecureRandom random;
    private final ShutdownStack shutdown;
    private final DirectoryEngine directory;

    TieringFactory(Configuration configuration, NodeIdentity identity, ClusterNode cluster, Clock clock,
            SecureRandom random, ShutdownStack shutdown) {
        this.configuration = configuration;
        this.identity = identity;
        this.cluster = cluster;
        this.clock = clock;
        this.random = random;
        this.shutdown = shutdown;
        this.directory = cluster.directory();
    }

    @Singleton
    LocalCapacity capacity() {
        return new LocalCapacity(cluster.conscience(), configuration.store().storagePolicies());
    }

    @Singleton
    MeteredTransitions transitions(ClusterMembership membership) {
        return shutdown.add("move counters", new MeteredTransitions(directory.transitions(),
                configuration.node().data().resolve(MOVED_TODAY), clock, membership.peers()));
    }

    @Singleton
    TieringEngine engine(OpenTargets targets, PolicyRegistry policies, MeteredTransitions transitions,
            LocalCapacity capacity, SiteReplicaVerifier copies, BackReferences above, ClusterMembership membership,
            AccountKeys keys)
            throws IOException {
        var ports = new TieringPorts(
                directoryPorts(directory, transitions),
                new TieringPorts.Store(cluster.reader(above.backgroundReads()), cluster.localChunks(),
                        new LocalPool(capacity::raw, ClusterNode.GC_INTERVAL, capacity::overhead),
                        cluster::hasActiveClients,
                        new ManifestSegments(cluster.store(), SwiftFactory.containerNames(cluster),
                                name -> directory.findContainer(name).map(bucket -> bucket.ref())),
                        keys::destroyedIds),
                targets, policies, copies,
                new TieringPorts.Node(identity.cluster(),
                        new LeaderTerm(directory, identity.node(), membership.peers()),
                        configuration.node().data().resolve(NodeFolders.SCRATCH)),
                directoryPorts(directory.led(), directory.led().transitions()));
        var engine = new TieringEngine(ports, configuration.tier().engine(),
                new TieringTools(clock, random, Failpoints.NONE));
        shutdown.add("tiering engine", engine.loop());
        targets.checkKeys(engine.alarmBook());
        cluster.verification().setRefetch(engine.protector().copyJobs()::refetch);
        return engine;
    }

    private static TieringPorts.Directory directoryPorts(DirectoryEngine view, Transitions transitions) {
        return new TieringPorts.Directory(transitions, view.candidates(), view.metachunks(), view.garbage(),
                view.expiry(),
                view.remoteObjects(), view.backups(), view.namespaceBackups(), view.stateStore(), view::time,
                view.levels(),
                view.history(), view.history());
    }

    @Singleton
    ServiceAlarms serviceAlarms(ClusterView view, AlarmBook alarms) {
        return shutdown.add("service alarms", new ServiceAlarms(view, alarms));
    }

    @Singleton
    AlarmBook alarms(TieringEngine engine) {
        return engine.alarmBook();
    }

    @Singleton
    BackupScheduler backups(TieringEngine engine, TargetRecords targets, OpenTargets open, AccountKeys keys) {
        return shutdown.add("backup scheduler", new BackupScheduler(engine, targets,
                new BackupSchedule(directory.stateStore(), configuration.tier().backupInterval(), clock),
                new RestoreCheck(engine, open, keys, directory.stateStore()),
                directory::settingsStamp,
                new JobRunner.Host(new JobHistory(directory.stateStore()), engine::isRootLeader,
                        clock)));
    }

    @Singleton
    RollbackJobs rollbacks(TieringEngine engine) {
        return shutdown.add("rollbacks",
                new RollbackJobs(directory.history(), directory.candidates(), engine.readability(),
                        cluster.rewrites()::copyAsCurrent, engine.protector().copyJobs(),
                        new JobRunner.Host(directory.stateStore(), engine::isRootLeader, clock), random));
    }

    @Singleton
    RemoteRemains.Finder remoteRemainsFinder(OpenTargets targets) {
        return (bucket, problems) -> new TargetRemains(targets, identity.cluster(), bucket, problems);
    }

    @Singleton
    Recalls recalls(TieringEngine engine, PriceCatalog prices, TargetRecords targets, LineSpeeds lines) {
        return new Recalls(engine, directory, directory.candidates(), directory.transitions(), prices, targets, lines,
                clock);
    }

    @Singleton
    TierStatistics statistics(AccountKeys keys) {
        return new TierStatistics(directoryPorts(directory, directory.transitions()), keys,
                new TierStatistics.LostObjectSources(
                        cluster.restoreLosses(), directory, cluster.localChunks()),
                clock);
    }

    @Singleton
    TransferActivity activity(ClusterMembership membership, Evacuations evacuations) {
        return new TransferActivity(membership.peers(), directory.transitions(), evacuations);
    }

    @Singleton
    ObjectHistory history(PolicyRegistry policies, TieringEngine engine, TierStatistics statistics) {
        return new ObjectHistory(directory, directory.candidates(), directory.transitions(), directory.remoteObjects(),
                directory.history(), policies, engine, statistics, clock);
    }
}
