package io.spillway.tiering.targets.admin;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.MasterKeyRotation;
import io.spillway.keys.RecoveryKey;
import io.spillway.keys.RecoveryKey.RecoveryPublicKey;
import io.spillway.tiering.TierException;
import io.spillway.tiering.keys.TargetKeys;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetRequest;

/** Rotates and destroys encryption keys, including their wrapped copies in targets. */
public final class KeyRotation {
    private final AccountKeys keys;
    private final OpenTargets open;
    private final TargetRecords records;
    private final MasterKeyRotation masterKey;
    private final LockedObjects lockedObjectFinder;

    /** Finds an object of an account of which a version is locked now. */
    @FunctionalInterface
    public interface LockedObjects {
        Optional<ObjectRef> anyOf(AccountName account) throws ObjectStoreException;
    }

    public KeyRotation(AccountKeys keys, OpenTargets open, TargetRecords records, MasterKeyRotation masterKey,
            LockedObjects lockedObjectFinder) {
        this.lockedObjectFinder = lockedObjectFinder;
        this.masterKey = masterKey;
        this.keys = keys;
        this.open = open;
        this.records = records;
    }

    /**
     * The result of a key change.
     *
     * @param problems a message for each target that was not updated, which its next backup completes
     */
    public record Changed<T>(T result, List<String> problems) {
        public Changed {
            problems = List.copyOf(problems);
        }
    }

    @FunctionalInterface
    private interface Change {
        void applyTo(TargetKeys target) throws CloudException, IOException;
    }

    /**
     * Makes another recovery key, and wraps every key for it in every target. The former one opens them too until
     * somebody has confirmed the new one. No data is written again.
     */
    public synchronized Changed<RecoveryKey> rotateRecoveryKey() throws IOException {
        RecoveryKey fresh = keys.recoveryKey().rotate();
        return new Changed<>(fresh, applyToOwnTargets(TargetKeys::syncAllKeys,
                "target %s has no keys for the new recovery key yet: %s"));
    }

    /**
     * Confirms the current recovery key, and retires former ones.
     *
     * @return empty if the given key is not the current one
     */
    public synchronized Optional<Changed<RecoveryPublicKey>> confirm(RecoveryPublicKey half) throws IOException {
        return keys.recoveryKey().confirm(half)
                ? Optional.of(new Changed<>(half, applyToOwnTargets(KeyRotation::retireFormerKey,
                        "target %s may still have keys for a former recovery key: %s")))
                : Optional.empty();
    }

    /**
     * Makes the operator's own key the confirmed recovery key, and wraps every key for it in every target.
     *
     * @throws TierException if another key is confirmed already
     */
    public synchronized Changed<RecoveryPublicKey> supply(RecoveryKey given) throws IOException, TierException {
        requireAcceptable(given);
        boolean _ = keys.recoveryKey().supply(given);
        return confirm(given.publicHalf()).orElseThrow(() -> new IOException("the recovery key changed meanwhile"));
    }

    /** Returns whether this key is the current one, and is confirmed. */
    public boolean isConfirmed(RecoveryKey given) {
        return keys.recoveryKey().isConfirmed() && keys.recoveryKey().accepts(given);
    }

    /** Refuses a key that {@link #supply} would refuse. */
    public void requireAcceptable(RecoveryKey given) throws TierException {
        if (!keys.recoveryKey().accepts(given)) {
            throw new TierException("the appliance has another recovery key, which is confirmed or newer;"
                    + " give that one, or"
                    + " first run: spillway key recovery rotate").forOption("recovery-key");
        }
    }

    private static void retireFormerKey(TargetKeys target) throws CloudException, IOException {
        target.syncAllKeys();
        for (ClusterId owner : target.formerOwnersWithout(Set.of())) {
            if (target.needsAnotherRecoveryKey(owner)) {
                throw new IOException(
                        "keep that key, since nothing else opens the unreplicated buckets of the former owner "
                                + owner);
            }
        }
    }

    /** Replaces the master key. The old one no longer decrypts anything on this appliance. */
    public synchronized void rotateMasterKey() throws IOException, TierException {
        if (!keys.damagedFiles().isEmpty()) {
            throw new TierException("the master key was not renewed: the key files " + keys.damagedFiles()
                    + " are damaged, and only the current master key opens good copies of them; put those back and"
                    + " restart first");
        }
        masterKey.run();
    }

    /** The other site of a pair, once it has confirmed that it has no key of an account, and which it has destroyed. */
    public record ClearedSite(ClusterId id, Set<String> destroyedKeys) {}

    /**
     * Destroys an account's key, here and in every target: what is encrypted with it can never be read again. Refused
     * while a version of the account is locked, since nobody may destroy that. A repetition completes an earlier one.
     *
     * @param otherSite is called once the key is destroyed here
     */
    public synchronized Changed<AccountName> shred(AccountName account, Supplier<Optional<ClearedSite>> otherSite)
            throws IOException, TierException, ObjectStoreException {
        destroyHere(account);
        Optional<ClearedSite> cleared = otherSite.get();
        Set<String> ids = new HashSet<>(keys.destroyedIdsOf(account));
        cleared.ifPresent(
                site -> site.destroyedKeys().stream().filter(id -> keys.find(id).isEmpty()).forEach(ids::add));
        if (ids.isEmpty()) {
            List<String> doubts = applyToAllTargets(target -> requireNoOtherKeys(target.formerOwnersWithout(Set.of())),
                    ". Target %s may have a key for it: %s");
            throw new TierException("account " + account
                    + " has no encryption key, so nothing was destroyed: it is misspelled (spillway account list), was"
                    + " shredded before, or has nothing in an encrypted target" + String.join("", doubts));
        }
        Set<String> destroyed = new HashSet<>(keys.destroyedIds());
        destroyed.addAll(ids);
        List<String> problems = applyToAllTargets(target -> {
            List<ClusterId> others = target.formerOwnersWithout(ids).stream()
                    .filter(owner -> !cleared.map(ClearedSite::id).equals(Optional.of(owner))).toList();
            for (String id : destroyed) {
                target.remove(id);
            }
            requireNoOtherKeys(others);
        }, "target %s may still have a copy of the key, which the recovery key opens: %s");
        return new Changed<>(account, problems);
    }

    /**
     * Shreds an account at the secondary, also in the targets that only this site writes.
     *
     * @throws IOException if such a target may still have a copy of the key
     */
    public synchronized void shredAtSecondary(AccountName account)
            throws IOException, TierException, ObjectStoreException {
        destroyHere(account);
        Supplier<List<String>> removal = () -> applyToOwnTargets(target -> {
            for (String id : keys.destroyedIdsOf(account)) {
                target.remove(id);
            }
        }, "its target %s may still have a copy of the key: %s");
        // A target that the primary has taken over fails once, and is read-only from then on.
        List<String> problems = removal.get().isEmpty() ? List.of() : removal.get();
        if (!problems.isEmpty()) {
            throw new IOException(String.join("; ", problems));
        }
    }

    /** Destroys this site's keys of an account, unless it has a locked version. The targets keep their copies. */
    private void destroyHere(AccountName account) throws IOException, TierException, ObjectStoreException {
        Optional<ObjectRef> kept = lockedObjectFinder.anyOf(account);
        if (kept.isPresent()) {
            throw new TierException("nothing was destroyed: account " + account + " has locked objects, such as "
                    + kept.get().container() + "/" + kept.get().key()
                    + ", which S3 object lock or the ledger of freed files protects. Try again when the retention is over,"
                    + " the legal hold is removed or their deletion is allowed (spillway object explain shows them)");
        }
        if (!keys.damagedFiles().isEmpty()) {
            throw new TierException(
                    "nothing was destroyed: the key files " + keys.damagedFiles() + " are damaged, and one may"
                            + " be of this account; put back good copies and restart first");
        }
        boolean _ = keys.destroy(account);
    }

    private static void requireNoOtherKeys(List<ClusterId> formerOwners) throws IOException {
        if (!formerOwners.isEmpty()) {
            throw new IOException("its former owner " + formerOwners.getFirst()
                    + " has left keys that this site never had; if the account had"
                    + " unreplicated buckets there, shred it at that site too");
        }
    }

    /** Leaves out the read-only targets, whose keys are their owner's to keep. */
    private List<String> applyToOwnTargets(Change change, String problem) {
        return applyTo(records.list().stream().filter(record -> !TargetRequest.isReadOnly(record.settings())).toList(),
                change, problem);
    }

    private List<String> applyToAllTargets(Change change, String problem) {
        return applyTo(records.list(), change, problem);
    }

    private List<String> applyTo(List<TargetRecord> targets, Change change, String problem) {
        List<String> problems = new ArrayList<>();
        for (TargetRecord record : targets) {
            try {
                Optional<TargetKeys> target = open.keys(record.name());
                if (target.isPresent()) {
                    change.applyTo(target.get());
                }
            } catch (CloudException | IOException e) {
                problems.add(problem.formatted(record.name(), e.getMessage()));
            }
        }
        return problems;
    }
}
