package io.spillway.appliance.wiring;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.RootCredentials;
import io.spillway.appliance.log.Logs;
import io.spillway.appliance.node.Bootstrap;
import io.spillway.appliance.node.NativeLibraries;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.node.StartException;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.datadirectory.AdminToken;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.membership.ClusterJoin;
import jakarta.inject.Singleton;

/** Claims the data directory, and opens what every other feature needs from it. */
@Factory
final class NodeFactory {
    private final Configuration configuration;
    private final Clock clock;
    private final SecureRandom random;
    private final ShutdownStack shutdown;

    NodeFactory(Configuration configuration, Clock clock, SecureRandom random, ShutdownStack shutdown) {
        this.configuration = configuration;
        this.clock = clock;
        this.random = random;
        this.shutdown = shutdown;
    }

    /** The root key of S3 and the token of the admin API. */
    record RootAccess(RootCredentials.RootKey key, Secret adminToken, boolean firstStart) {}

    @Singleton
    Bootstrap bootstrap(Launch launch) throws StartException, DataDirectoryException {
        return Bootstrap.prepare(configuration, launch.invitation(), clock);
    }

    @Singleton
    DataDirectory dataDirectory(Bootstrap bootstrap) throws StartException, IOException, DataDirectoryException {
        NodeFolders folders = new NodeFolders(configuration.node(), clock);
        if (bootstrap.invitation().isPresent()
                && !ClusterJoin.isAdmitted(configuration.node().data(), bootstrap.invitation().get())) {
            // Two nodes need each other for every write, so a node that could not start must not join.
            Listeners.requireFree("s3.address", configuration.s3().address());
            Listeners.requireFree("admin.address", configuration.admin().address());
            folders.join(volumes -> ClusterJoin.requestAdmission(bootstrap.invitation().get(),
                    bootstrap.address().orElseGet(NodeAddress::ofThisMachine), volumes, clock));
        }
        return shutdown.add("data directory", folders.claim());
    }

    @Singleton
    Logs logs() throws IOException {
        return shutdown.add("logs", Logs.open(configuration.log()));
    }

    @Singleton
    NodeIdentity identity(DataDirectory directory) throws StartException, DataDirectoryException, IOException {
        Path data = directory.path();
        NodeIdentity identity = directory.identity()
                .orElseThrow(() -> new IllegalStateException(data + " was claimed without an identity"));
        NativeLibraries.useFolder(data.resolve(NodeFolders.NATIVE));
        return NodeFolders.migrate(data, identity, clock);
    }

    @Singleton
    AccessKeyGenerator keyGenerator() {
        return new AccessKeyGenerator(random);
    }

    @Singleton
    RootAccess rootAccess(DataDirectory directory, Launch launch, AccessKeyGenerator generator)
            throws CredentialsException, IOException {
        boolean firstStart = !AdminToken.exists(directory.path());
        return new RootAccess(RootCredentials.loadOrCreate(directory.path(), launch.environment(),
                () -> generator.next(AccountName.DEFAULT)), AdminToken.readOrCreate(directory.path(), random),
                firstStart);
    }
}
