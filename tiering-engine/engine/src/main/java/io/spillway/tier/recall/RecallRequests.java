package io.spillway.tier.recall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Abandonable;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.evidence.Readability;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.move.VersionStore;
import io.spillway.tier.proof.PreviousLocationCheck;
import io.spillway.tier.run.IntentCounts;

/** Handles a recall request according to the object's state: it plans a download, or undoes an unreleased move. */
public final class RecallRequests {
    private final Candidates candidates;
    private final Transitions transitions;
    private final IntentJournal journal;
    private final Readability readability;
    private final PreviousLocationCheck formerCopies;
    private final VersionStore versions;
    private final ArchiveRestores restores;

    public enum Answer {
        /** The object does not exist. */
        ABSENT,
        /** The object is on local volumes, and no move is pending. */
        LOCAL,
        /** The object's bytes were lost with a node. */
        LOST,
        /** A recall is planned or running. */
        PLANNED,
        /**
         * The object is being moved, or its move cannot be undone because its source bytes are damaged. The caller
         * should retry.
         */
        BUSY
    }

    public RecallRequests(Candidates candidates, Transitions transitions, IntentJournal journal,
            Readability readability, PreviousLocationCheck formerCopies, VersionStore versions,
            ArchiveRestores restores) {
        this.formerCopies = formerCopies;
        this.candidates = candidates;
        this.transitions = transitions;
        this.journal = journal;
        this.readability = readability;
        this.versions = versions;
        this.restores = restores;
    }

    /**
     * Recalls a key's current version.
     *
     * @param speed the restore speed if it is archived
     */
    public Answer recall(ContainerRef container, ObjectKey key, Cause cause, Speed speed)
            throws ObjectStoreException {
        return recall(container, candidates.current(container, key), cause, speed);
    }

    /**
     * Asks for exactly these versions, current or not, with one log entry for each target. Returns how many are not
     * here yet.
     */
    long recall(ContainerRef container, List<Candidate> objects, Cause cause, Speed speed)
            throws ObjectStoreException {
        Map<String, List<Generation>> remote = new TreeMap<>();
        Map<String, Boolean> archives = new HashMap<>();
        long coming = 0;
        for (Candidate object : objects) {
            Generation version = object.generation();
            if (!object.intended() && !object.local() && object.target().isPresent()) {
                String target = object.target().get();
                // The restore is requested before the plan, or the pipeline would request it at the default speed.
                if (object.mayBeArchived() || archives.computeIfAbsent(target,
                        name -> restores.hasArchiveClass(name) || restores.runningCount(name) > 0)) {
                    requestRestore(container, version, speed);
                }
                remote.computeIfAbsent(target, _ -> new ArrayList<>()).add(version);
                coming++;
            } else {
                Answer answer = recall(container, candidates.findVersion(container, version.key(), version.version()),
                        cause,
                        speed);
                coming += answer == Answer.PLANNED || answer == Answer.BUSY ? 1 : 0;
            }
        }
        for (Map.Entry<String, List<Generation>> from : remote.entrySet()) {
            journal.plan(container, from.getValue(), cause, new Movement.Recall(from.getKey()));
        }
        return coming;
    }

    private Answer recall(ContainerRef container, Optional<Candidate> candidate, Cause cause, Speed speed)
            throws ObjectStoreException {
        if (candidate.isEmpty()) {
            return Answer.ABSENT;
        }
        if (candidate.get().intended()) {
            Optional<Intent> open = transitions.latest(container, candidate.get().generation());
            if (open.filter(Intent::makesProtectionCopy).isEmpty()) {
                return open.isPresent() ? undoMove(open.get(), cause, speed) : Answer.BUSY;
            }
        }
        if (candidate.get().local()) {
            if (readability.localFaults(container, List.of(candidate.get())).isEmpty()) {
                return Answer.LOCAL;
            }
            // Only a refetch replaces the chunks of a version that has a protecting copy.
            return candidate.get().target().isEmpty()
                    ? Answer.LOST
                    : planRecall(container, candidate.get().generation(), candidate.get().target().get(),
                            new Cause.ByRequest(Cause.ByRequest.REFETCH, readability.packs().clock().instant()), speed);
        }
        return planRecall(container, candidate.get().generation(), candidate.get().target().get(), cause, speed);
    }

    private Answer planRecall(ContainerRef container, Generation version, String from, Cause cause, Speed speed)
            throws ObjectStoreException {
        if (journal.plan(container, version, cause, new Movement.Recall(from)).isEmpty()) {
            return Answer.BUSY;
        }
        requestRestore(container, version, speed);
        return Answer.PLANNED;
    }

    private void requestRestore(ContainerRef container, Generation version, Speed speed) {
        try {
            Optional<Candidates.ContainerEntry> bucket = candidates.container(container);
            Optional<RemoteCopy> copy = bucket.isEmpty()
                    ? Optional.empty()
                    : versions.findArchivedCopy(bucket.get(), version, restores);
            if (copy.isPresent()) {
                restores.requestForRecall(copy.get(), speed);
            }
        } catch (ObjectStoreException _) {
            // The pipeline requests the restore again when it cannot read the object.
        }
    }

    private Answer undoMove(Intent open, Cause cause, Speed speed) throws ObjectStoreException {
        Answer answer = undoMove(open);
        // An undone move between targets leaves the object in its source target, so recall it from there.
        return answer == Answer.LOCAL && open.movement() instanceof Movement.Tier tier && tier.from().isPresent()
                ? planRecall(open.container(), open.generation(), tier.from().get(), cause, speed)
                : answer;
    }

    private Answer undoMove(Intent open) throws ObjectStoreException {
        String reason = IntentCounts.RECALLED_REASON;
        return switch (open.state()) {
            // Verify the source bytes first, because they will be the only ones left.
            case Committed committed ->
                isSourceIntact(open, committed)
                        ? outcome(journal.advance(Step.REVOKE, open, committed.revoke(reason)))
                        : Answer.BUSY;
            case TransitionState.Fetching _,TransitionState.Fetched _ -> Answer.PLANNED;
            case TransitionState.Planned _ when open.movement() instanceof Movement.Recall -> Answer.PLANNED;
            case Abandonable moving -> outcome(journal.advance(Step.ABANDON, open, moving.abandon(reason)));
            case TransitionState.Released _,TransitionState.Recalled _,TransitionState.Abandoned _ -> Answer.BUSY;
        };
    }

    private boolean isSourceIntact(Intent open, Committed committed) throws ObjectStoreException {
        return committed.former().isPresent()
                ? formerCopies.isIntact(open.container(), committed.former().get())
                : readability.chunks().isIntact(open.container(), open.generation());
    }

    private static Answer outcome(Advance advance) {
        return switch (advance) {
            case Advance.Advanced _ -> Answer.LOCAL;
            case Advance.Superseded _,Advance.Conflict _,Advance.NotBackedUp _ -> Answer.BUSY;
        };
    }
}
