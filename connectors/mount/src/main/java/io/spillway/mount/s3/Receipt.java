package io.spillway.mount.s3;

/**
 * What the store holds after a write.
 *
 * @param crc32c of the stored bytes, in Base64; empty if unknown
 */
public record Receipt(String etag, String crc32c) {
    static final String CHECKSUM = "x-amz-checksum-crc32c";

    static Receipt of(Connection response) {
        return new Receipt(response.header("etag"), response.header(CHECKSUM));
    }
}
