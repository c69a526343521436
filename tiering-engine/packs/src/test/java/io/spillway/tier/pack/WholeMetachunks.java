package io.spillway.tier.pack;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Encodes a metachunk in memory, as a pack stores it. */
public final class WholeMetachunks {
    private WholeMetachunks() {}

    public static byte[] compress(BlockCompressor compressor, byte[] metachunk) {
        int length = metachunk.length;
        if (length <= Pack.BLOCK_BYTES) {
            ByteBuffer only = compressor.compress(metachunk, 0, length);
            byte[] block = new byte[only.remaining()];
            only.get(block);
            return block.length == length ? metachunk : block;
        }
        int blocks = PackFormat.blockCount(length);
        ByteBuffer stored = ByteBuffer.allocate(4 * blocks + length).position(4 * blocks);
        for (int block = 0; block < blocks; block++) {
            int from = block * Pack.BLOCK_BYTES;
            ByteBuffer next = compressor.compress(metachunk, from, Math.min(Pack.BLOCK_BYTES, length - from));
            stored.putInt(4 * block, next.remaining()).put(next);
        }
        return BlockCompressor.savesEnough(length, stored.position())
                ? Arrays.copyOf(stored.array(), stored.position())
                : metachunk;
    }
}
