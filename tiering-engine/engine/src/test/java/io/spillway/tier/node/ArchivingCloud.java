package io.spillway.tier.node;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.tier.pack.PackName;

/** A target whose packs are in an archive class: they are read only once restored, which takes its time. */
public final class ArchivingCloud implements UnaryOperator<CloudStore> {
    private final TestClock clock;
    private final Duration takes;
    private final Map<CloudKey, Copy> copies = new ConcurrentHashMap<>();
    private final List<CloudKey> requests = new ArrayList<>();
    private final AtomicInteger polls = new AtomicInteger();
    private final Set<CloudKey> polledAfterRequest = ConcurrentHashMap.newKeySet();

    private final AtomicInteger expiries = new AtomicInteger();

    private record Copy(Instant from, Instant until) {}

    public ArchivingCloud(TestClock clock, Duration takes) {
        this.clock = clock;
        this.takes = takes;
    }

    /** What was asked to be restored, as often as it was. */
    public synchronized List<CloudKey> requests() {
        return List.copyOf(requests);
    }

    /** How often somebody has asked whether an object can be read. */
    public int polls() {
        return polls.get();
    }

    /** How often the target was told to remove ended copies. */
    public int expiries() {
        return expiries.get();
    }

    /** Moves request restores in the background. Waits for the first poll of each, by which the engine has recorded it. */
    public void awaitRequests(int count) throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (polledAfterRequest.size() < count && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    private synchronized void requested(CloudKey key, int days) {
        requests.add(key);
        Instant now = clock.instant();
        Copy before = copies.get(key);
        Instant from = before != null && before.until().isAfter(now) ? before.from() : now.plus(takes);
        copies.put(key, new Copy(from, now.plus(takes).plus(Duration.ofDays(days))));
    }

    @Override
    public CloudStore apply(CloudStore store) {
        return new ForwardingCloudStore(store) {
            @Override
            public TargetCapabilities capabilities() throws CloudException {
                TargetCapabilities own = super.capabilities();
                return new TargetCapabilities(own.versions(), own.conditions(),
                        new TargetCapabilities.Evidence(own.evidence().small(), own.evidence().large(),
                                TargetCapabilities.StatEvidence.STORED),
                        own.parts(), own.maxObjectBytes(), TargetCapabilities.Archives.RESTORED_FIRST, own.locks());
            }

            @Override
            public void expireRestores() {
                expiries.incrementAndGet();
            }

            @Override
            public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
                if (!(readable(ref.key()) instanceof Readable.Always
                        || readable(ref.key()) instanceof Readable.Until)) {
                    throw new CloudException.Archived("reading " + ref.key());
                }
                return super.open(ref, range);
            }

            @Override
            public Readable readable(ExactRef ref) throws CloudException {
                polls.incrementAndGet();
                if (copies.containsKey(ref.key())) {
                    polledAfterRequest.add(ref.key());
                }
                stat(ref.ref());
                return readable(ref.key());
            }

            private Readable readable(CloudKey key) {
                Copy copy = copies.get(key);
                Instant now = clock.instant();
                if (PackName.of(key).isEmpty()) {
                    return new Readable.Always();
                }
                if (copy == null || !copy.until().isAfter(now)) {
                    return new Readable.Archived();
                }
                return copy.from().isAfter(now) ? new Readable.Soon() : new Readable.Until(copy.until());
            }

            @Override
            public void restore(ExactRef ref, int days, Speed speed) throws CloudException {
                stat(ref.ref());
                requested(ref.key(), days);
            }
        };
    }
}
