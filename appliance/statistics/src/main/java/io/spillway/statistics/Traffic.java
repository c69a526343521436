package io.spillway.statistics;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.operation.S3Operation;

/** Counts this node's S3 requests until the leader collects them. */
public final class Traffic implements RequestObserver {
    static final String READS = "+reads";
    static final String WRITES = "+writes";
    static final String CLIENT_ERRORS = "+4xx";
    static final String SERVER_ERRORS = "+5xx";
    static final String RECEIVED = "+received";
    static final String SENT = "+sent";
    static final String IMPORTED = "+imported";
    static final String TIERED = "+tiered";
    /** Joins a counter's name and an account. */
    static final String ACCOUNT_SEPARATOR = "/";
    /** Bin n counts the requests that took less than 2^n microseconds, and at least half of that. */
    private static final List<String> BINS = IntStream.range(0, 33).mapToObj(bin -> "+t" + bin).toList();
    /** Counts left uncollected for this long are dropped, since they would show as a spike. */
    private static final Duration STALE_AFTER = Duration.ofMinutes(1);

    private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();
    private final Map<AccountName, Map<String, LongAdder>> accounts = new ConcurrentHashMap<>();
    private final Map<String, LongSupplier> totals;
    private final Map<String, Long> reported = new HashMap<>();
    private long collected = System.nanoTime();

    /** Both suppliers return this node's total bytes since startup. */
    public Traffic(LongSupplier imported, LongSupplier tiered) {
        totals = Map.of(IMPORTED, imported, TIERED, tiered);
    }

    @Override
    public void onRequestFinished(Request request) {
        String method = request.operation().map(S3Operation::method).orElse("GET");
        String kind = method.equals("GET") || method.equals("HEAD") ? READS : WRITES;
        count(counts, kind, request);
        if (request.caller().isPresent()) {
            count(accounts.computeIfAbsent(request.caller().get().account(), _ -> new ConcurrentHashMap<>()), kind,
                    request);
        }
        if (request.status() >= 400) {
            count(counts, request.status() >= 500 ? SERVER_ERRORS : CLIENT_ERRORS, 1);
        }
        int bin = Long.SIZE - Long.numberOfLeadingZeros(request.duration().toNanos() / 1000);
        count(counts, BINS.get(Math.min(bin, BINS.size() - 1)), 1);
    }

    private static void count(Map<String, LongAdder> counts, String kind, Request request) {
        count(counts, kind, 1);
        count(counts, RECEIVED, request.received());
        count(counts, SENT, request.sent());
    }

    private static void count(Map<String, LongAdder> counts, String name, long more) {
        LongAdder known = counts.get(name);
        (known != null ? known : counts.computeIfAbsent(name, _ -> new LongAdder())).add(more);
    }

    /** Returns what was counted since the last call, as a line of {@link Sample}. */
    public synchronized String collect() {
        boolean stale = System.nanoTime() - collected > STALE_AFTER.toNanos();
        collected = System.nanoTime();
        Map<String, Double> values = new HashMap<>();
        counts.forEach((name, count) -> values.put(name, (double) count.sumThenReset()));
        totals.forEach((name, total) -> {
            long now = total.getAsLong();
            values.put(name, (double) (now - Objects.requireNonNullElse(reported.put(name, now), 0L)));
        });
        if (stale) {
            values.clear();
        }
        accounts.forEach((account, own) -> own
                .forEach((name, count) -> values.put(name + ACCOUNT_SEPARATOR + account,
                        (double) count.sumThenReset())));
        values.values().removeIf(value -> value == 0);
        return new Sample(0, values).toLine();
    }

    /** Interpolates a latency in seconds within its bin. */
    static Optional<Double> quantile(Sample sample, double quantile) {
        double rank = quantile * BINS.stream().mapToDouble(sample::get).sum();
        for (int bin = 0; bin < BINS.size() && rank > 0; bin++) {
            double inBin = sample.get(BINS.get(bin));
            if (rank <= inBin) {
                return Optional.of(Math.pow(2, bin - 1 + rank / inBin) / 1e6);
            }
            rank -= inBin;
        }
        return Optional.empty();
    }
}
