package io.spillway.policy.forecast;

import java.time.Instant;
import java.util.Optional;

import io.spillway.policy.fact.Facts;

/**
 * An object version as a forecast starts from it.
 *
 * @param facts with size and creation
 * @param target that holds its bytes, or that they are on their way to
 * @param copy whether the bytes there are only a protecting copy
 * @param pinnedUntil until when rules leave it alone after a recall; {@link Instant#MIN} otherwise
 * @param busyUntil until when its last move waits for the release; {@link Instant#MIN} otherwise
 * @param versioned whether its bucket has versioning enabled
 */
public record Version(Facts facts, Optional<String> target, boolean copy, Instant pinnedUntil, Instant busyUntil,
        boolean versioned) {
    public long size() {
        return facts.sizeKnown().orElseThrow();
    }

    Instant created() {
        return facts.createdKnown().orElseThrow();
    }

    /** A version like this one that is written later, and never read. */
    public Version writtenAt(Instant instant) {
        return new Version(facts.withCreated(instant).withLastRead(instant).withMtime(null), Optional.empty(), false,
                Instant.MIN, Instant.MIN, versioned);
    }
}
