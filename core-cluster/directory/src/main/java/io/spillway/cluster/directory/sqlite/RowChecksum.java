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
    private static final int ABSENT = -1;
    /** Most rows fit in this buffer, and are checksummed in one call. */
    private static final int GATHERED = 256;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer gathered = ByteBuffer.allocate(GATHERED);

    void add(long value) {
        room(Long.BYTES).putLong(value);
    }

    void add(byte @Nullable [] value) {
        room(Integer.BYTES).putInt(value == null ? ABSENT : value.length);
        if (value != null && value.length <= GATHERED) {
            room(value.length).put(value);
        } else if (value != null) {
            drain();
            crc.update(value);
        }
    }

    void add(@Nullable String value) {
        add(value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    private ByteBuffer room(int bytes) {
        if (gathered.remaining() < bytes) {
            drain();
        }
        return gathered;
    }

    private void drain() {
        crc.update(gathered.flip());
        gathered.clear();
    }

    /** The checksum of what was added since the last call; never 0, which can then stand for none. */
    int take() {
        drain();
        int sum = (int) crc.getValue();
        crc.reset();
        return sum == 0 ? 1 : sum;
    }
}
