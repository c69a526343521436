package io.spillway.cloud.api;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

import io.spillway.cloud.api.CloudReader.CloudContent;

/** Adapts an SDK's response stream to the contract of {@link CloudContent#read}, and detects a truncated body. */
public final class AnswerBody {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final String operation;
    private final InputStream in;
    private final long length;
    private long remaining;

    /**
     * @param operation the operation, for error messages
     * @param length the response's content length in bytes
     */
    public AnswerBody(String operation, InputStream in, long length) {
        this.operation = operation;
        this.in = in;
        this.length = length;
        this.remaining = length;
    }

    /** Returns the response's content length in bytes. */
    public long length() {
        return length;
    }

    /** Returns the number of unread bytes. */
    public long left() {
        return remaining;
    }

    /**
     * Reads at least one byte into the buffer, which has room; -1 once all have come.
     *
     * @throws IOException of the stream; the SDK may throw exceptions of its own too
     * @throws CloudException.Corrupt if the stream ends before its length
     */
    public int read(ByteBuffer target) throws IOException, CloudException {
        if (remaining == 0) {
            return -1;
        }
        int wanted = (int) Math.min(target.remaining(), remaining);
        int read = target.hasArray() ? readInto(target, wanted) : readViaBuffer(target, wanted);
        if (read <= 0) {
            throw new CloudException.Corrupt(operation + ": the answer ended " + remaining
                    + " bytes before its length");
        }
        remaining -= read;
        return read;
    }

    private int readInto(ByteBuffer target, int wanted) throws IOException {
        int read = in.read(target.array(), target.arrayOffset() + target.position(), wanted);
        target.position(target.position() + Math.max(0, read));
        return read;
    }

    private int readViaBuffer(ByteBuffer target, int wanted) throws IOException {
        byte[] buffer = new byte[Math.min(BUFFER_BYTES, wanted)];
        int read = in.read(buffer, 0, buffer.length);
        target.put(buffer, 0, Math.max(0, read));
        return read;
    }
}
