package io.spillway.replication.transport;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.replication.transport.PairKey.SealException;

/**
 * Encrypts one message under its own key, with AES-GCM in blocks. A block's nonce holds its index and whether it is the
 * last, so blocks cannot be reordered or truncated.
 *
 * <p>AES-GCM takes 20 ms per MiB until the JIT has compiled it, and 0.5 ms afterwards. Compilation depends on the
 * number of calls: these small blocks reach it after 16 MiB, whereas whole messages would need a GiB.
 */
final class SealedBlocks {
    private static final int PLAINTEXT_BLOCK_BYTES = 4 << 10;
    private static final int TAG_BYTES = 16;
    private static final int SEALED_BLOCK_BYTES = PLAINTEXT_BLOCK_BYTES + TAG_BYTES;

    private final Cipher cipher;
    private final int mode;
    private final SecretKeySpec key;

    private SealedBlocks(int mode, byte[] key) throws GeneralSecurityException {
        this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        this.mode = mode;
        this.key = new SecretKeySpec(key, "AES");
    }

    /**
     * @param before a prefix that is not encrypted
     * @param message the message's parts, which are not modified
     */
    static byte[] seal(byte[] key, byte[] before, ByteBuffer... message) {
        Sealing sealing = new Sealing(key, message);
        byte[] sealed = Arrays.copyOf(before, before.length + sealing.length());
        sealing.fill(0, sealed, before.length);
        return sealed;
    }

    /**
     * A message that is sealed part by part while it is sent. A whole sealed copy would live long enough to cause full
     * collections.
     */
    static final class Sealing {
        /** Parts are small, because the unsent rest of a partial socket write is copied again each time. */
        static final int PART_BYTES = 32 * SEALED_BLOCK_BYTES;

        private final byte[] key;
        private final ByteBuffer[] message;
        private final int plaintextBytes;

        Sealing(byte[] key, ByteBuffer... message) {
            this.key = key;
            this.message = message;
            this.plaintextBytes = Arrays.stream(message).mapToInt(ByteBuffer::remaining).sum();
        }

        int length() {
            return plaintextBytes + Math.max(1, Math.ceilDiv(plaintextBytes, PLAINTEXT_BLOCK_BYTES)) * TAG_BYTES;
        }

        /** @param offset a multiple of {@link #PART_BYTES} */
        ByteBuffer part(int offset) {
            byte[] sealed = new byte[Math.min(PART_BYTES, length() - offset)];
            fill(offset / SEALED_BLOCK_BYTES, sealed, 0);
            return ByteBuffer.wrap(sealed);
        }

        private void fill(int firstBlock, byte[] sealed, int start) {
            byte[] block = new byte[Math.min(PLAINTEXT_BLOCK_BYTES, plaintextBytes)];
            try {
                SealedBlocks blocks = new SealedBlocks(Cipher.ENCRYPT_MODE, key);
                for (int number = firstBlock, at = start; at < sealed.length; number++) {
                    blocks.initBlock(number, plaintextBytes - number * PLAINTEXT_BLOCK_BYTES <= PLAINTEXT_BLOCK_BYTES);
                    at += blocks.cipher.doFinal(block, 0, gather(number * PLAINTEXT_BLOCK_BYTES, block), sealed, at);
                }
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("a message cannot be sealed", e);
            }
        }

        private int gather(int offset, byte[] block) {
            int skip = offset;
            int filled = 0;
            for (ByteBuffer part : message) {
                int skipped = Math.min(skip, part.remaining());
                int some = Math.min(block.length - filled, part.remaining() - skipped);
                part.get(part.position() + skipped, block, filled, some);
                skip -= skipped;
                filled += some;
            }
            return filled;
        }
    }

    /**
     * @param from where the sealed message begins
     * @throws SealException if it was not sealed with this key, or was changed since
     */
    static ByteBuffer open(byte[] key, byte[] sealed, int from) throws SealException {
        try {
            return ByteBuffer.wrap(new SealedBlocks(Cipher.DECRYPT_MODE, key).open(sealed, from));
        } catch (AEADBadTagException | ShortBufferException _) {
            throw new SealException(
                    "the message was not encrypted with the key of this pair, or was changed in transit");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a message cannot be opened", e);
        }
    }

    private byte[] open(byte[] sealed, int from) throws GeneralSecurityException {
        int length = sealed.length - from;
        int blocks = Math.max(1, Math.ceilDiv(length, SEALED_BLOCK_BYTES));
        byte[] message = new byte[Math.max(0, length - blocks * TAG_BYTES)];
        for (int i = 0; i < blocks; i++) {
            initBlock(i, i == blocks - 1);
            int _ = cipher.doFinal(sealed, from + i * SEALED_BLOCK_BYTES, Math.min(SEALED_BLOCK_BYTES,
                    length - i * SEALED_BLOCK_BYTES), message, i * PLAINTEXT_BLOCK_BYTES);
        }
        return message;
    }

    private void initBlock(int number, boolean last) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES,
                ByteBuffer.allocate(12).putInt(last ? 1 : 0).putLong(number).array()));
    }
}
