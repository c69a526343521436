package io.spillway.demo;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

import io.spillway.cluster.api.digest.Digests;

/**
 * The SHA-256 digests of an object, in hex.
 *
 * @param whole the digest of all bytes
 * @param middle the digest of its {@link MiddleRange}, or of no bytes for an empty object
 */
record Fingerprint(String whole, String middle) {
    private static final int BUFFER = 64 << 10;

    /** Reads a stream to its end. */
    static Fingerprint of(InputStream bytes, long size) throws IOException {
        Builder making = new Builder(size);
        byte[] buffer = new byte[BUFFER];
        for (int read = bytes.read(buffer); read >= 0; read = bytes.read(buffer)) {
            making.update(buffer, 0, read);
        }
        return making.build();
    }

    /** SHA-256 of a stream, as hex. */
    static String digest(InputStream bytes) throws IOException {
        return of(bytes, 0).whole();
    }

    /** Computes a fingerprint incrementally. */
    static final class Builder {
        private final MessageDigest whole = Digests.sha256();
        private final MessageDigest middle = Digests.sha256();
        private final Optional<MiddleRange> range;
        private long position;

        /** @param size the expected object size, which locates the middle range */
        Builder(long size) {
            range = MiddleRange.of(size);
        }

        void update(byte[] bytes, int offset, int length) {
            whole.update(bytes, offset, length);
            range.ifPresent(wanted -> {
                int from = Math.clamp(wanted.first() - position, 0, length);
                int to = Math.clamp(wanted.last() + 1 - position, 0, length);
                middle.update(bytes, offset + from, to - from);
            });
            position += length;
        }

        Fingerprint build() {
            return new Fingerprint(HexFormat.of().formatHex(whole.digest()),
                    HexFormat.of().formatHex(middle.digest()));
        }
    }

    /** The range of an object across its middle that is read on its own: half of it, and no more than a mebibyte. */
    record MiddleRange(long first, long length) {
        private static final long MAX_LENGTH = 1 << 20;

        /** Returns the middle range, or empty for an empty object. */
        static Optional<MiddleRange> of(long size) {
            long length = Math.clamp(size / 2, Math.min(size, 1), MAX_LENGTH);
            return length == 0 ? Optional.empty() : Optional.of(new MiddleRange((size - length) / 2, length));
        }

        long last() {
            return first + length - 1;
        }
    }
}
