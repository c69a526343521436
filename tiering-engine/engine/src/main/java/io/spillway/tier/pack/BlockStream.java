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
    private final long stored;
    private final BlockDecompressor decompressor;
    private int next;

    /**
     * Begins at the metachunk's first byte in the pack, and leaves the stream open behind its last one.
     *
     * @throws EOFException if the stream ends before, as do all methods
     */
    public BlockStream(InputStream in, long length, long stored, BlockDecompressor decompressor) throws IOException {
        this.in = in;
        this.decompressor = decompressor;
        this.stored = stored;
        byte[] lengths = new byte[stored == length ? 0 : BlockTable.tableBytes(length)];
        fill(lengths, 0, lengths.length);
        this.table = BlockTable.of(length, stored, lengths);
    }

    /** Returns a stream of the decompressed metachunk. Closing it leaves {@code in} open. */
    public static InputStream decompressing(InputStream in, long length, long stored) {
        return new BlockInput() {
            private final BlockDecompressor decompressor = new BlockDecompressor();
            private final ByteBuffer clear = ByteBuffer.allocate((int) Math.min(length, Pack.BLOCK_BYTES));
            private @Nullable BlockStream blocks;

            @Override
            protected ByteBuffer nextBlock() throws IOException {
                if (blocks == null) {
                    blocks = new BlockStream(in, length, stored, decompressor);
                }
                boolean _ = blocks.next(clear.clear());
                return clear.flip();
            }

            @Override
            public void close() {
                decompressor.close();
            }
        };
    }

    /** Reads the next block into the buffer, which must be array-backed and large enough. Returns false at the end. */
    public boolean next(ByteBuffer into) throws IOException {
        if (next == table.blocks()) {
            return false;
        }
        int bytes = table.storedLength(next);
        int length = table.length(next++);
        if (bytes == length) {
            fill(into.array(), into.arrayOffset() + into.position(), length);
            into.position(into.position() + length);
        } else {
            fill(decompressor.frameBuffer(bytes), 0, bytes);
            decompressor.decompress(bytes, length, into);
        }
        if (next == table.blocks()) {
            fill(new byte[1], 0, (int) (stored - table.start(next)));
        }
        return true;
    }

    private void fill(byte[] bytes, int offset, int length) throws IOException {
        if (in.readNBytes(bytes, offset, length) < length) {
            throw new EOFException("the bytes of a metachunk end early");
        }
    }
}
