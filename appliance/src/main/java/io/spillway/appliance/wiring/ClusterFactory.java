package io.spillway.appliance.wiring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.EncryptionConfiguration;
import io.spillway.appliance.configuration.StoreConfiguration;
import io.spillway.appliance.node.AdoptedVolumes;
import io.spillway.appliance.node.Bootstrap;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.node.ReadOnlyView;
import io.spillway.appliance.node.StartException;
import io.spillway.appliance.node.VaultConnection;
import io.spillway.cluster.ClusterConfiguration;
import io.spillway.cluster.ClusterConfiguration.Storage;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.UsageCounter;
import io.spillway.cluster.api.encryption.KeyService;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.VolumeOwner;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.directory.engine.member.GroupMember;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.encryption.EncryptionSettings;
import io.spillway.cluster.store.AccountAuthoriser;
import io.spillway.cluster.view.NodeView;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.BuiltInKeyService;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import io.spillway.membership.ClusterMembership;
import io.spillway.replication.SitePair;
import io.spillway.replication.failover.SiteAuthoriser;
import jakarta.inject.Singleton;

/** Assembles the object store and its cluster membership. */
@Factory
final class ClusterFactory {
    static final Authoriser AUTHORISER = new AccountAuthoriser();
    /** How far the shown usage of accounts may lag. */
    private static final Duration USAGE_EVERY = Duration.ofSeconds(1);

    private final Configuration configuration;
    private final NodeIdentity identity;
    private final Clock clock;
    private final SecureRandom random;
    private final ShutdownStack shutdown;

    ClusterFactory(Configuration configuration, NodeIdentity identity, Clock clock, SecureRandom random,
            ShutdownStack shutdown) {
        this.configuration = configuration;
        this.identity = identity;
        this.clock = clock;
        this.random = random;
        this.shutdown = shutdown;
    }

    @Singleton
    VaultConnection vault() throws StartException {
        return shutdown.add("Vault client", VaultConnection.open(configuration.encryption()));
    }

    /** Unwraps the master key early: a node that cannot start must not become a member that writes wait for. */
    @Singleton
    MasterKeySource masterKeySource(VaultConnection vault) throws StartException {
        Path file = configuration.node().data().resolve(NodeFolders.MASTER_KEY);
        try {
            if (Files.isReadable(file) && MasterKey.isKeyFile(file)) {
                vault.masterKeys().requireUsable(SmallFile.readBytes(file));
            }
            return vault.masterKeys();
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    @Singleton
    ClusterMembership membership(Bootstrap bootstrap, MasterKeySource masterKeys) throws IOException {
        return shutdown.add("cluster port",
                new ClusterMembership(configuration.node().data(), identity, bootstrap.address(),
                        configuration.node().services().storageOnly(), masterKeys, random,
                        clock));
    }

    @Singleton
    ClusterNode cluster(ClusterMembership membership, BackReferences above, VaultConnection vault)
            throws StartException, IOException {

        Authoriser authoriser = new SiteAuthoriser(
                ReadOnlyView.isAt(configuration.node().data()) ? ReadOnlyView.wrapAuthoriser(AUTHORISER) : AUTHORISER,
                namespace -> above.sitePairs().find(namespace).flatMap(SitePair::siteForWrite));
        try {
            membership.prepare(configuration.node().data().resolve(NodeFolders.DIRECTORY));
            ClusterNode cluster = shutdown.add("object store", ClusterNode.open(settings(membership.member()),
                    new ClusterNode.Dependencies(authoriser, above.clientReads(), clock, System::nanoTime, random,
                            encryption(configuration.encryption(), above::accountKeys, vault))));
            membership.joinAndServe(cluster);
            return cluster;
        } catch (ChunkException.VolumeRefused | IOException | DamagedFileException e) {
            boolean damaged = e instanceof DamagedFileException || e.getCause() instanceof DamagedFileException;
            throw new StartException(e.getMessage() + (damaged ? remedy(membership) : ""), e);
        }
    }

    static EncryptionSettings encryption(EncryptionConfiguration encryption, Supplier<AccountKeys> keys,
            VaultConnection vault) {
        return new EncryptionSettings(Optional.of(new BuiltInKeyService(keys)),
                vault.client().map(KeyService.class::cast),
                encryption.vault().flatMap(EncryptionConfiguration.Vault::key), encryption.always(),
                encryption.existing());
    }

    private String remedy(ClusterMembership membership) {
        String volumes = "--set " + Shell.quote("volumes="
                + configuration.node().volumes().stream().map(Path::toString).collect(Collectors.joining(",")));
        return ". Keep this data directory. " + (membership.isTogether()
                ? "On another node, run: spillway node replace " + identity.node()
                        + ". Then run the command that it prints here, with a new --data and " + volumes
                : "Run \"spillway backup restore\" with a new --data and " + volumes);
    }

    @Singleton
    UsageCounter usageCounter(ClusterNode cluster) {
        UsageCounter counter = shutdown.add("usage counter", new UsageCounter(cluster.directory(), USAGE_EVERY));
        counter.start();
        return counter;
    }

    @Singleton
    Namespaces namespaces(ClusterNode cluster) {
        return cluster.directory().namespaces();
    }

    @Singleton
    ClusterView view(ClusterNode cluster) throws IOException {
        return new NodeView(owner(), configuration.store().storagePolicies(), cluster.conscience(), cluster.directory(),
                cluster.repair(), AUTHORISER);
    }

    private VolumeOwner owner() throws IOException {
        return new VolumeOwner(identity.cluster(), identity.node(), AdoptedVolumes.read(configuration.node().data()));
    }

    private ClusterConfiguration settings(Optional<GroupMember> member) throws IOException {
        return settings(configuration, owner(), member);
    }

    static ClusterConfiguration settings(Configuration configuration, VolumeOwner owner, Optional<GroupMember> member) {
        StoreConfiguration store = configuration.store();
        Storage defaults = Storage.DEFAULT;
        Storage storage = new Storage(store.storagePolicies(), Math.toIntExact(store.metachunkSize().bytes()),
                Math.toIntExact(store.inlineMax().bytes()),
                configuration.tier().garbageGrace(), store.idleUploads(), defaults.orphanAge(), defaults.reserve(),
                store.keptChanges(), store.longestRetention());
        return new ClusterConfiguration(configuration.node().data().resolve(NodeFolders.DIRECTORY),
                configuration.node().volumes(), owner, storage, configuration.node().services(),
                (switch (configuration.node().profile()) {
                    case SMALL -> ClusterConfiguration.Profile.SMALL;
                    case NORMAL -> ClusterConfiguration.Profile.NORMAL;
                }).withOpenContainers(store.openBuckets()).withConcurrentRequests(configuration.gatewayLimits()
                        .requests()),
                store.accountLimits(), member);
    }
}
