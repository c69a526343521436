package io.spillway.cloud.api;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cloud.api.CloudRef.ExactRef;

/**
 * An object as it stands in a target.
 *
 * @param version the target's id of this write; empty where the target has no versions
 * @param etag the target's entity tag, without quotes
 * @param length in bytes
 * @param evidence the digest that the target vouches for; present on every object that the port has put
 * @param modified when the target took it in, by the target's clock and at its precision
 * @param mark that its writer has put on it ({@link CloudLabel#mark}), as far as the target keeps such
 * @param lockedUntil before which the target refuses to remove it, as far as it tells; {@link Instant#MAX} for a legal
 *     hold
 */
public record StoredObject(CloudKey key, Optional<String> version, String etag, long length,
        Optional<Checksum> evidence, Instant modified, Optional<String> mark, Optional<Instant> lockedUntil) {
    /** Creates a description without a writer's mark or a lock. */
    public StoredObject(CloudKey key, Optional<String> version, String etag, long length, Optional<Checksum> evidence,
            Instant modified) {
        this(key, version, etag, length, evidence, modified, Optional.empty(), Optional.empty());
    }

    /** Returns a reference to exactly this generation. */
    public ExactRef ref() {
        return new ExactRef(key, Generation.Exact.of(version, etag));
    }

    /**
     * Whether both describe the same generation with the same checksum. Times are ignored, because targets round them.
     */
    public boolean provesSameAs(StoredObject other) {
        return key.equals(other.key) && version.equals(other.version) && etag.equals(other.etag)
                && length == other.length && evidence.isPresent() && evidence.equals(other.evidence);
    }
}
