package io.spillway.appliance.wiring;

import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.micronaut.context.BeanProvider;
import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.job.JobCounts;
import io.spillway.appliance.log.Logs;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.metrics.StateMetrics;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.protect.ProtectionSurvey;
import io.spillway.appliance.recovery.RecoveryTestJobs;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.tiered.ReadCache;
import io.spillway.keys.AccountKeys;
import io.spillway.membership.ClusterMembership;
import io.spillway.notifications.Webhooks;
import io.spillway.notifications.alert.Alerts;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.share.free.FreeJobs;
import io.spillway.statistics.Statistics;
import io.spillway.statistics.Traffic;
import io.spillway.statistics.UsageLedger;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.cost.promise.Promises;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.admin.TargetAdministration;
import jakarta.inject.Singleton;

/** Assembles the Prometheus metrics and the history. */
@Factory
final class MetricsFactory {
    private static final String TRAFFIC_PATH = "/traffic";

    private final Configuration configuration;
    private final ClusterNode cluster;
    private final Clock clock;
    private final ShutdownStack shutdown;
    private final DirectoryEngine directory;

    MetricsFactory(Configuration configuration, ClusterNode cluster, Clock clock, ShutdownStack shutdown) {
        this.configuration = configuration;
        this.cluster = cluster;
        this.clock = clock;
        this.shutdown = shutdown;
        this.directory = cluster.directory();
    }

    @Singleton
    Metrics metrics(ClusterView view, TargetAdministration targets, PolicyRegistry policies, TieringEngine engine,
            MeteredTransitions moves, TierStatistics statistics, BackupScheduler backups, Webhooks webhooks,
            Alerts alerts, AccountKeys keys,
            TransferRequests transfers, FreeJobs freeJobs, Logs logs, SitePairs pairs, ReadCache cache,
            Promises promises,
            BeanProvider<JobCounts> jobs,
            BeanProvider<ProtectionSurvey> protection, BeanProvider<RecoveryTestJobs> recoveryTests) {
        return shutdown.add("metrics",
                new Metrics(new StateMetrics.Sources(view, directory.garbage(), targets, policies, engine, moves,
                        statistics, backups, webhooks, alerts, keys, transfers.jobs(), freeJobs,
                        cluster.upkeep()::progress,
                        () -> directory.isLeader() ? jobs.get().count(directory.namespaces()) : Map.of(),
                        certificateFiles(), configuration.node().data().resolve(NodeFolders.DIRECTORY), logs::dropped,
                        cluster.readNotes()::uncountedReads,
                        namespace -> pairs.find(namespace).flatMap(SitePair::lag),
                        () -> directory.isLeader()
                                ? protection.get().latest().map(ProtectionSurvey.Result::rows).orElse(List.of())
                                : List.of(),
                        directory.namespaces(),
                        directory.levels(), promises, clock)).withCache(cache)
                        .withRecoveryTests(() -> directory.isLeader() ? recoveryTests.get().lastVerdicts() : Map.of())
                        .withGroups(directory.groups(), cluster.conscience()::isReachable));
    }

    @Singleton
    Traffic traffic(ClusterMembership membership, TransferRequests transfers, MeteredTransitions moves) {
        var traffic = new Traffic(() -> transfers.jobs().imported().bytes(),
                () -> moves.sinceStart().values().stream().mapToLong(MeteredTransitions.Moves::bytes).sum());
        membership.routes().registerText(TRAFFIC_PATH, _ -> traffic.collect());
        return traffic;
    }

    @Singleton
    UsageLedger ledger(ClusterNode node) {
        return new UsageLedger(node.directory().stateStore());
    }

    @Singleton
    Statistics statistics(UsageLedger ledger, ClusterMembership membership, ClusterView view, TierStatistics census,
            PriceCatalog prices,
            SitePairs pairs) {
        return shutdown.add("statistics", new Statistics(directory.stateStore(), ledger, directory::isLeader,
                () -> membership.routes().collect(TRAFFIC_PATH, ""), view, census, prices,
                pairs.of(NamespaceName.DEFAULT)::lag, configuration.rpo(), clock));
    }

    private Map<String, Path> certificateFiles() {
        Map<String, Path> files = new TreeMap<>();
        configuration.s3().tls().ifPresent(tls -> files.put("s3", tls.certificate()));
        configuration.admin().tls().ifPresent(tls -> files.put("admin", tls.certificate()));
        return files;
    }
}
