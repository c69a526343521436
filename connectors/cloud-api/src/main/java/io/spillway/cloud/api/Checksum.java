package io.spillway.cloud.api;

import java.util.HexFormat;
import java.util.Locale;

/**
 * A checksum that a target reports for an object. {@link ChecksumCalculation} computes the expected one.
 *
 * @param hex the value in lower-case hex, big-endian
 */
public record Checksum(Algorithm algorithm, Coverage coverage, String hex) {
    /** B2 stores SHA-1, and other targets CRC-32C. Only objects of the first release use SHA-256 or CRC-64. */
    public enum Algorithm {
        CRC32C(4), SHA1(20), SHA256(32), CRC64NVME(8);

        private final int length;

        Algorithm(int length) {
            this.length = length;
        }

        /** Returns the checksum's length in bytes. */
        public int length() {
            return length;
        }
    }

    /** Whether a checksum covers the whole object or is a composite of part checksums. */
    public sealed interface Coverage {
        Coverage WHOLE = new Whole();

        record Whole() implements Coverage {}

        /** The digests of the object's parts, as raw bytes in order; every part but the last has this many bytes. */
        record Parts(long partBytes) implements Coverage {
            public Parts {
                if (partBytes < 1) {
                    throw new IllegalArgumentException("parts of " + partBytes + " bytes");
                }
            }
        }
    }

    public Checksum {
        if (hex.length() != 2 * algorithm.length() || !hex.equals(hex.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException(
                    algorithm + " is " + 2 * algorithm.length() + " lower-case hex digits, not \"" + hex + "\"");
        }
    }

    /** Returns a whole-object CRC-32C with the given value. */
    public static Checksum crc32c(String hex) {
        return new Checksum(Algorithm.CRC32C, Coverage.WHOLE, hex);
    }

    public byte[] bytes() {
        return HexFormat.of().parseHex(hex);
    }
}
