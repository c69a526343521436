package io.spillway.cloud.api;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Combines a source's CRC-32C from those of fixed-size blocks, which any number of streams may read in any order. A
 * multipart upload therefore needs no extra read for its checksum.
 */
public final class StretchedCrc32c {
    /** The block size. Part sizes are multiples of it, except for the largest objects. */
    public static final int STRETCH = 4 << 20;
    /** The CRC-32C polynomial in reflected bit order. */
    private static final int POLYNOMIAL = 0x82F63B78;
    /** The polynomial 1: the lowest power stands in the highest bit. */
    private static final int ONE = 1 << 31;
    private static final long UNKNOWN = -1;

    private final long length;
    private final AtomicLongArray blockChecksums;

    public StretchedCrc32c(long length) {
        this.length = length;
        this.blockChecksums = new AtomicLongArray(Math.toIntExact((length + STRETCH - 1) / STRETCH));
        for (int i = 0; i < blockChecksums.length(); i++) {
            blockChecksums.set(i, UNKNOWN);
        }
    }

    /** Checksums the blocks that one stream reads. It is not thread-safe. */
    public final class Reading {
        private RunningChecksum running = RunningChecksum.of(Checksum.Algorithm.CRC32C);
        private long at;
        /** The offset of the current block. Earlier bytes belong to a partly read block and are skipped. */
        private long blockStart;

        private Reading(long offset) {
            this.at = offset;
            this.blockStart = (offset + STRETCH - 1) / STRETCH * STRETCH;
        }

        public void update(byte[] bytes, int from, int count) {
            int next = from + (int) Math.min(count, Math.max(0, blockStart - at));
            at += next - from;
            while (next < from + count) {
                int some = (int) Math.min(from + count - next, blockStart + STRETCH - at);
                running.update(bytes, next, some);
                at += some;
                next += some;
                if (at == blockStart + STRETCH || at == length) {
                    blockChecksums.set((int) (blockStart / STRETCH), Integer.toUnsignedLong(value(running)));
                    running = RunningChecksum.of(Checksum.Algorithm.CRC32C);
                    blockStart = at;
                }
            }
        }
    }

    public Reading readingFrom(long offset) {
        return new Reading(offset);
    }

    /** Returns the whole source's CRC-32C as 8 lower-case hex digits; empty until all of it has been read. */
    public Optional<String> hex() {
        return of(0, length).map(HexFormat.of()::formatHex);
    }

    /** Returns the CRC-32C of a range as 4 bytes; empty unless the range is block-aligned and fully read. */
    public Optional<byte[]> of(long from, long count) {
        if (from % STRETCH != 0 || count % STRETCH != 0 && from + count != length) {
            return Optional.empty();
        }
        int crc = 0;
        for (long at = from; at < from + count; at += STRETCH) {
            long stretch = blockChecksums.get((int) (at / STRETCH));
            if (stretch == UNKNOWN) {
                return Optional.empty();
            }
            crc = join(crc, (int) stretch, Math.min(STRETCH, length - at));
        }
        return Optional.of(ByteBuffer.allocate(Integer.BYTES).putInt(crc).array());
    }

    private static int value(RunningChecksum spent) {
        return ByteBuffer.wrap(spent.digest()).getInt();
    }

    /**
     * The CRC-32C of two byte strings, one behind the other, from that of each: the first is moved by the length of the
     * second, which is a multiplication of polynomials, as in zlib's {@code crc32_combine}.
     */
    public static int join(int first, int second, long lengthOfSecond) {
        return multiply(first, powerOfX(8 * lengthOfSecond)) ^ second;
    }

    private static int powerOfX(long exponent) {
        int power = ONE;
        int square = ONE >>> 1;
        for (long left = exponent; left > 0; left >>= 1) {
            if ((left & 1) != 0) {
                power = multiply(power, square);
            }
            square = multiply(square, square);
        }
        return power;
    }

    private static int multiply(int a, int b) {
        int product = 0;
        int factor = b;
        for (int bit = ONE; bit != 0; bit >>>= 1) {
            if ((a & bit) != 0) {
                product ^= factor;
            }
            factor = (factor & 1) == 0 ? factor >>> 1 : factor >>> 1 ^ POLYNOMIAL;
        }
        return product;
    }
}
