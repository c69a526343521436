package io.spillway.tier.protect;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Protection;
import io.spillway.tier.run.GovernedContainers;
import io.spillway.tier.targets.Target;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each bucket that this node works on the history and protection that its policy asks for, and starts its rounds.
 */
public final class Protector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Protector.class);
    /** Reconciliation repeats in case a bucket has moved from another group, or a step has failed. */
    private static final Duration RECONCILE_EVERY = Duration.ofSeconds(30);
    /** Each round occupies a thread while it waits for its uploads and backup. */
    private static final int MAX_ROUNDS = 32;

    private final ProtectionPorts ports;
    private final ProtectedBucket.CopyStarter copyStarter;
    private final ProtectedList list;
    private final CopyJobs copyJobs;
    private final Map<ContainerRef, ProtectedBucket> buckets = new ConcurrentHashMap<>();
    /** The registry's position at the last backup of the namespace, by target. */
    private final Map<String, Long> namespaceBackups = new ConcurrentHashMap<>();
    /** The pool holds at most one round per bucket. */
    private final ThreadPoolExecutor roundExecutor = new ThreadPoolExecutor(MAX_ROUNDS, MAX_ROUNDS, 1, TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(), Thread.ofPlatform().daemon().name("protect-", 0).factory());
    private String reconciledFor = "";
    private Instant reconciledAt = Instant.EPOCH;

    public Protector(ProtectionPorts ports, ProtectedBucket.CopyStarter copyStarter) {
        this.ports = ports;
        this.copyStarter = copyStarter;
        this.list = new ProtectedList(ports.stateStore());
        this.copyJobs = new CopyJobs(ports, list);
        roundExecutor.allowCoreThreadTimeOut(true);
    }

    public CopyJobs copyJobs() {
        return copyJobs;
    }

    public History history() {
        return ports.history();
    }

    /** The buckets that have or have had a history or a target, deleted ones among them, on whichever node. */
    public List<ContainerEntry> protectedBuckets() throws ObjectStoreException {
        List<ContainerEntry> listed = new ArrayList<>();
        for (ContainerRef bucket : list.all().keySet()) {
            ports.candidates().container(bucket).ifPresent(listed::add);
        }
        return listed;
    }

    /** Starts the rounds that are due. Called every second. */
    public void startDueRounds() throws ObjectStoreException {
        reconcile();
        for (ProtectedBucket bucket : buckets.values()) {
            boolean isDue = bucket.isDue();
            if (!isDue && bucket.isIdle()) {
                continue;
            }
            if (bucket.isAlarmCheckDue() || isDue) {
                bucket.updateAlarms();
            }
            if (isDue) {
                if (bucket.tryBeginRound()) {
                    roundExecutor.execute(bucket::runRound);
                }
            } else if (roundExecutor.getQueue().isEmpty() && bucket.isUploadAheadDue()) {
                roundExecutor.execute(bucket::uploadAhead);
            }
        }
    }

    /** Makes one round of each bucket in this thread. */
    public void runRoundsNow() throws ObjectStoreException {
        synchronized (this) {
            reconciledFor = "";
        }
        reconcile();
        for (ProtectedBucket bucket : buckets.values()) {
            if (bucket.tryBeginRound()) {
                bucket.runRound();
            }
            bucket.updateAlarms();
        }
    }

    /** Follows the changes of policies and buckets since the last call. */
    public synchronized void reconcile() throws ObjectStoreException {
        Instant now = ports.clock().instant();
        String state = ports.history().registryPosition() + " " + ports.leadership().peers().ledGroups();
        if (state.equals(reconciledFor) && Duration.between(reconciledAt, now).abs().compareTo(RECONCILE_EVERY) < 0) {
            return;
        }
        Set<ContainerRef> on = new HashSet<>();
        if (!ports.leadership().peers().ledGroups().isEmpty()) {
            ports.leadership().peers().awaitRoot();
            List<PolicyVersion> policies = ports.policies().inForce().stream()
                    .filter(version -> !version.policy().applies().capacityOverlay()).toList();
            Map<ContainerRef, ProtectedList.Entry> listed = list.all();
            if (!listed.isEmpty() || policies.stream().anyMatch(version -> version.policy().protect().isOn())) {
                GovernedContainers.forEach(ports.ledCandidates(), _ -> true, Optional.empty(), bucket -> {
                    if (reconcile(bucket,
                            policies.stream().filter(version -> GovernedContainers.governs(version, bucket))
                                    .findFirst(),
                            listed.getOrDefault(bucket.ref(), ProtectedList.Entry.NONE))) {
                        on.add(bucket.ref());
                    }
                    return true;
                });
            }
        }
        buckets.values().stream().filter(bucket -> !on.contains(bucket.ref())).forEach(ProtectedBucket::stop);
        buckets.keySet().retainAll(on);
        reconciledFor = state;
        reconciledAt = now;
    }

    /** Applies a bucket's protection settings, and returns whether it needs rounds. */
    private boolean reconcile(ContainerEntry bucket, Optional<PolicyVersion> policy, ProtectedList.Entry listed) {
        Protection wanted = policy.map(version -> version.policy().protect()).orElse(Protection.NONE);
        // A policy that this release refuses changes no setting.
        boolean frozen = policy.filter(version -> ports.policies().isFrozen(version.policy().name())).isPresent();
        ProtectedList.Entry next = frozen ? listed : listed.changedTo(wanted, ports.clock().instant());
        try {
            if (listed.on() && !next.on()) {
                if (!ports.history().state(bucket.ref()).writing()) {
                    return false;
                }
                ports.history().configure(bucket.ref(), Duration.ZERO, Optional.empty());
            }
            if (!next.equals(listed)) {
                list.put(bucket.ref(), next);
            }
            if (next.on()) {
                buckets.computeIfAbsent(bucket.ref(),
                        _ -> new ProtectedBucket(ports, copyStarter, this::backUpNamespace, bucket,
                                policy.orElseThrow()))
                        .applyPolicy(policy.orElseThrow(), frozen);
            }
        } catch (ObjectStoreException e) {
            LOG.warn("The protection of bucket {} cannot be set now: {}", bucket.name(), e.getMessage());
        }
        return next.on();
    }

    /** A restore needs the bucket's account and policy too. */
    private void backUpNamespace(Target target) throws ObjectStoreException, CloudException, IOException {
        long position = ports.history().registryPosition();
        if (!Long.valueOf(position).equals(namespaceBackups.get(target.name()))) {
            var _ = ports.backups().backUpNamespace(target);
            namespaceBackups.put(target.name(), position);
        }
    }

    @Override
    public void close() {
        buckets.values().forEach(ProtectedBucket::stop);
        roundExecutor.shutdownNow();
        copyJobs.close();
        try {
            boolean _ = roundExecutor.awaitTermination(4, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
