package io.spillway.cluster.store;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.line.checksum.Crc64Nvme;

/** The ETag and checksum of a multipart object, made of those of its parts. */
final class PartChecksums {
    private PartChecksums() {}

    /** Hex MD5 of the parts' MD5s, a dash, and their number. */
    static String etag(List<PartStat> parts) {
        byte[] md5s = HexFormat.of().parseHex(parts.stream().map(PartStat::etag).collect(Collectors.joining()));
        return HexFormat.of().formatHex(ChecksumDigest.of(ChecksumAlgorithm.MD5, md5s)) + "-" + parts.size();
    }

    /** The object's checksum; none if a part lacks its own. */
    static Optional<Checksum> of(ChecksumAlgorithm algorithm, Checksum.Kind kind, List<PartStat> parts) {
        List<Checksum> ofParts = parts.stream().flatMap(part -> part.checksums().stream())
                .filter(checksum -> checksum.algorithm() == algorithm).toList();
        if (ofParts.size() != parts.size()) {
            return Optional.empty();
        }
        byte[] value = switch (kind) {
            case COMPOSITE -> composite(algorithm, ofParts);
            case FULL_OBJECT -> fullObject(algorithm, parts, ofParts);
        };
        return Optional.of(new Checksum(algorithm, HexFormat.of().formatHex(value), kind));
    }

    private static byte[] composite(ChecksumAlgorithm algorithm, List<Checksum> ofParts) {
        ChecksumDigest checksums = ChecksumDigest.start(algorithm);
        ofParts.forEach(part -> checksums.update(part.bytes(), 0, algorithm.length()));
        return checksums.finish();
    }

    private static byte[] fullObject(ChecksumAlgorithm algorithm, List<PartStat> parts, List<Checksum> ofParts) {
        CrcCombination combination = combination(algorithm).orElseThrow();
        long value = 0;
        for (int i = 0; i < parts.size(); i++) {
            long part = Long.parseUnsignedLong(ofParts.get(i).value(), 16);
            value = i == 0 ? part : combination.combine(value, part, parts.get(i).size());
        }
        return ChecksumDigest.bigEndian(value, algorithm.length());
    }

    /** How checksums of this kind are put together; none for a hash, which needs all the bytes again. */
    static Optional<CrcCombination> combination(ChecksumAlgorithm algorithm) {
        return switch (algorithm) {
            case CRC32 -> Optional.of(CrcCombination.CRC32);
            case CRC32C -> Optional.of(CrcCombination.CRC32C);
            case CRC64NVME -> Optional.of(CrcCombination.CRC64NVME);
            case MD5, SHA1, SHA256, SHA512, XXHASH64, XXHASH3, XXHASH128 -> Optional.empty();
        };
    }

    /**
     * Makes the CRC of two byte strings put together from the CRC of each and the length of the second. A reflected CRC
     * is a polynomial over GF(2) modulo the generator: appending n bytes multiplies it by x to the 8n, and the bits
     * that a CRC adds before and after cancel out (as in zlib's crc32_combine).
     *
     * @param width of the CRC in bits, at most 64
     * @param reflectedPolynomial of the CRC, its bits reversed
     */
    record CrcCombination(int width, long reflectedPolynomial) {
        static final CrcCombination CRC32 = new CrcCombination(32, 0xedb88320L);
        static final CrcCombination CRC32C = new CrcCombination(32, 0x82f63b78L);
        static final CrcCombination CRC64NVME = new CrcCombination(64, Crc64Nvme.REFLECTED_POLYNOMIAL);

        long combine(long first, long second, long secondLength) {
            return multiply(powerOfX(8 * secondLength), first) ^ second;
        }

        /** The polynomial 1 is the highest bit, for bits are reversed. */
        private long one() {
            return 1L << (width - 1);
        }

        private long powerOfX(long exponent) {
            long result = one();
            long square = one() >>> 1;
            for (long rest = exponent; rest != 0; rest >>>= 1) {
                if ((rest & 1) != 0) {
                    result = multiply(square, result);
                }
                square = multiply(square, square);
            }
            return result;
        }

        private long multiply(long a, long b) {
            long product = 0;
            long shifted = b;
            for (long bit = one(); bit != 0; bit >>>= 1) {
                if ((a & bit) != 0) {
                    product ^= shifted;
                }
                shifted = (shifted & 1) == 0 ? shifted >>> 1 : (shifted >>> 1) ^ reflectedPolynomial;
            }
            return product;
        }
    }
}
