package io.spillway.cluster.encryption;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.ObjIntConsumer;

import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectSource;

/** The ciphertext of one body. */
public final class EncryptingSource implements ObjectSource {
    private final ObjectSource source;
    private final ObjIntConsumer<byte[]> digest;
    private final CipherFormat format;
    private final BlockCipher cipher;
    /** The buffer holds one byte more than a block, to detect whether the block is the last. */
    private final ByteBuffer plain = ByteBuffer.allocate(CipherFormat.BLOCK_BYTES + 1);
    private ByteBuffer stored = ByteBuffer.allocate(0);
    private long block;

    /** @param digest gets each block of plaintext and its length */
    public EncryptingSource(BodyKey key, ObjectSource source, ObjIntConsumer<byte[]> digest) {
        this.source = source;
        this.digest = digest;
        format = key.format();
        cipher = new BlockCipher(key);
    }

    /** Encrypts the rest of a body again, from the start of a block. The plaintext must be the same as before. */
    public static EncryptingSource fromBlock(long block, BodyKey key, ObjectSource rest) {
        var source = new EncryptingSource(key, rest, (_, _) -> {});
        source.block = block;
        return source;
    }

    @Override
    public OptionalLong length() {
        return source.length().stream().map(format::storedLength).findFirst();
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (!stored.hasRemaining() && !encryptNext()) {
            return -1;
        }
        int length = Math.min(stored.remaining(), target.remaining());
        target.put(stored.array(), stored.position(), length);
        stored.position(stored.position() + length);
        return length;
    }

    private boolean encryptNext() throws IOException {
        boolean last = false;
        while (!last && plain.hasRemaining()) {
            last = source.read(plain) < 0;
        }
        int length = Math.min(plain.position(), CipherFormat.BLOCK_BYTES);
        if (length == 0) {
            return false;
        }
        if (stored.capacity() == 0) {
            stored = ByteBuffer.allocate(length + format.tagBytes());
        }
        digest.accept(plain.array(), length);
        stored.clear().limit(cipher.encrypt(block++, last, plain.array(), length, stored.array()));
        plain.flip().position(length).compact();
        return true;
    }

    /** The client's checksums cover the plaintext. */
    @Override
    public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
        return Map.of();
    }
}
