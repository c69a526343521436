package io.spillway.cloud.api;

import java.time.Instant;

import io.spillway.cloud.api.CloudRef.ExactRef;

/**
 * Has objects of an archive class made readable for a time, which takes the target minutes to days. A target without such
 * classes ({@link TargetCapabilities.Archives#NONE}) reads everything at once, whatever class its operator has named.
 */
public interface CloudArchive {
    /** How long a restore may take; the slowest costs least. */
    enum Speed {
        BULK, STANDARD, EXPEDITED
    }

    /** Whether an object's bytes can be read. */
    @SuppressWarnings("AvoidCommonTypeNames") // unrelated to java.lang.Readable, which no connector uses
    sealed interface Readable {
        /** Now and later. */
        record Always() implements Readable {}

        /** Now, until the target removes the copy that it has made. */
        record Until(Instant end) implements Readable {}

        /** Once the restore is over that was asked for. */
        record Soon() implements Readable {}

        /** Once somebody asks for a restore. */
        record Archived() implements Readable {}
    }

    /** Asks whether the bytes can be read; errors as of {@link CloudReader#stat}. */
    default Readable readable(ExactRef ref) throws CloudException {
        return new Readable.Always();
    }

    /**
     * Asks for a copy that can be read for so many days. While one is being made this changes nothing; if one is there, it
     * stays for so many days from now.
     *
     * @throws CloudException.Refused if the service takes no restore of an object that it reads at once, or its class knows no such speed
     */
    default void restore(ExactRef ref, int days, Speed speed) throws CloudException {
        // It can be read already.
    }

    /** Removes the copies whose days are over, if the target does not do that by itself. The engine calls it a few times a day. */
    default void expireRestores() throws CloudException {}
}
