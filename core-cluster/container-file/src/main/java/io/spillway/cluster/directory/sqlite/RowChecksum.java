package io.spillway.cluster.directory.sqlite;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

import org.jspecify.annotations.Nullable;

/**
 * Computes the CRC32C of a row's values in order, with strings and blobs prefixed by their length. SQLite has no
 * checksums, so a flipped bit would silently change a key.
 */
final class RowChecksum {
    private static final int NULL_LENGTH = -1;
    /** Most rows fit in this buffer, and are checksummed in one call. */
    private static final int BUFFER_BYTES = 256;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

    void add(long value) {
        ensureCapacity(Long.BYTES).putLong(value);
    }

    void add(byte @Nullable [] value) {
        ensureCapacity(Integer.BYTES).putInt(value == null ? NULL_LENGTH : value.length);
        if (value != null && value.length <= BUFFER_BYTES) {
            ensureCapacity(value.length).put(value);
        } else if (value != null) {
            drain();
            crc.update(value);
        }
    }

    void add(@Nullable String value) {
        add(value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    private ByteBuffer ensureCapacity(int bytes) {
        if (buffer.remaining() < bytes) {
            drain();
        }
        return buffer;
    }

    private void drain() {
        crc.update(buffer.flip());
        buffer.clear();
    }

    /** The checksum of what was added since the last call; never 0, which can then stand for none. */
    int finish() {
        drain();
        int sum = (int) crc.getValue();
        crc.reset();
        return sum == 0 ? 1 : sum;
    }
}
