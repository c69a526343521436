package io.spillway.cloud.api;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.line.Line;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.RateLimiter;
import io.spillway.line.pace.Ticker;

/**
 * Limits the request rate and bandwidth to a target, across all callers. An interrupt ends a wait, and the call
 * proceeds.
 */
public final class PacedCloudStore extends ForwardingCloudStore {
    /** Bodies are throttled in pieces of this size, so that no connection is idle for long. */
    private static final int PIECE_BYTES = 64 << 10;
    /**
     * Concurrent large uploads each get at least this many bytes per second, because targets time out slow requests.
     */
    private static final int LARGE_UPLOAD_BYTES = 1 << 20;
    /** Below this request rate, parallel range reads are slower than a single connection. */
    private static final int MIN_CALL_RATE_FOR_RANGES = 16;

    private final Supplier<Pace> pace;
    private final Meter meter;
    private final RateLimiter bytes;
    private final RateLimiter calls;
    private final LargeUploadLimiter large = new LargeUploadLimiter();
    private final AtomicLong throttledNanos = new AtomicLong();

    /** A rate limit in bytes and calls per second; {@link Double#POSITIVE_INFINITY} is unlimited. */
    public record Pace(double bytes, double calls) {
        public static final Pace FREE = new Pace(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

        public Pace {
            if (!(bytes > 0) || !(calls > 0)) {
                throw new IllegalArgumentException(
                        "a rate limit must be above 0, not " + bytes + " bytes and " + calls + " calls");
            }
        }
    }

    /** Is notified of each call and each transferred piece of a body. */
    @FunctionalInterface
    public interface Meter {
        void used(long bytes, long calls);
    }

    /** @param pace asked before each call and each piece of a body, so that it may change at any time */
    public PacedCloudStore(CloudStore store, Supplier<Pace> pace, Meter meter) {
        super(store);
        this.pace = pace;
        this.meter = meter;
        this.bytes = new RateLimiter(() -> pace.get().bytes(), Duration.ZERO, Ticker.SYSTEM);
        this.calls = new RateLimiter(() -> pace.get().calls(), Duration.ZERO, Ticker.SYSTEM);
    }

    /**
     * Returns empty under a low request rate limit, so that a read takes one request per metachunk instead of many
     * ranges.
     */
    @Override
    public Optional<Line> line() {
        return super.line().filter(_ -> pace.get().calls() >= MIN_CALL_RATE_FOR_RANGES);
    }

    /** Returns the total time for which calls have been throttled. */
    public Duration held() {
        return Duration.ofNanos(throttledNanos.get());
    }

    private void await(RateLimiter limiter, int amount, double perSecond) {
        if (Double.isFinite(perSecond)) {
            throttledNanos.addAndGet(limiter.await(limiter.reserve(amount), () -> false));
        }
    }

    /** Limits concurrent large uploads, so that each gets enough bandwidth. */
    private final class LargeUploadLimiter {
        private static final long POLL_MILLIS = 1000;
        private int active;

        synchronized void begin() {
            // An interrupted call stops waiting, so that it can end promptly.
            while (active >= Math.max(1, pace.get().bytes() / LARGE_UPLOAD_BYTES) && !Thread.currentThread()
                    .isInterrupted()) {
                try (var _ = Work.waitFor(Wait.QUEUE)) {
                    wait(POLL_MILLIS);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                }
            }
            active++;
        }

        synchronized void end() {
            active--;
            notifyAll();
        }
    }

    private void throttleCall() {
        meter.used(0, 1);
        await(calls, 1, pace.get().calls());
    }

    private void throttleBytes(int count) {
        meter.used(count, 0);
        await(bytes, count, pace.get().bytes());
    }

    @Override
    public TargetCapabilities capabilities() throws CloudException {
        throttleCall();
        return super.capabilities();
    }

    @Override
    public List<TargetFinding> inspect() throws CloudException {
        throttleCall();
        return super.inspect();
    }

    @Override
    public boolean retain(ExactRef ref, Instant until) throws CloudException {
        throttleCall();
        return super.retain(ref, until);
    }

    @Override
    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        throttleCall();
        return new PacedContent(super.open(ref, range));
    }

    @Override
    public StoredObject stat(CloudRef ref) throws CloudException {
        throttleCall();
        return super.stat(ref);
    }

    @Override
    public StoredObject recorded(CloudRef ref) throws CloudException {
        throttleCall();
        return super.recorded(ref);
    }

    @Override
    public Listing list(String prefix, Listing.ListCursor after, int limit) throws CloudException {
        throttleCall();
        return super.list(prefix, after, limit);
    }

    @Override
    public UploadListing uploads(String prefix, Listing.ListCursor after, int limit) throws CloudException {
        throttleCall();
        return super.uploads(prefix, after, limit);
    }

    @Override
    public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
            throws CloudException, IOException {
        throttleCall();
        PacedSource paced = new PacedSource(source);
        if (source.length() < LARGE_UPLOAD_BYTES) {
            return super.put(key, paced, condition, journal);
        }
        large.begin();
        try {
            return super.put(key, paced, condition, journal);
        } finally {
            large.end();
        }
    }

    @Override
    public List<Removal> delete(List<CloudRef.ExactRef> refs) throws CloudException {
        throttleCall();
        return super.delete(refs);
    }

    @Override
    public void cancel(UploadJournal.UploadId upload) throws CloudException {
        throttleCall();
        super.cancel(upload);
    }

    @Override
    public Readable readable(CloudRef.ExactRef ref) throws CloudException {
        throttleCall();
        return super.readable(ref);
    }

    @Override
    public void restore(CloudRef.ExactRef ref, int days, Speed speed) throws CloudException {
        throttleCall();
        super.restore(ref, days, speed);
    }

    private final class PacedSource extends ForwardingSource {
        private PacedSource(CloudSource source) {
            super(source);
        }

        @Override
        public InputStream openToSend(long offset) throws IOException {
            return new FilterInputStream(super.openToSend(offset)) {
                @Override
                public int read() throws IOException {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
                }

                @Override
                public int read(byte[] target, int at, int room) throws IOException {
                    // An encrypted source returns 16 KiB at a time; full pieces need fewer calls to the limiter.
                    int read = in.readNBytes(target, at, Math.min(room, PIECE_BYTES));
                    if (read == 0 && room > 0) {
                        return -1;
                    }
                    if (read > 0) {
                        throttleBytes(read);
                    }
                    return read;
                }
            };
        }
    }

    private final class PacedContent implements CloudContent {
        private final CloudContent content;

        private PacedContent(CloudContent content) {
            this.content = content;
        }

        @Override
        public long length() {
            return content.length();
        }

        @Override
        public int read(ByteBuffer target) throws CloudException {
            int limit = target.limit();
            target.limit(Math.min(limit, target.position() + PIECE_BYTES));
            try {
                int read = content.read(target);
                if (read > 0) {
                    throttleBytes(read);
                }
                return read;
            } finally {
                target.limit(limit);
            }
        }

        @Override
        public void close() {
            content.close();
        }
    }
}
