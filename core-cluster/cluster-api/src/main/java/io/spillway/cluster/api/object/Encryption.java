package io.spillway.cluster.api.object;

import java.util.Optional;
import javax.crypto.SecretKey;
/**
 * The server-side encryption of an object, as clients request and see it.
 *
 * @param keyId of SSE-KMS; empty for the default key and for other kinds
 * @param context of SSE-KMS, in base64; may be empty
 * @param bucketKey whether the client asked for an S3 Bucket Key
 */
public record Encryption(Kind kind, String keyId, String context, boolean bucketKey) {
    /** The name that Amazon gives the default key of SSE-KMS. */
    public static final String DEFAULT_KEY = "alias/aws/s3";
    public static final Encryption S3 = new Encryption(Kind.S3, "", "", false);
    public static final Encryption CUSTOMER = new Encryption(Kind.CUSTOMER, "", "", false);

    /** SSE-S3, SSE-KMS and SSE-C. The names are stored. */
    public enum Kind {
        S3, KMS, CUSTOMER
    }

    public Encryption {
        if (keyId.contains(",") || context.contains(",")) {
            throw new IllegalArgumentException("a key ID or encryption context must not contain a comma");
        }
    }

    public boolean usesDefaultKey() {
        return keyId.isEmpty() || keyId.equals(DEFAULT_KEY);
    }

    /** The stored form. */
    public String text() {
        return kind + "," + keyId + "," + context + "," + bucketKey;
    }

    public static Encryption parse(String text) {
        String[] fields = text.split(",", -1);
        return new Encryption(Kind.valueOf(fields[0]), fields[1], fields[2], Boolean.parseBoolean(fields[3]));
    }

    /**
     * What one request says about encryption. Customer keys have 32 bytes and are never stored.
     *
     * @param wanted for a new object; empty for the bucket's default
     * @param key the customer key of the object or upload
     * @param sourceKey the customer key of a copy's source
     */
    public record Request(Optional<Encryption> wanted, Optional<SecretKey> key, Optional<SecretKey> sourceKey) {
        public static final Request NONE = new Request(Optional.empty(), Optional.empty(), Optional.empty());
    }
}
