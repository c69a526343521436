package io.spillway.appliance.node;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.TransferConfiguration;
import io.spillway.appliance.node.Appliance.StartException;
import io.spillway.appliance.transfer.EngineTiering;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.appliance.wiring.ReplicatedTargets;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.text.TextFile;
import io.spillway.cluster.api.transition.SiteCopies;
import io.spillway.cluster.conscience.Conscience.VolumeScore;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.registry.SealedWebhooks;
import io.spillway.cluster.upkeep.LostVersions;
import io.spillway.notifications.Webhooks;
import io.spillway.policy.fact.PoolUse;
import io.spillway.policy.price.PriceBooks;
import io.spillway.replication.site.LocalTargets;
import io.spillway.tier.alarm.AlarmBook;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.engine.TieringPorts;
import io.spillway.tier.engine.TieringTools;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.read.CloudRemoteChunks;
import io.spillway.tier.read.ReadableTargets;
import io.spillway.tier.read.ReadableTargets.ReadableTarget;
import io.spillway.tier.run.LocalPool;
import io.spillway.tiering.TierException;
import io.spillway.tiering.backup.BackupSchedule;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.cost.CostEstimates;
import io.spillway.tiering.cost.price.BillRequest;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.keys.AccountKeys;
import io.spillway.tiering.keys.MasterKeyRotation;
import io.spillway.tiering.policy.PolicyPlans;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.recall.Recalls;
import io.spillway.tiering.status.LostObjectList;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.tiering.status.ObjectHistory;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.target.MountMonitor;
import io.spillway.tiering.target.OpenTargets;
import io.spillway.tiering.target.TargetBudget;
import io.spillway.tiering.target.TargetProviders;
import io.spillway.tiering.target.admin.Evacuations;
import io.spillway.tiering.target.admin.KeyRotation;
import io.spillway.tiering.target.admin.TargetAdministration;
import io.spillway.tiering.target.admin.TargetReferences;
import io.spillway.transfer.bucket.Tiering;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.job.JobStore;
import io.spillway.transfer.job.TransferJobs;
import io.spillway.transfer.job.Transfers;

/** Puts the tier together over a cluster that is open. */
final class TierStart {
    /** Copies of container files on their way to a target; what a crash leaves there is overwritten. */
    private static final String SCRATCH = "scratch";
    private static final String MOVED_TODAY = "moved-today";

    private final Configuration configuration;
    private final NodeIdentity identity;
    private final Clock clock;
    private final SecureRandom random;
    private final RunningParts parts;

    TierStart(Configuration configuration, NodeIdentity identity, Clock clock, SecureRandom random,
            RunningParts parts) {
        this.configuration = configuration;
        this.identity = identity;
        this.clock = clock;
        this.random = random;
        this.parts = parts;
    }

    /** What operators have given to the namespace. */
    record Registry(TargetRecords targets, PolicyRecords policies, SealedWebhooks webhooks, AccountKeys keys,
            MasterKeyRotation masterKey, JobStore transfers) {}

    /**
     * The tier, put together.
     *
     * @param engine not started yet
     */
    record Tier(ReadableTargets readable, TieringEngine engine, AdminServer.Tier routes, LocalTargets ownTargets) {}

    Tier run(ClusterNode cluster, Registry registry, SiteCopies copies) throws IOException, StartException {
        DirectoryEngine directory = cluster.directory();
        Path data = configuration.node().data();
        var connectors = new TargetProviders(data, configuration.node().volumes());
        parts.add("the look at targets' folders",
                new MountMonitor(registry.targets(), connectors, directory, cluster.conscience(), identity.node()))
                .start();
        TargetBudget budget = parts.add("what was used of targets",
                new TargetBudget(directory.texts(), identity.node(), clock));
        OpenTargets targets = parts.add("the targets", new OpenTargets(registry.targets(), connectors,
                identity.cluster(), registry.keys(), budget, clock,
                () -> directory.site().map(site -> site.id().value())));
        List<String> priceless = new ArrayList<>();
        var prices = new PriceCatalog(registry.targets(), connectors, contract(priceless),
                configuration.tier().disks());
        var policies = new PolicyRegistry(registry.policies(), registry.targets(), prices,
                configuration.s3().storageClasses(),
                configuration.store().storagePolicies().policies().keySet().stream().map(StoragePolicyName::value)
                        .collect(Collectors.toSet()),
                directory, directory.candidates(),
                () -> directory.site().map(SealedSite::name), clock);
        var transitions = parts.add("the counts of the day",
                new MeteredTransitions(directory.transitions(), data.resolve(MOVED_TODAY), clock));
        AtomicReference<ReadableTargets> atPace = new AtomicReference<>(_ -> Optional.empty());
        var ports = new TieringPorts(
                new TieringPorts.Directory(transitions, directory.candidates(), directory.metachunks(),
                        directory.garbage(), directory.expiry(), directory.remoteObjects(), directory.backups(),
                        directory.namespaceBackups(), directory.texts(), directory::time, directory.levels()),
                new TieringPorts.Store(cluster.reader(new CloudRemoteChunks(name -> atPace.get().find(name))),
                        cluster.localChunks(),
                        new LocalPool(() -> room(cluster), ClusterNode.COLLECT_EVERY), cluster::isInUse),
                targets, policies, copies,
                new TieringPorts.Node(identity.cluster(), new LeaderTurn(directory, identity.node()),
                        data.resolve(SCRATCH)));
        TieringEngine engine = parts.add("the tiering engine", new TieringEngine(ports,
                configuration.tier().engine(), new TieringTools(clock, random, Failpoints.NONE)));
        AlarmBook alarms = engine.alarmBook();
        priceless
                .forEach(why -> alarms.raise("prices", "the file of prices.contract, " + configuration.tier().contract()
                        .orElseThrow() + ", is left out: " + why + ". Correct it and restart"));
        registry.keys().damaged().forEach(file -> alarms.raise("encryption key " + file.getFileName(),
                file + " is damaged, and what is encrypted with it cannot be read; put back a good copy and restart"));
        if (registry.keys().recovery().isEmpty() && targets.anyEncrypted()) {
            alarms.raise("recovery key",
                    "its file is missing, so nothing moves to encrypted targets; put back the folder "
                            + SecretFiles.ACCOUNT_KEYS
                            + " of the data directory and restart. Only if it is lost for good: spillway"
                            + " recovery renew");
        }
        policies.frozen().forEach((policy, why) -> alarms.raise("policy " + policy, why));
        policies.lookAtEmptied(alarms);
        PolicyScheduler runs = parts.add("policy runs",
                new PolicyScheduler(engine, policies, registry.policies(), clock, directory::leads));
        runs.tellOfLastRuns();
        var turn = new ReentrantLock(true);
        PolicyPlans plans = parts.add("policy plans", new PolicyPlans(engine, policies, registry.policies(),
                directory.candidates(), directory.transitions(), prices, clock, turn));
        var census = new TierStatistics(directory, registry.keys(),
                new TierStatistics.Lost(data.resolve(LostObjectList.NAME), directory, cluster.localChunks()), clock);
        CostEstimates bills = parts.add("policy bills", new CostEstimates(policies, prices, targets, census,
                directory.candidates(), () -> room(cluster).free() / copies(cluster.conscience().nodes()), clock,
                turn));
        BackupScheduler backups = parts.add("backups", new BackupScheduler(engine, registry.targets(),
                new BackupSchedule(directory.texts(), configuration.tier().backupInterval(), clock), clock));
        backups.start();
        ReadableTargets readable = name -> targets.readable(name).map(target -> watched(engine, name, target));
        atPace.set(name -> targets.readableAtPace(name).map(target -> watched(engine, name, target)));
        TargetAdministration administration = new TargetAdministration(registry.targets(), connectors, targets,
                new TargetReferences(policies, directory.candidates(), directory.remoteObjects(),
                        directory.transitions(),
                        directory.garbage()),
                identity.cluster(), registry.keys(), directory::accounts, directory.levels());
        Webhooks webhooks = parts.add("the webhooks", new Webhooks(registry.webhooks(), directory, alarms,
                configuration.s3().region(), clock));
        return new Tier(readable, engine, new AdminServer.Tier(administration,
                new Evacuations(administration, policies, directory.candidates(), directory.remoteObjects(), engine),
                policies, registry.policies(), plans, runs,
                backups,
                new Recalls(engine, directory, directory.candidates(), directory.transitions(), prices,
                        registry.targets(), clock),
                new ObjectHistory(directory, directory.candidates(), directory.transitions(), directory.remoteObjects(),
                        policies, engine,
                        clock),
                engine, transitions, census, bills, registry.keys(),
                new KeyRotation(registry.keys(), targets, registry.targets(), registry.masterKey(),
                        directory::lockedObject),
                webhooks, transfers(cluster, registry, alarms,
                        new EngineTiering(policies, runs, engine, directory,
                                new LostVersions(directory, cluster.conscience()),
                                () -> capacity(cluster), clock))),
                new ReplicatedTargets(registry.targets(), registry.keys(),
                        new CloudRemoteChunks(name -> atPace.get().find(name)), engine));
    }

    private TransferRequests transfers(ClusterNode cluster, Registry registry, AlarmBook alarms, Tiering tiering) {
        Supplier<List<Path>> own = () -> new TargetProviders(configuration.node().data(),
                configuration.node().volumes()).ownFolders(registry.targets());
        var transfers = new Transfers(cluster.store(), cluster.imports(), tiering,
                new AllowedFolders(TransferConfiguration.IMPORT_FOLDERS, configuration.transfer().importFolders(), own),
                new AllowedFolders(TransferConfiguration.EXPORT_FOLDERS, configuration.transfer().exportFolders(), own),
                // Two jobs together take at most half of the store's write buffers.
                switch (configuration.node().profile()) {
                    case SMALL -> 16;
                    case NORMAL -> 32;
                }, clock);
        TransferJobs jobs = parts.add("imports and exports", new TransferJobs(registry.transfers(), transfers,
                cluster.directory()::leads,
                (subject, message) -> message.ifPresentOrElse(text -> alarms.raise(subject, text),
                        () -> alarms.clear(subject)),
                random));
        return new TransferRequests(jobs, transfers, cluster.directory(), registry.transfers().seal());
    }

    private Tiering.Capacity capacity(ClusterNode cluster) {
        PoolUse pool = room(cluster);
        int copies = copies(cluster.conscience().nodes());
        return new Tiering.Capacity(pool.total() / copies, pool.free() / copies);
    }

    private static ReadableTarget watched(TieringEngine engine, String name, ReadableTarget target) {
        return new ReadableTarget(target.identity(), engine.watched(name, target.reader()), target.keys(),
                Optional.of(engine.restores()));
    }

    /**
     * The text of the contract, if it is in order. Bytes matter more than prices, so a mistake in it stops no start; it is an
     * alarm until the next one.
     */
    private Optional<String> contract(List<String> problems) {
        Optional<Path> file = configuration.tier().contract();
        try {
            Optional<String> text = file.isPresent()
                    ? Optional.of(TextFile.read(file.get(), "price book"))
                    : Optional.empty();
            if (text.isPresent()) {
                PriceBooks _ = BillRequest.with(PriceBooks.ours(), text.get());
            }
            return text;
        } catch (IOException e) {
            problems.add(String.valueOf(e.getMessage()));
        } catch (TierException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }

    /** How often the disks hold each byte, as most objects are kept. */
    private int copies(int nodes) {
        StoragePolicies policies = configuration.store().storagePolicies();
        return Optional.ofNullable(policies.policies().get(policies.standard(nodes)))
                .map(policy -> policy.security().volumes())
                .orElse(1);
    }

    private static PoolUse room(ClusterNode cluster) {
        long total = 0;
        long free = 0;
        for (VolumeScore volume : cluster.conscience().scores()) {
            total += volume.status().totalBytes();
            free += volume.status().freeBytes();
        }
        return new PoolUse(total, free);
    }
}
