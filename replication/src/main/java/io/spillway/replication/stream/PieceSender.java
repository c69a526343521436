package io.spillway.replication.stream;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.store.ArrivingChunks;
import io.spillway.line.Lane;
import io.spillway.line.TransferMemory;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.Intervals;

/**
 * Sends pieces concurrently, as many as fill the line. This is the one place that repeats a lost or straggling piece.
 */
final class PieceSender implements AutoCloseable {
    private static final int MAX_ATTEMPTS = 4;
    /** How often a waiting thread checks for a straggling request or for free memory. */
    private static final long POLL_MILLIS = 100;
    /**
     * Buffers outside the budget, each for large and for other objects, so that replication never stops for lack of
     * memory.
     */
    private static final int RESERVED_BUFFERS = 2;

    private final Link link;
    private final BandwidthLimit limit;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore reservedForLarge = new Semaphore(RESERVED_BUFFERS);
    private final Semaphore reservedForSmall = new Semaphore(RESERVED_BUFFERS);
    /** Lets one piece of a smaller object bypass the queue of large ones. */
    private final Semaphore overtaking = new Semaphore(1);
    /**
     * A buffer lives long enough to be promoted, so new ones would cause full collections. Emptied when none is in use.
     */
    private final Deque<ByteBuffer> free = new ArrayDeque<>();
    private int inUse;
    /** The peer's limit on concurrent requests, or 0 until it has asked for data. */
    private volatile int streams;
    private volatile Lane lane = new Lane(Message.Pieces.STREAMS);

    PieceSender(Link link, BandwidthLimit limit) {
        this.link = link;
        this.limit = limit;
    }

    /** Adopts the stream limit from the peer's latest response. */
    synchronized void setStreamLimit(int there) {
        if (there != streams) {
            streams = there;
            lane = new Lane(Math.min(Message.Pieces.STREAMS, there));
        }
    }

    boolean hasStreamLimit() {
        return streams > 0;
    }

    /**
     * How many pieces of an object may be sent from its oldest unanswered one on. The other site holds them in memory.
     */
    int window() {
        return Math.clamp(streams, 1, Message.Pieces.STREAMS);
    }

    Lane.State state() {
        return lane.state();
    }

    /**
     * Waits for a buffer. Buffers take half of the budget at most, because the transport may hold a sealed copy of
     * each.
     */
    PieceBatch newBatch(ContainerRef container, boolean large) throws InterruptedException {
        Semaphore own = large ? reservedForLarge : reservedForSmall;
        try (var _ = Work.waitFor(Wait.QUEUE)) {
            for (long wait = 0; !own.tryAcquire(wait, TimeUnit.MILLISECONDS); wait = POLL_MILLIS) {
                Optional<TransferMemory.Lease> lease = TransferMemory.NODE.reserveSpare(Message.Pieces.MAX_BYTES);
                if (lease.isPresent()) {
                    return new PieceBatch(container, large, lease.get()::close);
                }
            }
        }
        return new PieceBatch(container, large, own::release);
    }

    private synchronized ByteBuffer takeBuffer() {
        inUse++;
        return free.isEmpty() ? ByteBuffer.allocate(Message.Pieces.MAX_BYTES) : free.pop().clear();
    }

    private synchronized void releaseBuffer(Optional<ByteBuffer> buffer) {
        buffer.ifPresent(free::push);
        if (--inUse == 0) {
            free.clear();
        }
    }

    /** The pieces of one request. Closing it frees the buffer, unless it was sent. */
    final class PieceBatch implements AutoCloseable {
        private final ContainerRef container;
        private final boolean large;
        private final Runnable release;
        private final ByteBuffer buffer = takeBuffer();
        private final List<Message.Pieces.Part> parts = new ArrayList<>();
        private boolean sent;
        /** A request that was given up may still read the buffer. */
        private boolean reusable = true;

        private PieceBatch(ContainerRef container, boolean large, Runnable release) {
            this.container = container;
            this.large = large;
            this.release = release;
        }

        /** Reads a piece, and returns its length. A failure leaves the load as it was. */
        int add(VersionId version, ArrivingChunks.Piece piece, ObjectContent content)
                throws IOException, ObjectStoreException {
            int length = (int) Math.min(buffer.remaining(), piece.length() - piece.at());
            ByteBuffer target = buffer.slice(buffer.position(), length);
            ObjectUploader.fill(content, target);
            if (target.hasRemaining()) {
                throw new EOFException("its content ends early");
            }
            buffer.position(buffer.position() + length);
            parts.add(new Message.Pieces.Part(version, piece, length));
            Work.recordBytes(Work.Point.COPY, length);
            return length;
        }

        /**
         * Waits for the bandwidth limit and the lane, and sends in the background.
         *
         * @param earlier completes when the earlier pieces of the object are answered
         * @return the versions that the other site could not store
         */
        CompletableFuture<List<Message.Reason>> send(CompletableFuture<?> earlier) throws IOException {
            if (parts.isEmpty()) {
                return CompletableFuture.completedFuture(List.of());
            }
            int bytes = buffer.flip().remaining();
            limit.awaitPiece(bytes, large);
            boolean overtakes = !large && overtaking.tryAcquire();
            Lane.Slot slot = overtakes ? lane.takeNow(bytes) : lane.take(bytes);
            CompletableFuture<List<Message.Reason>> answer = new CompletableFuture<>();
            threads.execute(() -> {
                try (slot) {
                    answer.complete(deliver(slot, earlier));
                } catch (ExecutionException e) {
                    answer.completeExceptionally(Objects.requireNonNullElse(e.getCause(), e));
                } catch (IOException | InterruptedException | RuntimeException e) {
                    answer.completeExceptionally(e);
                } finally {
                    overtaking.release(overtakes ? 1 : 0);
                    free();
                }
            });
            sent = true;
            return answer;
        }

        private List<Message.Reason> deliver(Lane.Slot slot, CompletableFuture<?> earlier)
                throws IOException, InterruptedException, ExecutionException {
            Message.Response answer = sendWithRetries(slot);
            if (answer instanceof Message.Received received && received.early()) {
                var _ = earlier.get();
                answer = sendWithRetries(slot);
            }
            List<Message.Reason> failed = switch (answer) {
                case Message.Received received when !received.early() -> received.failed();
                case Message.Failed(String reason) -> throw new IOException(reason);
                case Message.Response _ -> throw new IOException("the other site has lost the object's earlier pieces");
            };
            slot.succeeded();
            return failed;
        }

        private Message.Response sendWithRetries(Lane.Slot slot) throws InterruptedException, ExecutionException {
            Message.Pieces message = new Message.Pieces(container, parts, buffer);
            for (int attempt = 1;; attempt++) {
                Future<Message.Response> request = threads.submit(() -> slot.call(() -> link.send(message)));
                try {
                    Optional<Message.Response> answer = unlessStraggling(request, slot);
                    if (answer.isPresent()) {
                        return answer.get();
                    }
                } catch (ExecutionException e) {
                    if (attempt >= MAX_ATTEMPTS) {
                        throw e;
                    }
                    Thread.sleep(Intervals.POLL.multipliedBy(attempt - 1L));
                } finally {
                    request.cancel(true);
                    reusable &= request.state() == Future.State.SUCCESS;
                }
            }
        }

        private void free() {
            releaseBuffer(Optional.of(buffer).filter(_ -> reusable));
            release.run();
        }

        @Override
        public void close() {
            if (!sent) {
                free();
            }
        }
    }

    private static Optional<Message.Response> unlessStraggling(Future<Message.Response> request, Lane.Slot slot)
            throws InterruptedException, ExecutionException {
        while (true) {
            try {
                return Optional.of(request.get(POLL_MILLIS, TimeUnit.MILLISECONDS));
            } catch (TimeoutException _) {
                if (slot.repeatAsStraggler()) {
                    return Optional.empty();
                }
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
