package io.spillway.replication.stream;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.line.meter.TransferId;
import io.spillway.line.meter.TransferMeter;
import io.spillway.line.meter.TransferMeters;
import io.spillway.line.meter.Work;

/** Measures the object data that goes to the other site, and estimates how much is left. */
final class SyncMeter {
    private static final Duration ESTIMATE_EVERY = Duration.ofSeconds(1);

    private final TransferId id;
    private final SiteDirectory directory;
    private final AtomicLong pending = new AtomicLong();
    /** The bytes that were queued and have not failed, of each bucket in its first sync. */
    private final Map<ContainerRef, Long> queuedBytes = new ConcurrentHashMap<>();
    private final Map<ContainerRef, Long> sizes = new HashMap<>();
    private long estimated = System.nanoTime();

    SyncMeter(NamespaceName namespace, SiteDirectory directory) {
        this.id = new TransferId(TransferId.Kind.SITE, namespace.prefix() + "secondary", "");
        this.directory = directory;
    }

    void recordQueued(ContainerRef bucket, long bytes, CompletableFuture<Boolean> arrived) {
        pending.addAndGet(bytes);
        queuedBytes.merge(bucket, bytes, Long::sum);
        var _ = arrived.thenAccept(isThere -> {
            pending.addAndGet(-bytes);
            queuedBytes.computeIfPresent(bucket, (_, sum) -> isThere ? sum : sum - bytes);
        });
    }

    Work begin(long bytes) {
        return TransferMeters.NODE.of(id).begin(Work.Point.COPY, bytes, 1);
    }

    /**
     * Updates the estimate of the remaining bytes. Not thread-safe.
     *
     * @param seeding the buckets in their initial sync
     */
    void estimate(Supplier<Set<ContainerRef>> seeding) {
        if (pending.get() == 0 || System.nanoTime() - estimated < ESTIMATE_EVERY.toNanos()) {
            return;
        }
        estimated = System.nanoTime();
        Set<ContainerRef> buckets = seeding.get();
        queuedBytes.keySet().retainAll(buckets);
        sizes.keySet().retainAll(buckets);
        long unseen = 0;
        for (ContainerRef bucket : buckets) {
            try {
                unseen += Math.max(0, size(bucket) - queuedBytes.getOrDefault(bucket, 0L));
            } catch (ObjectStoreException _) {
                // The bucket's sender reports the failure.
            }
        }
        TransferMeter meter = TransferMeters.NODE.of(id);
        meter.setRemainingBytes(unseen + pending.get() - meter.read().underWay());
    }

    private long size(ContainerRef bucket) throws ObjectStoreException {
        Long size = sizes.get(bucket);
        if (size == null) {
            var usage = directory.usage(bucket);
            size = usage.bytes() + usage.formerBytes();
            sizes.put(bucket, size);
        }
        return size;
    }
}
