package io.spillway.functions.registry;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome;

/**
 * Keeps the totals and recent runs of each function in this node's memory, and merges those of all nodes on request.
 */
public final class RunHistory {
    private static final int KEPT_RUNS = 100;
    /** Characters that all functions share equally. */
    private static final int CAPACITY = 2 << 20;
    private static final int MAX_SHARE = 128 << 10;

    private final FunctionCatalog catalog;
    private final String node;
    private final Function<String, List<String>> nodes;
    private final InstantSource clock;
    private final Map<Key, Recent> functions = new ConcurrentHashMap<>();

    /** One invocation, which ended at {@code time} in milliseconds since 1970. */
    public record Run(long time, String node, int version, String event, String object, Outcome.Status status,
            String reason, long nanos, long memoryBytes, List<String> log) {
        private int weight() {
            return 200 + object.length() + reason.length() + log.stream().mapToInt(line -> 40 + line.length()).sum();
        }
    }

    /** Counted since each node started. */
    public record Totals(long succeeded, long rejected, long failed, long deferred, long nanos, long peakMemoryBytes,
            long readBytes, long writtenBytes) {
        public static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0, 0, 0);

        private static Totals of(Outcome outcome) {
            Outcome.Status status = outcome.status();
            return new Totals(status == Outcome.Status.SUCCEEDED ? 1 : 0, status == Outcome.Status.REJECTED ? 1 : 0,
                    status == Outcome.Status.FAILED ? 1 : 0,
                    status == Outcome.Status.DEFERRED ? 1 : 0, outcome.time().toNanos(), outcome.memoryBytes(),
                    outcome.readBytes(), outcome.writtenBytes());
        }

        private Totals plus(Totals other) {
            return new Totals(succeeded + other.succeeded, rejected + other.rejected, failed + other.failed,
                    deferred + other.deferred, nanos + other.nanos,
                    Math.max(peakMemoryBytes, other.peakMemoryBytes), readBytes + other.readBytes,
                    writtenBytes + other.writtenBytes);
        }
    }

    record Report(Map<String, Totals> totals, List<Run> runs) {}

    private record Key(FunctionId id, long since) {}

    private static final class Ring {
        private final Deque<Run> runs = new ArrayDeque<>();
        private int weight;

        void add(Run run, int share) {
            runs.addLast(run);
            weight += run.weight();
            trim(share);
        }

        void trim(int share) {
            while (runs.size() > KEPT_RUNS || weight > share) {
                weight -= runs.removeFirst().weight();
            }
        }
    }

    /** Guarded by its monitor. Failures have their own ring, so that successes do not evict them. */
    private static final class Recent {
        private final Ring failures = new Ring();
        private final Ring others = new Ring();
        private Totals totals = Totals.NONE;
    }

    /** @param nodes passes a query to {@link #report} on each node */
    public RunHistory(FunctionCatalog catalog, String node, Function<String, List<String>> nodes, InstantSource clock) {
        this.catalog = catalog;
        this.node = node;
        this.nodes = nodes;
        this.clock = clock;
    }

    public void add(Deployment function, Invocation invocation, Outcome outcome) {
        FunctionVersion current = catalog.functions().get(function.id());
        if (current == null || function.created().toEpochMilli() < current.since()) {
            return;
        }
        var key = new Key(function.id(), current.since());
        boolean first = !functions.containsKey(key);
        Recent recent = functions.computeIfAbsent(key, _ -> new Recent());
        if (first) {
            prune();
        }
        var run = new Run(clock.millis(), node, function.version(), invocation.event(),
                invocation.object().map(object -> object.container() + "/" + object.key().value()).orElse(""),
                outcome.status(), outcome.reason(),
                outcome.time().toNanos(), outcome.memoryBytes(), outcome.log());
        synchronized (recent) {
            (run.status == Outcome.Status.FAILED ? recent.failures : recent.others).add(run, share());
            recent.totals = recent.totals.plus(Totals.of(outcome));
        }
    }

    /** This node's totals of all functions, and its runs of the one named {@code ACCOUNT/NAME}, as JSON. */
    public String report(String function) {
        prune();
        var report = new Report(new HashMap<>(), new ArrayList<>());
        functions.forEach((key, recent) -> {
            synchronized (recent) {
                report.totals.put(key.id.toString(), recent.totals);
                if (key.id.toString().equals(function)) {
                    report.runs.addAll(recent.failures.runs);
                    report.runs.addAll(recent.others.runs);
                }
            }
        });
        return report.totals.isEmpty() ? "" : Json.encode(report);
    }

    /** Returns the totals of all reachable nodes, by {@code ACCOUNT/NAME}. */
    public Map<String, Totals> totals() {
        return reports("").flatMap(report -> report.totals.entrySet().stream())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Totals::plus));
    }

    /** Returns the function's runs on all reachable nodes, newest first. */
    public List<Run> runs(FunctionId id) {
        return reports(id.toString()).flatMap(report -> report.runs.stream())
                .sorted(Comparator.comparingLong(Run::time)).toList().reversed();
    }

    private Stream<Report> reports(String function) {
        return nodes.apply(function).stream().flatMap(json -> Json.decode(json, Report.class).stream());
    }

    private int share() {
        return Math.min(MAX_SHARE, CAPACITY / Math.max(1, functions.size()));
    }

    private void prune() {
        functions.keySet().removeIf(key -> Optional.ofNullable(catalog.functions().get(key.id))
                .filter(version -> version.since() == key.since).isEmpty());
        for (Recent recent : functions.values()) {
            synchronized (recent) {
                recent.failures.trim(share());
                recent.others.trim(share());
            }
        }
    }
}
