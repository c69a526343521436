package io.spillway.appliance.metrics;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.directory.engine.placement.Groups;
import io.spillway.cluster.tiered.ReadCache;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.trigger.ActiveFunction;
import io.spillway.functions.trigger.FunctionTriggers;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.operation.S3Operation;

/**
 * All metrics of the appliance, each under a name that begins with {@code spillway_}. Labels take values from short
 * lists only (operations, statuses, volumes, targets): never a key or an address, and a bucket only in
 * {@link ProtectionMetrics}.
 */
public final class Metrics implements RequestObserver, AutoCloseable {
    private static final String PREFIX = "spillway.";
    private static final String OPERATION_LABEL = "operation";
    private static final String NO_OPERATION = "none";
    /** The histogram spans from a small GET to a typical client timeout. */
    private static final Duration[] LATENCY_BUCKETS = List.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 10_000,
            60_000)
            .stream().map(Duration::ofMillis).toArray(Duration[]::new);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    private volatile Supplier<Collection<ActiveFunction>> functions = List::of;
    private final StateMetrics state;
    private final Counter droppedLogRecords;
    private final Counter failedInventories;
    private final Counter uncopiedAuditEntries;
    private final Counter functionReads;
    private final Counter functionWrites;
    private final List<Timer> functionRuns;
    /** The meters of each S3 operation, which bounds this map. */
    private final Map<String, OperationMeters> metersByOperation = new ConcurrentHashMap<>();
    private final Map<Map.Entry<String, Integer>, Counter> swiftRequests = new ConcurrentHashMap<>();

    private record OperationMeters(Timer time, Counter received, Counter sent, Map<Integer, Counter> byStatus) {}

    public Metrics(StateMetrics.Sources sources) {
        registry.config().meterFilter(new MeterFilter() {
            @Override
            public Meter.Id map(Meter.Id id) {
                return id.getName().startsWith(PREFIX) ? id : id.withName(PREFIX + id.getName());
            }
        });
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        functionGauge("backlog",
                "Changes that wait for functions, including unread ones that may match no trigger. On the leader.",
                all -> all.mapToLong(ActiveFunction::backlog).sum());
        functionGauge("lag.seconds", "Age of the oldest change that waits for a function. On the leader.",
                all -> all.mapToLong(function -> function.lag().toSeconds()).max().orElse(0));
        functionGauge("dead.letters", "Entries in the dead-letter lists of functions. On the leader.",
                all -> all.mapToLong(function -> function.deadLetters().count()).sum());
        state = new StateMetrics(registry, sources);
        droppedLogRecords = Counter.builder(PREFIX + "s3.access.log.dropped.records")
                .description("Server access log records that could not be delivered.").register(registry);
        failedInventories = Counter.builder(PREFIX + "s3.inventory.failures")
                .description("Inventory reports that could not be written.").register(registry);
        uncopiedAuditEntries = Counter.builder(PREFIX + "audit.uncopied.entries")
                .description(
                        "Audit entries that no second node of the cluster stored in time. The others fetch them later.")
                .register(registry);
        functionReads = Counter.builder(PREFIX + "function.read.bytes").description("Bytes that functions read.")
                .register(registry);
        functionWrites = Counter.builder(PREFIX + "function.written.bytes")
                .description("Bytes of the responses and objects that functions wrote.").register(registry);
        functionRuns = Stream.of(Outcome.Status.values())
                .map(status -> Timer.builder(PREFIX + "function.run")
                        .tag("status", status.name().toLowerCase(Locale.ROOT))
                        .description("Run time of functions: succeeded, rejected, failed or deferred.")
                        .register(registry))
                .toList();
    }

    public void functionEnded(Outcome outcome) {
        functionRuns.get(outcome.status().ordinal()).record(outcome.time());
        functionReads.increment((double) outcome.readBytes());
        functionWrites.increment((double) outcome.writtenBytes());
    }

    public void accessLogRecordDropped() {
        droppedLogRecords.increment();
    }

    private void functionGauge(String name, String description, ToLongFunction<Stream<ActiveFunction>> value) {
        Gauge.builder(PREFIX + "function." + name, () -> value.applyAsLong(functions.get().stream()))
                .description(description).register(registry);
    }

    public void observeFunctions(FunctionTriggers triggers) {
        functions = triggers::all;
    }

    public Metrics withCache(ReadCache cache) {
        Gauge.builder(PREFIX + "cache.bytes", cache::bytes).description("Disk space of this node's read cache.")
                .register(registry);
        Gauge.builder(PREFIX + "cache.capacity.bytes", cache::capacity)
                .description("What this node's read cache may hold now.").register(registry);
        cacheCounter("hit", "Bytes that clients got from the read cache.", cache, ReadCache.HitStatistics::hitBytes);
        cacheCounter("miss", "Bytes that clients got from cloud targets.", cache, ReadCache.HitStatistics::missBytes);
        return this;
    }

    private void cacheCounter(String name, String description, ReadCache cache,
            ToLongFunction<ReadCache.HitStatistics> bytes) {
        FunctionCounter
                .builder(PREFIX + "cache." + name + ".bytes", cache,
                        all -> (double) all.statistics().values().stream().mapToLong(bytes).sum())
                .description(description).register(registry);
    }

    public Metrics withGroups(Groups groups, Predicate<NodeId> reachable) {
        GroupMetrics.register(registry, groups, reachable);
        return this;
    }

    public Metrics withRecoveryTests(Supplier<Map<String, Boolean>> passedByTarget) {
        state.setRecoveryTests(passedByTarget);
        return this;
    }

    public void auditEntryUncopied() {
        uncopiedAuditEntries.increment();
    }

    public void inventoryFailed() {
        failedInventories.increment();
    }

    @Override
    public void onRequestFinished(Request request) {
        String operation = request.operation().map(S3Operation::toString).orElse(NO_OPERATION);
        OperationMeters of = metersByOperation.get(operation);
        if (of == null) {
            of = metersByOperation.computeIfAbsent(operation, this::registerOperationMeters);
        }
        of.time().record(request.duration());
        of.received().increment((double) request.received());
        of.sent().increment((double) request.sent());
        of.byStatus()
                .computeIfAbsent(request.status(), status -> registerCounter("s3.requests", "Completed S3 requests.",
                        operation, "status", status.toString()))
                .increment();
    }

    public void swiftEnded(Optional<S3Operation> equivalent, int status) {
        String operation = equivalent.map(S3Operation::toString).orElse(NO_OPERATION);
        swiftRequests.computeIfAbsent(Map.entry(operation, status), _ -> registerCounter("swift.requests",
                "Completed Swift requests, by the nearest S3 operation. The S3 metrics include them.", operation,
                "status", Integer.toString(status))).increment();
    }

    public void iamEnded(String action, int status) {
        registerCounter("iam.requests", "Completed IAM and STS requests, except those whose signature was refused.",
                action,
                "status", Integer.toString(status)).increment();
    }

    /** Returns all metrics in the Prometheus text format. */
    public String scrape() {
        state.refresh();
        return registry.scrape();
    }

    @Override
    public void close() {
        gcMetrics.close();
        registry.close();
    }

    private OperationMeters registerOperationMeters(String operation) {
        return new OperationMeters(
                Timer.builder(PREFIX + "s3.request").tag(OPERATION_LABEL, operation)
                        .serviceLevelObjectives(LATENCY_BUCKETS)
                        .description("S3 request latency, from the request headers to the end of the response.")
                        .register(registry),
                registerCounter("s3.received.bytes", "Bytes of request bodies.", operation),
                registerCounter("s3.sent.bytes", "Bytes of response bodies.", operation), new ConcurrentHashMap<>());
    }

    private Counter registerCounter(String name, String description, String operation, String... tags) {
        return Counter.builder(PREFIX + name).description(description).tag(OPERATION_LABEL, operation).tags(tags)
                .register(registry);
    }
}
