package io.spillway.tier.pack;

import java.nio.ByteBuffer;

/**
 * The offsets of a metachunk's blocks within its stored bytes. Each compressed block is an independent frame; if there
 * are several, a table of their lengths precedes them.
 */
public final class BlockTable {
    private final long length;
    /** The block boundaries; empty if the metachunk is not compressed. */
    private final int[] blockOffsets;

    private BlockTable(long length, int[] blockOffsets) {
        this.length = length;
        this.blockOffsets = blockOffsets;
    }

    /** Returns the size of a compressed metachunk's length table; 0 for a single block. */
    public static int tableBytes(long length) {
        return length <= Pack.BLOCK_BYTES ? 0 : 4 * PackFormat.blockCount(length);
    }

    /**
     * Parses a metachunk's table.
     *
     * @param length the uncompressed length
     * @param stored the length in the pack
     * @param lengths the first {@link #tableBytes} stored bytes, if compressed
     * @throws MalformedPackException if the lengths are inconsistent
     */
    public static BlockTable of(long length, long stored, byte[] lengths) throws MalformedPackException {
        if (stored == length) {
            return new BlockTable(length, new int[0]);
        }
        BlockTable table = new BlockTable(length, new int[PackFormat.blockCount(length) + 1]);
        ByteBuffer each = ByteBuffer.wrap(lengths);
        table.blockOffsets[0] = lengths.length;
        for (int block = 0; block < table.blocks(); block++) {
            long frame = lengths.length == 0 ? stored : Integer.toUnsignedLong(each.getInt());
            if (frame == 0 || frame > table.length(block) || table.blockOffsets[block] + frame > stored) {
                throw new MalformedPackException(
                        "block " + block + " of a compressed metachunk cannot take " + frame + " bytes");
            }
            table.blockOffsets[block + 1] = table.blockOffsets[block] + (int) frame;
        }
        if (stored != paddedLength(length, table.blockOffsets[table.blocks()])) {
            throw new MalformedPackException(
                    "the blocks of a compressed metachunk take " + table.blockOffsets[table.blocks()]
                            + " bytes, and not " + stored);
        }
        return table;
    }

    /**
     * Returns the stored length of a compressed metachunk whose last frame ends at {@code end}. One byte is added if it
     * would equal the original length, which means uncompressed. A single block of that length is uncompressed.
     */
    public static long paddedLength(long length, long end) {
        return end == length && length > Pack.BLOCK_BYTES ? end + 1 : end;
    }

    public int blocks() {
        return PackFormat.blockCount(length);
    }

    /** Returns a block's uncompressed length. */
    public int length(int block) {
        return (int) Math.min(Pack.BLOCK_BYTES, length - (long) block * Pack.BLOCK_BYTES);
    }

    /** Returns a block's stored offset. The index after the last block gives the end. */
    public long start(int block) {
        return blockOffsets.length == 0 ? Math.min(length, (long) block * Pack.BLOCK_BYTES) : blockOffsets[block];
    }

    public int storedLength(int block) {
        return (int) (start(block + 1) - start(block));
    }
}
