package io.spillway.tier.run;

import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;

/** Tells a run where the moves of a protected bucket go, so that each of its objects keeps an off-site copy. */
public interface OffSiteMirrors {
    /** For a run whose buckets are not protected. */
    OffSiteMirrors NONE = new OffSiteMirrors() {
        @Override
        public String destination(ContainerEntry bucket, String target) {
            return target;
        }

        @Override
        public boolean lacksOffSiteCopies(ContainerEntry bucket) {
            return false;
        }

        @Override
        public boolean revokeCommittedMove(ContainerRef bucket, Generation version) {
            return false;
        }
    };

    /** See {@link PolicyVersions#destination}. */
    String destination(ContainerEntry bucket, String target);

    /** Returns whether the bucket should have off-site copies of objects that are only in targets at the site. */
    boolean lacksOffSiteCopies(ContainerEntry bucket) throws ObjectStoreException;

    /** Takes back a committed move, so that it can be planned again. It does so only if the local bytes are intact. */
    boolean revokeCommittedMove(ContainerRef bucket, Generation version) throws ObjectStoreException;

    static OffSiteMirrors of(PolicyVersions policies, RemoteObjects objects, IntentJournal journal,
            LocalChunks chunks) {
        return new OffSiteMirrors() {
            @Override
            public String destination(ContainerEntry bucket, String target) {
                return policies.destination(bucket, target);
            }

            @Override
            public boolean lacksOffSiteCopies(ContainerEntry bucket) throws ObjectStoreException {
                return policies.governingPolicy(bucket.account().value(), bucket.name().value())
                        .flatMap(version -> version.policy().protect().target()).isPresent()
                        && objects.usageByTarget(bucket.ref()).entrySet().stream()
                                .anyMatch(place -> place.getValue().objects() > 0
                                        && !destination(bucket, place.getKey()).equals(place.getKey()));
            }

            @Override
            public boolean revokeCommittedMove(ContainerRef bucket, Generation version) throws ObjectStoreException {
                Optional<Intent> open = journal.findOpenIntent(bucket, version);
                return open.isPresent() && open.get().state() instanceof TransitionState.Committed committed
                        && chunks.isIntact(bucket, version) && journal.advance(Step.REVOKE, open.get(),
                                committed.revoke(
                                        "its bucket is protected, and it needs an off-site copy")) instanceof Advance.Advanced;
            }
        };
    }
}
