package io.spillway.functions.trigger;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ChangeFollower.Backlog;
import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Trigger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the triggers of all functions running: events on the leader of their bucket's group, and the rest on the root's
 * leader. Without functions it has no thread and polls nothing.
 */
public final class FunctionTriggers implements AutoCloseable {
    /** Lists the functions that have stored state. */
    private static final RowCodec<FunctionId> INDEX = RowLayout.ACTIVE_FUNCTION.of(
            (id, _) -> new FunctionId(new AccountName(id.split("/", 2)[0]), id.split("/", 2)[1]), _ -> "active");
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);
    private static final Duration LAG_ALARM_THRESHOLD = Duration.ofMinutes(15);
    /** These constants bound the events in memory, in total and per subscription. */
    private static final int TOTAL_WINDOW = 16_384;
    private static final int MIN_WINDOW = 16;
    private static final int MAX_WINDOW = 4096;

    private final Deployments deployments;
    private final Ports ports;
    private final Map<FunctionId, ActiveFunction> active = new ConcurrentHashMap<>();
    private final Map<FunctionId, DesiredState> reconciled = new HashMap<>();
    private final Map<FunctionId, Exception> failures = new HashMap<>();
    private final AtomicReference<@Nullable PeriodicTask> watch = new AtomicReference<>();
    private Map<AlarmSubject, String> alarms = Map.of();
    private volatile Optional<LeadershipState> role = Optional.empty();
    private volatile int window = MIN_WINDOW;
    private volatile boolean closed;
    private final Peers.Service<TriggerCalls> others;
    private long nextRefresh = System.nanoTime();

    interface TriggerCalls {
        boolean sync() throws IOException;

        /** Returns the nonempty backlogs, by function. */
        Map<String, Backlog> backlogs();
    }

    public record Ports(TriggerSite site, ChangeLog log, Candidates objects, StateStore stateStore,
            Dispatcher dispatcher,
            Clock clock) {}

    private record LeadershipState(boolean root, long term, Set<NamespaceName> secondaries) {
        boolean isPrimary(FunctionId function) {
            return !secondaries.contains(function.account().namespace());
        }
    }

    private record DesiredState(Deployment function, List<Optional<TriggerSite.Bucket>> buckets) {}

    public FunctionTriggers(Deployments deployments, Ports ports) {
        this.deployments = deployments;
        this.ports = ports;
        this.others = ports.site.peers().register(TriggerCalls.class, new TriggerCalls() {
            @Override
            public boolean sync() throws IOException {
                return ports.site.peers().runForPeer(() -> {
                    wake();
                    reconcile();
                    return true;
                });
            }

            @Override
            public Map<String, Backlog> backlogs() {
                Map<String, Backlog> backlogs = new HashMap<>();
                active.forEach((id, function) -> backlogs.put(id.toString(), function.localBacklog()));
                backlogs.values().removeIf(Backlog.NONE::equals);
                return backlogs;
            }
        });
    }

    /** Resumes the triggers, and any removal that a crash has cut short. */
    public void start() {
        if (!isUnused()) {
            startWatching();
        }
    }

    /** Notices functions that were deployed on another node or site. Without any, it reads only memory. */
    public void wake() {
        if (!deployments.current().isEmpty()) {
            startWatching();
        }
    }

    private void startWatching() {
        if (!closed && watch.get() == null) {
            PeriodicTask task = PeriodicTask.of("function triggers", CHECK_INTERVAL, this::check);
            if (watch.compareAndSet(null, task)) {
                task.startNow();
            }
        }
    }

    private boolean isUnused() {
        return deployments.current().isEmpty() && INDEX.in(ports.stateStore).ids().isEmpty();
    }

    /** Applies a deployment or a removal on the leader. Every write after it returns triggers the current version. */
    public synchronized void sync(FunctionId id) throws ObjectStoreException {
        wake();
        reconcile();
        if (!isRoot()) {
            throw new ObjectStoreException.Unavailable("the leader is changing; try again in a few seconds",
                    CHECK_INTERVAL);
        }
        List<Boolean> _ = others.atOthers(REFRESH_INTERVAL, TriggerCalls::sync);
        Exception failure = failures.get(id);
        if (failure != null) {
            throw new ObjectStoreException.Unavailable(
                    "the triggers of function " + id + " are not updated yet; retrying: " + failure.getMessage(),
                    CHECK_INTERVAL,
                    failure);
        }
    }

    public Optional<ActiveFunction> find(FunctionId id) throws ObjectStoreException {
        if (!isRoot() || !active.containsKey(id)) {
            sync(id);
        }
        refresh();
        return Optional.ofNullable(active.get(id));
    }

    /** Returns the active functions, or none unless this node leads the root group. */
    public List<ActiveFunction> all() {
        return isRoot() ? List.copyOf(active.values()) : List.of();
    }

    private boolean isRoot() {
        return role.filter(LeadershipState::root).isPresent();
    }

    private void refresh() {
        List<Map<String, Backlog>> nodes = isRoot()
                ? others.atOthers(TriggerCalls::backlogs)
                : List.of();
        active.forEach((id, function) -> function
                .refresh(nodes.stream().flatMap(node -> Stream.ofNullable(node.get(id.toString())))
                        .reduce(Backlog.NONE, Backlog::plus)));
    }

    private synchronized void check() throws ObjectStoreException {
        reconcile();
        if (System.nanoTime() - nextRefresh >= 0) {
            refresh();
            nextRefresh = System.nanoTime() + REFRESH_INTERVAL.toNanos();
        }
        updateAlarms();
        if (active.isEmpty() && isUnused()) {
            Optional<PeriodicTask> own = Optional.ofNullable(watch.getAndSet(null));
            wake();
            own.ifPresent(PeriodicTask::close);
        }
    }

    private synchronized void reconcile() throws ObjectStoreException {
        if (!assumeRole()) {
            return;
        }
        List<Deployment> functions = deployments.current();
        int subscriptions = functions.stream().mapToInt(function -> ActiveFunction.buckets(function.triggers()).size())
                .sum();
        window = Math.clamp(TOTAL_WINDOW / Math.max(1, subscriptions), MIN_WINDOW, MAX_WINDOW);
        Set<FunctionId> removed = new HashSet<>(INDEX.in(ports.stateStore).all().values());
        if (!isRoot()) {
            removed = new HashSet<>(active.keySet());
        }
        failures.clear();
        for (Deployment function : functions) {
            try {
                if (!removed.remove(function.id()) && isRoot()) {
                    INDEX.in(ports.stateStore).put(function.id().toString(), function.id());
                }
                activate(function);
            } catch (ObjectStoreException | RuntimeException e) {
                failures.put(function.id(), e);
            }
        }
        for (FunctionId id : removed) {
            try {
                Optional.ofNullable(active.remove(id)).ifPresent(ActiveFunction::stop);
                reconciled.remove(id);
                if (isRoot()) {
                    ActiveFunction.purge(ports, id);
                    INDEX.in(ports.stateStore).delete(id.toString());
                }
            } catch (ObjectStoreException | RuntimeException e) {
                failures.put(id, e);
            }
        }
    }

    /** Stops all work when the term or the site's role changes. Returns whether this node runs triggers. */
    private boolean assumeRole() throws ObjectStoreException {
        boolean root = ports.site.isLeader();
        Optional<LeadershipState> now = !closed && !ports.site.peers().ledGroups().isEmpty()
                ? Optional.of(new LeadershipState(root, ports.site.term(), ports.site.secondaries()))
                : Optional.empty();
        if (!now.equals(role)) {
            for (Map.Entry<FunctionId, ActiveFunction> function : active.entrySet()) {
                if (now.isPresent() && !now.get().isPrimary(function.getKey())) {
                    function.getValue().demote();
                }
            }
            stopAll();
            if (now.isPresent()) {
                // With stale deployments, a new leader would purge the newest function.
                ports.site.awaitCurrent();
            }
            role = now;
        }
        return role.isPresent();
    }

    private void activate(Deployment function) throws ObjectStoreException {
        var wanted = new DesiredState(function,
                ActiveFunction.buckets(function.triggers()).stream().map(ports.site::bucket).toList());
        boolean primary = role.orElseThrow().isPrimary(function.id());
        ActiveFunction running = active.computeIfAbsent(function.id(),
                _ -> new ActiveFunction(function, ports, () -> window));
        boolean changed = !wanted.equals(reconciled.get(function.id()));
        List<Trigger> triggers = changed ? deployments.declaredTriggers(function) : List.of();
        try {
            if (changed) {
                reconciled.remove(function.id());
                running.reconcile(function, triggers, primary, isRoot());
                reconciled.put(function.id(), wanted);
            }
        } finally {
            // Leadership changes at any time, and a bucket without a quorum must not stop the others.
            running.assign(primary);
        }
    }

    private void updateAlarms() {
        Map<AlarmSubject, String> now = new HashMap<>();
        failures.forEach(
                (id, e) -> now.put(AlarmKind.FUNCTION_TRIGGERS.of(id),
                        "cannot be updated; retrying: " + e.getMessage()));
        active.forEach((id, function) -> {
            if (!isRoot()) {
                return;
            }
            String arguments = id.name() + " --account " + id.account();
            if (function.deadLetters().count() > 0) {
                now.put(AlarmKind.FUNCTION_DEAD_LETTERS.of(id),
                        "some events were not processed; retry or drop them: spillway function dead-letters "
                                + arguments);
            }
            if (function.lag().compareTo(LAG_ALARM_THRESHOLD) > 0) {
                now.put(AlarmKind.FUNCTION_BACKLOG.of(id), "events have waited for more than "
                        + LAG_ALARM_THRESHOLD.toMinutes()
                        + " minutes; check the account's quota, and: spillway function logs " + arguments);
            }
        });
        Stream.concat(alarms.keySet().stream(), now.keySet().stream()).distinct()
                .filter(subject -> !Objects.equals(alarms.get(subject), now.get(subject)))
                .forEach(subject -> ports.site.alarm(subject, Optional.ofNullable(now.get(subject))));
        alarms = now;
    }

    private synchronized void stopAll() {
        active.values().forEach(ActiveFunction::stop);
        active.clear();
        reconciled.clear();
        failures.clear();
        role = Optional.empty();
    }

    @Override
    public void close() {
        closed = true;
        Optional.ofNullable(watch.getAndSet(null)).ifPresent(PeriodicTask::close);
        stopAll();
    }
}
