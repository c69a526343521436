package io.spillway.cluster.registry;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.PolicyRecord;
import io.spillway.cluster.api.registry.PolicyRunRecord;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.NamespaceCommand.PauseLifecycles;
import io.spillway.cluster.directory.NamespaceCommand.RecordRun;
import io.spillway.cluster.directory.NamespaceCommand.RegisterPolicy;
import io.spillway.cluster.directory.NamespaceCommand.RemovePolicy;
import io.spillway.cluster.directory.NamespaceCommand.ResumeLifecycles;
import io.spillway.cluster.directory.NamespaceCommand.TimePolicy;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.RegistryCache;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;

/** Policies, stored in the directory; those in force are held in memory, the rest is read. */
public final class StoredPolicies implements PolicyRecords {
    private final RegistryDirectory directory;
    private final RegistryCache<PolicyRecord> newest;
    /** Serialises changes, so that the cache is updated in log order. */
    private final ReentrantLock writeLock = new ReentrantLock();

    private StoredPolicies(RegistryDirectory directory) {
        this.directory = directory;
        this.newest = new RegistryCache<>(directory, () -> directory.policies().inForce().stream()
                .collect(Collectors.toMap(PolicyRecord::policy, policy -> policy)));
    }

    /** Opens the policies that the directory holds. */
    public static StoredPolicies open(RegistryDirectory directory) {
        return new StoredPolicies(directory);
    }

    @Override
    public Optional<PolicyRecord> activeVersion(String policy) {
        return Optional.ofNullable(newest.entries().get(policy));
    }

    @Override
    public List<PolicyRecord> list() {
        return List.copyOf(newest.entries().values());
    }

    @Override
    public Optional<PolicyRecord> find(String policy, long number) {
        return directory.policies().find(policy, number);
    }

    @Override
    public PolicyRecord register(String policy, String text) {
        writeLock.lock();
        try {
            var answer = (Outcome.Registered) propose(policy, new RegisterPolicy(policy, text));
            var registered = new PolicyRecord(policy, answer.number(), text, answer.registered());
            newest.entries().put(policy, registered);
            return registered;
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public void remove(String policy) {
        writeLock.lock();
        try {
            Outcome.Applied _ = propose(policy, new RemovePolicy(policy));
            newest.entries().remove(policy);
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public Optional<Timing> timing(String policy) {
        return directory.policies().timing(policy);
    }

    @Override
    public void setTiming(String policy, Timing timing) {
        Outcome.Applied _ = propose(policy, new TimePolicy(policy, timing));
    }

    @Override
    public List<LifecyclePause> lifecyclePauses() {
        return directory.policies().lifecyclePauses();
    }

    @Override
    public void pause(LifecyclePause pause) {
        Outcome.Applied _ = propose("s3-lifecycle", new PauseLifecycles(pause));
    }

    @Override
    public void resume(LifecyclePause pause) {
        Outcome.Applied _ = propose("s3-lifecycle", new ResumeLifecycles(pause));
    }

    @Override
    public List<PolicyRunRecord> runs(String policy) {
        return directory.policies().runs(policy);
    }

    @Override
    public List<PolicyRunRecord> openRuns() {
        return directory.policies().openRuns();
    }

    @Override
    public void saveRun(PolicyRunRecord run) {
        Outcome.Applied _ = directory.proposeAsLeader(directory.term(), new RecordRun(run))
                .appliedTo("policy " + run.policy(), "changed");
    }

    private Outcome.Applied propose(String policy, NamespaceCommand command) {
        return directory.propose(command).appliedTo("policy " + policy, "changed");
    }
}
