package io.spillway.cloud.api;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The content of an upload, with a known length and checksum. It must return the same bytes on every read from any
 * offset, because connectors reread parts to checksum, send and retry them.
 */
public interface CloudSource {
    /** Returns the length in bytes. */
    long length();

    /**
     * Returns the content's CRC-32C as 8 lower-case hex digits. Call it after the upload if possible, because it may
     * otherwise cost an extra read.
     */
    String crc32c() throws IOException;

    /** Returns the CRC-32C of a range as 4 big-endian bytes; empty if that would require a read. */
    default Optional<byte[]> knownCrc32c(long from, long length) {
        return Optional.empty();
    }

    /**
     * Whether the content has authenticated encryption. If so, a connector can skip payload signing, its most expensive
     * step.
     */
    default boolean isAuthentic() {
        return false;
    }

    /** Returns the headers and user metadata to store with the object. */
    default CloudLabel label() {
        return CloudLabel.NONE;
    }

    /** The bytes from this offset (0 to length) to the end; the adapter closes the stream. */
    InputStream open(long offset) throws IOException;

    /** Opens the content for uploading. Unlike {@link #open}, the stream may be throttled. */
    default InputStream openToSend(long offset) throws IOException {
        return open(offset);
    }

    /** A source backed by an array, which must not be modified afterwards. */
    final class BytesSource implements CloudSource {
        private final byte[] bytes;
        private final String crc32c;

        public BytesSource(byte[] bytes) {
            this.bytes = bytes;
            RunningChecksum crc = RunningChecksum.of(Checksum.Algorithm.CRC32C);
            crc.update(bytes, 0, bytes.length);
            this.crc32c = crc.hex();
        }

        @Override
        public long length() {
            return bytes.length;
        }

        @Override
        public String crc32c() {
            return crc32c;
        }

        @Override
        public Optional<byte[]> knownCrc32c(long from, long length) {
            return from == 0 && length == bytes.length
                    ? Optional.of(HexFormat.of().parseHex(crc32c))
                    : Optional.empty();
        }

        @Override
        public InputStream open(long offset) {
            return new ByteArrayInputStream(bytes, Math.toIntExact(offset), bytes.length);
        }
    }

    /** A {@link CloudSource} does not match its declared length or checksum. The fault is local, not the target's. */
    final class CorruptSourceException extends IOException {
        public CorruptSourceException(CloudKey key, String difference) {
            super("the bytes to be stored as \"" + key + "\" are corrupt: " + difference);
        }

        /**
         * Compares a source's checksum with that of the bytes that were read.
         *
         * @param read of all its bytes; spent afterwards
         */
        public static void requireCrc32c(CloudKey key, CloudSource source, RunningChecksum read)
                throws IOException {
            requireCrc32c(key, source, read.hex());
        }

        /** Throws unless the source's CRC-32C equals the given 8 lower-case hex digits. */
        public static void requireCrc32c(CloudKey key, CloudSource source, String found) throws IOException {
            String expected = source.crc32c();
            if (!found.equals(expected)) {
                throw new CorruptSourceException(key, "CRC-32C " + found + ", not " + expected);
            }
        }
    }
}
