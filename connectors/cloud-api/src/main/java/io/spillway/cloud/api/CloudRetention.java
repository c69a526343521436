package io.spillway.cloud.api;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cloud.api.CloudRef.ExactRef;

/** Locks objects in compliance mode, so that not even the target's credentials can remove them. */
public interface CloudRetention {
    /** Whether objects in a target can be locked. */
    enum ObjectLockSupport {
        /** The bucket has object lock. */
        AVAILABLE,
        /** The bucket has none, or the target is no bucket. */
        NOT_ENABLED,
        /** The credentials may not read the bucket's lock configuration, or may not lock objects. */
        NOT_PERMITTED
    }

    /** Asks the target at each call: object lock can be enabled on a bucket at any time. */
    default ObjectLockSupport objectLock() throws CloudException {
        return ObjectLockSupport.NOT_ENABLED;
    }

    /** How far ahead a lock may end, if the service has a limit that a retention can exceed. It is several years. */
    default Optional<Duration> longestLock() {
        return Optional.empty();
    }

    /**
     * Makes sure that the object is under compliance retention until this instant at least. A longer one stays as it
     * is. This cannot be undone.
     *
     * @param until in the future by the target's clock
     * @return false if the object was locked for that long already
     * @throws CloudException.NotFound if there is no such object
     * @throws CloudException.Refused if the bucket has no object lock
     */
    default boolean retain(ExactRef ref, Instant until) throws CloudException {
        throw new CloudException.Refused("locking \"" + ref.key() + "\"", "the target has no object lock");
    }
}
