package io.spillway.tiering.cost.promise;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.bill.Bill;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingYear;
import io.spillway.policy.forecast.Traffic;
import io.spillway.policy.forecast.TrafficLog;
import io.spillway.tier.run.PolicyVersions;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.BillRequest;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.cost.promise.Promise.Figures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each applied policy's forecast, called its promise, and tracks actual usage for twelve months. Each node adds
 * its meters to its own row, and the leader adds storage. A crash loses up to a minute of counts.
 */
public final class Promises implements AutoCloseable {
    private static final RowCodec<Promise> FORECAST_ROWS = RowLayout.PROMISE
            .of((_, text) -> Cbor.decodeBase64(text, Promise.class), Cbor::encodeBase64);
    private static final RowCodec<Actual> ACTUAL_ROWS = RowLayout.ACTUAL.of((_, text) -> Cbor.decodeBase64(text,
            Actual.class),
            Cbor::encodeBase64);
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);
    /** Counting what the targets hold reads every bucket's journal. */
    private static final Duration STORAGE_COUNT_INTERVAL = Duration.ofHours(1);
    private static final Logger LOG = LoggerFactory.getLogger(Promises.class);

    private final StateStore stateStore;
    private final NodeId node;
    private final BooleanSupplier isLeader;
    private final PolicyVersions policies;
    private final PriceCatalog prices;
    private final Meters meters;
    private final Clock clock;
    private final PeriodicTask task = PeriodicTask.of("policy-promises", SAVE_INTERVAL, this::recordActualPolicyUsage);
    /** The last meter reading saved for each policy. A policy without one starts at {@link #latest}. */
    private final Map<String, Reading> savedReadings = new HashMap<>();
    private Reading latest = new Reading(Map.of(), Map.of());

    /**
     * @param moved bytes by policy, on this node since its start
     * @param billed by target, likewise
     * @param stored the bytes that a target holds; empty while they are not counted
     */
    public record Meters(Supplier<Map<String, Long>> moved, Supplier<Map<String, Traffic>> billed,
            Function<String, Optional<Long>> stored) {}

    private record Reading(Map<String, Long> moved, Map<String, Traffic> billed) {}

    /**
     * One node's stored counts.
     *
     * @param since of the promise that they belong to
     * @param storedUntil up to when this node has added storage
     * @param counted by target and month
     */
    record Actual(Instant since, Instant storedUntil, long moved, Map<String, Map<Integer, Traffic>> counted) {
        Actual plus(Actual other) {
            Map<String, Map<Integer, Traffic>> sum = new TreeMap<>();
            Stream.of(counted, other.counted).forEach(targets -> targets.forEach((target, months) -> months.forEach(
                    (month, traffic) -> sum.computeIfAbsent(target, _ -> new TreeMap<>()).merge(month, traffic,
                            Traffic::plus))));
            return new Actual(since, Collections.max(List.of(storedUntil, other.storedUntil)), moved + other.moved,
                    sum);
        }
    }

    /**
     * @param days of the promise that have begun
     * @param others the policies that use the same targets
     */
    public record Comparison(Promise promise, int days, Figures actual, List<String> others) {}

    public Promises(StateStore stateStore, NodeId node, BooleanSupplier isLeader,
            PolicyVersions policies,
            PriceCatalog prices, Meters meters, Clock clock) {
        this.stateStore = stateStore;
        this.node = node;
        this.isLeader = isLeader;
        this.policies = policies;
        this.prices = prices;
        this.meters = meters;
        this.clock = clock;
    }

    public void start() {
        task.start();
    }

    /**
     * Stores the promise of a version that has come in force, unless it has one. A failure leaves the policy without.
     */
    public synchronized void saveForecast(PolicyVersion version, Bill bill, BillingTerms terms) {
        String policy = version.policy().name();
        Optional<TrafficLog> log = bill.prognosis().traffic().filter(traffic -> !traffic.targets().isEmpty());
        if (log.isPresent() && find(policy).isEmpty()) {
            try {
                savedReadings.put(policy, read());
                FORECAST_ROWS.in(stateStore).put(policy,
                        Promise.of(version.number(), now(), bill.prognosis().finish(), log.get(), terms));
            } catch (ObjectStoreException e) {
                LOG.warn("the promise of policy {} was not stored; apply it again to compare it: {}", policy,
                        e.getMessage());
            }
        }
    }

    /**
     * Compares a policy's planned and actual figures. Returns empty if the active version was not applied from a plan
     * here, or uses no target.
     */
    public synchronized Optional<Comparison> compare(String policy) {
        return find(policy).map(promise -> {
            Actual actual = savedUsage(policy, promise).plus(unsavedUsage(policy, promise, read(), Map.of()));
            List<String> others = policies.inForce().stream().map(PolicyVersion::policy)
                    .filter(other -> !other.name().equals(policy)
                            && other.targets().anyMatch(promise.targets()::contains))
                    .map(Policy::name).toList();
            return new Comparison(promise,
                    Math.clamp(Duration.between(promise.since(), now()).toDays() + 1, 1, promise.days()),
                    Promise.figures(actual.moved, actual.counted, new BillingYear(promise.since()), pricesOf(promise)),
                    others);
        });
    }

    /** Compares every policy with its forecast; empty unless this node is the leader. */
    public Map<String, Comparison> compareAll() {
        Map<String, Comparison> all = new TreeMap<>();
        names().stream().filter(_ -> isLeader.getAsBoolean())
                .forEach(policy -> compare(policy).ifPresent(found -> all.put(policy, found)));
        return all;
    }

    private List<String> names() {
        return FORECAST_ROWS.in(stateStore).ids();
    }

    private BillingTerms pricesOf(Promise promise) {
        try {
            BillingTerms terms = prices.terms(BillRequest.NO_ASSUMPTIONS, now(),
                    Map.of()).inOneCurrency(promise.targets());
            return Promise.currency(terms).equals(promise.currency()) ? terms : BillingTerms.unpriced(now());
        } catch (TierException _) {
            // An invalid price book has its own alarm.
            return BillingTerms.unpriced(now());
        }
    }

    private Optional<Promise> find(String policy) {
        return FORECAST_ROWS.in(stateStore).find(policy)
                .filter(promise -> policies.newest(policy).filter(version -> version.number() == promise.version())
                        .isPresent());
    }

    /** Forgets the promise and the counts of a policy that has ended. */
    public synchronized void delete(String policy) throws ObjectStoreException {
        TypedTable<Actual> counts = ACTUAL_ROWS.under(policy + "/").in(stateStore);
        for (String id : counts.ids()) {
            counts.delete(id);
        }
        if (FORECAST_ROWS.in(stateStore).contains(policy)) {
            FORECAST_ROWS.in(stateStore).delete(policy);
        }
    }

    /** Saves the usage since the last call. */
    public synchronized void recordActualPolicyUsage() {
        recordActualPolicyUsage(isLeader.getAsBoolean());
    }

    private synchronized void recordActualPolicyUsage(boolean withStorage) {
        Reading reading = read();
        List<String> names = names();
        savedReadings.keySet().retainAll(names);
        for (String policy : names) {
            try {
                savedReadings.putIfAbsent(policy, latest);
                Optional<Promise> promise = find(policy);
                if (promise.isPresent()) {
                    addUsage(policy, promise.get(), unsavedUsage(policy, promise.get(), reading,
                            withStorage ? storage(policy, promise.get()) : Map.of()));
                }
                savedReadings.put(policy, reading);
            } catch (ObjectStoreException e) {
                LOG.debug("the counts of policy {} are stored later: {}", policy, e.getMessage());
            }
        }
        latest = reading;
    }

    private void addUsage(String policy, Promise promise, Actual more) throws ObjectStoreException {
        String row = policy + "/" + node;
        Actual before = sum(ACTUAL_ROWS.in(stateStore).find(row).stream(), promise);
        if (!before.plus(more).equals(before)) {
            ACTUAL_ROWS.in(stateStore).put(row, before.plus(more));
        }
    }

    /** Returns each target's unrecorded byte-days; empty until the storage count is due. */
    private Map<String, Double> storage(String policy, Promise promise) {
        Duration passed = Duration.between(savedUsage(policy, promise).storedUntil, now());
        Map<String, Double> byteDays = new HashMap<>();
        if (passed.compareTo(STORAGE_COUNT_INTERVAL) >= 0 && month(promise) < BillingYear.COUNT) {
            promise.targets().forEach(target -> meters.stored.apply(target)
                    .ifPresent(bytes -> byteDays.put(target,
                            (double) bytes * passed.toSeconds() / Duration.ofDays(1).toSeconds())));
        }
        return byteDays.size() == promise.targets().size() ? byteDays : Map.of();
    }

    private Actual unsavedUsage(String policy, Promise promise, Reading reading, Map<String, Double> storage) {
        int month = month(promise);
        if (month == BillingYear.COUNT) {
            return sum(Stream.empty(), promise);
        }
        Reading before = savedReadings.getOrDefault(policy, latest);
        return new Actual(promise.since(), storage.isEmpty() ? promise.since() : now(),
                reading.moved.getOrDefault(policy, 0L) - before.moved.getOrDefault(policy, 0L),
                promise.targets().stream().collect(Collectors.toMap(target -> target, target -> Map.of(month,
                        reading.billed.getOrDefault(target, Traffic.NONE)
                                .plus(before.billed.getOrDefault(target, Traffic.NONE).times(-1))
                                .withByteDays(storage.getOrDefault(target, 0.0))))));
    }

    private int month(Promise promise) {
        return (int) new BillingYear(promise.since()).elapsedMonths(now());
    }

    private Actual savedUsage(String policy, Promise promise) {
        return sum(ACTUAL_ROWS.under(policy + "/").in(stateStore).all().values().stream(), promise);
    }

    private static Actual sum(Stream<Actual> rows, Promise promise) {
        return rows.filter(actual -> actual.since.equals(promise.since()))
                .reduce(new Actual(promise.since(), promise.since(), 0, Map.of()), Actual::plus);
    }

    private Reading read() {
        return new Reading(meters.moved.get(), meters.billed.get());
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    /** Does not wait long for a cluster that has no quorum any more. */
    @Override
    public void close() {
        task.close();
        Waits.join(Thread.ofVirtual().start(() -> recordActualPolicyUsage(/* withStorage= */ false)),
                Duration.ofSeconds(2));
    }
}
