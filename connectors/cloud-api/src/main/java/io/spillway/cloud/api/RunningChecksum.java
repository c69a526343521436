package io.spillway.cloud.api;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

import io.spillway.line.checksum.Crc64Nvme;

/** An incremental checksum. It is not thread-safe, and is unusable after its digest has been taken. */
public sealed interface RunningChecksum {
    static RunningChecksum of(Checksum.Algorithm algorithm) {
        return switch (algorithm) {
            case CRC32C -> new Crc(new CRC32C(), Integer.BYTES);
            case SHA1 -> digest("SHA-1");
            case SHA256 -> digest("SHA-256");
            case CRC64NVME -> new Crc(new Crc64Nvme(), Long.BYTES);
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

    /** A CRC whose value has {@code width} bytes. */
    record Crc(java.util.zip.Checksum state, int width) implements RunningChecksum {
        @Override
        public void update(byte[] bytes, int from, int length) {
            state.update(bytes, from, length);
        }

        @Override
        public byte[] digest() {
            byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(state.getValue()).array();
            return Arrays.copyOfRange(value, Long.BYTES - width, Long.BYTES);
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
}
