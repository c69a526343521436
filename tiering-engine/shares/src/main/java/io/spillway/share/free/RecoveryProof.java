package io.spillway.share.free;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;

/** Shows that a bucket can be restored from a target. */
public interface RecoveryProof {
    /** Returns whether only a receipt could help, and there is none. */
    boolean lacksReceipt(String target);

    /**
     * Returns why there is no proof. If it has to, it first runs a test of the target, or of each of a pair until one passes.
     *
     * @param planned when the job that asks was planned
     */
    Optional<String> findGap(ContainerRef bucket, String target, Instant planned, Throttle throttle)
            throws ObjectStoreException, InterruptedException;
}
