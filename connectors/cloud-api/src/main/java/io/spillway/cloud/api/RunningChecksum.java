package io.spillway.cloud.api;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** An incremental checksum. It is not thread-safe, and is unusable after its digest has been taken. */
public sealed interface RunningChecksum {
    static RunningChecksum of(Checksum.Algorithm algorithm) {
        return switch (algorithm) {
            case CRC32C -> new Crc(new CRC32C());
            case SHA1 -> digest("SHA-1");
            case SHA256 -> digest("SHA-256");
            case CRC64NVME -> new Crc64();
        };
    }

    /** Returns an MD5 for Content-MD5. MD5 never verifies stored objects, so it is not a {@link Checksum.Algorithm}. */
    static RunningChecksum md5() {
        return digest("MD5");
    }

    void update(byte[] bytes, int from, int length);

    /** Returns the checksum as big-endian bytes. */
    byte[] digest();

    default String hex() {
        return HexFormat.of().formatHex(digest());
    }

    private static RunningChecksum digest(String name) {
        try {
            return new Digest(MessageDigest.getInstance(name));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has " + name, e);
        }
    }

    /** CRC-32C, for which processors have an instruction. */
    record Crc(CRC32C state) implements RunningChecksum {
        @Override
        public void update(byte[] bytes, int from, int length) {
            state.update(bytes, from, length);
        }

        @Override
        public byte[] digest() {
            return ByteBuffer.allocate(Integer.BYTES).putInt((int) state.getValue()).array();
        }
    }

    /** One of the JDK's message digests. */
    record Digest(MessageDigest state) implements RunningChecksum {
        @Override
        public void update(byte[] bytes, int from, int length) {
            state.update(bytes, from, length);
        }

        @Override
        public byte[] digest() {
            return state.digest();
        }
    }

    /** CRC-64/NVME, bit by bit: only a full audit of the first release's large objects in S3 computes it. */
    final class Crc64 implements RunningChecksum {
        private static final long REFLECTED_POLYNOMIAL = 0x9a6c9329ac4bc9b5L;
        private long state = -1;

        @Override
        public void update(byte[] bytes, int from, int length) {
            for (int i = from; i < from + length; i++) {
                state ^= Byte.toUnsignedLong(bytes[i]);
                for (int bit = 0; bit < Byte.SIZE; bit++) {
                    state = (state >>> 1) ^ (REFLECTED_POLYNOMIAL & -(state & 1));
                }
            }
        }

        @Override
        public byte[] digest() {
            return ByteBuffer.allocate(Long.BYTES).putLong(~state).array();
        }
    }
}
