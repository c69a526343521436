package io.spillway.cluster.api.object;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

import com.dynatrace.hash4j.hashing.HashStream128;
import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.line.checksum.Crc64Nvme;
import net.jpountz.xxhash.StreamingXXHash64;
import net.jpountz.xxhash.XXHashFactory;

/** Computes one checksum incrementally. Values are big-endian, as S3 encodes them. Not thread-safe. */
public final class ChecksumDigest {
    private final Sink sink;
    private final Supplier<byte[]> value;

    private interface Sink {
        void update(byte[] bytes, int offset, int length);
    }

    private ChecksumDigest(Sink sink, Supplier<byte[]> value) {
        this.sink = sink;
        this.value = value;
    }

    public static ChecksumDigest start(ChecksumAlgorithm algorithm) {
        return switch (algorithm) {
            case MD5 -> digest("MD5");
            case SHA1 -> digest("SHA-1");
            case SHA256 -> digest("SHA-256");
            case SHA512 -> digest("SHA-512");
            case CRC32 -> crc(new CRC32(), algorithm);
            case CRC32C -> crc(new CRC32C(), algorithm);
            case CRC64NVME -> crc(new Crc64Nvme(), algorithm);
            case XXHASH64 -> {
                StreamingXXHash64 hash = XXHashFactory.safeInstance().newStreamingHash64(0);
                yield new ChecksumDigest(hash::update, () -> bigEndian(hash.getValue(), Long.BYTES));
            }
            case XXHASH3 -> {
                HashStream64 hash = Hashing.xxh3_64().hashStream();
                yield new ChecksumDigest(hash::putBytes, () -> bigEndian(hash.getAsLong(), Long.BYTES));
            }
            case XXHASH128 -> {
                HashStream128 hash = Hashing.xxh3_128().hashStream();
                yield new ChecksumDigest(hash::putBytes, () -> {
                    HashValue128 bits = hash.get();
                    return ByteBuffer.allocate(algorithm.length()).putLong(bits.getMostSignificantBits())
                            .putLong(bits.getLeastSignificantBits()).array();
                });
            }
        };
    }

    public static byte[] of(ChecksumAlgorithm algorithm, byte[] bytes) {
        ChecksumDigest digest = start(algorithm);
        digest.update(bytes, 0, bytes.length);
        return digest.finish();
    }

    public void update(byte[] bytes, int offset, int length) {
        sink.update(bytes, offset, length);
    }

    /** Returns the checksum. Call it once. */
    public byte[] finish() {
        return value.get();
    }

    /** Returns the lowest {@code length} bytes of a value. */
    public static byte[] bigEndian(long value, int length) {
        return Arrays.copyOfRange(ByteBuffer.allocate(Long.BYTES).putLong(value).array(), Long.BYTES - length,
                Long.BYTES);
    }

    private static ChecksumDigest crc(java.util.zip.Checksum crc, ChecksumAlgorithm algorithm) {
        return new ChecksumDigest(crc::update, () -> bigEndian(crc.getValue(), algorithm.length()));
    }

    private static ChecksumDigest digest(String name) {
        MessageDigest digest = Digests.forAlgorithm(name);
        return new ChecksumDigest(digest::update, digest::digest);
    }
}
