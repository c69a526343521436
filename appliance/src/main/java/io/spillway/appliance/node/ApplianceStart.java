package io.spillway.appliance.node;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.admin.AdminServer.Facts;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.configuration.S3Configuration;
import io.spillway.appliance.configuration.StoreConfiguration;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.AdminToken;
import io.spillway.appliance.credentials.RootCredentials;
import io.spillway.appliance.doctor.Doctor;
import io.spillway.appliance.log.Logs;
import io.spillway.appliance.log.RequestLog;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.metrics.StateMetrics;
import io.spillway.appliance.node.Appliance.StartException;
import io.spillway.appliance.transfer.MasterSeal;
import io.spillway.appliance.wiring.ClientLatency;
import io.spillway.appliance.wiring.TargetClasses;
import io.spillway.cluster.ClusterConfiguration;
import io.spillway.cluster.ClusterConfiguration.Storage;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.MasterKey;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.UsageCounter;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.SiteCopies;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.datadirectory.RunFile;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.GroupMember;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedTargets;
import io.spillway.cluster.registry.SealedWebhooks;
import io.spillway.cluster.registry.StoredPolicies;
import io.spillway.cluster.store.AccountAuthoriser;
import io.spillway.cluster.upkeep.Repair;
import io.spillway.cluster.upkeep.Verification;
import io.spillway.cluster.view.NodeView;
import io.spillway.gateway.s3.S3Gateway;
import io.spillway.gateway.s3.S3GatewayConfiguration;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;
import io.spillway.gateway.s3.http.GatewayLimits;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.http.SiteDoor;
import io.spillway.gateway.s3.storageclass.StorageClasses;
import io.spillway.membership.ClusterJoin;
import io.spillway.membership.ClusterMembership;
import io.spillway.replication.SitePair;
import io.spillway.replication.failover.SiteAuthoriser;
import io.spillway.replication.site.AlarmSink;
import io.spillway.replication.site.BucketSelector;
import io.spillway.replication.site.SiteContext;
import io.spillway.tier.alarm.AlarmBook;
import io.spillway.tier.read.CloudRemoteChunks;
import io.spillway.tier.read.ReadableTargets;
import io.spillway.tiering.keys.AccountKeys;
import io.spillway.tiering.keys.MasterKeyRotation;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.transfer.job.JobStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the parts of an appliance, from the inside out: when the first request comes in at a door, all behind it is
 * there. They are stopped the other way, so that nothing uses the data directory when it is given up.
 */
final class ApplianceStart {
    private static final Logger LOG = LoggerFactory.getLogger(ApplianceStart.class);
    private static final Authoriser AUTHORISER = new AccountAuthoriser();
    /** How far the shown usage of accounts may lag. */
    private static final Duration USAGE_EVERY = Duration.ofSeconds(1);
    /** A request holds up to 1.25 MiB outside the heap: on the small profile all 40 together 50 MiB. */
    private static final GatewayLimits SMALL_LIMITS = GatewayLimits.DEFAULT.withConcurrency(256, 32);

    private final Configuration configuration;
    private final String release;
    private final Map<String, String> environment;
    private final Clock clock;
    private final RunningParts parts;
    private final SecureRandom random = new SecureRandom();
    private final SiteAuthoriser authoriser = new SiteAuthoriser(AUTHORISER);

    ApplianceStart(Configuration configuration, String release, Map<String, String> environment, Clock clock,
            RunningParts parts) {
        this.configuration = configuration;
        this.release = release;
        this.environment = environment;
        this.clock = clock;
        this.parts = parts;
    }

    Appliance run(Optional<String> invitation)
            throws StartException, DataDirectoryException, CredentialsException, IOException {
        Optional<NodeAddress> among = configuration.node().cluster()
                .map(address -> new NodeAddress(address.host(), address.port()));
        if (invitation.isPresent()) {
            join(invitation.get(), among);
        }
        DataDirectory directory = parts.add("the data directory",
                new NodeFolders(configuration.node(), clock).claim());
        Path data = directory.path();
        Logs logs = parts.add("the logs", Logs.open(configuration.log()));
        NodeIdentity identity = directory.identity()
                .orElseThrow(() -> new IllegalStateException(data + " was claimed without an identity"));
        NativeLibraries.keepIn(data.resolve(NodeFolders.NATIVE));
        identity = NodeFolders.convertFirstFormat(data, identity, clock);
        AccessKeyGenerator generator = new AccessKeyGenerator(random);
        AccessKey root = RootCredentials.ensure(data, environment, () -> generator.next(AccountName.DEFAULT));
        Secret token = AdminToken.ensure(data, random);
        AdminKeys adminKeys = AdminKeys.open(data, token, random, clock);

        VolumeOwner owner = new VolumeOwner(identity.cluster(), identity.node());
        AtomicReference<ReadableTargets> readable = new AtomicReference<>(_ -> Optional.empty());
        ClusterMembership nodes = parts.add("the way to other nodes",
                new ClusterMembership(data, identity, among, random, clock));
        nodes.copyDirectory(data.resolve(NodeFolders.DIRECTORY));
        ClusterNode cluster = parts.add("the cluster", startCluster(data, owner, nodes.member(),
                new CloudRemoteChunks(name -> readable.get().find(name))));
        enter(nodes, cluster);
        DirectoryEngine engine = cluster.directory();
        parts.add("the count of what accounts hold",
                new UsageCounter(engine, USAGE_EVERY)).start();
        MasterKey master = masterKey(data.resolve(NodeFolders.MASTER_KEY), engine, nodes);
        SealedAccessKeys keys = SealedAccessKeys.open(engine, engine::accessKeys, master, clock, root.id());
        admit(root, keys);
        SealedTargets targets = SealedTargets.open(engine, engine::targets, master);
        SealedWebhooks webhooks = SealedWebhooks.open(engine, master);
        AccountKeys accountKeys = AccountKeys.open(data, master, random, clock);
        accountKeys.spreadBy(nodes::spread);
        nodes.whenFilesChange(() -> {
            master.readAgain();
            accountKeys.readAgain();
            adminKeys.readAgain();
        });
        SealedSites sites = SealedSites.open(engine, master);
        JobStore transfers = new JobStore(engine.texts(), new MasterSeal(master));
        MasterKeyRotation renewal = new MasterKeyRotation(master, keys, targets, webhooks, sites,
                () -> sealAgain(transfers), accountKeys,
                renewedWith(nodes));
        renewal.resume();
        ClusterView view = new NodeView(owner, configuration.store().storagePolicies(),
                cluster.conscience(), engine, cluster.repair(), AUTHORISER);
        AtomicReference<SiteCopies> copies = new AtomicReference<>(SiteCopies.NONE);
        TierStart.Tier tier = new TierStart(configuration, identity, clock, random, parts).run(cluster,
                new TierStart.Registry(targets, StoredPolicies.open(engine), webhooks, accountKeys, renewal, transfers),
                (site, container, versions, read) -> copies.get().look(site, container, versions, read));
        readable.set(tier.readable());

        AdminServer.Tier routes = tier.routes();
        SitePair pair = parts.add("the other site", new SitePair(new SiteContext(cluster,
                cluster.reader(new CloudRemoteChunks(name -> readable.get().find(name))), sites, keys,
                tier.ownTargets(), identity.cluster(),
                chosenBy(routes.policies()),
                alarms(routes.engine().alarmBook()), nodes::askForSite, clock, random)));
        nodes.sitesAnsweredBy(pair::answerForOther);
        authoriser.follow(pair::siteForWrite);
        copies.set(pair.copies());
        Metrics metrics = parts.add("the metrics", new Metrics(new StateMetrics.Sources(view, engine.garbage(),
                routes.targets(), routes.policies(), routes.engine(), routes.moves(), routes.census(), routes.backups(),
                routes.webhooks(), routes.transfers().jobs(),
                () -> Map.of(Repair.NAME, cluster.repair().progress(), Verification.NAME,
                        cluster.verification().progress()),
                certificates(),
                data.resolve(NodeFolders.DIRECTORY), logs::dropped, pair::lag, engine.levels(), clock)));
        RequestLog requestLog = new RequestLog();
        ClientLatency latency = new ClientLatency(routes.engine().clients());
        S3Gateway gateway = parts.add("the S3 gateway",
                startGateway(cluster.store(), keys,
                        new TargetClasses(routes.policies(), routes.engine(), routes.recalls(), engine.levels()),
                        door(pair), request -> {
                            metrics.ended(request);
                            requestLog.ended(request);
                            latency.ended(request);
                        }));
        // Its calls wait for something to hear, and would keep the gateway open.
        parts.add("the calls of the other site", pair);
        URI s3 = configuration.s3().uri(gateway.address().getPort());
        AdminServer admin = parts.add("the administration API", startAdmin(adminKeys,
                new Facts(release, identity.node(), s3, data, configuration),
                new AdminServer.Ports(view, keys, generator, new Quotas(engine), clock, routes, metrics,
                        Optional.of(pair), Optional.of(nodes))));
        nodes.administeredBy(admin.administration());
        warnOfPlainHttp("s3", configuration.s3().address(), configuration.s3().tls().isPresent());
        warnOfPlainHttp("admin", configuration.admin().address(), configuration.admin().tls().isPresent());
        tier.engine().start();
        tier.routes().runs().start();
        tier.routes().transfers().jobs().start();
        // Whoever can use the link works on this machine, as does whoever reads it.
        Optional<URI> login = Doctor.isRemote(configuration.admin().address())
                ? Optional.empty()
                : Optional.of(admin.loginLink(token));
        return new Appliance(parts, announce(data, s3, admin.address()), data, login);
    }

    private static void enter(ClusterMembership nodes, ClusterNode cluster) throws StartException {
        try {
            nodes.enter(cluster);
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private void join(String token, Optional<NodeAddress> among) throws StartException, DataDirectoryException {
        // With two nodes, writes need both. So what would end this one at once is found before.
        requireFree("s3.address", configuration.s3().address());
        requireFree("admin.address", configuration.admin().address());
        new NodeFolders(configuration.node(), clock)
                .join(former -> ClusterJoin.ask(token, among.orElseGet(NodeAddress::ofThisMachine), former, clock));
    }

    private static void requireFree(String key, HostPort address) throws StartException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address.host(), address.port()));
        } catch (IOException e) {
            throw ListenFailure.explain(key, address, e);
        }
    }

    private ClusterNode startCluster(Path data, VolumeOwner owner, Optional<GroupMember> member, RemoteChunks remote)
            throws StartException {
        StoreConfiguration store = configuration.store();
        Storage defaults = Storage.DEFAULT;
        Storage storage = new Storage(store.storagePolicies(), Math.toIntExact(store.metachunkSize().bytes()),
                Math.toIntExact(store.inlineMax().bytes()),
                configuration.tier().garbageGrace(), store.idleUploads(), defaults.orphanAge(), defaults.reserve(),
                store.keptChanges(), store.longestRetention());
        ClusterConfiguration cluster = new ClusterConfiguration(data.resolve(NodeFolders.DIRECTORY),
                configuration.node().volumes(), owner, storage, configuration.node().services(),
                switch (configuration.node().profile()) {
                    case SMALL -> ClusterConfiguration.Profile.SMALL;
                    case NORMAL -> ClusterConfiguration.Profile.NORMAL;
                }, store.accountLimits(), member);
        try {
            return ClusterNode.open(cluster,
                    new ClusterNode.Surroundings(authoriser, remote, clock, random));
        } catch (ChunkException.VolumeRefused | IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private MasterKey masterKey(Path file, DirectoryEngine directory, ClusterMembership nodes) throws StartException {
        try {
            MasterKey master = MasterKey.load(file, !directory.holdsSecrets(), random);
            if (!opens(master, directory)) {
                nodes.takeMasterKey();
                master.readAgain();
            }
            return master;
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private static boolean opens(MasterKey master, DirectoryEngine directory) {
        try {
            SealedAccessKeys.requireOpen(directory.accessKeys(), master);
            return true;
        } catch (IllegalStateException _) {
            return false;
        }
    }

    private static MasterKeyRotation.Others renewedWith(ClusterMembership nodes) {
        return new MasterKeyRotation.Others() {
            @Override
            public boolean areThere() {
                return nodes.isTogether();
            }

            @Override
            public long term() {
                return nodes.term();
            }

            @Override
            public void unite() throws IOException {
                nodes.unite();
            }

            @Override
            public void awaitWrites() throws IOException {
                try {
                    // A node that led until a moment ago tries that long to write what it has sealed.
                    Thread.sleep(Directory.PATIENCE.plusSeconds(1));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("the appliance stops");
                }
            }
        };
    }

    private static BucketSelector chosenBy(PolicyRegistry policies) {
        return new BucketSelector() {
            @Override
            public boolean isChosen(String site, AccountName account, ContainerName bucket) {
                return policies.isReplicated(account.value(), bucket.value(), site);
            }

            @Override
            public boolean isStrict(String site, AccountName account, ContainerName bucket) {
                return policies.isStrict(account.value(), bucket.value(), site);
            }
        };
    }

    private static AlarmSink alarms(AlarmBook book) {
        return new AlarmSink() {
            @Override
            public void raise(String subject, String message) {
                book.raise(subject, message);
            }

            @Override
            public void clear(String subject) {
                book.clear(subject);
            }
        };
    }

    private static SiteDoor door(SitePair pair) {
        return new SiteDoor() {
            @Override
            public Optional<Visit> admit(String path, String authorization) {
                return pair.admit(path, authorization).map(visit -> new Visit() {
                    @Override
                    public boolean isNew() {
                        return visit.isNew();
                    }

                    @Override
                    public byte[] answer(byte[] call) throws IOException {
                        return visit.answer(call);
                    }
                });
            }

            @Override
            public Optional<Instant> asOf() {
                return pair.asOf();
            }
        };
    }

    private S3Gateway startGateway(ObjectStore store, AccessKeys keys,
            StorageClasses classes, SiteDoor site,
            RequestObserver observer) throws StartException {
        S3Configuration s3 = configuration.s3();
        HostPort address = s3.address();
        try {
            return S3Gateway.start(new S3GatewayConfiguration(address.host(), address.port(), s3.domain(), s3.region(),
                    s3.tls(), s3.presignedV2(),
                    switch (configuration.node().profile()) {
                        case SMALL -> SMALL_LIMITS;
                        case NORMAL -> GatewayLimits.DEFAULT;
                    }), store, keys, classes, site, observer, clock);
        } catch (CertificateException e) {
            throw new StartException("s3.tls: " + e.getMessage(), e);
        } catch (IOException e) {
            throw ListenFailure.explain("s3.address", address, e);
        }
    }

    private AdminServer startAdmin(AdminKeys keys, Facts facts, AdminServer.Ports ports) throws StartException {
        HostPort address = configuration.admin().address();
        try {
            return AdminServer.start(configuration.admin(), keys, facts, ports);
        } catch (CertificateException e) {
            throw new StartException("admin.tls: " + e.getMessage(), e);
        } catch (RuntimeException e) {
            throw ListenFailure.explain("admin.address", address, e);
        }
    }

    /** Makes the first key known to the cluster; at every start, since a crash may have come in between. */
    private static void admit(AccessKey root, AccessKeyRegister keys) throws CredentialsException {
        Optional<AccessKey> known = keys.find(root.id());
        if (known.isEmpty()) {
            keys.add(root, Optional.empty());
        } else if (!known.get().equals(root)) {
            throw new CredentialsException("the key " + root.id() + " in the file credentials has another secret or "
                    + "account than the cluster knows; put the file's own text back, or remove the file for a new key");
        }
    }

    private Map<String, Path> certificates() {
        Map<String, Path> files = new TreeMap<>();
        configuration.s3().tls().ifPresent(tls -> files.put("s3", tls.certificate()));
        configuration.admin().tls().ifPresent(tls -> files.put("admin", tls.certificate()));
        return files;
    }

    private static void warnOfPlainHttp(String port, HostPort address, boolean tls) {
        if (!tls && Doctor.isRemote(address)) {
            LOG.warn(
                    "{}.address {} speaks plain HTTP to other machines, which can read {} on the way; set {}.tls.certificate"
                            + " and {}.tls.key",
                    port, address, port.equals("s3") ? "all objects" : "the token", port, port);
        }
    }

    private RunFile announce(Path data, URI s3, URI admin) throws IOException {
        RunFile doors = new RunFile(s3, admin, ProcessHandle.current().pid(),
                configuration.admin().tls().map(Tls::certificate));
        doors.write(data);
        parts.add("the run file", () -> RunFile.remove(data));
        return doors;
    }

    /** Says in one line why an address cannot be listened at, whoever tried. */
    private static final class ListenFailure {
        private ListenFailure() {}

        /** @param key of the configuration that names the address */
        static StartException explain(String key, HostPort address, Exception failure) {
            String reason = rootMessage(failure);
            if (reason.contains("already in use")) {
                return new StartException("%s %s is taken by another process; stop that one, or choose another address"
                        .formatted(key, address), failure);
            }
            return new StartException("%s %s cannot be listened at (%s); choose another address".formatted(key, address,
                    reason), failure);
        }

        private static String rootMessage(Throwable failure) {
            Throwable root = Stream.iterate(failure, throwable -> throwable != null, Throwable::getCause)
                    .reduce((_, deeper) -> deeper).orElse(failure);
            return String.valueOf(root.getMessage());
        }
    }

    private static void sealAgain(JobStore transfers) throws IOException {
        try {
            transfers.sealAgain();
        } catch (ObjectStoreException e) {
            throw new IOException("the credentials of imports cannot be sealed again: " + e.getMessage(), e);
        }
    }
}
