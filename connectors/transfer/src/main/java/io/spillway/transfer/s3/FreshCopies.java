package io.spillway.transfer.s3;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.Tags;

/**
 * Knows the copies that need no second request. The answer that brought their bytes also brought their headers, and
 * showed no tags or lock. Other headers come only with a new version, which the comparison's listing shows.
 * It is thread-safe.
 */
final class FreshCopies {
    /** Tags can be added at the source without a new version, so an older answer is asked for again. */
    private static final Duration MAX_AGE = Duration.ofSeconds(30);
    /** With more exceptions than this, which take about 10 MB, every copy gets its second request. */
    private static final int MAX_RECHECKS = 100_000;

    private final InstantSource clock;
    private final Set<ObjectKey> rechecks = ConcurrentHashMap.newKeySet();
    private volatile Instant since = Instant.MAX;
    private volatile boolean expectsEncryption;

    FreshCopies(InstantSource clock) {
        this.clock = clock;
    }

    /** Begins a copy that will see every key. */
    void begin() {
        since = clock.instant();
    }

    /** Makes the comparison ask the source about all versions of a key. */
    void recheck(ObjectKey key) {
        if (rechecks.size() < MAX_RECHECKS) {
            rechecks.add(key);
        } else {
            since = Instant.MAX;
        }
    }

    /** Makes the comparison ask the source about the copies that are not encrypted. */
    void recheckUnencrypted() {
        expectsEncryption = true;
    }

    boolean contains(ObjectStat copy) {
        Instant written = copy.version().writtenAt();
        return written.isAfter(since) && written.plus(MAX_AGE).isAfter(clock.instant()) && copy.tags().equals(Tags.NONE)
                && (!expectsEncryption || Envelope.isIn(copy.attributes())) && !rechecks.contains(copy.ref().key());
    }
}
