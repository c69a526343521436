package io.spillway.appliance.wiring;

import java.time.Clock;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.ClusterConfiguration;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.registry.StoredPolicies;
import io.spillway.cluster.store.ScannerKeys;
import io.spillway.membership.ClusterMembership;
import io.spillway.membership.PendingReads;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.cost.CostEstimates;
import io.spillway.tiering.cost.price.EnteredPrices;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.cost.price.PriceContract;
import io.spillway.tiering.cost.promise.Promises;
import io.spillway.tiering.insights.Insights;
import io.spillway.tiering.policy.PolicyAlarms;
import io.spillway.tiering.policy.PolicyPlans;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.policy.RunConditions;
import io.spillway.tiering.status.LocalCapacity;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetProviders;
import jakarta.inject.Singleton;

/** Assembles policies, their runs and plans, and cost estimates. */
@Factory
final class PolicyFactory {
    /** Plans and estimates read every object, so only one runs at a time. */
    private final ReentrantLock scanLock = new ReentrantLock(true);
    private final Configuration configuration;
    private final Clock clock;
    private final ShutdownStack shutdown;
    private final DirectoryEngine directory;

    PolicyFactory(Configuration configuration, ClusterNode cluster, Clock clock, ShutdownStack shutdown) {
        this.configuration = configuration;
        this.clock = clock;
        this.shutdown = shutdown;
        this.directory = cluster.directory();
    }

    @Singleton
    PriceContract contract() {
        return PriceContract.read(configuration.tier().contract());
    }

    @Singleton
    PriceCatalog prices(TargetRecords targets, TargetProviders providers, PriceContract contract) {
        return new PriceCatalog(targets, providers,
                new EnteredPrices(directory.stateStore(), targets, clock), contract.text(),
                configuration.tier().disks());
    }

    @Singleton
    PolicyRecords records() {
        return StoredPolicies.open(directory);
    }

    @Singleton
    PolicyRegistry registry(PolicyRecords records, TargetRecords targets, PriceCatalog prices) {
        Function<NamespaceName, Set<String>> storagePolicies = namespace -> configuration.store().storagePolicies()
                .namesIn(directory.namespaces().find(namespace));
        return new PolicyRegistry(records, targets, prices, configuration.s3().storageClasses(), storagePolicies,
                directory, directory.candidates(), configuration.store().longestRetention(), clock);
    }

    @Singleton
    PolicyScheduler scheduler(TieringEngine engine, PolicyRegistry policies, PolicyRecords records,
            PriceContract contract, AlarmBook alarms, ClusterMembership membership) {
        contract.alarm().ifPresent(alarm -> alarms.raise(AlarmKind.PRICES.of(), alarm));
        policies.frozen().forEach((policy, why) -> alarms.raise(AlarmKind.POLICY_FROZEN.of(policy), why));
        var policyAlarms = new PolicyAlarms(policies, alarms);
        policyAlarms.updateEvacuationAlarms();
        var scheduler = shutdown.add("policy scheduler",
                new PolicyScheduler(engine, policies, policyAlarms, records, clock, directory::isLeader,
                        new PendingReads(membership)::flushAllNodes));
        scheduler.restoreLastRunAlarms();
        return scheduler;
    }

    @Singleton
    RunConditions conditions(TieringEngine engine, PriceCatalog prices, TierStatistics statistics, LineSpeeds lines,
            OpenTargets targets) {
        return new RunConditions(engine, prices, statistics::stored, lines, targets,
                configuration.tier().engine().upkeep(configuration.tier().backupInterval(),
                        ClusterConfiguration.Storage.DEFAULT.inlineBytes(),
                        configuration.tier().recoveryTests().every(),
                        configuration.tier().recoveryTests().bytes()));
    }

    @Singleton
    Promises promises(NodeIdentity identity, PolicyRegistry policies, PriceCatalog prices, MeteredTransitions moves,
            OpenTargets targets, TierStatistics statistics) {
        return shutdown
                .add("policy promises",
                        new Promises(directory.stateStore(), identity.node(), directory::isLeader, policies, prices,
                                new Promises.Meters(moves::byPolicy, targets::billedTraffic,
                                        target -> statistics.forPlans()
                                                .map(count -> count.of(target)).map(in -> in.bytes() + in.deadBytes())),
                                clock));
    }

    @Singleton
    PolicyPlans plans(TieringEngine engine, PolicyRegistry policies, PolicyRecords records, RunConditions conditions,
            Promises promises) {
        return shutdown.add("policy plans", new PolicyPlans(engine, policies, records, directory.candidates(),
                directory.transitions(), conditions, promises, clock, scanLock));
    }

    @Singleton
    CostEstimates estimates(PolicyRegistry policies, PriceCatalog prices, OpenTargets targets,
            RunConditions conditions, LocalCapacity capacity) {
        return shutdown.add("cost estimates", new CostEstimates(policies, prices, targets, conditions,
                directory.candidates(), () -> capacity.usable().free(), clock, scanLock));
    }

    @Singleton
    ScannerKeys scanners(ClusterNode cluster) {
        return cluster.readNotes().scanners();
    }

    @Singleton
    Insights insights() {
        return shutdown.add("insights", new Insights(directory.candidates(), clock, scanLock));
    }
}
