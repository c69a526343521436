package io.spillway.cloud.api;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.UploadJournal.UploadId;

/** Counts calls, failures and bytes. */
public final class MeteredCloudStore extends ForwardingCloudStore {
    private record Meter(LongAdder made, LongAdder failed, LongAdder bytes) {}

    /** A call to the target. Only a put throws the additional exception, from its journal or source. */
    private interface Call<T, E extends Exception> {
        T make() throws CloudException, E;
    }

    private final Map<CloudOperation, Meter> meters = new EnumMap<>(CloudOperation.class);
    private final CloudStore unmetered;
    private final boolean probing;
    private final LongAdder parts;

    public MeteredCloudStore(CloudStore store) {
        this(store, /* probing= */ false, new LongAdder());
    }

    private MeteredCloudStore(CloudStore store, boolean probing, LongAdder parts) {
        super(store);
        this.parts = parts;
        this.unmetered = store;
        this.probing = probing;
        for (CloudOperation operation : CloudOperation.values()) {
            meters.put(operation, new Meter(new LongAdder(), new LongAdder(), new LongAdder()));
        }
    }

    /** Wraps a reopened store of the same target, continuing these counters. */
    public MeteredCloudStore over(CloudStore store) {
        MeteredCloudStore next = new MeteredCloudStore(store, /* probing= */ false, parts);
        next.meters.putAll(meters);
        return next;
    }

    /**
     * Shares these counts, but omits the failures that a probe provokes: missing keys, unmet conditions and broken
     * sources.
     */
    public CloudStore forProbe() {
        MeteredCloudStore view = new MeteredCloudStore(unmetered, /* probing= */ true, parts);
        view.meters.putAll(meters);
        return view;
    }

    /** Returns the current counts, including calls in progress. */
    public CloudUsage usage() {
        Map<CloudOperation, CloudUsage.Calls> calls = new EnumMap<>(CloudOperation.class);
        meters.forEach((operation, meter) -> calls.put(operation,
                new CloudUsage.Calls(meter.made().sum(), meter.failed().sum(), meter.bytes().sum())));
        return new CloudUsage(calls);
    }

    /** Returns the number of extra requests of multipart uploads, assuming the default part size. */
    public long parts() {
        return parts.sum();
    }

    private Meter meter(CloudOperation operation) {
        return Objects.requireNonNull(meters.get(operation));
    }

    private <T, E extends Exception> T count(CloudOperation operation, Call<T, E> call) throws CloudException, E {
        Meter meter = meter(operation);
        meter.made().increment();
        try {
            return call.make();
        } catch (Exception e) {
            boolean provoked = probing && (e instanceof CloudException.NotFound
                    || e instanceof CloudException.PreconditionFailed || e instanceof IOException);
            if (!provoked) {
                meter.failed().increment();
            }
            throw e;
        }
    }

    @Override
    public TargetCapabilities capabilities() throws CloudException {
        return count(CloudOperation.CAPABILITIES, super::capabilities);
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        return count(CloudOperation.INSPECT, super::inspect);
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        return new MeteredContent(count(CloudOperation.OPEN, () -> super.open(ref, range)),
                meter(CloudOperation.OPEN));
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return count(CloudOperation.STAT, () -> super.stat(ref));
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return count(CloudOperation.STAT, () -> super.recorded(ref));
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return count(CloudOperation.LIST, () -> super.list(prefix, after, limit));
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        return count(CloudOperation.UPLOADS, () -> super.uploads(prefix, after, limit));
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        StoredObject stored = this.<StoredObject, IOException>count(CloudOperation.PUT,
                () -> super.put(key, source, condition, journal));
        meter(CloudOperation.PUT).bytes().add(stored.length());
        parts.add(stored.length() < MULTIPART_THRESHOLD ? 0 : 1 + Math.ceilDiv(stored.length(), PART_SIZE));
        return stored;
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        return count(CloudOperation.DELETE, () -> super.delete(refs));
    }

    @Override
    public void cancel(UploadId upload) throws CloudException {
        count(CloudOperation.CANCEL, () -> {
            super.cancel(upload);
            return upload;
        });
    }

    @Override
    public Readable readable(ExactRef ref) throws CloudException {
        return count(CloudOperation.STAT, () -> super.readable(ref));
    }

    @Override
    public void restore(ExactRef ref, int days, Speed speed) throws CloudException {
        count(CloudOperation.RESTORE, () -> {
            super.restore(ref, days, speed);
            return ref;
        });
    }

    @Override
    public ObjectLockSupport objectLock() throws CloudException {
        return count(CloudOperation.INSPECT, super::objectLock);
    }

    @Override
    public boolean retain(ExactRef ref, Instant until) throws CloudException {
        return count(CloudOperation.RETAIN, () -> super.retain(ref, until));
    }

    private record MeteredContent(CloudContent content, Meter meter) implements CloudContent {
        @Override
        public long length() {
            return content.length();
        }

        @Override
        public int read(ByteBuffer target) throws CloudException {
            try {
                int read = content.read(target);
                meter.bytes().add(Math.max(0, read));
                return read;
            } catch (CloudException e) {
                meter.failed().increment();
                throw e;
            }
        }

        @Override
        public void close() {
            content.close();
        }
    }

    /** The call counts of every operation since the target was opened. */
    public record CloudUsage(Map<CloudOperation, Calls> calls) {
        public CloudUsage {
            calls = Map.copyOf(calls);
        }

        /**
         * The counts of one operation.
         *
         * @param made all calls; one call may need several requests
         * @param failed the calls that failed
         * @param bytes payload bytes read or stored, without protocol overhead
         */
        public record Calls(long made, long failed, long bytes) {}

        public Calls of(CloudOperation operation) {
            return calls.getOrDefault(operation, new Calls(0, 0, 0));
        }
    }

    /** The kinds of call to a target, for metrics and fault injection. */
    public enum CloudOperation {
        OPEN, STAT, LIST, UPLOADS, PUT, DELETE, CANCEL, RESTORE, CAPABILITIES, INSPECT, RETAIN
    }
}
