package io.spillway.tier.move;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalLong;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectSource;

/** Supplies a fixed number of a stream's bytes to the store, and leaves the stream open. */
final class StreamSource implements ObjectSource {
    private static final int BUFFER_BYTES = 32 << 10;

    private final InputStream in;
    private final long length;
    private final byte[] buffer;
    private long remainingBytes;

    StreamSource(InputStream in, long length) {
        this.in = in;
        this.length = length;
        this.remainingBytes = length;
        this.buffer = new byte[(int) Math.min(BUFFER_BYTES, length)];
    }

    @Override
    public OptionalLong length() {
        return OptionalLong.of(length);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (remainingBytes == 0) {
            return -1;
        }
        int before = target.position();
        while (remainingBytes > 0 && target.hasRemaining()) {
            int read = in.read(buffer, 0, (int) Math.min(Math.min(remainingBytes, buffer.length), target.remaining()));
            if (read < 0) {
                throw new EOFException("the version ended " + remainingBytes + " bytes early");
            }
            target.put(buffer, 0, read);
            remainingBytes -= read;
        }
        return target.position() - before;
    }

    /** Returns no checksums, because the store verifies a recalled metachunk against the directory. */
    @Override
    public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
        return Map.of();
    }
}
