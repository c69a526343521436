package io.spillway.cluster.registry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.NamespaceCommand.PutTarget;
import io.spillway.cluster.directory.NamespaceCommand.RemoveTarget;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.RegistryCache;
import io.spillway.cluster.directory.SealedTarget;
import io.spillway.keys.MasterKey;

/** Stores targets in the directory with encrypted credentials, and caches them decrypted. */
public final class SealedTargets implements TargetRecords, SecretStore {
    private final Directory directory;
    private final MasterKey master;
    private final RegistryCache<TargetRecord> targets;
    /** Serialises changes, so that the cache is updated in log order. */
    private final ReentrantLock writeLock = new ReentrantLock();

    private SealedTargets(Directory directory, Supplier<List<SealedTarget>> stored, MasterKey master) {
        this.directory = directory;
        this.targets = new RegistryCache<>(directory, () -> open(stored.get(), master));
        this.master = master;
    }

    /** Opens the targets that the directory holds. */
    public static SealedTargets open(Directory directory, Supplier<List<SealedTarget>> stored, MasterKey master) {
        return new SealedTargets(directory, stored, master);
    }

    private static Map<String, TargetRecord> open(List<SealedTarget> stored, MasterKey master) {
        return stored.stream().collect(Collectors.toMap(SealedTarget::name, target -> open(target, master)));
    }

    /**
     * Makes sure that the targets' credentials can be opened.
     *
     * @throws IllegalStateException naming one that was sealed with another master key
     */
    public static void requireDecryptable(List<SealedTarget> stored, MasterKey master) {
        stored.forEach(target -> open(target, master));
    }

    /** @throws IllegalStateException if its credentials were sealed with another master key */
    public static TargetRecord open(SealedTarget target, MasterKey master) {
        return new TargetRecord(target.name(), target.kind(), target.fingerprint(), target.ownerEpoch(),
                target.settings(), transformCredentials(target.name(), target.credentials(), master::open));
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.of(StateKind.TARGET_CREDENTIALS);
    }

    @Override
    public void reseal() {
        writeLock.lock();
        try {
            targets.entries().values().forEach(this::propose);
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public Optional<TargetRecord> find(String name) {
        return Optional.ofNullable(targets.entries().get(name));
    }

    @Override
    public List<TargetRecord> list() {
        return List.copyOf(targets.entries().values());
    }

    @Override
    public void put(TargetRecord target) {
        writeLock.lock();
        try {
            propose(target);
            targets.entries().put(target.name(), target);
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public void remove(String name) {
        writeLock.lock();
        try {
            Outcome.Applied _ = directory.propose(new RemoveTarget(name)).appliedTo("target " + name, "removed");
            targets.entries().remove(name);
        } finally {
            writeLock.unlock();
        }
    }

    private void propose(TargetRecord target) {
        Outcome.Applied _ = directory.propose(new PutTarget(
                new SealedTarget(target.name(), target.kind(), target.fingerprint(), target.ownerEpoch(),
                        target.settings(), transformCredentials(target.name(), target.credentials(), master::seal))))
                .appliedTo("target " + target.name(), "stored");
    }

    /**
     * Encrypts or decrypts each credential with its name and target as associated data, so that credentials cannot be
     * swapped.
     */
    private static <A, B> Map<String, B> transformCredentials(String target, Map<String, A> credentials,
            BiFunction<A, String, B> crypt) {
        Map<String, B> result = new HashMap<>();
        credentials.forEach((name, credential) -> result.put(name,
                crypt.apply(credential, "credential " + name + " of target " + target)));
        return result;
    }
}
