package io.spillway.cloud.azure;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.RunningChecksum;
import io.spillway.cloud.api.SourceStretch;
/**
 * The name of a block. Azure stores a block only if it has this MD5, and the CRC-32C is of the same pass over the
 * bytes. A committed list of such names therefore proves what the blob was made of.
 */
record BlockId(int index, String md5, int crc32c) {
    private static final int MD5_BYTES = 16;
    private static final int BYTES = 2 * Integer.BYTES + MD5_BYTES;

    static BlockId of(int index, SourceStretch bytes) throws IOException {
        RunningChecksum md5 = RunningChecksum.md5();
        RunningChecksum crc = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        bytes.feed(md5, crc);
        return new BlockId(index, Base64.getEncoder().encodeToString(md5.digest()),
                ByteBuffer.wrap(crc.digest()).getInt());
    }

    /** Parses a block ID, or returns empty if another program wrote it. */
    static Optional<BlockId> parse(String name) {
        if (!name.matches("[A-Za-z0-9+/]{32}")) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(name));
        int index = bytes.getInt();
        byte[] md5 = new byte[MD5_BYTES];
        bytes.get(md5);
        return Optional.of(new BlockId(index, Base64.getEncoder().encodeToString(md5), bytes.getInt()));
    }

    String name() {
        return Base64.getEncoder().encodeToString(
                ByteBuffer.allocate(BYTES).putInt(index).put(Base64.getDecoder().decode(md5)).putInt(crc32c).array());
    }
}
