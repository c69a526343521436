package io.spillway.tier.evidence;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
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
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.backup.BackupCheck;
import io.spillway.tier.release.CopyVerifier;
import io.spillway.tier.release.CopyVerifier.BackedUpTarget;
import io.spillway.tier.release.CopyVerifier.NotTrustedException;
import io.spillway.tier.release.CopyVerifier.VerifiedCopy;
import io.spillway.tier.targets.Target;

/**
 * Asks the targets of one bucket for all that a restore of certain packs would need, before somebody deletes the last
 * copy on the premises. It serves one pass and one thread.
 */
public final class RestoreEvidence {
    private static final int PARALLEL_CHECKS = 16;
    /** Only neighbouring keys share packs, so a small cache saves nearly all repeated checks. */
    private static final int MAX_CACHED_PACKS = 10_000;

    private static final Duration PACK_CHECK_LIFETIME = Duration.ofMinutes(1);

    private final PackEvidence packs;
    private final CopyVerifier.Freeing verifier;
    private final BackupCheck check;
    private final CorruptionListener listener;
    private final Cache<RemoteObject, VerifiedCopy> confirmedPacks = Caffeine.newBuilder().maximumSize(MAX_CACHED_PACKS)
            .expireAfterWrite(PACK_CHECK_LIFETIME).executor(Runnable::run).build();

    /** Stores a finding, which raises the audit's alarm. */
    public interface CorruptionListener {
        void onCorruptPack(ContainerRef bucket, Held pack) throws ObjectStoreException;
    }

    public RestoreEvidence(PackEvidence packs, CopyVerifier verifier, BackupCheck check, CorruptionListener listener) {
        this.listener = listener;
        this.packs = packs;
        this.verifier = verifier.beginFreeing();
        this.check = check;
    }

    /** @param damaged why each pack that is missing or damaged cannot be relied on */
    public record Findings(Map<Held, VerifiedCopy> verified, Map<Held, String> damaged) {}

    /**
     * Gets the verifier's proof for each pack that is not known to be damaged, and reports new damage.
     *
     * @param versions those in the packs that the caller will rely on
     * @throws IOException if a target, its backups, the recovery point or the recovery key cannot be relied on now
     */
    public Findings verify(ContainerRef bucket, Set<Held> needed, List<Generation> versions)
            throws IOException, ObjectStoreException {
        verifier.requireRecoveryPoint(bucket, versions);
        var found = new Findings(new HashMap<>(), new HashMap<>());
        Function<Held, Optional<Loss>> known = packs.knownLossLookup();
        needed.forEach(
                pack -> known.apply(pack).ifPresent(loss -> found.damaged.put(pack, "its pack " + loss.describe())));
        for (var group : needed.stream().collect(Collectors.groupingBy(pack -> pack.object().target())).entrySet()) {
            Target target = packs.targets().find(group.getKey())
                    .orElseThrow(() -> new IOException("target " + group.getKey() + " cannot be opened"));
            try {
                verify(bucket, target, group.getValue(), found);
            } catch (CloudException e) {
                throw new IOException("target " + target.name() + " fails: " + e.getMessage(), e);
            }
        }
        return found;
    }

    private void verify(ContainerRef bucket, Target target, List<Held> needed, Findings found)
            throws CloudException, IOException, ObjectStoreException {
        BackedUpTarget ready = verifier.prepare(bucket, target, needed.stream().map(Held::object).toList(),
                Collections.max(needed.stream().map(pack -> pack.first().at()).toList()));
        for (PackResult result : needed.stream()
                .gather(Gatherers.mapConcurrent(PARALLEL_CHECKS, pack -> verify(ready, pack))).toList()) {
            switch (result) {
                case Confirmed(Held pack, VerifiedCopy copy) -> {
                    if (!found.damaged.containsKey(pack)) {
                        found.verified.put(pack, copy);
                    }
                }
                case NotTrusted(NotTrustedException cause) -> throw cause;
                case Failed(Held pack, CloudException cause) -> {
                    if (!(cause instanceof CloudException.NotFound || cause instanceof CloudException.Corrupt
                            || cause instanceof CloudException.PreconditionFailed
                            || cause instanceof CloudException.Archived)) {
                        throw cause;
                    }
                    if (found.damaged.put(pack, String.valueOf(cause.getMessage())) == null) {
                        reportDamage(bucket, target, pack, cause);
                    }
                }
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

    private sealed interface PackResult {}

    private record Confirmed(Held pack, VerifiedCopy copy) implements PackResult {}

    private record Failed(Held pack, CloudException cause) implements PackResult {}

    private record NotTrusted(NotTrustedException cause) implements PackResult {}

    private PackResult verify(BackedUpTarget ready, Held pack) {
        try {
            VerifiedCopy copy = confirmedPacks.getIfPresent(pack.object());
            if (copy == null) {
                copy = ready.verify(pack.object(), pack.first());
                confirmedPacks.put(pack.object(), copy);
            }
            return new Confirmed(pack, copy);
        } catch (CloudException e) {
            return new Failed(pack, e);
        } catch (NotTrustedException e) {
            return new NotTrusted(e);
        }
    }
}
