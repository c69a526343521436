package io.spillway.appliance.wiring;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.micronaut.context.BeanProvider;
import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.TransferConfiguration;
import io.spillway.appliance.free.FreeRequests;
import io.spillway.appliance.free.TestedRecovery;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.recovery.RecoveryTestJobs;
import io.spillway.appliance.survey.Savings;
import io.spillway.appliance.survey.SurveyJobs;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.keys.AccountKeys;
import io.spillway.policy.Rule;
import io.spillway.policy.fact.PoolUse;
import io.spillway.share.ShareJobs;
import io.spillway.share.engine.EngineDirectTargets;
import io.spillway.share.engine.EngineOffloadTargets;
import io.spillway.share.engine.EngineTiering;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.FreedSpace;
import io.spillway.share.free.NoteAdvice;
import io.spillway.share.free.OffsiteCopies;
import io.spillway.share.free.SafeLists;
import io.spillway.share.server.ShareAccess;
import io.spillway.share.smb.SmbShares;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.keys.Rehearsals;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.status.LocalCapacity;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.transfer.bucket.Tiering;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FolderList;
import io.spillway.transfer.job.JobStore;
import io.spillway.transfer.job.TransferJobs;
import io.spillway.transfer.job.Transfers;
import jakarta.inject.Singleton;

/** Assembles imports and exports. */
@Factory
final class TransferFactory {
    private final Configuration configuration;
    private final ClusterNode cluster;
    private final Clock clock;
    private final SecureRandom random;
    private final ShutdownStack shutdown;

    TransferFactory(Configuration configuration, ClusterNode cluster, Clock clock, SecureRandom random,
            ShutdownStack shutdown) {
        this.configuration = configuration;
        this.cluster = cluster;
        this.clock = clock;
        this.random = random;
        this.shutdown = shutdown;
    }

    @Singleton
    Tiering tiering(PolicyRegistry policies, PolicyScheduler scheduler, TieringEngine engine, LocalCapacity capacity,
            MeteredTransitions counters) {
        var direct = new EngineDirectTargets(policies, scheduler, engine.directUploads(), cluster.directory(),
                cluster.directory(), counters, clock);
        return new EngineTiering(policies, scheduler, engine, cluster.directory().transitions(), cluster.directory(),
                () -> {
                    PoolUse usable = capacity.usable();
                    return new Tiering.Capacity(usable.total(), usable.free());
                }, direct, new EngineOffloadTargets(direct, engine, cluster.directory().documents()), clock);
    }

    @Singleton
    TransferRequests transfers(Tiering tiering, JobStore store,
            AlarmBook alarms, FreeJobs freeJobs) {
        var transfers = new Transfers(cluster.store(), cluster.imports(), cluster.batchReads(), tiering,
                freeJobs.access().readable(), freeJobs.access().exports(),
                new ShareJobs(freeJobs, tiering.offloadTargets(), clock),
                // Two jobs together take at most half of the store's write buffers.
                switch (configuration.node().profile()) {
                    case SMALL -> 16;
                    case NORMAL -> Math.clamp(cluster.conscience().bulkWriteConcurrency(), 32, 128);
                }, clock);
        TransferJobs jobs = shutdown.add("imports and exports", new TransferJobs(store, transfers,
                new JobRunner.Host(cluster.directory().stateStore(), cluster.directory()::isLeader, clock),
                (subject, message) -> message.ifPresentOrElse(text -> alarms.raise(subject, text),
                        () -> alarms.clear(subject)),
                random));
        return new TransferRequests(jobs, freeJobs, transfers, cluster.directory(),
                configuration.node().data().resolve(NodeFolders.MASTER_KEY));
    }

    @Singleton
    Rehearsals rehearsals(NodeIdentity identity, TargetRecords targets, AccountKeys keys) {
        return new Rehearsals(identity.cluster(), targets, keys, cluster.directory().stateStore());
    }

    @Singleton
    FreeJobs freeJobs(Tiering tiering, TieringEngine engine, Rehearsals rehearsals, TargetProviders providers,
            TargetRecords targets, SmbShares smb, BeanProvider<RecoveryTestJobs> tests, NoteAdvice advice) {
        var recovery = new TestedRecovery(rehearsals, tests::get, cluster.directory().levels());
        Supplier<List<Path>> own = () -> providers.ownFolders(targets);
        var access = new ShareAccess(
                allowedFolders(TransferConfiguration.IMPORT_FOLDERS, configuration.transfer().importFolders(), own),
                allowedFolders(TransferConfiguration.FREE_FOLDERS, List.of(), own),
                allowedFolders(TransferConfiguration.EXPORT_FOLDERS, configuration.transfer().exportFolders(), own),
                smb);
        StateStore state = cluster.directory().stateStore();
        return shutdown.add("free-source jobs", new FreeJobs(cluster.store(), cluster.batchReads(), cluster.ledger(),
                cluster.directory().levels(), advice,
                bucket -> new OffsiteCopies(bucket, cluster.directory(), cluster.store(), engine, tiering,
                        recovery),
                access,
                new SafeLists(configuration.node().data().resolve("safe-lists")), new FreedSpace(state),
                new JobRunner.Host(state, cluster.directory()::isLeader, clock), random));
    }

    @Singleton
    FreeRequests freeRequests(FreeJobs jobs, TransferRequests transfers, Rehearsals rehearsals) {
        return new FreeRequests(jobs, transfers, rehearsals, cluster.directory());
    }

    @Singleton
    SurveyJobs surveys(SmbShares smb, PriceCatalog prices, TargetProviders providers, TargetRecords targets) {
        return shutdown.add("surveys", new SurveyJobs(allowedFolders(TransferConfiguration.IMPORT_FOLDERS,
                configuration.transfer().importFolders(), () -> providers.ownFolders(targets)), smb, prices::books,
                new JobRunner.Host(cluster.directory().stateStore(), cluster.directory()::isLeader, clock)));
    }

    @Singleton
    Savings savings(FreeJobs jobs, PolicyRegistry policies, PriceCatalog prices) {
        return new Savings(jobs.freed(), bucket -> cluster.directory().findContainer(bucket)
                .flatMap(entry -> policies.governingPolicy(entry.account().value(), bucket.value())).stream()
                .flatMap(version -> version.policy().rules().stream())
                .flatMap(rule -> rule.then() instanceof Rule.Action.Tier tier
                        ? Stream.of(tier.target())
                        : Stream.empty())
                .map(prices::movePrice).toList(), prices.localDiskPrice());
    }

    private AllowedFolders allowedFolders(String setting, List<Path> configured, Supplier<List<Path>> own) {
        var added = new FolderList(configuration.node().data().resolve(setting));
        return new AllowedFolders(setting, () -> added.with(configured), own);
    }
}
