package io.spillway.tier.run;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.policy.CapacityTrigger;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.PoolUse;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at the start of a run which capacity rules are active, and the minimum idle time that frees just enough
 * space. The run gets the rules with that bound, and needs no knowledge of the pool.
 *
 * <p>A rule stays active until its low watermark, even after a restart or failover. Bytes already being moved count as
 * freed. Recent releases are tracked only in memory, so the first run after a restart may move that much extra.
 */
public final class PressureRelief {
    private static final Logger LOG = LoggerFactory.getLogger(PressureRelief.class);
    private static final RowCodec<List<String>> ROWS = RowLayout.PRESSURE.ofLines(row -> row.text("rule"),
            rule -> List.of(rule));
    private static final int CONTAINER_PAGE_SIZE = 100;
    private static final int OBJECT_PAGE_SIZE = 500;
    /** Space is freed only at release, so releases further away than this do not count. */
    private static final Duration RELEASE_HORIZON = Duration.ofDays(1);

    private final Candidates candidates;
    private final Transitions transitions;
    private final LocalPool pool;
    private final StateStore stateStore;
    private final InstantSource time;
    private final Deque<Released> released = new ArrayDeque<>();

    private record Released(Instant at, long bytes) {}

    public PressureRelief(Candidates candidates, Transitions transitions, LocalPool pool, StateStore stateStore,
            InstantSource time) {
        this.candidates = candidates;
        this.transitions = transitions;
        this.pool = pool;
        this.stateStore = stateStore;
        this.time = time;
    }

    public synchronized void recordRelease(long bytes) {
        Instant now = time.instant();
        evictDeleted(now);
        Released last = released.peekLast();
        // Keep one entry per minute, which bounds the queue by the grace period.
        if (last != null && Duration.between(last.at(), now).compareTo(Duration.ofMinutes(1)) < 0) {
            released.removeLast();
            released.add(new Released(last.at(), last.bytes() + bytes));
        } else if (bytes > 0) {
            released.add(new Released(now, bytes));
        }
    }

    /** Returns the bytes that this node has released but that still occupy disk space. */
    public synchronized long undeletedBytes() {
        evictDeleted(time.instant());
        return released.stream().mapToLong(Released::bytes).sum();
    }

    /** Drops the releases whose files have been deleted by now. */
    private void evictDeleted(Instant now) {
        released.removeIf(one -> one.at().plus(pool.lag()).isBefore(now));
    }

    /**
     * A run with its active capacity rules.
     *
     * @param shortfall why they cannot reach their low watermark
     */
    public record AdjustedRun(RunRequest request, Optional<String> shortfall) {
        /** Returns the shortfall, including moves that a budget or target prevented. */
        public Optional<String> describeShortfall(RunReport report) {
            Set<String> rules = capacityTriggersByRule(request.policy().policy()).keySet();
            return report.problems().stream().map(RunReport.Problem::text).findFirst()
                    .filter(_ -> report.rules().stream()
                            .anyMatch(rule -> rules.contains(rule.rule()) && rule.planned() < rule.matched()))
                    .or(() -> shortfall);
        }
    }

    public static AlarmSubject shortfallAlarmSubject(String policy) {
        return AlarmKind.POLICY_GOAL.of(policy);
    }

    /** Returns whether a capacity rule is active. For a bucket's own policy, only a run stores that state. */
    public boolean hasActiveRule(Policy policy) throws ObjectStoreException {
        Map<String, CapacityTrigger> pressures = capacityTriggersByRule(policy);
        return !pressures.isEmpty()
                && !updateActiveRules(policy, pressures, pool.use().get(), policy.applies().capacityOverlay()
                        ? stateStore
                        : copyOfLatch(policy))
                        .isEmpty();
    }

    public synchronized AdjustedRun apply(RunRequest request, LongSupplier releasedElsewhere)
            throws ObjectStoreException {
        return adjustForPressure(request, releasedElsewhere, stateStore);
    }

    /** Returns what {@link #apply} would return now, without storing anything or blocking a run or release. */
    public AdjustedRun preview(RunRequest request, LongSupplier releasedElsewhere) throws ObjectStoreException {
        return adjustForPressure(request, releasedElsewhere, copyOfLatch(request.policy().policy()));
    }

    private StateStore copyOfLatch(Policy policy) throws ObjectStoreException {
        String name = ROWS.prefix() + policy.name();
        StateStore copy = new StateStore.InMemoryStateStore();
        copy.put(name, stateStore.find(name));
        return copy;
    }

    private static Map<String, CapacityTrigger> capacityTriggersByRule(Policy policy) {
        Map<String, CapacityTrigger> pressures = new LinkedHashMap<>();
        for (Rule rule : policy.rules()) {
            CapacityTrigger pressure = rule.pressure();
            if (pressure != null) {
                pressures.put(rule.name(), pressure);
            }
        }
        return pressures;
    }

    private AdjustedRun adjustForPressure(RunRequest request, LongSupplier releasedElsewhere, StateStore latches)
            throws ObjectStoreException {
        Policy policy = request.policy().policy();
        Map<String, CapacityTrigger> pressures = capacityTriggersByRule(policy);
        if (pressures.isEmpty()) {
            return new AdjustedRun(request, Optional.empty());
        }
        PoolUse use = pool.use().get();
        Set<String> activeRules = updateActiveRules(policy, pressures, use, latches);
        if (activeRules.isEmpty()) {
            return new AdjustedRun(request, Optional.empty());
        }
        long leaving = bytesBeingFreed() + releasedElsewhere.getAsLong();
        Map<String, ColdestObjects> chosen = new LinkedHashMap<>();
        pressures.forEach((rule, pressure) -> {
            if (activeRules.contains(rule)) {
                chosen.put(rule,
                        new ColdestObjects((long) Math.ceil(pressure.bytesToFree(use) / pool.overhead()
                                .getAsDouble()) - leaving));
            }
        });
        if (chosen.values().stream().anyMatch(coldest -> coldest.neededBytes > 0)) {
            selectColdest(withPolicy(request, policy.withActiveCapacityRules(activeRules)), chosen);
        }
        long neededBytes = chosen.values().stream().mapToLong(coldest -> coldest.neededBytes).max().orElseThrow();
        long moved = 0;
        Map<String, Predicate> bounds = new LinkedHashMap<>();
        for (var entry : chosen.entrySet()) {
            entry.getValue().reduceGoal(moved);
            moved += entry.getValue().bytes;
            entry.getValue().idleCutoff().ifPresent(start -> bounds.put(entry.getKey(), new Predicate.ElapsedIs(
                    ElapsedFact.IDLE, Relation.GREATER_OR_EQUAL, Duration.between(start, request.instant()))));
        }
        return new AdjustedRun(withPolicy(request, policy.withActiveCapacityRules(bounds.keySet()).narrowed(bounds)),
                moved >= neededBytes
                        ? Optional.empty()
                        : Optional.of(
                                ("the pool is %.0f%% full, and %s more would have to go than its rules can move."
                                        + " The rest is"
                                        + " held, matches no"
                                        + " rule, is in old versions or other buckets, or is not Spillway's")
                                        .formatted(100 * use.used(), new DataSize(neededBytes - moved))));
    }

    private static RunRequest withPolicy(RunRequest request, Policy policy) {
        return new RunRequest(new PolicyVersion(policy, request.policy().number()), request.instant(),
                RunRequest.Reach.EVERYTHING);
    }

    private static Set<String> updateActiveRules(Policy policy, Map<String, CapacityTrigger> pressures, PoolUse use,
            StateStore stateStore)
            throws ObjectStoreException {
        String name = policy.name();
        Set<String> before = Set.copyOf(ROWS.in(stateStore).find(name).orElse(List.of()));
        Set<String> activeRules = new TreeSet<>();
        pressures.forEach((rule, pressure) -> {
            if (pressure.isOn(use, before.contains(rule))) {
                activeRules.add(rule);
            }
        });
        if (activeRules.isEmpty() && !before.isEmpty()) {
            ROWS.in(stateStore).delete(name);
        } else if (!activeRules.equals(before)) {
            ROWS.in(stateStore).put(name, List.copyOf(activeRules));
        }
        return activeRules;
    }

    /** Bytes that will be free soon, or were released and are not deleted yet. */
    private long bytesBeingFreed() throws ObjectStoreException {
        Instant now = time.instant();
        long bytes = undeletedBytes();
        Optional<ContainerRef> after = Optional.empty();
        List<ContainerRef> page = transitions.containersWithOpenIntents(after, CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                try {
                    bytes += bytesBeingFreed(container, now.plus(RELEASE_HORIZON));
                } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                    LOG.warn("pending moves of bucket {} cannot be counted: {}", container, e.getMessage());
                }
            }
            page = transitions.containersWithOpenIntents(Optional.of(page.getLast()), CONTAINER_PAGE_SIZE);
        }
        return bytes;
    }

    private long bytesBeingFreed(ContainerRef container, Instant soon) throws ObjectStoreException {
        long bytes = 0;
        Optional<IntentId> after = Optional.empty();
        List<Intent> page = transitions.openIntents(container, after, OBJECT_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (Intent intent : page) {
                boolean leaves = intent.movement() instanceof Movement.Tier tier && tier.from().isEmpty()
                        && (intent.state() instanceof TransitionState.Committed committed
                                ? committed.releaseDue().isBefore(soon)
                                : tier.keepLocal().compareTo(RELEASE_HORIZON) < 0);
                bytes += leaves ? intent.generation().length() : 0;
            }
            page = transitions.openIntents(container, Optional.of(page.getLast().id()), OBJECT_PAGE_SIZE);
        }
        return bytes;
    }

    private void selectColdest(RunRequest pressed, Map<String, ColdestObjects> chosen) throws ObjectStoreException {
        GovernedContainers.forEach(candidates, container -> GovernedContainers.governs(pressed.policy(), container),
                Optional.empty(), container -> {
                    try {
                        selectColdest(container, pressed, chosen);
                    } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                        LOG.warn("bucket {} is skipped while freeing space: {}", container.name(), e.getMessage());
                    }
                    return true;
                });
    }

    private void selectColdest(ContainerEntry container, RunRequest pressed, Map<String, ColdestObjects> chosen)
            throws ObjectStoreException {
        var filter = new CandidateFilter.Matching(pressed.policy().policy()
                .candidates(container.account().value(), container.name().value()).candidates(), pressed.instant());
        var folders = new FolderFacts(candidates, container, pressed.policy().policy());
        Optional<ObjectKey> after = Optional.empty();
        List<Candidate> page = candidates.page(container.ref(), filter, after, OBJECT_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (Candidate candidate : page) {
                boolean movable = candidate.tieredTo().isEmpty() && !candidate.intended()
                        && candidate.stays().filter(pressed.instant()::isBefore).isEmpty();
                Facts facts = folders.of(candidate);
                if (movable && Evaluator.evaluate(pressed.policy(), facts,
                        pressed.instant()) instanceof Verdict.Apply apply && chosen.containsKey(apply.rule())) {
                    chosen.get(apply.rule()).add(facts.start(ElapsedFact.IDLE).orElseThrow(),
                            candidate.generation().length());
                }
            }
            page = candidates.page(container.ref(), filter, Optional.of(page.getLast().generation().key()),
                    OBJECT_PAGE_SIZE);
        }
    }

    /** Selects the least recently read objects that free the needed bytes, storing only their times. */
    static final class ColdestObjects {
        /** Beyond this limit, adjacent times are merged, so a few extra objects may move. */
        private static final int MAX_TIMESTAMPS = 10_000;

        private final TreeMap<Instant, Long> bytesByStart = new TreeMap<>();
        private long neededBytes;
        private long bytes;

        ColdestObjects(long neededBytes) {
            this.neededBytes = neededBytes;
        }

        void add(Instant start, long length) {
            if (bytes >= neededBytes && (bytesByStart.isEmpty() || start.isAfter(bytesByStart.lastKey()))) {
                return;
            }
            bytesByStart.merge(start, length, Long::sum);
            bytes += length;
            trim();
            if (bytesByStart.size() > MAX_TIMESTAMPS) {
                joinNeighbours();
            }
        }

        /** Reduces the goal by the bytes that other rules free. */
        void reduceGoal(long freed) {
            neededBytes -= freed;
            trim();
        }

        private void trim() {
            while (!bytesByStart.isEmpty() && bytes - bytesByStart.lastEntry().getValue() >= neededBytes) {
                bytes -= bytesByStart.pollLastEntry().getValue();
            }
        }

        private void joinNeighbours() {
            TreeMap<Instant, Long> joined = new TreeMap<>();
            long carried = 0;
            boolean carries = false;
            for (var entry : bytesByStart.entrySet()) {
                carried += entry.getValue();
                if (carries) {
                    joined.put(entry.getKey(), carried);
                    carried = 0;
                }
                carries = !carries;
            }
            if (carries) {
                joined.merge(bytesByStart.lastKey(), carried, Long::sum);
            }
            bytesByStart.clear();
            bytesByStart.putAll(joined);
        }

        /** Returns when the most recently used selected object became idle; empty if none is selected. */
        Optional<Instant> idleCutoff() {
            return bytesByStart.isEmpty() ? Optional.empty() : Optional.of(bytesByStart.lastKey());
        }
    }
}
