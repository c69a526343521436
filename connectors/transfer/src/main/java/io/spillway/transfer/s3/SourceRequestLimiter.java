package io.spillway.transfer.s3;

import java.io.InterruptedIOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.line.Lane;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/** Limits an import's concurrent requests to what the network and the source can sustain. */
final class SourceRequestLimiter implements AutoCloseable {
    /**
     * Small objects and metadata are bound by round trips, and need no buffers, so there are more of them than of other
     * streams.
     */
    static final int MAX_REQUESTS = 2 * Lane.MAX_STREAMS;

    private final Lane downloads = new Lane(MAX_REQUESTS);
    private final Lane metadata = new Lane(MAX_REQUESTS);
    /** Reused, because the SDK searches the class path for an XML parser on each new thread. */
    private final ExecutorService threads = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("import-request-", 0).factory());
    private final Throttle throttle;
    /** Fails the queued requests too, each of which would otherwise wait for its own timeout. */
    private volatile @Nullable TransferException outage;

    interface Request<T> {
        T send() throws TransferException, ObjectFailure;
    }

    /** Sees throttling that the SDK's retries hide. */
    static final class ThrottlingObserver implements ExecutionInterceptor {
        @Override
        public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
            Lane.answered(context.httpResponse().statusCode());
        }
    }

    SourceRequestLimiter(Throttle throttle) {
        this.throttle = throttle;
    }

    Lane downloads() {
        return downloads;
    }

    /** Waits for a download slot. */
    Lane.Slot admit(long bytes) {
        return acquireSlot(downloads, bytes);
    }

    private static Lane.Slot acquireSlot(Lane lane, long bytes) {
        try {
            return lane.take(bytes);
        } catch (InterruptedIOException _) {
            throw new CancellationException("the transfer was stopped");
        }
    }

    /** Sends a metadata request once a slot is free. */
    <T> T sendMetadataRequest(Request<T> request) throws TransferException, ObjectFailure {
        try (Lane.Slot slot = acquireSlot(metadata, 0)) {
            T answer = send(slot, request);
            slot.succeeded();
            return answer;
        }
    }

    <T> T send(Lane.Slot slot, Request<T> request) throws TransferException, ObjectFailure {
        throttle.throwIfStopped();
        TransferException known = outage;
        if (known != null) {
            throw known;
        }
        try {
            return slot.call(request::send);
        } catch (TransferException e) {
            outage = e;
            throw e;
        } catch (Exception e) {
            throw rethrow(e);
        }
    }

    /** Starts a request in the background, and returns a handle that waits for its response. */
    <T> Request<T> sendInBackground(Request<T> request) {
        Future<T> answer = threads.submit(request::send);
        return () -> {
            try {
                return answer.get();
            } catch (ExecutionException e) {
                throw rethrow(e.getCause());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new CancellationException("the transfer was stopped");
            }
        };
    }

    private static RuntimeException rethrow(@Nullable Throwable cause) throws TransferException, ObjectFailure {
        return switch (cause) {
            case TransferException e -> throw e;
            case ObjectFailure e -> throw e;
            case RuntimeException e -> e;
            case null, default -> new IllegalStateException("a request to the source failed", cause);
        };
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
