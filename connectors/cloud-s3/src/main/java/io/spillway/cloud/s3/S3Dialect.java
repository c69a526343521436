package io.spillway.cloud.s3;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How a service differs from AWS S3, as far as it matters to a target. {@link S3Detection} finds it out. */
public record S3Dialect(Set<Deviation> deviations) {
    public static final S3Dialect AWS = new S3Dialect(Set.of());

    /**
     * Names one way in which a service differs from Amazon S3. The names are stored, in the spelling of
     * {@link S3Dialect#toString}.
     */
    public enum Deviation {
        /** If-Match and If-None-Match on writes are refused, or not always enforced. */
        NO_CONDITIONS,
        /** Bodies cannot be sent in {@code aws-chunked} encoding, so a checksum goes before its bytes. */
        NO_TRAILERS,
        /** Of a multipart object, the service keeps a CRC-32C over the parts' CRCs and none over the bytes. */
        COMPOSITE_CHECKSUMS,
        /** Of a multipart object, the service verifies or keeps no CRC-32C. */
        NO_MULTIPART_CHECKSUMS,
        /** The service verifies or keeps no CRC-32C at all. */
        NO_CHECKSUMS,
        /** Answers carry version ids although the bucket keeps no versions. */
        STRAY_VERSION_IDS,
        /** ListMultipartUploads takes its prefix for a whole key, or does not page in the order of the keys. */
        NO_UPLOAD_PAGING;

        private String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** How an upload is verified, the strongest first. */
    public enum Verification {
        /** The service verifies the CRC-32C of the bytes, and keeps it. */
        CRC32C("CRC-32C"),
        /** The service verifies the CRC-32C of each part, and keeps a CRC-32C over those. */
        CRC32C_OF_PARTS("CRC-32C of each part"),
        /** The bytes go with Content-MD5, and are read back. Their CRC-32C is kept as metadata. */
        READ_BACK("Content-MD5 and a read-back");

        private final String words;

        Verification(String words) {
            this.words = words;
        }

        public String words() {
            return words;
        }
    }

    public S3Dialect {
        deviations = Set.copyOf(deviations);
    }

    public static S3Dialect of(Deviation... deviations) {
        return new S3Dialect(Set.of(deviations));
    }

    /**
     * The inverse of {@link #toString}.
     *
     * @throws IllegalArgumentException if it names a deviation that this release does not know
     */
    public static S3Dialect parse(String text) {
        return new S3Dialect(Stream.of(text.split(",")).filter(word -> !word.isEmpty())
                .map(word -> Stream.of(Deviation.values()).filter(known -> known.text().equals(word)).findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("the service is recorded as \"" + word
                                + "\", which this release of Spillway does not know; use a newer one")))
                .collect(Collectors.toSet()));
    }

    public boolean has(Deviation deviation) {
        return deviations.contains(deviation);
    }

    S3Dialect with(Deviation deviation) {
        Set<Deviation> more = new HashSet<>(deviations);
        more.add(deviation);
        return new S3Dialect(more);
    }

    /** Returns how single-part uploads are verified. */
    public Verification singlePart() {
        return has(Deviation.NO_CHECKSUMS) ? Verification.READ_BACK : Verification.CRC32C;
    }

    /** Returns how multipart uploads are verified. */
    public Verification multipart() {
        if (has(Deviation.NO_CHECKSUMS) || has(Deviation.NO_MULTIPART_CHECKSUMS)) {
            return Verification.READ_BACK;
        }
        return has(Deviation.COMPOSITE_CHECKSUMS) ? Verification.CRC32C_OF_PARTS : Verification.CRC32C;
    }

    /** The deviations with commas between them, such as {@code no-conditions,no-trailers}; empty for AWS. */
    @Override
    public String toString() {
        return deviations.stream().sorted().map(Deviation::text).collect(Collectors.joining(","));
    }
}
