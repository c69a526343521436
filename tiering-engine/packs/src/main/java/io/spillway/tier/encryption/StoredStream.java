package io.spillway.tier.encryption;

import java.io.IOException;
import java.util.Objects;

import io.spillway.line.BulkInput;
import io.spillway.tier.encryption.Sections.Block;

/** Streams an encrypted object's stored bytes from any offset, producing its blocks in order. */
abstract class StoredStream extends BulkInput {
    private final Sections sections;
    private final byte[] buffer;
    /** The header with the table, or the block that was made last; and where that begins and ends in the object. */
    private byte[] part;
    private long partBegin;
    private long partEnd;
    private long position;

    StoredStream(byte[] front, Sections sections, long offset) {
        this.sections = sections;
        this.buffer = sections.newCiphertextBuffer();
        this.part = front;
        this.partEnd = front.length;
        this.position = offset;
    }

    /** Writes the next block's ciphertext and tag into the array. */
    abstract void produceBlock(Block block, byte[] into, int at) throws IOException;

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length == 0) {
            return 0;
        }
        if (position == sections.end()) {
            return -1;
        }
        if (position >= partEnd) {
            Block block = sections.blockAtStoredOffset(position);
            if (position == block.offset() && length >= block.storedLength()) {
                produceBlock(block, target, offset);
                position = block.end();
                return block.storedLength();
            }
            produceBlock(block, buffer, 0);
            part = buffer;
            partBegin = block.offset();
            partEnd = block.end();
        }
        int read = (int) Math.min(length, partEnd - position);
        System.arraycopy(part, (int) (position - partBegin), target, offset, read);
        position += read;
        return read;
    }
}
