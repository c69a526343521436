package io.spillway.tier.release;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.CopyProof;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.Backup;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.backup.ImportBackups;
import io.spillway.tier.encryption.KeyCustody;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.retention.RetentionKeeper;
import io.spillway.tier.targets.Target;

/**
 * Decides whether the last local copy of an object may go. A release, a direct import and the freeing of a share each
 * need a {@link VerifiedCopy}, which only this class makes, and only if:
 * <ul>
 * <li>the target belongs to this appliance, and no other copy of the appliance disputes it;
 * <li>the recovery key is confirmed, if the copy or its backup is encrypted, or the account uses server-side encryption;
 * <li>a backup in the target names the copy, and a protected bucket's recovery point has passed its write;
 * <li>the target confirms the copy's length, checksum and last byte.
 * </ul>
 * The three callers differ only in how the backup comes about, and in how well the key must be kept.
 */
public final class CopyVerifier {
    private static final Duration MAX_COMMIT_DELAY = Duration.ofHours(1);

    private final Candidates candidates;
    private final ProtectionQueue queue;
    private final BackupMaker backups;
    private final RetentionKeeper retention;
    private final ImportBackups imports;
    private final BackupCheck check;
    private final Clock clock;

    public CopyVerifier(Candidates candidates, ProtectionQueue queue, BackupMaker backups, RetentionKeeper retention,
            ImportBackups imports,
            BackupCheck check,
            Clock clock) {
        this.candidates = candidates;
        this.queue = queue;
        this.backups = backups;
        this.retention = retention;
        this.imports = imports;
        this.check = check;
        this.clock = clock;
    }

    /** The proof that a restore would bring back one remote object. */
    public static final class VerifiedCopy implements CopyProof {
        private final RemoteObject remote;
        private final Evidence evidence;

        private VerifiedCopy(RemoteObject remote, Evidence evidence) {
            this.remote = remote;
            this.evidence = evidence;
        }

        public RemoteObject remote() {
            return remote;
        }

        public Evidence evidence() {
            return evidence;
        }
    }

    /** The target works, but must not get the only copy until an operator acts. The message has the remedy. */
    public static final class NotTrustedException extends IOException {
        private static final long serialVersionUID = 1;

        private NotTrustedException(String message) {
            super(message);
        }
    }

    /** A target whose owner is confirmed and whose backup is ready, so that its copies can be verified. Thread-safe. */
    public final class BackedUpTarget {
        private final Target target;
        private final Optional<AccountName> account;
        private final KeyCustody needed;
        private final boolean sentBackup;

        private BackedUpTarget(Target target, Optional<AccountName> account, KeyCustody needed, boolean sentBackup) {
            this.account = account;
            this.target = target;
            this.needed = needed;
            this.sentBackup = sentBackup;
        }

        boolean sentBackup() {
            return sentBackup;
        }

        /** @param first what the target reported after the upload */
        public VerifiedCopy verify(RemoteObject remote, Evidence first) throws CloudException, NotTrustedException {
            Evidence again = RemoteVerifier.reverify(target, remote, first,
                    clock.instant().truncatedTo(ChronoUnit.MILLIS));
            RemoteVerifier.requireLastByte(target, target.exactRef(remote), remote.length());
            // The backup has listed the target's timeline, and the key may have been rotated meanwhile.
            requireKey(target, account, needed, List.of(remote));
            requireSoleWriter(target);
            return new VerifiedCopy(remote, again);
        }
    }

    /** Returns why the target may not get the only copy of a new object of the account now. It makes no request. */
    public static Optional<String> findObstacle(Target target, AccountName account) {
        return findObstacle(target, Optional.of(account), List.of());
    }

    /** Returns why the local copies of these packs may not go now. It makes no request to the target. */
    public Optional<String> findObstacle(ContainerRef bucket, Target target, Collection<RemoteObject> packs)
            throws ObjectStoreException {
        return findObstacle(target, accountOf(bucket), packs);
    }

    private static Optional<String> findObstacle(Target target, Optional<AccountName> account,
            Collection<RemoteObject> packs) {
        try {
            requireKey(target, account, KeyCustody.SAVED, packs);
            requireSoleWriter(target);
            return Optional.empty();
        } catch (NotTrustedException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /** Leaves out the moves of versions that a restore might set aside. */
    List<Intent> withinRecoveryPoint(ContainerRef bucket, List<Intent> due) throws ObjectStoreException {
        Set<VersionId> beyond = queue.findBeyondRecoveryPoint(bucket, due.stream().map(Intent::generation).toList());
        return due.stream().filter(intent -> !beyond.contains(intent.generation().version())).toList();
    }

    /**
     * Backs up the bucket, and locks what its releases depend on.
     *
     * @return empty if the releases wait for the bucket's next backup
     */
    Optional<BackedUpTarget> prepareRelease(ContainerRef bucket, Target target, List<Intent> due,
            Map<RemoteObject, List<Intent>> byPack) throws CloudException, IOException, ObjectStoreException {
        Optional<AccountName> account = accountOf(bucket);
        requireTrusted(target, account, KeyCustody.SAVED, byPack.keySet());
        Optional<Backup> backup = backups.backUp(bucket, target, due, retention.backupWeight(bucket, target));
        if (backup.isPresent()) {
            retention.lockBeforeRelease(bucket, target, byPack);
        }
        return backup.map(made -> new BackedUpTarget(target, account, KeyCustody.SAVED, made instanceof Backup.Sent));
    }

    /**
     * Verifies a pack that an import is about to commit. No backup can name it before that, so this stores the debt of
     * one, which the import settles before it reports success. If this returns, {@link ImportBackups#endCommit} must
     * follow.
     */
    public VerifiedCopy verifyImport(ContainerRef bucket, Target target, RemoteObject remote, Evidence first)
            throws CloudException, NotTrustedException, ObjectStoreException {
        Optional<AccountName> account = accountOf(bucket);
        requireTrusted(target, account, KeyCustody.SAVED, List.of(remote));
        VerifiedCopy copy = new BackedUpTarget(target, account, KeyCustody.SAVED, false).verify(remote, first);
        imports.beginCommit(bucket, target);
        return copy;
    }

    public Freeing beginFreeing() {
        return new Freeing();
    }

    /** One pass of freeing a share, for one thread. It reads the backups back, and reuses them while they are recent. */
    public final class Freeing {
        /** Holds, for each target, when the backup began that this pass relies on. */
        private final Map<String, Instant> backedUp = new HashMap<>();

        private Freeing() {}

        /** @throws IOException if a restore might set one of these versions aside */
        public void requireRecoveryPoint(ContainerRef bucket, List<Generation> versions)
                throws IOException, ObjectStoreException {
            if (!queue.findBeyondRecoveryPoint(bucket, versions).isEmpty()) {
                throw new IOException("the bucket's recovery point is older than their objects");
            }
        }

        /** @param newest when the last of the packs was uploaded */
        public BackedUpTarget prepare(ContainerRef bucket, Target target, Collection<RemoteObject> packs,
                Instant newest) throws CloudException, IOException, ObjectStoreException {
            Optional<AccountName> account = accountOf(bucket);
            requireTrusted(target, account, KeyCustody.CHECKED, packs);
            Instant now = clock.instant();
            Instant last = backedUp.get(target.name());
            if (last == null || Duration.between(last, now).abs().compareTo(BackupCheck.CHECK_INTERVAL) > 0
                    || !newest.isBefore(last)) {
                var _ = backups.backUp(bucket, target);
                var _ = backups.backUpNamespace(target);
                for (Target member : target.members()) {
                    check.verifyBucket(member, bucket);
                }
                backedUp.put(target.name(), now);
            } else if (newest.isAfter(last.minus(MAX_COMMIT_DELAY))) {
                // This pack may have been committed after the backup. An unchanged bucket is not sent again.
                var _ = backups.backUp(bucket, target);
            }
            for (Target member : target.members()) {
                BackupCheck.Verdict verdict = check.verdict(member);
                Optional<String> fault = verdict.faultOf(bucket).or(verdict::unreachable);
                if (fault.isPresent() || !verdict.checkedAt(bucket).equals(verdict.at())) {
                    throw new IOException(
                            fault.orElse("the backup in target " + member.name() + " could not be checked"));
                }
            }
            requireSoleWriter(target);
            return new BackedUpTarget(target, account, KeyCustody.CHECKED, false);
        }
    }

    /** Returns nothing for a deleted bucket, whose history may still have local copies. */
    private Optional<AccountName> accountOf(ContainerRef bucket) throws ObjectStoreException {
        return candidates.container(bucket).map(Candidates.ContainerEntry::account);
    }

    private static void requireTrusted(Target target, Optional<AccountName> account, KeyCustody needed,
            Collection<RemoteObject> packs)
            throws CloudException, NotTrustedException {
        // The key comes first, because it may stay unconfirmed for days and its check costs no request.
        requireKey(target, account, needed, packs);
        target.ownership().verify();
        requireSoleWriter(target);
    }

    private static void requireKey(Target target, Optional<AccountName> account, KeyCustody needed,
            Collection<RemoteObject> packs)
            throws NotTrustedException {
        // Encryption may have been turned off since a pack was written.
        boolean encrypted = target.members().stream().anyMatch(member -> member.keys().encrypts())
                || packs.stream().anyMatch(pack -> pack.fingerprint().equals(target.fingerprint())
                        && Target.isEncrypted(target.cloudKey(pack.key())));
        for (Target member : target.members()) {
            if (member.keys().custody().isAtLeast(needed)) {
                continue;
            }
            if (encrypted) {
                throw new NotTrustedException("the recovery key of target " + NamespaceName.local(member.name())
                        + " is not confirmed; " + KeyCustody.REMEDY);
            }
            Set<AccountName> encrypting = member.keys().sseAccounts();
            if (account.map(encrypting::contains).orElse(!encrypting.isEmpty())) {
                throw new NotTrustedException("objects with server-side encryption need a confirmed recovery key; "
                        + KeyCustody.REMEDY + ". If you have no such key, first run: spillway key recovery rotate");
            }
        }
    }

    /** A copy of the appliance that may still lose the target to another copy may lose its packs and backups with it. */
    private static void requireSoleWriter(Target target) throws NotTrustedException {
        for (Target member : target.members()) {
            if (member.ownership().holdsDeletions()) {
                String name = NamespaceName.local(member.name());
                throw new NotTrustedException("another copy of this appliance may be using target " + name
                        + "; if none is, run: spillway target take-over " + name);
            }
        }
    }
}
