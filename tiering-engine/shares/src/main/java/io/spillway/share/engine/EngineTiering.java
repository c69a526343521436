package io.spillway.share.engine;

import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.TierException;
import io.spillway.tiering.policy.BucketLifecycles;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.transfer.bucket.DirectTargets;
import io.spillway.transfer.bucket.OffloadTargets;
import io.spillway.transfer.bucket.Tiering;

/** The policies and the tiering engine, as imports use them. */
public record EngineTiering(PolicyRegistry policies, PolicyScheduler runs, TieringEngine engine,
        Transitions transitions, ContainerEntries containers, Supplier<Capacity> disks,
        DirectTargets directTargets, OffloadTargets offloadTargets, Clock clock) implements Tiering {
    @Override
    public List<PolicyVersion> governingPolicies(AccountName account, ContainerName bucket)
            throws ObjectStoreException {
        List<PolicyVersion> governing = new ArrayList<>();
        policies.governingPolicy(account.value(), bucket.value()).ifPresent(governing::add);
        Optional<Candidates.ContainerEntry> entry = find(bucket);
        if (entry.isPresent()) {
            policies.lifecycles().of(entry.get(), clock.instant()).ifPresent(governing::add);
        }
        return governing;
    }

    private Optional<Candidates.ContainerEntry> find(ContainerName bucket) {
        return containers.findContainer(bucket)
                .map(found -> new Candidates.ContainerEntry(found.ref(), found.account(), found.name()));
    }

    @Override
    public Optional<String> requestRun(PolicyVersion policy) {
        String name = policy.policy().name();
        try {
            runs.requestRun(name.startsWith(BucketLifecycles.NAME + ":") ? BucketLifecycles.NAME : name,
                    Optional.empty());
            return Optional.empty();
        } catch (TierException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public boolean isScheduled(PolicyVersion policy) {
        return runs.nextRunTime(policy.policy().name()).isPresent();
    }

    @Override
    public boolean hasOpenMoves(ContainerName bucket) throws ObjectStoreException {
        Optional<Candidates.ContainerEntry> entry = find(bucket);
        return entry.isPresent() && !transitions.openIntents(entry.get().ref(), Optional.empty(), 1).isEmpty();
    }

    @Override
    public Capacity capacity() {
        return disks.get();
    }

    @Override
    public Optional<String> targetAlarm() {
        return engine.alarms().stream().filter(alarm -> alarm.kind() == AlarmKind.TARGET)
                .map(alarm -> alarm.subject() + ": " + alarm.message()).findFirst();
    }

    @Override
    public Losses losses(Duration maxAge) throws ObjectStoreException {
        var intactUntil = new AtomicLong(System.nanoTime());
        return (bucket, objects) -> {
            long now = System.nanoTime();
            if (now - intactUntil.get() < 0) {
                return Set.of();
            }
            var entry = find(bucket).orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket));
            if (engine.readability().mayHaveDamage(entry.ref())) {
                return engine.readability().findLost(entry, objects);
            }
            intactUntil.set(now + maxAge.toNanos());
            return Set.of();
        };
    }
}
