package io.spillway.gateway.s3.http;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import io.netty.buffer.ByteBuf;
import io.spillway.gateway.s3.body.BodyException;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.error.S3ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Passes a request body from the event loop to the request's virtual thread. The event loop reads the socket only while
 * fewer than {@value #MAX_QUEUED_PIECES} pieces are queued. Until reading starts it queues at most one, since the
 * request may have to wait for a slot.
 */
final class IncomingBody implements BodyReader {
    /** Pieces are at most one receive buffer each; four keep the socket busy while the store writes one. */
    static final int MAX_QUEUED_PIECES = 4;

    private final Port port;
    private final ClientStallDetector stallDetector;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>(MAX_QUEUED_PIECES);
    private boolean reading;
    private boolean ended;
    private boolean discarded;
    private boolean readPending;
    private long receivedBytes;
    private Optional<IOException> failure = Optional.empty();
    /** The piece being read. Only the reading thread uses it. */
    private @Nullable ByteBuf currentBuffer;
    private boolean continueExpected;
    private boolean readsAhead = true;

    /** The body's calls to its connection; neither blocks. */
    interface Port {
        /** Asks the socket for one more piece. */
        void requestPiece();

        /** Sends 100 Continue to the client. */
        void sendContinue();
    }

    IncomingBody(Port port, ClientStallDetector stallDetector, boolean continueExpected) {
        this.port = port;
        this.stallDetector = stallDetector;
        this.continueExpected = continueExpected;
    }

    /**
     * Queues a piece and takes ownership of it. Called on the event loop.
     *
     * @param last whether it ends the body
     */
    void offer(ByteBuf piece, boolean last) {
        boolean more;
        lock.lock();
        try {
            readPending = false;
            ended = last;
            receivedBytes += piece.readableBytes();
            if (discarded || !piece.isReadable()) {
                piece.release();
            } else {
                pieces.add(piece);
            }
            changed.signal();
            more = claimNextRead();
        } finally {
            lock.unlock();
        }
        if (more) {
            port.requestPiece();
        }
    }

    /** Fails the body, unless it is already complete. Called on the event loop. */
    void fail(IOException reason) {
        lock.lock();
        try {
            if (!ended && failure.isEmpty()) {
                failure = Optional.of(reason);
                releaseAll();
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Requests the first piece early, so that a small body is ready when it is read. */
    void prefetch() {
        boolean more;
        lock.lock();
        try {
            more = claimNextRead();
        } finally {
            lock.unlock();
        }
        if (more) {
            port.requestPiece();
        }
    }

    /** Turns read-ahead on or off, from the reading thread. Without it, the body buffers one small piece at a time. */
    void setReadAheadAllowed(boolean allowed) {
        readsAhead = allowed;
    }

    /** Returns whether the body is being read or discarded as fast as it arrives. */
    boolean isBeingRead() {
        lock.lock();
        try {
            return reading;
        } finally {
            lock.unlock();
        }
    }

    long receivedBytes() {
        lock.lock();
        try {
            return receivedBytes;
        } finally {
            lock.unlock();
        }
    }

    boolean isEnded() {
        lock.lock();
        try {
            return ended;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the client is still waiting for 100 Continue. */
    boolean isContinueExpected() {
        return continueExpected;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (continueExpected) {
            continueExpected = false;
            port.sendContinue();
        }
        if (currentBuffer == null) {
            currentBuffer = takePiece();
            if (currentBuffer == null) {
                return -1;
            }
        }
        ByteBuf piece = currentBuffer;
        int count = Math.min(piece.readableBytes(), target.remaining());
        int limit = target.limit();
        piece.readBytes(target.limit(target.position() + count));
        target.limit(limit);
        if (!piece.isReadable()) {
            piece.release();
            currentBuffer = null;
        }
        return count;
    }

    /** Discards the queued and remaining body. The reading thread calls it when done. */
    void discard() {
        if (currentBuffer != null) {
            currentBuffer.release();
            currentBuffer = null;
        }
        lock.lock();
        try {
            discarded = true;
            releaseAll();
        } finally {
            lock.unlock();
        }
        startReading();
    }

    /** The next piece, or null at the end. */
    private @Nullable ByteBuf takePiece() throws IOException {
        startReading();
        lock.lock();
        try {
            awaitPiece();
            if (failure.isPresent()) {
                throw new EOFException(failure.get().getMessage());
            }
            ByteBuf piece = pieces.poll();
            if (piece != null) {
                stallDetector.recordBytes(piece.readableBytes());
            }
            return piece;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the client: the gateway is shutting down", e);
        } finally {
            lock.unlock();
        }
    }

    /** The caller must hold the lock. */
    private void awaitPiece() throws BodyException, InterruptedException {
        long left = stallDetector.remainingNanos();
        long start = stallDetector.now();
        while (left > 0 && pieces.isEmpty() && !ended && failure.isEmpty()) {
            left = changed.awaitNanos(left);
        }
        stallDetector.recordWaitSince(start);
        if (left <= 0) {
            throw new BodyException(S3ErrorCode.REQUEST_TIMEOUT, ClientStallDetector.timeoutMessage());
        }
    }

    private void startReading() {
        boolean more;
        lock.lock();
        try {
            reading = readsAhead || discarded;
            more = claimNextRead();
        } finally {
            lock.unlock();
        }
        if (more) {
            port.requestPiece();
        }
    }

    /**
     * Returns whether the caller, which holds the lock, must request a piece. Only one request is outstanding at a
     * time.
     */
    private boolean claimNextRead() {
        if (readPending || ended || failure.isPresent() || pieces.size() >= (reading ? MAX_QUEUED_PIECES : 1)) {
            return false;
        }
        readPending = true;
        return true;
    }

    private void releaseAll() {
        pieces.forEach(ByteBuf::release);
        pieces.clear();
    }
}
