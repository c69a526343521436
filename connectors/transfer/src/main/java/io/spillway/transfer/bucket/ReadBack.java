package io.spillway.transfer.bucket;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.SystemPrincipal;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Option;

/**
 * Reads objects that an import finds unchanged, because equal metadata does not show that their bytes still exist. It
 * reads all of them for {@link Option#CHECKSUM}, and otherwise a sample that differs from job to job.
 */
public final class ReadBack {
    /** A sample of this size finds damage to a tenth of the objects in 29 of 30 runs, and costs 8 MiB at most. */
    private static final int SAMPLE_OBJECTS = 32;
    private static final int SAMPLE_BYTES = ObjectContent.PREFERRED_BUFFER;
    private static final RequestContext CONTEXT = new RequestContext(new SystemPrincipal("transfer"), "transfer",
            Instant.MAX);

    private final ObjectStore store;
    private final BatchReads reads;
    private final ContainerName bucket;
    private final boolean readsAll;
    private final String job;
    private final long unchanged;
    private final Throttle throttle;
    private final AtomicInteger sampled = new AtomicInteger();

    /** @param unchanged how many unchanged objects the plan has counted */
    public ReadBack(ObjectStore store, BatchReads reads, TransferRequest request, String job, long unchanged,
            Throttle throttle) {
        this.store = store;
        this.reads = reads;
        this.bucket = request.bucket();
        this.readsAll = request.has(Option.CHECKSUM);
        this.job = job;
        this.unchanged = unchanged;
        this.throttle = throttle;
    }

    /** Returns the small objects that one request for each pack shows to be intact. A sample reads none this way. */
    public Set<VersionId> findIntactInPacks(List<ObjectStat> objects) {
        Set<VersionId> intact = new HashSet<>();
        try {
            List<Optional<ObjectContent>> contents = readsAll ? reads.fetchFromTargets(bucket, objects) : List.of();
            for (int i = 0; i < contents.size(); i++) {
                if (contents.get(i).isPresent()) {
                    contents.get(i).get().close();
                    intact.add(objects.get(i).version());
                }
            }
        } catch (ObjectStoreException _) {
            // Each object is then read alone, which counts its failure.
        }
        return intact;
    }

    /** Returns whether an object is read back among so many unchanged ones. If it is not, it is not among more. */
    public boolean isSampled(ObjectStat object, long among) {
        return readsAll || newRandom(object).nextDouble() * among < SAMPLE_OBJECTS;
    }

    private SplittableRandom newRandom(ObjectStat object) {
        return new SplittableRandom(31L * job.hashCode() + object.version().hashCode());
    }

    /**
     * Reads an unchanged object back if it is its turn, and counts the result.
     *
     * @param size what the object adds to {@link Count#UNCHANGED}
     */
    public boolean isDamaged(ObjectStat object, long size, Tally tally) {
        if (size == 0) {
            return false;
        }
        if (ObjectStat.isArchive(object.storageClass())) {
            tally.add(Count.IN_ARCHIVE, size);
            return false;
        }
        // The first object is always read, so that a sample is never empty.
        if (sampled.get() > 0 && !isSampled(object, unchanged)) {
            return false;
        }
        sampled.incrementAndGet();
        ByteRange range = readsAll || object.size() <= SAMPLE_BYTES
                ? new ByteRange(0, object.size())
                : new ByteRange(newRandom(object).split().nextLong(object.size() / SAMPLE_BYTES) * SAMPLE_BYTES,
                        SAMPLE_BYTES);
        try {
            read(object, range);
            tally.add(Count.READ_BACK, size - (object.size() - range.length()));
            return false;
        } catch (ObjectStoreException.Damaged _) {
            tally.add(Count.DAMAGED, size);
            return true;
        } catch (ObjectStoreException | IOException _) {
            throttle.throwIfStopped();
            tally.add(Count.NOT_READ_BACK, size);
            return false;
        }
    }

    /** The target is asked first, since the read cache would hide damage there. */
    private void read(ObjectStat object, ByteRange range) throws ObjectStoreException, IOException {
        try (ObjectContent remote = reads.openInTarget(bucket, object)) {
            drain(remote, range);
        } catch (ObjectStoreException.NoSuchVersion | ObjectStoreException.Archived _) {
            try (ObjectContent local = store.get(CONTEXT, object.ref().atVersion(object.version()))) {
                drain(local, range);
            }
        }
    }

    private void drain(ObjectContent content, ByteRange range) throws ObjectStoreException, IOException {
        content.select(range);
        content.verify(throttle::throwIfStopped);
    }
}
