package io.spillway.gateway.s3.http;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.body.HeapBudget;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.error.StoreErrors;
import io.spillway.gateway.s3.operation.S3Response;

/** Serves requests from the peer site, and limits their number and memory. */
final class SiteEndpoint {
    /**
     * Fits a metadata section or a 1 MiB object piece with its overhead, and the possibly larger set of all access
     * keys.
     */
    private static final int MAX_REQUEST_BYTES = 16 << 20;
    private static final int INITIAL_BUFFER_BYTES = 8 << 10;
    /** The factor is large because each growth copies the buffer. */
    private static final long BUFFER_GROWTH_FACTOR = 16;
    /** A request is in memory three times: as received, decrypted and parsed. */
    private static final long SITE_CALL_COPIES = 3;
    /** Allows every namespace four long polls and 40 calls with object data. Large servers share the rest. */
    private static final int MAX_CONCURRENT_REQUESTS = 32 + 48 * Namespaces.MAX_NAMESPACES;
    /** Holds a sealed piece of an object. */
    private static final int PIECE_BUFFER = (1 << 20) + (64 << 10);
    /** The account whose heap share the peer site's requests use. */
    private static final AccountName HEAP_ACCOUNT = new AccountName("other.site");

    private final Semaphore slots = new Semaphore(MAX_CONCURRENT_REQUESTS);
    /**
     * Reusable buffers, at most one per slot. Over a WAN, pieces arrive so slowly that new buffers would cause full
     * garbage collections.
     */
    private final Deque<WeakReference<ByteBuffer>> pieceBuffers = new ConcurrentLinkedDeque<>();
    private final HeapBudget budget;
    private final Duration retryAfter;

    SiteEndpoint(HeapBudget budget, Duration retryAfter) {
        this.budget = budget;
        this.retryAfter = retryAfter;
    }

    interface Sender {
        boolean send(S3Response response) throws S3Exception, ObjectStoreException, IOException;
    }

    /** Holds the call's slot and memory until the response is sent, and returns the sender's result. */
    boolean serve(Exchange exchange, PeerSiteHandler.PeerRequest request, Sender sender)
            throws S3Exception, ObjectStoreException, IOException {
        if (!slots.tryAcquire()) {
            throw StoreErrors.retryLater(S3ErrorCode.SLOW_DOWN, "Too many concurrent requests from the peer site.",
                    retryAfter);
        }
        try (HeapBudget.Share heap = budget.new Share(HEAP_ACCOUNT)) {
            byte[] call = request.isNew() ? read(exchange, heap) : new byte[0];
            exchange.connection().markBusy();
            return sender.send(new S3Response(200, Map.of(), new S3Response.Sealed(invokeHandler(request, call))));
        } finally {
            exchange.connection().markIdle();
            slots.release();
        }
    }

    /** Reads the body, reserving memory for the bytes received rather than the declared length. */
    private byte[] read(Exchange exchange, HeapBudget.Share heap) throws S3Exception, IOException {
        long length = exchange.announcedLength().orElse(0L);
        if (length > MAX_REQUEST_BYTES) {
            throw new S3Exception(S3ErrorCode.ENTITY_TOO_LARGE, "A call has at most " + MAX_REQUEST_BYTES + " bytes.");
        }
        ByteBuffer call = ByteBuffer.allocate((int) Math.min(length, INITIAL_BUFFER_BYTES));
        heap.reserve(call.capacity() * SITE_CALL_COPIES);
        while (call.position() < length && exchange.body().read(call) >= 0) {
            if (!call.hasRemaining() && call.position() < length) {
                if (length > PIECE_BUFFER / 2 && length <= PIECE_BUFFER) {
                    // Its copies exist only for a moment, and not all at once.
                    heap.reserve(PIECE_BUFFER + length);
                    return readPiece(exchange, pieceBuffer().limit((int) length).put(call.flip()));
                }
                int more = (int) Math.min(length, BUFFER_GROWTH_FACTOR * call.capacity());
                heap.reserve(more * SITE_CALL_COPIES);
                call = ByteBuffer.allocate(more).put(call.flip());
            }
        }
        return call.array();
    }

    private ByteBuffer pieceBuffer() {
        for (WeakReference<ByteBuffer> kept = pieceBuffers.poll(); kept != null; kept = pieceBuffers.poll()) {
            ByteBuffer buffer = kept.get();
            if (buffer != null) {
                return buffer.clear();
            }
        }
        return ByteBuffer.allocate(PIECE_BUFFER);
    }

    private byte[] readPiece(Exchange exchange, ByteBuffer buffer) throws S3Exception, IOException {
        int read = 0;
        while (buffer.hasRemaining() && read >= 0) {
            read = exchange.body().read(buffer);
        }
        byte[] call = new byte[buffer.position()];
        buffer.get(0, call);
        pieceBuffers.push(new WeakReference<>(buffer));
        return call;
    }

    private static byte[] invokeHandler(PeerSiteHandler.PeerRequest request, byte[] call) throws S3Exception {
        try {
            return request.respond(call);
        } catch (IOException e) {
            throw new S3Exception(S3ErrorCode.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }
}
