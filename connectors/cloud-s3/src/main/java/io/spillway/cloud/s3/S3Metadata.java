package io.spillway.cloud.s3;

import java.net.URLEncoder;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudLabel;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The user metadata that the adapter adds to objects, and the evidence that it reads from an object's headers. */
final class S3Metadata {
    /** The CRC-32C of an object that is verified by a read-back, in hex. */
    static final String CRC32C = "spillway-crc32c";
    /** The size of the parts of an object with a composite checksum. S3 tells only their number. */
    static final String PART_BYTES = "spillway-part-bytes";
    /**
     * On the owner's marker: the service's {@link S3Dialect}, for a site or a restore that may not write to detect it.
     */
    static final String DIALECT = "spillway-dialect";

    /** The header budget for the object's name and label. */
    private static final int MAX_HEADER_BYTES = 5000;
    /** "x-amz-meta-" twice, and what separates headers. */
    private static final int HEADER_OVERHEAD_BYTES = 27;

    private S3Metadata() {}

    /**
     * Trims a label to S3's limits and adds our own metadata. S3 allows 2 KB of metadata, and 8 KB of headers including
     * signature and session token.
     */
    static CloudLabel fitToLimits(String inBucket, CloudLabel label, Map<String, String> own) {
        Map<String, String> others = new HashMap<>(label.metadata());
        others.keySet().removeAll(Set.of(CRC32C, PART_BYTES, DIALECT));
        int name = URLEncoder.encode(inBucket, UTF_8).length();
        int used = own.entrySet().stream().mapToInt(pair -> pair.getKey().length() + pair.getValue().length()).sum();
        // The signature repeats the names.
        CloudLabel fitting = new CloudLabel(label.mark(), label.headers(), others)
                .within(new CloudLabel.Room(100, 2000 - used, MAX_HEADER_BYTES - name,
                        (header, value) -> 2 * header.length() + value.length() + HEADER_OVERHEAD_BYTES));
        Map<String, String> all = new HashMap<>(fitting.metadata());
        all.putAll(own);
        return new CloudLabel(fitting.mark(), fitting.headers(), all);
    }

    /** Services differ in the case that they give header names. */
    static Optional<String> get(HeadObjectResponse head, String name) {
        return head.metadata().entrySet().stream().filter(pair -> pair.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue).findFirst();
    }

    /**
     * Returns the object's checksum. It ignores the dialect, so that it stays the same when the service gains features.
     */
    static Optional<Checksum> checksumOf(HeadObjectResponse head) {
        Optional<Checksum> declared = declaredChecksum(head);
        if (declared.isPresent()) {
            return declared;
        }
        if (head.checksumCRC32C() == null) {
            // Format 1 stored single uploads with a SHA-256, and multipart ones with a CRC-64/NVME of all their bytes.
            return wholeObjectChecksum(Checksum.Algorithm.SHA256, head.checksumSHA256(), head)
                    .or(() -> wholeObjectChecksum(Checksum.Algorithm.CRC64NVME, head.checksumCRC64NVME(), head));
        }
        String[] valueAndParts = head.checksumCRC32C().split("-", 2);
        Optional<String> partBytes = get(head, PART_BYTES).filter(bytes -> bytes.matches("[1-9][0-9]{0,11}"));
        if (partBytes.isPresent()) {
            return hex(valueAndParts[0]).map(hex -> new Checksum(Checksum.Algorithm.CRC32C,
                    new Checksum.Coverage.Parts(Long.parseLong(partBytes.get())), hex));
        }
        // A composite checksum without the size of its parts is of an object that we did not write.
        return valueAndParts.length > 1 || head.checksumType() == ChecksumType.COMPOSITE
                ? Optional.empty()
                : hex(valueAndParts[0]).map(Checksum::crc32c);
    }

    private static Optional<Checksum> wholeObjectChecksum(Checksum.Algorithm algorithm, @Nullable String base64,
            HeadObjectResponse head) {
        return hex(base64, algorithm).filter(_ -> head.checksumType() != ChecksumType.COMPOSITE)
                .map(hex -> new Checksum(algorithm, Checksum.Coverage.WHOLE, hex));
    }

    /** The CRC-32C that the writer has declared. The service does not vouch for it. */
    static Optional<Checksum> declaredChecksum(HeadObjectResponse head) {
        return get(head, CRC32C).filter(hex -> hex.matches("[0-9a-f]{8}")).map(Checksum::crc32c);
    }

    /** S3 writes a CRC-32C in base64. */
    static Optional<String> hex(@Nullable String base64) {
        return hex(base64, Checksum.Algorithm.CRC32C);
    }

    private static Optional<String> hex(@Nullable String base64, Checksum.Algorithm algorithm) {
        try {
            return Optional.ofNullable(base64).map(Base64.getDecoder()::decode)
                    .filter(bytes -> bytes.length == algorithm.length()).map(HexFormat.of()::formatHex);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
