package io.spillway.tier.recall;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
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
import io.spillway.tier.recall.RecallWalk.TieredObject;
import io.spillway.tier.run.PolicyGate;

/** Plans, counts and cancels the intents of recall jobs. A job's ID is the request ID of its intents. */
public final class RequestedRecalls {
    private static final int PAGE_SIZE = 500;

    private final RecallRequests requests;
    private final Transitions transitions;
    private final IntentJournal journal;
    private final PolicyGate gate;
    private final InstantSource clock;
    private final Runnable wakeEngine;

    /** @param wakeEngine wakes the scheduler */
    public RequestedRecalls(RecallRequests requests, Transitions transitions, IntentJournal journal, PolicyGate gate,
            InstantSource clock, Runnable wakeEngine) {
        this.requests = requests;
        this.transitions = transitions;
        this.journal = journal;
        this.gate = gate;
        this.clock = clock;
        this.wakeEngine = wakeEngine;
    }

    /** Requests the permanent recall of an object, which starts at once. */
    public RecallRequests.Answer recall(ContainerRef container, ObjectKey key, String requestId)
            throws ObjectStoreException {
        return recall(container, key, requestId, Speed.BULK);
    }

    /** Requests a recall, using the given restore speed if the object is archived. */
    public RecallRequests.Answer recall(ContainerRef container, ObjectKey key, String requestId, Speed speed)
            throws ObjectStoreException {
        var answer = requests.recall(container, key,
                new Cause.ByRequest(requestId, clock.instant()), speed);
        wakeEngine.run();
        return answer;
    }

    /** Sets the jobs whose recalls must not start. */
    void setPausedJobs(Set<String> jobs) {
        if (gate.setPausedRequests(jobs)) {
            wakeEngine.run();
        }
    }

    /** Requests the recall of one bucket's objects, and returns how many are not yet local. */
    long requestRecalls(RecallJob job, ContainerRef container, List<TieredObject> objects) throws ObjectStoreException {
        // Set the stay first, or a policy run could move the object out again in between.
        applyStay(job, container, objects.stream()
                .filter(found -> job.selection().staying()
                        || found.object().stays().filter(job.stays()::isBefore).isEmpty())
                .map(TieredObject::generation).toList());
        Cause cause = new Cause.ByRequest(job.id(), clock.instant());
        return requests.recall(container, objects.stream().map(TieredObject::object).toList(), cause, job.speed());
    }

    /** Makes the scheduler start the planned recalls now, instead of in its next round. */
    void wakeScheduler() {
        wakeEngine.run();
    }

    void applyStay(RecallJob job, ContainerRef container, List<Generation> versions) throws ObjectStoreException {
        transitions.pinLocal(container, versions, job.stays());
    }

    /** Whether another request, which is not paused, is bringing any of these objects. */
    boolean isAnyRecalledByOthers(RecallJob job, ContainerRef container, List<TieredObject> objects)
            throws ObjectStoreException {
        for (TieredObject object : objects) {
            if (transitions.latest(container, object.generation())
                    .filter(intent -> intent.movement() instanceof Movement.Recall
                            && intent.state() instanceof Abandonable && !belongsTo(job, intent)
                            && gate.blockedUntil(intent).isEmpty())
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static boolean belongsTo(RecallJob job, Intent intent) {
        return intent.cause() instanceof Cause.ByRequest(String id, var _) && id.equals(job.id());
    }

    /** Counts the job's open recalls. It reads their cohorts, since thousands of intents share one. */
    long countOpenIntents(RecallJob job) throws ObjectStoreException {
        return sumOverBuckets(job, bucket -> {
            long open = 0;
            List<Cohort> page = transitions.openCohorts(bucket, 0, PAGE_SIZE);
            while (!page.isEmpty()) {
                open += page.stream().filter(cohort -> cohort.course().cause().isRequest(job.id())
                        && cohort.course().state() instanceof TransitionState.Open).mapToLong(Cohort::intents).sum();
                page = transitions.openCohorts(bucket, page.getLast().number(), PAGE_SIZE);
            }
            return open;
        });
    }

    /** Abandons the job's open intents, and returns how many there were. */
    long abandonOpenIntents(RecallJob job) throws ObjectStoreException {
        return sumOverBuckets(job, bucket -> forEachOpenIntent(job, bucket, intent -> {
            if (intent.state() instanceof Abandonable state
                    && journal.advance(Step.ABANDON, intent,
                            state.abandon(RecallWriter.CANCELLED_REASON)) instanceof Transitions.Advance.Advanced
                    && job.stays().equals(Transitions.FOREVER)) {
                // End the permanent stay, or no rule could ever move or delete the still-tiered object.
                transitions.pinLocal(intent.container(), List.of(intent.generation()), clock.instant());
            }
        }));
    }

    private interface BucketCounter {
        long countIn(ContainerRef bucket) throws ObjectStoreException;
    }

    private interface Visitor {
        void visit(Intent intent) throws ObjectStoreException;
    }

    private long sumOverBuckets(RecallJob job, BucketCounter counter) throws ObjectStoreException {
        Optional<ContainerRef> selected = job.selection().bucket().map(ContainerEntry::ref);
        long count = selected.isPresent() ? counter.countIn(selected.get()) : 0;
        List<ContainerRef> page = transitions.containersWithOpenIntents(Optional.empty(), PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                // Segments may be in any bucket. The job's next round finds those that are passed over here.
                try {
                    count += selected.equals(Optional.of(container)) ? 0 : counter.countIn(container);
                } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                    if (selected.isEmpty()) {
                        throw e;
                    }
                }
            }
            page = transitions.containersWithOpenIntents(Optional.of(page.getLast()), PAGE_SIZE);
        }
        return count;
    }

    private long forEachOpenIntent(RecallJob job, ContainerRef container, Visitor visitor) throws ObjectStoreException {
        long count = 0;
        List<Intent> page = transitions.openIntents(container, Optional.empty(), PAGE_SIZE);
        while (!page.isEmpty()) {
            for (Intent intent : page) {
                if (belongsTo(job, intent)) {
                    visitor.visit(intent);
                    count++;
                }
            }
            Optional<IntentId> after = Optional.of(page.getLast().id());
            page = transitions.openIntents(container, after, PAGE_SIZE);
        }
        return count;
    }
}
