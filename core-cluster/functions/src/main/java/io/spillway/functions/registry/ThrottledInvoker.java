package io.spillway.functions.registry;

import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Invoker;
import io.spillway.functions.api.Outcome;
import io.spillway.line.pace.RateLimiter;
import io.spillway.line.pace.Ticker;

/**
 * Defers the invocations of an account that has used up its run time. Runs are charged when they end, and a debt is
 * carried over.
 */
public final class ThrottledInvoker implements Invoker {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Invoker next;
    private final FunctionCatalog catalog;
    private final Ticker ticker;
    /** One for each account with a quota. */
    private final Map<AccountName, RateLimiter> used = new ConcurrentHashMap<>();

    public ThrottledInvoker(Invoker next, FunctionCatalog catalog, Ticker ticker) {
        this.next = next;
        this.catalog = catalog;
        this.ticker = ticker;
    }

    @Override
    public Outcome invoke(Deployment function, Invocation invocation, InputStream input, OutputStream output) {
        AccountName account = function.id().account();
        long quota = catalog.quota(account).runMillis();
        if (quota == FunctionQuota.UNLIMITED) {
            return next.invoke(function, invocation, input, output);
        }
        RateLimiter millis = used.computeIfAbsent(account, _ -> new RateLimiter(
                () -> catalog.quota(account).runMillis() / (double) MINUTE.toSeconds(), Duration.ZERO, ticker));
        if (quota == 0 || millis.nanosUntil(millis.reserve(0)) >= MINUTE.toNanos()) {
            return new Outcome(Outcome.Status.DEFERRED, "account " + account + " has used its run time of " + quota
                    + " ms per minute; try again later, or ask an operator to raise the quota", Optional.empty(),
                    List.of(), List.of(), Duration.ZERO, 0, 0, 0);
        }
        Outcome outcome = next.invoke(function, invocation, input, output);
        double _ = millis.reserve(outcome.time().toNanos() / 1e6);
        return outcome;
    }
}
