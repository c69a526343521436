package io.spillway.cluster.encryption;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.encryption.DataKey;

/** Encrypts and decrypts the blocks of one body, in any order. Used by one thread. */
final class BlockCipher {
    private static final int AES_BLOCK = 16;
    private static final int GCM_NONCE = 12;

    private final CipherFormat format;
    private final SecretKey key;
    private final byte[] nonce;
    private final Cipher cipher;

    BlockCipher(BodyKey body) {
        format = body.format();
        key = new SecretKeySpec(body.key().getEncoded(), 0, DataKey.BYTES, "AES");
        nonce = Base64.getDecoder().decode(body.nonce());
        try {
            cipher = Cipher.getInstance(switch (format) {
                case CTR -> "AES/CTR/NoPadding";
                case GCM -> "AES/GCM/NoPadding";
            });
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-" + format, e);
        }
    }

    /** Returns the length of the ciphertext. */
    int encrypt(long block, boolean last, byte[] plain, int length, byte[] stored) {
        try {
            begin(Cipher.ENCRYPT_MODE, block, last);
            return cipher.doFinal(plain, 0, length, stored);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a block cannot be encrypted", e);
        }
    }

    /** Returns false if the bytes were not written as this block. */
    boolean decrypt(long block, boolean last, byte[] stored, int length, byte[] plain) {
        try {
            begin(Cipher.DECRYPT_MODE, block, last);
            return cipher.doFinal(stored, 0, length, plain) == length - format.tagBytes();
        } catch (AEADBadTagException _) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a block cannot be decrypted", e);
        }
    }

    private void begin(int mode, long block, boolean last) throws GeneralSecurityException {
        switch (format) {
            case CTR -> cipher.init(mode, key,
                    new IvParameterSpec(counter(AES_BLOCK, block * (CipherFormat.BLOCK_BYTES / AES_BLOCK))));
            case GCM -> {
                cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * format.tagBytes(), counter(GCM_NONCE, block)));
                cipher.updateAAD(new byte[]{(byte) (last ? 1 : 0)});
            }
        }
    }

    /** A part's nonce leaves GCM three bytes for the count, which is 256 GiB; a part has at most 5 GiB. */
    private byte[] counter(int length, long count) {
        return ByteBuffer.allocate(length).putLong(length - Long.BYTES, count).put(nonce).array();
    }
}
