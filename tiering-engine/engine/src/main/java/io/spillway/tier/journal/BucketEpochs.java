package io.spillway.tier.journal;

import java.time.Duration;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.Epoch;

/** The epochs that order the upload attempts and backups of a bucket's successive leaders. */
public interface BucketEpochs {
    /** Returns the epoch of the root's current leader, whose term no earlier leader had. */
    Epoch epoch();

    /**
     * Higher than the epoch of every former owner of the bucket.
     *
     * @throws ObjectStoreException.Unavailable if this node does not lead the bucket's group
     */
    default Epoch epoch(ContainerRef bucket) throws ObjectStoreException {
        return epoch();
    }

    static ObjectStoreException leaderChangedError() {
        return new ObjectStoreException.Unavailable("the bucket's leader has changed; try again",
                Duration.ofSeconds(1));
    }
}
