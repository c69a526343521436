package io.spillway.appliance.wiring;

import java.time.Clock;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.metrics.Metrics;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.registry.FunctionRows;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.registry.DryRuns;
import io.spillway.functions.registry.FunctionCatalog;
import io.spillway.functions.registry.FunctionRegistry;
import io.spillway.functions.registry.RunHistory;
import io.spillway.functions.registry.ThrottledInvoker;
import io.spillway.functions.runtime.WasmRuntime;
import io.spillway.identity.credential.Authenticator;
import io.spillway.line.pace.Ticker;
import io.spillway.membership.ClusterMembership;
import io.spillway.statistics.Statistics;
import jakarta.inject.Singleton;

/** Assembles the registry and the runtime of functions. */
@Factory
final class FunctionFactory {
    private static final String RUNS_PATH = "/function-runs";

    private final Clock clock;

    FunctionFactory(Clock clock) {
        this.clock = clock;
    }

    @Singleton
    FunctionCatalog deployments(FunctionRows rows) {
        return new FunctionCatalog(rows);
    }

    @Singleton
    FunctionRegistry registry(FunctionRows rows, FunctionCatalog catalog, Authenticator identities,
            Configuration configuration) {
        return new FunctionRegistry(rows, catalog, new FunctionPrincipals(identities), configuration.functionHosts(),
                clock);
    }

    @Singleton
    RunHistory history(FunctionCatalog catalog, ClusterMembership membership) {
        var history = new RunHistory(catalog, membership.self().toString(),
                query -> membership.routes().collect(RUNS_PATH, query), clock);
        membership.routes().registerText(RUNS_PATH, history::report);
        return history;
    }

    @Singleton
    Invoker invoker(ClusterNode cluster, FunctionCatalog catalog, Authenticator identities, Statistics usage,
            RunHistory history, Metrics metrics,
            Configuration configuration, ShutdownStack shutdown) {
        var runtime = shutdown.add("function runtime",
                new WasmRuntime(cluster.store(), catalog, new FunctionPrincipals(identities), usage,
                        configuration.functionHosts(), WasmRuntime.Capacity.ofHeap(), clock));
        catalog.onReload(runtime::precompile);
        var throttled = new ThrottledInvoker(runtime, catalog, Ticker.SYSTEM);
        return (function, invocation, input, output) -> {
            Outcome outcome = throttled.invoke(function, invocation, input, output);
            if (!invocation.dryRun()) {
                history.add(function, invocation, outcome);
                metrics.functionEnded(outcome);
            }
            return outcome;
        };
    }

    @Singleton
    DryRuns dryRuns(Invoker invoker, ClusterNode cluster) {
        return new DryRuns(invoker, cluster.store(), clock);
    }
}
