package io.spillway.tier.node;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.MeteredCloudStore.CloudOperation;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.fault.Fault;
import io.spillway.cloud.api.fault.FaultRule;
import io.spillway.cloud.api.fault.FaultyCloudStore;
import io.spillway.line.Line;

/** A target before which a test puts faults; with none it is the target itself. */
public final class FaultyCloud implements CloudStore {
    private final CloudStore store;
    private volatile PutFault put = CloudStore::put;
    private volatile OpenFault open = CloudStore::open;
    private volatile StatFault stat = CloudStore::stat;
    private volatile StatFault recorded = CloudStore::recorded;
    private volatile DeleteFault delete = CloudStore::delete;
    private volatile RoomFault room = CloudStore::room;

    /** What becomes of a put. */
    @FunctionalInterface
    public interface PutFault {
        StoredObject put(CloudStore store, CloudKey key, CloudSource source, PutCondition condition,
                UploadJournal journal) throws CloudException, IOException;
    }

    /** What becomes of a read. */
    @FunctionalInterface
    public interface OpenFault {
        CloudContent open(CloudStore store, CloudRef ref, ReadRange range) throws CloudException;
    }

    /** What becomes of a stat. */
    @FunctionalInterface
    public interface StatFault {
        StoredObject stat(CloudStore store, CloudRef ref) throws CloudException;
    }

    /** What becomes of a removal. */
    @FunctionalInterface
    public interface DeleteFault {
        List<Removal> delete(CloudStore store, List<ExactRef> refs) throws CloudException;
    }

    /** How much is said to fit. */
    @FunctionalInterface
    public interface RoomFault {
        Optional<Room> of(CloudStore store) throws CloudException;
    }

    FaultyCloud(CloudStore store) {
        this.store = store;
    }

    /** Faults of all stores that this decorates; a node makes one for the engine and one for its reads. */
    public static final class Faults implements UnaryOperator<CloudStore> {
        private volatile PutFault put = CloudStore::put;
        private volatile OpenFault open = CloudStore::open;
        private volatile StatFault stat = CloudStore::stat;
        private volatile StatFault recorded = CloudStore::recorded;
        private volatile DeleteFault delete = CloudStore::delete;
        private volatile RoomFault room = CloudStore::room;

        @Override
        public CloudStore apply(CloudStore store) {
            var faulty = new FaultyCloud(store);
            faulty.put = (s, key, source, condition, journal) -> put.put(s, key, source, condition, journal);
            faulty.open = (s, ref, range) -> open.open(s, ref, range);
            faulty.stat = (s, ref) -> stat.stat(s, ref);
            faulty.recorded = (s, ref) -> recorded.stat(s, ref);
            faulty.delete = (s, refs) -> delete.delete(s, refs);
            faulty.room = s -> room.of(s);
            return faulty;
        }

        public void onPut(PutFault fault) {
            put = fault;
        }

        /** The fault befalls one put; the next ones go well. */
        public void onNextPut(PutFault fault) {
            put = (s, key, source, condition, journal) -> {
                put = CloudStore::put;
                return fault.put(s, key, source, condition, journal);
            };
        }

        public void onOpen(OpenFault fault) {
            open = fault;
        }

        /** The object keeps its length and checksum, and reads of it get headers but no body, as LocalStack answers them. */
        public void empty(String key) {
            FaultRule noBody = FaultRule.onEvery(CloudOperation.OPEN, new Fault.CutBody(0));
            open = (s, ref, range) -> (key.endsWith(ref.key().value()) ? new FaultyCloudStore(s, noBody) : s).open(ref,
                    range);
        }

        public void onStat(StatFault fault) {
            stat = fault;
        }

        public void onRecorded(StatFault fault) {
            recorded = fault;
        }

        public void onDelete(DeleteFault fault) {
            delete = fault;
        }

        public void onRoom(RoomFault fault) {
            room = fault;
        }

        public void none() {
            put = CloudStore::put;
            open = CloudStore::open;
            stat = CloudStore::stat;
            recorded = CloudStore::recorded;
            delete = CloudStore::delete;
            room = CloudStore::room;
        }
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        return put.put(store, key, source, condition, journal);
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        return open.open(store, ref, range);
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return stat.stat(store, ref);
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return recorded.stat(store, ref);
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return store.list(prefix, after, limit);
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        return store.uploads(prefix, after, limit);
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        return delete.delete(store, refs);
    }

    @Override
    public void cancel(UploadId upload) throws CloudException {
        store.cancel(upload);
    }

    @Override
    public Readable readable(ExactRef ref) throws CloudException {
        return store.readable(ref);
    }

    @Override
    public void restore(ExactRef ref, int days, Speed speed) throws CloudException {
        store.restore(ref, days, speed);
    }

    @Override
    public Optional<Line> line() {
        return store.line();
    }

    @Override
    public TargetIdentity identity() {
        return store.identity();
    }

    @Override
    public TargetCapabilities capabilities() throws CloudException {
        return store.capabilities();
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        return store.inspect();
    }

    @Override
    public Optional<Room> room() throws CloudException {
        return room.of(store);
    }

    @Override
    public void close() {
        store.close();
    }
}
