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
 * Seals one message with a key of its own, by AES-GCM in blocks. A block's nonce says which one it is and whether it is the last,
 * so none can be moved or cut off.
 *
 * <p>
 * Java is slow with AES-GCM until it has compiled it, which depends on how often that was called, and not on how much there was to do: 20 ms
 * for a MiB, and half a millisecond then. With blocks of this size that takes 16 MiB; a message in one piece would need a GiB.
 */
final class SealedBlocks {
    private static final int CLEAR = 4 << 10;
    private static final int TAG = 16;
    private static final int BLOCK = CLEAR + TAG;

    private final Cipher cipher;
    private final int mode;
    private final SecretKeySpec key;

    private SealedBlocks(int mode, byte[] key) throws GeneralSecurityException {
        this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        this.mode = mode;
        this.key = new SecretKeySpec(key, "AES");
    }

    /**
     * @param before stands before the message, as it is
     * @param message in parts, which have arrays behind them and stay as they are
     */
    static byte[] seal(byte[] key, byte[] before, ByteBuffer... message) {
        int length = Arrays.stream(message).mapToInt(ByteBuffer::remaining).sum();
        byte[] sealed = Arrays.copyOf(before,
                before.length + length + Math.max(1, Math.ceilDiv(length, CLEAR)) * TAG);
        try {
            new SealedBlocks(Cipher.ENCRYPT_MODE, key).seal(message, length, sealed, before.length);
            return sealed;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a message cannot be sealed", e);
        }
    }

    private void seal(ByteBuffer[] message, int length, byte[] sealed, int start) throws GeneralSecurityException {
        int at = start;
        int left = length;
        int room = CLEAR;
        begin(0, left <= CLEAR);
        for (ByteBuffer part : message) {
            int from = part.position();
            while (from < part.limit()) {
                if (room == 0) {
                    at += cipher.doFinal(sealed, at);
                    room = CLEAR;
                    begin((at - start) / BLOCK, left <= CLEAR);
                }
                int some = Math.min(room, part.limit() - from);
                at += cipher.update(part.array(), part.arrayOffset() + from, some, sealed, at);
                from += some;
                room -= some;
                left -= some;
            }
        }
        int _ = cipher.doFinal(sealed, at);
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
        int blocks = Math.max(1, Math.ceilDiv(length, BLOCK));
        byte[] message = new byte[Math.max(0, length - blocks * TAG)];
        for (int i = 0; i < blocks; i++) {
            begin(i, i == blocks - 1);
            int _ = cipher.doFinal(sealed, from + i * BLOCK, Math.min(BLOCK, length - i * BLOCK), message, i * CLEAR);
        }
        return message;
    }

    private void begin(int number, boolean last) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG,
                ByteBuffer.allocate(12).putInt(last ? 1 : 0).putLong(number).array()));
    }
}
