package io.spillway.tier.retention;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.ContainerBackups.Recorded;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.retention.TargetLocks.Outcome;
import io.spillway.tier.targets.Target;

/**
 * What a restore needs of one target to bring back one bucket, besides its packs: a backup of the bucket that knows
 * them, a backup of the namespace, the copies of the encryption keys, and the owner's marker.
 */
final class RestoreSet {
    /** Accounts and policies change seldom, and each locked backup is paid for until its date. */
    private static final Duration NAMESPACE_RENEWAL = Duration.ofDays(1);

    private final TargetLocks locks;
    private final BackupMaker backups;
    private final InstantSource clock;
    private Instant lockedUntil = Instant.MIN;
    /** The change sequence that a locked backup must still cover; empty if the last one covers all locked packs. */
    private OptionalLong requiredSequence = OptionalLong.empty();
    private boolean backupsDue;
    private boolean keysDue;
    private Optional<NamespaceBackup> namespace = Optional.empty();

    private record NamespaceBackup(ExactRef ref, Instant made) {}

    RestoreSet(TargetLocks locks, BackupMaker backups, InstantSource clock) {
        this.locks = locks;
        this.backups = backups;
        this.clock = clock;
    }

    /** Notes the retention of a locked pack. */
    synchronized void extendRetention(Instant retention) {
        lockedUntil = retention.isAfter(lockedUntil) ? retention : lockedUntil;
    }

    /** Records that packs were locked, which a backup must cover up to this change sequence. */
    synchronized void requireBackupCovering(long change) {
        requiredSequence = OptionalLong.of(Math.max(change, requiredSequence.orElse(change)));
        backupsDue = true;
        keysDue = true;
    }

    /** A new recovery key replaces the copies of the keys, without any change of the bucket. */
    synchronized void recheckKeys() {
        keysDue = lockedUntil.isAfter(clock.instant());
    }

    /**
     * Locks the set until the latest retention. After new packs the newest backup is locked at once, since releases
     * rely on it. If it is older than some of those packs, the first backup that knows them all is locked too.
     *
     * @param newest of the bucket's backups in the target
     * @return false if a backup was pruned before its lock was set; the next call takes its successor
     */
    synchronized boolean lock(Target target, AccountName account, Optional<Recorded> newest)
            throws CloudException, ObjectStoreException, IOException {
        if (keysDue) {
            List<ExactRef> keys = new ArrayList<>(target.keys().wrappedKeysFor(account));
            target.versions(TargetOwnership.MARKER).stream().findFirst().ifPresent(keys::add);
            for (ExactRef key : keys) {
                Outcome _ = locks.lock(target, key, lockedUntil);
            }
            keysDue = false;
        }
        boolean knowsAll = requiredSequence.isPresent()
                && newest.filter(one -> one.sequence() >= requiredSequence.getAsLong()).isPresent();
        if (newest.isPresent() && (backupsDue || knowsAll)) {
            if (!lockChain(target, target.exactRef(newest.get().object()))
                    || !lockNamespace(target)) {
                return false;
            }
            backupsDue = false;
            requiredSequence = knowsAll ? OptionalLong.empty() : requiredSequence;
        }
        return true;
    }

    /** An incremental backup is useless without those that it builds on. */
    private boolean lockChain(Target target, ExactRef backup) throws CloudException {
        Optional<BackupName> parent = BackupName.of(backup.key()).flatMap(BackupName::parent);
        boolean whole = true;
        if (parent.isPresent()) {
            String key = backup.key().value();
            var chain = StoredBackups.list(target.store(), key.substring(0, key.lastIndexOf('/') + 1))
                    .chain(parent.get());
            whole = !chain.isEmpty();
            for (StoredBackups.Entry link : chain) {
                whole &= locks.lock(target, link.ref(), lockedUntil) != Outcome.GONE;
            }
        }
        return whole && locks.lock(target, backup, lockedUntil) != Outcome.GONE;
    }

    /** A backup that is in the target already may be older than the bucket or its account, so the set makes its own. */
    private boolean lockNamespace(Target target) throws CloudException, ObjectStoreException, IOException {
        Instant now = clock.instant();
        if (namespace.filter(last -> last.made().plus(NAMESPACE_RENEWAL).isAfter(now)).isEmpty()) {
            namespace = Optional.of(new NamespaceBackup(target.exactRef(backups.backUpNamespace(target).object()),
                    now));
        }
        if (locks.lock(target, namespace.orElseThrow().ref(), lockedUntil) == Outcome.GONE) {
            namespace = Optional.empty();
        }
        return namespace.isPresent();
    }
}
