package io.spillway.cluster.api.name;

import java.time.Instant;
import java.util.random.RandomGenerator;

/**
 * The id of one version of an object: 32 lower-case hex digits, the first 12 of them the milliseconds since 1970 at
 * which the writer made it, the rest random. Opaque to clients; never used twice, so that version id, length and
 * digest together are the generation of an object.
 */
public record VersionId(String value) implements Comparable<VersionId> {
    /**
     * The ID {@code null} of S3: the one version of a key that was written while versioning was off or suspended. That
     * version also has an internal ID of its own.
     */
    public static final VersionId NULL = new VersionId("0".repeat(32));

    public VersionId {
        HexId.requireValid("version id", value, 32);
    }

    /** Reads an id as clients write it. */
    public static VersionId parse(String text) {
        if (text.equals(NULL.value)) {
            throw new IllegalArgumentException("a version ID must not be all zeros; write " + NULL);
        }
        return text.equals(NULL.toString()) ? NULL : new VersionId(text);
    }

    public static VersionId next(long epochMilli, RandomGenerator random) {
        return new VersionId(HexId.timeOrdered(epochMilli, random));
    }

    /** When the version was written, by the clock of its node; 1970 for {@link #NULL}. */
    public Instant writtenAt() {
        return Instant.ofEpochMilli(HexId.epochMilli(value));
    }

    @Override
    public int compareTo(VersionId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return equals(NULL) ? "null" : value;
    }
}
