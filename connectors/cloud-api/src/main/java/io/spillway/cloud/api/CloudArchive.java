package io.spillway.cloud.api;

import java.time.Instant;

import io.spillway.cloud.api.CloudRef.ExactRef;

/**
 * Restores archived objects temporarily, which takes minutes to days. A target with
 * {@link TargetCapabilities.Archives#NONE} needs no restores, whatever storage class is configured.
 */
public interface CloudArchive {
    /** How long a restore may take; the slowest costs least. */
    enum Speed {
        BULK, STANDARD, EXPEDITED
    }

    /** Whether an object's bytes can be read. */
    @SuppressWarnings("AvoidCommonTypeNames") // unrelated to java.lang.Readable, which no connector uses
    sealed interface Readable {
        /** The object needs no restore. */
        record Always() implements Readable {}

        /** The object is readable until its restored copy expires. */
        record Until(Instant end) implements Readable {}

        /** A restore is in progress. */
        record Soon() implements Readable {}

        /** The object is archived, and no restore has been requested. */
        record Archived() implements Readable {}
    }

    /** Asks whether the bytes can be read; errors as of {@link CloudReader#stat}. */
    default Readable readable(ExactRef ref) throws CloudException {
        return new Readable.Always();
    }

    /**
     * Requests a restore for the given number of days. A restore in progress is unaffected; a finished one is renewed
     * from now.
     *
     * @throws CloudException.Refused if the service rejects restores of unarchived objects, or the storage class does
     *     not offer this speed
     */
    default void restore(ExactRef ref, int days, Speed speed) throws CloudException {
        // It can be read already.
    }

    /**
     * Removes the copies whose days are over, if the target does not do that by itself. The engine calls it a few times
     * a day.
     */
    default void expireRestores() throws CloudException {}
}
