package io.spillway.cluster.encryption;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;

/** A range of the plaintext of one body. No byte of a block is returned before the block's tag has been verified. */
public final class DecryptedBody {
    private static final int BLOCK = CipherFormat.BLOCK_BYTES;

    private final Supplier<ObjectStoreException.Damaged> tamperedError;
    private final CipherFormat format;
    private final BlockCipher cipher;
    private final long size;
    private final ByteRange range;
    /** Collects the next block. */
    private final ByteBuffer stored;
    /** The plaintext that is verified but not yet returned. */
    private final ByteBuffer plain;
    private long block;
    private long unread;

    /** Supplies the bytes of {@link #storedRange}, in order. */
    public interface Ciphertext {
        int read(ByteBuffer target) throws IOException, ObjectStoreException;
    }

    /**
     * @param tamperedError gives the error for bytes that fail authentication
     * @param size of the body's plaintext
     */
    public DecryptedBody(Supplier<ObjectStoreException.Damaged> tamperedError, BodyKey key, long size,
            ByteRange range) {
        this.tamperedError = tamperedError;
        this.size = size;
        this.range = range;
        format = key.format();
        cipher = new BlockCipher(key);
        plain = ByteBuffer.allocate((int) Math.min(size, BLOCK)).limit(0);
        stored = ByteBuffer.allocate(plain.capacity() + format.tagBytes());
        block = range.offset() / BLOCK;
        unread = storedRange(format, size, range).length();
    }

    /** The whole blocks that hold a range of a body's plaintext. */
    static ByteRange storedRange(CipherFormat format, long size, ByteRange range) {
        long from = format.storedLength(range.offset() / BLOCK * BLOCK);
        return new ByteRange(from,
                format.storedLength(Math.min(size, Math.ceilDiv(range.end(), BLOCK) * BLOCK)) - from);
    }

    /**
     * Returns the number of bytes, or -1 at the end of the range. The ciphertext passes through the target, which saves
     * a buffer.
     */
    public int read(Ciphertext source, ByteBuffer target) throws IOException, ObjectStoreException {
        int start = target.position();
        if (!stored.hasRemaining() && !plain.hasRemaining()) {
            // A short last block had to wait, because the block before it did not fit into the target.
            decryptBlock();
        }
        move(plain, target);
        while (target.position() == start && target.hasRemaining()) {
            if (unread == 0) {
                return -1;
            }
            // A target of a few bytes would fetch the block in as many small reads.
            ByteBuffer via = target.remaining() < BLOCK ? stored.limit(storedBlock()) : target;
            ByteBuffer arrived = via.slice(via.position(), (int) Math.min(via.remaining(), unread));
            if (source.read(arrived) < 0) {
                throw tamperedError.get();
            }
            unread -= arrived.flip().remaining();
            decrypt(arrived, target);
        }
        return target.position() - start;
    }

    /** The output stays a block behind the input, so it never overwrites ciphertext that is still to be read. */
    private void decrypt(ByteBuffer arrived, ByteBuffer target) throws ObjectStoreException {
        while (arrived.hasRemaining()) {
            move(arrived, stored.limit(storedBlock()));
            move(plain, target);
            if (!stored.hasRemaining() && !plain.hasRemaining()) {
                decryptBlock();
            }
        }
        move(plain, target);
    }

    private int storedBlock() {
        return (int) Math.min(BLOCK, size - block * BLOCK) + format.tagBytes();
    }

    private void decryptBlock() throws ObjectStoreException {
        long offset = block * BLOCK;
        if (!cipher.decrypt(block, size - offset <= BLOCK, stored.array(), stored.limit(), plain.array())) {
            throw tamperedError.get();
        }
        plain.limit((int) Math.min(BLOCK, range.end() - offset)).position((int) Math.max(0, range.offset() - offset));
        stored.clear();
        block++;
    }

    private static void move(ByteBuffer from, ByteBuffer to) {
        int length = Math.min(from.remaining(), to.remaining());
        to.put(to.position(), from, from.position(), length).position(to.position() + length);
        from.position(from.position() + length);
    }

    public static ObjectStoreException.Damaged tamperedError(Object name) {
        return new ObjectStoreException.Damaged(name
                + " fails authentication: its stored bytes or encryption metadata were"
                + " altered; write it again from another copy, and find out who can write to the disks and targets");
    }
}
