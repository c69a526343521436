package io.spillway.tier.pack;

import java.io.IOException;
import java.nio.ByteBuffer;

import io.spillway.line.BulkInput;

/** A stream whose bytes are made a block at a time. */
public abstract class BlockInput extends BulkInput {

    private ByteBuffer block = ByteBuffer.allocate(0);

    /** Returns the next block, or an empty buffer at the end. */
    protected abstract ByteBuffer nextBlock() throws IOException;

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (!block.hasRemaining()) {
            block = nextBlock();
        }
        int read = Math.min(length, block.remaining());
        block.get(target, offset, read);
        return read == 0 && length > 0 ? -1 : read;
    }
}
