package io.spillway.cluster.encryption;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.IvParameterSpec;
/**
 * AES-256-CTR from some offset of an object or part. It keeps the length, so the layers below store ciphertext like any other bytes.
 * Used by one thread.
 */
public final class KeyStream {
    /** A multiple of three, so that the base64 forms of nonces can be joined and cut. The other seven bytes count blocks. */
    static final int NONCE_BYTES = 9;
    static final int NONCE_CHARACTERS = NONCE_BYTES / 3 * 4;
    private static final int BLOCK = 16;
    /** Stays in the first-level cache, and makes calls frequent enough for the JIT compiler to use AES instructions early. */
    private static final int SLICE = 4 << 10;

    private final Cipher cipher;
    // Two arrays, because the JDK copies the input of an operation in place.
    private final byte[] input = new byte[SLICE];
    private final byte[] output = new byte[SLICE];

    /** @param nonce in base64; empty for zero */
    KeyStream(SecretKey key, String nonce, long offset) {
        byte[] counter = ByteBuffer.allocate(BLOCK).putLong(Long.BYTES, offset / BLOCK)
                .put(Base64.getDecoder().decode(nonce)).array();
        try {
            cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(counter));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES in counter mode", e);
        }
        advance((int) (offset % BLOCK));
    }

    /** Encrypts or decrypts the remaining bytes in place, and leaves the buffer's position unchanged. */
    public void apply(ByteBuffer bytes) {
        for (int at = bytes.position(); at < bytes.limit(); at += SLICE) {
            int length = Math.min(SLICE, bytes.limit() - at);
            bytes.get(at, input, 0, length);
            advance(length);
            bytes.put(at, output, 0, length);
        }
    }

    private void advance(int length) {
        try {
            if (cipher.update(input, 0, length, output) != length) {
                throw new IllegalStateException(
                        "the security provider " + cipher.getProvider() + " buffers AES-CTR; use the JDK's");
            }
        } catch (ShortBufferException e) {
            throw new IllegalStateException("counter mode keeps the length", e);
        }
    }
}
