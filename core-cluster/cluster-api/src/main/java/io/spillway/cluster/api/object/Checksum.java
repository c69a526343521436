package io.spillway.cluster.api.object;

import java.util.HexFormat;

/**
 * A checksum of an object as the client asked for it.
 *
 * @param value lower-case hex of the algorithm's bytes, big end first
 * @param kind whether it covers the bytes themselves, or the checksums of the parts
 */
public record Checksum(ChecksumAlgorithm algorithm, String value, Kind kind) {
    /** How a multipart object's checksum is made. */
    public enum Kind {
        FULL_OBJECT, COMPOSITE
    }

    public Checksum {
        if (value.length() != 2 * algorithm.length()) {
            throw new IllegalArgumentException(
                    algorithm + " has " + algorithm.length() + " bytes, not \"" + value + "\"");
        }
    }

    public byte[] bytes() {
        return HexFormat.of().parseHex(value);
    }

    /** The checksums that a client may give and get. MD5 is computed for every object, since it is the ETag. */
    public enum ChecksumAlgorithm {
        MD5(16),
        CRC32(4),
        CRC32C(4),
        CRC64NVME(8),
        SHA1(20),
        SHA256(32),
        SHA512(64),
        XXHASH64(8),
        XXHASH3(8),
        XXHASH128(16);

        private final int length;

        ChecksumAlgorithm(int length) {
            this.length = length;
        }

        /** Returns the length of a checksum in bytes. */
        public int length() {
            return length;
        }
    }
}
