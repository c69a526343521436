package io.spillway.functions.registry;

import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.api.Outcome;
/** Defers the invocations of an account that has used up its run time. Runs are charged when they end, and a debt is carried over. */
public final class ThrottledInvoker implements Invoker {
    private static final double MINUTE_MILLIS = 60_000;

    private final Invoker next;
    private final FunctionCatalog catalog;
    private final InstantSource clock;
    /** One for each account with a quota. */
    private final Map<AccountName, LeakyBucket> used = new ConcurrentHashMap<>();

    private record LeakyBucket(double millis, long at) {}

    public ThrottledInvoker(Invoker next, FunctionCatalog catalog, InstantSource clock) {
        this.next = next;
        this.catalog = catalog;
        this.clock = clock;
    }

    @Override
    public Outcome invoke(Deployment function, Invocation invocation, InputStream input, OutputStream output) {
        AccountName account = function.id().account();
        long quota = catalog.quota(account).runMillis();
        if (quota == FunctionQuota.UNLIMITED) {
            return next.invoke(function, invocation, input, output);
        }
        if (charge(account, quota, Duration.ZERO) >= quota) {
            return new Outcome(Outcome.Status.DEFERRED, "account " + account + " has used its run time of " + quota
                    + " ms per minute; try again later, or ask an operator to raise the quota", Optional.empty(),
                    List.of(), List.of(), Duration.ZERO, 0, 0, 0);
        }
        Outcome outcome = next.invoke(function, invocation, input, output);
        double _ = charge(account, quota, outcome.time());
        return outcome;
    }

    private double charge(AccountName account, long quota, Duration time) {
        return Objects.requireNonNull(used.compute(account, (_, old) -> {
            long now = clock.millis();
            double left = old == null ? 0 : Math.max(0, old.millis - Math.max(0, now - old.at) / MINUTE_MILLIS * quota);
            return new LeakyBucket(left + time.toNanos() / 1e6, now);
        })).millis;
    }
}
