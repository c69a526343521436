package io.spillway.tier.move;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions.MovedCopy;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.pack.MalformedPackException;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.proof.Proofs;
import io.spillway.tier.target.Target;
import io.spillway.tier.target.TargetCircuitBreaker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one of the two copies of remote objects to another target, byte by byte and under the same key, while the other copy
 * stays where it is. At each moment there are two whole copies, and the pointers name both.
 */
public final class CopyMover {
    private static final Logger LOG = LoggerFactory.getLogger(CopyMover.class);

    private final MoveContext context;
    private final ArchiveRestores restores;
    private final TargetCircuitBreaker breaker;

    /**
     * The way of a copy.
     *
     * @param from the pair that it is in
     * @param leaves the target of that pair that it leaves
     * @param gains the one that it goes to
     * @param to the pair of that one and the other copy's
     */
    public record Way(Target from, Target leaves, Target gains, Target to) {}

    public CopyMover(MoveContext context, ArchiveRestores restores, TargetCircuitBreaker breaker) {
        this.context = context;
        this.restores = restores;
        this.breaker = breaker;
    }

    /**
     * Moves a copy, or plans that both are sent anew: where the other target wants the bytes encrypted and they are plain, and
     * where something has stood there under this key, which is never used twice.
     *
     * @param used whether something has, or may have
     * @param cause of such a plan
     * @return whether anything was done; otherwise it is tried again later
     */
    public boolean move(ContainerEntry container, Held pack, Way way, boolean used, Cause cause)
            throws ObjectStoreException {
        List<Generation> versions;
        try {
            versions = versions(container, pack.object(), way.from());
        } catch (CloudException | IOException e) {
            return later(pack, e);
        }
        if (!breaker.admits(way.gains())) {
            return false;
        }
        try {
            if (used || !fits(container, pack.object(), way)) {
                return !context.journal().plan(container.ref(), versions, cause, new Movement.Tier(way.to().name(),
                        way.to().fingerprint(), way.to().storageClass(), Duration.ZERO, Optional.of(way.from().name())))
                        .isEmpty();
            }
            boolean moved = copy(container, pack, way, versions);
            breaker.worked(way.gains());
            return moved;
        } catch (CloudException e) {
            breaker.failed(way.gains(), e);
            return false;
        } catch (IOException e) {
            return later(pack, e);
        }
    }

    /** The pair cannot be read now, perhaps because both copies have to be restored from an archive class. */
    private boolean later(Held pack, Exception why) throws ObjectStoreException {
        if (why instanceof CloudException.Archived || why.getCause() instanceof CloudException.Archived) {
            boolean _ = restores.prepare(pack.object());
        } else {
            LOG.warn("a copy of {} in target {} moves later: {}", pack.object().key(), pack.object().target(),
                    why.getMessage());
        }
        return false;
    }

    /** The versions that are read from a pack, which says itself what is in it. If that is damaged, the directory is asked. */
    private List<Generation> versions(ContainerEntry container, RemoteObject pack, Target from)
            throws ObjectStoreException, CloudException, IOException {
        List<Generation> versions = new ArrayList<>();
        try {
            for (PackLayout.Entry entry : RemoteContent.layout(from, from.exact(pack), pack.length()).entries()) {
                // Each piece of a large object is an entry.
                if (entry.identity().metachunk() == 0) {
                    context.packer().alive(container.ref(), entry.identity(), pack).ifPresent(versions::add);
                }
            }
            return versions;
        } catch (MalformedPackException | CloudException.Corrupt _) {
            return context.packer().living(container.ref(), pack).stream().map(Repacker.Living::version).toList();
        }
    }

    /** Whether the bytes may stand in the other target as they are, and not in plain where it wants them encrypted. */
    private static boolean fits(ContainerEntry container, RemoteObject pack, Way way)
            throws CloudException, IOException {
        boolean encrypted = Target.isEncrypted(new CloudKey(pack.key()));
        if (encrypted) {
            way.gains().keys().hold(container.account());
        }
        return encrypted || way.to().keys().of(container.account()).isEmpty();
    }

    private boolean copy(ContainerEntry container, Held pack, Way way, List<Generation> versions)
            throws ObjectStoreException, CloudException, IOException {
        RemoteObject old = pack.object();
        CloudKey key = new CloudKey(old.key());
        Target gains = way.gains();
        gains.ownership().prove();
        Attempt attempt = context.attempts().copy(gains, key);
        long expected = context.journal().expect(container.ref(), gains, attempt,
                context.now().plus(context.settings().longestUpload()));
        CloudSource bytes = way.from().stored(old);
        StoredObject copy = PackSender.put(context, gains, bytes, key);
        Evidence _ = Proofs.compare(copy, gains.remote(copy, old.length(), old.crc32c()), () -> bytes, context.now());
        StoredObject both = way.to().store().stat(CloudRef.newest(key));
        RemoteObject remote = way.to().remote(both, old.length(), old.crc32c());
        Evidence evidence = Proofs.compare(both, remote, () -> bytes, context.now());
        return context.journal().moveCopy(new MovedCopy(container.ref(), pack.id(), expected, attempt, old, remote,
                left(old, way.leaves()), way.to().storageClass(), evidence, versions));
    }

    /** The copy that is not needed any more, also if a repair has written it anew. */
    private static RemoteObject left(RemoteObject old, Target leaves) {
        RemoteObject own = leaves.own(old).orElseThrow();
        try {
            StoredObject newest = leaves.store().recorded(CloudRef.newest(leaves.cloudKey(own.key())));
            return newest.length() == own.length() && newest.evidence().equals(leaves.evidence(old))
                    ? leaves.remote(newest, own.length(), own.crc32c())
                    : own;
        } catch (CloudException _) {
            // It may be emptied because it does not answer any more.
            return own;
        }
    }
}
