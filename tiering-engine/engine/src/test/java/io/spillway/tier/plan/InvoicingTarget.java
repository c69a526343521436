package io.spillway.tier.plan;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.DoubleAdder;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.MeteredCloudStore;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.memory.InMemoryCloudStore;
import io.spillway.policy.forecast.Traffic;
import io.spillway.tier.node.TestClock;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.targets.BilledCalls;

/** A bucket in memory that writes its invoice, at the list prices of S3 in us-east-1. Its egress is within the free allowance. */
final class InvoicingTarget extends ForwardingCloudStore {
    private static final double GIB = 1 << 30;
    static final Prices STANDARD = new Prices("STANDARD", 0.023, 0.005, 0.0004, 0, 0, 0);
    static final Prices INFREQUENT = new Prices("STANDARD_IA", 0.0125, 0.01, 0.001, 0.01, 30, 128 << 10);

    private final TestClock clock;
    private final Prices packs;
    private final Map<CloudKey, Kept> objects = new ConcurrentHashMap<>();
    /** What requests for packs cost more than others. */
    private final DoubleAdder surcharge = new DoubleAdder();
    private final MeteredCloudStore meters = new MeteredCloudStore(this);
    private Traffic before = Traffic.NONE;

    record Prices(String storageClass, double storage, double put, double get, double retrieval, int leastDays,
            long leastSize) {}

    private record Kept(Prices prices, long length, Instant from, Instant until) {
        double days(Instant begin, Instant end, int least) {
            Instant paid = Collections.max(List.of(until, from.plus(Duration.ofDays(least))));
            return Math.max(0,
                    Duration.between(Collections.max(List.of(begin, from)), Collections.min(List.of(end, paid)))
                            .toSeconds() / 86_400.0);
        }
    }

    InvoicingTarget(TestClock clock, Prices packs) {
        super(new InMemoryCloudStore(TargetCapabilities.Versions.NONE, Set.of(PutCondition.Kind.values()), clock));
        this.clock = clock;
        this.packs = packs;
    }

    CloudStore store() {
        return meters;
    }

    void beginInvoice() {
        before = BilledCalls.of(meters);
    }

    Traffic counted(Instant from, Instant until) {
        return BilledCalls.of(meters).plus(before.times(-1))
                .withByteDays(
                        objects.values().stream().mapToDouble(kept -> kept.length * kept.days(from, until, 0)).sum());
    }

    double invoice(ZonedDateTime from, int months) {
        Traffic all = BilledCalls.of(meters).plus(before.times(-1));
        double sum = surcharge.sum()
                + ((all.uploads() + all.listings()) * STANDARD.put + all.reads() * STANDARD.get) / 1000
                + all.egress() / GIB * packs.retrieval;
        for (int month = 0; month < months; month++) {
            Instant begin = from.plusMonths(month).toInstant();
            Instant end = from.plusMonths(month + 1L).toInstant();
            sum += objects.values().stream()
                    .mapToDouble(kept -> Math.max(kept.length, kept.prices.leastSize) / GIB * kept.prices.storage
                            * kept.days(begin, end, kept.prices.leastDays))
                    .sum() / Duration.between(begin, end).toDays();
        }
        return sum;
    }

    private Prices pricesOf(CloudKey key) {
        return PackName.of(key).isPresent() ? packs : STANDARD;
    }

    private CloudRef read(CloudRef ref) {
        surcharge.add((pricesOf(ref.key()).get - STANDARD.get) / 1000);
        return ref;
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        // Backups are named after their millisecond.
        clock.advance(Duration.ofMillis(1));
        surcharge.add((pricesOf(key).put - STANDARD.put) / 1000);
        objects.put(key, new Kept(pricesOf(key), source.length(), clock.instant(), Instant.MAX));
        return super.put(key, source, condition, journal);
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        refs.forEach(ref -> objects.computeIfPresent(ref.key(),
                (_, kept) -> new Kept(kept.prices, kept.length, kept.from, clock.instant())));
        return super.delete(refs);
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        return super.open(read(ref), range);
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return super.stat(read(ref));
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return super.recorded(read(ref));
    }
}
