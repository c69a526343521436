package io.spillway.functions.trigger;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ChangeFollower;
import io.spillway.cluster.api.change.ChangeFollower.Backlog;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Trigger;
import io.spillway.line.pace.Backoff;
import io.spillway.line.pace.Ticker;

/**
 * The triggers of one function on the leader, for one term. A follower is recorded before it is created and forgotten
 * after it is removed, so that a crash leaves none behind.
 */
public final class ActiveFunction {
    private static final String FOLLOWERS = "follower/";
    private static final String SCHEDULES = "schedule/";
    /** Concurrent invocations share the syncs of the metadata log. */
    private static final int MAX_IN_FLIGHT = 32;
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);

    private final FunctionTriggers.Ports ports;
    private final FunctionId id;
    private final String prefix;
    private final ChangeFollower.Limits limits;
    private final DeadLetters deadLetters;
    private final Delivery delivery;
    private final Batches batches;
    private final Tasks tasks = new Tasks();
    private final Map<ContainerRef, ChangeFollower<?>> subscriptions = new ConcurrentHashMap<>();
    private Set<ContainerRef> assigned = Set.of();
    private volatile Backlog remoteBacklog = Backlog.NONE;

    ActiveFunction(Deployment function, FunctionTriggers.Ports ports, IntSupplier window) {
        this.ports = ports;
        limits = new ChangeFollower.Limits(MAX_IN_FLIGHT, window, new Backoff(Delivery.DEFERRAL, Delivery.DEFERRAL),
                new Backoff(PROBE_INTERVAL, PROBE_INTERVAL));
        id = function.id();
        prefix = prefix(id);
        deadLetters = new DeadLetters(ports.stateStore(), id);
        delivery = new Delivery(function, ports.dispatcher(), ports.site(), ports.objects(), deadLetters);
        batches = new Batches(id + "/batch/",
                new JobRunner.Host(ports.stateStore(), ports.site()::isLeader, ports.clock()), ports.site(),
                ports.objects(),
                delivery);
    }

    private static String prefix(FunctionId id) {
        return "function-trigger/" + id + "/";
    }

    private static String follower(FunctionId id) {
        return Origin.FUNCTION_PREFIX + id;
    }

    /** The names of the buckets whose events a function asks for. */
    static List<ContainerName> buckets(List<Trigger> triggers) {
        return triggers.stream().filter(Trigger.Event.class::isInstance)
                .map(trigger -> ((Trigger.Event) trigger).bucket()).distinct().toList();
    }

    public FunctionId id() {
        return id;
    }

    public DeadLetters deadLetters() {
        return deadLetters;
    }

    public Batches batches() {
        return batches;
    }

    /** How many changes wait, including unread ones that may match no trigger. */
    public long backlog() {
        return totalBacklog().changes();
    }

    /** The age of the oldest change that waits. */
    public Duration lag() {
        Instant oldest = totalBacklog().oldest();
        Instant now = ports.clock().instant();
        return oldest.isBefore(now) ? Duration.between(oldest, now) : Duration.ZERO;
    }

    private Backlog totalBacklog() {
        return localBacklog().plus(remoteBacklog);
    }

    /** Updates the backlog of the other nodes, and reloads the dead letters. */
    void refresh(Backlog ofOthers) {
        remoteBacklog = ofOthers;
        deadLetters.reload();
    }

    Backlog localBacklog() {
        return subscriptions.values().stream().map(ChangeFollower::backlog).reduce(Backlog.NONE, Backlog::plus);
    }

    /** Makes followers and tasks match a version. A secondary site follows too, so that a promotion misses no write. */
    void reconcile(Deployment function, List<Trigger> triggers, boolean primary, boolean root)
            throws ObjectStoreException {
        delivery.setVersion(function, triggers);
        if (!root) {
            return;
        }
        reconcileSchedules(primary ? triggers : List.of());
        if (primary) {
            tasks.start(prefix + "dead letters", delivery::redeliver);
            batches.start();
        }
        List<ContainerName> wanted = buckets(triggers);
        for (ContainerName name : wanted) {
            Optional<TriggerSite.Bucket> bucket = ports.site().bucket(name)
                    .filter(found -> found.account().equals(id.account()));
            if (bucket.isPresent()) {
                follow(bucket.get(), primary && bucket.get().created().isAfter(function.created()));
            }
        }
        for (ContainerRef ref : followedBuckets(ports, id)) {
            // A deleted bucket stays known until its last events are delivered.
            Optional<ContainerEntry> bucket = ports.objects().container(ref)
                    .filter(found -> wanted.contains(found.name()));
            if (bucket.isEmpty()) {
                tasks.stop(prefix + FOLLOWERS + ref);
                removeFollower(ports, id, ref);
            }
        }
        assign(primary);
    }

    /** Runs the subscriptions of the buckets that this node leads, and stops the others. */
    void assign(boolean primary) throws ObjectStoreException {
        Set<ContainerRef> own = followedBuckets(ports, id).stream().filter(ref -> !ports.site().peers()
                .isLedElsewhere(ref))
                .collect(Collectors.toSet());
        assigned.stream().filter(ref -> !own.contains(ref)).forEach(ref -> tasks.stop(prefix + FOLLOWERS + ref));
        assigned = own;
        for (ContainerRef ref : own) {
            Optional<ContainerEntry> bucket = ports.objects().container(ref);
            if (bucket.isEmpty()) {
                removeFollower(ports, id, ref);
            } else {
                tasks.start(prefix + FOLLOWERS + ref,
                        primary ? () -> subscribe(bucket.get()) : () -> standBy(bucket.get()));
            }
        }
    }

    private void reconcileSchedules(List<Trigger> triggers) throws ObjectStoreException {
        TypedTable<Instant> schedules = ScheduledRuns.ROWS.under(id + "/" + SCHEDULES).in(ports.stateStore());
        Set<String> stale = new HashSet<>(schedules.ids());
        for (Trigger trigger : triggers) {
            if (trigger instanceof Trigger.Schedule(String cron)) {
                String name = "[" + cron + "]";
                stale.remove(name);
                if (!schedules.contains(name)) {
                    schedules.put(name, ports.clock().instant());
                }
                tasks.start(prefix + SCHEDULES + name,
                        new ScheduledRuns(name, cron, schedules, delivery, ports.clock()));
            }
        }
        for (String name : stale) {
            tasks.stop(prefix + SCHEDULES + name);
            schedules.delete(name);
        }
    }

    private void follow(TriggerSite.Bucket bucket, boolean late) throws ObjectStoreException {
        if (ports.stateStore().find(prefix + FOLLOWERS + bucket.ref()).isEmpty()) {
            ports.stateStore().save(prefix + FOLLOWERS + bucket.ref(), bucket.ref().value());
        }
        if (ports.log().read(follower(id), bucket.ref(), 1) instanceof Feed.Stranger) {
            ports.log().follow(follower(id), bucket.ref());
            if (late && ports.objects().scanState(bucket.ref()).objects() > 0) {
                deadLetters.recordMissedEvents(bucket.name(), ports.clock().instant(),
                        "objects were written just after the bucket was created");
            }
        }
    }

    private void subscribe(ContainerEntry bucket) throws ObjectStoreException, InterruptedException {
        try {
            while (ports.objects().container(bucket.ref()).isPresent()) {
                var subscription = new ChangeFollower<>(ports.log(), follower(id), bucket.ref(),
                        new EventSelector(delivery, bucket.name()), limits, Ticker.SYSTEM);
                subscriptions.put(bucket.ref(), subscription);
                subscription.run();
                if (!ports.site().isLeader()
                        && ports.log().read(follower(id), bucket.ref(), 1) instanceof Feed.Stranger) {
                    // The root's leader is just adding or removing the follower.
                    return;
                }
                deadLetters.recordMissedEvents(bucket.name(), ports.clock().instant(),
                        "the backlog exceeded store.max-change-backlog, or the bucket was restored from a backup");
                if (ports.site().bucket(bucket.name()).filter(found -> found.ref().equals(bucket.ref())).isEmpty()) {
                    break;
                }
                ports.log().follow(follower(id), bucket.ref());
            }
            removeFollower(ports, id, bucket.ref());
        } finally {
            subscriptions.remove(bucket.ref());
        }
    }

    /** Skips replicated changes, whose events belong to the primary site. */
    private void standBy(ContainerEntry bucket) throws ObjectStoreException, InterruptedException {
        long skipped = 0;
        while (ports.objects().container(bucket.ref()).isPresent()) {
            long position = ports.log().listVersions(bucket.ref(), Optional.empty(), 1).position();
            // The wait keeps writes that arrive during a promotion from being skipped.
            Thread.sleep(Duration.ofSeconds(10));
            if (position != skipped && !ports.site().isPrimary(id)) {
                ports.log().acknowledge(follower(id), bucket.ref(), position);
                skipped = position;
            }
        }
        removeFollower(ports, id, bucket.ref());
    }

    /** Reports the backlog of a site that is no longer primary. */
    void demote() throws ObjectStoreException {
        for (Map.Entry<ContainerRef, ChangeFollower<?>> each : subscriptions.entrySet()) {
            Optional<ContainerEntry> bucket = ports.objects().container(each.getKey());
            if (bucket.isPresent() && each.getValue().backlog().changes() > 0) {
                deadLetters.recordMissedEvents(bucket.get().name(), ports.clock().instant(),
                        "this site became the secondary while they waited");
            }
        }
    }

    void stop() {
        batches.close();
        tasks.stop("");
    }

    /** Deletes the followers and all other state of a removed function. */
    static void purge(FunctionTriggers.Ports ports, FunctionId id) throws ObjectStoreException {
        for (ContainerRef ref : followedBuckets(ports, id)) {
            removeFollower(ports, id, ref);
        }
        for (String name : ports.stateStore().list(prefix(id)).keySet()) {
            ports.stateStore().delete(name);
        }
        new DeadLetters(ports.stateStore(), id).clear();
    }

    private static List<ContainerRef> followedBuckets(FunctionTriggers.Ports ports, FunctionId id) {
        return ports.stateStore().list(prefix(id) + FOLLOWERS).values().stream().map(ContainerRef::new).toList();
    }

    private static void removeFollower(FunctionTriggers.Ports ports, FunctionId id, ContainerRef ref)
            throws ObjectStoreException {
        if (ports.objects().container(ref).isPresent()) {
            ports.log().unfollow(follower(id), ref);
        }
        ports.stateStore().delete(prefix(id) + FOLLOWERS + ref);
    }
}
