package io.spillway.cloud.api.probe;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.line.timeout.CallTimeout;
import org.jspecify.annotations.Nullable;

/** Measures latency and bandwidth to a target with test objects, which the caller deletes. */
final class LineProbe {
    /** The byte and request limits apply per direction. This many bytes fill 1 Gbit/s for two seconds. */
    static final long MAX_BYTES = 256 << 20;
    static final int MAX_REQUESTS = 300;
    /** No request of a parallel phase starts after this. */
    private static final Duration PHASE_DURATION = Duration.ofSeconds(5);
    private static final int CONNECTIONS = 32;
    private static final int ROUND_TRIPS = 5;
    private static final int MIN_OBJECT_BYTES = 64 << 10;
    /** Below every service's smallest part, so that it takes one connection. */
    private static final int MAX_OBJECT_BYTES = 4 << 20;
    /**
     * Objects grow until one takes this long. If all connections share its rate, they still end before their timeout.
     */
    private static final Duration MIN_TRANSFER_TIME = Duration.ofMillis(250);

    private final CloudStore store;
    private final CloudKey folder;
    private final LongSupplier nanos;
    private final List<StoredObject> objects = new CopyOnWriteArrayList<>();
    private final Direction uploads = new Direction(this::uploadProbeObject);
    private final Direction downloads = new Direction(this::get);
    private CloudSource body = random(MIN_OBJECT_BYTES);

    private interface Request {
        void send(int number) throws CloudException;
    }

    LineProbe(CloudStore store, CloudKey folder, LongSupplier nanos) {
        this.store = store;
        this.folder = folder;
        this.nanos = nanos;
    }

    LineSpeed measure() throws CloudException {
        long up = uploads.timeOneRequest();
        long roundTrip = Long.MAX_VALUE;
        for (int i = 0; i < ROUND_TRIPS; i++) {
            long begun = nanos.getAsLong();
            StoredObject _ = store.stat(objects.getFirst().ref().ref());
            roundTrip = Math.min(roundTrip, nanos.getAsLong() - begun);
        }
        // The faster of two, since the first may wait for TCP's slow start.
        while (true) {
            up = Math.min(up, uploads.timeOneRequest());
            if (body.length() == MAX_OBJECT_BYTES || up - roundTrip >= MIN_TRANSFER_TIME.toNanos()) {
                break;
            }
            body = random(2 * (int) body.length());
            objects.clear();
            up = uploads.timeOneRequest();
        }
        long firstDown = downloads.timeOneRequest();
        long down = Math.min(firstDown, downloads.timeOneRequest());
        return new LineSpeed(Duration.ofNanos(roundTrip), rate(body.length(), up, roundTrip),
                rate(body.length(), down, roundTrip), uploads.measureParallelRate(roundTrip),
                downloads.measureParallelRate(roundTrip));
    }

    /** Describes the billable traffic of the measurement. */
    String traffic() {
        return "sent %d MiB and fetched %d MiB in %d requests".formatted(Math.ceilDiv(uploads.bytes, 1 << 20),
                Math.ceilDiv(downloads.bytes, 1 << 20), uploads.requests + downloads.requests + ROUND_TRIPS);
    }

    /** No bytes flow during one round trip. Jitter must not make that nearly all of the time. */
    private static long rate(long bytes, long took, long roundTrip) {
        return Math.max(1, (long) (bytes * 1e9 / Math.max(took / 4 + 1, took - roundTrip)));
    }

    private static CloudSource random(int length) {
        byte[] bytes = new byte[length];
        ThreadLocalRandom.current().nextBytes(bytes);
        return new CloudSource.BytesSource(bytes);
    }

    private void uploadProbeObject(int number) throws CloudException {
        try {
            objects.add(
                    store.put(folder.child("line-" + number), body, PutCondition.ALWAYS, new InMemoryUploadJournal()));
        } catch (IOException e) {
            throw new CloudException.Unavailable("the upload was stopped: " + e.getMessage(), Duration.ZERO, e);
        }
    }

    private void get(int number) throws CloudException {
        ByteBuffer buffer = ByteBuffer.allocate(MIN_OBJECT_BYTES);
        try (CloudContent content = store.open(objects.get(number % objects.size()).ref().ref(), ReadRange.WHOLE)) {
            while (content.read(buffer.clear()) >= 0) {
                // Only the time matters.
            }
        }
    }

    private final class Direction {
        private final Request request;
        private final CallTimeout timeout = new ProbeTimeout();
        private final AtomicReference<@Nullable CloudException> failure = new AtomicReference<>();
        private long bytes;
        private int requests;

        Direction(Request request) {
            this.request = request;
        }

        /** The number of the next request, if the bounds allow one. */
        private synchronized OptionalInt reserveRequest() {
            if (bytes + body.length() > MAX_BYTES || requests == MAX_REQUESTS) {
                return OptionalInt.empty();
            }
            bytes += body.length();
            return OptionalInt.of(requests++);
        }

        /** Returns the nanoseconds that one request takes. */
        long timeOneRequest() throws CloudException {
            return timeRequest(reserveRequest().orElseThrow());
        }

        private long timeRequest(int number) throws CloudException {
            try {
                return timeout.call(() -> {
                    long begun = nanos.getAsLong();
                    request.send(number);
                    return nanos.getAsLong() - begun;
                }, CloudException.class);
            } catch (TimeoutException e) {
                throw new CloudException.OutcomeUnknown(String.valueOf(e.getMessage()), e);
            }
        }

        /** Returns the rate of all connections. */
        long measureParallelRate(long roundTrip) throws CloudException {
            long before = bytes;
            long begun = nanos.getAsLong();
            try (ExecutorService connections = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < CONNECTIONS; i++) {
                    connections.execute(() -> repeatUntil(begun + PHASE_DURATION.toNanos()));
                }
            }
            CloudException failed = failure.get();
            if (failed != null) {
                throw failed;
            }
            return rate(bytes - before, nanos.getAsLong() - begun, roundTrip);
        }

        private void repeatUntil(long end) {
            try {
                while (failure.get() == null && nanos.getAsLong() - end < 0) {
                    OptionalInt next = reserveRequest();
                    if (next.isEmpty()) {
                        return;
                    }
                    long _ = timeRequest(next.getAsInt());
                }
            } catch (CloudException e) {
                failure.compareAndSet(null, e);
            } catch (RuntimeException e) {
                failure.compareAndSet(null, new CloudException.OutcomeUnknown("internal error: " + e, e));
            }
        }
    }
}
