package io.spillway.appliance.admin;

import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

import io.micronaut.context.ApplicationContext;
import io.micronaut.runtime.server.EmbeddedServer;
import io.micronaut.web.router.Router;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.dashboard.Sessions;
import io.spillway.gateway.s3.tls.CertificateFiles;
import io.spillway.membership.AdminRequestHandler;
import io.spillway.membership.ClusterMembership;
import io.spillway.notifications.Webhooks;
import io.spillway.replication.SitePair;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.cost.CostEstimates;
import io.spillway.tiering.keys.AccountKeys;
import io.spillway.tiering.policy.PolicyPlans;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.recall.Recalls;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.tiering.status.ObjectHistory;
import io.spillway.tiering.status.TierStatistics;
import io.spillway.tiering.target.admin.Evacuations;
import io.spillway.tiering.target.admin.KeyRotation;
import io.spillway.tiering.target.admin.TargetAdministration;
import io.swagger.v3.oas.annotations.OpenAPIDefinition;
import io.swagger.v3.oas.annotations.enums.SecuritySchemeType;
import io.swagger.v3.oas.annotations.info.Info;
import io.swagger.v3.oas.annotations.security.SecurityRequirement;
import io.swagger.v3.oas.annotations.security.SecurityScheme;

/** The administration API while it listens. */
@OpenAPIDefinition(info = @Info(title = "Spillway administration", version = "v1"), security = @SecurityRequirement(name = "token"))
@SecurityScheme(name = "token", type = SecuritySchemeType.HTTP, scheme = "bearer")
public final class AdminServer implements AutoCloseable {
    private final ApplicationContext context;
    private final URI address;
    private final Optional<CertificateFiles> certificate;
    private final SiteHistory sites;

    private AdminServer(ApplicationContext context, URI address, Optional<CertificateFiles> certificate,
            SiteHistory sites) {
        this.sites = sites;
        this.certificate = certificate;
        this.context = context;
        this.address = address;
    }

    /** What the routes ask. */
    public record Ports(ClusterView view, AccessKeyRegister keys, AccessKeyGenerator generator, Quotas quotas,
            Clock clock, Tier tier, Metrics metrics, Optional<SitePair> site, Optional<ClusterMembership> nodes) {
        /** Of an appliance that has no part for another site, nor for other nodes. */
        public Ports(ClusterView view, AccessKeyRegister keys, AccessKeyGenerator generator, Quotas quotas,
                Clock clock, Tier tier, Metrics metrics) {
            this(view, keys, generator, quotas, clock, tier, metrics, Optional.empty(), Optional.empty());
        }
    }

    /** What the routes of the tier ask. */
    public record Tier(TargetAdministration targets, Evacuations evacuations, PolicyRegistry policies,
            PolicyRecords records,
            PolicyPlans plans, PolicyScheduler runs, BackupScheduler backups,
            Recalls recalls, ObjectHistory history, TieringEngine engine, MeteredTransitions moves,
            TierStatistics census, CostEstimates bills, AccountKeys keys, KeyRotation encryption,
            Webhooks webhooks, TransferRequests transfers) {}

    /**
     * What connections have to keep to.
     *
     * @param patience for a whole request to come in
     */
    record ConnectionRules(Duration patience, Optional<SslContext> tls) {}

    /**
     * Listens on the address alone.
     *
     * @throws RuntimeException if it cannot; the cause tells why
     */
    public static AdminServer start(AdminConfiguration configuration, AdminKeys keys, Facts facts, Ports ports)
            throws CertificateException {
        return start(configuration, keys, facts, ports, Duration.ofSeconds(30));
    }

    static AdminServer start(AdminConfiguration configuration, AdminKeys keys, Facts facts, Ports ports,
            Duration patience) throws CertificateException {
        HostPort listen = configuration.address();
        Optional<CertificateFiles> certificate = configuration.tls().isPresent()
                ? Optional.of(CertificateFiles.open(configuration.tls().get().certificate(),
                        configuration.tls().get().key()))
                : Optional.empty();
        ConnectionRules rules = new ConnectionRules(patience, certificate.map(AdminServer::tls));
        SiteHistory sites = new SiteHistory(facts.dataDirectory(), ports.clock());
        ApplicationContext context = ApplicationContext.builder().deduceEnvironment(false)
                .environmentPropertySource(false).banner(false).properties(properties(listen))
                .singletons(Stream.of(ports.site(), ports.nodes()).flatMap(Optional::stream).toArray())
                .singletons(sites, ports.view(), ports.keys(), ports.generator(), ports.quotas(), ports.clock(), facts,
                        configuration, keys, rules, ports.metrics(),
                        ports.tier().targets(), ports.tier().evacuations(), ports.tier().policies(),
                        ports.tier().records(),
                        ports.tier().plans(), ports.tier().runs(),
                        ports.tier().backups(), ports.tier().recalls(),
                        ports.tier().history(), ports.tier().engine(), ports.tier().moves(), ports.tier().census(),
                        ports.tier().bills(), ports.tier().keys(), ports.tier().encryption(), ports.tier().webhooks(),
                        ports.tier().transfers())
                .build();
        try {
            EmbeddedServer server = context.start().getBean(EmbeddedServer.class).start();
            ports.site().ifPresent(sites::watch);
            return new AdminServer(context, configuration.uri(server.getPort()), certificate, sites);
        } catch (RuntimeException e) {
            context.close();
            certificate.ifPresent(CertificateFiles::close);
            throw e;
        }
    }

    /** Every route, for the test that looks at them all. */
    Router router() {
        return context.getBean(Router.class);
    }

    /** Carries out what was asked of another node. */
    public AdminRequestHandler administration() {
        return context.getBean(OwnApi.class);
    }

    /** Where it listens, with the port that port 0 became. */
    public URI address() {
        return address;
    }

    /** Where the pages are, by a link that logs in once within a quarter of an hour, as whoever has this token. */
    public URI loginLink(Secret token) {
        return address.resolve("/login?once=" + context.getBean(Sessions.class).linkFor(token.reveal()));
    }

    @Override
    public void close() {
        sites.close();
        context.close();
        certificate.ifPresent(CertificateFiles::close);
    }

    private static SslContext tls(CertificateFiles certificate) {
        try {
            return SslContextBuilder.forServer(certificate.keyManager()).sslProvider(SslProvider.JDK)
                    .protocols("TLSv1.3", "TLSv1.2").build();
        } catch (SSLException e) {
            throw new IllegalStateException("this Java cannot speak TLS", e);
        }
    }

    /** Few requests come here: one event loop, and bodies that are small or refused. */
    private static Map<String, Object> properties(HostPort listen) {
        return Map.of("micronaut.application.name", "spillway-admin", "micronaut.server.host", listen.host(),
                "micronaut.server.port", listen.port(), "micronaut.server.max-request-size", "1MB",
                "micronaut.serde.serialization.inclusion", "ALWAYS", "micronaut.server.netty.parent.threads", 1,
                "micronaut.netty.event-loops.default.num-threads", 1,
                "micronaut.netty.event-loops.default.prefer-native-transport", false);
    }

    /** What the appliance knows of itself and the cluster does not. */
    public record Facts(String version, NodeId node, URI s3, Path dataDirectory, Configuration configuration) {}
}
