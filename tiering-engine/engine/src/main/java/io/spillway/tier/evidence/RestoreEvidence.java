package io.spillway.tier.evidence;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;

/**
 * Asks the targets of one bucket for all that a restore of certain packs would need, before somebody deletes the last
 * copy on the premises. It serves one pass and one thread.
 */
public final class RestoreEvidence {
    private static final int PARALLEL_CHECKS = 16;
    /** Only neighbouring keys share packs, so a small cache saves nearly all repeated checks. */
    private static final int MAX_CACHED_PACKS = 10_000;
    private static final Duration MAX_COMMIT_DELAY = Duration.ofHours(1);
    private static final Duration PACK_CHECK_LIFETIME = Duration.ofMinutes(1);

    private final PackEvidence packs;
    private final BackupMaker backups;
    private final BackupCheck check;
    private final CorruptionListener listener;
    /** Holds, for each target, when the backup began that this pass relies on. */
    private final Map<String, Instant> backedUp = new HashMap<>();
    private final Cache<RemoteObject, Boolean> confirmedPacks = Caffeine.newBuilder().maximumSize(MAX_CACHED_PACKS)
            .expireAfterWrite(PACK_CHECK_LIFETIME).executor(Runnable::run).build();

    /** Stores a finding, which raises the audit's alarm. */
    public interface CorruptionListener {
        void onCorruptPack(ContainerRef bucket, Held pack) throws ObjectStoreException;
    }

    public RestoreEvidence(PackEvidence packs, BackupMaker backups, BackupCheck check, CorruptionListener listener) {
        this.listener = listener;
        this.packs = packs;
        this.backups = backups;
        this.check = check;
    }

    /**
     * Verifies the targets' owner, keys and backups, replaces a backup that is outdated, and verifies each pack.
     *
     * @return why each pack that is missing or damaged cannot be relied on
     * @throws IOException if a target or its backups cannot be relied on now
     */
    public Map<Held, String> findDamagedPacks(ContainerRef bucket, Set<Held> needed)
            throws IOException, ObjectStoreException {
        Map<Held, String> damaged = new HashMap<>();
        Function<Held, Optional<Loss>> known = packs.knownLossLookup();
        needed.forEach(pack -> known.apply(pack).ifPresent(loss -> damaged.put(pack, "its pack " + loss.describe())));
        for (var group : needed.stream().collect(Collectors.groupingBy(pack -> pack.object().target())).entrySet()) {
            Target target = packs.targets().find(group.getKey())
                    .orElseThrow(() -> new IOException("target " + group.getKey() + " cannot be opened"));
            try {
                target.ownership().verify();
                requireBackup(bucket, target, group.getValue());
                for (var failure : group.getValue().stream().gather(Gatherers.mapConcurrent(PARALLEL_CHECKS,
                        pack -> verify(target, pack).map(e -> Map.entry(pack, e)))).flatMap(Optional::stream)
                        .toList()) {
                    CloudException cause = failure.getValue();
                    if (!(cause instanceof CloudException.NotFound || cause instanceof CloudException.Corrupt
                            || cause instanceof CloudException.PreconditionFailed
                            || cause instanceof CloudException.Archived)) {
                        throw cause;
                    }
                    if (damaged.put(failure.getKey(), String.valueOf(cause.getMessage())) == null) {
                        reportDamage(bucket, target, failure.getKey(), cause);
                    }
                }
                requireSoleOwner(target);
            } catch (CloudException e) {
                throw new IOException("target " + target.name() + " fails: " + e.getMessage(), e);
            }
        }
        return damaged;
    }

    /** A copy of the appliance that may still lose the target to another copy may lose its backups with it. */
    private static void requireSoleOwner(Target target) throws IOException {
        for (Target member : target.members()) {
            if (member.ownership().holdsDeletions()) {
                throw new IOException("another copy of this appliance may be using target " + member.name());
            }
        }
    }

    /** Only an audit can tell which mirror of a pair is at fault, and what else is missing. */
    private void reportDamage(ContainerRef bucket, Target target, Held pack, CloudException cause)
            throws ObjectStoreException {
        if (cause instanceof CloudException.Corrupt && target.members().size() == 1) {
            listener.onCorruptPack(bucket, pack);
        } else {
            for (Target member : target.members()) {
                check.markPacksSuspect(member.name());
            }
        }
    }

    private void requireBackup(ContainerRef bucket, Target target, List<Held> needed)
            throws CloudException, IOException, ObjectStoreException {
        Instant now = packs.clock().instant();
        Instant last = backedUp.get(target.name());
        if (last == null || Duration.between(last, now).abs().compareTo(BackupCheck.CHECK_INTERVAL) > 0
                || needed.stream().anyMatch(pack -> !pack.first().at().isBefore(last))) {
            var _ = backups.backUp(bucket, target);
            var _ = backups.backUpNamespace(target);
            for (Target member : target.members()) {
                check.verifyBucket(member, bucket);
            }
            backedUp.put(target.name(), now);
        } else if (needed.stream().anyMatch(pack -> pack.first().at().isAfter(last.minus(MAX_COMMIT_DELAY)))) {
            // This pack may have been committed after the backup. An unchanged bucket is not sent again.
            var _ = backups.backUp(bucket, target);
        }
        for (Target member : target.members()) {
            BackupCheck.Verdict verdict = check.verdict(member);
            Optional<String> fault = verdict.faultOf(bucket).or(verdict::unreachable);
            if (fault.isPresent() || !verdict.checkedAt(bucket).equals(verdict.at())) {
                throw new IOException(fault.orElse("the backup in target " + member.name() + " could not be checked"));
            }
        }
    }

    private Optional<CloudException> verify(Target target, Held pack) {
        RemoteObject object = pack.object();
        try {
            if (confirmedPacks.getIfPresent(object) == null) {
                var _ = RemoteVerifier.reverify(target, object, pack.first(), packs.clock().instant());
                RemoteVerifier.requireLastByte(target, target.exactRef(object), object.length());
                confirmedPacks.put(object, true);
            }
            return Optional.empty();
        } catch (CloudException e) {
            return Optional.of(e);
        }
    }
}
