package io.spillway.tier.retention;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRetention.ObjectLockSupport;
import io.spillway.tier.targets.Target;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Sets locks in targets, and remembers them so that it need not ask again. The targets themselves are the only durable
 * record.
 */
final class TargetLocks {
    /** Enabling object lock on a target's bucket is noticed within this time. */
    private static final Duration SUPPORT_CACHE_TTL = Duration.ofMinutes(10);
    /** A target refuses a date that has passed by its own clock. */
    private static final Duration MIN_LOCK_DURATION = Duration.ofSeconds(5);
    private static final Duration EXTENSION_STEP = Duration.ofDays(365);
    /**
     * About 15 MiB, for 3 TiB in packs of the usual size. Beyond it, the target is asked for each further object at
     * each walk.
     */
    private static final int MAX_CACHED_LOCKS = 200_000;

    private final InstantSource clock;
    /** The cached object lock support, by target fingerprint. */
    private final Map<String, CachedSupport> support = new ConcurrentHashMap<>();
    /** Maps a 64-bit digest of an object's exact name to the end of its lock, in milliseconds. */
    private final Map<Long, Long> lockEndByDigest = new ConcurrentHashMap<>();

    private record CachedSupport(ObjectLockSupport support, Instant at) {}

    TargetLocks(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the target's object lock support, from the cache if it is fresh. */
    ObjectLockSupport support(Target target) throws CloudException {
        CachedSupport known = support.get(target.fingerprint());
        return known != null && known.at().plus(SUPPORT_CACHE_TTL).isAfter(clock.instant())
                ? known.support()
                : querySupport(target);
    }

    ObjectLockSupport querySupport(Target target) throws CloudException {
        ObjectLockSupport answer = target.store().objectLock();
        support.put(target.fingerprint(), new CachedSupport(answer, clock.instant()));
        return answer;
    }

    enum Outcome {
        /** The lock was set or extended, or this process meets it for the first time. */
        NEW,
        UNCHANGED,
        /** The object was replaced meanwhile, or it is missing, which the audit reports. */
        GONE
    }

    /**
     * The latest date that the target takes. It moves in steps, so that locks are extended once a year and not at each
     * walk.
     */
    Instant latestLockDate(Target target) {
        long now = clock.instant().getEpochSecond();
        // Subtract a day to allow for clock skew.
        return target.store().longestLock()
                .map(longest -> Instant.ofEpochSecond(now - now % EXTENSION_STEP.toSeconds())
                        .plus(longest.minusDays(1)))
                .orElse(Instant.MAX);
    }

    /**
     * Makes sure that the object is locked until this instant, or until the {@link #latestLockDate} if that is earlier.
     */
    Outcome lock(Target target, ExactRef ref, Instant wanted) throws CloudException {
        Instant until = Collections.min(List.of(wanted, latestLockDate(target)));
        long name = UUID.nameUUIDFromBytes((target.fingerprint() + ref).getBytes(UTF_8)).getLeastSignificantBits();
        if (until.isBefore(clock.instant().plus(MIN_LOCK_DURATION))
                || lockEndByDigest.getOrDefault(name, Long.MIN_VALUE) >= until.toEpochMilli()) {
            return Outcome.UNCHANGED;
        }
        boolean changed;
        try {
            changed = target.store().retain(ref, until);
        } catch (CloudException.NotFound _) {
            return Outcome.GONE;
        }
        if (lockEndByDigest.size() < MAX_CACHED_LOCKS || lockEndByDigest.containsKey(name)) {
            lockEndByDigest.merge(name, until.toEpochMilli(), Math::max);
            return Outcome.NEW;
        }
        return changed ? Outcome.NEW : Outcome.UNCHANGED;
    }

    void evictExpired() {
        long now = clock.millis();
        lockEndByDigest.values().removeIf(until -> until < now);
    }
}
