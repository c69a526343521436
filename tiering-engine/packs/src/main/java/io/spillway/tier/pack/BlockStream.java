package io.spillway.tier.pack;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

import org.jspecify.annotations.Nullable;

/** Reads a metachunk's stored bytes as a sequence of decompressed blocks. */
public final class BlockStream {
    private final InputStream in;
    private final BlockTable table;
    private final long storedLength;
    private final BlockDecompressor decompressor;
    private int nextBlock;

    /**
     * Begins at the metachunk's first byte in the pack, and leaves the stream open behind its last one.
     *
     * @throws EOFException if the stream ends before, as do all methods
     */
    public BlockStream(InputStream in, long length, long storedLength, BlockDecompressor decompressor)
            throws IOException {
        this.in = in;
        this.decompressor = decompressor;
        this.storedLength = storedLength;
        byte[] lengths = new byte[storedLength == length ? 0 : BlockTable.tableBytes(length)];
        readFully(lengths, 0, lengths.length);
        this.table = BlockTable.of(length, storedLength, lengths);
    }

    /** Returns a stream of the decompressed metachunk. Closing it leaves {@code in} open. */
    public static InputStream decompressing(InputStream in, long length, long storedLength) {
        return new BlockInput() {
            private final BlockDecompressor decompressor = new BlockDecompressor();
            private final ByteBuffer clear = ByteBuffer.allocate((int) Math.min(length, Pack.BLOCK_BYTES));
            private @Nullable BlockStream blocks;

            @Override
            protected ByteBuffer nextBlock() throws IOException {
                if (blocks == null) {
                    blocks = new BlockStream(in, length, storedLength, decompressor);
                }
                boolean _ = blocks.readNextBlock(clear.clear());
                return clear.flip();
            }

            @Override
            public void close() {
                decompressor.close();
            }
        };
    }

    /** Reads the next block into the buffer, which must be array-backed and large enough. Returns false at the end. */
    public boolean readNextBlock(ByteBuffer into) throws IOException {
        if (nextBlock == table.blocks()) {
            return false;
        }
        int bytes = table.storedLength(nextBlock);
        int length = table.length(nextBlock++);
        if (bytes == length) {
            readFully(into.array(), into.arrayOffset() + into.position(), length);
            into.position(into.position() + length);
        } else {
            readFully(decompressor.frameBuffer(bytes), 0, bytes);
            decompressor.decompress(bytes, length, into);
        }
        if (nextBlock == table.blocks()) {
            readFully(new byte[1], 0, (int) (storedLength - table.start(nextBlock)));
        }
        return true;
    }

    private void readFully(byte[] bytes, int offset, int length) throws IOException {
        if (in.readNBytes(bytes, offset, length) < length) {
            throw new EOFException("the bytes of a metachunk end early");
        }
    }
}
