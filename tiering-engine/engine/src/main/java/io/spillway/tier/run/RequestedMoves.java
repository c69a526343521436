package io.spillway.tier.run;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Abandonable;
import io.spillway.cluster.api.transition.TransitionState.Abandoned;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/** Moves that clients ask for by writing an object with a storage class. */
public record RequestedMoves(Candidates candidates, IntentJournal journal, Targets targets,
        PolicyVersions policies, InstantSource clock) {

    /** The request ID stored as the cause of these moves. */
    static final String REQUEST_ID = "storage-class";
    private static final Duration RETRY_AFTER = Duration.ofSeconds(30);
    /** Planning is retried, because a protection copy can start or advance between two calls. */
    private static final int MAX_ATTEMPTS = 3;

    /**
     * Plans the move of one version. The next round takes it up, so that small objects share packs.
     * As with lifecycle rules, a hold or a recall rule of the bucket's policy wins.
     *
     * @throws ObjectStoreException.Unavailable if the version is on its way elsewhere
     */
    public void plan(ContainerEntry container, ObjectKey key, VersionId version, String target)
            throws ObjectStoreException {
        Instant now = clock.instant();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (tryToPlan(container, key, version, policies.destination(container, target), now)) {
                return;
            }
        }
        throw new ObjectStoreException.Unavailable(
                "the object is being moved, and can get another storage class when that is over", RETRY_AFTER);
    }

    /** False if another intent is in the way. */
    private boolean tryToPlan(ContainerEntry container, ObjectKey key, VersionId version, String target, Instant now)
            throws ObjectStoreException {
        Optional<Candidate> found = candidates.findVersion(container.ref(), key, version);
        if (found.isEmpty() || found.get().generation().length() == 0
                || found.get().tieredTo().equals(Optional.of(target)) || isKeptLocal(container, found.get(), now)) {
            return true;
        }
        Candidate candidate = found.get();
        Optional<Intent> other = candidate.intended()
                ? journal.findOpenIntent(container.ref(), candidate.generation())
                : Optional.empty();
        if (other.isPresent() && !other.get().makesProtectionCopy()) {
            return other.get().movement() instanceof Movement.Tier tier && tier.target().equals(target);
        }
        Target open = targets.find(target).filter(_ -> targets.evacuation(target).isEmpty()).orElse(null);
        if (open == null) {
            // The target closed during the write. An error now would make the client store the object again.
            return true;
        }
        if (other.isPresent() && other.get().state() instanceof Abandonable copy) {
            var _ = journal.advance(Step.ABANDON, other.get(), copy.abandon(Abandoned.MOVED_INSTEAD));
        }
        // One cause for all writes of an hour: the engine packs and tracks intents by their cause.
        Cause cause = new Cause.ByRequest(REQUEST_ID, now.truncatedTo(ChronoUnit.HOURS));
        return journal.planUnthrottled(container.ref(), candidate.generation(), cause,
                new Movement.Tier(open.name(), open.fingerprint(), open.storageClass(), Duration.ZERO,
                        candidate.tieredTo()))
                // A refusal is final if nothing has changed.
                || !candidate.intended() && candidates.findVersion(container.ref(), key, version)
                        .filter(after -> after.intended() || !after.target().equals(candidate.target())).isEmpty();
    }

    private boolean isKeptLocal(ContainerEntry container, Candidate candidate, Instant now)
            throws ObjectStoreException {
        Optional<PolicyVersion> policy = policies.governingPolicy(container.account().value(),
                container.name().value());
        return policy.isPresent() && Evaluator
                .evaluate(policy.get(), new FolderFacts(candidates, container, policy.get().policy()).of(candidate),
                        now)
                .action()
                .filter(action -> action instanceof Action.Hold || action instanceof Action.Recall).isPresent();
    }
}
