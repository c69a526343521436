package io.spillway.appliance.wiring;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;

import io.micronaut.context.ApplicationContext;
import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.admin.AdminServer;
import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.admin.ClusterAudit;
import io.spillway.appliance.admin.ClusterSessions;
import io.spillway.appliance.admin.SiteHistory;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.ProxyConfiguration;
import io.spillway.appliance.credentials.GeneratedCertificate;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.node.StartException;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.datadirectory.RunFile;
import io.spillway.dashboard.DownloadTickets;
import io.spillway.dashboard.Sessions;
import io.spillway.gateway.s3.S3Gateway;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;
import io.spillway.membership.ClusterMembership;
import io.spillway.replication.SitePairs;
import jakarta.inject.Singleton;

/** Opens the admin port, which serves the REST API, the dashboard and the metrics. */
@Factory
final class AdminFactory {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final Configuration configuration;
    private final ShutdownStack shutdown;

    AdminFactory(Configuration configuration, ShutdownStack shutdown) {
        this.configuration = configuration;
        this.shutdown = shutdown;
    }

    @Singleton
    AdminConfiguration settings() {
        return configuration.admin();
    }

    @Singleton
    ProxyConfiguration proxy() {
        return configuration.proxy();
    }

    @Singleton
    NodeDescription nodeDescription(Launch launch, NodeIdentity identity, S3Gateway gateway,
            SwiftFactory.SwiftPort swift,
            DataDirectory directory) {
        return new NodeDescription(launch.release(), identity.node(), configuration.s3().uri(gateway.address()
                .getPort()),
                swift.login(),
                directory.path(), configuration);
    }

    @Singleton
    SiteHistory siteHistory(SitePairs pairs, ClusterNode cluster, Clock clock) {
        var history = new SiteHistory(cluster.directory().stateStore(), configuration.node().data(), clock);
        shutdown.add("lag history", history.newSamplingTask(pairs));
        return history;
    }

    @Singleton
    AdminServer.ConnectionRules connectionRules() throws StartException {
        AdminConfiguration admin = configuration.admin();
        try {
            if (admin.hasGeneratedCertificate(configuration.node().data())) {
                GeneratedCertificate.createIfMissing(admin.tls().orElseThrow(), admin.address());
            }
            return shutdown.add("admin certificate",
                    AdminServer.ConnectionRules.of(admin, REQUEST_TIMEOUT));
        } catch (GeneralSecurityException | IOException e) {
            throw new StartException("admin.tls: " + e.getMessage(), e);
        }
    }

    @Singleton
    ClusterAudit audit(ClusterMembership membership, DataDirectory directory, Metrics metrics) {
        return new ClusterAudit(membership, configuration.log(), directory.path(), metrics::auditEntryUncopied);
    }

    @Singleton
    AdminServer server(ApplicationContext context, ClusterMembership membership) throws StartException {
        AdminConfiguration admin = configuration.admin();
        // Other nodes call it before this one has had a request.
        ClusterAudit audit = context.getBean(ClusterAudit.class);
        context.getBean(AccessFactory.class).rootKeyChange().ifPresent(audit::replicate);
        ClusterSessions.start(membership, context.getBean(Sessions.class), context.getBean(DownloadTickets.class));
        try {
            AdminServer server = shutdown.add("admin port", AdminServer.start(context, admin));
            membership.forwarding().setAdminHandler(server.administration());
            return server;
        } catch (RuntimeException e) {
            throw Listeners.explainBindFailure("admin.address", admin.address(), e);
        }
    }

    @Singleton
    RunFile runFile(NodeDescription facts, AdminServer server) throws IOException {
        RunFile file = new RunFile(facts.s3(), server.address(), ProcessHandle.current().pid(),
                configuration.admin().tls().map(Tls::certificate));
        file.write(facts.dataDirectory());
        shutdown.add("run file", () -> RunFile.remove(facts.dataDirectory()));
        return file;
    }
}
