package io.spillway.cloud.api.probe;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;

/**
 * Gives up on a call that takes too long, and asks nothing more then. Nothing ends a read of a mount that hangs, so each call has a
 * thread of its own, and one that was given up may go on there.
 */
final class TimeLimitedCloudStore extends ForwardingCloudStore {
    private final Patience patience;
    private volatile boolean silent;

    /** How long a call may take. */
    interface Patience {
        /** A step is a small request or two. A target that takes longer would hold up every read. */
        Duration LIMIT = Duration.ofSeconds(30);
        Patience USUAL = call -> call.join(LIMIT);

        /** Waits, and answers whether the call is over. */
        boolean awaits(Thread call) throws InterruptedException;
    }

    TimeLimitedCloudStore(CloudStore store, Patience patience) {
        super(store);
        this.patience = patience;
    }

    /** Whether a call got no answer. */
    boolean isSilent() {
        return silent;
    }

    private <T> T limited(Callable<T> call) throws CloudException {
        if (silent) {
            throw unavailable("the target is asked nothing more, since it did not answer before");
        }
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = Thread.ofPlatform().daemon().name("target-probe").start(task);
        try {
            if (patience.awaits(thread)) {
                return task.get();
            }
            silent = true;
            thread.interrupt();
            throw unavailable("no answer came within " + Patience.LIMIT.toSeconds() + " seconds");
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case CloudException fault -> throw fault;
                case RuntimeException defect -> throw defect;
                case Error defect -> throw defect;
                case null, default -> throw new IllegalStateException(e);
            }
        } catch (InterruptedException _) {
            silent = true;
            Thread.currentThread().interrupt();
            throw unavailable("the probe was ended");
        }
    }

    private static CloudException unavailable(String message) {
        return new CloudException.Unavailable(message, Patience.LIMIT);
    }

    @Override
    public TargetCapabilities capabilities() throws CloudException {
        return limited(super::capabilities);
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        return limited(super::inspect);
    }

    /** The bytes come within the same time: they are few, and in memory when this answers. */
    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        return limited(() -> {
            try (CloudContent content = super.open(ref, range)) {
                ByteBuffer bytes = ByteBuffer.allocate(TargetProbe.BYTES);
                while (bytes.hasRemaining() && content.read(bytes) >= 0) {
                    // Until its end.
                }
                return new Fetched(bytes.flip());
            }
        });
    }

    private record Fetched(ByteBuffer bytes) implements CloudContent {
        @Override
        public long length() {
            return bytes.limit();
        }

        @Override
        public int read(ByteBuffer target) {
            int length = Math.min(bytes.remaining(), target.remaining());
            target.put(bytes.slice(bytes.position(), length));
            bytes.position(bytes.position() + length);
            return length == 0 ? -1 : length;
        }

        @Override
        public void close() {
            // The target's own content is closed.
        }
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        return limited(() -> super.stat(ref));
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        return limited(() -> super.recorded(ref));
    }

    @Override
    public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
        return limited(() -> super.list(prefix, after, limit));
    }

    @Override
    public UploadListing uploads(String prefix, ListCursor after, int limit) throws CloudException {
        return limited(() -> super.uploads(prefix, after, limit));
    }

    /** An object may still come to stand after this gave up. */
    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException {
        try {
            return limited(() -> super.put(key, source, condition, journal));
        } catch (CloudException.Unavailable e) {
            if (silent) {
                throw new CloudException.OutcomeUnknown(e.getMessage(), e);
            }
            throw e;
        }
    }

    @Override
    public List<Removal> delete(List<ExactRef> refs) throws CloudException {
        return limited(() -> super.delete(refs));
    }

    @Override
    public void cancel(UploadId upload) throws CloudException {
        Boolean _ = limited(() -> {
            super.cancel(upload);
            return true;
        });
    }
}
