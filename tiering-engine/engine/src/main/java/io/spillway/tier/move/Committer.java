package io.spillway.tier.move;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Abandonable;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.TransitionState.Verified;
import io.spillway.cluster.api.transition.Transitions.CompactedPack;
import io.spillway.cluster.api.transition.Transitions.SharedPack;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.run.PolicyGate;
import io.spillway.tier.targets.Target;

/** The pipeline's commit stage for uploads: evaluates the policy again, and points versions at their remote copies. */
public record Committer(IntentJournal journal, PolicyGate gate, MoveSettings settings, InstantSource time) {
    /**
     * Commits the intents whose versions are in the pack, and abandons those that the policy now forbids.
     *
     * @return the intents that need no attention of their own
     */
    Set<IntentId> commitPack(List<Intent> batch, Uploader.UploadedPack pack) throws ObjectStoreException {
        Map<Generation, Intent> byVersion = new HashMap<>();
        batch.forEach(intent -> byVersion.put(intent.generation(), intent));
        List<Intent> packed = pack.versions().stream().map(version -> Objects.requireNonNull(byVersion.get(version)))
                .toList();
        Map<Intent, String> objections = gate.findRejectionReasons(packed);
        List<Intent> allowed = new ArrayList<>();
        List<PackEntry> entries = new ArrayList<>();
        for (int i = 0; i < packed.size(); i++) {
            String objection = objections.get(packed.get(i));
            if (objection == null) {
                allowed.add(packed.get(i));
                entries.add(pack.entries().get(i));
            } else {
                MoveResult _ = abandon(packed.get(i), objection);
            }
        }
        Uploader.Upload upload = pack.upload();
        Set<IntentId> committed = journal.commit(new SharedPack(upload.note(), upload.remote(), upload.evidence(),
                releaseDue(packed.getFirst()), packed.size(), PackEntry.bytes(pack.entries()), compactionDue(),
                allowed, entries));
        // If the directory took none, the pack came too late, and the next scan batches its objects again.
        return packed.stream()
                .filter(intent -> committed.isEmpty() || committed.contains(intent.id())
                        || objections.containsKey(intent))
                .map(Intent::id).collect(Collectors.toSet());
    }

    /** Commits an object that was uploaded singly, or abandons it if the policy now forbids the move. */
    MoveResult commitObject(Intent intent, Verified verified) throws ObjectStoreException {
        String objection = gate.findRejectionReasons(List.of(intent)).get(intent);
        return MoveResult.of(objection == null
                ? journal.advance(Step.COMMIT, intent, verified.commit(releaseDue(intent)))
                : journal.advance(Step.ABANDON, intent, verified.abandon(objection)));
    }

    /** Points versions of the former packs at the new one, and returns how many were still there. */
    long commitRewrite(ContainerRef container, Target target, List<RemoteObject> formers, Uploader.UploadedPack pack)
            throws ObjectStoreException {
        Uploader.Upload upload = pack.upload();
        return journal.repack(new CompactedPack(container, target.storageClass(), upload.note(), formers,
                upload.remote(),
                upload.evidence(), compactionDue(), pack.versions(), pack.entries()));
    }

    /** Abandons an intent in whichever state it has reached, unless it is committed or over. */
    MoveResult abandon(Intent intent, String reason) throws ObjectStoreException {
        Intent stored = journal.reread(intent);
        return stored.state() instanceof Abandonable state
                ? MoveResult.of(journal.advance(Step.ABANDON, stored, state.abandon(reason)))
                : new MoveResult.Finished(stored);
    }

    private Instant releaseDue(Intent intent) {
        return nowPlus(((Movement.Tier) intent.movement()).keepLocal()
                .plus(gate.isUrgent(intent) ? Duration.ZERO : settings.releaseGrace()));
    }

    /**
     * Returns when a committed move may release its former copy. The directory commits the move of a protected version
     * by itself, since the target has it already, and knows nothing of the grace.
     */
    public Instant releaseDue(Intent intent, TransitionState.Committed committed) {
        Instant withoutGrace = intent.planned().plus(((Movement.Tier) intent.movement()).keepLocal());
        Instant withGrace = withoutGrace.plus(settings.releaseGrace());
        // A restore's move has no local copy to keep.
        return withGrace.isAfter(committed.releaseDue()) && !intent.cause().isRequest(Intent.Cause.ByRequest.RESTORE)
                && !gate.isUrgent(intent) ? withGrace : committed.releaseDue();
    }

    /** Returns the intent with the time from which its former copy may really go. */
    public Intent withGrace(Intent intent) {
        return intent.state() instanceof TransitionState.Committed committed
                ? new Intent(intent.id(), intent.container(), intent.generation(), intent.cause(), intent.movement(),
                        intent.planned(), new TransitionState.Committed(committed.remote(), committed.evidence(),
                                releaseDue(intent, committed), committed.former()))
                : intent;
    }

    /** Returns when a pack that gets dead bytes now must be rewritten. */
    public Instant compactionDue() {
        return nowPlus(settings.packs().compactionDelay());
    }

    private Instant nowPlus(Duration delay) {
        return time.instant().plus(delay).truncatedTo(ChronoUnit.MILLIS);
    }
}
