package io.spillway.transfer.bucket;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.encryption.BucketEncryption;
import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;

/**
 * Writes an import's objects on behalf of the bucket's account, so that its quotas, events and site replication apply.
 */
public final class BucketWriter {
    /**
     * Bytes that pass the throttle before a write begins, so that small objects never sleep while they hold a buffer.
     */
    private static final long PREPAID_BYTES = 1 << 20;
    private static final long LARGE_OBJECT_BYTES = 8 << 20;
    /** Each stream can keep a core busy with MD5. More streams make a disk seek, and lose more work in a crash. */
    private static final int MAX_CONCURRENT_LARGE_WRITES = Hardware.detect().poolSize(4, 32, 128);

    private final ObjectStore store;
    private final ObjectImports imports;
    private final ContainerName name;
    private final RequestContext context;
    private final FreeSpace space;
    private final Throttle throttle;
    private final Instant created;
    private final boolean storesLocally;
    private final Wait externalWait;
    private final LargeWrites large = new LargeWrites(MAX_CONCURRENT_LARGE_WRITES);
    /** Limits concurrent medium-sized objects, so that a source is not opened long before it is read. */
    private final Semaphore streams;
    /** The job's share of the store's write buffers. */
    private final Semaphore buffers;

    /**
     * @param created when the job was created
     * @param writes how many objects are written at a time
     */
    public BucketWriter(ObjectStore store, ObjectImports imports, TransferRequest request, String job, Instant created,
            FreeSpace space,
            Throttle throttle, int writes) {
        this.streams = new Semaphore(writes, true);
        this.buffers = new Semaphore(writes, true);
        this.store = store;
        this.imports = imports;
        this.name = request.bucket();
        this.context = new RequestContext(
                new AccountPrincipal(request.account(), ObjectImports.ACCESS_KEY, KeyRights.ALL), job,
                Instant.MAX);
        this.space = space;
        this.throttle = throttle;
        this.created = created;
        this.storesLocally = request.offload().isEmpty();
        this.externalWait = request.externalWait();
    }

    public ContainerName name() {
        return name;
    }

    public void createIfAbsent() throws ObjectStoreException {
        try {
            store.statContainer(context, name);
        } catch (ObjectStoreException.NoSuchContainer _) {
            try {
                store.createContainer(context, name, Optional.empty());
            } catch (ObjectStoreException.ContainerExists e) {
                if (!e.byCaller()) {
                    throw e;
                }
            }
        }
    }

    public void enableVersioning() throws ObjectStoreException {
        store.setVersioning(context, name, Versioning.ENABLED);
    }

    public void enableLocks() throws ObjectStoreException {
        store.setObjectLock(context, name, ObjectLock.Settings.NO_DEFAULT_RETENTION);
    }

    /** Why an object of this size can never be stored; empty if it can. */
    public Optional<String> tooLargeReason(long size) {
        if (size <= LARGE_OBJECT_BYTES) {
            return Optional.empty();
        }
        if (size > SourceHistory.MAX_BYTES) {
            return Optional.of("an object has at most 5 TiB");
        }
        return storesLocally && size > space.maxObjectBytes()
                ? Optional.of("it is larger than the local disks")
                : Optional.empty();
    }

    /** Whether this job wrote a version, before a crash took it back to its last checkpoint. */
    public boolean isWrittenByThisJob(ObjectStat stat) {
        return stat.version().writtenAt().isAfter(created);
    }

    /** Waits until an object of this size may be written. The source is to be opened only afterwards. */
    public Write begin(long size) throws TransferException.NoSpace {
        return begin(size, size);
    }

    /** @param localBytes the part of the size that the local disks store */
    public Write begin(long size, long localBytes) throws TransferException.NoSpace {
        Write write = new Write(size, localBytes);
        try {
            space.reserve(localBytes);
            write.admitted = true;
            throttle.throttleAndCount(Math.min(size, PREPAID_BYTES));
            return write;
        } catch (TransferException.NoSpace | RuntimeException e) {
            write.close();
            throw e;
        }
    }

    public ObjectImports.Batch beginBatch() throws ObjectStoreException {
        return imports.beginBatch(context, name);
    }

    ObjectImports.Batch beginPack(DirectPack pack) throws ObjectStoreException {
        return imports.beginPack(context, name, pack);
    }

    public void putMarker(ObjectKey key, Instant modified, WriteCondition condition) throws ObjectStoreException {
        imports.importMarker(context, name, key, modified, condition);
    }

    public void noteRead(ObjectStat object, Instant at) throws ObjectStoreException {
        imports.importRead(context, object.ref(), at);
    }

    public void noteChangeTime(ObjectStat object, String time) throws ObjectStoreException {
        imports.importChangeTime(context, object.ref(), time);
    }

    public void tag(ObjectRef ref, Tags tags) throws ObjectStoreException {
        store.setTags(context, ref, tags);
    }

    /** Changes an object's lock, without ever bypassing an active retention. */
    public void lock(ObjectRef ref, ObjectLock.Change change) throws ObjectStoreException {
        store.changeLock(context, ref, change, ObjectLock.Bypass.NONE);
    }

    static void acquirePermit(Semaphore permits) {
        try (var _ = Work.waitFor(Wait.QUEUE)) {
            permits.acquireUninterruptibly();
        }
    }

    /** The permission to write one object. */
    public final class Write implements AutoCloseable {
        private final long size;
        private final long localBytes;
        private final Optional<LargeWrites.Permit> largePermit;
        private boolean admitted;
        private RequestContext putContext = context;

        private Write(long size, long localBytes) {
            this.localBytes = localBytes;
            this.size = size;
            largePermit = size > LARGE_OBJECT_BYTES ? Optional.of(large.acquire()) : Optional.empty();
            if (largePermit.isEmpty() && size > PREPAID_BYTES) {
                acquirePermit(streams);
            }
        }

        /** Has {@link #put} or {@link #add} encrypt the object: by the bucket's default, or else with SSE-S3. */
        public void encrypt() throws ObjectStoreException {
            if (store.setting(context, name, BucketEncryption.KIND).map(BucketEncryption::parse)
                    .flatMap(BucketEncryption::byDefault).isEmpty()) {
                putContext = context
                        .with(new Encryption.Request(Optional.of(Encryption.S3), Optional.empty(), Optional.empty()));
            }
        }

        public ObjectStat put(PutRequest request, SourceHistory history, ObjectSource source)
                throws ObjectStoreException, IOException {
            acquirePermit(buffers);
            try (var _ = Work.waitFor(Wait.DISK)) {
                return imports.importObject(putContext, request, history, throttled(source));
            } finally {
                buffers.release();
            }
        }

        void putRemote(PutRequest request, SourceHistory history, ObjectSource source, DirectObject.Content again,
                DirectObject target) throws ObjectStoreException, IOException {
            try (var _ = Work.waitFor(Wait.LINE)) {
                imports.importRemote(context, request, history, throttled(source), again, afterFirstRead(target));
            } catch (IOException e) {
                throttle.throwIfStopped();
                throw e;
            }
        }

        /** Returns a view of the target that passes this write's place on when the upload begins. */
        private DirectObject afterFirstRead(DirectObject target) {
            return new DirectObject() {
                @Override
                public DirectPack.Uploaded upload(ObjectKey key, VersionId version, List<Extent> metachunks,
                        Content content) throws ObjectStoreException, IOException {
                    largePermit.ifPresent(LargeWrites.Permit::beginUpload);
                    return target.upload(key, version, metachunks, content);
                }

                @Override
                public void close() {
                    target.close();
                }
            };
        }

        /** Writes the body, and leaves the commit to the batch. */
        public void add(ObjectImports.Batch batch, PutRequest request, SourceHistory history, ObjectSource source)
                throws ObjectStoreException, IOException {
            acquirePermit(buffers);
            try (var _ = Work.waitFor(Wait.DISK)) {
                batch.add(putContext, request, history, throttled(source));
            } finally {
                buffers.release();
            }
        }

        private ObjectSource throttled(ObjectSource source) {
            return new ObjectSource() {
                private long credit = Math.min(size, PREPAID_BYTES);

                @Override
                public OptionalLong length() {
                    return source.length();
                }

                @Override
                public int read(ByteBuffer target) throws IOException {
                    int read;
                    try (var _ = Work.waitFor(externalWait)) {
                        read = source.read(target);
                    }
                    if (read > 0) {
                        throttle.throttleAndCount(Math.max(0, read - credit));
                        credit = Math.max(0, credit - read);
                    }
                    return read;
                }

                @Override
                public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
                    return source.expectedChecksums();
                }
            };
        }

        @Override
        public void close() {
            if (admitted) {
                space.finishWrite(localBytes);
            }
            largePermit.ifPresent(LargeWrites.Permit::release);
            if (largePermit.isEmpty() && size > PREPAID_BYTES) {
                streams.release();
            }
        }
    }
}
