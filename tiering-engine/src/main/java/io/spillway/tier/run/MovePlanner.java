package io.spillway.tier.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.tier.journal.IntentJournal;

/** Plans the moves of one run. A version has one open intent at most, so its move must wait for a protecting copy that is under way. */
final class MovePlanner {
    private static final Duration POLL = Duration.ofMillis(100);
    /** For all copies together, since other runs wait for this one. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final IntentJournal journal;
    private final RunCourse course;
    private final boolean protects;
    /** Those of the current page whose open intent is a protecting copy, or has just ended. */
    private final Set<Generation> onlyCopied = new HashSet<>();
    private long pollsLeft = MAX_WAIT.dividedBy(POLL);

    /** @param deferred versions whose copies did not end in time */
    record Count(int planned, int deferred) {}

    MovePlanner(IntentJournal journal, RunCourse course, boolean protects) {
        this.journal = journal;
        this.course = course;
        this.protects = protects;
    }

    void beginPage(ContainerRef bucket, List<Candidate> page) throws ObjectStoreException {
        onlyCopied.clear();
        for (Candidate version : page) {
            if (protects && version.intended() && version.target().isEmpty()
                    && journal.open(bucket, version.generation()).map(MovePlanner::isCopy).orElse(true)) {
                onlyCopied.add(version.generation());
            }
        }
    }

    boolean isMoving(Candidate ofPage) {
        return ofPage.intended() && !onlyCopied.contains(ofPage.generation());
    }

    Count plan(ContainerRef bucket, List<Generation> versions, Cause cause, Movement movement)
            throws ObjectStoreException {
        List<Intent> planned = journal.plan(bucket, versions, cause, movement);
        if (!protects || planned.size() == versions.size()) {
            return new Count(planned.size(), 0);
        }
        Set<Generation> refused = new LinkedHashSet<>(versions);
        planned.forEach(intent -> refused.remove(intent.generation()));
        List<Generation> free = new ArrayList<>();
        for (Generation version : refused) {
            if (awaitCopy(bucket, version)) {
                free.add(version);
            }
        }
        return new Count(planned.size() + (free.isEmpty() ? 0 : journal.plan(bucket, free, cause, movement).size()),
                refused.size() - free.size());
    }

    private boolean awaitCopy(ContainerRef bucket, Generation version) throws ObjectStoreException {
        while (journal.open(bucket, version).filter(MovePlanner::isCopy).isPresent()) {
            if (pollsLeft-- <= 0 || !course.goesOn() || !Waits.sleep(POLL)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isCopy(Intent intent) {
        return intent.movement() instanceof Movement.Tier tier && tier.copies();
    }
}
