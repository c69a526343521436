package io.spillway.appliance.wiring;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

import io.micronaut.context.ApplicationContext;
import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.free.FreeRequests;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.metrics.StateMetrics;
import io.spillway.appliance.protect.ProtectionSurvey;
import io.spillway.appliance.survey.Savings;
import io.spillway.appliance.survey.SurveyJobs;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.ClusterConfiguration;
import io.spillway.cluster.ClusterConfiguration.Storage;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedFunctions;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.chunk.VolumeOwner.VolumeIdentity;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.placement.StoragePolicies;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.cluster.store.AccountAuthoriser;
import io.spillway.cluster.store.ReadTracker;
import io.spillway.cluster.upkeep.UpkeepJobs;
import io.spillway.cluster.view.NodeView;
import io.spillway.functions.registry.FunctionCatalog;
import io.spillway.functions.trigger.FunctionTriggers;
import io.spillway.identity.IdentityAdministration;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.leak.LeakedKeys;
import io.spillway.identity.sso.SingleSignOn;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeyRotation;
import io.spillway.keys.MasterKeySource;
import io.spillway.keys.RecoveryKey;
import io.spillway.membership.ClusterMembership;
import io.spillway.notifications.Webhooks;
import io.spillway.notifications.alert.Alerts;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import io.spillway.replication.SitePair;
import io.spillway.replication.site.LocalSettings;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.ReplicationLag;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.protect.RollbackJobs;
import io.spillway.tiering.activity.TransferActivity;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.cost.CostEstimates;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.insights.Insights;
import io.spillway.tiering.policy.BackgroundScans;
import io.spillway.tiering.policy.PolicyPlans;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.recall.Recalls;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.tiering.status.ObjectHistory;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.EvacuationJobs;
import io.spillway.tiering.targets.admin.Evacuations;
import io.spillway.tiering.targets.admin.KeyRotation;
import io.spillway.tiering.targets.admin.TargetAdministration;
import io.spillway.tiering.targets.admin.TargetForks;

/** A cluster of one node in a folder and the tier over it, as the appliance puts them together, without its doors. */
public final class TierOnDisk implements AutoCloseable {
    private final AccountName account;
    private final ShutdownStack parts;
    private final ClusterNode cluster;
    public static final String PRICES = "prices.yaml";
    /** One that objects get only if somebody says so. */
    public static final String STORAGE_POLICY = "archive-disks";

    private final ApplicationContext beans;
    private final SealedAccessKeys keys;
    private final MasterKey master;
    private final Path directory;

    private final Clock clock;

    private volatile Tier routes;

    private TierOnDisk(AccountName account, ShutdownStack parts, ClusterNode cluster, ApplicationContext beans,
            SealedAccessKeys keys, MasterKey master, Clock clock, Path directory) {
        this.account = account;
        this.master = master;
        this.clock = clock;
        this.directory = directory;
        this.parts = parts;
        this.cluster = cluster;
        this.beans = beans;
        this.keys = keys;
    }

    /** Makes and opens one in a folder that is empty, or has prices in the file {@link #PRICES}. */
    public static TierOnDisk open(Path folder) throws Exception {
        TierOnDisk opened = open(folder, NodeIdentity.fresh(Clock.systemUTC()), Clock.systemUTC());
        opened.routes().runs().start();
        return opened;
    }

    /** Opens one at a time that the caller owns, again too. Policies run when they are told to. */
    public static TierOnDisk open(Path folder, NodeIdentity identity, Clock clock) throws Exception {
        return open(folder, identity, clock, Storage.DEFAULT.metachunkBytes());
    }

    /** The same, in which larger objects have several metachunks. */
    public static TierOnDisk open(Path folder, NodeIdentity identity, Clock clock, int metachunk) throws Exception {
        var settings = new Configuration.Builder().dataDirectory(folder.resolve("data").toString())
                .set("tier.release-grace=0s").set("storage-policies." + STORAGE_POLICY + "=copies(1)");
        if (Files.exists(folder.resolve(PRICES))) {
            settings.set("prices.contract=" + folder.resolve(PRICES));
        }
        Configuration configuration = settings.build();
        Storage usual = Storage.DEFAULT;
        Storage storage = new Storage(configuration.store().storagePolicies(), metachunk, usual.inlineBytes(),
                usual.garbageGrace(),
                usual.idleUploads(), usual.orphanAge(), usual.reserve(), usual.keptChanges(),
                usual.longestRetention());
        ShutdownStack parts = new ShutdownStack();
        var random = new SecureRandom();
        Path volume = folder.resolve("data/volume");
        if (!Files.exists(volume)) {
            DirectoryChunkVolume.initialise(volume,
                    new VolumeIdentity(identity.cluster(), identity.node(), new VolumeId(UUID.randomUUID())));
        }
        ApplicationContext beans = parts.add("context",
                new PartialContext(AdminServer.newContextBuilder(configuration.admin()),
                        List.of(BackReferences.class, KeyFactory.class, IdentityFactory.class, TargetFactory.class,
                                TieringFactory.class,
                                PolicyFactory.class, NotificationFactory.class, TransferFactory.class,
                                SelfServiceFactory.class, ProtectionFactory.class)));
        var membership = parts.add("membership",
                new ClusterMembership(folder.resolve("data"), identity, Optional.empty(), false, MasterKeySource.LOCAL,
                        random,
                        clock));
        List.of(configuration, identity, clock, random, parts, membership, SiteReplicaVerifier.NONE,
                MasterKeySource.LOCAL)
                .forEach(beans::registerSingleton);
        beans.start();
        ClusterNode cluster = parts.add("cluster", ClusterNode.open(
                new ClusterConfiguration(folder.resolve("data/directory"), configuration.node().volumes(),
                        new VolumeOwner(identity.cluster(), identity.node(), Set.of()), storage,
                        ClusterConfiguration.Services.DEFAULT, ClusterConfiguration.Profile.SMALL, Map.of(),
                        Optional.empty()),
                new ClusterNode.Dependencies((context, action, resource, stored) -> {
                    if (!context.access().isOperator()) {
                        new AccountAuthoriser().authorise(context, action, resource, stored);
                    }
                },
                        beans.getBean(BackReferences.class).clientReads(), clock,
                        () -> clock.millis() * 1_000_000, random)));
        var directory = cluster.directory();
        membership.joinAndServe(cluster);
        beans.registerSingleton(cluster);
        MasterKey master = beans.getBean(MasterKey.class);
        SealedAccessKeys keys = SealedAccessKeys.open(directory, directory::accessKeys, master, clock,
                "the-first-key");
        beans.registerSingleton(keys);
        List.of(MasterKeyRotation.class, PolicyScheduler.class, Webhooks.class).forEach(beans::getBean);
        beans.getBean(BackupScheduler.class).start();
        beans.getBean(TieringEngine.class).loop().start();
        return new TierOnDisk(AccountName.DEFAULT, parts, cluster, beans, keys, master, clock,
                folder.resolve("data/directory"));
    }

    /** The same as another account sees it. Close one of them only. */
    public TierOnDisk as(AccountName other) {
        return new TierOnDisk(other, parts, cluster, beans, keys, master, clock, directory);
    }

    /** Adds a folder target with the default settings, under a recovery key that is confirmed. */
    public void addFolderTarget(String name, Path folder) throws Exception {
        supplyRecoveryKey();
        var _ = routes().targets()
                .add(new TargetRequest(name, "directory", Map.of("path", folder.toString()), Map.of()));
    }

    public void supplyRecoveryKey() throws Exception {
        var _ = routes().encryption().supply(RecoveryKey.parse(SuppliedKey.TEXT));
    }

    /** The keys that its directory holds. */
    public AccessKeyRegister keys() {
        return keys;
    }

    public Quotas quotas() {
        return new Quotas(cluster.directory());
    }

    public ObjectStore store() {
        return cluster.store();
    }

    /** What the administration's routes ask. */
    public Tier routes() {
        // Micronaut remembers fewer lookups than these, and would search all bean definitions for each at every call.
        if (routes == null) {
            routes = lookUpRoutes();
        }
        return routes;
    }

    private Tier lookUpRoutes() {
        return new Tier(cluster.readNotes(), this::idleTriggers, cluster.store(), beans.getBean(SealedFunctions.class),
                beans.getBean(Authenticator.class), beans.getBean(IdentityAdministration.class),
                beans.getBean(LeakedKeys.class),
                beans.getBean(SingleSignOn.class), beans.getBean(TargetAdministration.class),
                beans.getBean(Evacuations.class),
                beans.getBean(PolicyRegistry.class), beans.getBean(PolicyRecords.class),
                beans.getBean(PolicyPlans.class), beans.getBean(PolicyScheduler.class),
                beans.getBean(BackupScheduler.class), beans.getBean(Recalls.class), beans.getBean(ObjectHistory.class),
                beans.getBean(TieringEngine.class), beans.getBean(MeteredTransitions.class),
                beans.getBean(TierStatistics.class), beans.getBean(CostEstimates.class),
                beans.getBean(PriceCatalog.class), beans.getBean(Insights.class),
                beans.getBean(AccountKeys.class), beans.getBean(KeyRotation.class), beans.getBean(Webhooks.class),
                beans.getBean(Alerts.class),
                beans.getBean(TransferRequests.class), beans.getBean(TransferActivity.class),
                beans.getBean(LineSpeeds.class), beans.getBean(RollbackJobs.class),
                beans.getBean(EvacuationJobs.class), beans.getBean(TargetForks.class), beans.getBean(SurveyJobs.class),
                beans.getBean(Savings.class),
                beans.getBean(FreeRequests.class));
    }

    /** What the routes of the tier ask. */
    public record Tier(ReadTracker reads, Supplier<FunctionTriggers> triggers, ObjectStore store,
            SealedFunctions functions,
            Authenticator credentials, IdentityAdministration identities, LeakedKeys leaks, SingleSignOn providers,
            TargetAdministration targets, Evacuations evacuations, PolicyRegistry policies,
            PolicyRecords records,
            PolicyPlans plans, PolicyScheduler runs, BackupScheduler backups,
            Recalls recalls, ObjectHistory history, TieringEngine engine, MeteredTransitions moves,
            TierStatistics census, CostEstimates bills, PriceCatalog prices, Insights insights, AccountKeys keys,
            KeyRotation encryption,
            Webhooks webhooks, Alerts alerts, TransferRequests transfers, TransferActivity activity,
            LineSpeeds lines, RollbackJobs rollbacks, EvacuationJobs emptying, TargetForks forks, SurveyJobs surveys,
            Savings savings, FreeRequests free) {}

    /** The cluster as it is, for tests that need more than a view that is made up. */
    public ClusterView view(NodeIdentity identity) {
        return new NodeView(new VolumeOwner(identity.cluster(), identity.node(), Set.of()), StoragePolicies.single(),
                cluster.conscience(), cluster.directory(), cluster.repair(), new AccountAuthoriser());
    }

    /** Metrics of this cluster, with a view that a test gives. */
    public Metrics metrics(ClusterView view) {
        Tier routes = routes();
        return new Metrics(new StateMetrics.Sources(view, cluster.directory().garbage(), routes.targets(),
                routes.policies(), routes.engine(), routes.moves(), routes.census(), routes.backups(),
                routes.webhooks(), routes.alerts(), routes.keys(), routes.transfers().jobs(), routes.free().jobs(),
                Map::of,
                () -> Map.of(List.of("backup", "done"), 1),
                Map.of("s3", Path.of("../connectors/s3-gateway/src/test/resources/tls/rsa.crt")), directory,
                () -> Map.of("requests", 0L), cluster.readNotes()::uncountedReads,
                _ -> Optional.of(new ReplicationLag(Duration.ZERO, 0, 0, 0, Optional.of(true))),
                () -> beans.getBean(ProtectionSurvey.class).latest().map(ProtectionSurvey.Result::rows)
                        .orElse(List.of()),
                cluster.directory().namespaces(),
                cluster.directory().levels(), routes.plans().costPromises(), Clock.systemUTC()))
                .withRecoveryTests(() -> Map.of("cold", true))
                .withGroups(cluster.directory().groups(), cluster.conscience()::isReachable);
    }

    /** Plans and applies a registered policy, which gives it a promise. */
    public void applyByPlan(String policy) throws Exception {
        PolicyPlans plans = routes().plans();
        var planned = plans.plan(routes().policies().newest(policy).orElseThrow().policy(),
                routes().records().activeVersion(policy).orElseThrow().text(), Optional.empty());
        while (planned.state() instanceof BackgroundScans.State.Running) {
            Thread.sleep(10);
            planned = plans.find(planned.id()).orElseThrow();
        }
        plans.apply(List.of(planned));
    }

    /** A bucket of the account. */
    public void createBucket(String name) throws Exception {
        cluster.store().createContainer(context(), new ContainerName(name), Optional.empty());
    }

    /** Makes it one of two sites, which may be told of the other one. It is closed with the node. */
    public SitePair pair(ClusterId self) {
        return parts.add("the other site", new SitePair(new SiteContext(cluster, cluster.store(),
                SealedSites.open(cluster.directory(), master), keys, beans.getBean(SealedIdentities.class),
                beans.getBean(SealedFunctions.class),
                new ReplicatedTargets(NamespaceName.DEFAULT, beans.getBean(TargetRecords.class), routes().keys(),
                        beans.getBean(BackReferences.class).backgroundReads(), routes().engine(),
                        routes().encryption()),
                LocalSettings.NONE, self, (_, _, _) -> false,
                ReplicationFactory.alarms(NamespaceName.DEFAULT, routes().engine().alarmBook()), _ -> {
                    throw new IOException("there is no other node");
                }, clock, new SecureRandom(), Duration.ofMinutes(5))));
    }

    /** Notes another site, which nobody calls. */
    public void pairWith(String site) {
        SealedSites.open(cluster.directory(), master).put(new Site(site, new ClusterId(UUID.randomUUID()),
                List.of(), new Secret("00"), Role.WRITES, 1));
    }

    public void keepVersions(String bucket) throws Exception {
        cluster.store().setVersioning(context(), new ContainerName(bucket), Versioning.ENABLED);
    }

    /** The rules by which a bucket tells webhooks of events. */
    public void tell(String bucket, List<NotificationRule> rules) throws Exception {
        cluster.store().setNotifications(context(), new ContainerName(bucket), rules);
    }

    private FunctionTriggers idleTriggers() {
        return new FunctionTriggerFactory().triggers(new FunctionCatalog(beans.getBean(SealedFunctions.class)),
                (_, _, _, _) -> {
                    throw new AssertionError("these tests deploy no function");
                }, cluster, beans.getBean(ClusterMembership.class), beans.getBean(AlarmBook.class), clock, parts);
    }

    public UpkeepJobs upkeep() {
        return cluster.upkeep();
    }

    public ClusterNode cluster() {
        return cluster;
    }

    public DirectoryEngine engine() {
        return cluster.directory();
    }

    public void put(String bucket, String key, byte[] bytes) throws Exception {
        cluster.store().put(context(), new PutRequest(new ContainerName(bucket), new ObjectKey(key),
                ObjectAttributes.NONE, Set.of(), Optional.empty(), WriteCondition.ALWAYS), new Bytes(bytes));
    }

    public byte[] read(String bucket, String key) throws Exception {
        ByteBuffer bytes = ByteBuffer.allocate(1 << 20);
        try (ObjectContent content = cluster.store().get(context(),
                ObjectRef.current(new ContainerName(bucket), new ObjectKey(key)))) {
            while (content.read(bytes) >= 0) {
                // Until its end.
            }
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    public void tag(String bucket, String key) throws Exception {
        cluster.store().setTags(context(), ObjectRef.current(new ContainerName(bucket), new ObjectKey(key)),
                new Tags(Map.of("a", "b")));
    }

    public void delete(String bucket, String key) throws Exception {
        cluster.store().delete(context(), ObjectRef.current(new ContainerName(bucket), new ObjectKey(key)),
                WriteCondition.ALWAYS);
    }

    /** Gives a bucket an S3 lifecycle configuration of these rules. */
    public void setLifecycle(String bucket, String rules) throws Exception {
        cluster.store().setLifecycle(context(), new ContainerName(bucket), Optional.of(new StoredLifecycle(
                "<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>", SmallObjects.STAY)));
    }

    private RequestContext context() {
        return new RequestContext(new Principal.AccountPrincipal(account, "test", KeyRights.ALL), "test",
                clock.instant().plus(Duration.ofMinutes(1)));
    }

    @Override
    public void close() {
        parts.close();
    }

    private static final class Bytes implements ObjectSource {
        private final ByteBuffer left;

        Bytes(byte[] bytes) {
            this.left = ByteBuffer.wrap(bytes);
        }

        @Override
        public OptionalLong length() {
            return OptionalLong.of(left.capacity());
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            if (!left.hasRemaining()) {
                return -1;
            }
            int count = Math.min(left.remaining(), target.remaining());
            target.put(left.slice(left.position(), count));
            left.position(left.position() + count);
            return count;
        }

        @Override
        public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
            return Map.of();
        }
    }
}
