package io.spillway.appliance.wiring;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.log.RequestLog;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.node.StartException;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.access.StoredAccess;
import io.spillway.cluster.account.SealedFunctions;
import io.spillway.cluster.api.access.ProxyLogin;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Authoriser.Resource;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.gateway.s3.S3Gateway;
import io.spillway.gateway.swift.SwiftService;
import io.spillway.gateway.swift.auth.Keystone;
import io.spillway.gateway.swift.auth.Tokens;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.container.SwiftDirectory;
import io.spillway.gateway.swift.manifest.Expirer;
import io.spillway.identity.credential.Authenticator;
import jakarta.inject.Singleton;

/** Opens the Swift port, if it has an address. */
@Factory
final class SwiftFactory {
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(5);

    private final Configuration configuration;
    private final Clock clock;
    private final ShutdownStack shutdown;

    /** Where clients log in; empty while Swift is off. */
    record SwiftPort(Optional<URI> login) {}

    SwiftFactory(Configuration configuration, Clock clock, ShutdownStack shutdown) {
        this.configuration = configuration;
        this.clock = clock;
        this.shutdown = shutdown;
    }

    static ContainerNames containerNames(ClusterNode cluster) {
        return new ContainerNames(cluster.store(), new BucketReportFactory.LocalCatalog(cluster.directory()));
    }

    @Singleton
    SwiftPort port(S3Gateway gateway, ClusterNode cluster, Authenticator keys, SealedFunctions rows,
            Metrics metrics, GatewayFactory.Observers observers) throws StartException {
        HostPort address = configuration.swift().address().orElse(null);
        if (address == null) {
            return new SwiftPort(Optional.empty());
        }
        ContainerNames names = containerNames(cluster);
        Expirer expirer = new Expirer(cluster.store(), names.catalog(), clock);
        shutdown.add("Swift expiry", PeriodicTask.diskBound("swift-expiry", EXPIRY_INTERVAL, () -> {
            if (cluster.directory().isLeader()) {
                expirer.run();
            }
        }).start());
        boolean secure = configuration.s3().tls().isPresent();
        var service = new SwiftService(
                new SwiftService.Settings(configuration.proxy().swiftUrl(), configuration.s3().region(),
                        configuration.gatewayLimits().timeouts().transfer()),
                cluster.store(), names, new NodeDirectory(cluster.directory(), rows),
                new Tokens(keys, keys::expires, keystone(), clock), expirer, clock);
        RequestLog log = new RequestLog(Map.of("api", "swift"));
        try {
            int port = gateway.listen(new InetSocketAddress(address.host(), address.port()), service, request -> {
                observers.onRequestFinished(request);
                log.onRequestFinished(request);
                metrics.swiftEnded(request.operation(), request.status());
            }).getPort();
            Listeners.warnOfPlainHttp("swift", address, secure);
            return new SwiftPort(
                    Optional.of(configuration.proxy().swiftUrl()
                            .orElse(URI.create((secure ? "https://" : "http://") + address.withPort(port)))
                            .resolve("/auth/v1.0")));
        } catch (IOException e) {
            throw Listeners.explainBindFailure("swift.address", address, e);
        }
    }

    private Optional<Keystone> keystone() throws StartException {
        Optional<Keystone.Settings> settings = configuration.swift().keystone();
        try {
            return settings.isEmpty()
                    ? Optional.empty()
                    : Optional.of(shutdown.add("Keystone client", new Keystone(settings.get(),
                            ProxyLogin.httpClient().sslContext(configuration.sso().tls()).build(), clock)));
        } catch (IOException | GeneralSecurityException e) {
            throw new StartException("sso.ca-file cannot be used (" + e + "); name a file of PEM certificates", e);
        }
    }

    /** Account metadata is one of the account's sealed rows, which also hold its functions. */
    private record NodeDirectory(DirectoryEngine directory, SealedFunctions rows) implements SwiftDirectory {
        private static final String ROW = "/swift";

        @Override
        public Optional<String> accountMetadata(AccountName account) throws ObjectStoreException {
            directory.awaitRecent();
            return rows.find(account + ROW);
        }

        @Override
        public boolean swapAccountMetadata(AccountName account, Optional<String> expected, String document)
                throws ObjectStoreException {
            rows.awaitWritable(account);
            // This also creates the account of a Keystone project.
            return rows.swap(account + ROW, expected, document);
        }

        @Override
        public Usage usage(ContainerName bucket) throws ObjectStoreException {
            return directory.usage(find(bucket).ref());
        }

        @Override
        public void authorise(RequestContext context, Action action, ObjectRef object) throws ObjectStoreException {
            ContainerEntry bucket = directory.findCurrent(object.container())
                    .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(object.container()));
            ClusterFactory.AUTHORISER.authorise(context, action,
                    new Resource.ObjectResource(bucket.account(), bucket.name(), object.key()),
                    new StoredAccess(directory, bucket, object));
        }

        private ContainerEntry find(ContainerName bucket) throws ObjectStoreException {
            return directory.findContainer(bucket).orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket));
        }
    }
}
