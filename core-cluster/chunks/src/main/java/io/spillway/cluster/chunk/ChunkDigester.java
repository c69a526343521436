package io.spillway.cluster.chunk;

import java.util.zip.CRC32C;

import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;

/** Makes a {@link ChunkDigest} while bytes pass, for all copies of a chunk at once. Used by one thread. */
public final class ChunkDigester {
    private final CRC32C crc = new CRC32C();
    private int[] blocks = new int[1];
    private int completedBlocks;
    private int bytesInBlock;

    public void update(byte[] bytes, int offset, int length) {
        int at = offset;
        int end = offset + length;
        while (at < end) {
            int step = Math.min(end - at, BlockChecksums.BLOCK_BYTES - bytesInBlock);
            crc.update(bytes, at, step);
            at += step;
            bytesInBlock += step;
            if (bytesInBlock == BlockChecksums.BLOCK_BYTES) {
                endBlock();
            }
        }
    }

    public int length() {
        return completedBlocks * BlockChecksums.BLOCK_BYTES + bytesInBlock;
    }

    /** Returns the digest of all bytes so far, and resets the digester. */
    public ChunkDigest finish() {
        int length = length();
        if (bytesInBlock > 0) {
            endBlock();
        }
        ChunkDigest digest = new ChunkDigest(length, BlockChecksums.of(blocks, completedBlocks));
        completedBlocks = 0;
        return digest;
    }

    private void endBlock() {
        if (completedBlocks == blocks.length) {
            blocks = java.util.Arrays.copyOf(blocks, 2 * completedBlocks);
        }
        blocks[completedBlocks++] = (int) crc.getValue();
        crc.reset();
        bytesInBlock = 0;
    }
}
