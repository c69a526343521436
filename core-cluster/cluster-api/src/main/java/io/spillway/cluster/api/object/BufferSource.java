package io.spillway.cluster.api.object;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalLong;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;

/** The body of a write that is in memory, from position 0 of the buffer. */
public record BufferSource(ByteBuffer bytes) implements ObjectSource {
    @Override
    public OptionalLong length() {
        return OptionalLong.of(bytes.limit());
    }

    @Override
    public int read(ByteBuffer target) {
        if (!bytes.hasRemaining()) {
            return -1;
        }
        int count = Math.min(target.remaining(), bytes.remaining());
        target.put(bytes.slice(bytes.position(), count));
        bytes.position(bytes.position() + count);
        return count;
    }

    @Override
    public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
        return Map.of();
    }
}
