package io.spillway.appliance.admin;

import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.micronaut.context.ApplicationContext;
import io.micronaut.context.env.PropertySource;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.appliance.wiring.PartialContext;
import io.spillway.appliance.wiring.ProtectionFactory;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.account.Quotas;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.functions.registry.DryRuns;
import io.spillway.functions.registry.FunctionCatalog;
import io.spillway.functions.registry.FunctionRegistry;
import io.spillway.functions.registry.RunHistory;
import io.spillway.gateway.s3.access.OperatorTags;
import io.spillway.statistics.Statistics;
import io.spillway.statistics.UsageLedger;

/** Starts the admin API over services that a test chooses, without cluster membership or a second site. */
public final class AdminFixture {
    private AdminFixture() {}

    public record Ports(ClusterView view, AccessKeyRegister keys, AccessKeyGenerator generator, Quotas quotas,
            Clock clock, TierOnDisk.Tier tier, Metrics metrics) {}

    public static AdminServer start(AdminConfiguration configuration, AdminKeys keys, AdminServer.NodeDescription facts,
            Ports ports) throws CertificateException {
        return start(configuration, keys, facts, ports, Duration.ofMinutes(10));
    }

    static AdminServer start(AdminConfiguration configuration, AdminKeys keys, AdminServer.NodeDescription facts,
            Ports ports,
            Duration timeout) throws CertificateException {
        ApplicationContext context = new PartialContext(AdminServer.newContextBuilder(configuration),
                List.of(ProtectionFactory.class));
        context.getEnvironment()
                .addPropertySource(PropertySource.of("test", AdminServer.micronautProperties(configuration.address())));
        TierOnDisk.Tier tier = ports.tier();
        try (var idle = new Statistics(new StateStore.InMemoryStateStore(),
                new UsageLedger(new StateStore.InMemoryStateStore()),
                () -> false, List::of, ports.view(),
                tier.census(), tier.prices(), Optional::empty, Duration.ofMinutes(5), ports.clock())) {
            context.registerSingleton(idle);
        }
        List.of(new SiteHistory(new StateStore.InMemoryStateStore(), facts.dataDirectory(), ports.clock()),
                ports.view(),
                ports.keys(), ports.generator(),
                ports.quotas(), ports.clock(), facts, facts.configuration().proxy(), configuration, keys,
                AdminServer.ConnectionRules.of(configuration, timeout), ports.metrics(),
                tier.credentials(), tier.identities(), tier.leaks(), tier.providers(), tier.targets(),
                tier.evacuations(),
                tier.policies(), tier.records(), tier.plans(), tier.runs(),
                tier.backups(), tier.recalls(), tier.history(), tier.engine(), tier.moves(), tier.census(),
                tier.bills(), tier.insights(), tier.keys(), tier.encryption(), tier.webhooks(), tier.alerts(),
                tier.transfers(), tier.activity(), tier.lines(), tier.prices(), tier.rollbacks(), tier.emptying(),
                tier.forks(), tier.surveys(), tier.savings(), tier.free())
                .forEach(context::registerSingleton);
        context.registerSingleton(tier.reads().scanners());
        context.registerSingleton(new OperatorTags(() -> List.of(new byte[32]), ports.clock()));
        var functions = new FunctionCatalog(tier.functions());
        context.registerSingleton(functions);
        context.registerSingleton(tier.triggers().get());
        context.registerSingleton(new FunctionRegistry(tier.functions(), functions,
                (_, _) -> AccountPrincipal.ANONYMOUS, List.of(), ports.clock()));
        context.registerSingleton(new RunHistory(functions, "node", _ -> List.of(), ports.clock()));
        context.registerSingleton(new DryRuns((_, _, _, _) -> {
            throw new AssertionError("these tests deploy no function");
        }, tier.store(), ports.clock()));
        return AdminServer.start(context.start(), configuration);
    }
}
