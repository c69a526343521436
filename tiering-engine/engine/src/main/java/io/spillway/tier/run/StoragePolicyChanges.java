package io.spillway.tier.run;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.policy.Rule.Action;
import io.spillway.tier.journal.IntentJournal;

/**
 * Applies one run's storage policy changes, page by page. Nothing is uploaded, so they need no intent, window or
 * budget; the cluster converts the chunks later. Not thread-safe.
 */
final class StoragePolicyChanges {
    private final IntentJournal journal;
    private final BooleanSupplier inForce;
    private final Map<ChangeGroup, List<Candidate>> pendingChanges = new LinkedHashMap<>();

    private record ChangeGroup(String rule, StoragePolicyName storagePolicy) {}

    /** @param inForce whether the run's policy version is still current; a newer one may hold these objects */
    StoragePolicyChanges(IntentJournal journal, BooleanSupplier inForce) {
        this.journal = journal;
        this.inForce = inForce;
    }

    /** Returns whether the version needs a change. A recalled version is exempt during its stay. */
    static boolean isDue(Candidate version, Action.Store then, Instant instant) {
        return version.storagePolicy().filter(has -> !has.value().equals(then.storagePolicy())).isPresent()
                && !Expirer.hasActiveStay(version, instant);
    }

    void add(Candidate version, String rule, Action.Store then) {
        pendingChanges
                .computeIfAbsent(new ChangeGroup(rule, new StoragePolicyName(then.storagePolicy())),
                        _ -> new ArrayList<>())
                .add(version);
    }

    /**
     * Applies the queued changes.
     *
     * @param listener receives each rule's number of changed versions
     * @return whether nothing was left for a later run
     */
    boolean applyChanges(ContainerRef container, ObjLongConsumer<String> listener) throws ObjectStoreException {
        boolean done = pendingChanges.isEmpty() || inForce.getAsBoolean();
        if (done) {
            for (Map.Entry<ChangeGroup, List<Candidate>> wanted : pendingChanges.entrySet()) {
                listener.accept(wanted.getKey().rule(),
                        journal.setStoragePolicy(container, wanted.getKey().storagePolicy(), wanted.getValue()));
            }
        }
        pendingChanges.clear();
        return done;
    }

    /** Starts a bucket, discarding anything left from a failed one. */
    void beginBucket() {
        pendingChanges.clear();
    }
}
