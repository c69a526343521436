package io.spillway.tier.recall;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Abandonable;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.move.RecallWriter;
import io.spillway.tier.recall.RecallWalk.Found;
import io.spillway.tier.run.PolicyGate;

/** Plans, counts and cancels the intents of recall jobs. A job's ID is the request ID of its intents. */
public final class RequestedRecalls {
    private static final int PAGE = 500;

    private final RecallRequests requests;
    private final Transitions transitions;
    private final IntentJournal journal;
    private final PolicyGate gate;
    private final InstantSource clock;
    private final Runnable planned;

    /** @param planned wakes the scheduler */
    public RequestedRecalls(RecallRequests requests, Transitions transitions, IntentJournal journal, PolicyGate gate,
            InstantSource clock, Runnable planned) {
        this.requests = requests;
        this.transitions = transitions;
        this.journal = journal;
        this.gate = gate;
        this.clock = clock;
        this.planned = planned;
    }

    /** Sets the jobs whose recalls must not start. */
    void hold(Set<String> jobs) {
        if (gate.hold(jobs)) {
            planned.run();
        }
    }

    /** Requests the recall of one bucket's objects, and returns how many are not yet local. */
    long ask(RecallJob job, ContainerRef container, List<Found> objects) throws ObjectStoreException {
        // Set the stay first, or a policy run could move the object out again in between.
        stay(job, container, objects.stream()
                .filter(found -> job.selection().staying()
                        || found.object().stays().filter(job.stays()::isBefore).isEmpty())
                .map(Found::generation).toList());
        Cause cause = new Cause.ByRequest(job.id(), clock.instant());
        return requests.recall(container, objects.stream().map(Found::object).toList(), cause, job.speed());
    }

    /** Makes the scheduler start the planned recalls now, instead of in its next round. */
    void wakeScheduler() {
        planned.run();
    }

    void stay(RecallJob job, ContainerRef container, List<Generation> versions) throws ObjectStoreException {
        transitions.stay(container, versions, job.stays());
    }

    /** Whether another request, which is not paused, is bringing any of these objects. */
    boolean anyComesForOthers(RecallJob job, ContainerRef container, List<Found> objects) throws ObjectStoreException {
        for (Found object : objects) {
            if (transitions.latest(container, object.generation())
                    .filter(intent -> intent.movement() instanceof Movement.Recall
                            && intent.state() instanceof Abandonable && !isOf(job, intent)
                            && gate.waits(intent).isEmpty())
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOf(RecallJob job, Intent intent) {
        return intent.cause() instanceof Cause.ByRequest(String id, var _) && id.equals(job.id());
    }

    /** Counts the job's open recalls. It reads their cohorts, since thousands of intents share one. */
    long count(RecallJob job) throws ObjectStoreException {
        return sumOverBuckets(job, bucket -> {
            long open = 0;
            List<Cohort> page = transitions.openCohorts(bucket, 0, PAGE);
            while (!page.isEmpty()) {
                open += page.stream().filter(cohort -> cohort.course().cause().names(job.id())
                        && cohort.course().state() instanceof TransitionState.Open).mapToLong(Cohort::intents).sum();
                page = transitions.openCohorts(bucket, page.getLast().number(), PAGE);
            }
            return open;
        });
    }

    /** Abandons the job's open intents, and returns how many there were. */
    long giveUp(RecallJob job) throws ObjectStoreException {
        return sumOverBuckets(job, bucket -> each(job, bucket, intent -> {
            if (intent.state() instanceof Abandonable state
                    && journal.advance(Step.ABANDON, intent,
                            state.abandon(RecallWriter.CANCELLED)) instanceof Transitions.Advance.Advanced
                    && job.stays().equals(Transitions.FOREVER)) {
                // End the permanent stay, or no rule could ever move or delete the still-tiered object.
                transitions.stay(intent.container(), List.of(intent.generation()), clock.instant());
            }
        }));
    }

    private interface BucketCounter {
        long countIn(ContainerRef bucket) throws ObjectStoreException;
    }

    private interface Visitor {
        void intent(Intent intent) throws ObjectStoreException;
    }

    private long sumOverBuckets(RecallJob job, BucketCounter counter) throws ObjectStoreException {
        Optional<ContainerRef> selected = job.selection().bucket().map(ContainerEntry::ref);
        long met = selected.isPresent() ? counter.countIn(selected.get()) : 0;
        List<ContainerRef> page = transitions.containersWithOpenIntents(Optional.empty(), PAGE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                // Segments may be in any bucket. The job's next round finds those that are passed over here.
                try {
                    met += selected.equals(Optional.of(container)) ? 0 : counter.countIn(container);
                } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                    if (selected.isEmpty()) {
                        throw e;
                    }
                }
            }
            page = transitions.containersWithOpenIntents(Optional.of(page.getLast()), PAGE);
        }
        return met;
    }

    private long each(RecallJob job, ContainerRef container, Visitor visitor) throws ObjectStoreException {
        long met = 0;
        List<Intent> page = transitions.open(container, Optional.empty(), PAGE);
        while (!page.isEmpty()) {
            for (Intent intent : page) {
                if (isOf(job, intent)) {
                    visitor.intent(intent);
                    met++;
                }
            }
            Optional<IntentId> after = Optional.of(page.getLast().id());
            page = transitions.open(container, after, PAGE);
        }
        return met;
    }
}
