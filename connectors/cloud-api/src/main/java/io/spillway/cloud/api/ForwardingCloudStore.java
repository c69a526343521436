package io.spillway.cloud.api;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.UploadJournal.UploadId;

/** Passes every call on unchanged; decorators extend it and change what they are named for. */
public abstract class ForwardingCloudStore extends ForwardingCloudReader implements CloudStore {
    private final CloudStore store;

    protected ForwardingCloudStore(CloudStore store) {
        super(store);
        this.store = store;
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
    public Optional<Room> room() throws CloudException {
        return store.room();
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        return store.inspect();
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        return store.put(key, source, condition, journal);
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        return store.delete(refs);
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
    public void expireRestores() throws CloudException {
        store.expireRestores();
    }

    @Override
    public ObjectLockSupport objectLock() throws CloudException {
        return store.objectLock();
    }

    @Override
    public Optional<Duration> longestLock() {
        return store.longestLock();
    }

    @Override
    public boolean retain(ExactRef ref, Instant until) throws CloudException {
        return store.retain(ref, until);
    }

    @Override
    public void close() {
        store.close();
    }
}
